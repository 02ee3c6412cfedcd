// Chain: the backups that together hold one time: a full one, and those that build on it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/manifest.h"
#include "backup/place.h"
#include "kv/api/versions.h"

namespace steno::backup {

struct Chain {
  std::vector<Manifest> backups;  // the full one first
  kv::Timestamp at;
};

// The first time that `manifest`, an incremental backup, adds to those that can be restored: one of
// `finished` that it goes on from has to come before. It may hold older versions, of transactions
// that were open then.
kv::Timestamp RestorableSince(const std::vector<Manifest>& finished, const Manifest& manifest);

// `finished`: by time. `at`: none for the newest time that there is. OutOfRange where the backups
// do not hold it; the message names the nearest times that they do.
absl::StatusOr<Chain> FindChain(const std::vector<Manifest>& finished,
                                std::optional<kv::Timestamp> at);

// The same, but reads each incremental backup whose changes a later one repeats, and does without
// it if it is corrupt.
absl::StatusOr<Chain> FindIntactChain(Place* place, std::vector<Manifest> finished,
                                      std::optional<kv::Timestamp> at);

// Calls `visit` with each key that had a value at the chain's time, in order. Views are good during
// the call. `on_bytes` is told of what was read from the place. DataLoss names the damaged file.
absl::Status ReadChain(Place* place, const Chain& chain,
                       const std::function<absl::Status(const kv::KeyVersion&)>& visit,
                       const std::function<void(int64_t bytes)>& on_bytes);

// Returns for each of `finished` OK if its time can be restored, or else why not. `check_files` is
// called once for each backup.
std::vector<absl::Status> CheckChains(
    const std::vector<Manifest>& finished,
    const std::function<absl::Status(const Manifest&)>& check_files);

// Returns DataLoss if a file of the backup is not among the sorted `names`.
absl::Status CheckFilesExist(const Manifest& manifest, const std::vector<std::string>& names);

// Reads all files of a backup and checks them. The same.
absl::Status VerifyBackup(Place* place, const Manifest& manifest,
                          const std::function<void(int64_t bytes)>& on_bytes);

}  // namespace steno::backup
