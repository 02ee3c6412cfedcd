#include "sql/schema/routine/definitions.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/str_join.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/function.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/members.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

DefinitionClass ClassOfDefinition(ast::DefinitionKind kind) {
  constexpr DefinitionClass kClasses[] = {DefinitionClass::kOperator, DefinitionClass::kCast,
                                          DefinitionClass::kSearchConfiguration,
                                          DefinitionClass::kSearchDictionary};
  return kClasses[static_cast<int>(kind)];
}

Task<SqlResult<CatalogDefinition>> BindSignature(DefinitionClass of, const ast::RoutineRef* ref,
                                                 SchemaContext* context) {
  CatalogDefinition definition;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(auto types, BindSignatureTypes(*ref, context->view));
    definition.details = NewDefinition(of, std::move(types));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  co_return definition;
}

std::string CastInWords(const CatalogDefinition& cast) {
  const std::vector<TypeId> types = DeclaredSignature(cast);
  return fmt::format("cast from type {} to type {}", FormatType(types[0]), FormatType(types[1]));
}

// A cast has no owner of its own: the owners of both its types count. Returns the one that the
// user may act as, if any.
Task<SqlResult<CatalogObject>> WithOwnerOfCast(CatalogObject object, const CatalogDefinition* cast,
                                               SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const std::vector<TypeId> types = DeclaredSignature(*cast);
  object.schema = 0;
  object.owned_as = fmt::format("type {} or type {}", FormatType(types[0]), FormatType(types[1]));
  for (const TypeId id : types) {
    const TypePtr type =
        IsOwnType(id) ? context->view->KnownType(static_cast<DescriptorId>(EnumOf(id))) : nullptr;
    if (type != nullptr &&
        InheritsInDatabase(*roles, type->database_id, context->scope.user, type->owner))
      object.owner = type->owner;
  }
  co_return object;
}

SqlError MissingDefinition(DefinitionClass of, const ast::QualifiedName& name,
                           const CatalogDefinition& wanted) {
  if (IsSearchClass(of)) return errors::UndefinedObject(NounOf(of), Dotted(name));
  if (of == DefinitionClass::kCast)
    return errors::Make(sqlstate::kUndefinedObject, CastInWords(wanted) + " does not exist");
  const std::vector<TypeId> types = DeclaredSignature(wanted);
  return errors::Make(sqlstate::kUndefinedFunction,
                      fmt::format("operator does not exist: {}{} {}",
                                  types.size() == 1 ? "" : FormatType(types[0]) + " ", Dotted(name),
                                  FormatType(types.back())));
}

bool IsBuiltinDefinition(DefinitionClass of, const ast::QualifiedName& name,
                         const std::vector<TypeId>& types) {
  if (of == DefinitionClass::kCast) {
    return std::ranges::any_of(SystemCasts(), [&](const SystemCast& cast) {
      return cast.source == types[0] && cast.target == types[1];
    });
  }
  if (IsSearchClass(of)) {
    return SearchOidOf(
               of == DefinitionClass::kSearchDictionary ? kRegDictionaryType : kRegConfigType,
               Dotted(name))
        .has_value();
  }
  return (name.schema.empty() || name.schema == "pg_catalog") &&
         std::ranges::count(FindOperators(name.name), types, &FunctionDef::params) > 0;
}

Task<ResolvedObject> ResolveDefinition(const ObjectCommand* command, const ObjectRef* ref,
                                       SchemaContext* context) {
  const DefinitionClass of = ClassOfDefinition(ref->definition_kind);
  const ast::QualifiedName& name = ref->routine->name;
  const SqlResult<CatalogDefinition> wanted = co_await BindSignature(of, ref->routine, context);
  if (!wanted.has_value() && wanted.error().sqlstate == sqlstate::kUndefinedObject) {
    co_return SkipMissing(wanted.error(), *command, context);
  }
  CO_RETURN_IF_ERROR(wanted);
  const std::vector<TypeId> types = DeclaredSignature(*wanted);
  const bool is_built_in = IsBuiltinDefinition(of, name, types);
  const SqlError unchangeable = Unsupported(fmt::format("changing a built-in {}", NounOf(of)));
  if (is_built_in && of != DefinitionClass::kOperator) co_return unchangeable;
  std::vector<DefinitionPtr> named;
  std::function<SqlStatus()> look = [&]() -> SqlStatus {
    const std::string_view schema =
        of == DefinitionClass::kCast ? kDatabaseScope : std::string_view(name.schema);
    ASSIGN_OR_RETURN(named, context->view->FindDefinitions(of, schema, name.name));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(look), context));
  for (const DefinitionPtr& seen : named) {
    const std::string place = context->view->SchemaName(seen->schema_id);
    if (is_built_in && !context->scope.path.Precedes(place, "pg_catalog")) break;
    CO_ASSIGN_OR_RETURN(const auto entry, co_await Catalog::FindEntry(context->txn, seen->schema_id,
                                                                      seen->name, /*lock=*/true));
    if (!entry.has_value()) continue;
    CO_ASSIGN_OR_RETURN(const Relation locked, co_await LockRelation(entry->id, context));
    const DefinitionPtr all = AsDefinition(locked);
    const auto found = std::ranges::find(all->definitions, types, DeclaredSignature);
    if (found == all->definitions.end()) continue;
    CatalogObject object = FindMember(locked, found->oid).value().object;
    if (of == DefinitionClass::kCast) {
      CO_ASSIGN_OR_RETURN(object, co_await WithOwnerOfCast(object, &*found, context));
    }
    co_return std::optional(std::move(object));
  }
  if (is_built_in) co_return unchangeable;
  co_return SkipMissing(MissingDefinition(of, name, *wanted), *command, context);
}

Task<SqlStatus> ApplyDefinition(const ast::DefinitionStatement* statement,
                                CatalogDefinition* definition, SchemaContext* context) {
  const CatalogDefinition before = *definition;
  Warnings warnings;
  std::function<SqlStatus()> define = [&] {
    *definition = before;
    warnings.clear();
    return std::visit(
        [&]<typename Details>(Details& details) -> SqlStatus {
          if constexpr (std::is_same_v<Details, SearchListEntry>) {
            return errors::Internal("no statement names the list of text search objects");
          } else {
            return ApplyToDefinition(*statement, context->view, &details, &warnings);
          }
        },
        definition->details);
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(define), context));
  for (const SqlError& warning : warnings)
    context->notice(warning.sqlstate == "00000" ? "NOTICE" : "WARNING", warning);
  co_return SqlStatus();
}

// Plans that learn their configuration only when they run depend on this list.
Task<SqlStatus> AddToSearchList(DescriptorId oid, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(
      DefinitionDescriptor list,
      co_await OpenHolder<DefinitionDescriptor>(
          context->scope.database_id, DefinitionKey(DefinitionClass::kSearchList, ""), context));
  for (const CatalogDefinition& listed : std::exchange(list.definitions, {})) {
    CO_ASSIGN_OR_RETURN(const auto stored,
                        co_await Catalog::ReadDescriptor(context->txn, listed.oid, /*lock=*/false));
    if (stored.has_value()) list.definitions.push_back(listed);
  }
  list.definitions.push_back({.oid = oid, .details = SearchListEntry()});
  PutChanged(std::make_shared<const DefinitionDescriptor>(std::move(list)), context);
  co_return SqlStatus();
}

SqlStatus CheckIsNewDefinition(const DefinitionDescriptor& all,
                               const CatalogDefinition& definition) {
  const DefinitionClass of = all.definition_class();
  const std::vector<TypeId> types = DeclaredSignature(definition);
  const bool exists = std::ranges::count(all.definitions, types, DeclaredSignature) > 0;
  if (of == DefinitionClass::kCast) {
    if (!exists && !IsBuiltinDefinition(of, {}, types)) return {};
    return errors::Make(sqlstate::kDuplicateObject, CastInWords(definition) + " already exists");
  }
  if (exists && IsSearchClass(of)) {
    // Migrations catch this code, which PostgreSQL has from the index of its catalog.
    return errors::Make(sqlstate::kUniqueViolation,
                        fmt::format("{} \"{}\" already exists", NounOf(of), NameInKey(all.name)));
  }
  if (exists)
    return errors::Make(sqlstate::kDuplicateFunction,
                        fmt::format("operator {} already exists", NameInKey(all.name)));
  const auto bases = [](const CatalogDefinition& one) { return BaseTypes(SignatureTypesOf(one)); };
  if (std::ranges::count(all.definitions, bases(definition), bases) == 0) return {};
  return Unsupported("an operator that differs from another only by a domain");
}

Task<SqlStatus> CheckMayCreateCast(const ast::DefinitionStatement* create,
                                   const CatalogDefinition* cast, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const CatalogObject types, co_await WithOwnerOfCast({}, cast, context));
  CO_RETURN_IF_ERROR(co_await CheckActsAs(types.owner, types.owned_as, context));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (create->function.has_value() || create->inout || roles->IsSuperuser(context->scope.user))
    co_return SqlStatus();
  co_return errors::InsufficientPrivilege("must be superuser to create a cast WITHOUT FUNCTION");
}

AskedTypes TypesOfDefinition(const CatalogDefinition& definition) {
  std::vector<SignatureType> used = SignatureTypesOf(definition);
  if (const auto* op = std::get_if<OperatorDefinition>(&definition.details))
    used.push_back(op->result);
  AskedTypes types;
  // The row type of a relation needs no privilege.
  for (const auto& [type, declared] : used)
    AddAskedType(type, type.id == TypeId::kRecord ? 0 : declared, &types);
  return types;
}

Task<SqlStatus> CreateDefinition(const ast::DefinitionStatement* create, SchemaContext* context) {
  const DefinitionClass of = ClassOfDefinition(create->object);
  const ast::RoutineRef& ref = create->objects[0];
  CO_ASSIGN_OR_RETURN(CatalogDefinition definition, co_await BindSignature(of, &ref, context));
  DescriptorId parent = context->scope.database_id;
  if (of == DefinitionClass::kCast) {
    CO_RETURN_IF_ERROR(co_await CheckMayCreateCast(create, &definition, context));
  } else {
    CO_ASSIGN_OR_RETURN(parent, co_await SchemaToCreateIn(ref.name, context));
    definition.owner = context->scope.user;
  }
  CO_RETURN_IF_ERROR(co_await ApplyDefinition(create, &definition, context));
  CO_RETURN_IF_ERROR(co_await CheckMayUse(TypesOfDefinition(definition), context));
  CO_ASSIGN_OR_RETURN(
      DefinitionDescriptor all,
      co_await OpenHolder<DefinitionDescriptor>(parent, DefinitionKey(of, ref.name.name), context));
  CO_RETURN_IF_ERROR(CheckIsNewDefinition(all, definition));

  if (IsSearchClass(of)) {
    definition.oid = all.id;
    CO_RETURN_IF_ERROR(co_await AddToSearchList(all.id, context));
  } else {
    CO_ASSIGN_OR_RETURN(definition.oid, co_await AllocateDescriptorIds(context->db, 1));
  }
  all.definitions.push_back(std::move(definition));
  PutChanged(std::make_shared<const DefinitionDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

// A write finds a row's old index entries by computing them again, so their rules must not change.
Task<SqlStatus> CheckNoIndexUses(CatalogObject object, SchemaContext* context) {
  std::vector<DescriptorId> users = {object.address.id};
  for (size_t next = 0; next < users.size();) {
    CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, users[next++]));
    for (const DependencyEntry& entry : entries) {
      if (entry.kind == DependencyKind::kIndex) {
        co_return Unsupported(fmt::format("changing {} while an index uses it", object.owned_as))
            .WithHint("Drop the index, and create it again afterwards.");
      }
      if (entry.kind == DependencyKind::kSignature &&
          std::ranges::count(users, entry.dependent) == 0)
        users.push_back(entry.dependent);
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> AlterDefinition(const ast::DefinitionStatement* alter, SchemaContext* context) {
  ObjectCommand command;
  command.objects.push_back({.kind = ObjectKind::kDefinition,
                             .routine = alter->objects.data(),
                             .definition_kind = alter->object});
  CO_ASSIGN_OR_RETURN(const CatalogObjects objects, co_await ResolveAndCheck(&command, context));
  CO_ASSIGN_OR_RETURN(const Relation before, co_await LockRelation(objects[0].address.id, context));
  DefinitionDescriptor all = *AsDefinition(before);
  CatalogDefinition& definition =
      *std::ranges::find(all.definitions, objects[0].address.part, &CatalogDefinition::oid);
  CO_RETURN_IF_ERROR(co_await ApplyDefinition(alter, &definition, context));
  if (all == *AsDefinition(before)) co_return SqlStatus();
  if (IsSearchClass(all.definition_class()))
    CO_RETURN_IF_ERROR(co_await CheckNoIndexUses(objects[0], context));
  PutChanged(std::make_shared<const DefinitionDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

}  // namespace

SqlResult<std::vector<SignatureType>> BindSignatureTypes(const ast::RoutineRef& ref,
                                                         CatalogView* view) {
  std::vector<SignatureType> types;
  if (!ref.arguments.has_value()) return types;
  for (size_t i = 0; i < ref.arguments->size(); ++i) {
    if (ref.IsOut(i)) continue;
    TypePtr domain;
    SqlResult<Type> type = BindType((*ref.arguments)[i], view, &domain, RowTypes::kPermanent);
    if (!type.has_value()) return std::move(type).error().At(0);
    types.push_back({Type{Uncollated(type->id)}, domain == nullptr ? 0 : domain->id});
  }
  return types;
}

ast::Names NameInOption(const ast::Option& option) {
  ast::Names name = option.list;
  if (!option.text.empty()) name.push_back(option.text);
  return name;
}

SqlResult<SupportFunction> FindImplementation(const ast::Names& name,
                                              const std::optional<std::vector<TypeId>>& types,
                                              CatalogView* view) {
  ASSIGN_OR_RETURN(std::vector<SupportFunction> all, FunctionsNamed(name, view));
  const std::string dotted = absl::StrJoin(name, ".");
  if (!types.has_value() && all.size() > 1) {
    return errors::Make(sqlstate::kAmbiguousFunction,
                        fmt::format("function name \"{}\" is not unique", dotted));
  }
  for (SupportFunction& one : all) {
    if (one.all != nullptr) {
      if (IsTemporary(one.all->id))
        return Unsupported("a temporary function in an operator or a cast");
      const Routine& routine = *one.all->Find(one.function.oid);
      one.parameters.clear();
      for (const Routine::Parameter& parameter : routine.parameters) {
        if (parameter.mode != 'o')
          one.parameters.push_back(DeclaredTypeId(parameter.type, parameter.row_of));
      }
      one.result = DeclaredTypeId(routine.result, routine.result_row_of);
    }
    if (!types.has_value() || one.parameters == *types) return one;
  }
  std::vector<Type> shown;
  for (const TypeId id : types.value_or(std::vector<TypeId>())) shown.push_back(Type{id});
  return errors::UndefinedFunction(SignatureOf(dotted, shown))
      .WithHint("It must have exactly these parameters, and must not return a set.");
}

ObjectOperations DefinitionOperations() {
  return {.noun = "definition", .resolve = ResolveDefinition};
}

Task<SqlResult<std::string>> RunDefinition(const ast::DefinitionStatement* statement,
                                           SchemaContext* context) {
  Task<SqlStatus> work = statement->op == ast::DefinitionStatement::Op::kCreate
                             ? CreateDefinition(statement, context)
                             : AlterDefinition(statement, context);
  CO_RETURN_IF_ERROR(co_await work);
  co_return SchemaStatementTag(*statement);
}

}  // namespace steno::sql
