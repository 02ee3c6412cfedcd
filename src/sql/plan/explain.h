// Plans as EXPLAIN prints them, in PostgreSQL's formats. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sql/plan/actuals.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct ExplainOptions {
  bool costs = true;
  bool timing = true;  // of actual rows
  // A custom plan has its parameters' values as constants. Unless this is set, such a plan is
  // printed without any constant, and without estimates, which repeat the value of a LIMIT.
  bool shows_values = false;
  // Text is one string a line, all else a single one.
  enum class Format { kText, kJson, kYaml, kXml };
  Format format = Format::kText;
  // What an execution did; null: it did not run.
  const PlanActuals* actuals = nullptr;
  // Printed behind the plan; below 0: not known.
  int64_t planning_ns = -1;
  int64_t execution_ns = -1;
  // What it has asked the ranges, and how long it has waited for them, and for locks there. For
  // formats other than text; below 0: not known.
  int64_t range_requests = -1;
  int64_t range_ns = -1;
  int64_t locking_ns = -1;
};

std::vector<std::string> Explain(const PlannedStatement& statement, const ExplainOptions& asked);

}  // namespace steno::sql
