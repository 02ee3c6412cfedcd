#include "kv/range/eval.h"

#include <algorithm>
#include <variant>

#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/distance.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/eval/column_conflicts.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {

absl::StatusOr<std::optional<std::string>> ReadByKey(kv::KeyView local,
                                                     const EvalContext& context) {
  const auto* const deferred = context.state->deferred().Find(local);
  if (deferred != nullptr) return *deferred;
  return context.reader->Get(storage::Cf::kLocal, local);
}

absl::StatusOr<std::optional<std::string>> ReadIntentValue(kv::KeyView key,
                                                           const IntentTable::Held& held,
                                                           const EvalContext& context) {
  if (!held.live) return std::nullopt;
  if (held.value && held.value->size() <= context.sizes.intent_value_bytes) return held.value;
  ASSIGN_OR_RETURN(const auto stored, ReadByKey(kv::keys::Intent(key), context));
  const std::optional<Intent> intent = stored.has_value() ? Intent::Decode(*stored) : std::nullopt;
  if (intent && intent->txn == held.txn && intent->ts == held.ts && intent->value) {
    return std::string(*intent->value);
  }
  // Another thread is applying the key's next write, whose latch admits older readers. That command
  // has turned the intent into a version before the table in memory knows.
  ASSIGN_OR_RETURN(mvcc::GetResult read, mvcc::Get(*context.reader, key, {.ts = held.ts}));
  auto& version = std::get<kv::GetReply>(read);
  if (version.version != held.ts || !version.value)
    return absl::DataLossError("an intent is damaged");
  return std::move(version.value);
}

absl::StatusOr<std::optional<kv::GetReply>> ReadCommittedIntent(kv::KeyView key,
                                                                const EvalContext& context) {
  const IntentTable::Held* const held = context.state->intents().FindCommitted(key);
  if (held == nullptr) return std::nullopt;
  kv::GetReply reply{.value = std::nullopt, .version = held->ts};
  ASSIGN_OR_RETURN(const auto value, ReadIntentValue(key, *held, context));
  if (value.has_value()) reply.value.emplace(*value);
  return reply;
}

absl::Status SettleInPassing(kv::KeyView key, const EvalContext& context,
                             storage::WriteBatch* batch) {
  ASSIGN_OR_RETURN(const std::optional<kv::GetReply> version, ReadCommittedIntent(key, context));
  if (!version.has_value()) return absl::OkStatus();
  const IntentTable::Held& held = *context.state->intents().Find(key);
  const Intent trace{.txn = held.txn, .ts = held.ts, .owner = held.owner, .value = std::nullopt};
  batch->Put(storage::Cf::kLocal, kv::keys::Trace(key, held.txn), trace.Encode());
  if (version->value.has_value()) {
    mvcc::Put(batch, key, version->version, *version->value);
  } else {
    mvcc::Delete(batch, key, version->version);
  }
  return absl::OkStatus();
}

absl::StatusOr<NewestVersions::Newest> NewestOf(kv::KeyView key, const EvalContext& context) {
  if (const IntentTable::Held* const held = context.state->intents().FindCommitted(key)) {
    return NewestVersions::Newest{.ts = held->ts, .live = held->live, .value = std::nullopt};
  }
  if (const NewestVersions::Newest* known = context.cache->points().Find(key)) {
    return NewestVersions::Newest{.ts = known->ts, .live = known->live, .value = std::nullopt};
  }
  ASSIGN_OR_RETURN(const auto version, mvcc::LatestVersion(*context.reader, key));
  if (!version.has_value()) {
    RETURN_IF_ERROR(NoteAbsent(key, context));
    return NewestVersions::Newest();
  }
  return NewestVersions::Newest{
      .ts = version->ts, .live = !version->tombstone, .value = std::nullopt};
}

absl::Status NoteAbsent(kv::KeyView key, const EvalContext& context) {
  if (!context.cache->points().GrowsAt(key)) return absl::OkStatus();
  const kv::Key end = PrefixEnd(kv::keys::IndexPrefixOf(key));
  const auto next = context.reader->NewIterator(
      storage::Cf::kData, {.lower = storage::MvccBound(key), .upper = storage::MvccBound(end)});
  next->Seek(storage::MvccBound(key));
  if (next->Valid()) {
    context.cache->points().InsertEmpty(key, storage::MvccUserKey(next->key()));
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(next->status());
  context.cache->points().InsertEmpty(key, end);
  return absl::OkStatus();
}

absl::StatusOr<kv::Timestamp> FloorOf(const kv::Write& write, const EvalContext& context) {
  const kv::Key& key = write.key;
  ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOf(key, context));
  ASSIGN_OR_RETURN(const kv::Timestamp read, MaxReadAgainst(write, context.txn->read_ts, context));
  const kv::Timestamp floor = std::max({newest.ts, read, QuietUntil(key, context)}).Next();
  // What is written below the threshold may be under a removal that is on its way.
  return context.state->gc_threshold().empty()
             ? floor
             : std::max(floor, context.state->gc_threshold().Next());
}

void RefuseForEver(kv::KeyView key, kv::Timestamp floor, const EvalContext& context) {
  // Nobody's read: it binds the transaction as well.
  context.timestamps->AddRead(concurrency::SpanView::Point(key), context.txn->read_ts, kv::TxnId());
  const int64_t until_ns = context.now_ns + kv::AtDistance(kReservedNs, context.round_trip_ns);
  context.state->intents().Reserve(key, floor, context.txn->id, until_ns);
}

bool IsStill(const kv::Guard& guard, const NewestVersions::Newest& newest) {
  return guard.version.empty() ? !newest.live : newest.live && newest.ts == guard.version;
}

bool IsStillHeld(const kv::Guard& key, const NewestVersions::Newest& newest,
                 const EvalContext& context) {
  if (key.version != kv::kAssumedAbsent) return IsStill(key, newest);
  // The lock's holder is inserting the key. It was first, so it must not be the one that fails.
  return !newest.live &&
         (context.locks == nullptr || !context.locks->IsLockedByOther(context.txn->id, key.key));
}

bool IsQuietSince(const kv::Span& span, kv::Timestamp ts, const EvalContext& context) {
  return context.cache->index_writes().NewestIn(span) <= ts;
}

bool HasLocks(const kv::HeldKeys& held, const EvalContext& context) {
  return held.since.empty() || (held.since > context.lease_began && !context.lost_locks);
}

bool EndsTxn(const kv::Request& request, const kv::Reply& reply) {
  if (std::holds_alternative<kv::CommitReply>(reply)) return true;
  if (std::holds_alternative<kv::ResolveRequest>(request)) return true;
  const auto* record = std::get_if<kv::RecordReply>(&reply);
  return record != nullptr && (record->state == kv::RecordState::kCommitted ||
                               record->state == kv::RecordState::kAborted);
}

std::optional<kv::Refusal> WhyBelowThreshold(kv::Timestamp ts, const EvalContext& context) {
  if (ts >= context.state->gc_threshold()) return std::nullopt;
  return kv::SnapshotTooOld{context.state->gc_threshold()};
}

std::optional<kv::Refusal> WhyTooOld(const kv::Span& span, const EvalContext& context) {
  const kv::Timestamp read_ts = context.txn->read_ts;
  if (auto refusal = WhyBelowThreshold(read_ts, context)) return refusal;
  // Served time passes no faster than timestamps do, so most reads need not ask.
  if (read_ts.wall_us() + kSnapshotAgeMaxUs < context.now.wall_us() &&
      context.oldest_snapshot != nullptr) {
    const std::optional<kv::Timestamp> oldest = (*context.oldest_snapshot)();
    if (!oldest.has_value()) return kv::Unavailable{"the node has yet to read the settings"};
    if (read_ts < *oldest) return kv::RefreshFailed{span.start, context.now};
  }
  const kv::Timestamp cleared = context.state->cleared().NewestIn(span);
  if (cleared <= read_ts) return std::nullopt;
  return kv::RefreshFailed{span.start, cleared};
}

}  // namespace steno::range
