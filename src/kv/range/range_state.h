// RangeState: a range's replicated state as one replica holds it in memory.
//
//   entries ─► Begin ─► command ─┬─ Write, on the strand ─────────────────────────┬─► Apply
//                                └─ HandOff ─► DecodedCommand::WriteInBackground ─┘
//
// Once a command is applied, every table equals what Load() would read from the engine, given the
// deferred writes. One command is in flight at a time. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/functional/function_ref.h"
#include "kv/range/cache/row_cache.h"
#include "kv/range/cleared_spans.h"
#include "kv/range/descriptor.h"
#include "kv/range/intents/committed_txns.h"
#include "kv/range/intents/deferred_writes.h"
#include "kv/range/intents/intent_table.h"
#include "kv/range/state.h"

namespace steno::raft {
struct Entry;
}

namespace steno::range {

struct DecodedCommand;
struct Inherited;
struct SplitCommand;

class RangeState {
 public:
  // See RowCache for `memory`.
  explicit RangeState(kv::RangeId range, VersionMemory* memory = nullptr)
      : range_(range), cache_(memory), deferred_(range) {}

  // Replaces everything with what the engine holds, at startup or after a snapshot. Returns false
  // if it has no state of the range. `inherited`, if not null, saves a new range from reading its
  // records and intents.
  bool Load(const storage::Reader& reader, int64_t now_ns, Inherited* inherited = nullptr);

  // Advances the applied index and the descriptor past `entries`. `change_conf` returns Raft's
  // configuration after a configuration change.
  std::shared_ptr<DecodedCommand> Begin(
      std::vector<raft::Entry> entries,
      absl::FunctionRef<raft::ConfState(const raft::Entry&)> change_conf);
  // Decodes the command and writes it, except for what can be deferred.
  absl::Status Write(DecodedCommand* command, storage::Engine* engine, int64_t now_ns);
  // Moves the deferred writes into a command that another thread will write.
  void HandOff(DecodedCommand* command);
  // Updates the tables once the command is written. If `released` is not null, appends the keys
  // whose intent went away or changed its owner.
  void Apply(const DecodedCommand& command, int64_t now_ns,
             std::vector<kv::Key>* released = nullptr);
  // Shrinks to the left half after a split was applied. Returns the right half's intents.
  IntentTable SplitOff(const SplitCommand& split);
  // Takes the next descriptor after an AdminCommand was applied. If that adds keys, also loads what
  // `reader` holds about them.
  void Redescribe(const storage::Reader& reader, const RangeDescriptor& after);
  // Writes the deferred writes, unless another thread is doing so.
  absl::Status WriteDeferred(storage::Engine* engine);

  kv::RangeId range() const { return range_; }
  const RangeDescriptor& descriptor() const { return descriptor_; }
  bool initialized() const { return !descriptor_.replicas.empty(); }
  // Includes the command in flight.
  const AppliedState& applied() const { return applied_; }
  kv::Timestamp gc_threshold() const { return gc_threshold_; }
  RowCache& cache() { return cache_; }
  const CommittedTxns& committed() const { return committed_; }
  const DeferredWrites& deferred() const { return deferred_; }
  ClearedSpans& cleared() { return cleared_; }
  // The leaseholder also notes here which intents have committed, and which reads it holds back.
  IntentTable& intents() { return intents_; }

 private:
  void ChangeDescriptor(const raft::Entry& entry, storage::WriteBatch* batch);

  const kv::RangeId range_;
  RangeDescriptor descriptor_;
  AppliedState applied_;
  kv::Timestamp gc_threshold_;
  RowCache cache_;
  CommittedTxns committed_;
  ClearedSpans cleared_;
  IntentTable intents_;
  DeferredWrites deferred_;
};

}  // namespace steno::range
