// User-defined text search configurations and dictionaries in expressions.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/catalog/objects/definitions.h"

namespace steno::sql {

// Returns the user-defined configuration or dictionary. No schema means the search path. 42704.
SqlResult<DefinitionPtr> FindSearchObject(DefinitionClass of, const std::string& schema,
                                          const std::string& name, CatalogView* view);
// All of the database. The plan then also depends on there being no others.
SqlResult<std::vector<DefinitionPtr>> AllSearchObjects(CatalogView* view);

// Returns null unless `type` is regconfig or regdictionary and the literal is no built-in one.
SqlResult<ExprPtr> ReadSearchLiteral(BindContext& context, const Expr& literal, TypeId type);
// Returns the call with the rules that it may need (expr/search_calls.h).
SqlResult<ExprPtr> WithSearchRules(BindContext& context, ExprPtr call);

}  // namespace steno::sql
