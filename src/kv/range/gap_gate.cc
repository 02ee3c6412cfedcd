#include "kv/range/gap_gate.h"

#include <algorithm>
#include <variant>

#include "kv/api/keys.h"
#include "kv/concurrency/gap_table.h"
#include "kv/range/declare.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

// A grant looks at each of them, and saves a range that is so busy little.
constexpr size_t kRequestsBesideGrantMax = 128;

// Only an exclusive reservation waits for locks, or makes them wait.
bool ReservesExclusively(const kv::BatchRequest& batch) {
  return batch.queueing.reserves() && batch.queueing.reserve == kv::ReserveMode::kExclusive;
}

// Even a tombstone counts, so that a read of the span has the same result at any earlier time.
bool HasNoVersions(const kv::Span& span, const EvalContext& context) {
  if (WhyTooOld(span, context).has_value()) return false;
  if (context.state->intents().FindOther({}, span, {}, kv::Timestamp::Max())) return false;
  const std::string lower = storage::MvccBound(span.start);
  const auto versions = context.reader->NewIterator(
      storage::Cf::kData, {.lower = lower, .upper = storage::MvccBound(span.end)});
  versions->Seek(lower);
  // The ordinary read of such a key reports an error.
  return !versions->Valid() && versions->status().ok();
}

}  // namespace

bool GapGate::Waits(const kv::BatchRequest& batch, const concurrency::RequestSpec& spec) {
  concurrency::GapTable& gaps = parts_.concurrency.gaps();
  if (gaps.empty()) return false;
  const int64_t now_ns = parts_.NowNs();
  if (!gaps.Blocks(spec, ReservesExclusively(batch), now_ns)) return false;
  SendRecalls(now_ns);
  return true;
}

bool GapGate::IsUnclaimed(const PendingRequest& pending, const kv::Span& span) const {
  using Reservations = concurrency::ReservationTable;
  const kv::TxnId& txn = pending.request.txn.id;
  const Reservations& reservations = parts_.concurrency.reservations();
  if (reservations.WouldWait({pending.id, txn, Reservations::Kind::kLock, {{span}}})) return false;
  if (parts_.state.intents().HasReservedIn(span)) return false;
  return std::ranges::none_of(in_flight_, [&](const auto& entry) {
    const kv::BatchRequest& other = entry.second->request;
    return entry.first != pending.id &&
           concurrency::ClaimsPartOf(Declare(other, {}), ReservesExclusively(other), span);
  });
}

void GapGate::TryGrant(const PendingRequest& pending, std::vector<kv::Reply>* replies) {
  const auto* const get = std::get_if<kv::GetRequest>(&pending.first());
  if (get == nullptr || get->gap.number == 0 || in_flight_.size() > kRequestsBesideGrantMax) return;
  auto& reply = std::get<kv::GetReply>(replies->front());
  const bool is_in_index = get->key.starts_with(kv::keys::kTablePrefix) &&
                           get->gap.prefix >= kv::keys::IndexPrefixOf(get->key).size();
  if (!is_in_index || !reply.version.empty()) return;
  const kv::TxnMeta& txn = pending.request.txn;
  const kv::GapId id{txn.id, get->gap.number};
  const kv::Span& range = parts_.state.descriptor().span;
  const EvalContext context = evaluator_.Context(pending);
  concurrency::GapTable& gaps = parts_.concurrency.gaps();
  for (const kv::GapExtent extent : {kv::GapExtent::kWholePrefix, kv::GapExtent::kFromKey}) {
    kv::Span span = kv::GapSpan(get->key, get->gap, extent);
    if (span.start < range.start || span.end > range.end) continue;
    if (!gaps.MayGrant(id, span) || !IsUnclaimed(pending, span) || !HasNoVersions(span, context)) {
      continue;
    }
    gaps.Grant(id, std::move(span), txn.read_ts, txn.label, context.now_ns);
    reply.gap = extent;
    ++parts_.stats.gap_locks;
    return;
  }
}

void GapGate::SendRecalls(int64_t now_ns) {
  for (const kv::GapId& id : parts_.concurrency.gaps().TakeRecalls(now_ns)) {
    parts_.host().RecallGap(id, [this, id](const std::vector<kv::Key>& used) {
      parts_.stats.recalled_gap_keys += used.size();
      const kv::Timestamp read_ts = parts_.concurrency.gaps().OnRecalled(id, used, parts_.NowNs());
      // Otherwise an older writer could make the holder's commit fail.
      for (const kv::Key& key : used) {
        parts_.concurrency.timestamps().AddRead(key, kv::kAllColumns, read_ts, id.txn);
      }
      resume_();
    });
  }
}

}  // namespace steno::range
