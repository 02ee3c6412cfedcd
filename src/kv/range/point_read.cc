#include "kv/range/point_read.h"

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/api/local_reads.h"
#include "kv/mvcc/mvcc.h"
#include "kv/range/check_read.h"
#include "kv/range/cleared_spans.h"

namespace steno::range {
namespace {

// A power of two.
constexpr int64_t kRowsAround = 32;
constexpr int64_t kBytesAround = 16 << 10;

// Where the numbers begin that share all but their last bits with the key's last one. So rows that
// are numbered are read in parts that never overlap, and soon all of them are known.
kv::Key FirstAround(kv::KeyView key) {
  kv::Key first(key);
  first.back() = static_cast<char>(static_cast<uint8_t>(first.back()) & ~(kRowsAround - 1));
  return first;
}

// Whether a write in flight or an intent affects what a read at `ts` sees.
bool HoldsUp(const ReplicaParts& parts, kv::KeyView key, kv::Timestamp ts) {
  return (parts.concurrency.requests() > 0 && parts.concurrency.HoldsUp(key, ts)) ||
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

// Remembers the first rows of the span. Whether more of them would not help to find `key`.
bool ReadRows(const ReplicaParts& parts, const kv::Span& span, kv::KeyView key) {
  mvcc::ScanOptions options;
  options.ts = kv::Timestamp::Max();
  options.max_rows = kRowsAround;
  options.max_bytes = kBytesAround;
  const absl::StatusOr<mvcc::ScanResult> read = mvcc::Scan(*parts.options.engine, span, options);
  const auto* const page = read.ok() ? std::get_if<kv::ScanReply>(&*read) : nullptr;
  if (page == nullptr) return true;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    const std::optional<std::string_view> value = page->value(i);
    parts.state.cache().points().Insert(page->key(i),
                                        NewestVersions::Newest::Of(page->rows[i].version, value));
  }
  return !page->resume.has_value() || page->rows.empty() || page->key(page->rows.size() - 1) >= key;
}

// Reads the key and its neighbours, while there is room for them: to find a row takes the engine as
// long as to read a dozen from there on, and whoever reads a table by its keys comes back. What is
// about to be written changes them there, unless it is on its way into the engine already.
void ReadAround(const ReplicaParts& parts, kv::KeyView key) {
  if (parts.raft.applying() || !parts.state.cache().points().memory().has_room()) return;
  const kv::Key index(kv::keys::IndexPrefixOf(key));
  const kv::Key end = std::min(PrefixEnd(index), parts.state.descriptor().span.end);
  const kv::Key first = std::max({FirstAround(key), index, parts.state.descriptor().span.start});
  // Between the two there may be more rows than that, of longer keys.
  if (!ReadRows(parts, {first, end}, key)) ReadRows(parts, {kv::Key(key), end}, key);
}

bool ReadNewestAt(const ReplicaParts& parts, kv::KeyView key, kv::Timestamp ts,
                  kv::LocalValue* value) {
  const NewestVersions::Newest* known = parts.state.cache().points().Find(key);
  // Before it serves, what earlier leaders wrote may still be on its way into the engine; and what
  // is read there now would be kept.
  if ((known == nullptr || !known->Answers()) && !parts.lease.Serves()) return false;
  if (known == nullptr) {
    ReadAround(parts, key);
    known = parts.state.cache().points().Find(key);
  }
  if (known != nullptr && (known->ts > ts || known->Answers())) {
    value->version = known->ts;
    value->found = known->live;
    if (known->value.has_value()) value->bytes->assign(*known->value);
    // Who reads what is not there may be about to write it, and that stays known then.
    if (known->ts.empty()) parts.state.cache().points().Insert(key, NewestVersions::Newest());
  } else {
    EvalContext context;
    context.reader = parts.options.engine;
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

// Whether a transaction may still read the key at its time, and has not been ended.
bool IsOpen(const ReplicaParts& parts, const kv::LocalRead& read) {
  const kv::Timestamp now = parts.clock().Latest();
  if (read.read_ts.wall_us() + kSnapshotAgeMaxUs < now.wall_us()) return false;
  if (!parts.state.cleared().oldest().empty() &&
      parts.state.cleared().NewestIn(kv::Span::Point(kv::Key(read.key))) > read.read_ts) {
    return false;
  }
  const int64_t now_ns = parts.NowNs();
  return parts.concurrency.Heartbeat(read.txn, now_ns) == concurrency::Liveness::kAlive;
}

}  // namespace

void ReadAround(const ReplicaParts& parts, const kv::BatchRequest& batch) {
  const auto* const get = std::get_if<kv::GetRequest>(&batch.requests[0]);
  const bool is_row = batch.requests.size() == 1 && get != nullptr;
  if (is_row && parts.state.cache().points().Find(get->key) == nullptr) ReadAround(parts, get->key);
}

bool TryPointRead(const ReplicaParts& parts, const kv::LocalRead& read, kv::LocalValue* value) {
  if (parts.raft.role() != raft::Role::kLeader || !parts.state.descriptor().span.Contains(read.key))
    return false;
  const bool by_itself = !read.txn.valid();
  const kv::Timestamp ts = by_itself ? parts.clock().Now() : read.read_ts;
  if (ts > read.until || ts < parts.state.gc_threshold() || (!by_itself && !IsOpen(parts, read)))
    return false;
  if (HoldsUp(parts, read.key, ts) || !Proves(parts, read.guards, ts)) return false;
  if (!ReadNewestAt(parts, read.key, ts, value)) return false;
  if (CheckRead(parts, ts).has_value()) return false;
  concurrency::TimestampCache& timestamps = parts.concurrency.timestamps();
  timestamps.AddRead(concurrency::SpanView::Point(read.key), ts, read.txn);
  for (const kv::Guard& guard : read.guards) {
    timestamps.AddRead(concurrency::SpanView::Point(guard.key), ts, read.txn);
  }
  if (!by_itself) value->observed_now = parts.clock().Now();
  ++parts.stats.reads;
  return true;
}

}  // namespace steno::range
