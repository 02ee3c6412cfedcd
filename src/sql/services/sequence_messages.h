// What a node asks the leaseholder of a sequence, and its answer (sequences.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/objects/sequence_value.h"

namespace steno::sql {

// The first byte of these questions between nodes.
inline constexpr char kSequenceQuestion = '\xa0';

struct SequenceQuestion {
  SequencePtr sequence;
  kv::Timestamp version;  // of the descriptor
  int64_t count = 0;      // of next values; 0 asks for the current value

  std::string Encode() const;
  static std::optional<SequenceQuestion> Decode(std::string_view bytes);
};

struct SequenceAnswer {
  std::vector<SequenceRun> runs = {};
  SequenceValue value = {};

  std::string Encode() const;
  // Returns nullopt for the empty answer of a node that has failed, or does not know the question.
  static std::optional<SequenceAnswer> Decode(std::string_view bytes);
};

}  // namespace steno::sql
