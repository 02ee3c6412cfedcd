// The one door from syntax tree to plan: bind, optimize, build. Pure: reads nothing but the view.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/plan_methods.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/expr/eval.h"
#include "sql/parser/ast.h"
#include "sql/plan/physical.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class VariableNames;  // sql/binder/routine/variables.h

struct PlanOptions {
  // Types of $1, $2, ... as the client declared them; kInvalid or missing: to be inferred.
  std::vector<TypeId> parameter_types;
  // Names of rules (optimizer/rules.h) to leave out.
  std::vector<std::string> disabled_rules;
  PlanMethods methods;
  // How constants of types that depend on settings are read ('now'::timestamptz is kept unread).
  const FormatSettings* settings = &FormatSettings::Default();
  // False: nothing gives $1 a value, so naming it is 42P02.
  bool parameters_allowed = true;
  bool parameters_are_literals = false;  // see BindOptions
  // False: the plan only describes its statement, and must not run.
  bool checks_access = true;
  DescriptorId granted_table = 0;  // see BindOptions
  // What names may stand for beside columns; null: nothing.
  VariableNames* variables = nullptr;
  // What is known of the tables' rows; may be empty.
  StatsSource stats;
  // Has the values of $1, $2, ... or none; null: only constants are looked at. With values, the
  // plan is right for these alone.
  EvalContext* values = nullptr;
  // Set where the plan might be another one for values that were not there.
  bool* misses_values = nullptr;
  bool row_keys = false;  // see BindOptions
};

using PlanPtr = std::shared_ptr<const PlannedStatement>;

// Plans SELECT, VALUES, INSERT, UPDATE and DELETE. REQUIRES: `statement` is one of these.
// Errors: those of binding, with positions; 42P18 for a parameter whose type nothing decides;
// NeedsLoading() (see catalog.h).
SqlResult<PlanPtr> PlanStatement(const ast::Statement& statement, const PlanOptions& options,
                                 CatalogView* view);
// The same for a query alone (COPY (query) TO, CREATE TABLE AS, DECLARE CURSOR).
SqlResult<PlanPtr> PlanQuery(const ast::Query& query, const PlanOptions& options,
                             CatalogView* view);

// A plan that reads the given ordinals of a whole table, in primary key order: COPY table TO.
// It checks no privilege, so only root can run it.
PlanPtr PlanTableScan(TablePtr table, std::vector<int> ordinals);
// The ordinals that COPY goes by: of the columns with these names, or of all. 42703, 42701.
SqlResult<std::vector<int>> ColumnsOfCopy(const TableDescriptor& table,
                                          const std::vector<std::string>& names);
// What COPY FROM writes through: an InsertNode whose input (inputs is empty) the caller provides
// as batches of full rows. `defaults` completes the columns that the file does not have.
struct PlannedCopy {
  std::unique_ptr<InsertNode> insert;
  std::vector<int> ordinals;         // of the file's columns, in its order
  std::vector<Assignment> defaults;  // the other columns: row independent expressions
  ExprList field_defaults;           // as `ordinals`; only for the option DEFAULT
  std::vector<Dependency> dependencies;
  DescriptorId bound_for = kNoRole;  // as in PlannedStatement
};
// `columns`: empty for all. `by_user`: he has to have the privilege. 42703, 42701, 42501.
SqlResult<PlannedCopy> PlanCopyFrom(const ast::QualifiedName& table,
                                    const std::vector<std::string>& columns, bool by_user,
                                    CatalogView* view);

}  // namespace steno::sql
