// Retention: removing the backups that no recent restore point needs.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/status/statusor.h"
#include "backup/place.h"
#include "kv/api/types.h"

namespace steno::backup {

// Removes the backups before the newest full backup that is not later than `oldest`, so that every
// time from `oldest` on that could be restored still can. Returns how many it removed. It first
// reads that full backup, and fails without removing anything if it is corrupt.
// If it is interrupted, what remains can be restored, and the next call finishes the work.
// With `only_of`, it also fails if the place has a backup of any other cluster.
absl::StatusOr<int64_t> RemoveOldBackups(Place* place, kv::Timestamp oldest,
                                         std::string_view only_of = "");

}  // namespace steno::backup
