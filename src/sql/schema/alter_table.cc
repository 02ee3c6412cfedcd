// ALTER TABLE: its actions, one after the other.
#include "sql/schema/alter_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "sql/catalog/rows/index_method.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/table/field_users.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/move_table.h"
#include "sql/schema/table/not_null_names.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/row_types.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/table/typed_tables.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

bool InPrimaryKey(const TableDescriptor& table, uint32_t column_id) {
  return std::ranges::any_of(table.constraints, [&](const ConstraintDescriptor& c) {
    return c.kind == ConstraintDescriptor::Kind::kPrimaryKey &&
           std::ranges::count(c.column_ids, column_id) > 0;
  });
}

// For what only chooses how PostgreSQL lays out or logs rows.
void NoteNoEffect(const std::string& what, SchemaContext* context) {
  context->notice("NOTICE", errors::Make("00000", what + " has no effect in Steno"));
}

SqlError IsIdentity(const TableDescriptor& table, const ColumnDescriptor& column) {
  return errors::Make(sqlstate::kSyntaxError,
                      fmt::format("column \"{}\" of relation \"{}\" is an identity column",
                                  column.name, table.name));
}

Task<SqlStatus> AlterColumn(const AlterAction* action, TableDescriptor* table,
                            SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action->name));
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  switch (action->type) {
    case AlterAction::Type::kSetNotNull: {
      if (column.not_null) break;
      SqlStatus full = co_await CheckNoNulls(table, ordinal, context);
      CO_RETURN_IF_ERROR(full);
      column.not_null = true;
      co_return NameNotNull(action->text, column.name, table, *context);
    }
    default:
      if (column.identity != 0) co_return IsIdentity(*table, column);
      if (InPrimaryKey(*table, column.id)) {
        co_return errors::Make(sqlstate::kInvalidTableDefinition,
                               fmt::format("column \"{}\" is in a primary key", column.name));
      }
      column.not_null = false;
      column.not_null_name.clear();
      break;
  }
  co_return SqlStatus();
}

Task<SqlStatus> AddConstraint(const AlterAction* action, TableDescriptor* table,
                              SchemaContext* context) {
  switch (action->constraint.type) {
    case ast::Constraint::Type::kPrimaryKey:
    case ast::Constraint::Type::kUnique:
      return AddKeyConstraint(&action->constraint, action->constraint.columns, table, context);
    case ast::Constraint::Type::kCheck:
      return AddCheckConstraint(&action->constraint, table, context);
    case ast::Constraint::Type::kForeignKey:
      return AddForeignKeyConstraint(&action->constraint, action->constraint.columns, table,
                                     context);
    case ast::Constraint::Type::kExclude:
      return AddExclusionConstraint(&action->constraint, table, context);
    default:
      break;
  }
  return []() -> Task<SqlStatus> { co_return Unsupported("this constraint"); }();
}

SqlStatus ResetOptions(const AlterAction& action, TableDescriptor* table) {
  for (const ast::Option& option : action.options) {
    ResetTableOption(option.name, table);
  }
  return {};
}

Task<SqlStatus> DropUnusedColumn(const AlterAction* action, TableDescriptor* table,
                                 SchemaContext* context) {
  TablePtr before = std::make_shared<const TableDescriptor>(*table);
  CO_RETURN_IF_ERROR(co_await DropColumn(action, table, context));
  // Afterwards, because CASCADE may have dropped the users.
  const char* const code = action->behavior == ast::DropBehavior::kCascade
                               ? sqlstate::kFeatureNotSupported
                               : sqlstate::kDependentObjectsStillExist;
  co_return co_await CheckColumnIsNoUsedField(std::move(before), action->name, "drop", code,
                                              context);
}

Task<SqlStatus> RunAction(const AlterAction* action, TableDescriptor* table,
                          SchemaContext* context) {
  using Type = AlterAction::Type;
  switch (action->type) {
    case Type::kAddColumn:
      return AddColumn(action, table, context);
    case Type::kSetDefault:
    case Type::kDropDefault:
      return AlterDefault(action, table, context);
    case Type::kSetNotNull:
    case Type::kDropNotNull:
      return AlterColumn(action, table, context);
    case Type::kAddIdentity:
    case Type::kSetIdentity:
    case Type::kDropIdentity:
      return AlterIdentity(action, table, context);
    case Type::kDropColumn:
      return DropUnusedColumn(action, table, context);
    case Type::kAddConstraint:
      return AddConstraint(action, table, context);
    case Type::kDropConstraint:
      return DropConstraint(action, table, context);
    case Type::kValidateConstraint:
      return ValidateConstraint(action, table, context);
    case Type::kOwnerTo:
      return ChangeOwner(action->text, table, context);
    case Type::kSetOptions:
      return SetTableOptions(&action->options, table, context);
    case Type::kSetOfType:
      return SetOfType(action, table, context);
    case Type::kSetTablespace:
      return SetTablespaceOfTable(action->text, table, context);
    case Type::kRowSecurity:
      return SetRowSecurity(action->text, table->id, context);
    default:
      break;
  }
  return
      [](const AlterAction* what, TableDescriptor* target, SchemaContext* in) -> Task<SqlStatus> {
        switch (what->type) {
          case Type::kResetOptions:
            co_return ResetOptions(*what, target);
          case Type::kAlterConstraint:
            co_return AlterConstraint(*what, target);
          case Type::kDropExpression:
            co_return DropExpression(*what, target, in);
          case Type::kReplicaIdentity:
            co_return SetReplicaIdentity(*what, target);
          case Type::kStorageHint:
            if (!what->name.empty() && target->FindIndex(std::string_view(what->name)) == nullptr) {
              co_return errors::UndefinedObject("index", what->name);
            }
            NoteNoEffect(what->text, in);
            co_return SqlStatus();
          case Type::kSetStatistics:
          case Type::kSetStorage:
            if (target->FindColumn(what->name) != nullptr) co_return SqlStatus();
            co_return errors::UndefinedColumnOfRelation(what->name, target->name);
          default:
            co_return Unsupported(what->text.empty() ? "this form of ALTER TABLE" : what->text);
        }
      }(action, table, context);
}

// PostgreSQL carries a statement's actions out in this order, and so `DROP DEFAULT, TYPE .., SET
// DEFAULT ..` works in any.
enum class Pass { kDrop, kTypes, kAddColumns, kExpressions, kColumns, kConstraints, kRest };

Pass PassOf(const AlterAction& action) {
  using Type = AlterAction::Type;
  switch (action.type) {
    case Type::kDropColumn:
    case Type::kDropConstraint:
    case Type::kDropDefault:
    case Type::kDropNotNull:
    case Type::kDropIdentity:
    case Type::kDropExpression:
      return Pass::kDrop;
    case Type::kAlterType:
      return Pass::kTypes;
    case Type::kSetExpression:
      return Pass::kExpressions;
    case Type::kAddColumn:
      return Pass::kAddColumns;
    case Type::kSetDefault:
    case Type::kSetNotNull:
      return Pass::kColumns;
    case Type::kAddConstraint:
    case Type::kAddIdentity:
      return Pass::kConstraints;
    default:
      return Pass::kRest;
  }
}

// All actions of such a pass share one rewrite of the table.
bool RewritesRows(Pass pass) {
  return pass == Pass::kTypes || pass == Pass::kExpressions;
}

// Runs the actions, which are all those of a pass that rewrites rows, or a single other one.
Task<SqlStatus> RunStep(std::vector<const AlterAction*> step, TableDescriptor* table,
                        SchemaContext* context) {
  if (RewritesRows(PassOf(*step[0]))) return ChangeTypes(step, table, context);
  return RunAction(step[0], table, context);
}

// Changes the columns of the partitions likewise; SyncPartitions sees to all else.
Task<SqlStatus> RunBelow(std::vector<const AlterAction*> step, TableDescriptor* table,
                         SchemaContext* context) {
  const AlterAction::Type type = step[0]->type;
  const bool of_column = type <= AlterAction::Type::kDropExpression;
  if (!of_column || type == AlterAction::Type::kSetNotNull) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await CheckMayChangePartitions(table, 0, context));
  const PartitionChange change = [&](const TableDescriptor* parent,
                                     TableDescriptor* below) -> Task<SqlStatus> {
    const std::string& name =
        type == AlterAction::Type::kAddColumn ? step[0]->column.name : step[0]->name;
    const bool has = below->FindColumn(name) != nullptr;
    if (type != AlterAction::Type::kAddColumn) {
      co_return has ? co_await RunStep(step, below, context) : SqlStatus();
    }
    if (has) co_return SqlStatus();
    co_return co_await AddInheritedColumn(*parent->FindColumn(name), below, context);
  };
  if (type != AlterAction::Type::kDropColumn || !table->is_partitioned())
    co_return co_await ChangePartitions(table, &change, context);
  // What goes with a partition's column, such as a foreign key to the table, changes the table too.
  PutTable(*table, context);
  CO_RETURN_IF_ERROR(co_await ChangePartitions(table, &change, context));
  CO_ASSIGN_OR_RETURN(*table, co_await LockTable(table->id, context));
  co_return SqlStatus();
}

// Checks the foreign keys that refer to the step's columns, if the table is partitioned.
Task<SqlStatus> CheckKeysToPartitioned(std::vector<const AlterAction*> step,
                                       const TableDescriptor* table, SchemaContext* context) {
  if (!table->is_partitioned()) co_return SqlStatus();
  for (const DescriptorId id : table->referencing_tables) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(id, context));
    for (const ConstraintDescriptor& key : child.constraints) {
      if (key.referenced_table != table->id || !key.validated) continue;
      const bool changed = std::ranges::any_of(step, [&](const AlterAction* action) {
        const ColumnDescriptor* const column = table->FindColumn(action->name);
        return column != nullptr && std::ranges::count(key.referenced_column_ids, column->id) > 0;
      });
      if (changed) CO_RETURN_IF_ERROR(co_await CheckForeignKey(&child, key.oid, context));
    }
  }
  co_return SqlStatus();
}

// Once all its partitions are rewritten, checks the keys to the table and to those above and below.
Task<SqlStatus> CheckKeysToTree(std::vector<const AlterAction*> step, const TableDescriptor* table,
                                SchemaContext* context) {
  for (DescriptorId id = table->partition_of; id != 0;) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor above, co_await LockTable(id, context));
    CO_RETURN_IF_ERROR(co_await CheckKeysToPartitioned(step, &above, context));
    id = above.partition_of;
  }
  CO_RETURN_IF_ERROR(co_await CheckKeysToPartitioned(step, table, context));
  const PartitionChange check = [&](const TableDescriptor*, TableDescriptor* below) {
    return CheckKeysToPartitioned(step, below, context);
  };
  co_return co_await ChangePartitions(table, &check, context);
}

// Stored values of a row type hold their fields by position. A new column that takes the place of
// a dropped one would hide the drop from the check at the end of the statement.
Task<SqlStatus> CheckRowTypesSoFar(const TableDescriptor* table, SchemaContext* context) {
  auto row_types = context->row_types;
  Relation stored = std::exchange(context->relations.at(table->id),
                                  std::make_shared<const TableDescriptor>(*table));
  SqlStatus checked = co_await CheckRowTypes(context);
  context->relations.at(table->id) = std::move(stored);
  row_types.merge(context->row_types);
  context->row_types = std::move(row_types);
  co_return checked;
}

// A rewrite would check the partitions' copies of dropped constraints, and a foreign key to the
// table itself needs their copies of an added key.
Task<SqlStatus> SyncPartitionsSoFar(TableDescriptor* table, SchemaContext* context) {
  PutTable(*table, context);
  CO_RETURN_IF_ERROR(co_await SyncPartitions(table->id, context));
  CO_ASSIGN_OR_RETURN(*table, co_await LockTable(table->id, context));
  co_return SqlStatus();
}

Task<SqlStatus> RunActions(const ast::AlterTableStatement* alter, TableDescriptor* table,
                           SchemaContext* context) {
  std::vector<const AlterAction*> actions;
  std::deque<AlterAction> replaced;
  for (const AlterAction& action : alter->actions) {
    const ColumnDescriptor* const column = action.type == AlterAction::Type::kDropConstraint
                                               ? FindNotNull(action.name, *table, *context)
                                               : nullptr;
    if (column != nullptr) {
      replaced.push_back({.type = AlterAction::Type::kDropNotNull, .name = column->name});
    }
    actions.push_back(column != nullptr ? &replaced.back() : &action);
  }
  std::ranges::stable_sort(actions, {}, [](const AlterAction* a) { return PassOf(*a); });
  std::vector<const AlterAction*> step;
  bool has_dropped = false;
  for (size_t i = 0; i < actions.size(); ++i) {
    SqlStatus done = co_await CheckPartitionAction(actions[i], alter->only, table, context);
    CO_RETURN_IF_ERROR(done);
    step.push_back(actions[i]);
    const Pass pass = PassOf(*actions[i]);
    if (RewritesRows(pass) && i + 1 < actions.size() && PassOf(*actions[i + 1]) == pass) continue;
    has_dropped = has_dropped || actions[i]->type == AlterAction::Type::kDropColumn;
    if (pass == Pass::kAddColumns && std::exchange(has_dropped, false)) {
      CO_RETURN_IF_ERROR(co_await CheckRowTypesSoFar(table, context));
    }
    const bool needs_sync = RewritesRows(pass) ? PassOf(*actions[0]) == Pass::kDrop
                                               : i > 0 && actions[i]->constraint.type ==
                                                              ast::Constraint::Type::kForeignKey;
    if (needs_sync && table->is_partitioned()) {
      CO_RETURN_IF_ERROR(co_await SyncPartitionsSoFar(table, context));
    }
    const uint32_t old_primary = table->primary().id;
    done = co_await RunStep(step, table, context);
    if (done.has_value() && !alter->only) done = co_await RunBelow(step, table, context);
    CO_RETURN_IF_ERROR(done);
    if (RewritesRows(pass) && table->primary().id != old_primary) {
      CO_RETURN_IF_ERROR(co_await CheckKeysToTree(step, table, context));
    }
    step.clear();
  }
  co_return SqlStatus();
}

}  // namespace

SqlResult<int> OrdinalOf(const TableDescriptor& table, const std::string& column) {
  const int ordinal = table.OrdinalOf(std::string_view(column));
  if (ordinal < 0) return errors::UndefinedColumnOfRelation(column, table.name);
  return ordinal;
}

namespace {

// All that ALTER may do to a view, and to a sequence beside its options.
Task<SqlResult<std::string>> AlterRelation(const ast::AlterTableStatement* alter,
                                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockRelation(alter->name, context));
  if (!relation.has_value()) {
    CO_RETURN_IF_ERROR(
        SkipOrFail(errors::UndefinedTable(Dotted(alter->name)), alter->if_exists, context));
    co_return SchemaStatementTag(*alter);
  }
  CO_RETURN_IF_ERROR(co_await CheckNotOfCron(*relation, "alter", context));
  const std::string& name = NameOf(*relation);
  const bool sequence = AsSequence(*relation) != nullptr;
  if (!sequence && alter->object == ast::ObjectType::kSequence) {
    co_return errors::WrongObjectType(name, "a sequence");
  }
  for (const AlterAction& action : alter->actions) {
    const bool options = action.type == AlterAction::Type::kSetOptions ||
                         action.type == AlterAction::Type::kResetOptions;
    if (options && !sequence) {
      SqlStatus changed = co_await ChangeViewOptions(&action, IdOf(*relation), context);
      CO_RETURN_IF_ERROR(changed);
      continue;
    }
    const bool of_default = action.type == AlterAction::Type::kSetDefault ||
                            action.type == AlterAction::Type::kDropDefault;
    if (of_default && !sequence) {
      SqlStatus changed = co_await ChangeViewDefault(&action, IdOf(*relation), context);
      CO_RETURN_IF_ERROR(changed);
      continue;
    }
    if (action.type != AlterAction::Type::kOwnerTo) {
      co_return errors::Make(sqlstate::kWrongObjectType,
                             "ALTER action cannot be performed on relation \"" + name + "\"")
          .WithDetail(fmt::format("This operation is not supported for {}.",
                                  sequence ? "sequences" : "views"));
    }
    SqlStatus given = co_await ChangeOwner(action.text, *relation, context);
    CO_RETURN_IF_ERROR(given);
  }
  co_return SchemaStatementTag(*alter);
}

// The columns of a materialized view are those of its query.
SqlStatus CheckKeepsColumnsOfQuery(const AlterAction& action, const TableDescriptor& table) {
  if (!table.is_materialized_view()) return {};
  std::string_view name;
  if (action.type == AlterAction::Type::kAddColumn) name = "ADD COLUMN";
  if (action.type == AlterAction::Type::kDropColumn) name = "DROP COLUMN";
  if (action.type == AlterAction::Type::kAlterType) name = "ALTER COLUMN ... SET DATA TYPE";
  if (name.empty()) return {};
  return errors::Make(sqlstate::kWrongObjectType,
                      fmt::format("ALTER action {} cannot be performed on relation \"{}\"", name,
                                  table.name))
      .WithDetail("This operation is not supported for materialized views.");
}

// SET (..) and RESET (..).
Task<SqlStatus> ChangeIndexOptions(const AlterAction* action, FoundEntry found,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(found.entry.id, context));
  IndexDescriptor& index =
      *std::ranges::find(table.indexes, found.entry.index_oid, &IndexDescriptor::oid);
  const bool sets = action->type == AlterAction::Type::kSetOptions;
  if (sets) CO_RETURN_IF_ERROR(CheckIndexOptions(action->options));
  if (IsVectorMethod(MethodOf(index).name)) {
    NoteNoEffect("this form of ALTER INDEX", context);
    co_return SqlStatus();
  }
  for (const ast::Option& option : action->options)
    std::erase_if(index.options, [&](const auto& kept) { return kept.first == option.name; });
  if (sets) KeepIndexOptions(action->options, context->format, &index);
  PutChanged(std::make_shared<const TableDescriptor>(std::move(table)), context);
  co_return SqlStatus();
}

Task<SqlStatus> AlterIndex(const ast::AlterTableStatement* alter, FoundEntry found,
                           SchemaContext* context) {
  using Type = AlterAction::Type;
  CO_ASSIGN_OR_RETURN(const Relation table, co_await LockRelation(found.entry.id, context));
  SqlStatus done = co_await CheckOwns(table, "index " + alter->name.name, context);
  for (const AlterAction& action : alter->actions) {
    CO_RETURN_IF_ERROR(done);
    if (action.type == Type::kAttachPartition) {
      done = co_await AttachIndex(&action, found, context);
    } else if (action.type == Type::kSetTablespace) {
      done = co_await CheckTablespaceOfIndex(action.text, KeyIdOf(table).tablespace, context);
    } else if (action.type == Type::kSetOptions || action.type == Type::kResetOptions) {
      done = co_await ChangeIndexOptions(&action, found, context);
    } else if (action.type == Type::kOwnerTo) {
      NoteNoEffect("this form of ALTER INDEX", context);
    } else {
      done = Unsupported("this form of ALTER INDEX");
    }
  }
  co_return done;
}

}  // namespace

Task<SqlStatus> ChangeTable(const ast::AlterTableStatement* alter, TableDescriptor table,
                            SchemaContext* context) {
  CO_RETURN_IF_ERROR(CheckNotInUse(table, "ALTER TABLE", *context));
  for (const AlterAction& action : alter->actions) {
    const bool attaches = action.type == AlterAction::Type::kAttachPartition;
    if (!attaches && action.type != AlterAction::Type::kDetachPartition) continue;
    if (alter->actions.size() > 1) {
      co_return errors::SyntaxError("ATTACH and DETACH must stand alone", action.position);
    }
    co_return co_await (attaches ? AttachPartition(&action, std::move(table), context)
                                 : DetachPartition(&action, std::move(table), context));
  }
  const std::vector<IndexDescriptor> before = table.indexes;
  SqlStatus done = co_await RunActions(alter, &table, context);
  CO_RETURN_IF_ERROR(done);
  // A key of ONLY a partitioned table is invalid until the partitions' keys are attached.
  for (IndexDescriptor& index : table.indexes) {
    const bool is_new = std::ranges::count(before, index.oid, &IndexDescriptor::oid) == 0;
    if (is_new && alter->only && !table.partitioning.partitions.empty()) {
      index.state = ElementState::kWriteOnly;
    }
  }
  const DescriptorId partitioned = table.is_partitioned() ? table.id : 0;
  PutTable(std::move(table), context);
  co_return partitioned == 0 ? SqlStatus() : co_await SyncPartitions(partitioned, context);
}

Task<SqlResult<std::string>> AlterTable(const ast::AlterTableStatement* alter,
                                        SchemaContext* context) {
  if (alter->object == ast::ObjectType::kSequence) co_return co_await AlterRelation(alter, context);
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRelation(alter->name, context));
  const bool view = found.has_value() && found->entry.kind == NamespaceEntry::Kind::kView;
  if (view || (found.has_value() && found->entry.kind == NamespaceEntry::Kind::kSequence)) {
    co_return co_await AlterRelation(alter, context);
  }
  if (found.has_value() && found->entry.kind == NamespaceEntry::Kind::kIndex) {
    SqlStatus altered = co_await AlterIndex(alter, *found, context);
    CO_RETURN_IF_ERROR(altered);
    co_return SchemaStatementTag(*alter);
  }
  CO_ASSIGN_OR_RETURN(std::optional<TableDescriptor> table,
                      co_await LockTable(alter->name, context));
  if (!table.has_value()) {
    SqlError missing = errors::UndefinedTable(Dotted(alter->name));
    if (!alter->if_exists) co_return missing;
    missing.message += ", skipping";
    missing.sqlstate = "00000";
    context->notice("NOTICE", missing);
    co_return SchemaStatementTag(*alter);
  }
  const bool materialized = alter->object == ast::ObjectType::kMaterializedView;
  if (materialized ? !table->is_materialized_view() : alter->object != ast::ObjectType::kTable) {
    co_return errors::WrongObjectType(table->name, materialized ? "a materialized view"
                                                   : alter->object == ast::ObjectType::kView
                                                       ? "a view"
                                                       : "an index");
  }
  for (const AlterAction& action : alter->actions) {
    CO_RETURN_IF_ERROR(CheckTypedTableAction(action, *table));
    CO_RETURN_IF_ERROR(CheckKeepsColumnsOfQuery(action, *table));
    if (action.type == AlterAction::Type::kRowSecurity) continue;
    CO_RETURN_IF_ERROR(co_await CheckNotCronTable(&*table, "alter", context));
  }
  SqlStatus done = co_await ChangeTable(alter, *std::move(table), context);
  CO_RETURN_IF_ERROR(done);
  co_return SchemaStatementTag(*alter);
}

}  // namespace steno::sql
