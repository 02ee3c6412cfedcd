// ALTER TABLE, in three phases (ADR 46): it checks the actions and binds each USING against the old
// table, applies the actions to the descriptors in PostgreSQL's passes, and then updates the rows.
#include "sql/schema/alter_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "sql/catalog/rows/index_method.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/table/column_users.h"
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

SqlStatus AlterNotNull(const AlterAction& action, TableDescriptor* table,
                       const SchemaContext& context) {
  ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action.name));
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  if (action.type == AlterAction::Type::kSetNotNull) {
    if (std::exchange(column.not_null, true)) return {};
    return NameNotNull(action.text, column.name, table, context);
  }
  if (column.identity != 0) return IsIdentity(*table, column);
  if (InPrimaryKey(*table, column.id)) {
    return errors::Make(sqlstate::kInvalidTableDefinition,
                        fmt::format("column \"{}\" is in a primary key", column.name));
  }
  column.not_null = false;
  column.not_null_name.clear();
  return {};
}

Task<SqlStatus> AddConstraint(const ast::Constraint* constraint, ast::Names columns,
                              TableDescriptor* table, SchemaContext* context) {
  switch (constraint->type) {
    case ast::Constraint::Type::kPrimaryKey:
    case ast::Constraint::Type::kUnique:
      return AddKeyConstraint(constraint, std::move(columns), table, context);
    case ast::Constraint::Type::kCheck:
      return AddCheckConstraint(constraint, table, context);
    case ast::Constraint::Type::kForeignKey:
      return AddForeignKeyConstraint(constraint, std::move(columns), table, context);
    case ast::Constraint::Type::kExclude:
      return AddExclusionConstraint(constraint, table, context);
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
    case Type::kAddIdentity:
    case Type::kSetIdentity:
    case Type::kDropIdentity:
      return AlterIdentity(action, table, context);
    case Type::kDropColumn:
      return DropUnusedColumn(action, table, context);
    case Type::kAddConstraint:
      return AddConstraint(&action->constraint, action->constraint.columns, table, context);
    case Type::kDropConstraint:
      return DropConstraint(action, table, context);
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
          case Type::kSetNotNull:
          case Type::kDropNotNull:
            co_return AlterNotNull(*what, target, *in);
          case Type::kValidateConstraint:
            co_return ValidateConstraint(*what, target);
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
enum class Pass {
  kDrop,
  kTypes,
  kAddColumns,
  kExpressions,
  kNotNull,
  kKeysUsingIndexes,
  kKeysOfColumns,
  kKeys,
  kDefaults,
  kConstraintsOfColumns,  // checks and foreign keys
  kConstraints,
  kRest,
};

bool MakesIndex(const ast::Constraint& constraint) {
  using Type = ast::Constraint::Type;
  return constraint.type == Type::kPrimaryKey || constraint.type == Type::kUnique ||
         constraint.type == Type::kExclude;
}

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
    case Type::kSetNotNull:
      return Pass::kNotNull;
    case Type::kSetDefault:
    case Type::kAddIdentity:
      return Pass::kDefaults;
    case Type::kAddConstraint:
      if (!action.constraint.using_index.empty()) return Pass::kKeysUsingIndexes;
      return MakesIndex(action.constraint) ? Pass::kKeys : Pass::kConstraints;
    default:
      return Pass::kRest;
  }
}

// The actions of such a pass run together, since an index or a check may have several of them.
bool ChangesValues(Pass pass) {
  return pass == Pass::kTypes || pass == Pass::kExpressions;
}

// Runs the actions, which are all those of a pass that changes values, or a single other one.
Task<SqlStatus> RunStep(std::vector<const AlterAction*> step, TableDescriptor* table,
                        SchemaContext* context) {
  if (ChangesValues(PassOf(*step[0]))) return ChangeTypes(step, table, context);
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

// The first two phases: they change the descriptors of an open table and of its partitions.
class TableAlteration {
 public:
  TableAlteration(const ast::AlterTableStatement* alter, TableDescriptor table,
                  SchemaContext* context)
      : alter_(*alter), table_(std::move(table)), context_(*context) {}

  Task<SqlStatus> Run() {
    const TableWork& work = OpenTable(table_, &context_);
    for (const AlterAction& action : alter_.actions) CO_RETURN_IF_ERROR(co_await Prepare(&action));
    // Adding a column adds steps to later passes.
    for (const auto& [pass, steps] : passes_) {
      if (ChangesValues(pass)) {
        std::vector<const AlterAction*> all;
        for (const Step& step : steps) all.push_back(step.action);
        CO_RETURN_IF_ERROR(co_await RunInTree(std::move(all)));
        continue;
      }
      if (pass == Pass::kAddColumns && drops_column_)
        CO_RETURN_IF_ERROR(co_await CheckRowTypesSoFar(&table_, &context_));
      for (const Step& step : steps) CO_RETURN_IF_ERROR(co_await RunOne(step));
    }
    // A key of ONLY a partitioned table is invalid until the partitions' keys are attached.
    for (IndexDescriptor& index : table_.indexes) {
      const bool is_new =
          std::ranges::count(work.stored.indexes, index.oid, &IndexDescriptor::oid) == 0;
      if (is_new && alter_.only && !table_.partitioning.partitions.empty()) {
        index.state = ElementState::kWriteOnly;
      }
    }
    if (table_.is_partitioned()) co_return co_await Sync(ast::DropBehavior::kDefault);
    PutTable(table_, &context_);
    co_return SqlStatus();
  }

 private:
  struct Step {
    const AlterAction* action;
    const ast::Constraint* of_column = nullptr;  // set: adds this constraint of the action's column
  };

  Task<SqlStatus> Prepare(const AlterAction* action) {
    if (action->type == AlterAction::Type::kDropConstraint) {
      if (const ColumnDescriptor* const column = FindNotNull(action->name, table_, context_)) {
        replaced_.push_back({.type = AlterAction::Type::kDropNotNull, .name = column->name});
        action = &replaced_.back();
      }
    }
    CO_RETURN_IF_ERROR(co_await CheckPartitionAction(action, alter_.only, &table_, &context_));
    passes_[PassOf(*action)].push_back({action});
    drops_column_ |= action->type == AlterAction::Type::kDropColumn;
    if (action->type != AlterAction::Type::kAlterType) co_return SqlStatus();
    CO_RETURN_IF_ERROR(co_await BindTypeConversion(action, &table_, &context_));
    const PartitionChange bind = [this, action](const TableDescriptor*, TableDescriptor* below) {
      return BindTypeConversion(action, below, &context_);
    };
    co_return co_await ChangePartitions(&table_, &bind, &context_);
  }

  Task<SqlStatus> RunOne(Step step) {
    const AlterAction& action = *step.action;
    const ast::Constraint& constraint = step.of_column ? *step.of_column : action.constraint;
    // It may refer to a partition, by a key that this statement adds.
    if (constraint.type == ast::Constraint::Type::kForeignKey && table_.is_partitioned())
      CO_RETURN_IF_ERROR(co_await Sync(ast::DropBehavior::kDefault));
    if (step.of_column != nullptr) {
      ast::Names column(1, action.column.name);
      co_return co_await AddConstraint(step.of_column, std::move(column), &table_, &context_);
    }
    if (action.type == AlterAction::Type::kAddColumn &&
        table_.FindColumn(action.column.name) == nullptr) {
      AddStepsOfColumn(action);
    }
    std::vector<const AlterAction*> alone(1, &action);
    CO_RETURN_IF_ERROR(co_await RunInTree(std::move(alone)));
    // The partitions' copies go at once, because they could be in the way of later actions.
    if (action.type == AlterAction::Type::kDropConstraint && table_.is_partitioned())
      co_return co_await Sync(action.behavior);
    co_return SqlStatus();
  }

  void AddStepsOfColumn(const AlterAction& action) {
    for (const ast::Constraint& constraint : action.column.constraints) {
      if (MakesIndex(constraint)) {
        passes_[Pass::kKeysOfColumns].push_back({&action, &constraint});
      } else if (constraint.type == ast::Constraint::Type::kCheck ||
                 constraint.type == ast::Constraint::Type::kForeignKey) {
        passes_[Pass::kConstraintsOfColumns].push_back({&action, &constraint});
      }
    }
  }

  Task<SqlStatus> RunInTree(std::vector<const AlterAction*> actions) {
    CO_RETURN_IF_ERROR(co_await RunStep(actions, &table_, &context_));
    if (alter_.only) co_return SqlStatus();
    co_return co_await RunBelow(std::move(actions), &table_, &context_);
  }

  // Writes the table and updates its partitions, which can change the table again.
  Task<SqlStatus> Sync(ast::DropBehavior behavior) {
    PutTable(table_, &context_);
    CO_RETURN_IF_ERROR(co_await SyncPartitions(table_.id, &context_, /*attached=*/0, behavior));
    CO_ASSIGN_OR_RETURN(table_, co_await LockTable(table_.id, &context_));
    co_return SqlStatus();
  }

  const ast::AlterTableStatement& alter_;
  TableDescriptor table_;
  SchemaContext& context_;
  std::map<Pass, std::vector<Step>> passes_;
  std::deque<AlterAction> replaced_;
  bool drops_column_ = false;
};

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
  TableAlteration alteration(alter, std::move(table), context);
  std::function<Task<SqlStatus>()> change = [&alteration] { return alteration.Run(); };
  co_return co_await WithRowWork(std::move(change), context);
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
