// Finds the routine that a statement names by its signature.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/access/builtin_objects.h"
#include "sql/catalog/names/snapshot_names.h"
#include "sql/schema/name_reader.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The ways to compare a signature with a routine's parameters.
enum class SignatureForm {
  kWithModes,  // all parameters, and OUT where they have it, as pg_dump writes them
  kInputs,     // without OUT parameters
  kAsCalled,   // as kInputs, but with a procedure's OUT parameters
};

SqlResult<bool> HasType(const Routine::Parameter& parameter, const ast::TypeName& name,
                        CatalogView* view) {
  TypePtr domain;
  const SqlResult<Type> type = BindType(name, view, &domain, RowTypes::kInArrays);
  if (type.has_value()) {
    const DescriptorId own = domain == nullptr ? 0 : domain->id;
    return Uncollated(type->id) == parameter.type.id && own == parameter.row_of;
  }
  if (IsNeedsLoading(type.error())) return type.error();
  const std::string schema = name.names.size() > 1 ? name.names[name.names.size() - 2] : "";
  const SqlResult<Relation> relation = view->FindRelation("", schema, name.names.back());
  if (relation.has_value()) return IdOf(*relation) == parameter.row_of;
  return IsNeedsLoading(relation.error()) ? relation.error() : type.error();
}

bool IsInSignature(SignatureForm form, const Routine& routine,
                   const Routine::Parameter& parameter) {
  if (form == SignatureForm::kInputs && parameter.mode == 'o') return false;
  return IsInput(routine, parameter);
}

SqlResult<bool> HasSignature(const Routine& routine, const ast::RoutineRef& ref, SignatureForm form,
                             CatalogView* view) {
  const bool with_modes = form == SignatureForm::kWithModes;
  std::vector<const Routine::Parameter*> parameters;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInSignature(form, routine, parameter)) parameters.push_back(&parameter);
  }
  std::vector<size_t> written;
  for (size_t i = 0; i < ref.arguments->size(); ++i) {
    if (!ref.IsOut(i) || (with_modes && routine.procedure)) written.push_back(i);
  }
  if (parameters.size() != written.size()) return false;
  for (size_t i = 0; i < written.size(); ++i) {
    if (with_modes && ref.IsOut(written[i]) != (parameters[i]->mode == 'o')) return false;
    SqlResult<bool> same = HasType(*parameters[i], (*ref.arguments)[written[i]], view);
    // The type of an OUT argument only chooses among overloads, so it need not exist.
    if (!same.has_value() && ref.IsOut(written[i]) && !IsNeedsLoading(same.error())) return false;
    if (!same.has_value() || !*same) return same;
  }
  return true;
}

SqlError AmbiguousRoutine(const ast::RoutineRef& ref, ast::RoutineKind keyword) {
  const char* const noun = keyword == ast::RoutineKind::kProcedure ? "procedure" : "function";
  return errors::Make(sqlstate::kAmbiguousFunction,
                      fmt::format("{} name \"{}\" is not unique", noun, Dotted(ref.name)))
      .WithHint(fmt::format("Specify the argument list to select the {} unambiguously.", noun));
}

size_t CountOutputs(const Routine& routine) {
  if (!routine.procedure) return 0;
  return static_cast<size_t>(
      std::ranges::count(routine.parameters, 'o', &Routine::Parameter::mode));
}

size_t CountWrittenOutputs(const ast::RoutineRef& ref) {
  return static_cast<size_t>(std::ranges::count(ref.modes, ast::RoutineParameter::Mode::kOut));
}

// Whether a signature has matched a procedure only by writing its OUT parameters like inputs.
bool HasUnmarkedOutputs(const ast::RoutineRef& ref, const Routine& routine) {
  return ref.arguments->size() - CountWrittenOutputs(ref) >
         InputTypes(routine).size() - CountOutputs(routine);
}

// Whether a signature that has matched `routine` can also be read in another form.
bool IsLooseMatch(const ast::RoutineRef& ref, const Routine& routine) {
  if (!ref.arguments.has_value() || CountOutputs(routine) == 0) return false;
  return ref.modes.empty() || HasUnmarkedOutputs(ref, routine);
}

std::vector<SignatureForm> FormsOf(const ast::RoutineRef& ref) {
  using enum SignatureForm;
  if (ref.modes.empty()) return {kAsCalled, kInputs};
  if (CountWrittenOutputs(ref) > 0) return {kWithModes, kInputs};
  return {kWithModes, kInputs, kAsCalled};
}

SqlResult<std::vector<DescriptorId>> FindMatches(const RoutineDescriptor& all,
                                                 const ast::RoutineRef& ref, SignatureForm form,
                                                 CatalogView* view) {
  std::vector<DescriptorId> found;
  for (const Routine& routine : all.routines) {
    ASSIGN_OR_RETURN(const bool matches, HasSignature(routine, ref, form, view));
    if (matches) found.push_back(routine.oid);
  }
  return found;
}

// Returns the OID, or 0. Unlike in PostgreSQL, procedures can differ in their OUT parameters alone,
// so the form that says most about the routine comes first.
SqlResult<DescriptorId> SelectOverload(const RoutineDescriptor& all, const ast::RoutineRef& ref,
                                       ast::RoutineKind keyword, CatalogView* view) {
  using enum SignatureForm;
  if (!ref.arguments.has_value()) {
    if (all.routines.size() > 1) return AmbiguousRoutine(ref, keyword);
    return all.routines[0].oid;
  }
  for (const SignatureForm form : FormsOf(ref)) {
    ASSIGN_OR_RETURN(std::vector<DescriptorId> found, FindMatches(all, ref, form, view));
    if (found.empty()) continue;
    if (found.size() > 1 && keyword != ast::RoutineKind::kRoutine) {
      const bool wants_procedure = keyword == ast::RoutineKind::kProcedure;
      std::erase_if(found,
                    [&](DescriptorId oid) { return all.Find(oid)->procedure != wants_procedure; });
    }
    if (found.size() != 1) return AmbiguousRoutine(ref, keyword);
    if (form == kAsCalled && CountOutputs(*all.Find(found[0])) > 0) {
      ASSIGN_OR_RETURN(const auto by_inputs, FindMatches(all, ref, kInputs, view));
      if (!by_inputs.empty()) return AmbiguousRoutine(ref, keyword);
    }
    return found[0];
  }
  return DescriptorId{0};
}

// Whether a loose match hides a match in a later schema, because both read the signature alike.
bool HidesMatch(const ast::RoutineRef& ref, const Routine& loose, const Routine& later) {
  return CountOutputs(later) > 0 &&
         HasUnmarkedOutputs(ref, loose) == HasUnmarkedOutputs(ref, later);
}

// 42725 if a later schema of the path has other overloads of a name that was given without
// arguments. `schemas` have the name, and the first is that of `found`.
Task<SqlStatus> CheckNoOtherOverloads(const ast::RoutineRef* ref, const FoundRoutine* found,
                                      ast::RoutineKind keyword,
                                      std::span<const std::string> schemas,
                                      SchemaContext* context) {
  const auto is_other = [found, keyword](const Routine& routine) {
    const bool is_meant =
        keyword == ast::RoutineKind::kRoutine || routine.procedure == found->routine().procedure;
    return is_meant && DeclaredInputs(routine) != DeclaredInputs(found->routine());
  };
  ast::QualifiedName key = ref->name;
  key.name = RoutineKey(ref->name.name);
  for (const std::string& schema : schemas.subspan(1)) {
    key.schema = schema;
    const auto entry = co_await FindStored(NameKind::kRoutine, key, context, /*lock=*/false);
    CO_RETURN_IF_ERROR(entry);
    if (!entry->has_value()) continue;
    CO_ASSIGN_OR_RETURN(const auto stored, co_await Catalog::ReadDescriptor(
                                               context->txn, (*entry)->entry.id, /*lock=*/false));
    const auto* const all = stored.has_value() ? std::get_if<RoutineDescriptor>(&*stored) : nullptr;
    if (all != nullptr && std::ranges::any_of(all->routines, is_other))
      co_return AmbiguousRoutine(*ref, keyword);
  }
  co_return SqlStatus();
}

// For a name without a schema, which has found `routine` in `schema`. Fails if pg_catalog comes
// first and has its signature, or has another one and the statement gives none.
SqlStatus CheckNoBuiltInRival(const ast::RoutineRef& ref, ast::RoutineKind keyword,
                              const Routine& routine, const std::string& schema,
                              const SearchPath& path) {
  if (!ref.arguments.has_value() && keyword == ast::RoutineKind::kProcedure) return {};
  bool is_hidden = false;
  for (const BuiltinFunction& one : AllBuiltinFunctions()) {
    if (one.name != ref.name.name || one.schema != "pg_catalog") continue;
    if (one.is_short_form || !one.extension.empty()) continue;
    std::vector<TypeId> inputs = DeclaredInputs(routine);
    // PostgreSQL declares a variadic parameter as an array.
    if (one.variadic && inputs != one.params && !inputs.empty())
      inputs.back() = ElementOf(inputs.back());
    if (inputs != one.params && !ref.arguments.has_value()) return AmbiguousRoutine(ref, keyword);
    is_hidden = is_hidden || (inputs == one.params && path.Precedes("pg_catalog", schema));
  }
  if (!is_hidden) return {};
  return errors::InsufficientPrivilege(
             fmt::format("permission denied: \"{}\" is built in", ref.name.name))
      .WithHint("Write the schema of your own function.");
}

}  // namespace

Task<SqlResult<std::optional<FoundRoutine>>> FindRoutine(const ast::RoutineRef* ref,
                                                         SchemaContext* context,
                                                         ast::RoutineKind keyword) {
  if (IsSystemSchema(ref->name.schema)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied: \"{}\" is a system catalog", ref->name.name));
  }
  const bool searches = ref->name.schema.empty();
  ast::QualifiedName key = ref->name;
  key.name = RoutineKey(ref->name.name);
  std::vector<std::string> schemas(1, key.schema);
  if (searches) {
    CO_ASSIGN_OR_RETURN(schemas, co_await ReadSchemasWithRoutine(key.name, context));
  }
  std::optional<FoundRoutine> loose;
  for (size_t i = 0; i < schemas.size(); ++i) {
    key.schema = schemas[i];
    const auto entry = co_await FindStored(NameKind::kRoutine, key, context);
    CO_RETURN_IF_ERROR(entry);
    if (!entry->has_value()) continue;
    CO_ASSIGN_OR_RETURN(const Relation relation,
                        co_await LockRelation((*entry)->entry.id, context));
    FoundRoutine found{AsRoutine(relation)};
    std::function<SqlStatus()> select = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(found.oid, SelectOverload(*found.all, *ref, keyword, context->view));
      return {};
    };
    SqlStatus selected = co_await BindNames(std::move(select), context);
    CO_RETURN_IF_ERROR(selected);
    if (found.oid == 0) continue;
    if (searches) {
      CO_RETURN_IF_ERROR(
          CheckNoBuiltInRival(*ref, keyword, found.routine(), schemas[i], context->scope.path));
    }
    if (!ref->arguments.has_value()) {
      CO_RETURN_IF_ERROR(co_await CheckNoOtherOverloads(ref, &found, keyword,
                                                        std::span(schemas).subspan(i), context));
    }
    if (!loose.has_value()) {
      if (!IsLooseMatch(*ref, found.routine())) co_return std::optional(found);
      loose = found;
    } else if (!HidesMatch(*ref, loose->routine(), found.routine()) &&
               (found.routine().procedure || keyword == ast::RoutineKind::kRoutine)) {
      co_return AmbiguousRoutine(*ref, keyword);
    }
  }
  co_return loose;
}

}  // namespace steno::sql
