// TxnContext: what the transactions of one gateway share. All pointers outlive them.
#pragma once

#include <cstdint>
#include <functional>

#include "kv/api/txn.h"
#include "kv/txn/commit/published_goals.h"
#include "kv/txn/heartbeater.h"
#include "kv/txn/lock/contention.h"
#include "kv/txn/read/guard_holds.h"
#include "kv/txn/read/open_reads.h"
#include "kv/txn/router.h"
#include "kv/txn/thresholds.h"
#include "kv/txn/write_buffer.h"

namespace steno::kv {
class ClusterSettings;
}  // namespace steno::kv
namespace steno::txn {

class ClockExchange;
class CommitFloor;
class CommitNews;
class CommitRouteCounts;
class CommitWait;
class DeadlockWatch;
class GapLocks;
class LoadSplitter;
class OpenCommits;
class OpenReservers;
class SettleTogether;

struct TxnContext {
  kv::Db* db = nullptr;
  Router* router = nullptr;
  hlc::HybridClock* clock = nullptr;
  ClockExchange* clocks = nullptr;
  CommitWait* commit_wait = nullptr;
  Heartbeater* heartbeater = nullptr;
  DeadlockWatch* deadlocks = nullptr;
  GuardHolds* guard_holds = nullptr;
  OpenReads* open_reads = nullptr;
  OpenCommits* open_commits = nullptr;
  const CommitFloor* commit_floor = nullptr;
  CommitNews* commit_news = nullptr;
  CommitRouteCounts* commit_routes = nullptr;
  SettleTogether* settle_together = nullptr;
  LoadSplitter* loads = nullptr;
  ContendedSites* contended = nullptr;
  OpenReservers* reservers = nullptr;
  GapLocks* gap_locks = nullptr;
  const kv::ClusterSettings* settings = nullptr;  // for kv::HasFormat
  // Where writes go that have no place in memory; null: they have to.
  OverflowSpace* overflow = nullptr;
  Thresholds thresholds = {};
  // This node, and what it can read by itself; null: everything is asked for by requests.
  kv::NodeId node = {};
  kv::LocalReads* local = nullptr;
  // See GatewayOptions.
  std::function<uint32_t(kv::KeyView)> factor_of = nullptr;
  const PublishedGoals* goals = nullptr;
  std::function<int64_t()> round_trip_us = nullptr;
  Executor* executor = nullptr;  // for what goes on in the background
  TaskScope* background = nullptr;

  // May be seconds old; see PublishedGoals.
  kv::PlacementGoal GoalOf(kv::KeyView key) const {
    return goals == nullptr ? kv::PlacementGoal() : goals->GoalOf(key);
  }
};

}  // namespace steno::txn
