#include "sql/optimizer/side_effects.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/plan/acting_calls.h"

namespace steno::sql {
namespace {

// A partition shares rows with the tables above it.
bool MayShareRows(const TableDescriptor& a, const TableDescriptor& b) {
  const bool both_partitioned = a.tree != nullptr && b.tree != nullptr;
  return both_partitioned || StoresRowsOf(a.id, b) || StoresRowsOf(b.id, a);
}

class EffectFinder {
 public:
  void Add(const LogicalNode& node) {
    // AddChange adds the checks. The other rules of a table compute immutable values.
    ForEachColumnExpr(node, [this](const ExprPtr& e) { Add(*e); });
    ForEachExpr(node, [this](const ExprPtr& e) { acts_ = acts_ || CallsActingBuiltIn(*e); });
    switch (node.kind) {
      case LogicalKind::kScan:
        scanned_.push_back(As<LogicalScan>(node).table.get());
        Add(As<LogicalScan>(node).lock);
        break;
      case LogicalKind::kLock:
        for (const LogicalLock::Target& target : As<LogicalLock>(node).targets) Add(target.lock);
        break;
      case LogicalKind::kInsert:
        AddInsert(As<LogicalInsert>(node));
        break;
      case LogicalKind::kUpdate:
        AddScanningChange(As<LogicalUpdate>(node));
        break;
      case LogicalKind::kDelete:
        AddScanningChange(As<LogicalDelete>(node));
        break;
      case LogicalKind::kMerge:
        AddScanningChange(As<LogicalMerge>(node));
        break;
      default:
        break;
    }
    for (const LogicalPtr& input : node.inputs) Add(*input);
  }

  void Add(const Expr& e) {
    if (IsRoutineCall(e)) {
      (IsVolatileRoutineCall(e) ? routines_write_ : routines_read_) = true;
    } else if (IsLargeObjectCall(e)) {
      routines_write_ = routines_read_ = true;
      changes_large_objects_ = changes_large_objects_ || IsLargeObjectChange(e);
    } else if (e.function != nullptr && e.function->calls_host) {
      calls_services_ = true;
    }
    for (const ExprPtr& arg : e.args) Add(*arg);
  }

  template <typename Change>
  void AddChange(const Change& change) {
    changed_.push_back(change.table.get());
    AddTriggers(*change.table);
    Add(change.rules);
  }

  SideEffects Finish(bool read_only) const {
    const auto is_changed = [this](const TableDescriptor* scanned) {
      return std::ranges::any_of(changed_, [scanned](const TableDescriptor* changed) {
        return MayShareRows(*scanned, *changed);
      });
    };
    const bool rereads = std::ranges::count_if(scanned_, is_changed) > target_scans_;
    const bool writes = routines_write_ || !changed_.empty();
    const bool reads = routines_read_ || rereads || (routines_write_ && !scanned_.empty());
    std::vector<DescriptorId> owners;
    for (const TableDescriptor* table : scanned_) {
      if (std::ranges::count(owners, table->owner) == 0) owners.push_back(table->owner);
    }
    return {.any = !read_only || routines_write_ || calls_services_,
            .needs_snapshot = (writes && reads) || ConflictsWithOtherPart(),
            .never_waits = never_waits_,
            .acts_itself = !read_only || acts_,
            .calls_non_volatile = routines_read_,
            .calls_routines = routines_read_ || routines_write_,
            .changes_large_objects = changes_large_objects_,
            .owners_of_scanned = std::move(owners)};
  }

 private:
  void AddInsert(const LogicalInsert& insert) {
    AddChange(insert);
    if (insert.conflict_action != InsertNode::OnConflict::Action::kNone) {
      with_on_conflict_.push_back(insert.table.get());
    }
  }

  // Such parts write before the statement has read to its end (exec/write/change_queue.h).
  bool ConflictsWithOtherPart() const {
    return std::ranges::any_of(with_on_conflict_, [this](const TableDescriptor* table) {
      const auto shares = [table](const auto* other) { return MayShareRows(*table, *other); };
      return std::ranges::count_if(changed_, shares) > 1;
    });
  }

  // Such a change reads all of its target rows before it writes one.
  template <typename Change>
  void AddScanningChange(const Change& change) {
    AddChange(change);
    ++target_scans_;
  }

  // The volatility of a trigger's function is not known yet.
  void AddTriggers(const TableDescriptor& table) {
    if (!table.triggers.empty()) routines_write_ = routines_read_ = true;
    if (table.tree == nullptr) return;
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) AddTriggers(*leaf.table);
  }

  void Add(const LockMode& lock) { never_waits_ |= lock.wait != kv::WaitPolicy::kBlock; }

  void Add(const RowRules& rules) {
    for (const CheckConstraint& check : rules.checks) Add(*check.predicate);
    for (const RowRules& leaf : rules.leaves) Add(leaf);
  }

  std::vector<const TableDescriptor*> scanned_;
  std::vector<const TableDescriptor*> changed_;
  std::vector<const TableDescriptor*> with_on_conflict_;
  int target_scans_ = 0;
  bool routines_write_ = false;  // volatile ones, whose statements have their own snapshots
  bool routines_read_ = false;   // the others, which read in this statement's snapshot
  bool calls_services_ = false;  // sequences, advisory locks, coordination, replication slots
  bool changes_large_objects_ = false;
  bool never_waits_ = false;
  bool acts_ = false;
};

}  // namespace

SideEffects SideEffectsOf(const LogicalStatement& statement) {
  EffectFinder finder;
  for (const LogicalCte& cte : statement.ctes) {
    if (cte.plan != nullptr) finder.Add(*cte.plan);
  }
  for (const LogicalInitPlan& init : statement.init_plans) finder.Add(*init.plan);
  finder.Add(*statement.root);
  return finder.Finish(statement.read_only);
}

SideEffects SideEffectsOf(const InsertNode& insert, const ExprList& values) {
  EffectFinder finder;
  finder.AddChange(insert);
  for (const ExprPtr& value : values) finder.Add(*value);
  return finder.Finish(/*read_only=*/false);
}

}  // namespace steno::sql
