#include "sql/schema/schema_change.h"

#include "kv/api/keys.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/index/online_index.h"
#include "sql/schema/object_address.h"
#include "sql/schema/own_transaction.h"
#include "sql/schema/required_privileges.h"
#include "sql/schema/routine/definitions.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/row_types.h"
#include "sql/schema/table_locking.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Kind = ast::StatementKind;

std::string_view NameOf(ast::ObjectType type) {
  switch (type) {
    case ast::ObjectType::kTable:
      return "TABLE";
    case ast::ObjectType::kIndex:
      return "INDEX";
    case ast::ObjectType::kView:
      return "VIEW";
    case ast::ObjectType::kMaterializedView:
      return "MATERIALIZED VIEW";
    case ast::ObjectType::kSequence:
      return "SEQUENCE";
    case ast::ObjectType::kSchema:
      return "SCHEMA";
    case ast::ObjectType::kDatabase:
      return "DATABASE";
    case ast::ObjectType::kType:
      return "TYPE";
    case ast::ObjectType::kDomain:
      return "DOMAIN";
    case ast::ObjectType::kColumn:
      return "COLUMN";
    case ast::ObjectType::kConstraint:
      return "CONSTRAINT";
    case ast::ObjectType::kRole:
      return "ROLE";
    case ast::ObjectType::kFunction:
      return "FUNCTION";
    case ast::ObjectType::kExtension:
      return "EXTENSION";
    case ast::ObjectType::kTablespace:
      return "TABLESPACE";
    case ast::ObjectType::kLanguage:
      return "LANGUAGE";
    case ast::ObjectType::kCollation:
      return "COLLATION";
    case ast::ObjectType::kPublication:
      return "PUBLICATION";
    case ast::ObjectType::kLargeObject:
      return "LARGE OBJECT";
  }
  return "OBJECT";
}

template <typename Statement>
std::string TagByOp(const Statement& statement, const std::string& object) {
  if (statement.op == Statement::Op::kCreate) return "CREATE " + object;
  return (statement.op == Statement::Op::kDrop ? "DROP " : "ALTER ") + object;
}

std::string TagOf(const ast::DefinitionStatement& statement) {
  if (statement.op == ast::DefinitionStatement::Op::kComment) return "COMMENT";
  return TagByOp(statement, ast::KeywordsOf(statement.object));
}

std::string TagOf(const ast::GrantStatement& grant) {
  const std::string tag = grant.revoke ? "REVOKE" : "GRANT";
  return grant.object.has_value() ? tag : tag + " ROLE";
}

std::string TagOf(const ast::RoutineStatement& statement) {
  using Op = ast::RoutineStatement::Op;
  if (statement.op == Op::kGrant) return "GRANT";
  if (statement.op == Op::kRevoke) return "REVOKE";
  if (statement.op == Op::kComment) return "COMMENT";
  const std::string verb = statement.op == Op::kDrop ? "DROP " : "ALTER ";
  switch (statement.object) {
    case ast::RoutineKind::kFunction:
      return verb + "FUNCTION";
    case ast::RoutineKind::kProcedure:
      return verb + "PROCEDURE";
    case ast::RoutineKind::kAggregate:
      return verb + "AGGREGATE";
    case ast::RoutineKind::kRoutine:
      break;
  }
  return verb + "ROUTINE";
}

std::string TagOf(const ast::TriggerStatement& statement) {
  using Op = ast::TriggerStatement::Op;
  switch (statement.op) {
    case Op::kCreate:
      return "CREATE TRIGGER";
    case Op::kDrop:
      return "DROP TRIGGER";
    case Op::kRename:
      return "ALTER TRIGGER";
    case Op::kEnable:
      return "ALTER TABLE";
    case Op::kComment:
      break;
  }
  return "COMMENT";
}

Task<SqlResult<std::string>> Refuse(std::string tag) {
  co_return Unsupported(std::move(tag));
}

}  // namespace

// Rows of temporary tables are cleared by who keeps them.
void SchemaChanges::AddIndex(DescriptorId table, uint32_t index) {
  if (IsTemporary(table)) return;
  changed = true;
  private_indexes.insert({table, index});
  created.push_back(kv::keys::IndexSpan(table, index));
}

void SchemaChanges::DropIndex(DescriptorId table, uint32_t index) {
  if (IsTemporary(table)) return;
  changed = true;
  private_indexes.erase({table, index});
  dropped.push_back(kv::keys::IndexSpan(table, index));
}

bool IsSchemaStatement(Kind kind) {
  return kind == Kind::kTruncate || (kind >= Kind::kCreateTable && kind <= Kind::kRefresh);
}

namespace {

// Functions, triggers, collations and upkeep.
std::string TagOfCode(const ast::Statement& statement) {
  switch (statement.kind) {
    case Kind::kCreateRoutine: {
      const auto& create = ast::As<ast::CreateRoutineStatement>(statement);
      if (create.aggregate) return "CREATE AGGREGATE";
      return create.procedure ? "CREATE PROCEDURE" : "CREATE FUNCTION";
    }
    case Kind::kCreateExtension:
      return "CREATE EXTENSION";
    case Kind::kCreateCollation:
      return "CREATE COLLATION";
    case Kind::kDefinition:
      return TagOf(ast::As<ast::DefinitionStatement>(statement));
    case Kind::kRoutine:
      return TagOf(ast::As<ast::RoutineStatement>(statement));
    case Kind::kTrigger:
      return TagOf(ast::As<ast::TriggerStatement>(statement));
    case Kind::kPublication:
      return TagByOp(ast::As<ast::PublicationStatement>(statement), "PUBLICATION");
    case Kind::kSubscription:
      return TagByOp(ast::As<ast::SubscriptionStatement>(statement), "SUBSCRIPTION");
    case Kind::kReindex:
      return "REINDEX";
    case Kind::kCheck:
      return "CHECK";
    default:
      return "this statement";
  }
}

}  // namespace

std::string SchemaStatementTag(const ast::Statement& statement) {
  switch (statement.kind) {
    case Kind::kTruncate:
      return "TRUNCATE TABLE";
    case Kind::kCreateTable:
      return "CREATE TABLE";
    case Kind::kCreateTableAs:
      return ast::As<ast::CreateTableAsStatement>(statement).materialized_view
                 ? "CREATE MATERIALIZED VIEW"
                 : "CREATE TABLE AS";
    case Kind::kCreateDomain:
      return "CREATE DOMAIN";
    case Kind::kRefresh:
      return "REFRESH MATERIALIZED VIEW";
    case Kind::kCreateIndex:
      return "CREATE INDEX";
    case Kind::kCreateView:
      return "CREATE VIEW";
    case Kind::kCreateSequence:
      return "CREATE SEQUENCE";
    case Kind::kCreateSchema:
      return "CREATE SCHEMA";
    case Kind::kCreateDatabase:
      return ast::As<ast::CreateDatabaseStatement>(statement).alters ? "ALTER DATABASE"
                                                                     : "CREATE DATABASE";
    case Kind::kCreateEnum:
    case Kind::kCreateRange:
    case Kind::kCreateComposite:
      return "CREATE TYPE";
    case Kind::kCreateRole:
      return "CREATE ROLE";
    case Kind::kAlterTable:
      return "ALTER " + std::string(NameOf(ast::As<ast::AlterTableStatement>(statement).object));
    case Kind::kAlterSequence:
      return "ALTER SEQUENCE";
    case Kind::kAlterEnum:
      return "ALTER TYPE";
    case Kind::kAlterRole:
      return "ALTER ROLE";
    case Kind::kRename: {
      const auto& rename = ast::As<ast::RenameStatement>(statement);
      const bool part = rename.object == ast::ObjectType::kColumn ||
                        rename.object == ast::ObjectType::kConstraint;
      return "ALTER " + std::string(NameOf(part ? rename.relation : rename.object));
    }
    case Kind::kAlterOwner:
      return "ALTER " + std::string(NameOf(ast::As<ast::AlterOwnerStatement>(statement).object));
    case Kind::kSetSchema:
      return "ALTER " + std::string(NameOf(ast::As<ast::SetSchemaStatement>(statement).object));
    case Kind::kDrop:
      return "DROP " + std::string(NameOf(ast::As<ast::DropStatement>(statement).object));
    case Kind::kDropDatabase:
      return "DROP DATABASE";
    case Kind::kDropRole:
      return "DROP ROLE";
    case Kind::kGrant:
      return TagOf(ast::As<ast::GrantStatement>(statement));
    case Kind::kDefaultPrivileges:
      return "ALTER DEFAULT PRIVILEGES";
    case Kind::kOwned:
      return ast::As<ast::OwnedStatement>(statement).to.empty() ? "DROP OWNED" : "REASSIGN OWNED";
    case Kind::kPolicy:
      return TagByOp(ast::As<ast::PolicyStatement>(statement), "POLICY");
    case Kind::kComment:
      return "COMMENT";
    default:
      return TagOfCode(statement);
  }
}

namespace {

Task<SqlResult<std::string>> RunAlter(const ast::AlterTableStatement* alter,
                                      SchemaContext* context) {
  if (alter->object == ast::ObjectType::kDomain) return AlterDomain(alter, context);
  if (alter->object == ast::ObjectType::kType) return AlterComposite(alter, context);
  return AlterTable(alter, context);
}

Task<SqlResult<std::string>> RunRename(const ast::RenameStatement* rename, SchemaContext* context) {
  const bool field =
      rename->object == ast::ObjectType::kColumn && rename->relation == ast::ObjectType::kType;
  return field ? RenameField(rename, context) : RenamePart(rename, context);
}

// Statements about functions, triggers, databases and upkeep, and about who may do what.
Task<SqlResult<std::string>> RunAccess(const ast::Statement* statement, SchemaContext* context) {
  switch (statement->kind) {
    case Kind::kCreateRoutine:
      return CreateRoutine(&ast::As<ast::CreateRoutineStatement>(*statement), context);
    case Kind::kDefinition:
      return RunDefinition(&ast::As<ast::DefinitionStatement>(*statement), context);
    case Kind::kRoutine:
      return RunRoutine(&ast::As<ast::RoutineStatement>(*statement), context);
    case Kind::kTrigger:
      return RunTrigger(&ast::As<ast::TriggerStatement>(*statement), context);
    case Kind::kCreateDatabase:
      return CreateDatabase(&ast::As<ast::CreateDatabaseStatement>(*statement), context);
    case Kind::kCreateRole:
      return CreateRole(&ast::As<ast::CreateRoleStatement>(*statement), context);
    case Kind::kAlterRole:
      return AlterRole(&ast::As<ast::AlterRoleStatement>(*statement), context);
    case Kind::kGrant: {
      const auto* grant = &ast::As<ast::GrantStatement>(*statement);
      return grant->object.has_value() ? Grant(grant, context) : GrantRoles(grant, context);
    }
    case Kind::kDefaultPrivileges:
      return ChangeDefaults(&ast::As<ast::DefaultPrivilegesStatement>(*statement), context);
    case Kind::kOwned:
      return RunOwned(&ast::As<ast::OwnedStatement>(*statement), context);
    case Kind::kPolicy:
      return RunPolicy(&ast::As<ast::PolicyStatement>(*statement), context);
    case Kind::kPublication:
      return RunPublication(&ast::As<ast::PublicationStatement>(*statement), context);
    case Kind::kReindex:
      return Reindex(&ast::As<ast::ReindexStatement>(*statement), context);
    case Kind::kCheck:
      return CheckTables(&ast::As<ast::CheckStatement>(*statement), context);
    default:
      return Refuse(SchemaStatementTag(*statement));
  }
}

Task<SqlResult<std::string>> RunByKind(const ast::Statement* statement, SchemaContext* context) {
  switch (statement->kind) {
    case Kind::kTruncate:
      return Truncate(&ast::As<ast::TruncateStatement>(*statement), context);
    case Kind::kCreateTable:
      return CreateTable(&ast::As<ast::CreateTableStatement>(*statement), context);
    case Kind::kCreateSequence:
      return CreateSequence(&ast::As<ast::CreateSequenceStatement>(*statement), context);
    case Kind::kAlterSequence:
      return AlterSequence(&ast::As<ast::AlterSequenceStatement>(*statement), context);
    case Kind::kCreateExtension:
      return CreateExtension(&ast::As<ast::CreateExtensionStatement>(*statement), context);
    case Kind::kCreateCollation:
      return CreateCollation(&ast::As<ast::CreateCollationStatement>(*statement), context);
    case Kind::kCreateIndex:
      return CreateIndex(&ast::As<ast::CreateIndexStatement>(*statement), context);
    case Kind::kAlterTable:
      return RunAlter(&ast::As<ast::AlterTableStatement>(*statement), context);
    case Kind::kCreateComposite:
      return CreateComposite(&ast::As<ast::CreateCompositeStatement>(*statement), context);
    case Kind::kCreateEnum:
      return CreateEnum(&ast::As<ast::CreateEnumStatement>(*statement), context);
    case Kind::kCreateRange:
      return CreateRange(&ast::As<ast::CreateRangeStatement>(*statement), context);
    case Kind::kAlterEnum:
      return AlterEnum(&ast::As<ast::AlterEnumStatement>(*statement), context);
    case Kind::kCreateDomain:
      return CreateDomain(&ast::As<ast::CreateDomainStatement>(*statement), context);
    case Kind::kRename:
      return RunRename(&ast::As<ast::RenameStatement>(*statement), context);
    case Kind::kCreateSchema:
      return CreateSchema(&ast::As<ast::CreateSchemaStatement>(*statement), context);
    case Kind::kCreateView:
      return CreateView(&ast::As<ast::CreateViewStatement>(*statement), context);
    case Kind::kCreateTableAs:
      return CreateTableAs(&ast::As<ast::CreateTableAsStatement>(*statement), context);
    case Kind::kRefresh:
      return Refresh(&ast::As<ast::RefreshStatement>(*statement), context);
    default:
      return RunAccess(statement, context);
  }
}

Task<SqlResult<std::string>> RunHandler(const ast::Statement* statement, SchemaContext* context) {
  const std::optional<ObjectCommand> command = ObjectCommandOf(*statement);
  if (!command.has_value()) co_return co_await RunByKind(statement, context);
  CO_RETURN_IF_ERROR(co_await RunObjectCommand(&*command, context));
  co_return SchemaStatementTag(*statement);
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

// Whether it may call ChangeRoles, other than with RolesChange::kAddsToPlace. The privileges on
// databases are stored with roles.
static bool MayChangeRoles(const ast::Statement& statement) {
  const auto is_stored_with_roles = [](ast::ObjectType object) {
    return object == ast::ObjectType::kDatabase || object == ast::ObjectType::kRole;
  };
  switch (statement.kind) {
    case Kind::kDrop:
      return is_stored_with_roles(ast::As<ast::DropStatement>(statement).object);
    case Kind::kRename:
      return is_stored_with_roles(ast::As<ast::RenameStatement>(statement).object);
    case Kind::kAlterOwner:
      return is_stored_with_roles(ast::As<ast::AlterOwnerStatement>(statement).object);
    case Kind::kGrant:
      return !ast::As<ast::GrantStatement>(statement).object.has_value();
    case Kind::kCreateRole:
    case Kind::kAlterRole:
    case Kind::kDropRole:
    case Kind::kOwned:
    case Kind::kCreateDatabase:
    case Kind::kDropDatabase:
      return true;
    default:
      return false;
  }
}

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
  context->locking = LockingOf(*statement, *context);
  const bool in_step = OnlyValidates(*statement) && context->alone && context->last &&
                       context->locking != TableLocking::kOnline &&
                       context->txn->buffered_bytes() == 0;
  if (MayChangeRoles(*statement)) CO_RETURN_IF_ERROR(co_await DependOnAllRoles(context->txn));
  CO_RETURN_IF_ERROR(co_await CheckRequiredPrivileges(statement, context));
  Task<SqlResult<std::string>> work =
      in_step ? RunValidation(&ast::As<ast::AlterTableStatement>(*statement), context)
              : RunHandler(statement, context);
  CO_ASSIGN_OR_RETURN(std::string tag, co_await work);
  if (!MayChangeRoles(*statement) && context->txn->HasBufferedWriteIn(CatalogSpan())) {
    CO_RETURN_IF_ERROR(co_await DependOnUsedRoles(context));
  }
  CO_RETURN_IF_ERROR(co_await CheckRowTypes(context));
  CO_RETURN_IF_ERROR(co_await MarkStreamedTables(context));
  CO_RETURN_IF_ERROR(co_await LockChangedTables(context));
  if (context->format >= ClusterFormat::kPlacement) co_return tag;
  for (const auto& [id, relation] : context->relations) {
    const Descriptor descriptor =
        std::visit([](const auto& one) { return Descriptor(*one); }, relation);
    CO_RETURN_IF_ERROR(CheckFormat(descriptor, *context));
  }
  co_return tag;
}

}  // namespace steno::sql
