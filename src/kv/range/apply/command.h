// DecodedCommand: what consecutive committed entries do to a range, decoded once.
//
// It does not refer to the replica, so another thread can decode and write it, and it may outlive
// the replica. RangeState begins it and applies it. A split, an SST or an AdminCommand is always
// the only entry.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "kv/mvcc/garbage_estimate.h"
#include "kv/raft/types.h"
#include "kv/range/apply/admin_command.h"
#include "kv/range/apply/split.h"
#include "kv/range/apply/sst_command.h"
#include "kv/range/cleared_spans.h"

namespace steno::range {

struct DecodedCommand {
  DecodedCommand(const RangeDescriptor& descriptor, kv::Timestamp threshold);

  // Fills the fields below from `entries`. A corrupt entry ends the node: all replicas have the
  // same bytes, and one that skipped them would diverge.
  void Decode();
  // Consumes `batch`.
  absl::Status Write(storage::Engine* engine);
  // Writes `deferred`, decodes and writes, and keeps what the row cache needs to catch up.
  absl::Status WriteInBackground(storage::Engine* engine);

  const kv::RangeId range;
  std::optional<kv::Span> span;  // none: all keys
  std::vector<raft::Entry> entries;
  // Writes of earlier entries that the engine lacks.
  storage::WriteBatch deferred;

  // The applied state, the descriptor if it changes, and then the entries' writes.
  storage::WriteBatch batch;
  std::vector<std::pair<kv::Key, ClearedSpan>> cleared;
  kv::Timestamp gc_threshold;
  mvcc::VersionChanges changes;
  std::vector<IntentTable::Change> intents;
  std::vector<CommittedTxns::Change> commits;
  std::optional<SplitCommand> split;
  std::optional<SstCommand> sst;
  std::optional<AdminCommand> admin;

  // After a write in the background: a copy of the writes or, if they are large, their span.
  std::optional<storage::WriteBatch> cache_update;
  std::optional<kv::Span> cache_invalidation;
  // After a split was written: the state of the right range.
  std::shared_ptr<Inherited> inherited;

 private:
  void AddSst(std::string_view payload);
};

}  // namespace steno::range
