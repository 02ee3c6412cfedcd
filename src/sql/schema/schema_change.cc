#include "sql/schema/schema_change.h"

#include "kv/api/keys.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/ddl_table.h"
#include "sql/schema/index/online_index.h"
#include "sql/schema/own_transaction.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/row_types.h"
#include "sql/schema/table_locking.h"
#include "sql/schema/upgrade/unlogged_changes.h"
#include "sql/types/errors.h"

namespace steno::sql {

// Rows of temporary tables are cleared by who keeps them.
void SchemaChanges::AddIndex(TableKeyId table, uint32_t index) {
  if (IsTemporary(table.id)) return;
  changed = true;
  private_indexes.insert({table.id, index});
  created.push_back(kv::keys::IndexSpan(table, index));
}

void SchemaChanges::DropIndex(TableKeyId table, uint32_t index) {
  if (IsTemporary(table.id)) return;
  changed = true;
  private_indexes.erase({table.id, index});
  dropped.push_back(kv::keys::IndexSpan(table, index));
}

std::string SchemaStatementTag(const ast::Statement& statement) {
  return DdlRowOf(statement).tag;
}

namespace {

// Writers enforce a constraint from the commit that adds it, so one snapshot proves it.
TableLocking LockingOf(const DdlRow& row, const SchemaContext& context) {
  if (row.locking != TableLocking::kOnline) return row.locking;
  const bool one_snapshot = context.isolation != kv::Isolation::kSerializable &&
                            !context.txn->HasBufferedWriteIn(CatalogSpan());
  return one_snapshot ? TableLocking::kOnline : TableLocking::kFirst;
}

// Under SERIALIZABLE the scan of a large table runs in a transaction whose reads need not stand.
Task<SqlResult<std::string>> RunValidation(const ast::AlterTableStatement* alter,
                                           SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool large, co_await IsLarge(&alter->name, context));
  if (!large) co_return co_await AlterTable(alter, context);
  SchemaStep validate = [&]() -> Task<SqlStatus> {
    CO_RETURN_IF_ERROR(co_await AlterTable(alter, context));
    co_return SqlStatus();
  };
  SqlStatus validated =
      co_await CommitAtLast(std::move(validate), {}, context, TableLocking::kOnline);
  context->changes->changed = true;
  CO_RETURN_IF_ERROR(validated);
  co_return SchemaStatementTag(*alter);
}

}  // namespace

// The acting role, those that the statement names, and the grantees of their default privileges.
static Task<SqlStatus> DependOnUsedRoles(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const CatalogScope& scope = context->scope;
  if (scope.user != kRootRoleId) {
    CO_RETURN_IF_ERROR(
        co_await DependOnPrivilegeVersions(context->txn, scope.user, scope.database_id));
  }
  context->named_roles.insert(scope.user);
  std::set<DescriptorId> used = context->named_roles;
  for (const DefaultPrivileges& defaults : roles->stored().defaults) {
    if (!context->named_roles.contains(defaults.role)) continue;
    for (const AclItem& item : defaults.acl) used.insert(item.grantee);
  }
  co_return co_await DependOnRoles(context->txn, std::move(used));
}

Task<SqlResult<std::string>> RunSchemaStatement(const ast::Statement* statement,
                                                SchemaContext* context) {
  const DdlRow row = DdlRowOf(*statement);
  const bool changes_roles = row.roles == DdlRoles::kMayChange;
  context->table_locks.when = LockingOf(row, *context);
  const bool in_step = row.locking == TableLocking::kOnline && context->alone && context->last &&
                       context->table_locks.when != TableLocking::kOnline &&
                       context->txn->buffered_bytes() == 0;
  if (changes_roles) CO_RETURN_IF_ERROR(co_await DependOnAllRoles(context->txn));
  CO_RETURN_IF_ERROR(co_await CheckRequiredPrivileges(&row.privileges, context));
  UnloggedChanges unlogged;
  if (row.tag.starts_with("ALTER") || row.tag.starts_with("DROP")) {
    CO_ASSIGN_OR_RETURN(unlogged, co_await FindUnloggedChanges(context));
  }
  Task<SqlResult<std::string>> work =
      in_step ? RunValidation(&ast::As<ast::AlterTableStatement>(*statement), context)
              : row.handler(statement, context);
  CO_ASSIGN_OR_RETURN(std::string tag, co_await work);
  CO_RETURN_IF_ERROR(co_await CheckMayUseNamedTypes(context));
  if (!changes_roles && context->txn->HasBufferedWriteIn(CatalogSpan())) {
    CO_RETURN_IF_ERROR(co_await DependOnUsedRoles(context));
  }
  CO_RETURN_IF_ERROR(co_await CheckPartitionColumns(context));
  CO_RETURN_IF_ERROR(co_await CheckRowTypes(context));
  CO_RETURN_IF_ERROR(co_await CheckStillStreamed(&unlogged, context));
  const bool keeps_tables =
      statement->kind == ast::StatementKind::kTruncate || row.tag.ends_with("INDEX");
  CO_RETURN_IF_ERROR(co_await MarkStreamedTables(context, /*may_add_tables=*/!keeps_tables));
  CO_RETURN_IF_ERROR(co_await LockChangedTables(context));
  co_return tag;
}

}  // namespace steno::sql
