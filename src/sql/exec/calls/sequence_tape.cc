#include "sql/exec/calls/sequence_tape.h"

#include <optional>
#include <utility>

#include "base/status_macros.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/calls/session_tape.h"
#include "sql/types/errors.h"

namespace steno::sql {

void SequenceTape::Begin() {
  at_ = 0;
}

SqlResult<int64_t> SequenceTape::Call(const SequenceCall& call) {
  // Where the expressions took another way than the last time, the rest of the tape is not for
  // them.
  if (at_ < calls_.size() && calls_[at_] != call) {
    calls_.resize(at_);
    rows_.erase(rows_.lower_bound(at_), rows_.end());
    if (answers_.size() > at_)
      answers_.erase(answers_.begin() + static_cast<ptrdiff_t>(at_), answers_.end());
  }
  if (at_ == calls_.size()) {
    // What it is to be set to may rest on a placeholder, and so may whether a lock is to be taken.
    const bool is_final = call.kind == SequenceCall::Kind::kSet ||
                          call.kind == SequenceCall::Kind::kAdvisory ||
                          call.kind == SequenceCall::Kind::kCoordination;
    if (is_final && !complete()) {
      return errors::Internal("a value that is still to come");
    }
    calls_.push_back(call);
  }
  const size_t at = at_++;
  if (at < answers_.size()) return answers_[at];
  return 1;
}

SharedRows SequenceTape::Rows() const {
  const auto found = rows_.find(at_ - 1);
  return found == rows_.end() ? nullptr : found->second;
}

Task<SqlStatus> SequenceTape::Fetch(SequenceSource* source) {
  const size_t known = answers_.size();
  const std::vector<SequenceCall> missing(calls_.begin() + static_cast<ptrdiff_t>(answers_.size()),
                                          calls_.end());
  SqlStatus run = co_await source->Run(missing, &answers_);
  CO_RETURN_IF_ERROR(run);
  CHECK(complete()) << "a call without an answer";
  // There is one such call at most, as none is made before all others have their answers.
  for (size_t i = known; i < calls_.size(); ++i) {
    if (calls_[i].kind == SequenceCall::Kind::kCoordination) rows_[i] = source->TakeRows();
  }
  co_return run;
}

Task<SqlStatus> EvaluateWithSequences(SequenceSource* source, EvalContext* eval,
                                      std::function<Task<SqlStatus>()> prepare,
                                      std::function<SqlStatus()> compute, RoutineHost* routines) {
  SequenceTape tape;
  RoutineTape calls(&tape);
  SequenceCalls* const outer = eval->sequences;
  FunctionHost* const session = eval->session;
  std::optional<SessionTape> known;
  if (session != nullptr) known.emplace(session);
  const int64_t sleep_micros = eval->sleep_micros;
  SqlStatus status;
  for (;;) {
    if (prepare) {
      status = co_await prepare();
      if (!status.has_value()) break;
    }
    tape.Begin();
    calls.Begin();
    if (known.has_value()) {
      known->Begin();
      eval->session = &*known;
    }
    eval->sequences = source == nullptr ? nullptr : &tape;
    eval->routines = routines == nullptr ? nullptr : &calls;
    status = compute();
    eval->sequences = outer;
    eval->session = session;
    eval->routines = nullptr;
    if (tape.complete() && !calls.awaits()) break;
    eval->sleep_micros = sleep_micros;
    status = co_await (tape.complete() ? calls.Make(routines) : tape.Fetch(source));
    if (!status.has_value()) break;
  }
  co_return status;
}

}  // namespace steno::sql
