#include "sql/schema/tablespace/resolve.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "sql/catalog/objects/tablespaces.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/tablespace/placement_wait.h"
#include "sql/schema/tablespace/statements.h"
#include "sql/types/errors.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

bool MayCreateInTablespace(const Roles& roles, DescriptorId role, const Tablespace& tablespace) {
  const Roles::Held held = roles.HeldBy(role, tablespace.owner, tablespace.privileges());
  return (held.granted & privilege::kCreate) != 0;
}

Task<SqlResult<kv::TablespaceId>> LookUpTablespace(std::string name, kv::LockStrength lock,
                                                   SchemaContext* context) {
  if (name == kDefaultTablespaceName) co_return kv::kDefaultTablespace;
  CO_ASSIGN_OR_RETURN(const auto id, co_await FindTablespaceId(context->txn, name, lock));
  if (!id.has_value()) co_return errors::UndefinedObject("tablespace", name);
  co_return *id;
}

Task<SqlStatus> CheckTakesTables(kv::TablespaceId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(Tablespace tablespace, co_await ReadTablespace(context->txn, id));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (!MayCreateInTablespace(*roles, context->scope.user, tablespace)) {
    co_return errors::InsufficientPrivilege("permission denied for tablespace " + tablespace.name);
  }
  if (tablespace.placed) co_return SqlStatus();
  // Its CREATE is still waiting, or has been interrupted. The planner goes on in both cases.
  CO_ASSIGN_OR_RETURN(const std::optional<std::string> why, co_await WhyNotPlaced(context->db, id));
  if (why.has_value()) {
    co_return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("tablespace \"{}\" has not been placed yet", tablespace.name))
        .WithDetail(*why)
        .WithHint("Try again later, or change its options with ALTER TABLESPACE.");
  }
  CO_ASSIGN_OR_RETURN(tablespace, co_await ReadTablespace(context->txn, id, /*lock=*/true));
  tablespace.placed = true;
  PutTablespace(context->txn, tablespace);
  co_return SqlStatus();
}

// A new table takes the rules for its keys from the session. That has other ones than its database
// if it began during ALTER DATABASE, or if root logged in before the node could read them.
Task<SqlResult<DatabaseDescriptor>> ReadDatabaseToCreateIn(SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(
      const std::optional<Descriptor> stored,
      co_await Catalog::ReadDescriptor(context->txn, context->scope.database_id, /*lock=*/false));
  if (!stored.has_value()) co_return errors::UndefinedDatabase(context->scope.database);
  const auto& database = std::get<DatabaseDescriptor>(*stored);
  if (database.locale.rules == CurrentTextRules()) co_return database;
  co_return errors::Make(
      sqlstate::kObjectNotInPrerequisiteState,
      fmt::format("database \"{}\" has another default collation than this session", database.name))
      .WithHint("Connect to the database again.");
}

// A load writes past its transaction, so validating the read would come too late: a dropped
// tablespace's span loses its placement.
constexpr kv::LockStrength kKeepsTablespace = kv::LockStrength::kShared;

}  // namespace

Task<SqlResult<kv::TablespaceId>> ResolveTablespace(std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId id,
                      co_await LookUpTablespace(name, kKeepsTablespace, context));
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId usual, co_await TablespaceOfCurrentDatabase(context));
  if (id != usual) CO_RETURN_IF_ERROR(co_await CheckTakesTables(id, context));
  co_return id;
}

Task<SqlResult<kv::TablespaceId>> ResolveTablespaceOfDatabase(std::string name,
                                                              kv::TablespaceId present,
                                                              SchemaContext* context) {
  if (name.empty()) co_return present;
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId id,
                      co_await LookUpTablespace(name, kKeepsTablespace, context));
  if (id != present) CO_RETURN_IF_ERROR(co_await CheckTakesTables(id, context));
  co_return id;
}

Task<SqlResult<kv::TablespaceId>> TablespaceOfCurrentDatabase(SchemaContext* context) {
  if (context->host->creates_temporary()) co_return kv::kDefaultTablespace;
  CO_ASSIGN_OR_RETURN(const DatabaseDescriptor database, co_await ReadDatabaseToCreateIn(context));
  co_return database.tablespace;
}

Task<SqlResult<kv::TablespaceId>> TablespaceOfNewTable(std::string clause,
                                                       const TableDescriptor* parent,
                                                       SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId usual, co_await TablespaceOfCurrentDatabase(context));
  if (!clause.empty() && context->host->creates_temporary()) {
    CO_ASSIGN_OR_RETURN(const kv::TablespaceId named,
                        co_await LookUpTablespace(clause, kv::LockStrength::kNone, context));
    if (named != usual) {
      context->notice("NOTICE",
                      errors::Make("00000", "TABLESPACE has no effect on a temporary table")
                          .WithDetail("Its rows stay on the node of this session."));
    }
  }
  if (context->host->creates_temporary()) co_return usual;
  if (!clause.empty()) co_return co_await ResolveTablespace(clause, context);
  if (parent != nullptr && parent->tablespace != usual) {
    CO_RETURN_IF_ERROR(co_await CheckTakesTables(parent->tablespace, context));
    co_return parent->tablespace;
  }
  if (context->default_tablespace.empty()) co_return usual;
  co_return co_await ResolveTablespace(context->default_tablespace, context);
}

Task<SqlStatus> CheckTablespaceOfIndex(std::string clause, kv::TablespaceId of_table,
                                       SchemaContext* context) {
  if (clause.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId named,
                      co_await LookUpTablespace(clause, kv::LockStrength::kNone, context));
  if (named == of_table) co_return SqlStatus();
  context->notice("NOTICE", errors::Make("00000", "TABLESPACE has no effect on an index")
                                .WithDetail("An index is always in the tablespace of its table."));
  co_return SqlStatus();
}

}  // namespace steno::sql
