// Stage: the writes of a transaction over several ranges, as intents at exactly the timestamp that
// its commit tries, and in the range of its lowest key the record that lists all of them.
#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/range/eval.h"
#include "kv/range/intents/staged.h"

namespace steno::range {
namespace {

using kv::RecordState;
using MaybeAnswer = absl::StatusOr<std::optional<Answer>>;

class StageEvaluation : public Evaluation {
 public:
  StageEvaluation(const kv::StageRequest* request, storage::WriteBatch* batch)
      : request_(*request), batch_(batch) {}

  MaybeAnswer Go(const EvalContext& context, int64_t steps) override {
    if (!std::exchange(begun_, true)) {
      ASSIGN_OR_RETURN(std::optional<Answer> answer, Begin(context));
      if (answer.has_value()) return answer;
    }
    for (; looked_at_ < request_.writes.size(); ++looked_at_, --steps) {
      if (steps <= 0) return std::nullopt;
      const kv::Key& key = request_.writes[looked_at_].key;
      // Both kinds of intent are stored under keys::Intent. This is a refusal and not a CHECK
      // because the request comes from another node.
      if (context.state->intents().HasSpanOf(context.txn->id, key)) {
        return kv::Refusal(kv::TxnAborted{"an earlier attempt to commit left span intents"});
      }
      RETURN_IF_ERROR(LookAt(request_.writes[looked_at_], context));
    }
    if (refusal_.has_value()) return kv::Refusal(*std::move(refusal_));
    for (; filled_ < request_.writes.size(); ++filled_, --steps) {
      if (steps <= 0) return std::nullopt;
      RETURN_IF_ERROR(Fill(request_.writes[filled_], context));
    }
    return Finish(context);
  }

 private:
  // The record's word, where it is final, or staged at a later timestamp.
  MaybeAnswer Begin(const EvalContext& context) {
    if (request_.record.has_value()) {
      ASSIGN_OR_RETURN(record_, ReadRecord(request_.owner, context));
      const bool stands =
          record_.state == RecordState::kCommitted || record_.state == RecordState::kAborted ||
          (record_.state == RecordState::kStaged && record_.ts > context.txn->read_ts);
      if (stands) return kv::Reply(kv::RecordReply{record_.state, record_.ts, record_.writes});
    }
    if (auto refusal = WhyQuiet(request_.writes, context)) return *std::move(refusal);
    if (context.now <= request_.owner.expires_at) return std::nullopt;
    // The record of an earlier copy may have been collected.
    return kv::Refusal(kv::Ambiguous{"commit expired; an earlier attempt may have committed"});
  }

  // One of another transaction is known to have committed, or this would wait for it.
  static const IntentTable::Held* FindOwn(const kv::Key& key, const EvalContext& context) {
    const IntentTable::Held* const held = context.state->intents().Find(key);
    if (held == nullptr || held->txn == context.txn->id) return held;
    CHECK(held->committed) << "another transaction's intent";
    return nullptr;
  }

  absl::Status LookAt(const kv::Write& write, const EvalContext& context) {
    const kv::Key& key = write.key;
    const kv::Timestamp ts = context.txn->read_ts;
    const IntentTable::Held* const held = FindOwn(key, context);
    if (held != nullptr && held->ts == ts) return absl::OkStatus();
    ASSIGN_OR_RETURN(kv::Timestamp floor, FloorOf(write, context));
    if (held != nullptr) floor = std::max(floor, held->ts);
    if (floor <= ts) return absl::OkStatus();
    RefuseForEver(key, floor, context);
    if (!refusal_.has_value() || refusal_->floor < floor) refusal_ = kv::NoPlace{key, floor};
    return absl::OkStatus();
  }

  // What stands already, after a repetition, is not written again.
  absl::Status Fill(const kv::Write& write, const EvalContext& context) {
    const IntentTable::Held* const own = FindOwn(write.key, context);
    if (own != nullptr && own->ts == context.txn->read_ts) return absl::OkStatus();
    Intent intent{.txn = context.txn->id,
                  .ts = context.txn->read_ts,
                  .owner = request_.owner,
                  .value = std::nullopt};
    if (write.value.has_value()) intent.value = *write.value;
    // First, as commands that change intents begin with one.
    batch_->Put(storage::Cf::kLocal, kv::keys::Intent(write.key), intent.Encode());
    return own == nullptr ? SettleInPassing(write.key, context, batch_) : absl::OkStatus();
  }

  MaybeAnswer Finish(const EvalContext& context) {
    if (!request_.record.has_value()) return kv::Reply(kv::EmptyReply{});
    const kv::Timestamp ts = context.txn->read_ts;
    if (record_.state != RecordState::kStaged || record_.ts != ts) {
      const StagedRecord record{.state = RecordState::kStaged,
                                .ts = ts,
                                .expires_at = request_.owner.expires_at,
                                .writes = *request_.record};
      batch_->Put(storage::Cf::kLocal,
                  kv::keys::StagedRecord(request_.owner.anchor, context.txn->id), record.Encode());
    }
    return kv::Reply(kv::RecordReply{RecordState::kStaged, ts});
  }

  const kv::StageRequest& request_;
  storage::WriteBatch* const batch_;
  bool begun_ = false;
  StagedRecord record_;  // as it was
  size_t looked_at_ = 0;
  std::optional<kv::NoPlace> refusal_;
  size_t filled_ = 0;
};

// A timestamp that was refused is tried again that much above what is served now.
constexpr int64_t kAheadUs = 50'000;

}  // namespace

// What the transaction will write is not known here, so its timestamp has to be above all that was
// read and written in the spans. The range's clock says that without looking.
EvalResult EvalStageSpans(const kv::StageSpansRequest& request, const EvalContext& context,
                          storage::WriteBatch* batch) {
  const kv::Timestamp ts = context.txn->read_ts;
  if (context.now > request.owner.expires_at) {
    return kv::Refusal(kv::Ambiguous{"commit expired; an earlier attempt may have committed"});
  }
  if (std::ranges::any_of(request.spans, &kv::Span::point)) {
    return kv::Refusal(kv::Unavailable{"an intent for a span without an end"});
  }
  if (auto refusal = WhyQuiet(request.spans, context)) return *std::move(refusal);
  for (const kv::Span& span : request.spans) {
    // A delayed copy of an earlier attempt must not move the intent back.
    bool stands = false;
    context.state->intents().VisitSpansOf(context.txn->id, kv::Span::Point(span.start),
                                          [&](const kv::Key&, const IntentTable::Held& held) {
                                            stands = held.ts >= ts && held.end == span.end;
                                            return false;
                                          });
    if (stands) continue;
    const kv::Timestamp read =
        context.timestamps->GetMaxRead(concurrency::SpanView::Of(span), context.txn->id);
    const kv::Timestamp served = std::max({context.now, read, QuietUntil(span, context)});
    if (ts <= served) return kv::Refusal(kv::NoPlace{span.start, served.Plus(kAheadUs)});
    const Intent intent{.txn = context.txn->id,
                        .ts = ts,
                        .owner = request.owner,
                        .value = std::nullopt,
                        .end = span.end};
    batch->Put(storage::Cf::kLocal, kv::keys::Intent(span.start), intent.Encode());
  }
  return kv::Reply(kv::EmptyReply{});
}

std::unique_ptr<Evaluation> EvaluateStage(const kv::StageRequest* request,
                                          storage::WriteBatch* batch) {
  return std::make_unique<StageEvaluation>(request, batch);
}

}  // namespace steno::range
