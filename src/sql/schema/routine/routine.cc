// Resolves the routines of statements, and changes their options and privileges.
#include <fmt/format.h>

#include <algorithm>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/builtin_privileges.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/members.h"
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

std::string TextOf(const ast::RoutineRef& ref, const char* separator) {
  std::string text = Dotted(ref.name) + "(";
  for (size_t i = 0; ref.arguments.has_value() && i < ref.arguments->size(); ++i) {
    if (ref.IsOut(i)) continue;
    const SqlResult<Type> type = BindType((*ref.arguments)[i], nullptr);
    text += (text.ends_with('(') ? "" : separator) +
            (type.has_value() ? FormatType(type->id) : (*ref.arguments)[i].names.back());
  }
  return text + ")";
}

SqlError Missing(const ast::RoutineRef& ref, std::string_view word, bool skipped) {
  if (ref.arguments.has_value() || skipped) {
    return errors::Make(
        sqlstate::kUndefinedFunction,
        fmt::format("{} {} does not exist", word, TextOf(ref, skipped ? "," : ", ")));
  }
  return errors::Make(sqlstate::kUndefinedFunction,
                      fmt::format("could not find a {} named \"{}\"", word, Dotted(ref.name)));
}

}  // namespace

std::string SignatureOf(const RoutineDescriptor& all, const Routine& routine) {
  return SignatureOf(QuoteIdentifier(RoutineName(all)), InputTypes(routine), ",");
}

CatalogObject ObjectOfRoutine(const RoutineDescriptor& all, const Routine& routine) {
  const std::string name(RoutineName(all));
  return {.address = {ObjectKind::kRoutine, all.id, routine.oid},
          .name = name,
          .owner = routine.owner,
          .owned_as = fmt::format("{} {}", routine.procedure ? "procedure" : "function", name),
          .schema = all.schema_id};
}

std::string ShownName(const Relation& relation) {
  if (HoldsMembers(relation)) return MembersOf(relation)[0].signature;
  return QuoteIdentifier(NameInKey(NameOf(relation)));
}

Task<SqlResult<std::string>> PrefixOf(DescriptorId schema, SchemaContext* context) {
  const SearchPath& path = context->scope.path;
  if (schema == kPublicSchemaId && path.Has("public")) co_return std::string();
  CO_ASSIGN_OR_RETURN(const auto descriptor,
                      co_await Catalog::ReadDescriptor(context->txn, schema, /*lock=*/false));
  // None: it is that of temporary relations.
  const auto* const found =
      descriptor.has_value() ? std::get_if<SchemaDescriptor>(&*descriptor) : nullptr;
  const bool visible = found == nullptr || path.Has(found->name);
  co_return visible ? std::string() : QuoteIdentifier(found->name) + ".";
}

namespace {

Task<ResolvedObject> ResolveRoutine(const ObjectCommand* command, const ObjectRef* ref,
                                    SchemaContext* context) {
  const std::string_view word = WordFor(ref->routine_kind);
  const auto looked = co_await FindRoutine(ref->routine, context, ref->routine_kind);
  // No routine has an argument of a type that does not exist.
  if (!looked.has_value() && looked.error().sqlstate == sqlstate::kUndefinedObject)
    co_return SkipMissing(looked.error(), *command, context);
  CO_RETURN_IF_ERROR(looked);
  const std::optional<FoundRoutine>& found = *looked;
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
  ObjectOperations operations = MemberOperations();
  operations.noun = "function";
  operations.resolve = ResolveRoutine;
  return operations;
}

// `error` is why no user-defined function of that name was found.
static bool MayMeanBuiltinFunction(const ObjectRef& ref, const SqlError& error) {
  const bool is_hidden =
      ref.name.schema.empty() && error.sqlstate == sqlstate::kInsufficientPrivilege;
  return ref.routine_kind != ast::RoutineKind::kProcedure &&
         (is_hidden || IsSystemSchema(ref.name.schema) ||
          error.sqlstate == sqlstate::kUndefinedFunction ||
          error.sqlstate == sqlstate::kInvalidSchemaName);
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
    if (!alters && !resolved.has_value() && MayMeanBuiltinFunction(ref, resolved.error())) {
      CO_ASSIGN_OR_RETURN(auto builtins, co_await FindBuiltinOverload(&routine, context));
      if (builtins.has_value()) {
        CO_RETURN_IF_ERROR(
            co_await GrantOnBuiltinFunctions(statement, *std::move(builtins), context));
        continue;
      }
      if (IsSystemSchema(routine.name.schema)) co_return Missing(routine, "function", false);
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
