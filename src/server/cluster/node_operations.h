// What `steno node decommission` and `steno debug recover` ask of a node.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "kv/storage/file.h"
#include "net/rpc/rpc.h"
#include "server/node.h"

namespace steno::server {

// Starts or cancels the decommissioning of `target`.
Task<void> SetDecommissioning(Node* node, kv::NodeId target, bool cancel,
                              std::function<void(absl::Status)> done);

struct StoreDirectory {
  std::string path;
  storage::FileSystem* files = storage::PosixFileSystem();
};

// `forget` takes a node out of the gossip.
Task<void> RunRecoverStep(Node* node, StoreDirectory directory, rpc::RecoverStep step,
                          std::function<void(kv::NodeId)> forget,
                          std::function<void(absl::Status)> done);

// An adoption leaves a file in the store's directory until the lost ids are skipped. Returns a task
// for each that a crash has interrupted. Call it before the node takes clients.
absl::StatusOr<std::vector<Task<void>>> ResumeAdoptions(Node* node,
                                                        const StoreDirectory& directory);

}  // namespace steno::server
