// DROP, ALTER, GRANT, REVOKE and COMMENT of functions.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

using Op = ast::RoutineStatement::Op;

std::string_view WordFor(ast::RoutineKind kind) {
  switch (kind) {
    case ast::RoutineKind::kFunction:
      return "function";
    case ast::RoutineKind::kProcedure:
      return "procedure";
    case ast::RoutineKind::kAggregate:
      return "aggregate";
    case ast::RoutineKind::kRoutine:
      break;
  }
  return "routine";
}

// FUNCTION also means an aggregate, except in DROP and for options.
bool IsMeant(ObjectCommand::Verb verb, ast::RoutineKind keyword, const Routine& routine) {
  using Kind = ast::RoutineKind;
  if (!routine.aggregate.has_value()) {
    return keyword == Kind::kRoutine ||
           keyword == (routine.procedure ? Kind::kProcedure : Kind::kFunction);
  }
  if (verb == ObjectCommand::Verb::kAlter || keyword == Kind::kProcedure) return false;
  return keyword != Kind::kFunction || verb != ObjectCommand::Verb::kDrop;
}

// Whether these are the types of the function's arguments.
SqlResult<bool> HasArguments(const Routine& routine, const std::vector<ast::TypeName>& names,
                             SchemaContext* context) {
  std::vector<const Routine::Parameter*> inputs;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInput(routine, parameter)) inputs.push_back(&parameter);
  }
  if (inputs.size() != names.size()) return false;
  for (size_t i = 0; i < names.size(); ++i) {
    TypePtr domain;
    const SqlResult<Type> type = BindType(names[i], context->view, &domain, RowTypes::kInArrays);
    if (type.has_value()) {
      const DescriptorId own = domain == nullptr ? 0 : domain->id;
      if (Uncollated(type->id) != inputs[i]->type.id || own != inputs[i]->row_of) return false;
      continue;
    }
    if (IsNeedsLoading(type.error())) return type.error();
    const std::string& name = names[i].names.back();
    const std::string schema = names[i].names.size() > 1 ? names[i].names[0] : "";
    const SqlResult<Relation> relation = context->view->FindRelation("", schema, name);
    if (!relation.has_value() && IsNeedsLoading(relation.error())) return relation.error();
    if (!relation.has_value()) return type.error();
    if (IdOf(*relation) != inputs[i]->row_of) return false;
  }
  return true;
}

std::string TextOf(const ast::RoutineRef& ref) {
  std::string text = Dotted(ref.name) + "(";
  for (size_t i = 0; ref.arguments.has_value() && i < ref.arguments->size(); ++i) {
    const SqlResult<Type> type = BindType((*ref.arguments)[i], nullptr);
    text += (i > 0 ? "," : "") +
            (type.has_value() ? FormatType(type->id) : (*ref.arguments)[i].names.back());
  }
  return text + ")";
}

SqlError Missing(const ast::RoutineRef& ref, std::string_view word, bool skipped) {
  if (ref.arguments.has_value() || skipped) {
    return errors::Make(sqlstate::kUndefinedFunction,
                        fmt::format("{} {} does not exist", word, TextOf(ref)));
  }
  return errors::Make(sqlstate::kUndefinedFunction,
                      fmt::format("could not find a {} named \"{}\"", word, Dotted(ref.name)));
}

}  // namespace

std::string SignatureOf(const RoutineDescriptor& all, const Routine& routine) {
  switch (RoutineClassOf(all)) {
    case RoutineClass::kFunction:
      return SignatureOf(QuoteIdentifier(RoutineName(all)), InputTypes(routine), ",");
    case RoutineClass::kOperator:
      return std::string(RoutineName(all)) + OperandsText(routine);
    case RoutineClass::kCast:
      return fmt::format("from {} to {}", FormatType(DeclaredTypes(routine)[0]),
                         FormatType(DeclaredTypes(routine)[1]));
    default:
      return QuoteIdentifier(RoutineName(all));
  }
}

CatalogObject ObjectOfRoutine(const RoutineDescriptor& all, const Routine& routine) {
  const std::string name(RoutineName(all));
  return {.address = {ObjectKind::kRoutine, all.id, routine.oid},
          .name = name,
          .owner = routine.owner,
          .owned_as = fmt::format(
              "{} {}", routine.procedure ? "procedure" : NounOf(RoutineClassOf(all)), name),
          .schema = all.schema_id};
}

std::string DescribeRoutine(const RoutineDescriptor& all, const Routine& routine,
                            const std::string& prefix) {
  return fmt::format("{} {}{}", NounOf(RoutineClassOf(all)), prefix, SignatureOf(all, routine));
}

std::string ShownName(const Relation& relation) {
  if (const RoutinePtr all = AsRoutine(relation)) return SignatureOf(*all, all->routines[0]);
  return QuoteIdentifier(NameInKey(NameOf(relation)));
}

Task<SqlResult<std::string>> PrefixOf(DescriptorId schema, SchemaContext* context) {
  const std::vector<std::string>& path = context->scope.search_path;
  if (schema == kPublicSchemaId && std::ranges::count(path, "public") > 0) co_return std::string();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, schema, /*lock=*/false));
  // None: it is that of temporary relations.
  const auto* const found =
      descriptor.has_value() ? std::get_if<SchemaDescriptor>(&*descriptor) : nullptr;
  const bool visible = found == nullptr || std::ranges::count(path, found->name) > 0;
  co_return visible ? std::string() : QuoteIdentifier(found->name) + ".";
}

Task<SqlResult<std::optional<FoundRoutine>>> FindRoutine(const ast::RoutineRef* ref,
                                                         SchemaContext* context) {
  if (IsSystemSchema(ref->name.schema)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied: \"{}\" is a system catalog", ref->name.name));
  }
  ast::QualifiedName key = ref->name;
  key.name = RoutineKey(ref->name.name);
  CO_ASSIGN_OR_RETURN(const auto entry, co_await FindRelation(key, context));
  if (!entry.has_value()) co_return std::optional<FoundRoutine>();
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry->entry.id, context));
  const RoutinePtr all = AsRoutine(relation);
  if (!ref->arguments.has_value()) {
    if (all->routines.size() > 1) {
      co_return errors::Make(sqlstate::kAmbiguousFunction,
                             fmt::format("function name \"{}\" is not unique", Dotted(ref->name)))
          .WithHint("Specify the argument list to select the function unambiguously.");
    }
    co_return std::optional(FoundRoutine{all, all->routines[0].oid});
  }
  std::optional<FoundRoutine> found;
  std::function<SqlStatus()> look = [&]() -> SqlStatus {
    found.reset();
    for (const Routine& routine : all->routines) {
      ASSIGN_OR_RETURN(const bool meant, HasArguments(routine, *ref->arguments, context));
      if (meant) found = FoundRoutine{all, routine.oid};
    }
    return {};
  };
  SqlStatus looked = co_await BindNames(std::move(look), context);
  CO_RETURN_IF_ERROR(looked);
  co_return found;
}

Task<SqlStatus> RemoveRoutine(FoundRoutine found, SchemaContext* context) {
  kv::Txn* const txn = context->txn;
  RoutineDescriptor left = *found.all;
  std::erase_if(left.routines, [&](const Routine& r) { return r.oid == found.oid; });
  PutComment(txn, {left.id, CommentedObject::Part::kRoutine, found.oid}, std::nullopt);
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(txn, left.id));
  if (access.columns.erase(found.oid) > 0) PutRelationAccess(txn, left.id, access);
  if (!left.routines.empty()) {
    PutChanged(std::make_shared<const RoutineDescriptor>(std::move(left)), context);
    co_return SqlStatus();
  }
  context->changes->changed = true;
  DeleteNamespaceEntry(txn, left.schema_id, left.name);
  DeleteRelation(txn, found.all);
  context->relations.erase(left.id);
  co_return SqlStatus();
}

namespace {

// `alone`: the statement drops no other function.
Task<SqlStatus> DropRoutine(FoundRoutine found, bool alone, ast::DropBehavior behavior,
                            SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(found.all->schema_id, context));
  std::string name = DescribeRoutine(*found.all, found.routine(), prefix);
  SqlStatus left =
      co_await DropUsersOf(found.all->id, found.oid, std::move(name), alone, behavior, context);
  CO_RETURN_IF_ERROR(left);
  // Another function of the name may have gone with it.
  CO_ASSIGN_OR_RETURN(const Relation now, co_await LockRelation(found.all->id, context));
  co_return co_await RemoveRoutine({AsRoutine(now), found.oid}, context);
}

Task<SqlStatus> MoveToSchema(FoundRoutine found, DescriptorId schema, std::string name,
                             SchemaContext* context) {
  const RoutineClass of = RoutineClassOf(*found.all);
  const std::string key = DefinitionKey(of, name);
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, schema, key, /*lock=*/true));
  if (entry.has_value() && IsSearchClass(of)) co_return errors::DuplicateObject(NounOf(of), name);
  const Routine& moved = found.routine();
  if (!entry.has_value() && found.all->routines.size() == 1) {
    // All of them move, and keep their number.
    DeleteNamespaceEntry(context->txn, found.all->schema_id, found.all->name);
    PutNamespaceEntry(context->txn, schema, key,
                      {NamespaceEntry::Kind::kRoutine, found.all->id, 0});
    RoutineDescriptor all = *found.all;
    all.schema_id = schema;
    all.name = key;
    PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
    co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(const auto users, co_await DependentsOf(context->txn, found.all->id));
  const bool used = std::ranges::any_of(
      users, [&](const DependencyEntry& entry) { return entry.object_part == found.oid; });
  if (used) {
    co_return errors::FeatureNotSupported(
        "a function that others need cannot leave those of its name, or come to some");
  }
  RoutineDescriptor all;
  if (entry.has_value()) {
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry->id, context));
    all = *AsRoutine(relation);
  } else {
    all.schema_id = schema;
    all.database_id = found.all->database_id;
    all.name = key;
    all.owner = moved.owner;
    CO_ASSIGN_OR_RETURN(all.id, co_await AllocateDescriptorIds(context->db, 1));
    PutNamespaceEntry(context->txn, schema, key, {NamespaceEntry::Kind::kRoutine, all.id, 0});
  }
  for (const Routine& other : all.routines) {
    if (InputTypes(other) != InputTypes(moved)) continue;
    co_return errors::Make("42723", DescribeRoutine(all, other) + " already exists in schema");
  }
  CO_ASSIGN_OR_RETURN(const RelationAccess before,
                      co_await ReadRelationAccess(context->txn, found.all->id));
  CO_ASSIGN_OR_RETURN(const auto comments, co_await ReadComments(context->txn, found.all->id));
  SqlStatus removed = co_await RemoveRoutine(found, context);
  CO_RETURN_IF_ERROR(removed);
  all.routines.push_back(moved);
  const auto acl = before.columns.find(moved.oid);
  if (acl != before.columns.end()) {
    CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, all.id));
    access.columns[moved.oid] = acl->second;
    PutRelationAccess(context->txn, all.id, access);
  }
  CommentedObject about{found.all->id, CommentedObject::Part::kRoutine, moved.oid};
  const auto comment = comments.find(about);
  if (comment != comments.end()) {
    about.object = all.id;
    PutComment(context->txn, about, comment->second);
  }
  PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

Task<ResolvedObject> ResolveRoutine(const ObjectCommand* command, const ObjectRef* ref,
                                    SchemaContext* context) {
  const std::string_view word = WordFor(ref->routine_kind);
  CO_ASSIGN_OR_RETURN(const auto found, co_await FindRoutine(ref->routine, context));
  if (!found.has_value())
    co_return SkipMissing(Missing(*ref->routine, word, command->if_exists), *command, context);
  const Routine& routine = found->routine();
  if (IsMeant(command->verb, ref->routine_kind, routine))
    co_return std::optional(ObjectOfRoutine(*found->all, routine));
  if (word == "function" && routine.aggregate.has_value()) {
    co_return errors::Make(
        sqlstate::kWrongObjectType,
        fmt::format("\"{}\" is an aggregate function", RoutineName(*found->all)));
  }
  co_return errors::Make(sqlstate::kWrongObjectType,
                         fmt::format("{} is not {} {}", SignatureOf(*found->all, routine),
                                     word[0] == 'a' ? "an" : "a", word));
}

Task<SqlResult<FoundRoutine>> LockRoutine(ObjectAddress address, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(address.id, context));
  co_return FoundRoutine{AsRoutine(relation), address.part};
}

Task<SqlResult<CatalogObjects>> ListRoutines(ObjectKind, const CatalogSnapshot* catalog,
                                             SchemaContext* context) {
  CatalogObjects objects;
  for (const RoutinePtr& all : catalog->routines) {
    if (all->database_id != context->scope.database_id) continue;
    for (const Routine& routine : all->routines) objects.push_back(ObjectOfRoutine(*all, routine));
  }
  co_return objects;
}

Task<SqlStatus> DropRoutines(const ObjectCommand* command, CatalogObjects objects,
                             SchemaContext* context) {
  for (const CatalogObject& object : objects) {
    // It may have gone with an object that was dropped before it.
    CO_ASSIGN_OR_RETURN(const auto now, co_await LockIfThere(object.address.id, context));
    FoundRoutine found{now.has_value() ? AsRoutine(*now) : nullptr, object.address.part};
    if (found.all == nullptr || found.all->Find(found.oid) == nullptr) continue;
    CO_RETURN_IF_ERROR(co_await DropRoutine(std::move(found), command->objects.size() == 1,
                                            command->behavior, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RenameRoutine(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(FoundRoutine found, co_await LockRoutine(object.address, context));
  co_return co_await MoveToSchema(std::move(found), object.schema, std::move(name), context);
}

Task<SqlStatus> MoveRoutine(CatalogObject object, std::string schema, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(FoundRoutine found, co_await LockRoutine(object.address, context));
  ast::QualifiedName there;
  there.schema = std::move(schema);
  there.name = object.name;
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await SchemaToCreateIn(there, context));
  if (id == object.schema) co_return SqlStatus();
  co_return co_await MoveToSchema(std::move(found), id, object.name, context);
}

Task<SqlStatus> SetRoutineOwner(CatalogObject object, DescriptorId owner, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const FoundRoutine found, co_await LockRoutine(object.address, context));
  RoutineDescriptor all = *found.all;
  Routine& routine = *std::ranges::find(all.routines, found.oid, &Routine::oid);
  if (routine.owner == owner) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, all.id));
  const auto acl = access.columns.find(found.oid);
  if (acl != access.columns.end()) {
    acl->second = WithOwner(acl->second, routine.owner, owner);
    PutRelationAccess(context->txn, all.id, access);
  }
  if (all.owner == routine.owner) all.owner = owner;
  routine.owner = owner;
  PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

Task<SqlStatus> SetRoutineOptions(const ast::RoutineStatement* alter, FoundRoutine found,
                                  SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await CheckMaySetOptions(&alter->options, context));
  RoutineDescriptor all = *found.all;
  const auto routine = std::ranges::find(all.routines, found.oid, &Routine::oid);
  for (const ast::Option& option : alter->options) {
    CO_RETURN_IF_ERROR(SetRoutineOption(option, &*routine, *context));
  }
  PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

}  // namespace

ObjectOperations RoutineOperations() {
  return {.noun = "function",
          .resolve = ResolveRoutine,
          .drop = DropRoutines,
          .rename = RenameRoutine,
          .set_schema = MoveRoutine,
          .set_owner = SetRoutineOwner,
          .list = ListRoutines,
          .comment = CommentedObject::Part::kRoutine};
}

// `error` is why no user-defined function of that name was found.
static bool MeansBuiltinFunction(const ast::QualifiedName& name, const SqlError& error) {
  const auto functions = FindFunctions(name.name);
  if (functions.empty()) return false;
  const bool may_be_there = name.schema.empty() || name.schema == "public" ||
                            functions[0]->of_extension || name.name == "gen_random_uuid";
  return IsSystemSchema(name.schema) ||
         (error.sqlstate == sqlstate::kUndefinedFunction && may_be_there);
}

Task<SqlResult<std::string>> RunRoutine(const ast::RoutineStatement* statement,
                                        SchemaContext* context) {
  const bool alters = statement->op == Op::kAlter;
  // GRANT and REVOKE take FUNCTION for an aggregate, as OWNER TO does.
  const ObjectCommand command{alters ? ObjectCommand::Verb::kAlter
                                     : ObjectCommand::Verb::kSetOwner};
  for (const ast::RoutineRef& routine : statement->routines) {
    const ObjectRef ref{ObjectKind::kRoutine, routine.name, {}, &routine, statement->object};
    ResolvedObject resolved = co_await ResolveRoutine(&command, &ref, context);
    if (!alters && !resolved.has_value() && MeansBuiltinFunction(routine.name, resolved.error())) {
      co_return Unsupported("changing the privileges on built-in function " + routine.name.name);
    }
    CO_ASSIGN_OR_RETURN(const auto object, std::move(resolved));
    if (!object.has_value()) continue;
    CO_ASSIGN_OR_RETURN(const FoundRoutine found, co_await LockRoutine(object->address, context));
    Task<SqlStatus> change =
        alters ? SetRoutineOptions(statement, found, context) : GrantOn(statement, found, context);
    CO_RETURN_IF_ERROR(co_await change);
  }
  co_return SchemaStatementTag(*statement);
}

}  // namespace steno::sql
