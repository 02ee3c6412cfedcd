#include "sql/session/state/session_calls.h"

#include <string>
#include <type_traits>
#include <variant>

#include "base/status_macros.h"
#include "sql/replication/replication_session.h"
#include "sql/services/sequences.h"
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
    case kLogPrivileges:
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
  if (effect == CallEffect::kObserves) effects->NoteObservation();
  if (effect == CallEffect::kNone || effect == CallEffect::kObserves) return {};
  return effects->BeginLasting(effect == CallEffect::kIdempotent);
}

}  // namespace

Task<SqlResult<int64_t>> SessionCalls::Answer(const AdvisoryCall* call) {
  LastingEffects& effects = transaction_->effects();
  effects.NoteObservation();
  // Even an attempt that gets no lock counts: its replay could get it. SessionLocks keeps a retry
  // of the statement from counting a lock twice.
  if (!call->of_transaction) CO_RETURN_IF_ERROR(effects.BeginLasting(/*is_idempotent=*/true));
  const SqlResult<int64_t> answer = co_await locks_->Run(*call);
  const bool unlocks = call->kind == AdvisoryCall::Kind::kUnlock;
  if (unlocks && answer.has_value() && *answer == 0) {
    warn_(errors::Make("01000", std::string("you don't own a lock of type ") +
                                    (call->shared ? "ShareLock" : "ExclusiveLock")));
  }
  co_return answer;
}

Task<SqlResult<int64_t>> SessionCalls::Answer(const ExportSnapshotCall* /*call*/) {
  const kv::KvResult<kv::Timestamp> at = co_await transaction_->BeginKvIfNeeded()->FixReadTime();
  if (!at.has_value()) co_return FromKvError(at.error());
  if (!transaction_->looks_again()) transaction_->kv()->BeginView(kv::ViewTime::kExported, {});
  transaction_->snapshots().is_exported = true;
  co_return static_cast<int64_t>(at->raw());
}

Task<SqlResult<int64_t>> SessionCalls::Answer(const BoxedCall<CoordinationCall>* call) {
  CoordinationCall asked = call->get();
  CO_RETURN_IF_ERROR(BeginCall(EffectOfCall(asked.kind), &transaction_->effects()));
  co_return co_await coordination_->Run(std::move(asked));
}

Task<SqlResult<int64_t>> SessionCalls::Answer(const BoxedCall<ReplicationCall>* call) {
  const ReplicationCall& asked = call->get();
  CO_RETURN_IF_ERROR(BeginCall(EffectOfCall(asked.kind), &transaction_->effects()));
  CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await replication().RunFunction(asked));
  rows_ = std::make_shared<const std::vector<Row>>(std::move(rows));
  co_return int64_t{0};
}

Task<SqlResult<int64_t>> SessionCalls::Answer(const BoxedCall<LargeObjectCall>* call) {
  CO_ASSIGN_OR_RETURN(Datum result, co_await large_objects_.Run(&call->get()));
  rows_ = std::make_shared<const std::vector<Row>>(1, Row{std::move(result)});
  co_return int64_t{0};
}

Task<SqlResult<int64_t>> SessionCalls::Dispatch(const HostCall& call) {
  return std::visit(
      [this]<typename Call>(const Call& asked) -> Task<SqlResult<int64_t>> {
        if constexpr (std::is_same_v<Call, SequenceCall>) {
          CHECK(false) << "sequence calls run in batches";
          __builtin_unreachable();
        } else {
          return Answer(&asked);
        }
      },
      call);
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

Task<SqlStatus> SessionCalls::Run(std::span<const HostCall> calls,
                                  std::vector<SqlResult<int64_t>>* answers) {
  if (!identity_->is_verified()) CO_RETURN_IF_ERROR(co_await identity_->Verify());
  for (size_t i = 0; i < calls.size();) {
    if (!std::holds_alternative<SequenceCall>(calls[i])) {
      SqlResult<int64_t> answer = co_await Dispatch(calls[i]);
      // A failure ends the statement, so the call is not repeated.
      CO_RETURN_IF_ERROR(answer);
      answers->push_back(std::move(answer));
      ++i;
      continue;
    }
    std::vector<SequenceCall> batch;
    batch.reserve(calls.size() - i);
    for (; i < calls.size() && std::holds_alternative<SequenceCall>(calls[i]); ++i) {
      batch.push_back(std::get<SequenceCall>(calls[i]));
    }
    SqlStatus run = co_await sequences_->Run(batch, answers);
    CO_RETURN_IF_ERROR(run);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
