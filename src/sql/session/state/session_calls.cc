#include "sql/session/state/session_calls.h"

#include <algorithm>
#include <string>

#include "base/status_macros.h"
#include "sql/replication/replication_session.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

enum class CallEffect : uint8_t {
  kNone,        // or a rollback undoes it
  kObserves,    // it reads outside the transaction, and may wait
  kIdempotent,  // it lasts, but a second call adds nothing
  kLasting,
};

CallEffect EffectOfCall(ReplicationCall::Kind kind) {
  using enum ReplicationCall::Kind;
  switch (kind) {
    case kControlCheckpoint:
    case kEmitTransactionalMessage:
      return CallEffect::kNone;
    case kPeekChanges:
    case kSubscriptionStatus:
    case kControlSystem:
      return CallEffect::kObserves;
    case kAdvanceSlot:
    case kAdvanceSubscription:
      return CallEffect::kIdempotent;
    case kCreateSlot:
    case kCopySlot:
    case kDropSlot:
    case kGetChanges:
    case kEmitMessage:
      break;
  }
  return CallEffect::kLasting;
}

CallEffect EffectOfCall(CoordinationCall::Kind kind) {
  using enum CoordinationCall::Kind;
  switch (kind) {
    case kNotify:
    case kChannels:
      return CallEffect::kNone;
    case kLeader:
    case kRead:
    case kWatch:
    case kRevision:
    case kNotifications:
      return CallEffect::kObserves;
    case kLock:
    case kShare:
      return CallEffect::kIdempotent;
    case kUnlock:
    case kBreakLock:
    case kAppend:
      break;
  }
  return CallEffect::kLasting;
}

SqlStatus BeginCall(CallEffect effect, LastingEffects* effects) {
  if (effect == CallEffect::kObserves) effects->NoteIrreversible();
  if (effect == CallEffect::kNone || effect == CallEffect::kObserves) return {};
  return effects->BeginLasting(effect == CallEffect::kIdempotent);
}

}  // namespace

Task<SqlResult<int64_t>> SessionCalls::Lock(AdvisoryCall call) {
  LastingEffects& effects = transaction_->effects();
  effects.NoteIrreversible();
  // Even an attempt that gets no lock counts: its replay could get it. SessionLocks keeps a retry
  // of the statement from counting a lock twice.
  if (!call.of_transaction) CO_RETURN_IF_ERROR(effects.BeginLasting(/*is_idempotent=*/true));
  const SqlResult<int64_t> answer = co_await locks_->Run(call);
  const bool unlocks = call.kind == AdvisoryCall::Kind::kUnlock;
  if (unlocks && answer.has_value() && *answer == 0) {
    warn_(errors::Make("01000", std::string("you don't own a lock of type ") +
                                    (call.shared ? "ShareLock" : "ExclusiveLock")));
  }
  co_return answer;
}

Task<SqlResult<int64_t>> SessionCalls::ExportSnapshot() {
  const kv::KvResult<kv::Timestamp> at = co_await transaction_->BeginKvIfNeeded()->FixReadTime();
  if (!at.has_value()) co_return FromKvError(at.error());
  co_return static_cast<int64_t>(at->raw());
}

SharedRows SessionCalls::TakeRows() {
  return rows_ != nullptr ? std::move(rows_) : coordination_->TakeRows();
}

ReplicationSession& SessionCalls::replication() {
  if (replication_ == nullptr) replication_ = new_replication_();
  return *replication_;
}

Task<void> SessionCalls::Close() {
  if (replication_ != nullptr) co_await replication_->Close();
}

Task<SqlStatus> SessionCalls::Run(std::span<const SequenceCall> calls,
                                  std::vector<SqlResult<int64_t>>* answers) {
  const auto is_single = [](const SequenceCall& call) {
    return call.kind == SequenceCall::Kind::kAdvisory ||
           call.kind == SequenceCall::Kind::kCoordination ||
           call.kind == SequenceCall::Kind::kExportSnapshot;
  };
  while (!calls.empty()) {
    if (is_single(calls[0])) {
      SqlResult<int64_t> answer = 0;
      if (calls[0].kind == SequenceCall::Kind::kAdvisory) {
        answer = co_await Lock(calls[0].advisory);
      } else if (calls[0].kind == SequenceCall::Kind::kExportSnapshot) {
        answer = co_await ExportSnapshot();
      } else if (const auto& call = calls[0].coordination.call->large_object; call.has_value()) {
        CO_ASSIGN_OR_RETURN(Datum result, co_await large_objects_.Run(&*call));
        rows_ = std::make_shared<const std::vector<Row>>(1, Row{std::move(result)});
      } else if (const auto& asked = calls[0].coordination.call->replication; asked.has_value()) {
        CO_RETURN_IF_ERROR(BeginCall(EffectOfCall(asked->kind), &transaction_->effects()));
        CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await replication().RunFunction(*asked));
        rows_ = std::make_shared<const std::vector<Row>>(std::move(rows));
      } else {
        CoordinationCall call = *calls[0].coordination.call;
        CO_RETURN_IF_ERROR(BeginCall(EffectOfCall(call.kind), &transaction_->effects()));
        answer = co_await coordination_->Run(std::move(call));
      }
      // One that was not taken ends the statement: it is not asked again for the same place.
      CO_RETURN_IF_ERROR(answer);
      answers->push_back(std::move(answer));
      calls = calls.subspan(1);
      continue;
    }
    const auto end = std::find_if(calls.begin(), calls.end(), is_single);
    const auto count = static_cast<size_t>(end - calls.begin());
    SqlStatus run = co_await sequences_->Run(calls.first(count), answers);
    CO_RETURN_IF_ERROR(run);
    calls = calls.subspan(count);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
