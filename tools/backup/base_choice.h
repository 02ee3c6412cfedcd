// Chooses the backup that an incremental one builds on.
//
// The cost does not grow with the chain. It reads the data of the base, and checks that the files
// of the chain's full backup exist, since those are the first that a lifecycle rule deletes. The
// backups in between were read by their successors; only `steno backup verify` reads them again.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "absl/status/statusor.h"
#include "backup/manifest.h"
#include "backup/place.h"

namespace steno::backup {

struct Base {
  Manifest manifest;
  std::string full;  // the name of its chain's full backup
  // A version of sql::BackupHoldKey() that it holds, from just before its time; empty: none. A
  // cluster that lacks this version has been reset to an older copy of its stores.
  kv::Timestamp last_hold;
};

// `newest`: the last finished backups, oldest first. Returns nullopt if a full backup is needed.
// `on_remark` is told why a backup was rejected.
absl::StatusOr<std::optional<Base>> ChooseBase(
    Place* place, std::span<const Manifest> newest,
    const std::function<void(const std::string&)>& on_remark);

}  // namespace steno::backup
