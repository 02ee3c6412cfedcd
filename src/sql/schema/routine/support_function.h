// Finds the function that implements another object. Internal to this directory.
#pragma once

#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"

namespace steno::sql {

struct SupportFunction {
  Routine::Aggregate::Function function;
  std::vector<TypeId> parameters;
  TypeId result = TypeId::kInvalid;
  RoutinePtr all = nullptr;  // null: it is built in
};

std::vector<TypeId> InputIds(const Routine& routine);
// The scalar functions of that name, the built-in ones first.
SqlResult<std::vector<SupportFunction>> FunctionsNamed(const ast::Names& name, CatalogView* view);
// 42501 unless the user has EXECUTE on it.
SqlStatus CheckMayExecuteSupport(const SupportFunction& found, CatalogView* view);
// Prefers a function of exactly these types to a polymorphic one. 42883, 42501.
SqlResult<SupportFunction> FindSupport(const ast::Names& name, const std::vector<TypeId>& types,
                                       CatalogView* view);
// Returns null if there is none.
const ast::Option* FindOption(const std::vector<ast::Option>& options, std::string_view name);

}  // namespace steno::sql
