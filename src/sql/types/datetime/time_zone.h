// TimeZone: a fixed offset, a zone of the system's database, or a POSIX rule. The default is UTC.
//
// Abseil never frees a zone, so it holds only those of the database: clients can invent any number
// of offsets and rules.
#pragma once

#include <cstdint>
#include <variant>

#include "absl/time/time.h"
#include "sql/types/datetime/daylight_rule.h"

namespace steno::sql {

struct FixedOffset {
  int32_t east_s = 0;
  friend bool operator==(const FixedOffset&, const FixedOffset&) = default;
};

using TimeZone = std::variant<FixedOffset, absl::TimeZone, DaylightRule>;

}  // namespace steno::sql
