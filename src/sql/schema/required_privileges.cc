#include "sql/schema/required_privileges.h"

#include <algorithm>
#include <variant>

#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/table/sequence.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {
namespace need {

// Ownership of the relation or type, or else `enough` if that is not zero.
struct OnRelation {
  ast::QualifiedName name;
  Privileges enough = 0;
};
struct OwnerOfObject {
  ObjectRef object;
};
// CREATE on the schema that the name goes into, or TEMPORARY on the database.
struct CreateInSchema {
  ast::QualifiedName name;
};
// CREATE on the schema of the relation.
struct CreateBeside {
  ast::QualifiedName relation;
};
struct CreateInDatabase {};
struct ToCreateExtension {
  std::string name;
};
struct Attribute {
  bool RoleDescriptor::* attribute;
  const char* action;  // completes "permission denied to"
};
// The privilege depends on the roles or objects that the statement finds, so it checks each: GRANT
// needs a grant option on an object, for example.
struct ForEachObject {};

}  // namespace need

using Requirement = std::variant<need::OnRelation, need::OwnerOfObject, need::CreateInSchema,
                                 need::CreateBeside, need::CreateInDatabase,
                                 need::ToCreateExtension, need::Attribute, need::ForEachObject>;
using Requirements = std::vector<Requirement>;

template <typename Statement>
Requirements CreatesInSchema(const ast::Statement& statement) {
  return {need::CreateInSchema{ast::As<Statement>(statement).name}};
}

template <typename Statement>
Requirements OwnsRelation(const ast::Statement& statement) {
  return {need::OnRelation{ast::As<Statement>(statement).name}};
}

Requirements RequiredBy(const ast::TruncateStatement& truncate) {
  Requirements all;
  for (const auto& target : truncate.tables) {
    all.emplace_back(need::OnRelation{target.name, privilege::kTruncate});
  }
  return all;
}

// Whether the action creates an index or a sequence.
bool CreatesRelation(const ast::AlterTableAction& action) {
  using Action = ast::AlterTableAction::Type;
  const auto creates = [](const ast::Constraint& constraint) {
    using enum ast::Constraint::Type;
    return constraint.using_index.empty() &&
           (constraint.type == kPrimaryKey || constraint.type == kUnique ||
            constraint.type == kExclude || constraint.type == kIdentity);
  };
  if (action.type == Action::kAddConstraint) return creates(action.constraint);
  if (action.type != Action::kAddColumn) return action.type == Action::kAddIdentity;
  return SerialType(action.column.type).has_value() ||
         std::ranges::any_of(action.column.constraints, creates);
}

Requirements RequiredBy(const ast::AlterTableStatement& alter) {
  Requirements all = {need::OnRelation{alter.name}};
  if (std::ranges::any_of(alter.actions, CreatesRelation)) {
    all.emplace_back(need::CreateBeside{alter.name});
  }
  return all;
}

Requirements RequiredBy(const ast::CreateIndexStatement& create) {
  return {need::OnRelation{create.table}, need::CreateBeside{create.table}};
}

Requirements RequiredBy(const ast::RoutineStatement& s) {
  if (s.op != ast::RoutineStatement::Op::kAlter) return {need::ForEachObject{}};
  const ast::RoutineRef& routine = s.routines[0];
  return {need::OwnerOfObject{{ObjectKind::kRoutine, routine.name, {}, &routine, s.object}}};
}

Requirements RequiredBy(const ast::TriggerStatement& s) {
  const bool creates = s.op == ast::TriggerStatement::Op::kCreate;
  return {need::OnRelation{s.table, creates ? privilege::kTrigger : Privileges{0}}};
}

Requirements RequiredBy(const ast::PublicationStatement& s) {
  if (s.op == ast::PublicationStatement::Op::kCreate) return {need::CreateInDatabase{}};
  ObjectRef publication{ObjectKind::kPublication};
  publication.name.name = s.names[0];
  return {need::OwnerOfObject{std::move(publication)}};
}

Requirements RequiredBy(const ast::CreateDatabaseStatement& s) {
  if (!s.alters) return {need::Attribute{&RoleDescriptor::creates_databases, "create database"}};
  ObjectRef database{ObjectKind::kDatabase};
  database.name.name = s.name;
  return {need::OwnerOfObject{std::move(database)}};
}

// Returns nothing for a statement that has no declaration.
Requirements RequirementsOf(const ast::Statement& s) {
  using Written = ast::StatementKind;
  if (s.kind == Written::kDropRole) {
    return {need::Attribute{&RoleDescriptor::creates_roles, "drop role"}};
  }
  // RunObjectCommand checks ownership when it has locked each object.
  if (ObjectCommandOf(s).has_value()) return {need::ForEachObject{}};
  switch (s.kind) {
    case Written::kCreateTable:
      return CreatesInSchema<ast::CreateTableStatement>(s);
    case Written::kCreateTableAs:
      return CreatesInSchema<ast::CreateTableAsStatement>(s);
    case Written::kCreateView:
      return CreatesInSchema<ast::CreateViewStatement>(s);
    case Written::kCreateSequence:
      return CreatesInSchema<ast::CreateSequenceStatement>(s);
    case Written::kCreateCollation:
      return CreatesInSchema<ast::CreateCollationStatement>(s);
    case Written::kCreateRange:
      return CreatesInSchema<ast::CreateRangeStatement>(s);
    case Written::kCreateEnum:
      return CreatesInSchema<ast::CreateEnumStatement>(s);
    case Written::kCreateComposite:
      return CreatesInSchema<ast::CreateCompositeStatement>(s);
    case Written::kCreateDomain:
      return CreatesInSchema<ast::CreateDomainStatement>(s);
    case Written::kCreateRoutine:
      return CreatesInSchema<ast::CreateRoutineStatement>(s);
    case Written::kCreateSchema:
      return {need::CreateInDatabase{}};
    case Written::kCreateExtension:
      return {need::ToCreateExtension{ast::As<ast::CreateExtensionStatement>(s).name}};
    case Written::kCreateDatabase:
      return RequiredBy(ast::As<ast::CreateDatabaseStatement>(s));
    case Written::kCreateRole:
      return {need::Attribute{&RoleDescriptor::creates_roles, "create role"}};
    case Written::kCreateIndex:
      return RequiredBy(ast::As<ast::CreateIndexStatement>(s));
    case Written::kPolicy:
      return {need::OnRelation{ast::As<ast::PolicyStatement>(s).table}};
    case Written::kAlterTable:
      return RequiredBy(ast::As<ast::AlterTableStatement>(s));
    case Written::kAlterSequence:
      return OwnsRelation<ast::AlterSequenceStatement>(s);
    case Written::kAlterEnum:
      return OwnsRelation<ast::AlterEnumStatement>(s);
    case Written::kRename:
      return OwnsRelation<ast::RenameStatement>(s);
    case Written::kRefresh:
      return OwnsRelation<ast::RefreshStatement>(s);
    case Written::kTruncate:
      return RequiredBy(ast::As<ast::TruncateStatement>(s));
    case Written::kRoutine:
      return RequiredBy(ast::As<ast::RoutineStatement>(s));
    case Written::kTrigger:
      return RequiredBy(ast::As<ast::TriggerStatement>(s));
    case Written::kPublication:
      return RequiredBy(ast::As<ast::PublicationStatement>(s));
    case Written::kDefinition:
    case Written::kAlterRole:
    case Written::kGrant:
    case Written::kDefaultPrivileges:
    case Written::kOwned:
    case Written::kReindex:
    case Written::kCheck:
      return {need::ForEachObject{}};
    default:
      return {};
  }
}

// The statement itself reports a missing relation.
Task<SqlStatus> CheckRequirement(need::OnRelation on, SchemaContext* context) {
  // A statement that is alone may go on in transactions of its own, which a lock would block.
  const bool lock = !context->alone;
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRelation(on.name, context, lock));
  if (!found.has_value()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, found->entry.id, lock));
  const auto relation = descriptor.has_value() ? RelationOf(*descriptor) : std::nullopt;
  if (!relation.has_value()) co_return SqlStatus();
  if (found->entry.kind == NamespaceEntry::Kind::kIndex) {
    co_return co_await CheckOwns(*relation, "index " + on.name.name, context);
  }
  co_return co_await CheckMayChange(*relation, on.enough, context);
}

Task<SqlStatus> CheckRequirement(need::OwnerOfObject of, SchemaContext* context) {
  ObjectCommand alter;
  alter.objects.push_back(std::move(of.object));
  CO_RETURN_IF_ERROR(co_await ResolveAndCheck(&alter, context));
  co_return SqlStatus();
}

Task<SqlStatus> CheckRequirement(need::CreateInSchema create, SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await SchemaToCreateIn(std::move(create.name), context));
  co_return SqlStatus();
}

Task<SqlStatus> CheckRequirement(need::CreateBeside beside, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await FindRelation(std::move(beside.relation), context, /*lock=*/false));
  if (!found.has_value()) co_return SqlStatus();
  co_return co_await CheckMayCreateIn(found->schema_id, context->scope.user, context);
}

Task<SqlStatus> CheckRequirement(need::CreateInDatabase, SchemaContext* context) {
  return CheckMayCreateInDatabase(context);
}

Task<SqlStatus> CheckRequirement(need::ToCreateExtension create, SchemaContext* context) {
  return CheckMayCreateExtension(std::move(create.name), context);
}

Task<SqlStatus> CheckRequirement(need::Attribute has, SchemaContext* context) {
  return CheckAttribute(has.attribute, has.action, context);
}

Task<SqlStatus> CheckRequirement(need::ForEachObject, SchemaContext*) {
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> CheckRequiredPrivileges(const ast::Statement* statement, SchemaContext* context) {
  const Requirements requirements = RequirementsOf(*statement);
  if (requirements.empty()) co_return Unsupported(SchemaStatementTag(*statement));
  if (context->scope.user == kRootRoleId) co_return SqlStatus();
  for (const Requirement& requirement : requirements) {
    Task<SqlStatus> check = std::visit(
        [context](const auto& one) { return CheckRequirement(one, context); }, requirement);
    CO_RETURN_IF_ERROR(co_await check);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
