// What can be said of functions and triggers when they are made.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/stored/open.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/parser/ast.h"
#include "sql/plan/logical.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class ResolutionLog;  // stored/lookups.h

// The statements of a function in SQL: names, types, and what the last one gives. 42P13.
SqlStatus CheckSqlBody(const Routine& routine, std::string_view name,
                       const FormatSettings& settings, CatalogView* view);
// Returns the tree for a standard body, whose statements are the routine's source. 42P13 for
// polymorphic parameters, and 0A000 for a statement that is neither a query nor a change of rows.
// REQUIRES: CheckSqlBody has accepted it.
SqlResult<StoredSql> DefineStandardBody(const Routine& routine, bool is_return,
                                        std::string_view name, const FormatSettings& settings,
                                        CatalogView* view);
// Binds such statements for `log`, which may be null. The errors are the same.
SqlResult<std::vector<LogicalStatement>> BindBodyForTree(const Routine& routine,
                                                         std::string_view name,
                                                         const OpenedBody& body,
                                                         const FormatSettings& settings,
                                                         CatalogView* view, ResolutionLog* log);
TreeRoots RootsOfBody(const OpenedBody& body);

// The WHEN of a trigger on the relation as the catalog keeps it: over `old` and `new`.
// 42P17 for rows that its events do not have.
SqlResult<StoredSql> BindTriggerCondition(const ast::Expr& when, const Relation& relation,
                                          const TriggerDescriptor& trigger,
                                          const FormatSettings& settings, CatalogView* view);
}  // namespace steno::sql
