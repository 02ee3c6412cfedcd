#include "sql/services/table_locks.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/temporary.h"
#include "sql/plan/foreign_keys.h"

namespace steno::sql {
namespace {

using kv::LockStrength;

constexpr LockStrength kWeakest = LockStrength::kTableAccessShare;
constexpr LockStrength kStrongest = LockStrength::kTableAccessExclusive;

// Whether the change writes to the table, itself or by the actions of foreign keys.
template <typename Change>
bool WritesTo(const Change& change, DescriptorId table) {
  if (StoresRowsOf(table, *change.table)) return true;
  if (change.foreign_keys == nullptr) return false;
  const auto writes = [](char action) { return action == 'c' || action == 'n' || action == 'd'; };
  return std::ranges::any_of(change.foreign_keys->keys, [&](const ForeignKey& key) {
    const ConstraintDescriptor& constraint = key.constraint;
    return StoresRowsOf(table, *key.child) &&
           (writes(constraint.on_delete) || writes(constraint.on_update));
  });
}

// Whether the change looks for rows of the table that a foreign key speaks of.
template <typename Change>
bool LooksInto(const Change& change, DescriptorId table) {
  if (change.foreign_keys == nullptr) return false;
  return std::ranges::any_of(change.foreign_keys->keys, [table](const ForeignKey& key) {
    return StoresRowsOf(table, *key.child) || StoresRowsOf(table, *key.parent);
  });
}

// Calls `ask` with the node where it changes rows.
template <typename Ask>
bool AskChange(const PhysicalNode& node, Ask ask) {
  switch (node.kind) {
    case PhysicalKind::kInsert:
      return ask(As<InsertNode>(node));
    case PhysicalKind::kUpdate:
      return ask(As<UpdateNode>(node));
    case PhysicalKind::kDelete:
      return ask(As<DeleteNode>(node));
    case PhysicalKind::kMerge:
      return ask(As<MergeNode>(node));
    default:
      return false;
  }
}

// Whether `ask` holds for a change in the plan.
template <typename Ask>
bool AnyChange(const PhysicalNode* node, Ask ask) {
  if (node == nullptr) return false;
  if (AskChange(*node, ask)) return true;
  return std::ranges::any_of(
      node->inputs, [ask](const PhysicalPtr& input) { return AnyChange(input.get(), ask); });
}
template <typename Ask>
bool AnyChange(const PlannedStatement& plan, Ask ask) {
  return AnyChange(plan.root.get(), ask) ||
         std::ranges::any_of(plan.ctes, [ask](const CtePlan& cte) {
           return cte.changes && AnyChange(cte.plan.get(), ask);
         });
}

bool LocksRowsOf(const PhysicalNode* node, DescriptorId table) {
  if (node == nullptr) return false;
  if (node->kind == PhysicalKind::kScan) {
    const auto& scan = As<ScanNode>(*node);
    if (scan.lock.strength != LockStrength::kNone && StoresRowsOf(table, *scan.table)) return true;
  } else if (node->kind == PhysicalKind::kLockRows) {
    for (const LockRowsNode::Target& target : As<LockRowsNode>(*node).targets) {
      if (StoresRowsOf(table, *target.table)) return true;
    }
  }
  return std::ranges::any_of(
      node->inputs, [table](const PhysicalPtr& input) { return LocksRowsOf(input.get(), table); });
}

bool LocksRowsOf(const PlannedStatement& plan, DescriptorId table) {
  const auto locks = [table](const auto& part) { return LocksRowsOf(part.plan.get(), table); };
  return LocksRowsOf(plan.root.get(), table) || std::ranges::any_of(plan.ctes, locks) ||
         std::ranges::any_of(plan.init_plans, locks);
}

bool IsRelation(DescriptorId id) {
  return id >= kFirstUserId && !IsTemporary(id) && TableOfPartitionList(id) == 0;
}

}  // namespace

kv::Key TableLockKey(DescriptorId table) {
  return kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 0);
}

// A row type is never locked, so its id is free.
DescriptorId PartitionListOf(DescriptorId table) {
  return RowTypeId(table);
}

DescriptorId TableOfPartitionList(DescriptorId list) {
  return RelationOfRowType(list);
}

LockStrength ModeOf(const PlannedStatement& plan, DescriptorId table) {
  const auto used = std::ranges::lower_bound(plan.dependencies, table, {}, &Dependency::id);
  if (used == plan.dependencies.end() || used->id != table) return LockStrength::kNone;
  if (plan.read_only) return LockStrength::kTableAccessShare;
  if (AnyChange(plan, [table](const auto& change) { return WritesTo(change, table); })) {
    return LockStrength::kTableRowExclusive;
  }
  // Checks of foreign keys lock the rows that they find, and the bounds of a partition are kept by
  // the tables above it.
  const bool has_bounds = used->kind == Dependency::Kind::kPartitionedTable;
  const bool locks = plan.tag == StatementTag::kSelect || AnyChange(plan, [&](const auto& change) {
                       const bool is_partitioned =
                           change.table->partition_of != 0 || change.table->tree != nullptr;
                       return LooksInto(change, table) || (has_bounds && is_partitioned);
                     });
  return locks || LocksRowsOf(plan, table) ? LockStrength::kTableRowShare
                                           : LockStrength::kTableAccessShare;
}

bool MustLast(const PlannedStatement& plan, const Dependency& dependency) {
  if (plan.read_only || !dependency.constrains_rows()) return false;
  return dependency.kind == Dependency::Kind::kDomain ||
         ModeOf(plan, dependency.id) != LockStrength::kTableAccessShare;
}

void TableUses::Note(const std::shared_ptr<kv::Txn>& txn, const PlanPtr& plan) {
  absl::MutexLock lock(&mu_);
  if (txn_ != txn) txn_ = txn;
  if (std::ranges::find(plans_, plan) != plans_.end()) return;
  if (plans_.size() == kPlansMax) {
    for (const PlanPtr& one : std::exchange(plans_, {})) {
      for (const Dependency& used : one->dependencies) {
        modes_[used.id] |= kv::SetOf(ModeOf(*one, used.id));
      }
    }
  }
  plans_.push_back(plan);
}

void TableUses::Note(const std::shared_ptr<kv::Txn>& txn, DescriptorId table, LockStrength mode) {
  absl::MutexLock lock(&mu_);
  txn_ = txn;
  modes_[table] |= kv::SetOf(mode);
}

void TableUses::End() {
  std::shared_ptr<kv::Txn> ended;  // whose end may take a while
  bool claims = false;
  {
    absl::MutexLock lock(&mu_);
    if (txn_ == nullptr) return;
    ended = std::move(txn_);
    txn_ = nullptr;
    set_follows_partitions(false);
    plans_.clear();
    claims = !modes_.empty();
    modes_.clear();
  }
  if (claims) locks_.EndClaims(process_);
}

TableUses::Mark TableUses::Save() const {
  absl::MutexLock lock(&mu_);
  return {plans_, modes_};
}

void TableUses::Rewind(Mark mark, kv::Txn* txn, const kv::LockMark* locks) {
  bool ends_claims = false;
  {
    absl::MutexLock lock(&mu_);
    plans_ = std::move(mark.plans);
    ends_claims = modes_ != mark.modes;
    if (ends_claims) modes_ = mark.modes;
  }
  if (locks != nullptr) {
    txn->ReleaseLocksSince(*locks, [this](kv::KeyView key) {
      const absl::MutexLock lock(&mu_);
      return ModesOn(kv::keys::TableIdOf(key));
    });
  }
  if (ends_claims) locks_.EndClaims(process_, mark.modes);
}

bool TableUses::Has(DescriptorId table, kv::LockSet modes) const {
  absl::MutexLock lock(&mu_);
  const auto known = modes_.find(table);
  return known != modes_.end() && (known->second & modes) != 0;
}

kv::LockSet TableUses::ModesOn(DescriptorId table) const {
  const auto known = modes_.find(table);
  kv::LockSet modes = known == modes_.end() ? kv::LockSet{0} : known->second;
  for (const PlanPtr& plan : plans_) modes |= kv::SetOf(ModeOf(*plan, table));
  const DescriptorId partitioned = TableOfPartitionList(table);
  if (partitioned != 0 && !follows_partitions()) modes |= ModesOn(partitioned);
  return modes & ~kv::SetOf(LockStrength::kNone);
}

std::vector<TableClaim> TableUses::List() const {
  absl::MutexLock lock(&mu_);
  std::map<DescriptorId, kv::LockSet> all = modes_;
  for (const PlanPtr& plan : plans_) {
    for (const Dependency& used : plan->dependencies) all[used.id];
  }
  std::vector<TableClaim> list;
  for (const auto& [table, modes] : all) {
    if (!IsRelation(table)) continue;
    const kv::LockSet held = ModesOn(table);
    for (auto i = static_cast<uint8_t>(kWeakest); i <= static_cast<uint8_t>(kStrongest); ++i) {
      const auto mode = static_cast<LockStrength>(i);
      if ((held & kv::SetOf(mode)) != 0) list.push_back({process_, table, mode});
    }
  }
  return list;
}

std::pair<std::shared_ptr<kv::Txn>, kv::LockSet> TableUses::Against(const TableClaim& claim) const {
  absl::MutexLock lock(&mu_);
  if (txn_ == nullptr || claim.process == process_) return {};
  const auto modes = static_cast<kv::LockSet>(ModesOn(claim.table) & kv::ConflictsOf(claim.mode));
  if (modes == 0) return {};
  return {txn_, modes};
}

void TableLocks::Add(std::shared_ptr<TableUses> uses) {
  absl::MutexLock lock(&mu_);
  const int32_t process = uses->process();
  sessions_[process] = std::move(uses);
}

void TableLocks::Remove(int32_t process) {
  absl::MutexLock lock(&mu_);
  sessions_.erase(process);
}

void TableLocks::Forget() {
  const int64_t now_us = db_.Now().wall_us();
  std::erase_if(claims_, [&](const auto& entry) {
    return entry.second.all.empty() || (entry.first != node_ && entry.second.until_us < now_us);
  });
  any_.store(!claims_.empty(), std::memory_order_seq_cst);
}

std::vector<TableClaim> TableLocks::ClaimsOfOthers(int32_t process) {
  absl::MutexLock lock(&mu_);
  Forget();
  std::vector<TableClaim> others;
  for (const auto& [node, claims] : claims_) {
    for (const TableClaim& claim : claims.all) {
      if (claim.process != process) others.push_back(claim);
    }
  }
  return others;
}

// Numbered by the clock, which goes on where the node is started again.
NodeClaims TableLocks::Own() {
  absl::MutexLock lock(&mu_);
  last_told_ = std::max(last_told_ + 1, db_.Now().wall_us());
  const auto own = claims_.find(node_);
  return {.node = node_,
          .number = last_told_,
          .claims = own == claims_.end() ? std::vector<TableClaim>() : own->second.all};
}

Task<void> TableLocks::Claim(TableClaim claim) {
  bool starts = false;
  {
    absl::MutexLock lock(&mu_);
    std::vector<TableClaim>& own = claims_[node_].all;
    if (std::ranges::find(own, claim) != own.end()) co_return;
    own.push_back(claim);
    any_.store(true, std::memory_order_seq_cst);
    starts = !std::exchange(tells_, true);
  }
  if (starts) scope_->Spawn(executor_, TellWhileClaimed());
  std::vector<TableClaim> claims = {claim};
  co_await LockForUsers(std::move(claims));
  co_await tell_(Own());
}

Task<void> TableLocks::TellWhileClaimed() {
  for (;;) {
    co_await Sleep(kTellAgainNs);
    NodeClaims own = Own();
    if (own.claims.empty()) {
      absl::MutexLock lock(&mu_);
      const auto now = claims_.find(node_);
      if (now != claims_.end() && !now->second.all.empty()) continue;
      tells_ = false;
      co_return;
    }
    co_await tell_(std::move(own));
  }
}

Task<void> TableLocks::TellOnce() {
  co_await tell_(Own());
}

void TableLocks::EndClaims(int32_t process, const std::map<DescriptorId, kv::LockSet>& kept) {
  {
    absl::MutexLock lock(&mu_);
    const auto own = claims_.find(node_);
    if (own == claims_.end()) return;
    const size_t ended = std::erase_if(own->second.all, [&](const TableClaim& claim) {
      const auto modes = kept.find(claim.table);
      const bool stays = modes != kept.end() && (modes->second & kv::SetOf(claim.mode)) != 0;
      return claim.process == process && !stays;
    });
    if (ended == 0) return;
    Forget();
  }
  scope_->Spawn(executor_, TellOnce());
}

Task<void> TableLocks::Hear(NodeClaims told) {
  std::vector<TableClaim> to_lock;
  {
    absl::MutexLock lock(&mu_);
    int64_t& last = last_heard_[told.node];
    const bool late = told.number != 0 && told.number < last;
    Claims& known = claims_[told.node];
    for (const TableClaim& claim : told.claims) {
      // Who has told of it late waits for its locks all the same, unless it has ended since.
      const bool is_known = std::ranges::find(known.all, claim) != known.all.end();
      if (is_known == late) to_lock.push_back(claim);
    }
    if (!late) {
      last = told.number;
      known = {.all = std::move(told.claims), .until_us = db_.Now().wall_us() + kForgetUs};
    }
    Forget();
  }
  co_await LockForUsers(std::move(to_lock));
}

namespace {

struct Users {
  std::atomic<size_t> left;
  Promise<bool> done;
};

Task<void> LockFor(std::shared_ptr<kv::Txn> txn, kv::Key key, LockStrength mode,
                   std::shared_ptr<Users> users) {
  co_await txn->LockBeside(std::move(key), mode);
  txn = nullptr;
  if (users->left.fetch_sub(1) == 1) users->done.Set(true);
}

}  // namespace

Task<void> TableLocks::LockForUsers(std::vector<TableClaim> claims) {
  struct Use {
    std::shared_ptr<kv::Txn> txn;
    kv::Key key;
    LockStrength mode;
  };
  std::vector<Use> uses;
  {
    absl::MutexLock lock(&mu_);
    for (const TableClaim& claim : claims) {
      for (const auto& [process, session] : sessions_) {
        // All modes, because a rollback to a savepoint may release the strongest.
        const auto [txn, modes] = session->Against(claim);
        for (auto i = static_cast<uint8_t>(kWeakest); i <= static_cast<uint8_t>(kStrongest); ++i) {
          const auto mode = static_cast<LockStrength>(i);
          if ((modes & kv::SetOf(mode)) != 0)
            uses.push_back({txn, TableLockKey(claim.table), mode});
        }
      }
    }
  }
  if (uses.empty()) co_return;
  const auto users = std::make_shared<Users>();
  users->left = uses.size();
  for (Use& use : uses) {
    scope_->Start(executor_, LockFor(std::move(use.txn), std::move(use.key), use.mode, users));
  }
  co_await users->done.GetFuture();
}

std::vector<ServerLock> TableLocks::List() const {
  std::vector<ServerLock> list;
  absl::MutexLock lock(&mu_);
  for (const auto& [process, session] : sessions_) {
    for (const TableClaim& use : session->List()) {
      list.push_back({.process_id = process,
                      .relation = use.table,
                      .class_id = static_cast<uint32_t>(use.mode)});
    }
  }
  return list;
}

}  // namespace steno::sql
