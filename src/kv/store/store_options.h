// StoreOptions: what a store is made of, and how it calls back into its node.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"
#include "kv/storage/raft_log.h"
#include "kv/store/messenger.h"
#include "kv/store/policies/history_limits.h"
#include "kv/store/tuning.h"
#include "runtime/executor.h"

namespace steno::store {

// The range that a cluster begins with.
inline constexpr kv::RangeId kFirstRange(1);
// Stands for the replicas of a node that has, or had, several ranges, or not all keys.
inline constexpr raft::ReplicaId kSeveralReplicas(UINT64_MAX);

// Which replica a node is in each range.
using ReplicaIds = std::map<kv::RangeId, raft::ReplicaId>;

struct StoreOptions {
  kv::NodeId node;
  storage::Engine* engine = nullptr;
  storage::RaftLog* log = nullptr;
  hlc::HybridClock* clock = nullptr;
  cluster::ClockMonitor* clock_monitor = nullptr;
  Executor* executor = nullptr;
  BlockingRunner* log_writer = nullptr;
  // For flushing the engine, and what else takes it long.
  BlockingRunner* background = nullptr;
  // For applying large commands.
  BlockingRunner* applier = nullptr;
  // For looking for old versions, and for compactions.
  BlockingRunner* collector = nullptr;
  // For reads of a slow disk (kv/range/eval/prefetch.h). May be empty.
  std::vector<BlockingRunner*> readers;
  Messenger* messenger = nullptr;
  // The disk failed, or its content is damaged: the node must end without another word.
  std::function<void(absl::Status)> on_fatal;
  // Data of the store is lost, and the cluster waits for other replicas in the place of its own, of
  // these ids: the node must end, call EmptyStore, and begin anew. May be empty: it stays as it is.
  std::function<void(const ReplicaIds&)> on_replaced;
  // Notes, durably and apart from the store, which replica this node is about to be, or
  // kSeveralReplicas: one number cannot say what the node was in each range, so if it loses its
  // store then, it comes back as a new node only. May be empty.
  std::function<absl::Status(raft::ReplicaId)> on_replica;
  // Set: the node's store cannot be read, and engine and log are empty ones in its place. It was
  // this replica, which must never speak again, and waits for another one.
  raft::ReplicaId lost_replica;
  // Bytes that the disk has left, and how many of them are not for writes; see disk_space.h.
  std::function<int64_t()> free_bytes;
  int64_t reserve_bytes = 0;
  Rng rng = Rng(0);

  int64_t tick_ns = raft::Config().tick_ns;
  Tuning tuning;
  // Returns nullopt while the limits are not known. May be empty: nothing is collected.
  std::function<std::optional<HistoryLimits>()> history;
  // No transaction of this node reads below it, now or later.
  std::function<kv::Timestamp()> reads_from;
  // How far the closed timestamp lags. May be empty: the store closes nothing.
  std::function<int64_t()> closed_lag_us;
  // Updates the range metadata for lookups, and reports whether it did. Called on the
  // strand, and must not block; `done` may come on any thread. May be empty.
  std::function<void(kv::RangeInfo range, absl::AnyInvocable<void(bool)> done)> write_down;
  // Runs work once those are done with what waits now who may propose something, or after a
  // millisecond or two: one message and one write carry any number of proposals. May be empty.
  std::function<void(Work work)> put_off;
  // How much a range may hold before it is split, and what splits it; see split_queue.h. May be
  // empty.
  std::function<int64_t()> range_max_bytes;
  std::function<void(kv::Key, absl::AnyInvocable<void(bool)> done)> split;
  // Bytes per second that the store receives in snapshots. May be empty: no limit.
  std::function<int64_t()> snapshot_rate;
  // The size of the disk that free_bytes describes. May be empty.
  std::function<int64_t()> disk_bytes;
  std::string locality;
  // Transactions over several ranges have left these intents, and their gateways seem to have
  // ended: somebody has to settle them. Must not block. May be empty: who meets one does.
  std::function<void(std::vector<kv::IntentInWay>)> on_left_behind;
  // Somebody waits for an intent: the gateway of its transaction is to know. Must not block. May
  // be empty: the gateway settles what it has committed all the same, some milliseconds later.
  std::function<void(const kv::IntentMet&)> on_intent_met;
  // Asks gateways about a wait for reservations. Must not block. If empty, waits last longer.
  std::function<void(kv::WaitExam, absl::AnyInvocable<void(kv::WaitVerdict)>)> examine_wait;
  // Recalls a gap lock. Must not block. If empty, no gateway seems to answer.
  std::function<void(kv::GapId, absl::AnyInvocable<void(std::vector<kv::Key>)>)> recall_gap;
  // If null, every write changes all columns of its key.
  kv::ColumnComparer compare_columns = nullptr;
};

}  // namespace steno::store
