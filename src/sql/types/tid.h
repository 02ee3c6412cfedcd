// Values of type tid (ADR 39). Pure.
//
// A tid prints as a number of 48 bits, which rows with wider keys can share. The ctid of such a row
// therefore has its key too, and is a string: the number in 6 bytes, big-endian, and then the key.
// All other values, also those that are parsed or that release 0.5 has stored, are integers.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline constexpr size_t kTidBytes = 6;

inline bool TidHasKey(const Datum& tid) {
  return tid.kind() == Datum::Kind::kString;
}

inline int64_t TidNumber(const Datum& tid) {
  if (!TidHasKey(tid)) return tid.as_int();
  uint64_t number = 0;
  for (const char byte : tid.as_string().substr(0, kTidBytes)) {
    number = number << 8U | static_cast<uint8_t>(byte);
  }
  return static_cast<int64_t>(number);
}

inline Datum TidWithKey(uint64_t number, std::string_view key) {
  std::string bytes;
  for (size_t i = kTidBytes; i > 0; --i) bytes.push_back(static_cast<char>(number >> 8 * (i - 1)));
  return Datum::String(bytes.append(key));
}

// Orders by number, and then by key. If only one value has a key, zero means that they may be
// equal.
inline int CompareTidsAsKnown(const Datum& a, const Datum& b) {
  if (TidHasKey(a) && TidHasKey(b)) return a.as_string().compare(b.as_string());
  const int64_t x = TidNumber(a);
  const int64_t y = TidNumber(b);
  return static_cast<int>(x > y) - static_cast<int>(x < y);
}

// Takes two values that compare as zero. A number without a key equals the one row that has it, so
// this returns false if `matched` has another row for that number.
inline bool NoteTidMatch(const Datum& a, const Datum& b, std::map<int64_t, Datum>* matched) {
  if (TidHasKey(a) == TidHasKey(b)) return true;
  const Datum& row = TidHasKey(a) ? a : b;
  return matched->try_emplace(TidNumber(row), row).first->second.as_string() == row.as_string();
}

inline SqlError AmbiguousTid() {
  return errors::FeatureNotSupported("a tid that was read from text may stand for several rows")
      .WithDetail("A printed ctid has only a hash of a primary key that is not a small integer.")
      .WithHint("Identify the rows by their primary key, or take ctid from a subquery.");
}

}  // namespace steno::sql
