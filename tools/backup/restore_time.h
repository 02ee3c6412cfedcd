// The point in time of `steno restore --at`, as a user writes it.
#pragma once

#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "kv/api/types.h"

namespace steno::backup {

// Reads what ParseTime does, a timestamptz of SQL (UTC unless it has a zone), or a negative
// interval such as "-5min" or "2 hours ago", which counts from `now`.
absl::StatusOr<kv::Timestamp> ParseRestoreTime(std::string_view text, absl::Time now);

}  // namespace steno::backup
