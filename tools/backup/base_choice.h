// Chooses the backup that an incremental one builds on.
//
// It reads the data of the base, and lists the files of the base's whole chain. It reads the
// chain's manifests only if that listing differs from the one that the base recorded. The data of
// older backups was read by their successors; only `steno backup verify` reads it again.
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
  std::string full;    // the name of its chain's full backup
  std::string listed;  // a checksum of the names from that backup through this one
  // A version of sql::BackupHoldKey() that it holds, from just before its time; empty: none. A
  // cluster that lacks this version has been reset to an older copy of its stores.
  kv::Timestamp last_hold;
};

// `newest`: the last finished backups, oldest first. Returns nullopt if a full backup is needed.
// `on_rejected` is told why a backup was rejected.
absl::StatusOr<std::optional<Base>> ChooseBase(
    Place* place, std::span<const Manifest> newest,
    const std::function<void(const std::string&)>& on_rejected);

}  // namespace steno::backup
