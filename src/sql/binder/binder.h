// From syntax tree to logical plan: names, types, meaning. Pure: asks the view, which may answer
// that it has to be loaded first (NeedsLoading(), see catalog/catalog.h).
#pragma once

#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/plan/logical.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class ResolutionLog;  // stored/lookups.h
struct QueryLog;      // query_log.h
class VariableNames;  // variables.h

struct BindOptions {
  // Types of $1, $2, ... as declared; kInvalid or missing: to be inferred.
  std::vector<TypeId> parameter_types;
  const FormatSettings* settings = &FormatSettings::Default();
  // False: nothing gives $1 a value, so naming it is 42P02.
  bool parameters_allowed = true;
  // The plan cache has put the parameters in the place of literals. Their types then tell how to
  // read those.
  bool parameters_are_literals = false;
  QueryLog* log = nullptr;  // unless null, a stored statement is bound only to be printed
  // Gets what the names in the tree stand for, unless null.
  ResolutionLog* resolutions = nullptr;
  // False: functions in SQL are called, as they are while a tree is being defined.
  bool may_inline = true;
  // What names may stand for beside columns; null: nothing.
  VariableNames* variables = nullptr;
  // False: for who defines a view. What it shows is checked when somebody looks.
  bool checks_access = true;
  // A table that a superuser has told Steno to use. Its privileges and policies do not apply to
  // this statement. Everything else, such as the functions of its defaults, is checked as usual.
  DescriptorId granted_table = 0;
  // A parameter becomes text in a place that takes any type, such as concat() or IS NULL.
  bool open_parameters_are_text = false;
  // For WHERE CURRENT OF: if each row of a query stems from one row of a table, it is followed by
  // that row's key, in columns with empty names.
  bool row_keys = false;
};

// SELECT, INSERT, UPDATE, DELETE and MERGE. Errors carry PostgreSQL's codes, texts and positions.
SqlResult<LogicalStatement> BindStatement(const ast::Statement& statement,
                                          const BindOptions& options, CatalogView* view);
SqlResult<LogicalStatement> BindQueryStatement(const ast::Query& query, const BindOptions& options,
                                               CatalogView* view);

// The name of the hidden key of a table without a primary key, which no client can write.
inline constexpr std::string_view kHiddenKeyName = "\xffrowid";

}  // namespace steno::sql
