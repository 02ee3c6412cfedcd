// The options and counters of a replica, and the parts that its components share.
#pragma once

#include <cstdint>
#include <memory>

#include "kv/concurrency/concurrency_manager.h"
#include "kv/concurrency/reservation_table.h"
#include "kv/raft/core.h"
#include "kv/range/apply/proposal_budget.h"
#include "kv/range/eval.h"
#include "kv/range/lease.h"
#include "kv/range/range_state.h"
#include "kv/range/replica_host.h"

namespace steno::range {

// A millisecond or two of the engine's time.
inline constexpr uint64_t kApplyHereBytesMax = 64 << 10;
inline constexpr uint64_t kSstBytesMin = 1 << 20;
inline constexpr int64_t kReadLeaseQuietNs = 1'000'000'000;

struct ReplicaStats {
  uint64_t reads = 0;
  uint64_t commits = 0;
  uint64_t refresh_failures = 0;
  uint64_t deadlocks = 0;
  uint64_t lock_waits = 0;
  uint64_t reservation_waits = 0;
  concurrency::ReservationCounts reservation_events = {};
  uint64_t gap_locks = 0;
  uint64_t recalled_gap_keys = 0;
  uint64_t throttled_writes = 0;
  uint64_t read_lease_recalls = 0;
  uint64_t applied_entries = 0;
  uint64_t leaderships = 0;
  // Leaderships that began without a wait for lease_until.
  uint64_t hand_overs = 0;
  uint64_t snapshots_installed = 0;
  uint64_t truncations = 0;
};

// See prefetch.h. kAlways is for the simulator, which must not depend on what RocksDB has cached.
enum class PrefetchMode : uint8_t { kNever, kOnSlowDisk, kAlways };

struct ReplicaOptions {
  kv::RangeId range;
  kv::NodeId node;
  raft::ReplicaId id;
  storage::Engine* engine = nullptr;
  hlc::HybridClock* clock = nullptr;
  ReplicaHost* host = nullptr;
  // For a range that was just split off; null: the engine knows.
  std::shared_ptr<Inherited> inherited = nullptr;
  // Keys that one slice of a long evaluation looks at.
  int64_t evaluation_steps = kEvaluationSteps;
  RequestSizes sizes = {};
  // What all replicas of a shard share; null: it has its own.
  VersionMemory* version_memory = nullptr;
  // Shared by all replicas of a store; null: no limit.
  std::shared_ptr<ProposalBudget> proposal_budget = nullptr;
  // Entries of more bytes are applied away from the strand.
  uint64_t apply_here_bytes_max = kApplyHereBytesMax;
  // Bulk writes of fewer bytes are not worth an SST of their own.
  uint64_t sst_bytes_min = kSstBytesMin;
  // Transaction records that a tick looks at, for those that nobody needs any more.
  int collect_records_max = 5'000;
  // How long nothing is written before followers get read leases, at least.
  int64_t read_lease_quiet_ns = kReadLeaseQuietNs;
  PrefetchMode prefetch = PrefetchMode::kNever;
  kv::ColumnComparer compare_columns = nullptr;  // see EvalContext
  OldestSnapshot oldest_snapshot = nullptr;      // likewise
  raft::Config raft;
};

// The replica owns all of them, and outlives its components.
struct ReplicaParts {
  const ReplicaOptions& options;
  raft::Core& raft;
  Lease& lease;
  concurrency::ConcurrencyManager& concurrency;
  RangeState& state;
  ReplicaStats& stats;

  ReplicaHost& host() const { return *options.host; }
  hlc::HybridClock& clock() const { return *options.clock; }
  int64_t NowNs() const { return options.clock->clock().MonotonicNs(); }
  bool ServesNow() const {
    return lease.Serves() && !state.descriptor().frozen && host().CheckServing().ok();
  }
  // Ends the node if the engine cannot be written.
  void WriteDeferred() const {
    const absl::Status written = state.WriteDeferred(options.engine);
    if (!written.ok()) host().OnDiskFailure(written);
  }
};

}  // namespace steno::range
