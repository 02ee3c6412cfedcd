#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "sql/types/batch.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// A checksum of a statement's rows, tag and notices, as the client sees them.
class AnswerChecksum {
 public:
  static constexpr int64_t kBytesMax = 64 << 10;

  void Reset() { *this = AnswerChecksum(); }
  void Add(std::string_view text);
  void Add(const Batch& batch, const FormatSettings& settings);
  // One row, as if in a batch.
  void Add(std::span<const Datum> row, std::span<const Type> types, const FormatSettings& settings);
  // Whether there was too much of it, so that the number says nothing.
  bool overflown() const { return bytes_ > kBytesMax; }
  uint64_t value() const { return sum_; }

 private:
  void AddValue(const Datum& value, Type type, const FormatSettings& settings);

  uint64_t sum_ = 0;
  int64_t bytes_ = 0;
};

}  // namespace steno::sql
