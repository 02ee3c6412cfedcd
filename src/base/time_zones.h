// The system's time zone database. Thread-safe.
//
// Abseil opens whatever path a zone's name leads to, and keeps every name for ever, even one that
// it could not load. So it only gets the names of the files that are in the zoneinfo directory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"

namespace steno {

// Returns the names in $TZDIR or /usr/share/zoneinfo, in byte order, without the copies in its
// directories posix and right.
std::vector<std::string> TimeZoneNames();

// Ignores case. Returns nullopt if the database has no such zone.
std::optional<absl::TimeZone> LoadNamedTimeZone(std::string_view name);

// Returns what the abbreviation MSK has meant: UTC+4 from March 2011 to October 2014, else UTC+3.
// Unlike Europe/Moscow it has no daylight saving time.
absl::TimeZone MoscowStandardTime();

}  // namespace steno
