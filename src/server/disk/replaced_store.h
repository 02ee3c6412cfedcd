// A store whose data was lost on disk, in a cluster that gives its node another replica.
//
//   replica 3 ─► Note(3) ─ ... ─ the store is damaged ─ ... ─ the cluster waits for replica 4
//                                                                │  (of each range another one)
//     ┌─ Mark(4) ─► BeginAnew: the process starts itself anew ◄──┘
//     └─► Find ─► RemoveState, store::EmptyStore ─► Unmark ─► the data comes by snapshot
//
// A crash at any point leaves the mark, file REPLACED in the store's directory, and the next start
// goes on. The node stays who it is: identity and clock bound stay too.
//
// File REPLICA says which replica the node is, for when the store can no longer tell.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "kv/raft/types.h"
#include "kv/storage/file.h"
#include "kv/store/store.h"

namespace steno::server {

class ReplacedStore {
 public:
  // `dir` is the store's.
  ReplacedStore(storage::FileSystem* fs, std::string dir) : fs_(fs), dir_(std::move(dir)) {}

  // The node is about to speak as replica `id`. Durable when it returns.
  absl::Status Note(raft::ReplicaId id);
  // Which it was last; none: it was never any, or nobody can tell.
  std::optional<raft::ReplicaId> Noted();

  // From the next start on the node is these replicas, without data. Durable when it returns.
  absl::Status Mark(const store::ReplicaIds& ids);
  // None: there is nothing to do.
  absl::StatusOr<std::optional<store::ReplicaIds>> Find();
  // Removes the engine's files, or the log's. The mark stays.
  absl::Status RemoveState() { return RemovePart("/state"); }
  absl::Status RemoveLog() { return RemovePart("/raft"); }
  absl::Status Unmark();

 private:
  std::string mark() const { return dir_ + "/REPLACED"; }
  std::string note() const { return dir_ + "/REPLICA"; }
  absl::Status Write(const std::string& path, const store::ReplicaIds& ids);
  // None: there is no such file. DataLoss: it is damaged.
  absl::StatusOr<std::optional<store::ReplicaIds>> Read(const std::string& path);
  absl::Status RemovePart(const std::string& part);

  storage::FileSystem* const fs_;
  const std::string dir_;
};

// Runs this program again in place of this process, with the same arguments. Returns only if that
// cannot be done.
absl::Status BeginAnew();

}  // namespace steno::server
