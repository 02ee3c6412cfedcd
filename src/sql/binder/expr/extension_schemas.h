// Whether a schema-qualified name means an object of a built-in extension. Such an object answers
// to its bare name, to the schema public, and to the schema that the database has put it in.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sql/binder/bind_context.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Each may fail with NeedsLoading(). They load nothing for public, or for other objects' names.
SqlResult<bool> IsExtensionIn(std::string_view schema, std::string_view extension,
                              CatalogView* view);
// Aggregates count as functions.
SqlResult<bool> NamesExtensionFunction(std::string_view schema, const std::string& name,
                                       CatalogView* view);
SqlResult<bool> NamesExtensionOperator(std::string_view schema, std::string_view sign,
                                       std::span<const TypeId> operands,
                                       const BindContext& context);

}  // namespace steno::sql
