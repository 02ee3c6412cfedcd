// Commit: every write of a transaction, at one timestamp, if everything that it read still stands.
#include <algorithm>
#include <optional>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "kv/api/commit_order.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval.h"
#include "kv/range/eval/column_conflicts.h"
#include "kv/range/span_search.h"
#include "kv/range/state.h"

namespace steno::range {
namespace {

using MaybeAnswer = absl::StatusOr<std::optional<Answer>>;

class CommitEvaluation : public Evaluation {
 public:
  CommitEvaluation(const kv::CommitRequest* request, storage::WriteBatch* batch)
      : request_(*request), batch_(batch), search_(&request->reads) {}

  MaybeAnswer Go(const EvalContext& context, int64_t steps) override {
    for (;;) {
      MaybeAnswer answer = std::nullopt;
      if (!begun_) {
        answer = Begin(context);
      } else if (picked_ < request_.writes.size()) {
        answer = Pick(context, &steps);
      } else if (present_ < request_.present.size()) {
        answer = CheckPresent(context, &steps);
      } else if (held_ < request_.held.keys.size()) {
        answer = CheckHeld(context, &steps);
      } else if (!checked_) {
        answer = Check(context, &steps);
      } else {
        answer = Fill(context, &steps);
      }
      if (!answer.ok() || answer->has_value() || steps <= 0) return answer;
    }
  }

 private:
  // Whether there is anything to do still.
  MaybeAnswer Begin(const EvalContext& context) {
    begun_ = true;
    commit_ts_ = std::max(context.txn->read_ts, request_.earliest);
    newest_.reserve(request_.writes.size());
    if (const TxnRecord* const record = context.state->committed().Find(context.txn->id)) {
      return kv::Reply(kv::CommitReply{record->commit_ts});
    }
    if (request_.abortable) {
      ASSIGN_OR_RETURN(const StagedRecord record,
                       ReadRecord({.anchor = request_.writes[0].key}, context));
      if (record.state == kv::RecordState::kAborted) {
        return kv::Refusal(kv::TxnAborted{"its gateway has given it up"});
      }
    }
    if (auto refusal = WhyQuiet(request_.writes, context)) return *std::move(refusal);
    if (context.now <= request_.expires_at) return std::nullopt;
    // The record of an earlier copy may have been collected: whether it committed is not known.
    return kv::Refusal(kv::Ambiguous{"commit expired; an earlier attempt may have committed"});
  }

  // The timestamp is above every read that the writes would change, and above every version of the
  // keys, those included that were collected.
  MaybeAnswer Pick(const EvalContext& context, int64_t* steps) {
    if (!context.state->gc_threshold().empty()) {
      commit_ts_ = std::max(commit_ts_, context.state->gc_threshold().Next());
    }
    for (; picked_ < request_.writes.size() && *steps > 0; ++picked_, --*steps) {
      const kv::Write& write = request_.writes[picked_];
      ASSIGN_OR_RETURN(const kv::Timestamp read, MaxReadAgainst(write, commit_ts_, context));
      commit_ts_ = std::max({commit_ts_, read.Next(), QuietUntil(write.key, context).Next()});
      if (IsBelow(write.key, context)) continue;
      ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOf(write.key, context));
      commit_ts_ = std::max(commit_ts_, newest.ts.Next());
      newest_.emplace(write.key, newest);
      if (request_.exact) {
        ASSIGN_OR_RETURN(const kv::Timestamp floor, FloorOf(write, context));
        if (floor <= context.txn->read_ts) continue;
        RefuseForEver(write.key, floor, context);
        if (!no_place_.has_value() || no_place_->floor < floor) {
          no_place_ = kv::NoPlace{write.key, floor};
        }
      }
    }
    if (picked_ < request_.writes.size()) return std::nullopt;
    if (no_place_.has_value()) return kv::Refusal(*std::move(no_place_));
    // Also if it was pushed, to leave a timestamp for the commit of the reader that pushed it.
    if (!request_.exact && kv::MustCommitAboveReads(request_.writes))
      commit_ts_ = commit_ts_.Next();
    return std::nullopt;
  }

  // Whether the commit is above every version of the key, whatever they are: the entries of an
  // index are written without being read, and to look for each would cost more than to write it.
  bool IsBelow(const kv::Key& key, const EvalContext& context) const {
    return !request_.exact && context.cache->points().Find(key) == nullptr &&
           context.state->intents().Find(key) == nullptr &&
           IsQuietSince(kv::Span::Point(key), commit_ts_.Prev(), context);
  }

  // What is to be there is there as of the commit, which is above its newest version.
  MaybeAnswer CheckPresent(const EvalContext& context, int64_t* steps) {
    for (; present_ < request_.present.size() && *steps > 0; ++present_, --*steps) {
      const kv::Key& key = request_.present[present_];
      ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOf(key, context));
      if (!newest.live) return kv::Refusal(kv::RefreshFailed{key, newest.ts});
      commit_ts_ = std::max(commit_ts_, newest.ts.Next());
    }
    return std::nullopt;
  }

  // What was locked is as it was, and was nobody else's since.
  MaybeAnswer CheckHeld(const EvalContext& context, int64_t* steps) {
    const std::vector<kv::Guard>& keys = request_.held.keys;
    if (!HasLocks(request_.held, context)) {
      return kv::Refusal(kv::RefreshFailed{keys[0].key, context.lease_began});
    }
    for (; held_ < keys.size() && *steps > 0; ++held_, --*steps) {
      const kv::Guard& key = keys[held_];
      NewestVersions::Newest newest;
      if (const auto it = newest_.find(key.key); it != newest_.end()) {
        newest = it->second;
      } else {
        ASSIGN_OR_RETURN(newest, NewestOf(key.key, context));
      }
      if (!IsStillHeld(key, newest, context))
        return kv::Refusal(kv::RefreshFailed{key.key, newest.ts});
      commit_ts_ = std::max(commit_ts_, newest.ts.Next());
    }
    return std::nullopt;
  }

  // Nothing that the transaction read has a version from after it did.
  MaybeAnswer Check(const EvalContext& context, int64_t* steps) {
    if (!request_.latest.empty() && commit_ts_ > request_.latest) {
      // For good: no copy of it finds a lower time.
      return kv::Refusal(kv::NoPlace{request_.writes[0].key, commit_ts_});
    }
    if (commit_ts_ > context.until) {
      return kv::Refusal(kv::Unavailable{"the lease does not reach the commit timestamp yet"});
    }
    while (!search_.done()) {
      if (*steps <= 0) return std::nullopt;
      if (auto refusal = WhyBelowThreshold(context.txn->read_ts, context)) {
        return *std::move(refusal);
      }
      if (auto changed = CheckKnown(context)) return kv::Refusal(*std::move(changed));
      if (search_.done()) break;
      if (search_.next() != nullptr &&
          IsQuietSince(*search_.next(), context.txn->read_ts, context)) {
        search_.Skip();
        continue;
      }
      ASSIGN_OR_RETURN(auto changed, search_.Go(context.txn->read_ts, commit_ts_, context, steps));
      if (!changed.has_value()) continue;
      return kv::Refusal(kv::RefreshFailed{std::move(changed->key), changed->ts});
    }
    for (; column_reads_ < request_.column_reads.size(); ++column_reads_) {
      if (*steps <= 0) return std::nullopt;
      const kv::Timestamp from = context.txn->read_ts;
      if (auto refusal = WhyBelowThreshold(from, context)) return *std::move(refusal);
      const kv::ColumnRead& read = request_.column_reads[column_reads_];
      ASSIGN_OR_RETURN(auto changed, FindColumnChange(read, from, commit_ts_, context, steps));
      if (changed.has_value()) return kv::Refusal(*std::move(changed));
    }
    checked_ = true;
    MarkReads(context);
    return std::nullopt;
  }

  // What it read is read as of the commit: nobody may change that below it any more.
  void MarkReads(const EvalContext& context) const {
    for (const kv::ColumnRead& read : request_.column_reads) {
      context.timestamps->AddRead(read.key, read.columns, commit_ts_, context.txn->id);
    }
    for (const kv::Span& span : request_.reads) {
      context.timestamps->AddRead(concurrency::SpanView::Of(span), commit_ts_, context.txn->id);
    }
    for (const kv::Key& key : request_.present) {
      context.timestamps->AddRead(key, kv::kPresence, commit_ts_, context.txn->id);
    }
    for (const kv::Guard& key : request_.held.keys) {
      if (newest_.contains(key.key)) continue;
      context.timestamps->AddRead(concurrency::SpanView::Point(key.key), commit_ts_,
                                  context.txn->id);
    }
  }

  // Most of what was read is known still, or is written too: then the engine need not be asked.
  std::optional<kv::RefreshFailed> CheckKnown(const EvalContext& context) {
    for (; search_.next() != nullptr && search_.next()->point(); search_.Skip()) {
      const kv::Key& key = search_.next()->start;
      kv::Timestamp newest;
      if (const auto it = newest_.find(key); it != newest_.end()) {
        newest = it->second.ts;
      } else if (const NewestVersions::Newest* known = context.cache->points().Find(key)) {
        newest = known->ts;
      } else {
        break;
      }
      // One above the commit may hide another below it.
      if (newest > commit_ts_) break;
      if (newest > context.txn->read_ts) return kv::RefreshFailed{key, newest};
    }
    return std::nullopt;
  }

  // What others have staged and committed at its keys, before anything else: commands that change
  // intents begin with one.
  absl::Status SettleOthers(const EvalContext& context) const {
    if (context.state->intents().empty()) return absl::OkStatus();
    for (const kv::Write& write : request_.writes) {
      if (context.state->intents().FindCommitted(write.key) == nullptr) continue;
      batch_->Delete(storage::Cf::kLocal, kv::keys::Intent(write.key));
      RETURN_IF_ERROR(SettleInPassing(write.key, context, batch_));
    }
    return absl::OkStatus();
  }

  MaybeAnswer Fill(const EvalContext& context, int64_t* steps) {
    if (filled_ == 0) RETURN_IF_ERROR(SettleOthers(context));
    for (; filled_ < request_.writes.size(); ++filled_, --*steps) {
      if (*steps <= 0) return std::nullopt;
      const kv::Write& write = request_.writes[filled_];
      if (write.value.has_value()) {
        mvcc::Put(batch_, write.key, commit_ts_, *write.value);
      } else {
        mvcc::Delete(batch_, write.key, commit_ts_);
      }
    }
    if (!batch_->empty()) {
      batch_->Put(storage::Cf::kLocal, RecordKey(context),
                  TxnRecord{commit_ts_, request_.expires_at}.Encode());
    }
    return kv::Reply(kv::CommitReply{commit_ts_});
  }

  static kv::Key RecordKey(const EvalContext& context) {
    return kv::keys::TxnRecord(context.state->range(), context.txn->id);
  }

  const kv::CommitRequest& request_;
  storage::WriteBatch* const batch_;
  bool begun_ = false;
  kv::Timestamp commit_ts_;
  // The newest versions of the keys that are written, up to request_.writes[picked_]; empty: none.
  absl::flat_hash_map<absl::string_view, NewestVersions::Newest> newest_;
  size_t picked_ = 0;
  std::optional<kv::NoPlace> no_place_;  // of an exact commit: the highest floor
  size_t present_ = 0;                   // of request_.present: the first that was not looked at
  size_t held_ = 0;                      // of request_.held.keys, likewise
  size_t column_reads_ = 0;              // of request_.column_reads, likewise
  SpanSearch search_;
  bool checked_ = false;
  size_t filled_ = 0;
};

}  // namespace

std::unique_ptr<Evaluation> EvaluateCommit(const kv::CommitRequest* request,
                                           storage::WriteBatch* batch) {
  return std::make_unique<CommitEvaluation>(request, batch);
}

}  // namespace steno::range
