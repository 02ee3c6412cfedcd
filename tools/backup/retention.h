// Retention: removing the backups that no recent restore point needs.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "backup/place.h"
#include "kv/api/types.h"

namespace steno::backup {

// Removes the backups before the newest full backup that is not later than `oldest`, so that every
// time from `oldest` on that could be restored still can. Returns how many it removed. It first
// reads that full backup, and fails without removing anything if it is corrupt.
// If it is interrupted, what remains can be restored, and the next call finishes the work.
absl::StatusOr<int64_t> RemoveOldBackups(Place* place, kv::Timestamp oldest);

}  // namespace steno::backup
