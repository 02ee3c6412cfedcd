#include "kv/range/point_read.h"

#include <algorithm>
#include <span>
#include <utility>

#include "kv/api/local_reads.h"
#include "kv/range/cleared_spans.h"
#include "kv/range/eval/prefetch.h"
#include "kv/range/leases/check_read.h"
#include "kv/range/leases/read_leases.h"
#include "kv/range/reservation_gate.h"

namespace steno::range {
namespace {

// Whether a write in flight or an intent affects what a read at `ts` sees.
bool HoldsUp(const ReplicaParts& parts, kv::KeyView key, kv::Timestamp ts) {
  return (parts.concurrency.requests() > 0 &&
          parts.concurrency.HoldsUp(key, std::max(ts, parts.lease.answered_early()))) ||
         (!parts.state.intents().empty() && parts.state.intents().Concerns(key));
}

bool Proves(const ReplicaParts& parts, std::span<const kv::Guard> guards, kv::Timestamp ts) {
  for (const kv::Guard& guard : guards) {
    const NewestVersions::Newest* const newest = parts.state.cache().points().Find(guard.key);
    const bool holds = newest != nullptr && IsStill(guard, *newest) && newest->ts <= ts;
    if (!holds || !parts.state.descriptor().span.Contains(guard.key)) return false;
    if (HoldsUp(parts, guard.key, kv::Timestamp::Max())) return false;
  }
  return true;
}

bool ReadNewestAt(const ReplicaParts& parts, kv::KeyView key, kv::Timestamp ts, bool leads,
                  kv::LocalValue* value) {
  const NewestVersions::Newest* const known = parts.state.cache().points().Find(key);
  // Until the replica serves, writes of earlier leaders may still be on their way into the engine,
  // and the cache would keep the older version.
  if ((known == nullptr || !known->Answers()) && leads && !parts.lease.Serves()) return false;
  if (known != nullptr && (known->ts > ts || known->Answers())) {
    value->version = known->ts;
    value->found = known->live;
    if (known->value.has_value()) value->bytes->assign(*known->value);
    // A client that reads a missing key often inserts it next.
    if (known->ts.empty()) parts.state.cache().points().Insert(key, NewestVersions::Newest());
  } else {
    const storage::CachedOnlyReader cached_only(parts.options.engine);
    EvalContext context;
    context.reader = parts.options.engine;
    if (AvoidsDisk(parts)) context.reader = &cached_only;
    context.state = &parts.state;
    context.cache = &parts.state.cache();
    absl::StatusOr<kv::GetReply> read = ReadNewest(key, context);
    if (!read.ok()) return false;
    value->version = read->version;
    value->found = read->value.has_value();
    if (value->found) *value->bytes = *std::move(read->value);
  }
  return value->version <= ts;
}

// Whether the transaction is alive, and may still read the key at its timestamp.
bool IsOpen(const ReplicaParts& parts, const kv::LocalRead& read) {
  const kv::Timestamp now = parts.clock().Latest();
  if (read.read_ts.wall_us() + kSnapshotAgeMaxUs < now.wall_us()) return false;
  if (!parts.state.cleared().oldest().empty() &&
      parts.state.cleared().NewestIn(kv::Span::Point(kv::Key(read.key))) > read.read_ts) {
    return false;
  }
  if (parts.raft.role() != raft::Role::kLeader) return true;
  const int64_t now_ns = parts.NowNs();
  return parts.concurrency.Heartbeat(read.txn, now_ns) == concurrency::Liveness::kAlive;
}

}  // namespace

bool TryPointRead(const ReplicaParts& parts, const kv::LocalRead& read, kv::LocalValue* value) {
  if (!parts.state.descriptor().span.Contains(read.key)) return false;
  const bool leads = parts.raft.role() == raft::Role::kLeader;
  const bool by_itself = !read.txn.valid();
  const kv::Timestamp ts = by_itself ? parts.clock().Now() : read.read_ts;
  if (ts > read.until || ts < parts.state.gc_threshold() || (!by_itself && !IsOpen(parts, read)))
    return false;
  const ReadLeases& leases = parts.lease.read_leases();
  const auto is_lent = [&leases](const kv::Guard& guard) { return leases.Includes(guard.key, {}); };
  if (!leads && !(leases.Covers(ts) && leases.Includes(read.key, {}) &&
                  std::ranges::all_of(read.guards, is_lent))) {
    return false;
  }
  const bool reserves = read.reserve != kv::ReserveMode::kOff && leads;
  if (!leads && read.reserve == kv::ReserveMode::kExclusive) return false;
  if (reserves && HoldsUp(parts, read.key, kv::Timestamp::Max())) return false;
  if (HoldsUp(parts, read.key, ts) || !Proves(parts, read.guards, ts)) return false;
  if (!ReadNewestAt(parts, read.key, ts, leads, value)) return false;
  if (!leads) {
    value->observed_now = leases.ClockFor(ts);
    parts.host().OnFollowerRead();
    return true;
  }
  if (CheckRead(parts, ts).has_value()) return false;
  if (reserves && !TryReserve(parts, read.txn, read.key, read.columns, read.reserve)) return false;
  value->is_reserved = reserves;
  concurrency::TimestampCache& timestamps = parts.concurrency.timestamps();
  timestamps.AddRead(read.key, read.columns, ts, read.txn);
  for (const kv::Guard& guard : read.guards) {
    timestamps.AddRead(concurrency::SpanView::Point(guard.key), ts, read.txn);
  }
  if (!by_itself) value->observed_now = parts.clock().Now();
  ++parts.stats.reads;
  return true;
}

}  // namespace steno::range
