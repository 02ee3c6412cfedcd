// Keeps the constraints, indexes and triggers of partitions in step with their parent's.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/table_like.h"
#include "sql/schema/table/whole_row_users.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

const ColumnDescriptor& ColumnWithId(const TableDescriptor& table, uint32_t id) {
  return table.columns[static_cast<size_t>(table.OrdinalOf(id))];
}

const ConstraintDescriptor* ConstraintOfIndex(const TableDescriptor& table,
                                              const IndexDescriptor& index) {
  const auto found =
      std::ranges::find(table.constraints, index.id, &ConstraintDescriptor::index_id);
  return found == table.constraints.end() ? nullptr : &*found;
}

// Definitions that were written differently can say the same. A dump has a partition's copy of its
// parent's whole row as a plain ROW(..). The parent's definition then replaces the partition's.
bool SaysTheSame(const StoredSql& a, const StoredSql& b, const TableDescriptor& table) {
  return a.text() == b.text() || TextWithPlainRows(a, table) == TextWithPlainRows(b, table);
}

// A plain ROW(..) lacks the names of the columns, so the values may differ.
bool DiffersOnlyInWholeRows(const StoredSql& a, const StoredSql& b, const TableDescriptor& table) {
  return a.text() != b.text() && SaysTheSame(a, b, table);
}

// Equal for indexes of a table and its partition that hold the same.
std::string IndexSignature(const TableDescriptor& table, const IndexDescriptor& index,
                           bool with_classes) {
  const auto text = [&](uint32_t id) {
    const ColumnDescriptor& column = ColumnWithId(table, id);
    return column.hidden ? "=" + TextWithPlainRows(column.default_expr, table) : "\"" + column.name;
  };
  const ConstraintDescriptor* const key = ConstraintOfIndex(table, index);
  std::vector<std::string> parts = {fmt::format("{}{}{}", index.unique, index.nulls_not_distinct,
                                                key != nullptr && key->deferrable),
                                    index.partial() ? text(index.predicate_column) : "",
                                    std::string(MethodOf(index).name)};
  for (const IndexColumn& part : index.columns) {
    parts.push_back(fmt::format("{} {} {}", text(part.column_id), part.descending,
                                with_classes ? part.operator_class : ""));
  }
  for (const uint32_t id : index.included) parts.push_back(text(id));
  return fmt::format("{}", fmt::join(parts, "\n"));
}

bool CanAttach(const TableDescriptor& parent, const IndexDescriptor& of_parent,
               const TableDescriptor& table, const IndexDescriptor& index) {
  const ConstraintDescriptor* const wanted = ConstraintOfIndex(parent, of_parent);
  const ConstraintDescriptor* const key = ConstraintOfIndex(table, index);
  if (key != nullptr && key->kind == ConstraintDescriptor::Kind::kExclusion) return false;
  const bool complete = index.state == ElementState::kPublic || table.is_partitioned();
  // USING INDEX can give a key an operator class, which a partition's key cannot declare.
  const bool with_classes = wanted == nullptr;
  return table.IsNamed(index) && index.inherited_from == 0 && complete &&
         (wanted == nullptr || (key != nullptr && key->kind == wanted->kind)) &&
         IndexSignature(parent, of_parent, with_classes) ==
             IndexSignature(table, index, with_classes);
}

void MarkAttached(const TableDescriptor& parent, const IndexDescriptor& of_parent,
                  TableDescriptor* table, IndexDescriptor* index) {
  index->inherited_from = of_parent.oid;
  const ConstraintDescriptor* const wanted = ConstraintOfIndex(parent, of_parent);
  for (ConstraintDescriptor& key : table->constraints) {
    if (wanted != nullptr && key.index_id == index->id) key.inherited_from = wanted->oid;
  }
}

template <typename Parts>
auto* CopyIn(Parts& parts, DescriptorId original) {
  const auto found = std::ranges::find_if(
      parts, [&](const auto& part) { return part.inherited_from == original; });
  return found == parts.end() ? nullptr : &*found;
}

template <typename Part>
bool IsOrphan(const Part& part, const std::vector<Part>& of_parent) {
  return part.inherited_from != 0 &&
         std::ranges::count(of_parent, part.inherited_from, &Part::oid) == 0;
}

// Gives the attached indexes their parent's whole rows. Returns whether that has rebuilt them.
Task<SqlResult<bool>> TakeWholeRows(const TableDescriptor* parent, TableDescriptor* table,
                                    SchemaContext* context) {
  bool changed = false;
  const auto take = [&](uint32_t from, uint32_t to) {
    const StoredSql& wanted = ColumnWithId(*parent, from).default_expr;
    ColumnDescriptor& own = table->columns[static_cast<size_t>(table->OrdinalOf(to))];
    if (!own.hidden || !DiffersOnlyInWholeRows(own.default_expr, wanted, *table)) return;
    own.default_expr = wanted;
    changed = true;
  };
  for (const IndexDescriptor& of_parent : parent->indexes) {
    const IndexDescriptor* const own =
        parent->IsNamed(of_parent) ? CopyIn(table->indexes, of_parent.oid) : nullptr;
    if (own == nullptr) continue;
    if (own->partial() && of_parent.partial())
      take(of_parent.predicate_column, own->predicate_column);
    for (size_t i = 0; i < std::min(own->columns.size(), of_parent.columns.size()); ++i) {
      take(of_parent.columns[i].column_id, own->columns[i].column_id);
    }
  }
  if (changed) CO_RETURN_IF_ERROR(co_await RebuildForWholeRows(table, context));
  co_return changed;
}

// Brings one partition in step.
class Heir {
 public:
  // `is_new`: it also gets the indexes that were made ON ONLY the parent.
  Heir(const TableDescriptor* parent, TableDescriptor* table, bool is_new,
       ast::DropBehavior behavior, SchemaContext* context)
      : parent_(*parent),
        table_(*table),
        is_new_(is_new),
        behavior_(behavior),
        context_(*context) {}

  Task<SqlStatus> Run() {
    SqlStatus done = co_await DropOrphans();
    TakeNotNull();
    for (const IndexDescriptor& index : parent_.indexes) {
      if (done.has_value()) done = co_await TakeIndex(&index);
    }
    for (const ConstraintDescriptor& constraint : parent_.constraints) {
      if (done.has_value() && constraint.index_id == 0) done = co_await TakeConstraint(&constraint);
    }
    for (const TriggerDescriptor& trigger : parent_.triggers) {
      if (done.has_value() && trigger.each_row) done = co_await TakeTrigger(&trigger);
    }
    CO_RETURN_IF_ERROR(done);
    CO_RETURN_IF_ERROR(co_await TakeWholeRows(&parent_, &table_, &context_));
    co_return CheckPartitionedKeys(table_);
  }

 private:
  Task<SqlStatus> DropOrphans() {
    std::erase_if(table_.triggers, [&](const auto& t) { return IsOrphan(t, parent_.triggers); });
    std::vector<std::string> indexes;
    for (IndexDescriptor& index : table_.indexes) {
      if (!IsOrphan(index, parent_.indexes)) continue;
      index.inherited_from = 0;
      indexes.push_back(index.name);
    }
    std::vector<AlterAction> drops;
    for (ConstraintDescriptor& constraint : table_.constraints) {
      if (!IsOrphan(constraint, parent_.constraints)) continue;
      constraint.inherited_from = 0;
      drops.push_back({.name = constraint.name, .behavior = behavior_});
    }
    for (const AlterAction& drop : drops) {
      SqlStatus dropped = co_await DropConstraint(&drop, &table_, &context_);
      CO_RETURN_IF_ERROR(dropped);
    }
    for (const std::string& name : indexes) {
      const IndexDescriptor* const index = table_.FindIndex(std::string_view(name));
      if (index == nullptr) continue;  // it went with its constraint
      AlterAction drop = {.behavior = behavior_};
      const ConstraintDescriptor* const key = ConstraintOfIndex(table_, *index);
      if (key != nullptr) drop.name = key->name;
      SqlStatus dropped =
          co_await (key != nullptr ? DropConstraint(&drop, &table_, &context_)
                                   : DropIndex(name, drop.behavior, &table_, &context_));
      CO_RETURN_IF_ERROR(dropped);
    }
    co_return SqlStatus();
  }

  void TakeNotNull() {
    for (ColumnDescriptor& column : table_.columns) {
      const ColumnDescriptor* const above = parent_.FindColumn(column.name);
      if (column.hidden || column.not_null || above == nullptr || !above->not_null) continue;
      column.not_null = true;
      column.not_null_name = above->not_null_name;
    }
  }

  Task<SqlStatus> TakeIndex(const IndexDescriptor* index) {
    const bool wanted =
        parent_.IsNamed(*index) && (is_new_ || index->state == ElementState::kPublic);
    if (!wanted || CopyIn(table_.indexes, index->oid) != nullptr) co_return SqlStatus();
    const auto fits = [&](const IndexDescriptor& i) {
      return CanAttach(parent_, *index, table_, i);
    };
    if (std::ranges::none_of(table_.indexes, fits)) {
      const ConstraintDescriptor* const key = ConstraintOfIndex(parent_, *index);
      SqlStatus added = co_await (key != nullptr ? AddKey(key, index) : AddIndex(index));
      CO_RETURN_IF_ERROR(added);
    }
    const auto own = std::ranges::find_if(table_.indexes, fits);
    CHECK(own != table_.indexes.end());
    // An index that was made ON ONLY the partition is completed below it.
    own->state = ElementState::kPublic;
    MarkAttached(parent_, *index, &table_, &*own);
    co_return SqlStatus();
  }

  Task<SqlStatus> AddKey(const ConstraintDescriptor* key, const IndexDescriptor* index) {
    ast::Constraint written;
    written.type = key->kind == ConstraintDescriptor::Kind::kPrimaryKey
                       ? ast::Constraint::Type::kPrimaryKey
                       : ast::Constraint::Type::kUnique;
    written.attributes.deferrable = key->deferrable;
    written.attributes.initially_deferred = key->initially_deferred;
    written.nulls_not_distinct = index->nulls_not_distinct;
    for (const uint32_t id : key->column_ids)
      written.columns.push_back(ColumnWithId(parent_, id).name);
    for (const uint32_t id : index->included)
      written.include.push_back(ColumnWithId(parent_, id).name);
    co_return co_await AddKeyConstraint(&written, written.columns, &table_, &context_);
  }

  Task<SqlStatus> AddIndex(const IndexDescriptor* from) {
    NameParts parts = {table_.name, "", "idx"};
    IndexDescriptor index = CopyIndex(parent_, *from, &table_, &parts.columns);
    const std::vector<std::string> none;
    CO_ASSIGN_OR_RETURN(index.name,
                        co_await UnusedName(std::move(parts), table_.schema_id, &none, &context_));
    CO_ASSIGN_OR_RETURN(index.oid, co_await AllocateDescriptorIds(context_.db, 1));
    index.id = index.oid;
    PutNamespaceEntry(context_.txn, table_.schema_id, index.name,
                      {NamespaceEntry::Kind::kIndex, table_.id, index.oid});
    context_.changes->AddIndex(table_.key_id(), index.id);
    table_.indexes.push_back(std::move(index));
    co_return SqlStatus();
  }

  // A check or a foreign key.
  Task<SqlStatus> TakeConstraint(const ConstraintDescriptor* from) {
    ConstraintDescriptor wanted = *from;
    wanted.column_ids = IdsIn(table_, parent_, from->column_ids);
    wanted.on_delete_columns = IdsIn(table_, parent_, from->on_delete_columns);
    wanted.inherited_from = from->oid;
    ConstraintDescriptor* own = CopyIn(table_.constraints, from->oid);
    if (own == nullptr) {
      CO_ASSIGN_OR_RETURN(own, FindEqual(&wanted));
    } else if (wanted.kind == ConstraintDescriptor::Kind::kForeignKey) {
      wanted.name = own->name;
    }
    if (own == nullptr) {
      CO_ASSIGN_OR_RETURN(wanted.oid, co_await AllocateDescriptorIds(context_.db, 1));
      table_.constraints.push_back(wanted);
      co_return co_await LinkReference(wanted.referenced_table);
    }
    wanted.oid = own->oid;
    if (DiffersOnlyInWholeRows(own->check_expr, wanted.check_expr, table_)) {
      OpenTable(table_, &context_).changed_checks.insert(own->oid);
    } else {
      wanted.validated |= own->validated;
    }
    *own = wanted;
    co_return SqlStatus();
  }

  // Returns the partition's own constraint that says the same, or null. May rename *wanted.
  SqlResult<ConstraintDescriptor*> FindEqual(ConstraintDescriptor* wanted) {
    const bool is_check = wanted->kind == ConstraintDescriptor::Kind::kCheck;
    for (ConstraintDescriptor& own : table_.constraints) {
      ConstraintDescriptor same = own;
      same.oid = wanted->oid;
      same.validated = wanted->validated;
      same.inherited_from = wanted->inherited_from;
      if (!is_check) same.name = wanted->name;
      if (is_check) same.column_ids = wanted->column_ids;
      if (SaysTheSame(own.check_expr, wanted->check_expr, table_))
        same.check_expr = wanted->check_expr;
      if (own.inherited_from != 0 || same != *wanted) continue;
      wanted->name = own.name;
      return &own;
    }
    const std::string name = wanted->name;
    for (int n = 1;
         std::ranges::count(table_.constraints, wanted->name, &ConstraintDescriptor::name) > 0;
         ++n) {
      if (is_check) {
        return errors::DatatypeMismatch(
            fmt::format("child table \"{}\" has different definition for check constraint \"{}\"",
                        table_.name, name));
      }
      wanted->name = ObjectName({name, "", "fkey"}, n);
    }
    return static_cast<ConstraintDescriptor*>(nullptr);
  }

  Task<SqlStatus> LinkReference(DescriptorId referenced_id) {
    if (referenced_id == 0) co_return SqlStatus();
    if (referenced_id == table_.id) {
      AddReferencingTable(table_.id, &table_);
    } else {
      CO_ASSIGN_OR_RETURN(TableDescriptor referenced, co_await LockTable(referenced_id, &context_));
      if (AddReferencingTable(table_.id, &referenced)) PutTable(std::move(referenced), &context_);
    }
    co_return co_await KeepReferenceIndexes(&table_, &table_, &context_);
  }

  Task<SqlStatus> TakeTrigger(const TriggerDescriptor* from) {
    TriggerDescriptor wanted = *from;
    wanted.inherited_from = from->oid;
    wanted.columns = IdsIn(table_, parent_, from->columns);
    wanted.condition = from->condition.Mapped([&](Reference* name) {
      const bool is_column =
          name->kind == Reference::Kind::kColumn || name->kind == Reference::Kind::kColumnOrder;
      if (!is_column || name->id != parent_.id) return;
      *name = {name->kind, table_.id, IdsIn(table_, parent_, {name->part})[0]};
    });
    if (const TriggerDescriptor* const own = CopyIn(table_.triggers, from->oid)) {
      wanted.oid = own->oid;
      wanted.enabled = own->enabled;
      std::erase_if(table_.triggers,
                    [&](const TriggerDescriptor& t) { return t.oid == wanted.oid; });
    } else {
      CO_ASSIGN_OR_RETURN(wanted.oid, co_await AllocateDescriptorIds(context_.db, 1));
    }
    if (std::ranges::count(table_.triggers, wanted.name, &TriggerDescriptor::name) > 0) {
      co_return errors::Make(sqlstate::kDuplicateObject,
                             fmt::format("trigger \"{}\" for relation \"{}\" already exists",
                                         wanted.name, table_.name));
    }
    table_.triggers.push_back(std::move(wanted));
    std::ranges::sort(table_.triggers, {}, &TriggerDescriptor::name);
    co_return SqlStatus();
  }

  const TableDescriptor& parent_;
  TableDescriptor& table_;
  const bool is_new_;
  const ast::DropBehavior behavior_;
  SchemaContext& context_;
};

Task<SqlStatus> RefuseKeyColumn(const AlterAction* action, const TableDescriptor* table,
                                SchemaContext* context) {
  const ColumnDescriptor* const column = table->FindColumn(action->name);
  std::set<uint32_t> used;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    for (const uint32_t id : table->partitioning.column_ids) {
      used.insert(id);
      if (!ColumnWithId(*table, id).hidden) continue;
      ASSIGN_OR_RETURN(auto from,
                       ColumnsComputedFrom(ColumnWithId(*table, id), *table, context->view));
      used.merge(from);
    }
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  if (!bound.has_value() || column == nullptr || !used.contains(column->id)) co_return bound;
  co_return errors::Make(
      sqlstate::kInvalidTableDefinition,
      fmt::format(
          "cannot {} column \"{}\" because it is part of the partition key of relation \"{}\"",
          action->type == AlterAction::Type::kDropColumn ? "drop" : "alter", column->name,
          table->name));
}

SqlStatus CheckActionOnPartition(const AlterAction& action, const TableDescriptor& parent) {
  using Type = AlterAction::Type;
  if (action.type == Type::kAddColumn) {
    return errors::Make(sqlstate::kWrongObjectType, "cannot add column to a partition");
  }
  const ColumnDescriptor* const column = parent.FindColumn(action.name);
  if (column == nullptr) return {};
  std::string problem;
  if (action.type == Type::kDropColumn) problem = "cannot drop inherited column \"{}\"";
  if (action.type == Type::kAlterType) problem = "cannot alter inherited column \"{}\"";
  if (action.type == Type::kDropExpression) {
    problem = "cannot drop generation expression from inherited column";
  }
  if (action.type == Type::kDropNotNull && column->not_null) {
    problem = "column \"{}\" is marked NOT NULL in parent table";
  }
  if (problem.empty()) return {};
  return errors::Make(sqlstate::kInvalidTableDefinition,
                      fmt::format(fmt::runtime(problem), column->name));
}

// An index that was made ON ONLY its table is valid once all partitions have a valid one attached.
Task<SqlStatus> ValidateAttached(DescriptorId table_id, DescriptorId oid, SchemaContext* context) {
  while (oid != 0) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(table_id, context));
    for (const Partition& partition : table.partitioning.partitions) {
      CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(partition.id, context));
      const IndexDescriptor* const attached = CopyIn(child.indexes, oid);
      if (attached == nullptr || attached->state != ElementState::kPublic) co_return SqlStatus();
    }
    IndexDescriptor& index = *std::ranges::find(table.indexes, oid, &IndexDescriptor::oid);
    index.state = ElementState::kPublic;
    oid = index.inherited_from;
    table_id = table.partition_of;
    PutTable(std::move(table), context);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> ChangePartitions(const TableDescriptor* parent, const PartitionChange* change,
                                 SchemaContext* context) {
  for (const Partition& partition : parent->partitioning.partitions) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(partition.id, context));
    CO_RETURN_IF_ERROR(CheckNotInUse(table, "ALTER TABLE", *context));
    if (context->row_work != nullptr) OpenTable(table, context);
    const TableDescriptor before = table;
    SqlStatus done = co_await (*change)(parent, &table);
    CO_RETURN_IF_ERROR(done);
    if (table != before) PutTable(table, context);
    done = co_await ChangePartitions(&table, change, context);
    CO_RETURN_IF_ERROR(done);
  }
  co_return SqlStatus();
}

Task<SqlStatus> SyncPartitions(DescriptorId parent_id, SchemaContext* context,
                               DescriptorId attached, ast::DropBehavior behavior) {
  CO_ASSIGN_OR_RETURN(TableDescriptor parent, co_await LockTable(parent_id, context));
  CO_RETURN_IF_ERROR(CheckPartitionedKeys(parent));
  std::erase_if(parent.partitioning.partitions,
                [&](const Partition& p) { return attached != 0 && p.id != attached; });
  const PartitionChange inherit = [&](const TableDescriptor* above,
                                      TableDescriptor* table) -> Task<SqlStatus> {
    Heir heir(above, table, /*is_new=*/table->id == attached, behavior, context);
    co_return co_await heir.Run();
  };
  std::function<Task<SqlStatus>()> sync = [&] {
    return ChangePartitions(&parent, &inherit, context);
  };
  co_return co_await WithRowWork(std::move(sync), context);
}

Task<SqlStatus> CheckPartitionAction(const AlterAction* action, bool only,
                                     const TableDescriptor* table, SchemaContext* context) {
  using Type = AlterAction::Type;
  const Type type = action->type;
  const bool has_partitions = !table->partitioning.partitions.empty();
  const bool adds_key = type == Type::kAddConstraint &&
                        (action->constraint.type == ast::Constraint::Type::kPrimaryKey ||
                         action->constraint.type == ast::Constraint::Type::kUnique);
  // pg_dump drops keys with ONLY. Their copies in the partitions are dropped all the same.
  const bool drops_check =
      type == Type::kDropConstraint &&
      std::ranges::any_of(table->constraints, [&](const ConstraintDescriptor& constraint) {
        return constraint.name == action->name &&
               constraint.kind == ConstraintDescriptor::Kind::kCheck;
      });
  const bool needs_all =
      type == Type::kAddColumn || type == Type::kDropColumn || type == Type::kAlterType ||
      type == Type::kSetExpression || type == Type::kDropNotNull || drops_check ||
      type == Type::kDropExpression || (type == Type::kAddConstraint && !adds_key);
  if (only && has_partitions && needs_all) {
    co_return errors::Make(sqlstate::kInvalidTableDefinition,
                           "cannot change only the partitioned table when partitions exist")
        .WithHint("Do not specify the ONLY keyword.");
  }
  // A check would run the parent owner's functions as whoever writes to the partition.
  const bool adds_check =
      type == Type::kSetNotNull ||
      (type == Type::kAddConstraint && action->constraint.type == ast::Constraint::Type::kCheck);
  if (adds_check && !only) CO_RETURN_IF_ERROR(co_await CheckMayChangePartitions(table, 0, context));
  if (table->partition_of != 0) {
    CO_ASSIGN_OR_RETURN(const auto parent, co_await LockTable(table->partition_of, context));
    CO_RETURN_IF_ERROR(CheckActionOnPartition(*action, parent));
  }
  if (type != Type::kDropColumn && type != Type::kAlterType) co_return SqlStatus();
  co_return co_await CheckNotInPartitionKey(action, table, context);
}

Task<SqlStatus> CheckNotInPartitionKey(const AlterAction* action, const TableDescriptor* table,
                                       SchemaContext* context) {
  SqlStatus free = co_await RefuseKeyColumn(action, table, context);
  CO_RETURN_IF_ERROR(free);
  const PartitionChange check = [&](const TableDescriptor*, TableDescriptor* below) {
    return RefuseKeyColumn(action, below, context);
  };
  co_return co_await ChangePartitions(table, &check, context);
}

Task<SqlStatus> AttachIndex(const AlterAction* action, FoundEntry found, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const TableDescriptor parent, co_await LockTable(found.entry.id, context));
  const IndexDescriptor& of_parent =
      *std::ranges::find(parent.indexes, found.entry.index_oid, &IndexDescriptor::oid);
  if (!parent.is_partitioned()) {
    co_return errors::WrongObjectType(of_parent.name, "a partitioned index");
  }
  CO_ASSIGN_OR_RETURN(const auto entry, co_await FindRelation(action->partition, context));
  if (!entry.has_value()) co_return errors::UndefinedTable(Dotted(action->partition));
  if (entry->entry.kind != NamespaceEntry::Kind::kIndex) {
    co_return errors::Make("42P17", fmt::format("\"{}\" is not an index", action->partition.name));
  }
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(entry->entry.id, context));
  IndexDescriptor& index =
      *std::ranges::find(table.indexes, entry->entry.index_oid, &IndexDescriptor::oid);
  if (index.inherited_from == of_parent.oid) co_return SqlStatus();
  const bool is_free = table.partition_of == parent.id && index.inherited_from == 0 &&
                       CopyIn(table.indexes, of_parent.oid) == nullptr;
  if (!is_free || !CanAttach(parent, of_parent, table, index)) {
    co_return errors::Make(is_free ? "42P17" : sqlstate::kObjectNotInPrerequisiteState,
                           fmt::format("cannot attach index \"{}\" as a partition of index \"{}\"",
                                       index.name, of_parent.name))
        .WithDetail(is_free ? "The index definitions do not match."
                            : "The table is no partition, or has an attached index already.");
  }
  MarkAttached(parent, of_parent, &table, &index);
  CO_ASSIGN_OR_RETURN(const bool is_rebuilt, co_await TakeWholeRows(&parent, &table, context));
  PutTable(table, context);
  if (is_rebuilt && table.is_partitioned())
    CO_RETURN_IF_ERROR(co_await SyncPartitions(table.id, context));
  co_return co_await ValidateAttached(parent.id, of_parent.oid, context);
}

}  // namespace steno::sql
