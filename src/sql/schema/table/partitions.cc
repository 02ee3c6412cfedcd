#include "sql/schema/table/partitions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/binder/change/partitions.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/scoped_view.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// The statement's own view keeps the descriptors that it has seen first.
Task<SqlStatus> BindAnew(std::function<SqlStatus()> bind, SchemaContext* context) {
  const ScopedView view(context);
  co_return co_await BindNames(std::move(bind), context);
}

SqlError NotPartitioned(const TableDescriptor& table) {
  return errors::Make("42P17", fmt::format("table \"{}\" is not partitioned", table.name));
}

SqlStatus CheckSameColumn(const ColumnDescriptor& wanted, const TableDescriptor& table) {
  const ColumnDescriptor* const column = table.FindColumn(wanted.name);
  std::string problem;
  if (column == nullptr) {
    problem = fmt::format("child table is missing column \"{}\"", wanted.name);
  } else if (column->type != wanted.type || column->domain != wanted.domain) {
    problem = fmt::format("child table \"{}\" has different type for column \"{}\"", table.name,
                          wanted.name);
  } else if (wanted.not_null && !column->not_null) {
    problem = fmt::format("column \"{}\" in child table must be marked NOT NULL", wanted.name);
  } else if (wanted.computed && !column->computed) {
    problem = fmt::format("column \"{}\" in child table must be a generated column", wanted.name);
  } else if (column->computed && !wanted.computed) {
    problem = fmt::format("column \"{}\" in child table has a conflicting generation expression",
                          wanted.name);
  }
  return problem.empty() ? SqlStatus() : errors::DatatypeMismatch(std::move(problem));
}

SqlStatus CheckFits(const TableDescriptor& parent, const TableDescriptor& table) {
  if (table.is_materialized_view()) return errors::WrongObjectType(table.name, "a table");
  if (table.partition_of != 0) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("\"{}\" is already a partition", table.name));
  }
  for (const ColumnDescriptor& column : table.columns) {
    if (column.hidden || parent.FindColumn(column.name) != nullptr) continue;
    return errors::DatatypeMismatch(
               fmt::format("table \"{}\" contains column \"{}\" not found in parent \"{}\"",
                           table.name, column.name, parent.name))
        .WithDetail("The new partition may contain only the columns present in parent.");
  }
  for (const ColumnDescriptor& column : parent.columns) {
    if (!column.hidden) RETURN_IF_ERROR(CheckSameColumn(column, table));
  }
  for (const ConstraintDescriptor& check : parent.constraints) {
    if (check.kind != ConstraintDescriptor::Kind::kCheck) continue;
    if (std::ranges::count(table.constraints, check.name, &ConstraintDescriptor::name) > 0)
      continue;
    return errors::DatatypeMismatch(
        fmt::format("child table is missing constraint \"{}\"", check.name));
  }
  return {};
}

// The rows in and below the table are to be tested against their bounds.
Task<SqlStatus> NoteNewBounds(DescriptorId id, TableWork::Bounds bounds, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(id, context));
  OpenTable(table, context).bounds = bounds;
  for (const Partition& partition : table.partitioning.partitions) {
    CO_RETURN_IF_ERROR(co_await NoteNewBounds(partition.id, bounds, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RefuseOverlap(const TableDescriptor* parent, const Partition* added,
                              const std::string* name, SchemaContext* context) {
  const Partition* const other = FindOverlap(*parent, *added);
  if (other == nullptr) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(other->id, context));
  co_return errors::Make(
      "42P17", fmt::format("partition \"{}\" {} partition \"{}\"", *name,
                           added->is_default ? "conflicts with existing default" : "would overlap",
                           table.name));
}

// `narrowed` is the default partition that loses the new one's values, or 0.
Task<SqlStatus> AdoptPartition(DescriptorId parent, DescriptorId id, DescriptorId narrowed,
                               SchemaContext* context) {
  TableWork::Bounds bounds = {.parent = parent};
  CO_RETURN_IF_ERROR(co_await NoteNewBounds(id, bounds, context));
  bounds.sibling = id;
  if (narrowed != 0) CO_RETURN_IF_ERROR(co_await NoteNewBounds(narrowed, bounds, context));
  co_return co_await SyncPartitions(parent, context, id);
}

Task<SqlStatus> Link(TableDescriptor parent, TableDescriptor table,
                     const ast::PartitionBound* bound, SchemaContext* context) {
  if (!parent.is_partitioned()) co_return NotPartitioned(parent);
  CO_RETURN_IF_ERROR(CheckNotInUse(parent, "ALTER TABLE", *context));
  if (IsTemporary(parent.id) != IsTemporary(table.id)) {
    co_return errors::Make(
        sqlstate::kWrongObjectType,
        fmt::format("cannot attach a {} relation as partition of {} relation \"{}\"",
                    IsTemporary(table.id) ? "temporary" : "permanent",
                    IsTemporary(table.id) ? "permanent" : "temporary", parent.name));
  }
  Partition added;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(added, BindBound(*bound, parent, table.name, *context));
    return {};
  };
  SqlStatus done = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(done);
  done = co_await RefuseOverlap(&parent, &added, &table.name, context);
  CO_RETURN_IF_ERROR(done);
  const DescriptorId id = added.id = table.id;
  const DescriptorId parent_id = table.partition_of = parent.id;
  AddPartition(std::move(added), &parent);
  const Partition last = parent.partitioning.partitions.back();
  PutTable(std::move(parent), context);
  PutTable(std::move(table), context);
  const DescriptorId narrowed = last.is_default && last.id != id ? last.id : 0;
  std::function<Task<SqlStatus>()> adopt =
      std::bind_front(AdoptPartition, parent_id, id, narrowed, context);
  co_return co_await WithRowWork(std::move(adopt), context);
}

Task<SqlResult<TableDescriptor>> LockNamedPartition(const AlterAction* action,
                                                    SchemaContext* context) {
  // The owner of a partitioned table may detach the partitions of others.
  Task<SqlResult<std::optional<Relation>>> lock =
      action->type == AlterAction::Type::kDetachPartition
          ? LockUnchecked(action->partition, context)
          : LockRelation(action->partition, context);
  CO_ASSIGN_OR_RETURN(const auto relation, co_await lock);
  if (!relation.has_value()) co_return errors::UndefinedTable(Dotted(action->partition));
  const TablePtr table = AsTable(*relation);
  if (table == nullptr) co_return errors::WrongObjectType(action->partition.name, "a table");
  CO_RETURN_IF_ERROR(CheckNotInUse(*table, "ALTER TABLE", *context));
  co_return *table;
}

// 23503 if a row refers to one that has left the table, or a table above it, with a partition.
Task<SqlStatus> CheckReferencesInto(DescriptorId id, DescriptorId detached,
                                    SchemaContext* context) {
  while (id != 0) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(id, context));
    for (const DescriptorId child_id : table.referencing_tables) {
      CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(child_id, context));
      for (const ConstraintDescriptor& key : child.constraints) {
        if (key.referenced_table != id) continue;
        if (key.validated) {
          CO_RETURN_IF_ERROR(co_await CheckForeignKey(&child, key.oid, context));
        } else if (!child.is_partitioned()) {
          // Its older rows may refer to nothing already.
          CO_RETURN_IF_ERROR(co_await CheckNotReferenced(&child, key.oid, detached, context));
        }
      }
    }
    id = table.partition_of;
  }
  co_return SqlStatus();
}

void RemovePartition(DescriptorId id, TableDescriptor* parent) {
  std::erase_if(parent->partitioning.partitions, [&](const Partition& p) { return p.id == id; });
}

// Fails if `other` has a column that the statement has dropped from `table`.
SqlStatus CheckDroppedInBoth(const TableDescriptor& table, const TableDescriptor& other,
                             const SchemaContext& context) {
  const auto row_type = context.row_types.find(table.id);
  if (row_type == context.row_types.end()) return {};
  for (const TypeField& before : row_type->second->fields) {
    if (table.FindColumn(before.name) != nullptr || other.FindColumn(before.name) == nullptr)
      continue;
    return errors::Make(sqlstate::kInvalidTableDefinition,
                        fmt::format(R"(cannot drop column "{}" from "{}" while "{}" keeps it)",
                                    before.name, table.name, other.name))
        .WithHint("Drop the column from the partitioned table first, or detach the partition.");
  }
  return {};
}

}  // namespace

Task<SqlStatus> CheckPartitionColumns(SchemaContext* context) {
  std::set<DescriptorId> parents;
  for (const auto& [id, before] : context->row_types) {
    const auto found = context->relations.find(id);
    const TablePtr table = found == context->relations.end() ? nullptr : AsTable(found->second);
    const auto is_kept = [&](const TypeField& field) {
      return table->FindColumn(field.name) != nullptr;
    };
    if (table == nullptr || std::ranges::all_of(before->fields, is_kept)) continue;
    if (table->is_partitioned()) parents.insert(id);
    if (table->partition_of != 0) parents.insert(table->partition_of);
  }
  for (const DescriptorId id : parents) {
    CO_ASSIGN_OR_RETURN(const auto relation, co_await LockIfThere(id, context));
    if (!relation.has_value()) continue;
    const TablePtr parent = AsTable(*relation);
    for (const Partition& partition : parent->partitioning.partitions) {
      CO_ASSIGN_OR_RETURN(const TableDescriptor table, co_await LockTable(partition.id, context));
      CO_RETURN_IF_ERROR(CheckDroppedInBoth(table, *parent, *context));
      CO_RETURN_IF_ERROR(CheckDroppedInBoth(*parent, table, *context));
    }
  }
  co_return SqlStatus();
}

Task<SqlResult<TablePtr>> LoadPartitions(TablePtr table, SchemaContext* context) {
  if (!table->is_partitioned()) co_return table;
  TablePtr root;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(root, WithPartitions(table, context->view));
    return {};
  };
  SqlStatus bound = co_await BindAnew(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  co_return root;
}

Task<SqlStatus> AttachNewPartition(const ast::CreateTableStatement* create, DescriptorId table_id,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto parent, co_await LockTable(*create->partition_of, context));
  if (!parent.has_value()) co_return errors::UndefinedTable(Dotted(*create->partition_of));
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(table_id, context));
  // The new table may hide its parent in the search path.
  if (parent->id == table_id) co_return errors::DuplicateTable(table.name);
  co_return co_await Link(*std::move(parent), std::move(table), &create->bound, context);
}

Task<SqlStatus> AttachPartition(const AlterAction* action, TableDescriptor parent,
                                SchemaContext* context) {
  if (!parent.is_partitioned()) co_return NotPartitioned(parent);
  if (!action->bound.has_value()) co_return errors::WrongObjectType(parent.name, "an index");
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockNamedPartition(action, context));
  CO_RETURN_IF_ERROR(co_await CheckNotCronTable(&table, "attach", context));
  if (table.of_type != 0) {
    co_return errors::Make(sqlstate::kWrongObjectType, "cannot attach a typed table as partition");
  }
  for (TableDescriptor above = parent;;) {
    if (above.id == table.id) {
      co_return errors::Make(sqlstate::kDuplicateTable, "circular inheritance not allowed");
    }
    if (above.partition_of == 0) break;
    CO_ASSIGN_OR_RETURN(above, co_await LockTable(above.partition_of, context));
  }
  CO_RETURN_IF_ERROR(CheckFits(parent, table));
  co_return co_await Link(std::move(parent), std::move(table), &*action->bound, context);
}

Task<SqlStatus> DetachPartition(const AlterAction* action, TableDescriptor parent,
                                SchemaContext* context) {
  if (!parent.is_partitioned()) co_return NotPartitioned(parent);
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockNamedPartition(action, context));
  if (table.partition_of != parent.id) {
    co_return errors::Make(sqlstate::kUndefinedTable,
                           fmt::format("relation \"{}\" is not a partition of relation \"{}\"",
                                       table.name, parent.name));
  }
  // Detaching is one transaction, so none is ever left half done.
  if (action->text == "finalize") {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           fmt::format("cannot complete detaching partition \"{}\"", table.name))
        .WithDetail("There's no pending concurrent detach.");
  }
  const DescriptorId id = table.id;
  const DescriptorId parent_id = std::exchange(table.partition_of, 0);
  RemovePartition(id, &parent);
  for (IndexDescriptor& index : table.indexes) index.inherited_from = 0;
  for (ConstraintDescriptor& constraint : table.constraints) constraint.inherited_from = 0;
  std::erase_if(table.triggers, [](const TriggerDescriptor& t) { return t.inherited_from != 0; });
  PutTable(std::move(parent), context);
  PutTable(std::move(table), context);
  SqlStatus synced = co_await SyncPartitions(id, context);
  CO_RETURN_IF_ERROR(synced);
  co_return co_await CheckReferencesInto(parent_id, id, context);
}

Task<SqlResult<std::vector<DescriptorId>>> TablesReferringTo(TableDescriptor table,
                                                             SchemaContext* context) {
  std::vector<DescriptorId> ids = table.referencing_tables;
  while (table.partition_of != 0) {
    CO_ASSIGN_OR_RETURN(table, co_await LockTable(table.partition_of, context));
    ids.insert(ids.end(), table.referencing_tables.begin(), table.referencing_tables.end());
  }
  co_return ids;
}

Task<SqlStatus> LeaveParent(TablePtr table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TableDescriptor parent, co_await LockTable(table->partition_of, context));
  CO_RETURN_IF_ERROR(CheckNotInUse(parent, "DROP TABLE", *context));
  CO_ASSIGN_OR_RETURN(const auto referring, co_await TablesReferringTo(parent, context));
  if (!referring.empty()) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("cannot drop table {} because other objects depend on it", table->name))
        .WithDetail(fmt::format("A foreign key refers to its rows through table {}.", parent.name))
        .WithHint("Detach the partition first.");
  }
  RemovePartition(table->id, &parent);
  PutTable(std::move(parent), context);
  co_return SqlStatus();
}

}  // namespace steno::sql
