// How stored definitions are shown: MakeQueryTexts for catalog/describe/query_texts.h. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sql/binder/stored/define_view.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/query_texts.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// The text without the semicolon. `columns`: the names that the query's columns have now. Errors
// are those of binding; NeedsLoading() among them.
SqlResult<std::string> ViewTextOf(const StoredQuery& query, const ast::Names& columns,
                                  DefinitionStyle style, const RegNames& names, CatalogView* view);

// `snapshot` must outlive the result.
std::unique_ptr<QueryTexts> MakeQueryTexts(const CatalogSnapshot* snapshot);

}  // namespace steno::sql
