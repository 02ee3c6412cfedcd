// Row-level security: CREATE, ALTER and DROP POLICY, and the switches of ALTER TABLE.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/check_access.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using PolicyOp = ast::PolicyStatement::Op;

char LetterOf(const std::string& command) {
  if (command.empty()) return '*';
  return command == "select" ? 'r' : command == "insert" ? 'a' : command == "update" ? 'w' : 'd';
}

SqlStatus CheckRows(char command, const ast::PolicyStatement& statement) {
  if (statement.visible != nullptr && command == 'a') {
    return errors::Make(sqlstate::kSyntaxError, "only WITH CHECK expression allowed for INSERT");
  }
  if (statement.allowed != nullptr && (command == 'r' || command == 'd')) {
    return errors::Make(sqlstate::kSyntaxError,
                        statement.op == PolicyOp::kCreate
                            ? "WITH CHECK cannot be applied to SELECT or DELETE"
                            : "only USING expression allowed for SELECT, DELETE");
  }
  return {};
}

// Sets which rows the policy is about.
Task<SqlStatus> SetRows(const ast::PolicyStatement* statement, const TableDescriptor* table,
                        SchemaContext* context, Policy* policy) {
  CO_RETURN_IF_ERROR(CheckRows(policy->command, *statement));
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    const FormatSettings& settings = *context->eval->settings;
    if (statement->visible != nullptr) {
      ASSIGN_OR_RETURN(policy->visible,
                       BindPolicy(*statement->visible, *table, settings, context->view));
    }
    if (statement->allowed != nullptr) {
      ASSIGN_OR_RETURN(policy->allowed,
                       BindPolicy(*statement->allowed, *table, settings, context->view));
    }
    return {};
  };
  co_return co_await BindNames(std::move(bind), context);
}

// Sets whom the policy is about.
SqlStatus SetRoles(const ast::PolicyStatement& statement, const Roles& roles,
                   SchemaContext* context, Policy* policy) {
  if (statement.roles.empty()) return {};
  policy->roles.clear();
  if (std::ranges::count(statement.roles, "public") == 0) {
    ASSIGN_OR_RETURN(policy->roles, FindRoles(roles, statement.roles, *context));
  } else if (statement.roles.size() > 1) {
    context->notice("WARNING", errors::Make("01000", "ignoring specified roles other than PUBLIC")
                                   .WithHint("All roles are members of the PUBLIC role."));
  }
  return {};
}

SqlError PolicyExists(const std::string& name, const std::string& table) {
  return errors::Make(sqlstate::kDuplicateObject,
                      fmt::format("policy \"{}\" for table \"{}\" already exists", name, table));
}

SqlError MissingPolicy(const std::string& name, const std::string& table, bool skipped) {
  return errors::Make(sqlstate::kUndefinedObject,
                      fmt::format("policy \"{}\" for {} \"{}\" does not exist", name,
                                  skipped ? "relation" : "table", table));
}

Task<SqlStatus> ChangePolicies(const ast::PolicyStatement* statement, const TableDescriptor* table,
                               std::vector<Policy>* policies, SchemaContext* context) {
  const auto found = std::ranges::find(*policies, statement->name, &Policy::name);
  if (statement->op == PolicyOp::kCreate) {
    if (found != policies->end()) co_return PolicyExists(statement->name, table->name);
    Policy policy;
    policy.name = statement->name;
    policy.command = LetterOf(statement->command);
    policy.permissive = !statement->restrictive;
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    SqlStatus set = co_await SetRows(statement, table, context, &policy);
    CO_RETURN_IF_ERROR(set);
    CO_RETURN_IF_ERROR(SetRoles(*statement, *roles, context, &policy));
    CO_ASSIGN_OR_RETURN(policy.oid, co_await AllocateDescriptorIds(context->db, 1));
    policies->push_back(std::move(policy));
  } else if (found == policies->end()) {
    co_return MissingPolicy(statement->name, table->name, /*skipped=*/false);
  } else {
    CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
    SqlStatus set = co_await SetRows(statement, table, context, &*found);
    CO_RETURN_IF_ERROR(set);
    CO_RETURN_IF_ERROR(SetRoles(*statement, *roles, context, &*found));
  }
  std::ranges::sort(*policies, {}, &Policy::name);
  co_return SqlStatus();
}

Task<ResolvedObject> ResolvePolicy(const ObjectCommand* command, const ObjectRef* ref,
                                   SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto relation, co_await LockUnchecked(ref->name, context));
  if (!relation.has_value())
    co_return SkipMissing(errors::UndefinedTable(Dotted(ref->name)), *command, context);
  if (AsTable(*relation) == nullptr) co_return errors::WrongObjectType(ref->name.name, "a table");
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, IdOf(*relation)));
  const auto found = std::ranges::find(access.policies, ref->part, &Policy::name);
  if (found == access.policies.end()) {
    co_return SkipMissing(MissingPolicy(ref->part, NameOf(*relation), command->if_exists), *command,
                          context);
  }
  co_return std::optional(PartOf(*relation, ObjectKind::kPolicy, found->oid, ref->part));
}

// The statement names one policy.
Task<SqlStatus> DropPolicy(const ObjectCommand*, CatalogObjects objects, SchemaContext* context) {
  const ObjectAddress address = objects[0].address;
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(address.id, context));
  co_return co_await RemovePolicy(std::move(table), address.part, context);
}

Task<SqlStatus> RenamePolicy(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(object.address.id, context));
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, table.id));
  if (std::ranges::count(access.policies, name, &Policy::name) > 0)
    co_return PolicyExists(name, table.name);
  std::ranges::find(access.policies, object.address.part, &Policy::oid)->name = std::move(name);
  std::ranges::sort(access.policies, {}, &Policy::name);
  PutRelationAccess(context->txn, table.id, access);
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

}  // namespace

ObjectOperations PolicyOperations() {
  return {.noun = "policy", .resolve = ResolvePolicy, .drop = DropPolicy, .rename = RenamePolicy};
}

Task<SqlResult<std::string>> RunPolicy(const ast::PolicyStatement* statement,
                                       SchemaContext* context) {
  const std::string tag = SchemaStatementTag(*statement);
  CO_ASSIGN_OR_RETURN(std::optional<TableDescriptor> table,
                      co_await LockTable(statement->table, context));
  if (!table.has_value()) {
    SqlError missing = errors::UndefinedTable(Dotted(statement->table));
    CO_RETURN_IF_ERROR(SkipOrFail(std::move(missing), statement->if_exists, context));
    co_return tag;
  }
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, table->id));
  const std::vector<Policy> before = access.policies;
  SqlStatus changed = co_await ChangePolicies(statement, &*table, &access.policies, context);
  CO_RETURN_IF_ERROR(changed);
  NoteNamedTypes(before, access.policies, context);
  PutPolicyDependencies(context->txn, table->id, before, access.policies);
  PutRelationAccess(context->txn, table->id, access);
  PutTable(*std::move(table), context);
  co_return tag;
}

namespace {

// The policies that read a column.
struct Readers {
  std::vector<DescriptorId> own;        // of its table
  std::vector<DependencyEntry> others;  // with subqueries over its table
  std::vector<std::string> names;       // "policy p on table t"
};

Task<SqlResult<Readers>> FindReaders(const TableDescriptor* table, uint32_t column,
                                     SchemaContext* context) {
  Readers readers;

  const auto needs = [&](const StoredSql& condition) {
    return NamesColumnOrField(condition, table->id, column);
  };
  const auto reads = [&](const Policy& policy) {
    return needs(policy.visible) || needs(policy.allowed);
  };
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, table->id));
  for (const Policy& policy : access.policies) {
    if (!reads(policy)) continue;
    readers.own.push_back(policy.oid);
    readers.names.push_back(fmt::format("policy {} on table {}", QuoteIdentifier(policy.name),
                                        QuoteIdentifier(table->name)));
  }
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kPolicy) continue;
    CO_ASSIGN_OR_RETURN(const RelationAccess other,
                        co_await ReadRelationAccess(context->txn, entry.dependent));
    const auto policy = std::ranges::find(other.policies, entry.dependent_part, &Policy::oid);
    if (policy == other.policies.end() || !reads(*policy)) continue;
    readers.others.push_back(entry);
    CO_ASSIGN_OR_RETURN(readers.names.emplace_back(), co_await NameOfUser(entry, context));
  }
  co_return readers;
}

}  // namespace

Task<SqlStatus> CheckNotInPolicy(const TableDescriptor* table, uint32_t column,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Readers readers, co_await FindReaders(table, column, context));
  if (readers.names.empty()) co_return SqlStatus();
  const std::string& name = table->columns[static_cast<size_t>(table->OrdinalOf(column))].name;
  co_return errors::FeatureNotSupported("cannot alter type of a column used in a policy definition")
      .WithDetail(fmt::format("{} depends on column \"{}\"", readers.names[0], name));
}

Task<SqlStatus> DropPoliciesOver(const TableDescriptor* table, uint32_t column,
                                 ast::DropBehavior behavior, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Readers readers, co_await FindReaders(table, column, context));
  if (readers.names.empty()) co_return SqlStatus();
  const std::string what = fmt::format(
      "column {} of table {}",
      QuoteIdentifier(table->columns[static_cast<size_t>(table->OrdinalOf(column))].name),
      QuoteIdentifier(table->name));
  if (behavior != ast::DropBehavior::kCascade) {
    const std::string between = " depends on " + what + "\n";
    co_return errors::Make(sqlstate::kDependentObjectsStillExist,
                           fmt::format("cannot drop {} because other objects depend on it", what))
        .WithDetail(fmt::format("{} depends on {}", fmt::join(readers.names, between), what))
        .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
  }
  for (const std::string& name : readers.names) {
    context->notice("NOTICE", errors::Make("00000", "drop cascades to " + name));
  }
  for (const DependencyEntry& entry : readers.others) {
    SqlStatus removed = co_await RemoveUser(entry, context);
    CO_RETURN_IF_ERROR(removed);
  }
  if (readers.own.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, table->id));
  const std::vector<Policy> before = access.policies;
  std::erase_if(access.policies, [&](const Policy& policy) {
    return std::ranges::count(readers.own, policy.oid) > 0;
  });
  PutPolicyDependencies(context->txn, table->id, before, access.policies);
  PutRelationAccess(context->txn, table->id, access);
  co_return SqlStatus();
}

Task<SqlStatus> SetRowSecurity(std::string action, DescriptorId table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, table));
  if (action == "enable" || action == "disable") {
    access.row_security = action == "enable";
  } else {
    access.forced_row_security = action == "force";
  }
  PutRelationAccess(context->txn, table, access);
  co_return SqlStatus();
}

}  // namespace steno::sql
