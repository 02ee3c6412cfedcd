// Evaluation of bound expressions over batches.
//
// Functions and casts run column by column: first the arguments' columns, then one loop over the
// kernel. Expressions that must not evaluate all their arguments for all rows (CASE, COALESCE, AND,
// OR, IN, ...) run row by row and stop as PostgreSQL does: `CASE WHEN x <> 0 THEN 1 / x END` never
// divides by zero. A batch of one row runs row by row throughout, which saves the columns.
//
// Values have the Datum representation of the expression's type (types/datum.h). Thread-compatible:
// an EvalContext belongs to one execution; the expressions may be shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sql/expr/expr.h"
#include "sql/expr/function_host.h"
#include "sql/expr/host_calls.h"
#include "sql/types/batch.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class RoutineCalls;     // routine_calls.h
class SpilledSubquery;  // spilled_subquery.h
struct ServerView;      // server_view.h

struct EvalContext {
  // Values of $1, $2, ...: of the types that the plan states.
  std::vector<Datum> parameters;
  // Results of init plans and outer values of Apply nodes, by Expr::index of kExecParam.
  // Reading one that was never set fails with XX000.
  std::vector<std::optional<Datum>> exec_params;
  // Errors of init plans: reading the value of one fails with its error. Nothing fails where nobody
  // reads it, as in a CASE branch that is not taken.
  std::map<int, SqlError> exec_param_errors;
  // Empty, or as exec_params: null, or the rows of an init plan that had no memory for its array.
  std::vector<SpilledSubquery*> spilled_subqueries;
  const FormatSettings* settings = &FormatSettings::Default();
  FunctionHost* session = nullptr;         // null only in tests and constant folding
  const SystemCatalog* catalog = nullptr;  // see session_info.h
  const ServerView* server = nullptr;      // null in DDL, and if no expression has topics
  HostCalls* host_calls = nullptr;         // null: who evaluates cannot wait for them
  RoutineCalls* routines = nullptr;        // likewise, of functions that users made

  // The same as `settings` if a change of TimeZone and its kin takes effect at once; else null.
  FormatSettings* live_settings = nullptr;
  // Called after whatever may have changed the session's settings.
  void FollowSession() const {
    if (live_settings != nullptr) live_settings->TakeStyles(session->styles());
  }

  // What pg_sleep() has asked for so far: kernels do not wait, who runs the expressions does when
  // their rows are there.
  int64_t sleep_micros = 0;

  // By its number, the row that each tid without a key has matched (types/tid.h).
  std::map<int64_t, Datum> matched_tids = {};

  // Kernels report here; the evaluator stops at the first failure and takes it out.
  Datum Fail(SqlError e) {
    if (!failed) error = std::move(e);
    failed = true;
    return Datum::Null();
  }
  bool failed = false;
  SqlError error{};
};

// Appends the expression's value for every row of `input` to `out`, which gets its type.
SqlStatus Evaluate(const Expr& expr, const Batch& input, EvalContext& context, Column* out);
// The same, but it may stop early if the values are long. REQUIRES: `expr` is not volatile.
SqlStatus EvaluateFirstRows(const Expr& expr, const Batch& input, EvalContext& context,
                            Column* out);

// The value for one row.
SqlResult<Datum> EvaluateRow(const Expr& expr, const Batch& input, size_t row,
                             EvalContext& context);
// The value for a row that is not in a batch: slots are positions in `row`.
SqlResult<Datum> EvaluateOn(const Expr& expr, std::span<const Datum> row, EvalContext& context);

// The value of an expression without columns.
SqlResult<Datum> EvaluateConstant(const Expr& expr, EvalContext& context);

// The rows for which the predicate is true (not false, not NULL), ascending.
SqlResult<std::vector<uint32_t>> EvaluateFilter(const Expr& predicate, const Batch& input,
                                                EvalContext& context);

}  // namespace steno::sql
