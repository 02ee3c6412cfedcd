// Locks of whole tables. Who reads or changes rows holds one, too, in a mode that only LOCK TABLE
// and schema changes have anything against; so it costs nothing while nobody asks for more.
//
//   statement ─► TableUses: its plan is noted ─┬─ nobody claims a table ─► goes on
//                                              └─ any() ─► locks the table's key in KV, in turn
//
//   LOCK TABLE .. SHARE ─► Claim ─► every node: from now on statements lock in KV;
//                                   what open transactions use is locked there for them
//                                ─► locks the table's key in KV, in turn
//
// So queues, timeouts and deadlocks are those of all locks. Claims are told again every few
// seconds and forgotten without that, so that they end with their node. Whom a claim does not
// reach, or who has lost a lock with its range's leader, cannot harm who holds the table: commits
// prove that rows have not changed (kv::Txn::CatchUp).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/lock_modes.h"
#include "kv/api/txn.h"
#include "runtime/executor.h"
#include "runtime/task.h"
#include "sql/expr/server_view.h"
#include "sql/optimizer/planner.h"

namespace steno::sql {

// A session's, of a table.
struct TableClaim {
  int32_t process = 0;
  DescriptorId table = 0;
  kv::LockStrength mode = kv::LockStrength::kTableAccessShare;
  friend bool operator==(const TableClaim&, const TableClaim&) = default;
};

// All that a node's sessions claim. What it tells later has a higher number; 0: it is of a release
// that has none.
struct NodeClaims {
  uint32_t node = 0;
  int64_t number = 0;
  std::vector<TableClaim> claims = {};
};

// What has to be locked for a table as a whole: nobody's row.
kv::Key TableLockKey(DescriptorId table);
// Stands for the list of a table's partitions in claims and locks. ATTACH PARTITION locks only that
// against writers, and all users of the table use it, except for those that follow new partitions.
DescriptorId PartitionListOf(DescriptorId table);
// Returns 0 for any other id.
DescriptorId TableOfPartitionList(DescriptorId list);
// The strongest mode in which the plan uses the table; kNone: it does not.
kv::LockStrength ModeOf(const PlannedStatement& plan, DescriptorId table);

// Whether what the plan writes or locks is valid only as long as that descriptor stays unchanged.
bool MustLast(const PlannedStatement& plan, const Dependency& dependency);

class TableLocks;

// What a session's transaction uses. Thread-safe, as others look.
class TableUses {
 public:
  TableUses(TableLocks* locks, int32_t process) : locks_(*locks), process_(process) {}

  void Note(const std::shared_ptr<kv::Txn>& txn, const PlanPtr& plan) ABSL_LOCKS_EXCLUDED(mu_);
  // By LOCK TABLE, or where there is no plan.
  void Note(const std::shared_ptr<kv::Txn>& txn, DescriptorId table, kv::LockStrength mode)
      ABSL_LOCKS_EXCLUDED(mu_);
  // Whether only a running statement of the transaction relies on a partitioned table's descriptor.
  bool follows_partitions() const { return follows_partitions_.load(std::memory_order_relaxed); }
  void set_follows_partitions(bool follows) {
    follows_partitions_.store(follows, std::memory_order_relaxed);
  }
  // The KV transaction has ended.
  void End() ABSL_LOCKS_EXCLUDED(mu_);

  // For savepoints. Rewind ends the uses and claims that came after Save. It also releases their
  // locks in `txn`, and the row locks since `locks`, unless that is null.
  struct Mark {
    std::vector<PlanPtr> plans;
    std::map<DescriptorId, kv::LockSet> modes;
  };
  Mark Save() const ABSL_LOCKS_EXCLUDED(mu_);
  void Rewind(Mark mark, kv::Txn* txn, const kv::LockMark* locks) ABSL_LOCKS_EXCLUDED(mu_);

  // Whether it was noted in one of the modes, other than by a plan.
  bool Has(DescriptorId table, kv::LockSet modes) const ABSL_LOCKS_EXCLUDED(mu_);
  std::vector<TableClaim> List() const ABSL_LOCKS_EXCLUDED(mu_);
  // The transaction, if it uses the table in modes that conflict; and these modes.
  std::pair<std::shared_ptr<kv::Txn>, kv::LockSet> Against(const TableClaim& claim) const
      ABSL_LOCKS_EXCLUDED(mu_);
  int32_t process() const { return process_; }

 private:
  // Plans beyond that are kept as what they use.
  static constexpr size_t kPlansMax = 16;

  kv::LockSet ModesOn(DescriptorId table) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  TableLocks& locks_;
  const int32_t process_;
  std::atomic<bool> follows_partitions_ = false;
  mutable absl::Mutex mu_;
  std::shared_ptr<kv::Txn> txn_ ABSL_GUARDED_BY(mu_);
  std::vector<PlanPtr> plans_ ABSL_GUARDED_BY(mu_);
  std::map<DescriptorId, kv::LockSet> modes_ ABSL_GUARDED_BY(mu_);
};

// A node's. Thread-safe.
class TableLocks {
 public:
  // Tells all other nodes what this one claims, and waits until they have done their part.
  using Tell = std::function<Task<void>(NodeClaims told)>;
  // All outlive it.
  TableLocks(uint32_t node, kv::Db* db, Executor* executor, TaskScope* scope, Tell tell)
      : node_(node), db_(*db), executor_(executor), scope_(scope), tell_(std::move(tell)) {}

  void Add(std::shared_ptr<TableUses> uses) ABSL_LOCKS_EXCLUDED(mu_);
  void Remove(int32_t process) ABSL_LOCKS_EXCLUDED(mu_);

  // Whether somebody may have a table for himself.
  bool any() const { return any_.load(std::memory_order_seq_cst); }
  std::vector<TableClaim> ClaimsOfOthers(int32_t process) ABSL_LOCKS_EXCLUDED(mu_);
  // When it returns, whoever uses the table in a way that conflicts has locked its key.
  Task<void> Claim(TableClaim claim);
  // `kept`: the modes, by table, whose claims stay.
  void EndClaims(int32_t process, const std::map<DescriptorId, kv::LockSet>& kept = {})
      ABSL_LOCKS_EXCLUDED(mu_);
  // Takes what another node claims, in place of what it claimed before. Messages may overtake each
  // other.
  Task<void> Hear(NodeClaims told);

  // What transactions of this node have locked.
  std::vector<ServerLock> List() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  static constexpr int64_t kTellAgainNs = 2'000'000'000;
  static constexpr int64_t kForgetUs = 7'000'000;
  struct Claims {
    std::vector<TableClaim> all;
    int64_t until_us = 0;
  };

  void Forget() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  NodeClaims Own() ABSL_LOCKS_EXCLUDED(mu_);
  // Locks the table's key for all that use it here.
  Task<void> LockForUsers(std::vector<TableClaim> claims);
  Task<void> TellWhileClaimed();
  Task<void> TellOnce();

  const uint32_t node_;
  kv::Db& db_;
  Executor* const executor_;
  TaskScope* const scope_;
  const Tell tell_;
  std::atomic<bool> any_ = false;
  mutable absl::Mutex mu_;  // taken before those of TableUses
  std::map<int32_t, std::shared_ptr<TableUses>> sessions_ ABSL_GUARDED_BY(mu_);
  std::map<uint32_t, Claims> claims_ ABSL_GUARDED_BY(mu_);       // by node
  std::map<uint32_t, int64_t> last_heard_ ABSL_GUARDED_BY(mu_);  // numbers, by node
  int64_t last_told_ ABSL_GUARDED_BY(mu_) = 0;
  bool tells_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::sql
