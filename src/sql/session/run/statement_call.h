#pragma once

#include <cstdint>
#include <vector>

#include "sql/results/result_buffer.h"
#include "sql/session/plans/portals.h"
#include "sql/session/run/answer_checksum.h"

namespace steno::sql {

// What a statement of the client has returned.
struct StatementTotals {
  int64_t rows = 0;         // returned or changed
  AnswerChecksum checksum;  // covers rows only within a transaction block
};

// What one statement runs with.
struct StatementCall {
  PreparedPtr statement;
  std::vector<Datum> parameters;
  std::shared_ptr<const ParameterSource> parameter_source = nullptr;
  ResultBuffer* out = nullptr;
  StatementTotals* totals = nullptr;  // null for the statements of functions
  Portal* portal = nullptr;           // under Execute
  int64_t max_rows = 0;
  bool opens_only = false;           // the portal is suspended before its first row
  bool alone = true;                 // the only statement of its Query
  bool simple = true;                // not of the extended protocol
  bool only_queries_follow = false;  // in its implicit transaction
  bool may_commit = false;           // no transaction block or other statement is around it

  const ast::Statement* tree() const { return statement->statement(); }
  // A cursor returns rows, but has no syntax tree.
  bool is_cursor() const { return tree() == nullptr && statement->returns_rows; }
  bool is_empty() const { return tree() == nullptr && !statement->returns_rows; }
  // Whether the client's message ends the implicit transaction.
  bool is_last_message() const { return simple || out->IsBeforeSync(); }
};

using Outcome = SqlResult<ExecuteOutcome>;

// Runs the statements of functions, procedures and triggers.
class NestedRunner {
 public:
  virtual ~NestedRunner() = default;
  virtual Task<Outcome> RunNested(const StatementCall* call) = 0;
};

}  // namespace steno::sql
