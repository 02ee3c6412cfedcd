#include "sql/binder/foreign_keys.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/domain.h"
#include "sql/binder/limit_errors.h"
#include "sql/binder/partitions.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/partition_tree.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Constraint = ConstraintDescriptor;

bool IsForeign(const Constraint& constraint) {
  return constraint.kind == Constraint::Kind::kForeignKey;
}

std::vector<int> OrdinalsOf(const TableDescriptor& table, const std::vector<uint32_t>& ids) {
  std::vector<int> out;
  for (const uint32_t id : ids) out.push_back(table.OrdinalOf(id));
  return out;
}

bool Meet(const std::set<int>& assigned, const std::vector<int>& ordinals) {
  return std::any_of(ordinals.begin(), ordinals.end(),
                     [&](int ordinal) { return assigned.contains(ordinal); });
}

// The foreign key to `above`, as one to `table`, which is that table or a partition of it.
Constraint ReferringTo(const TableDescriptor& table, const TableDescriptor& above,
                       Constraint constraint) {
  constraint.referenced_table = table.id;
  for (uint32_t& id : constraint.referenced_column_ids) {
    id = table.FindColumn(above.columns[static_cast<size_t>(above.OrdinalOf(id))].name)->id;
  }
  return constraint;
}

// Whether the action writes rows of the child.
bool Writes(char action) {
  return action == 'c' || action == 'n' || action == 'd';
}

bool MaySkipInserts(const PartitionTree::Leaf& leaf) {
  return std::ranges::any_of(leaf.table->triggers, [](const TriggerDescriptor& trigger) {
    return trigger.inserts && trigger.each_row && trigger.timing == 'b';
  });
}

// An update may also change generated columns, and a BEFORE trigger may change any column.
void AddUnassignedChanges(const TableDescriptor& table, TableChange* change) {
  if (change->assigned.empty()) return;
  const bool has_trigger =
      std::ranges::any_of(table.triggers, [](const TriggerDescriptor& trigger) {
        return trigger.updates && trigger.each_row && trigger.timing == 'b';
      });
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    if (!column.hidden && (has_trigger || column.computed))
      change->assigned.insert(static_cast<int>(i));
  }
}

class Gatherer {
 public:
  explicit Gatherer(CatalogView* view) : view_(*view) {}

  SqlResult<std::shared_ptr<const ForeignKeys>> Run(const TablePtr& table,
                                                    const TableChange& change) {
    tables_[table->id] = table;
    changes_[table->id] = change;
    RETURN_IF_ERROR(FollowCascades(table->id));
    for (const auto& [id, what] : changes_) {
      RETURN_IF_ERROR(AddKeys(tables_.at(id), what, /*is_target=*/id == table->id));
    }
    // All that is missing was asked for, to be loaded at once.
    if (missing_) return NeedsLoading();
    if (out_->keys.empty()) return std::shared_ptr<const ForeignKeys>();
    return std::shared_ptr<const ForeignKeys>(std::move(out_));
  }

 private:
  // Null where it is still to be loaded.
  SqlResult<TablePtr> Find(DescriptorId id) {
    const auto known = tables_.find(id);
    if (known != tables_.end()) return known->second;
    SqlResult<TablePtr> found = view_.FindTable(id);
    if (found.has_value()) {
      tables_[id] = *found;
      return found;
    }
    if (!IsNeedsLoading(found.error())) return found;
    missing_ = true;
    return TablePtr();
  }

  // Whether the change can leave rows of others behind.
  static bool MovesKeys(const TableDescriptor& table, const TableChange& change) {
    return change.deletes || std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
             return index.unique && std::ranges::any_of(index.columns, [&](const IndexColumn& c) {
                      return change.assigned.contains(table.OrdinalOf(c.column_id));
                    });
           });
  }

  // Calls `visit` with each foreign key that the change of its parent concerns.
  SqlStatus ForEachChild(
      const TableDescriptor& parent, const TableChange& change,
      const std::function<SqlStatus(const TablePtr&, const Constraint&, bool moves)>& visit) {
    if (!MovesKeys(parent, change) || !EnforcesForeignKeys(parent)) return {};
    // A key to a partitioned table is one to each of its partitions.
    ASSIGN_OR_RETURN(std::vector<TablePtr> referenced, AncestorsOf(parent, &view_));
    referenced.push_back(tables_.at(parent.id));
    for (const TablePtr& table : referenced) {
      for (const DescriptorId id : table->referencing_tables) {
        ASSIGN_OR_RETURN(const TablePtr child, Find(id));
        // Its partitions have the key too, and all rows.
        if (child == nullptr || child->is_partitioned()) continue;
        for (const Constraint& declared : child->constraints) {
          if (!IsForeign(declared) || declared.referenced_table != table->id) continue;
          const Constraint constraint = ReferringTo(parent, *table, declared);
          const bool moves =
              Meet(change.assigned, OrdinalsOf(parent, constraint.referenced_column_ids));
          if (change.deletes || moves) RETURN_IF_ERROR(visit(child, constraint, moves));
        }
      }
    }
    return {};
  }

  // What the actions of foreign keys change, and what the actions of these, until nothing is new.
  SqlStatus FollowCascades(DescriptorId first) {
    std::vector<DescriptorId> open = {first};
    while (!open.empty()) {
      const DescriptorId id = open.back();
      open.pop_back();
      AddUnassignedChanges(*tables_.at(id), &changes_.at(id));
      const TableChange change = changes_.at(id);
      const auto visit = [&](const TablePtr& child, const Constraint& constraint, bool moves) {
        TableChange& next = changes_[child->id];
        const bool deletes = change.deletes && constraint.on_delete == 'c';
        const bool assigns = (change.deletes && !deletes && Writes(constraint.on_delete)) ||
                             (moves && Writes(constraint.on_update));
        const size_t before = next.assigned.size();
        if (assigns) {
          const std::vector<int> ordinals = OrdinalsOf(*child, constraint.column_ids);
          next.assigned.insert(ordinals.begin(), ordinals.end());
        }
        const bool grown = (deletes && !next.deletes) || next.assigned.size() > before;
        next.deletes = next.deletes || deletes;
        if (grown) open.push_back(child->id);
        return SqlStatus();
      };
      RETURN_IF_ERROR(ForEachChild(*tables_.at(id), change, visit));
    }
    return {};
  }

  // Binds what actions evaluate for the table's rows, with the privileges of `role`.
  SqlStatus BindRules(DescriptorId role, ChangedTable* changed) {
    const CatalogView::ActingAs acting(&view_, role);
    const TableDescriptor& table = *changed->table;
    ASSIGN_OR_RETURN(changed->rules, RulesOf(table, &view_));
    const bool sets_default = std::ranges::any_of(table.constraints, [](const Constraint& c) {
      return IsForeign(c) && (c.on_delete == 'd' || c.on_update == 'd');
    });
    if (!sets_default) return {};
    for (const ColumnDescriptor& column : table.columns) {
      ASSIGN_OR_RETURN(changed->defaults.emplace_back(),
                       DefaultOf(WithDomainDefault(column, &view_), &view_));
    }
    return {};
  }

  SqlStatus AddKeys(const TablePtr& table, const TableChange& change, bool is_target) {
    ChangedTable changed;
    changed.table = table;
    if (is_target || change.deletes || !change.assigned.empty()) {
      RETURN_IF_ERROR(BindRules(is_target ? view_.scope().user : table->owner, &changed));
    }
    RETURN_IF_ERROR(LimitErrors(&view_, table, {}, &changed.rules));
    for (const Constraint& constraint : table->constraints) {
      if (!IsForeign(constraint)) continue;
      const bool concerned =
          change.inserts || Meet(change.assigned, OrdinalsOf(*table, constraint.column_ids));
      if (!concerned || !EnforcesForeignKeys(*table)) continue;
      ASSIGN_OR_RETURN(const size_t key, KeyOf(table, constraint));
      changed.references.push_back(key);
    }
    const auto visit = [&](const TablePtr& child, const Constraint& constraint, bool) -> SqlStatus {
      ASSIGN_OR_RETURN(const size_t key, KeyOf(child, constraint));
      changed.referenced_by.push_back(key);
      return {};
    };
    RETURN_IF_ERROR(ForEachChild(*table, change, visit));
    out_->tables[table->id] = std::move(changed);
    return {};
  }

  // The place of the key in out_->keys.
  SqlResult<size_t> KeyOf(const TablePtr& child, const Constraint& constraint) {
    const std::pair name(constraint.oid, constraint.referenced_table);
    const auto known = places_.find(name);
    if (known != places_.end()) return known->second;
    ForeignKey key;
    key.constraint = constraint;
    key.child = child;
    ASSIGN_OR_RETURN(key.parent, Find(constraint.referenced_table));
    key.child_ordinals = OrdinalsOf(*child, constraint.column_ids);
    key.child_index = IndexBeginningWith(*child, constraint.column_ids);
    if (key.parent != nullptr) {
      ASSIGN_OR_RETURN(key.parent, WithPartitions(key.parent, &view_));
      key.parent_ordinals = OrdinalsOf(*key.parent, constraint.referenced_column_ids);
      key.parent_index = ReferencedIndex(*key.parent, constraint.referenced_column_ids);
      if (key.parent_index == 0 || key.child_index == 0) {
        return errors::DataCorrupted("foreign key \"" + constraint.name + "\" has lost an index");
      }
    }
    out_->keys.push_back(std::move(key));
    places_[name] = out_->keys.size() - 1;
    return out_->keys.size() - 1;
  }

  CatalogView& view_;
  std::map<DescriptorId, TablePtr> tables_;
  std::map<DescriptorId, TableChange> changes_;
  // In out_->keys, by the constraint and the table that it refers to.
  std::map<std::pair<DescriptorId, DescriptorId>, size_t> places_;
  std::shared_ptr<ForeignKeys> out_ = std::make_shared<ForeignKeys>();
  bool missing_ = false;
};

}  // namespace

uint32_t ReferencedIndex(const TableDescriptor& parent, const std::vector<uint32_t>& column_ids) {
  const std::set<uint32_t> wanted(column_ids.begin(), column_ids.end());
  for (const IndexDescriptor& index : parent.indexes) {
    std::set<uint32_t> has;
    for (const IndexColumn& column : index.columns) has.insert(column.column_id);
    const bool whole = index.unique && !index.partial() && index.state == ElementState::kPublic;
    if (whole && has == wanted) return index.id;
  }
  return 0;
}

uint32_t IndexBeginningWith(const TableDescriptor& table, const std::vector<uint32_t>& column_ids) {
  const std::set<uint32_t> wanted(column_ids.begin(), column_ids.end());
  for (const IndexDescriptor& index : table.indexes) {
    if (index.columns.size() < wanted.size() || index.state != ElementState::kPublic) continue;
    if (index.partial() || index.inverted) continue;
    std::set<uint32_t> first;
    for (size_t i = 0; i < wanted.size(); ++i) first.insert(index.columns[i].column_id);
    if (first == wanted) return index.id;
  }
  return 0;
}

SqlResult<std::shared_ptr<const ForeignKeys>> ForeignKeysOf(CatalogView* view,
                                                            const TablePtr& table,
                                                            const TableChange& change) {
  if (table->tree != nullptr) {
    auto keys = std::make_shared<ForeignKeys>();
    const bool may_lose_rows =
        !change.assigned.empty() && std::ranges::any_of(table->tree->leaves(), MaySkipInserts);
    for (const PartitionTree::Leaf& leaf : table->tree->leaves()) {
      // An update may move rows into the leaf, and deletes those that a trigger skips on arrival.
      TableChange of_leaf{.inserts = change.inserts || !change.assigned.empty(),
                          .deletes = change.deletes || may_lose_rows};
      for (const int ordinal : change.assigned) of_leaf.assigned.insert(leaf.OrdinalOf(ordinal));
      ASSIGN_OR_RETURN(keys->leaves.emplace_back(), ForeignKeysOf(view, leaf.table, of_leaf));
    }
    return std::shared_ptr<const ForeignKeys>(std::move(keys));
  }
  ASSIGN_OR_RETURN(std::vector<TablePtr> tables, AncestorsOf(*table, view));
  tables.push_back(table);
  const auto is_referenced = [](const TablePtr& one) { return !one->referencing_tables.empty(); };
  if (std::ranges::none_of(table->constraints, IsForeign) &&
      std::ranges::none_of(tables, is_referenced)) {
    return std::shared_ptr<const ForeignKeys>();
  }
  return Gatherer(view).Run(table, change);
}

}  // namespace steno::sql
