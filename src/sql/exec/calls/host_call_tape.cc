#include "sql/exec/calls/host_call_tape.h"

#include <optional>
#include <utility>
#include <variant>

#include "base/scoped_value.h"
#include "base/status_macros.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/calls/session_tape.h"
#include "sql/expr/functions/random_tape.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Whether the call must not be made with arguments, or in a branch, that a placeholder produced.
bool NeedsEarlierAnswers(const HostCall& call) {
  if (const auto* sequence = std::get_if<SequenceCall>(&call)) {
    return sequence->kind == SequenceCall::Kind::kSet;
  }
  return !std::holds_alternative<ExportSnapshotCall>(call);
}

bool MayReturnRows(const HostCall& call) {
  return std::holds_alternative<BoxedCall<CoordinationCall>>(call) ||
         std::holds_alternative<BoxedCall<ReplicationCall>>(call) ||
         std::holds_alternative<BoxedCall<LargeObjectCall>>(call);
}

}  // namespace

void HostCallTape::Begin() {
  at_ = 0;
}

SqlResult<int64_t> HostCallTape::Call(const HostCall& call) {
  // Where the expressions took another way than the last time, the rest of the tape is not for
  // them.
  if (at_ < calls_.size() && calls_[at_] != call) {
    calls_.resize(at_);
    rows_.erase(rows_.lower_bound(at_), rows_.end());
    if (answers_.size() > at_)
      answers_.erase(answers_.begin() + static_cast<ptrdiff_t>(at_), answers_.end());
  }
  if (at_ == calls_.size()) {
    if (!complete() && NeedsEarlierAnswers(call)) {
      return errors::Internal("a value that is still to come");
    }
    calls_.push_back(call);
  }
  const size_t at = at_++;
  if (at < answers_.size()) return answers_[at];
  return 1;
}

SharedRows HostCallTape::Rows() const {
  const auto found = rows_.find(at_ - 1);
  return found == rows_.end() ? nullptr : found->second;
}

Task<SqlStatus> HostCallTape::Fetch(HostCallSource* source) {
  const size_t known = answers_.size();
  const std::span<const HostCall> missing = std::span<const HostCall>(calls_).subspan(known);
  SqlStatus run = co_await source->Run(missing, &answers_);
  CO_RETURN_IF_ERROR(run);
  CHECK(complete()) << "a call without an answer";
  // There is one such call at most, as none is made before all others have their answers.
  for (size_t i = known; i < calls_.size(); ++i) {
    if (MayReturnRows(calls_[i])) rows_[i] = source->TakeRows();
  }
  co_return run;
}

Task<SqlStatus> EvaluateWithHostCalls(HostCallSource* source, EvalContext* eval,
                                      std::function<Task<SqlStatus>()> prepare,
                                      std::function<SqlStatus()> compute, RoutineHost* routines) {
  return EvaluateInPlan(nullptr, source, eval, std::move(prepare), std::move(compute), routines);
}

Task<SqlStatus> EvaluateInPlan(ExecContext* plan, HostCallSource* source, EvalContext* eval,
                               std::function<Task<SqlStatus>()> prepare,
                               std::function<SqlStatus()> compute, RoutineHost* routines) {
  HostCallTape tape;
  RoutineTape calls(&tape);
  RandomTape random;
  FunctionHost* const session = eval->session;
  std::optional<SessionTape> known;
  if (session != nullptr) known.emplace(session, &tape);
  const FormatSettings first_styles = *eval->settings;
  SqlStatus status;
  for (;;) {
    if (prepare) {
      status = co_await prepare();
      if (!status.has_value()) break;
    }
    const int64_t sleep_micros = eval->sleep_micros;
    tape.Begin();
    calls.Begin();
    if (known.has_value()) known->Begin();
    // Each run begins with the formats of the first, whatever its calls have set since.
    if (eval->live_settings != nullptr) eval->live_settings->TakeStyles(first_styles);
    {
      const ScopedValue with_session(&eval->session, known.has_value() ? &*known : nullptr);
      const ScopedValue with_calls(&eval->host_calls, source == nullptr ? nullptr : &tape);
      const ScopedValue with_routines(&eval->routines, routines == nullptr ? nullptr : &calls);
      // An exception ends the loop: `compute` cannot run again from an arbitrary point.
      status = random.Run(compute);
    }
    eval->FollowSession();
    if (tape.complete() && !calls.awaits()) break;
    eval->sleep_micros = sleep_micros;
    if (session != nullptr && !tape.complete()) CO_RETURN_IF_ERROR(session->CheckCancel());
    status = co_await (tape.complete() ? calls.Make(routines, plan) : tape.Fetch(source));
    if (!status.has_value()) break;
  }
  co_return status;
}

}  // namespace steno::sql
