// Refresh and guards: what was read, or is relied on, has not changed.
#include <utility>

#include "base/status_macros.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"
#include "kv/range/eval/column_conflicts.h"
#include "kv/range/span_search.h"

namespace steno::range {
namespace {

// Every statement asks for the same few.
absl::StatusOr<NewestVersions::Newest> NewestOfGuarded(const kv::Key& key,
                                                       const EvalContext& context) {
  const bool known = context.cache->points().Find(key) != nullptr;
  ASSIGN_OR_RETURN(NewestVersions::Newest newest, NewestOf(key, context));
  if (!known) context.cache->points().Insert(key, newest);
  return newest;
}

class RefreshEvaluation : public Evaluation {
 public:
  explicit RefreshEvaluation(const kv::RefreshRequest* request)
      : request_(*request), search_(&request->spans) {}

  absl::StatusOr<std::optional<Answer>> Go(const EvalContext& context, int64_t steps) override {
    const kv::TxnMeta& txn = *context.txn;
    // An intent is as good as a version: none comes, and none is settled, while this has its
    // latches.
    if (!context.state->intents().empty() && !std::exchange(has_begun_, true)) {
      for (const kv::Span& span : request_.spans) {
        auto other = context.state->intents().FindOther(txn.id, span, request_.from, txn.read_ts);
        if (other.has_value()) return kv::Refusal(kv::RefreshFailed{other->first, other->second});
      }
    }
    while (!search_.done()) {
      if (steps <= 0) return std::nullopt;
      // A deletion since `from` leaves no trace once it is collected.
      if (auto refusal = WhyBelowThreshold(request_.from, context)) return *std::move(refusal);
      if (search_.next() != nullptr && IsQuietSince(*search_.next(), request_.from, context)) {
        search_.Skip();
        continue;
      }
      ASSIGN_OR_RETURN(auto changed, search_.Go(request_.from, txn.read_ts, context, &steps));
      if (!changed.has_value()) continue;
      return kv::Refusal(kv::RefreshFailed{std::move(changed->key), changed->ts});
    }
    for (; column_reads_ < request_.column_reads.size(); ++column_reads_) {
      if (steps <= 0) return std::nullopt;
      if (auto refusal = WhyBelowThreshold(request_.from, context)) return *std::move(refusal);
      const kv::ColumnRead& read = request_.column_reads[column_reads_];
      ASSIGN_OR_RETURN(auto changed,
                       FindColumnChange(read, request_.from, txn.read_ts, context, &steps));
      if (changed.has_value()) return kv::Refusal(*std::move(changed));
    }
    for (; looked_at_ < request_.held.keys.size(); ++looked_at_, --steps) {
      if (steps <= 0) return std::nullopt;
      const kv::Guard& key = request_.held.keys[looked_at_];
      ASSIGN_OR_RETURN(auto changed, WhyNotHeld(key, context));
      if (changed.has_value()) return kv::Refusal(*std::move(changed));
    }
    for (const kv::Span& span : request_.spans) {
      context.timestamps->AddRead(concurrency::SpanView::Of(span), txn.read_ts, txn.id);
    }
    for (const kv::ColumnRead& read : request_.column_reads) {
      context.timestamps->AddRead(read.key, read.columns, txn.read_ts, txn.id);
    }
    for (const kv::Guard& key : request_.held.keys) {
      context.timestamps->AddRead(concurrency::SpanView::Point(key.key), txn.read_ts, txn.id);
    }
    return kv::Reply(kv::EmptyReply{});
  }

 private:
  absl::StatusOr<std::optional<kv::RefreshFailed>> WhyNotHeld(const kv::Guard& key,
                                                              const EvalContext& context) const {
    if (!HasLocks(request_.held, context)) return kv::RefreshFailed{key.key, context.lease_began};
    // One that has committed is the newest version, which may be what was locked.
    if (context.state->intents().FindCommitted(key.key) == nullptr) {
      auto other = context.state->intents().FindOther(context.txn->id, kv::Span::Point(key.key),
                                                      kv::Timestamp(), context.txn->read_ts);
      if (other.has_value()) return kv::RefreshFailed{other->first, other->second};
    }
    ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOf(key.key, context));
    if (IsStillHeld(key, newest, context) && newest.ts <= context.txn->read_ts) return std::nullopt;
    return kv::RefreshFailed{key.key, newest.ts};
  }

  const kv::RefreshRequest& request_;
  SpanSearch search_;
  size_t looked_at_ = 0;     // of request_.held.keys
  size_t column_reads_ = 0;  // of request_.column_reads
  bool has_begun_ = false;
};

}  // namespace

std::unique_ptr<Evaluation> EvaluateRefresh(const kv::RefreshRequest* request) {
  return std::make_unique<RefreshEvaluation>(request);
}

// Another version above the read timestamp fails the guard: the cached schema is about to be old,
// and the transaction would only find out when it commits. The expected version above it proves
// nothing about the time of the read: the transaction has to move there first.
EvalResult EvalGuard(const kv::Guard& guard, const EvalContext& context) {
  if (auto refusal = WhyBelowThreshold(context.txn->read_ts, context)) return *std::move(refusal);
  ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOfGuarded(guard.key, context));
  if (!IsStill(guard, newest)) return kv::Refusal(kv::GuardFailed{guard.key});
  if (newest.ts > context.txn->read_ts) {
    return kv::Refusal(kv::ReadUncertain{guard.key, newest.ts});
  }
  context.timestamps->AddRead(concurrency::SpanView::Point(guard.key), context.txn->read_ts,
                              context.txn->id);
  return kv::Reply(kv::EmptyReply{});
}

}  // namespace steno::range
