// What a node asks the leaseholder of a sequence, and its answer (sequences.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/objects/sequence_value.h"

namespace steno::sql {

// The first byte of these questions between nodes. Release 0.5 uses 0xa0, and a node that does not
// know a question answers nothing, so that the asking node takes its values itself.
inline constexpr char kSequenceQuestion = '\xa1';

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
  kv::Timestamp reserved_by = {};  // the stored value was beyond `runs` at this timestamp

  std::string Encode() const;
  // Returns nullopt for the empty answer of a node that has failed, or does not know the question.
  static std::optional<SequenceAnswer> Decode(std::string_view bytes);
};

}  // namespace steno::sql
