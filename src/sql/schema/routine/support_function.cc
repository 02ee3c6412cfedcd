#include "sql/schema/routine/support_function.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/expr/function.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"

namespace steno::sql {

std::vector<TypeId> InputIds(const Routine& routine) {
  std::vector<TypeId> ids;
  for (const Type& type : InputTypes(routine)) ids.push_back(type.id);
  return ids;
}

SqlResult<std::vector<SupportFunction>> FunctionsNamed(const ast::Names& name, CatalogView* view) {
  std::vector<SupportFunction> all;
  const std::string schema = name.size() > 1 ? name[name.size() - 2] : "";
  if (schema.empty() || schema == "pg_catalog") {
    for (const FunctionDef* def : FindFunctions(name.back())) {
      if (def->set_kernel != nullptr) continue;
      all.push_back({{StoredSql::Name("pg_catalog." + std::string(def->name)), 0, def->strict},
                     def->params,
                     def->result});
    }
  }
  const auto built_ins = std::ssize(all);
  ASSIGN_OR_RETURN(const std::vector<RoutinePtr> named, view->FindRoutines(schema, name.back()));
  for (const RoutinePtr& routines : named) {
    const bool comes_first =
        view->path().Precedes(view->SchemaName(routines->schema_id), "pg_catalog");
    for (const Routine& one : routines->routines) {
      if (one.procedure || one.returns_set || one.aggregate.has_value()) continue;
      std::string marker = RoutineMarker({routines->id, one.oid}, QuoteIdentifier(name.back()));
      all.insert(all.end() - (comes_first ? built_ins : 0),
                 {{StoredSql::Name(std::move(marker)), one.oid, one.strict},
                  InputIds(one),
                  one.result.id,
                  routines});
    }
  }
  return all;
}

static SqlResult<SupportFunction> ChooseSupport(const ast::Names& name,
                                                const std::vector<TypeId>& types,
                                                CatalogView* view) {
  ASSIGN_OR_RETURN(std::vector<SupportFunction> all, FunctionsNamed(name, view));
  const auto exact = std::ranges::find(all, types, &SupportFunction::parameters);
  if (exact != all.end()) return *exact;
  const auto takes = [](TypeId parameter, TypeId given) {
    return parameter == given || parameter == TypeId::kAny || IsPolymorphic(parameter) ||
           (parameter == TypeId::kText && given == TypeId::kVarchar);
  };
  for (SupportFunction& one : all) {
    if (!std::ranges::equal(one.parameters, types, takes)) continue;
    if (std::ranges::any_of(types, IsPolymorphic)) return one;
    const auto concrete = BindPolymorphic(one.parameters, one.result, types);
    if (!concrete.has_value()) continue;
    one.result = concrete->result;
    return one;
  }
  std::vector<Type> shown;
  shown.reserve(types.size());
  for (const TypeId id : types) shown.push_back(Type{id});
  return errors::UndefinedFunction(SignatureOf(absl::StrJoin(name, "."), shown));
}

SqlStatus CheckMayExecuteSupport(const SupportFunction& found, CatalogView* view) {
  if (found.all != nullptr)
    return CheckMayExecute(view, view->scope().user, *found.all, found.function.oid);
  const std::string& stored = found.function.name.bytes();
  const std::string name = stored.substr(stored.find('.') + 1);
  for (const FunctionDef* const def : FindFunctions(name)) {
    if (def->params == found.parameters)
      return CheckMayExecuteBuiltin(BindContext(view), name, def->oid);
  }
  return {};
}

SqlResult<SupportFunction> FindSupport(const ast::Names& name, const std::vector<TypeId>& types,
                                       CatalogView* view) {
  ASSIGN_OR_RETURN(SupportFunction found, ChooseSupport(name, types, view));
  RETURN_IF_ERROR(CheckMayExecuteSupport(found, view));
  return found;
}

const ast::Option* FindOption(const std::vector<ast::Option>& options, std::string_view name) {
  const auto found = std::ranges::find(options, name, &ast::Option::name);
  return found == options.end() ? nullptr : &*found;
}

}  // namespace steno::sql
