// Tuning: what a store trades between memory, disk and time. Whoever makes a store passes it whole;
// tests and the simulator make it small, so that what is rare happens often.
#pragma once

#include <cstdint>

#include "kv/mvcc/garbage_estimate.h"
#include "kv/raft/limits.h"
#include "kv/range/eval.h"
#include "kv/range/replica_parts.h"

namespace steno::store {

struct GcOptions {
  mvcc::GarbageEstimate::Trigger trigger;
  // The size of one piece. A command of so many removals costs a few milliseconds.
  int64_t piece_versions = 4096;
  int64_t piece_keys = 8192;
  // Removed versions that are worth a compaction.
  int64_t reclaim_versions = 1000;
};

struct Tuning {
  // How many threads may work on replicas at a time (store.h).
  size_t shards = 1;
  // See range::Replica::Options.
  int64_t evaluation_steps = range::kEvaluationSteps;
  range::RequestSizes sizes = {};
  uint64_t apply_here_bytes_max = range::kApplyHereBytesMax;
  uint64_t sst_bytes_min = range::kSstBytesMin;
  // For the newest versions of what was read lately, of all ranges together.
  size_t newest_versions_bytes = range::NewestVersions::kBytesMax;
  // Log beyond this is cut once the engine holds it durably; the engine is flushed when the log
  // that it has not made durable exceeds flush_log_bytes.
  uint64_t keep_log_bytes = 16 << 20;
  uint64_t flush_log_bytes = 96 << 20;
  // Log kept for a replica that lacks it and is not heard of.
  uint64_t keep_log_bytes_max = kRaftLogBytesMax;
  // Log kept for a replica that is heard of, and on its way: by the log, or by a snapshot and the
  // log behind that. What a cluster writes while a snapshot is on its way must not make that
  // useless. Where the disk is full, no more than for others.
  uint64_t keep_live_log_bytes_max = 4 * kRaftLogBytesMax;
  // A replica whose engine is so much behind its log takes no more in: the leader sends it again.
  // More than the largest command, which is one transaction.
  uint64_t apply_backlog_bytes_max = uint64_t{128} << 20;
  // Bounds the large writes in flight (range::ProposalBudget), and the entries that wait for the
  // log's disk. The windows of appends and snapshots are fractions of it.
  uint64_t raft_buffer_bytes = kRaftUncommittedBytesMax;
  // How long a leader is idle before it quiesces (quiescer.h).
  int64_t quiesce_after_ns = 1'000'000'000;
  // How long a voter that has failed must be current before a lease returns home to it.
  int64_t home_stable_ns = 60'000'000'000;
  // Over how many seconds a node judges its disk and links (policies/impairment.h); 1 to 64.
  int impairment_samples = 32;
  // See range::ReadLeases. A node asks for one if it reads the range so often in a second.
  int64_t read_lease_quiet_ns = range::kReadLeaseQuietNs;
  int64_t read_lease_reads_min = 16;
  range::PrefetchMode prefetch = range::PrefetchMode::kOnSlowDisk;
  // Foreground requests a second from which long jobs are paced (server/budget/admission.h).
  int64_t busy_rate = 100;
  GcOptions gc;
};

}  // namespace steno::store
