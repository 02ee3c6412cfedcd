// ALTER TABLE ALL IN TABLESPACE: a SET TABLESPACE for each table of the current database.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/changes/stream_catalog.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table_locking.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/schema/tablespace/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlStatus> LockWithoutWaiting(TablePtr table, std::string schema, SchemaContext* context) {
  TableLocker* const locker = context->table_locks.locker;
  if (locker == nullptr) co_return SqlStatus();
  const SqlStatus locked = co_await locker->LockIfFree(table.get());
  if (locked.has_value() || locked.error().sqlstate != sqlstate::kLockNotAvailable)
    co_return locked;
  co_return errors::Make(sqlstate::kObjectInUse,
                         fmt::format("aborting because lock on relation \"{}.{}\" is not available",
                                     schema, table->name));
}

// Locks them all before any is moved: a writer of a later one may be waiting in nextval() for the
// sequence of an earlier one, and no deadlock detector sees that.
Task<SqlResult<std::vector<TablePtr>>> TablesToMove(const ast::AllInTablespaceStatement* statement,
                                                    kv::TablespaceId source,
                                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  CO_ASSIGN_OR_RETURN(const std::vector<DescriptorId> owners,
                      FindRoles(*catalog->roles, statement->owners, *context));
  const bool of_views = statement->object == ast::ObjectType::kMaterializedView;
  std::vector<TablePtr> tables;
  for (const Relation& relation : RelationsInTablespace(*catalog, source)) {
    const TablePtr table = AsTable(relation);
    if (table == nullptr || table->database_id != context->scope.database_id ||
        table->is_materialized_view() != of_views ||
        (!owners.empty() && std::ranges::count(owners, table->owner) == 0)) {
      continue;
    }
    CO_RETURN_IF_ERROR(co_await CheckMayChange(relation, 0, context));
    if (statement->nowait) {
      std::string schema = SchemaNameIn(*catalog, table->schema_id);
      CO_RETURN_IF_ERROR(co_await LockWithoutWaiting(table, std::move(schema), context));
    }
    // Whoever held its lock may have dropped it.
    CO_ASSIGN_OR_RETURN(const auto stored,
                        co_await Catalog::ReadDescriptor(context->txn, table->id, /*lock=*/true));
    if (!stored.has_value()) continue;
    CO_RETURN_IF_ERROR(co_await LockRelation(table->id, context));
    tables.push_back(table);
  }
  co_return tables;
}

}  // namespace

Task<SqlResult<std::string>> MoveAllInTablespace(const ast::AllInTablespaceStatement* statement,
                                                 SchemaContext* context) {
  const std::string tag = SchemaStatementTag(*statement);
  constexpr auto kNoLock = kv::LockStrength::kNone;
  CO_ASSIGN_OR_RETURN(const auto source,
                      co_await FindTablespaceId(context->txn, statement->source, kNoLock));
  if (!source.has_value()) co_return errors::UndefinedObject("tablespace", statement->source);
  CO_ASSIGN_OR_RETURN(const auto target,
                      co_await FindTablespaceId(context->txn, statement->target, kNoLock));
  if (!target.has_value()) co_return errors::UndefinedObject("tablespace", statement->target);
  if (*source == *target) co_return tag;
  if (statement->object == ast::ObjectType::kIndex) {
    CO_RETURN_IF_ERROR(co_await CheckTablespaceOfIndex(statement->target, *source, context));
    co_return tag;
  }
  CO_RETURN_IF_ERROR(co_await ResolveTablespace(statement->target, context));
  CO_ASSIGN_OR_RETURN(const std::vector<TablePtr> tables,
                      co_await TablesToMove(statement, *source, context));
  if (tables.empty()) {
    context->notice(
        "NOTICE",
        errors::Make("02000", fmt::format("no matching relations in tablespace \"{}\" found",
                                          statement->source)));
  }
  ast::AlterTableStatement alter;
  alter.object = statement->object;
  AlterAction& action = alter.actions.emplace_back();
  action.type = AlterAction::Type::kSetTablespace;
  action.text = statement->target;
  for (const TablePtr& listed : tables) {
    CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(listed->id, context));
    CO_RETURN_IF_ERROR(co_await ChangeTable(&alter, std::move(table), context));
  }
  co_return tag;
}

}  // namespace steno::sql
