#include "sql/binder/change/foreign_keys.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "sql/binder/change/limit_errors.h"
#include "sql/binder/change/partitions.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/rows/partition_tree.h"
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

SqlStatus FindChildIndexes(ForeignKey* key) {
  if (key->child->tree != nullptr) {
    std::vector<ForeignKey> leaves;
    for (const PartitionTree::Leaf& leaf : key->child->tree->leaves()) {
      ForeignKey& own = leaves.emplace_back(*key);
      own.child = leaf.table;
      for (int& ordinal : own.child_ordinals) ordinal = leaf.OrdinalOf(ordinal);
      RETURN_IF_ERROR(FindChildIndexes(&own));
    }
    key->leaves = std::move(leaves);
    return {};
  }
  std::vector<uint32_t> ids;
  ids.reserve(key->child_ordinals.size());
  for (const int ordinal : key->child_ordinals) {
    ids.push_back(key->child->columns[static_cast<size_t>(ordinal)].id);
  }
  key->child_index = IndexBeginningWith(*key->child, ids);
  if (key->parent_index != 0 && key->child_index != 0)
    return CheckCurrentIndex(*key->child, key->child_index);
  return errors::DataCorrupted("foreign key \"" + key->constraint.name + "\" has lost an index");
}

// What a change does to the keys that one foreign key references.
struct KeyChange {
  bool removes = false;
  bool updates = false;
};

class Gatherer {
 public:
  explicit Gatherer(CatalogView* view) : view_(*view) {}

  SqlResult<std::shared_ptr<const ForeignKeys>> Run(const TablePtr& table,
                                                    const TableChange& change) {
    AddChange(table, change);
    RETURN_IF_ERROR(FollowCascades());
    for (const auto& [id, what] : changes_) {
      RETURN_IF_ERROR(AddKeys(tables_.at(id), what));
    }
    for (const auto& [id, child] : written_) RETURN_IF_ERROR(BindRules(child));
    // All that is missing was asked for, to be loaded at once.
    if (missing_) return NeedsLoading();
    if (out_->keys.empty()) return std::shared_ptr<const ForeignKeys>();
    for (auto& [id, changed] : out_->tables) {
      RETURN_IF_ERROR(LimitErrors(&view_, changed.table, {}, &changed.rules));
    }
    return std::shared_ptr<const ForeignKeys>(std::move(out_));
  }

 private:
  // Null where it is still to be loaded.
  SqlResult<TablePtr> Find(DescriptorId id) {
    const auto known = tables_.find(id);
    if (known != tables_.end()) return known->second;
    SqlResult<TablePtr> found = view_.FindTable(id);
    if (found.has_value()) found = WithPartitions(*found, &view_);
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
      const std::function<SqlStatus(const TablePtr&, const Constraint&, KeyChange)>& visit) {
    if (!parent.enforces_foreign_keys) return {};
    if (!MovesKeys(parent, change) && losing_rows_.empty()) return {};
    // A key to a partitioned table is one to each of its partitions.
    ASSIGN_OR_RETURN(std::vector<TablePtr> referenced, AncestorsOf(parent, &view_));
    referenced.push_back(tables_.at(parent.id));
    for (const TablePtr& table : referenced) {
      for (const DescriptorId id : table->referencing_tables) {
        ASSIGN_OR_RETURN(const TablePtr child, Find(id));
        if (child == nullptr) continue;
        for (const Constraint& declared : child->constraints) {
          if (!IsForeign(declared) || declared.referenced_table != table->id) continue;
          // Actions go through the table that declares the key, so rows can change partitions.
          if (declared.inherited_from != 0) continue;
          const Constraint constraint = ReferringTo(parent, *table, declared);
          const KeyChange keys{
              .removes = change.deletes || losing_rows_.contains(table->id),
              .updates =
                  Meet(change.assigned, OrdinalsOf(parent, constraint.referenced_column_ids))};
          if (keys.removes || keys.updates) RETURN_IF_ERROR(visit(child, constraint, keys));
        }
      }
    }
    return {};
  }

  // Notes the change for the tables that store the rows.
  void AddChange(const TablePtr& table, const TableChange& change) {
    if (table->tree != nullptr) return AddChangeOfLeaves(*table->tree, change);
    tables_.emplace(table->id, table);
    TableChange& all = changes_[table->id];
    const bool grows =
        (change.deletes && !all.deletes) || !std::ranges::includes(all.assigned, change.assigned);
    if (grows) open_.push_back(table->id);
    all.inserts = all.inserts || change.inserts;
    all.deletes = all.deletes || change.deletes;
    all.assigned.insert(change.assigned.begin(), change.assigned.end());
  }

  // An update may move rows into a leaf, and deletes those that a trigger skips on arrival.
  void AddChangeOfLeaves(const PartitionTree& tree, const TableChange& change) {
    const bool updates = !change.assigned.empty();
    const bool may_lose_rows = updates && std::ranges::any_of(tree.leaves(), MaySkipInserts);
    const size_t known = losing_rows_.size();
    for (const PartitionTree::Node& node : std::span(tree.nodes()).subspan(1)) {
      if (updates && !node.table->referencing_tables.empty()) losing_rows_.insert(node.table->id);
    }
    for (const PartitionTree::Leaf& leaf : tree.leaves()) {
      if (losing_rows_.size() > known) open_.push_back(leaf.table->id);
      TableChange of_leaf{.inserts = change.inserts || updates,
                          .deletes = change.deletes || may_lose_rows};
      for (const int ordinal : change.assigned) of_leaf.assigned.insert(leaf.OrdinalOf(ordinal));
      AddChange(leaf.table, of_leaf);
    }
  }

  // What the actions of foreign keys change, and what the actions of these, until nothing is new.
  SqlStatus FollowCascades() {
    while (!open_.empty()) {
      const DescriptorId id = open_.back();
      open_.pop_back();
      AddUnassignedChanges(*tables_.at(id), &changes_.at(id));
      const TableChange change = changes_.at(id);
      const auto visit = [&](const TablePtr& child, const Constraint& constraint, KeyChange keys) {
        const bool deletes = keys.removes && constraint.on_delete == 'c';
        const bool assigns = (keys.removes && !deletes && Writes(constraint.on_delete)) ||
                             (keys.updates && Writes(constraint.on_update));
        TableChange next{.deletes = deletes};
        if (assigns) {
          const std::vector<int> ordinals = OrdinalsOf(*child, constraint.column_ids);
          next.assigned.insert(ordinals.begin(), ordinals.end());
        }
        if (deletes || assigns) written_.emplace(child->id, child);
        AddChange(child, next);
        return SqlStatus();
      };
      RETURN_IF_ERROR(ForEachChild(*tables_.at(id), change, visit));
    }
    return {};
  }

  // Binds what actions evaluate for the table's rows. They run as its owner.
  SqlStatus BindRules(const TablePtr& child) {
    const CatalogView::ActingAs acting(&view_, child->owner);
    const TableDescriptor& table = *child;
    ChangedTable* const changed = &out_->tables[table.id];
    changed->table = child;
    std::set<std::string> assigned;
    for (const Constraint& constraint : table.constraints) {
      if (!IsForeign(constraint)) continue;
      for (const int ordinal : OrdinalsOf(table, constraint.column_ids))
        assigned.insert(table.columns[static_cast<size_t>(ordinal)].name);
    }
    ASSIGN_OR_RETURN(changed->rules, RulesOf(table, assigned, &view_));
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

  SqlStatus AddKeys(const TablePtr& table, const TableChange& change) {
    ChangedTable changed;
    changed.table = table;
    for (const Constraint& constraint : table->constraints) {
      if (!IsForeign(constraint)) continue;
      const bool concerned =
          change.inserts || Meet(change.assigned, OrdinalsOf(*table, constraint.column_ids));
      if (!concerned || !table->enforces_foreign_keys) continue;
      ASSIGN_OR_RETURN(const size_t key, KeyOf(table, constraint));
      changed.references.push_back(key);
    }
    const auto visit = [&](const TablePtr& child, const Constraint& constraint,
                           KeyChange) -> SqlStatus {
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
    if (key.parent != nullptr) {
      key.parent_ordinals = OrdinalsOf(*key.parent, constraint.referenced_column_ids);
      key.parent_index = ReferencedIndex(*key.parent, constraint.referenced_column_ids);
      RETURN_IF_ERROR(FindChildIndexes(&key));
      RETURN_IF_ERROR(CheckCurrentIndex(*key.parent, key.parent_index));
    }
    out_->keys.push_back(std::move(key));
    places_[name] = out_->keys.size() - 1;
    return out_->keys.size() - 1;
  }

  CatalogView& view_;
  std::map<DescriptorId, TablePtr> tables_;
  std::map<DescriptorId, TableChange> changes_;
  std::vector<DescriptorId> open_;            // whose changes have grown since they were followed
  std::map<DescriptorId, TablePtr> written_;  // by actions
  // Referenced partitions out of which an update may move rows.
  std::set<DescriptorId> losing_rows_;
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
  return Gatherer(view).Run(table, change);
}

}  // namespace steno::sql
