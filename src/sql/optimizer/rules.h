// The rewrites of logical plans, in the order in which they run. Each is a pass over the whole
// statement, keeps its meaning, stands in a file of its own and can be switched off by its name
// (PlanOptions::disabled_rules), so that a wrong plan can be bisected and a test can compare.
//
//   LiftRoutines        functions that users made are called below aggregates, and once where their
//                       value is the same for all rows
//   FoldConstants       1 + 1 becomes 2; a AND true becomes a
//   FactorOr            (a AND b) OR (a AND c) becomes a AND (b OR c)
//   Unnest              EXISTS and IN become semi and anti joins
//   PushDownPredicates  conditions move to the scans that they speak of; outer joins whose rows
//                       without match they refuse become inner ones
//   DeriveConditions    a = b and b = 5 give a = 5
//   DeriveFromOr        an OR over joined tables gives a filter for each
//   SeekMinMax          min(x) and max(x) read one row of an index that is in the order of x
//   PostponeSubqueries  correlated subqueries with effects run after ORDER BY and LIMIT
//   DeferInitPlans      uncorrelated subqueries with effects run when a row first needs them
//   PruneColumns        columns that nobody needs are not read, nor computed below EXISTS; nor are
//                       tables that an outer join adds for nobody
//   FuseTopN            ORDER BY below LIMIT, or below a bound on row_number(), keeps only what
//                       passes
//   PushDownLimit       a scan learns how many rows will be wanted
//
// Choices of the physical builder have names too: SelectIndex, UnionScans, LookupJoin, HashJoin,
// MergeJoin, DistinctFirst, AnswerAtOnce, UseIndexOrder.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "sql/plan/logical.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct Rule {
  std::string_view name;
  void (*apply)(LogicalStatement* statement);
};

void LiftRoutines(LogicalStatement* statement);
void FoldConstants(LogicalStatement* statement);
void FactorOr(LogicalStatement* statement);
void Unnest(LogicalStatement* statement);
void PushDownPredicates(LogicalStatement* statement);
void DeriveConditions(LogicalStatement* statement);
void DeriveFromOr(LogicalStatement* statement);
void SeekMinMax(LogicalStatement* statement);
void PostponeSubqueries(LogicalStatement* statement);
void DeferInitPlans(LogicalStatement* statement);
void PruneColumns(LogicalStatement* statement);
void FuseTopN(LogicalStatement* statement);
void PushDownLimit(LogicalStatement* statement);

// Comes before the rules, in a custom plan. Returns whether it has replaced a parameter.
bool FoldParameters(LogicalStatement* statement, std::span<const Datum> values);

// Filters the tree's rows by the conjuncts, each as far down as PushDownPredicates would put it.
void PushConditions(LogicalPtr* root, ExprList conjuncts);

std::span<const Rule> AllRules();
// All but the disabled ones. After each the statement is verified: no node uses a column that its
// inputs, or the queries around it, do not make. XX000 otherwise: a wrong rewrite costs the
// statement, which has done nothing yet, and not the node.
SqlStatus Optimize(LogicalStatement* statement, const std::set<std::string>& disabled);

// Calls `fn` for the root, the init plans and the common table expressions.
template <typename Fn>
void ForEachRoot(LogicalStatement* statement, Fn fn) {
  for (LogicalCte& cte : statement->ctes) {
    if (cte.plan != nullptr) fn(cte.plan);
  }
  for (LogicalInitPlan& init : statement->init_plans) fn(init.plan);
  fn(statement->root);
}

// 42883 where a sort, DISTINCT, GROUP BY or set operation has a key of a type without an order.
SqlStatus CheckComparable(const LogicalStatement& statement);

}  // namespace steno::sql
