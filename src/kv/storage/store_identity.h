// The identity of a store: whose data a directory holds, and in which format (docs/format.md).
//
// File IDENTITY in the store's directory, written when the node joins a cluster and when its format
// rises, by writing a temporary file, syncing and renaming it. A node checks it before it opens
// anything else: disks that were swapped between machines, a directory of another cluster and one
// written by a newer version are refused, not repaired. File LOCK keeps a second process out.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "kv/storage/file.h"

namespace steno::storage {

// Versions of the layout of a store's directory. A release refuses those that it does not know.
inline constexpr uint32_t kStoreFormatOldest = 1;
// From these on, the store may hold what cluster formats 8 and 9 write (base/cluster_format.h).
inline constexpr uint32_t kStoreFormatOfEighth = 6;
inline constexpr uint32_t kStoreFormatOfNinth = 7;
inline constexpr uint32_t kStoreFormatNewest = kStoreFormatOfNinth;

struct StoreIdentity {
  std::string cluster_id;  // as text; not empty
  uint64_t node_id = 0;    // from 1
  uint32_t format_version = kStoreFormatOfEighth;
  friend bool operator==(const StoreIdentity&, const StoreIdentity&) = default;
};

// Locks `dir`, creating it where needed. FailedPrecondition if a process uses the store.
absl::StatusOr<std::unique_ptr<FileLock>> LockStore(FileSystem* fs, const std::string& dir);

// nullopt: the store has no identity yet. DataLoss: the file is damaged. FailedPrecondition:
// written by a version with another format.
absl::StatusOr<std::optional<StoreIdentity>> ReadStoreIdentity(FileSystem* fs,
                                                               const std::string& dir);

// OK where `dir` may become the store of a new node. FailedPrecondition: it is somebody's already,
// or holds a Raft log or a state that no identity tells the owner of.
absl::Status CheckStoreIsNew(FileSystem* fs, const std::string& dir);

// Durable when it returns. FailedPrecondition if the store has another identity.
absl::Status WriteStoreIdentity(FileSystem* fs, const std::string& dir,
                                const StoreIdentity& identity);

// The store has this format at least from now on. Durable when it returns. FailedPrecondition if it
// has no identity.
absl::Status RaiseStoreFormat(FileSystem* fs, const std::string& dir, uint32_t version);

}  // namespace steno::storage
