#include "sql/routines/helper_calls.h"

#include <algorithm>

#include "sql/binder/stored/open.h"
#include "sql/expr/routine_calls.h"
#include "sql/routines/routine_call.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

enum FoldArgument : uint8_t {
  kStepText,
  kFinishText,
  kStepIsStrict,
  kFinishIsStrict,
  kFirstState,
  kArgumentRows,
};

}  // namespace

void HelperCalls::BeginStatement() {
  for (const PreparedPtr& statement : std::exchange(unguarded_, {})) statement->plan = nullptr;
  if (statements_.size() > kKeptMax) statements_.clear();
}

SqlResult<PreparedPtr> HelperCalls::Prepare(std::string_view text, std::vector<TypeId> parameters) {
  PreparedPtr& kept = statements_[{std::string(text), parameters}];
  if (kept != nullptr) return kept;
  auto statement = std::make_shared<PreparedStatement>();
  ASSIGN_OR_RETURN(statement->parsed, OpenHelperQuery(text));
  statement->source = std::make_shared<const std::string>(text.substr(0, statement->parsed.end));
  statement->declared = std::move(parameters);
  return kept = std::move(statement);
}

Task<SqlResult<Datum>> HelperCalls::Run(RoutineCall* host, const Expr* call,
                                        std::vector<Datum> args) {
  if (call->routine.oid == kFoldCall) co_return co_await Fold(host, call, std::move(args));
  std::vector<TypeId> types;
  for (size_t i = 1; i < args.size(); ++i) types.push_back(call->args[i]->type.id);
  CO_ASSIGN_OR_RETURN(PreparedPtr condition, Prepare(args[0].as_string(), std::move(types)));
  args.erase(args.begin());
  co_return co_await host->EvaluateQuery(std::move(condition), std::move(args));
}

Task<SqlResult<Datum>> HelperCalls::Fold(RoutineCall* host, const Expr* call,
                                         std::vector<Datum> args) {
  const auto prepare = [&](FoldArgument text, std::vector<TypeId> types) -> SqlResult<PreparedPtr> {
    ASSIGN_OR_RETURN(PreparedPtr statement, Prepare(args[text].as_string(), std::move(types)));
    if (std::ranges::count(unguarded_, statement) == 0) unguarded_.push_back(statement);
    return statement;
  };
  const std::vector<TypeId> state_type = {call->args[kFirstState]->type.id};
  Datum state = args[kFirstState];
  if (!args[kArgumentRows].is_null()) {
    const std::vector<Datum>& rows = args[kArgumentRows].as_array().elements;
    std::vector<TypeId> types = state_type;
    for (const Type& type : rows[0].as_record().types) types.push_back(type.id);
    CO_ASSIGN_OR_RETURN(const PreparedPtr step, prepare(kStepText, std::move(types)));
    const bool strict = args[kStepIsStrict].as_bool();
    // A strict step skips rows with a NULL, and without a first state the first value becomes it.
    bool waits_for_first = strict && state.is_null();
    for (const Datum& row : rows) {
      CO_RETURN_IF_ERROR(host->CheckGoOn());
      std::vector<Datum> values = row.as_record().values;
      if (strict && std::ranges::any_of(values, &Datum::is_null)) continue;
      if (std::exchange(waits_for_first, false)) {
        state = values[0];
      } else if (!strict || !state.is_null()) {
        values.insert(values.begin(), std::move(state));
        CO_ASSIGN_OR_RETURN(state, co_await host->EvaluateQuery(step, std::move(values)));
      }
    }
  }
  if (args[kFinishText].is_null()) co_return state;
  if (args[kFinishIsStrict].as_bool() && state.is_null()) co_return state;
  CO_ASSIGN_OR_RETURN(PreparedPtr finish, prepare(kFinishText, state_type));
  std::vector<Datum> last(1, std::move(state));
  co_return co_await host->EvaluateQuery(std::move(finish), std::move(last));
}

}  // namespace steno::sql
