// DROP, RENAME, SET SCHEMA, OWNER TO and COMMENT, for all kinds of object.
#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/object_address.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Verb = ObjectCommand::Verb;

std::optional<ObjectKind> ObjectKindOf(ast::ObjectType type) {
  using Written = ast::ObjectType;
  constexpr std::pair<Written, ObjectKind> kKinds[] = {
      {Written::kTable, ObjectKind::kTable},
      {Written::kIndex, ObjectKind::kIndex},
      {Written::kView, ObjectKind::kView},
      {Written::kMaterializedView, ObjectKind::kMaterializedView},
      {Written::kSequence, ObjectKind::kSequence},
      {Written::kSchema, ObjectKind::kSchema},
      {Written::kDatabase, ObjectKind::kDatabase},
      {Written::kTablespace, ObjectKind::kTablespace},
      {Written::kType, ObjectKind::kType},
      {Written::kDomain, ObjectKind::kDomain},
      {Written::kColumn, ObjectKind::kColumn},
      {Written::kConstraint, ObjectKind::kConstraint},
      {Written::kRole, ObjectKind::kRole},
      {Written::kExtension, ObjectKind::kExtension},
      {Written::kCollation, ObjectKind::kCollation},
      {Written::kLargeObject, ObjectKind::kLargeObject},
      {Written::kPublication, ObjectKind::kPublication}};
  for (const auto& [written, kind] : kKinds) {
    if (written == type) return kind;
  }
  return std::nullopt;
}

std::optional<ObjectCommand> WithObjects(ObjectCommand command, ast::ObjectType type,
                                         const std::vector<ast::QualifiedName>& names,
                                         const std::string& part = {}) {
  const std::optional<ObjectKind> kind = ObjectKindOf(type);
  if (!kind.has_value()) return std::nullopt;
  for (const ast::QualifiedName& name : names) command.objects.push_back({*kind, name, part});
  return command;
}

ObjectCommand WithPlainNames(ObjectCommand command, ObjectKind kind, const ast::Names& names) {
  for (const std::string& name : names) {
    command.objects.push_back({kind});
    command.objects.back().name.name = name;
  }
  return command;
}

// Returns the verb of the operations that all these statements have.
template <typename Op>
std::optional<Verb> VerbOf(Op op) {
  if (op == Op::kDrop) return Verb::kDrop;
  if (op == Op::kRename) return Verb::kRename;
  return std::nullopt;
}

// For a RoutineStatement or a DefinitionStatement.
template <typename Statement>
std::optional<ObjectCommand> CommandWithoutObjects(const Statement& s) {
  std::optional<Verb> verb = VerbOf(s.op);
  if (s.op == Statement::Op::kOwner) verb = Verb::kSetOwner;
  if (s.op == Statement::Op::kSetSchema) verb = Verb::kSetSchema;
  if (s.op == Statement::Op::kComment) verb = Verb::kComment;
  if (!verb.has_value()) return std::nullopt;
  return ObjectCommand{*verb, {}, s.if_exists, s.text.value_or(s.to), s.behavior};
}

std::optional<ObjectCommand> CommandOf(const ast::RoutineStatement& s) {
  std::optional<ObjectCommand> command = CommandWithoutObjects(s);
  if (!command.has_value()) return command;
  for (const ast::RoutineRef& routine : s.routines) {
    command->objects.push_back({ObjectKind::kRoutine, routine.name, {}, &routine, s.object});
  }
  return command;
}

std::optional<ObjectCommand> CommandOf(const ast::DefinitionStatement& s) {
  std::optional<ObjectCommand> command = CommandWithoutObjects(s);
  if (!command.has_value()) return command;
  for (const ast::RoutineRef& ref : s.objects) {
    command->objects.push_back(
        {.kind = ObjectKind::kDefinition, .routine = &ref, .definition_kind = s.object});
  }
  return command;
}

std::optional<ObjectCommand> CommandOf(const ast::TriggerStatement& s) {
  const auto verb = s.op == ast::TriggerStatement::Op::kComment ? Verb::kComment : VerbOf(s.op);
  if (!verb.has_value()) return std::nullopt;
  const ObjectRef trigger{ObjectKind::kTrigger, s.table, s.name};
  return ObjectCommand{*verb, {trigger}, s.if_exists, s.text.value_or(s.new_name)};
}

std::optional<ObjectCommand> CommandOf(const ast::PolicyStatement& s) {
  const std::optional<Verb> verb = VerbOf(s.op);
  if (!verb.has_value()) return std::nullopt;
  const ObjectRef policy{ObjectKind::kPolicy, s.table, s.name};
  return ObjectCommand{*verb, {policy}, s.if_exists, s.new_name};
}

std::optional<ObjectCommand> CommandOf(const ast::PublicationStatement& s) {
  const auto verb = s.op == ast::PublicationStatement::Op::kOwner ? Verb::kSetOwner : VerbOf(s.op);
  if (!verb.has_value()) return std::nullopt;
  return WithPlainNames({*verb, {}, s.if_exists, s.to}, ObjectKind::kPublication, s.names);
}

std::optional<ObjectCommand> CommandOf(const ast::EventTriggerStatement& s) {
  using Op = ast::EventTriggerStatement::Op;
  std::optional<Verb> verb = VerbOf(s.op);
  if (s.op == Op::kOwner) verb = Verb::kSetOwner;
  if (s.op == Op::kComment) verb = Verb::kComment;
  if (!verb.has_value()) return std::nullopt;
  return WithPlainNames({*verb, {}, s.if_exists, s.text.value_or(s.to)}, ObjectKind::kEventTrigger,
                        s.names);
}

Task<SqlStatus> CheckOwnership(Verb verb, CatalogObject object, SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (verb == Verb::kDrop && object.schema != 0 && roles->OwnsPlace(user, object.schema)) {
    co_return SqlStatus();
  }
  co_return co_await CheckActsAs(object.owner, std::move(object.owned_as), context);
}

Task<SqlStatus> ApplyCommand(const ObjectCommand* command, CatalogObjects objects,
                             SchemaContext* context) {
  // ALTER TABLE may have found an index, so the object's kind counts and not the statement's.
  const CatalogObject object = objects[0];
  const ObjectOperations operations = OperationsOf(object.address.kind);
  const std::string& argument = command->argument;
  switch (command->verb) {
    case Verb::kDrop:
      if (operations.drop == nullptr) break;
      co_return co_await operations.drop(command, std::move(objects), context);
    case Verb::kRename:
      if (operations.rename == nullptr) break;
      // A new name can hide another object of the search path, just as a new object can.
      if (object.schema != 0 && object.address.kind != ObjectKind::kType &&
          object.address.kind != ObjectKind::kDomain) {
        CO_RETURN_IF_ERROR(co_await CheckMayCreateIn(object.schema, context->scope.user, context));
      }
      co_return co_await operations.rename(object, argument, context);
    case Verb::kSetSchema:
      if (operations.set_schema == nullptr) break;
      // An object's id decides whether it lives in a session, and a move keeps the id.
      if (IsTemporary(object.address.id) != (argument == kTemporarySchema)) {
        co_return errors::FeatureNotSupported(
            "cannot move objects into or out of temporary schemas");
      }
      co_return co_await operations.set_schema(object, argument, context);
    case Verb::kSetOwner: {
      if (operations.set_owner == nullptr) break;
      CO_ASSIGN_OR_RETURN(const DescriptorId owner,
                          co_await FindNewOwner(object, argument, context));
      co_return co_await operations.set_owner(object, owner, context);
    }
    case Verb::kComment:
      // Dumps comment on the extensions that they create, which keep their built-in comments.
      if (object.address.kind == ObjectKind::kExtension) co_return SqlStatus();
      if (!operations.comment.has_value()) break;
      PutComment(context->txn, {object.address.id, *operations.comment, object.address.part},
                 argument.empty() ? std::nullopt : std::optional(argument));
      co_return SqlStatus();
    case Verb::kAlter:
      break;
  }
  co_return Unsupported(fmt::format("this statement on {} \"{}\"", operations.noun, object.name));
}

}  // namespace

ObjectOperations OperationsOf(ObjectKind kind) {
  switch (kind) {
    case ObjectKind::kEventTrigger:
      return EventTriggerOperations();
    case ObjectKind::kPublication:
      return PublicationOperations();
    case ObjectKind::kTable:
      return RelationOperations("table");
    case ObjectKind::kMaterializedView:
      return RelationOperations("materialized view");
    case ObjectKind::kView:
      return RelationOperations("view");
    case ObjectKind::kSequence:
      return RelationOperations("sequence");
    case ObjectKind::kType:
    case ObjectKind::kDomain:
      return RelationOperations("type");
    case ObjectKind::kCollation:
      return RelationOperations("collation");
    case ObjectKind::kRoutine:
      return RoutineOperations();
    case ObjectKind::kDefinition:
      return DefinitionOperations();
    case ObjectKind::kLargeObject:
      return LargeObjectOperations();
    case ObjectKind::kSchema:
      return SchemaOperations();
    case ObjectKind::kDatabase:
      return DatabaseOperations();
    case ObjectKind::kTablespace:
      return TablespaceOperations();
    case ObjectKind::kSubscription:
      return SubscriptionOperations();
    case ObjectKind::kIndex:
      return IndexOperations();
    case ObjectKind::kColumn:
      return ColumnOperations();
    case ObjectKind::kConstraint:
      return ConstraintOperations();
    case ObjectKind::kTrigger:
      return TriggerOperations();
    case ObjectKind::kPolicy:
      return PolicyOperations();
    case ObjectKind::kRole:
      return RoleOperations();
    case ObjectKind::kExtension:
      break;
  }
  return ExtensionOperations();
}

ResolvedObject SkipMissing(SqlError missing, const ObjectCommand& command, SchemaContext* context) {
  RETURN_IF_ERROR(SkipOrFail(std::move(missing), command.if_exists, context));
  return std::optional<CatalogObject>();
}

std::optional<ObjectCommand> ObjectCommandOf(const ast::Statement& statement) {
  using Written = ast::StatementKind;
  switch (statement.kind) {
    case Written::kDrop: {
      const auto& s = ast::As<ast::DropStatement>(statement);
      return WithObjects({Verb::kDrop, {}, s.if_exists, {}, s.behavior}, s.object, s.names);
    }
    case Written::kDropDatabase: {
      const auto& s = ast::As<ast::DropDatabaseStatement>(statement);
      return WithPlainNames({.verb = Verb::kDrop, .if_exists = s.if_exists, .force = s.force},
                            ObjectKind::kDatabase, {s.name});
    }
    case Written::kDropRole: {
      const auto& s = ast::As<ast::DropRoleStatement>(statement);
      return WithPlainNames({Verb::kDrop, {}, s.if_exists}, ObjectKind::kRole, s.names);
    }
    case Written::kRename: {
      // Renaming a column or a constraint is an ALTER of its relation.
      const auto& s = ast::As<ast::RenameStatement>(statement);
      if (!s.sub_name.empty()) return std::nullopt;
      return WithObjects({Verb::kRename, {}, s.if_exists, s.new_name}, s.object, {s.name});
    }
    case Written::kSetSchema: {
      const auto& s = ast::As<ast::SetSchemaStatement>(statement);
      return WithObjects({Verb::kSetSchema, {}, s.if_exists, s.schema}, s.object, {s.name});
    }
    case Written::kAlterOwner: {
      const auto& s = ast::As<ast::AlterOwnerStatement>(statement);
      return WithObjects({Verb::kSetOwner, {}, false, s.owner}, s.object, {s.name});
    }
    case Written::kComment: {
      const auto& s = ast::As<ast::CommentStatement>(statement);
      return WithObjects({Verb::kComment, {}, false, s.text.value_or("")}, s.object, {s.name},
                         s.sub_name);
    }
    case Written::kRoutine:
      return CommandOf(ast::As<ast::RoutineStatement>(statement));
    case Written::kDefinition:
      return CommandOf(ast::As<ast::DefinitionStatement>(statement));
    case Written::kTrigger:
      return CommandOf(ast::As<ast::TriggerStatement>(statement));
    case Written::kEventTrigger:
      return CommandOf(ast::As<ast::EventTriggerStatement>(statement));
    case Written::kPolicy:
      return CommandOf(ast::As<ast::PolicyStatement>(statement));
    case Written::kPublication:
      return CommandOf(ast::As<ast::PublicationStatement>(statement));
    default:
      return std::nullopt;
  }
}

Task<SqlResult<CatalogObjects>> ResolveAndCheck(const ObjectCommand* command,
                                                SchemaContext* context) {
  CatalogObjects objects;
  for (const ObjectRef& ref : command->objects) {
    const ObjectOperations operations = OperationsOf(ref.kind);
    ResolvedObject found = co_await operations.resolve(command, &ref, context);
    if (!found.has_value() && found.error().sqlstate == sqlstate::kInvalidSchemaName) {
      found = SkipMissing(found.error(), *command, context);
    }
    CO_ASSIGN_OR_RETURN(const std::optional<CatalogObject> object, std::move(found));
    if (!object.has_value()) continue;
    Task<SqlStatus> check = operations.check != nullptr
                                ? operations.check(command, *object, context)
                                : CheckOwnership(command->verb, *object, context);
    CO_RETURN_IF_ERROR(co_await check);
    if (std::ranges::count(objects, object->address, &CatalogObject::address) == 0) {
      objects.push_back(*object);
    }
  }
  co_return objects;
}

Task<SqlStatus> RunObjectCommand(const ObjectCommand* command, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(CatalogObjects objects, co_await ResolveAndCheck(command, context));
  if (objects.empty()) co_return SqlStatus();
  for (const CatalogObject& object : objects) {
    CO_RETURN_IF_ERROR(co_await CheckNotOfCron(object, command->verb, context));
  }
  NoteObjects(objects, /*dropped=*/command->verb == Verb::kDrop, context);
  co_return co_await ApplyCommand(command, std::move(objects), context);
}

}  // namespace steno::sql
