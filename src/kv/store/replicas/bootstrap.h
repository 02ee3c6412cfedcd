// Creating, checking and emptying the engine and log of a store that is not running.
#pragma once

#include <vector>

#include "kv/store/store_options.h"

namespace steno::store {

// The content of a new cluster's first store: range 1, on this node alone, holding `writes`; with
// `borders`, which ascend, a range from each of them on, too: 2, 3, ... Durable when it returns.
// The identity file is written after it, by the caller.
// FailedPrecondition: the engine or the log holds a range already; both are as they were.
absl::Status BootstrapStore(storage::Engine* engine, storage::RaftLog* log, kv::NodeId node,
                            const std::vector<kv::Write>& writes, kv::Timestamp at,
                            const std::vector<kv::Key>& borders = {});

// DataLoss: engine and log do not belong together, as one has lost its latest part.
absl::Status CheckStore(const storage::Engine& engine, const storage::RaftLog& log);

// Leaves an engine that holds nothing and this log as the store of these replicas, which wait for
// their state. Durable when it returns.
absl::Status EmptyStore(storage::Engine* engine, storage::RaftLog* log, const ReplicaIds& ids);

}  // namespace steno::store
