// ExplainNode: one step of a plan as people read it. PostgreSQL's names; steps that it does not
// show, such as projections, are left out, and some nodes are two steps. Internal to this
// directory.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sql/plan/actuals.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct ExplainNode {
  std::string type;   // "Index Scan"
  std::string title;  // "Index Scan using t_pkey on t"
  // For formats with fields: "Relation Name" and the like, without what `details` has.
  std::vector<std::pair<std::string, std::string>> fields;
  // "Filter" and its text, "Sort Key" and its texts.
  std::vector<std::pair<std::string, std::vector<std::string>>> details;

  double start_cost = 0;
  double cost = 0;
  double rows = 0;
  int width = 0;                              // bytes of a row, estimated
  const PlanActuals::Part* actual = nullptr;  // null: it never ran, or nobody has counted

  std::string subplan;  // "CTE q", "InitPlan 1 (returns $0)"
  std::vector<ExplainNode> inputs;
};

ExplainNode MakeExplainTree(const PlannedStatement& statement, const PlanActuals* actuals,
                            bool hides_constants);

}  // namespace steno::sql
