// Record, probe and resolve: how a transaction that has staged its writes comes to its end.
#include <optional>
#include <string>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/version_cursor.h"
#include "kv/range/eval.h"
#include "kv/range/intents/staged.h"
#include "kv/range/state.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

using kv::RecordState;

// What one command settles; there may be 64 MiB of intents.
constexpr size_t kResolveBytesMax = 1 << 20;

struct Resolved {
  uint64_t done = 0;
  bool all = true;
};

// Adds the removal of all versions at exactly `ts` in the span: nobody else has written there at
// it. Gives where it has to go on; empty: that was all.
absl::StatusOr<kv::Key> RemoveVersions(const kv::Span& span, kv::Timestamp ts,
                                       const EvalContext& context, storage::WriteBatch* batch) {
  mvcc::VersionCursor cursor(*context.reader, span);
  for (int looked_at = 0; cursor.Valid(); cursor.NextKey(), ++looked_at) {
    if (looked_at == context.sizes.remove_keys || batch->bytes() >= kResolveBytesMax) {
      return kv::Key(cursor.key());
    }
    cursor.DescendTo(ts);
    if (!cursor.OnVersion() || cursor.ts() != ts) continue;
    batch->Delete(storage::Cf::kData, storage::EncodeMvccKey(cursor.key(), ts));
  }
  RETURN_IF_ERROR(cursor.status());
  return kv::Key();
}

// The same for an intent that is for a span. Whether it is settled now.
absl::StatusOr<bool> ResolveSpan(const kv::Key& start, const IntentTable::Held& held, bool commit,
                                 const EvalContext& context, storage::WriteBatch* batch) {
  batch->Delete(storage::Cf::kLocal, kv::keys::Intent(start));
  if (commit) return true;
  storage::WriteBatch removal;
  ASSIGN_OR_RETURN(const kv::Key next,
                   RemoveVersions({start, held.end}, held.ts, context, &removal));
  if (!next.empty()) {
    const Intent rest{.txn = held.txn,
                      .ts = held.ts,
                      .owner = held.owner,
                      .value = std::nullopt,
                      .end = held.end};
    batch->Put(storage::Cf::kLocal, kv::keys::Intent(next), rest.Encode());
  }
  // Commands that change intents begin with one.
  batch->Append(removal);
  return next.empty();
}

// Adds to `batch` what makes a version of an intent for one key, or takes it away.
absl::Status ResolveKey(const kv::Key& key, const IntentTable::Held& held, bool commit,
                        const EvalContext& context, storage::WriteBatch* batch) {
  batch->Delete(storage::Cf::kLocal, kv::keys::Intent(key));
  if (!commit) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadIntentValue(key, held, context));
  if (value.has_value()) {
    mvcc::Put(batch, key, held.ts, *value);
  } else {
    mvcc::Delete(batch, key, held.ts);
  }
  return absl::OkStatus();
}

// The same for all that the transaction has in the spans. What commits is what stands at `ts`.
absl::StatusOr<Resolved> Resolve(const std::vector<kv::Span>& spans, bool commit, kv::Timestamp ts,
                                 const EvalContext& context, storage::WriteBatch* batch) {
  const kv::TxnId& txn = context.txn->id;
  Resolved resolved;
  absl::Status failed;
  const auto takes_more = [&] {
    resolved.all = resolved.all && failed.ok() && resolved.done < context.sizes.resolve_keys &&
                   batch->bytes() < kResolveBytesMax;
    return resolved.all;
  };
  const auto resolve_span = [&](const kv::Key& start, const IntentTable::Held& held) {
    if (!takes_more()) return false;
    const absl::StatusOr<bool> settled =
        ResolveSpan(start, held, commit && held.ts == ts, context, batch);
    failed = settled.status();
    resolved.all = settled.ok() && *settled;
    resolved.done += resolved.all;
    return true;
  };
  const auto resolve_key = [&](const kv::Key& key, const IntentTable::Held& held) {
    if (!takes_more()) return false;
    failed = ResolveKey(key, held, commit && held.ts == ts, context, batch);
    ++resolved.done;
    return true;
  };
  const auto remove_trace = [&](const kv::Key& key, const IntentTable::Held&) {
    if (!takes_more()) return false;
    batch->Delete(storage::Cf::kLocal, kv::keys::Trace(key, txn));
    ++resolved.done;
    return true;
  };
  for (const kv::Span& span : spans) {
    context.state->intents().VisitSpansOf(txn, span, resolve_span);
    context.state->intents().VisitOf(txn, span, resolve_key);
    context.state->intents().VisitTracesOf(txn, span, remove_trace);
  }
  RETURN_IF_ERROR(failed);
  return resolved;
}

}  // namespace

absl::StatusOr<StagedRecord> ReadRecord(const kv::StagedTxn& owner, const EvalContext& context) {
  // It may have committed by one proposal, before its range was split.
  if (const TxnRecord* const record = context.state->committed().Find(context.txn->id)) {
    return StagedRecord{.state = RecordState::kCommitted,
                        .ts = record->commit_ts,
                        .expires_at = record->expires_at,
                        .writes = {}};
  }
  const kv::Key key = kv::keys::StagedRecord(owner.anchor, context.txn->id);
  ASSIGN_OR_RETURN(const auto stored, ReadByKey(key, context));
  if (!stored.has_value()) return StagedRecord();
  std::optional<StagedRecord> record = StagedRecord::Decode(*stored);
  if (!record.has_value()) return absl::DataLossError("a damaged record of a staged transaction");
  return *std::move(record);
}

EvalResult EvalRecord(const kv::RecordRequest& request, const EvalContext& context,
                      storage::WriteBatch* batch) {
  ASSIGN_OR_RETURN(const StagedRecord record, ReadRecord(request.owner, context));
  // No request of the transaction can make one any more, whatever leaseholder it comes to: none has
  // a clock that is further behind.
  const kv::Timestamp expired = request.owner.expires_at.Plus(context.max_offset_us);
  if (record.state == RecordState::kNone && context.now > expired) {
    return kv::Reply(kv::RecordReply{RecordState::kExpired});
  }
  StagedRecord next = After(record, request.action, context.txn->read_ts);
  if (next.expires_at.empty()) next.expires_at = request.owner.expires_at;
  if (next.state != record.state || next.writes.keys != record.writes.keys) {
    batch->Put(storage::Cf::kLocal, kv::keys::StagedRecord(request.owner.anchor, context.txn->id),
               next.Encode());
  }
  kv::RecordReply reply{next.state, next.ts, std::move(next.writes)};
  const bool committed = reply.state == RecordState::kCommitted;
  if (committed || reply.state == RecordState::kAborted) {
    ASSIGN_OR_RETURN(const Resolved resolved,
                     Resolve(request.resolve, committed, reply.ts, context, batch));
    reply.resolved = resolved.done;
  }
  return kv::Reply(std::move(reply));
}

EvalResult EvalProbe(const kv::ProbeRequest& request, const EvalContext& context) {
  const kv::TxnMeta& txn = *context.txn;
  kv::CountReply reply;
  for (const kv::Span& span : request.spans) {
    // Nobody's read: it binds the transaction as well.
    context.timestamps->AddRead(concurrency::SpanView::Of(span), txn.read_ts, kv::TxnId());
    const auto count = [&](const kv::Key&, const IntentTable::Held& held) {
      reply.count += held.ts == txn.read_ts;
      return true;
    };
    context.state->intents().VisitOf(txn.id, span, count);
    context.state->intents().VisitSpansOf(txn.id, span, count);
    context.state->intents().VisitTracesOf(txn.id, span, count);
  }
  return kv::Reply(reply);
}

EvalResult EvalResolve(const kv::ResolveRequest& request, const EvalContext& context,
                       storage::WriteBatch* batch) {
  ASSIGN_OR_RETURN(const Resolved resolved,
                   Resolve(request.spans, request.commit, context.txn->read_ts, context, batch));
  return kv::Reply(kv::CountReply{resolved.all ? 0u : 1u});
}

// No part sees what the others write, and none looks at it: each is about its own transaction.
EvalResult EvalSettle(const kv::SettleRequest& request, const EvalContext& context,
                      storage::WriteBatch* batch) {
  kv::SettleReply settled;
  settled.parts.reserve(request.parts.size());
  for (const kv::Settlement& part : request.parts) {
    const kv::TxnMeta txn{.id = part.txn, .read_ts = part.at, .uncertainty_limit = part.at};
    EvalContext own = context;
    own.txn = &txn;
    const auto* const record = std::get_if<kv::RecordRequest>(&part.request);
    ASSIGN_OR_RETURN(Answer answer,
                     record != nullptr
                         ? EvalRecord(*record, own, batch)
                         : EvalResolve(std::get<kv::ResolveRequest>(part.request), own, batch));
    if (std::holds_alternative<kv::Refusal>(answer)) return answer;
    kv::Reply& reply = std::get<kv::Reply>(answer);
    if (auto* const state = std::get_if<kv::RecordReply>(&reply)) {
      settled.parts.emplace_back(std::move(*state));
    } else {
      settled.parts.emplace_back(std::get<kv::CountReply>(reply));
    }
  }
  return kv::Reply(std::move(settled));
}

}  // namespace steno::range
