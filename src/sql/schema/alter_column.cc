// ALTER TABLE ADD COLUMN and DROP COLUMN, and defaults.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/not_null_names.h"
#include "sql/schema/table/row_types.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/table/whole_row_users.h"
#include "sql/types/errors.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

bool Mentions(const std::vector<uint32_t>& ids, uint32_t id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

bool Uses(const IndexDescriptor& index, uint32_t column_id) {
  return index.predicate_column == column_id || Mentions(index.included, column_id) ||
         std::ranges::any_of(index.columns, [&](const IndexColumn& column) {
           return column.column_id == column_id;
         });
}

// The names of generated columns that are computed from the column; *hidden gets the ids of those
// that are behind indexes.
Task<SqlResult<std::vector<std::string>>> ComputedFrom(const TableDescriptor* table,
                                                       uint32_t column_id,
                                                       std::vector<uint32_t>* hidden,
                                                       SchemaContext* context) {
  std::vector<std::string> names;
  for (const ColumnDescriptor& column : table->columns) {
    if (!column.computed || column.id == column_id) continue;
    std::set<uint32_t> sources;
    std::function<SqlStatus()> bind = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(sources, ColumnsComputedFrom(column, *table, context->view));
      return {};
    };
    SqlStatus bound = co_await BindNames(std::move(bind), context);
    CO_RETURN_IF_ERROR(bound);
    // A whole row goes on without the column.
    const bool has_row = column.default_expr.Find(Reference::Kind::kWholeRow).has_value();
    if (!sources.contains(column_id) ||
        (has_row &&
         !NamesOwnColumn(column.default_expr,
                         table->columns[static_cast<size_t>(table->OrdinalOf(column_id))].name)))
      continue;
    if (column.hidden) {
      hidden->push_back(column.id);
    } else {
      names.push_back(column.name);
    }
  }
  co_return names;
}

}  // namespace

namespace {

// The sequence of a serial or identity column that was just added.
Task<SqlStatus> AddOwnSequence(const ast::ColumnDef* definition, TableDescriptor* table,
                               SchemaContext* context) {
  std::vector<std::string> names;
  CO_ASSIGN_OR_RETURN(auto sequence, co_await SequenceFor(definition, table, &names, context));
  if (!sequence.has_value()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(sequence->id, co_await AllocateDescriptorIds(context->db, 1));
  OwnSequence(context->format, &*sequence, table);
  SqlStatus added = co_await AddSequence(*std::move(sequence), context);
  CO_RETURN_IF_ERROR(added);
  co_return SqlStatus();
}

std::vector<DescriptorId> ForeignKeysOver(const TableDescriptor& table, uint32_t column_id) {
  std::vector<DescriptorId> oids;
  for (const ConstraintDescriptor& constraint : table.constraints) {
    const bool foreign = constraint.kind == ConstraintDescriptor::Kind::kForeignKey;
    if (foreign && Mentions(constraint.column_ids, column_id)) oids.push_back(constraint.oid);
  }
  return oids;
}

SqlError OthersDepend(const std::string& what, std::string detail) {
  return errors::Make(sqlstate::kDependentObjectsStillExist,
                      fmt::format("cannot drop {} because other objects depend on it", what))
      .WithDetail(std::move(detail))
      .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
}

// 2BP01 where an exclusion over other columns rests on `what`, a column, by an expression or its
// condition. With CASCADE it will go, too.
SqlStatus CheckExclusionsBeside(const TableDescriptor& table, uint32_t column_id,
                                const std::string& what,
                                const std::function<bool(const IndexDescriptor&)>& concerned,
                                ast::DropBehavior behavior, const SchemaContext& context) {
  std::string detail;
  for (const ConstraintDescriptor& constraint : table.constraints) {
    if (constraint.kind != ConstraintDescriptor::Kind::kExclusion) continue;
    const IndexDescriptor& index = *table.FindIndex(constraint.index_id);
    const bool own =
        Mentions(constraint.column_ids, column_id) || Mentions(index.included, column_id);
    if (own || !concerned(index)) continue;
    const std::string dependent =
        fmt::format("constraint {} on table {}", constraint.name, table.name);
    if (behavior == ast::DropBehavior::kCascade) {
      context.notice("NOTICE", errors::Make("00000", "drop cascades to " + dependent));
    } else {
      detail += fmt::format("{}{} depends on {}", detail.empty() ? "" : "\n", dependent, what);
    }
  }
  if (detail.empty()) return {};
  return OthersDepend(what, std::move(detail));
}

// The existing rows get the default that the last column has now, whatever later actions set.
Task<SqlStatus> InitializeColumn(TableDescriptor* table, SchemaContext* context) {
  const ColumnDescriptor column = WithDomainDefault(table->columns.back(), context->view);
  if (!column.computed && (!column.default_expr.empty() || column.identity != 0)) {
    std::function<SqlStatus()> bind = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(OpenTable(*table, context).values[column.id],
                       DefaultOf(column, context->view));
      return {};
    };
    CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  }
  co_return co_await AddToWholeRows(table, context);
}

// Drops the triggers that name the column in UPDATE OF or WHEN; 2BP01 without CASCADE.
SqlStatus DropTriggersOver(uint32_t column_id, const std::string& what, ast::DropBehavior behavior,
                           TableDescriptor* table, SchemaContext* context) {
  const auto depends = [&](const TriggerDescriptor& trigger) {
    return Mentions(trigger.columns, column_id) ||
           trigger.condition.Has({Reference::Kind::kColumn, table->id, column_id});
  };
  std::string detail;
  for (const TriggerDescriptor& trigger : table->triggers) {
    if (!depends(trigger)) continue;
    const std::string dependent = fmt::format("trigger {} on table {}", trigger.name, table->name);
    if (behavior != ast::DropBehavior::kCascade) {
      detail += fmt::format("{}{} depends on {}", detail.empty() ? "" : "\n", dependent, what);
      continue;
    }
    context->notice("NOTICE", errors::Make("00000", "drop cascades to " + dependent));
    PutComment(context->txn, {table->id, CommentedObject::Part::kTrigger, trigger.oid},
               std::nullopt);
  }
  if (!detail.empty()) return OthersDepend(what, std::move(detail));
  std::erase_if(table->triggers, depends);
  return {};
}

}  // namespace

Task<SqlStatus> AddColumn(const AlterAction* action, TableDescriptor* table,
                          SchemaContext* context) {
  const ast::ColumnDef& definition = action->column;
  if (table->FindColumn(definition.name) != nullptr) {
    co_return SkipOrFail(errors::DuplicateColumnOfRelation(definition.name, table->name),
                         action->if_exists, context);
  }
  if (table->columns.size() >= static_cast<size_t>(kColumnsMax)) {
    co_return errors::Make("54011", "tables can have at most 1600 columns");
  }
  ColumnDescriptor column;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(column, ColumnOf(definition, table->next_column_id, table->name, *context));
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  AskedTypes types;
  AddAskedType(column.type, column.domain, &types);
  SqlStatus allowed = co_await CheckMayUse(std::move(types), context);
  CO_RETURN_IF_ERROR(allowed);
  ++table->next_column_id;
  table->columns.push_back(column);
  std::function<SqlStatus()> generate = [&] { return BindGenerated(definition, table, *context); };
  SqlStatus generated = co_await BindNames(std::move(generate), context);
  // As PostgreSQL, which points into CREATE TABLE alone.
  if (!generated.has_value()) co_return std::move(generated).error().At(0);
  SqlStatus numbered = co_await AddOwnSequence(&definition, table, context);
  CO_RETURN_IF_ERROR(numbered);
  CO_RETURN_IF_ERROR(co_await InitializeColumn(table, context));
  co_return NameNotNull(definition, table, *context);
}

Task<SqlStatus> AddInheritedColumn(ColumnDescriptor column, TableDescriptor* table,
                                   SchemaContext* context) {
  if (column.identity != 0) {
    co_return errors::Make(sqlstate::kInvalidTableDefinition,
                           "cannot recursively add identity column to table that has child tables");
  }
  column.id = table->next_column_id++;
  table->columns.push_back(std::move(column));
  co_return co_await InitializeColumn(table, context);
}

Task<SqlStatus> DropColumn(const AlterAction* action, TableDescriptor* table,
                           SchemaContext* context) {
  const int ordinal = table->OrdinalOf(std::string_view(action->name));
  if (ordinal < 0) {
    SqlError missing = errors::UndefinedColumnOfRelation(action->name, table->name);
    co_return SkipOrFail(std::move(missing), action->if_exists, context);
  }
  const uint32_t id = table->columns[static_cast<size_t>(ordinal)].id;
  SqlStatus unread = co_await DropPoliciesOver(table, id, action->behavior, context);
  if (unread.has_value()) unread = co_await UnpublishColumn(table, id, action->behavior, context);
  CO_RETURN_IF_ERROR(unread);
  CO_ASSIGN_OR_RETURN(const bool rebuilds, co_await RemoveFromWholeRows(id, table, context));
  std::vector<uint32_t> hidden;
  CO_ASSIGN_OR_RETURN(const std::vector<std::string> generated,
                      co_await ComputedFrom(table, id, &hidden, context));
  const std::string what = fmt::format("column {} of table {}", action->name, table->name);
  CO_RETURN_IF_ERROR(DropTriggersOver(id, what, action->behavior, table, context));
  for (const std::string& name : generated) {
    const std::string dependent = fmt::format("column {} of table {}", name, table->name);
    if (action->behavior != ast::DropBehavior::kCascade) {
      co_return OthersDepend(what, fmt::format("{} depends on {}", dependent, what));
    }
    context->notice("NOTICE", errors::Make("00000", "drop cascades to " + dependent));
    const AlterAction next{
        .type = AlterAction::Type::kDropColumn, .name = name, .behavior = action->behavior};
    SqlStatus dropped = co_await DropColumn(&next, table, context);
    CO_RETURN_IF_ERROR(dropped);
  }
  const auto concerned = [&](const IndexDescriptor& index) {
    return Uses(index, id) ||
           std::ranges::any_of(hidden, [&](uint32_t column) { return Uses(index, column); });
  };
  CO_RETURN_IF_ERROR(
      CheckExclusionsBeside(*table, id, what, concerned, action->behavior, *context));
  CO_RETURN_IF_ERROR(co_await DropOwnedBy(table, id, action->behavior, context));
  PutComment(context->txn, {table->id, CommentedObject::Part::kColumn, id}, std::nullopt);
  TableDescriptor without = *table;
  std::erase_if(without.indexes, concerned);
  SqlStatus left =
      co_await DropReferencesWithoutIndex(&without, table, what, what, action->behavior, context);
  CO_RETURN_IF_ERROR(left);
  for (const DescriptorId oid : ForeignKeysOver(*table, id)) {
    left = co_await RemoveForeignKey(table, oid, nullptr, context);
    CO_RETURN_IF_ERROR(left);
  }
  if (Uses(table->primary(), id)) {
    left = co_await DropPrimaryKey(table, context);
    CO_RETURN_IF_ERROR(left);
  }
  const TableDescriptor before = *table;
  std::vector<uint32_t> dropped;
  for (const IndexDescriptor& index : table->indexes) {
    if (!concerned(index)) continue;
    dropped.push_back(index.id);
    context->changes->DropIndex(table->key_id(), index.id);
    if (table->IsNamed(index)) DeleteNamespaceEntry(context->txn, table->schema_id, index.name);
  }
  std::erase_if(table->indexes,
                [&](const IndexDescriptor& index) { return Mentions(dropped, index.id); });
  std::erase_if(table->constraints, [&](const ConstraintDescriptor& constraint) {
    return Mentions(constraint.column_ids, id);
  });
  // Others of its foreign keys may have used an index that is gone.
  left = co_await KeepReferenceIndexes(&before, table, context);
  CO_RETURN_IF_ERROR(left);
  CO_RETURN_IF_ERROR(co_await EraseColumn(action->name, table, context));
  DropUnusedComputed(table);
  if (rebuilds) CO_RETURN_IF_ERROR(co_await RebuildForWholeRows(table, context));
  co_return SqlStatus();
}

SqlStatus DropExpression(const AlterAction& action, TableDescriptor* table,
                         SchemaContext* context) {
  ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action.name));
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  if (!column.computed) {
    return SkipOrFail(
        errors::Make(
            sqlstate::kObjectNotInPrerequisiteState,
            fmt::format("column \"{}\" of relation \"{}\" is not a stored generated column",
                        column.name, table->name)),
        action.if_exists, context);
  }
  column.computed = column.is_virtual = false;
  column.default_expr.clear();
  return {};
}

Task<SqlStatus> AlterDefault(const AlterAction* action, TableDescriptor* table,
                             SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action->name));
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  const bool drop = action->type == AlterAction::Type::kDropDefault;
  if (column.identity != 0) {
    SqlError identity =
        errors::Make(sqlstate::kSyntaxError,
                     fmt::format("column \"{}\" of relation \"{}\" is an identity column",
                                 column.name, table->name));
    if (drop) identity.hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead.";
    co_return identity;
  }
  if (column.computed) {
    SqlError generated =
        errors::Make(sqlstate::kSyntaxError,
                     fmt::format("column \"{}\" of relation \"{}\" is a generated column",
                                 column.name, table->name));
    if (drop) generated.hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead.";
    co_return generated;
  }
  if (drop) {
    column.default_expr.clear();
    co_return SqlStatus();
  }
  StoredSql text;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    RETURN_IF_ERROR(
        BindDefault(*action->expr, column, *context->eval->settings, context->view, &text));
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  column.default_expr = std::move(text);
  co_return SqlStatus();
}

}  // namespace steno::sql
