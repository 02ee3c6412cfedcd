#include "kv/store/policies/gc_queue.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/range/gc_threshold.h"
#include "kv/storage/mvcc_key.h"

namespace steno::store {
namespace {

// Between two looks for something to do.
constexpr int64_t kIdleNs = 1'000'000'000;
// Between two looks at what was removed: what still grows by then is not reclaimed yet.
constexpr int64_t kReclaimNs = 2'000'000'000;
// After a pass that could not read its versions.
constexpr int64_t kFailedNs = 60'000'000'000;

// Records of cleared spans stay until a pass raises the threshold, so a range without garbage needs
// a pass now and then.
bool KeepsOldClearings(const range::Replica& replica, kv::Timestamp horizon) {
  const kv::Timestamp oldest = replica.oldest_clearing();
  return !oldest.empty() &&
         std::max(oldest, replica.gc_threshold()) < horizon.Plus(-range::kSnapshotAgeMaxUs);
}

}  // namespace

// One way through a span, at one threshold, in one term of the leader.
struct GcQueue::Pass {
  uint64_t number = 0;
  uint64_t term = 0;
  kv::Span span;  // as it was due; what the range has of it ends at `end`
  kv::Key end;
  kv::Timestamp threshold;
  kv::Key next;  // the first key that is still to be looked at
  bool settled = false;
  bool looking = false;
  bool done = false;
  uint64_t wait_for = 0;  // the index that has to be applied before it goes on
  int64_t keys = 0;
  int64_t removed_versions = 0;
  int64_t removed_bytes = 0;
};

struct GcQueue::Range {
  Range(const GcOptions& options, kv::Span keys, kv::Timestamp now)
      : estimate(options.trigger), removed(options.reclaim_versions) {
    estimate.Reset(std::move(keys), now);
  }

  Range(const GcOptions& options, const Range& left)
      : estimate(left.estimate), removed(options.reclaim_versions) {}

  mvcc::GarbageEstimate estimate;
  mvcc::RemovedSpans removed;
  std::optional<Pass> pass;
  int64_t next_begin_ns = 0;
  int64_t next_reclaim_ns = 0;
};

struct GcQueue::Piece {
  uint64_t pass = 0;
  absl::StatusOr<mvcc::GarbageResult> result = mvcc::GarbageResult();
  storage::WriteBatch removal;
};

GcQueue::GcQueue(GcOptions options, Context context)
    : options_(options), context_(std::move(context)) {}

GcQueue::~GcQueue() = default;

GcQueue::Range& GcQueue::Of(kv::RangeId range) {
  absl::MutexLock lock(&shards_mu_);
  std::unique_ptr<Range>& of = ranges_[range];
  if (of == nullptr) {
    const kv::Timestamp wall = kv::Timestamp::FromWall(context_.clock->clock().WallUs());
    const auto* const replica = context_.replica(range);
    CHECK(replica != nullptr) << "range " << range;
    of = std::make_unique<Range>(options_, replica->descriptor().span,
                                 std::max(wall, context_.clock->Latest()));
  }
  return *of;
}

void GcQueue::OnApplied(kv::RangeId range, const mvcc::VersionChanges& changes) {
  if (changes.indexes.empty() && changes.cleared.empty()) return;
  Range& of = Of(range);
  of.estimate.OnApplied(changes);
  of.removed.OnApplied(changes, of.estimate);
}

void GcQueue::Forget(kv::RangeId range) {
  ranges_.erase(range);
}

void GcQueue::OnSplit(kv::RangeId left, const range::RangeDescriptor& right) {
  const auto it = ranges_.find(left);
  if (it == ranges_.end()) return;
  it->second->pass.reset();
  auto half = std::make_unique<Range>(options_, *it->second);
  // Each half forgets the other's indexes. Both keep the one that the split cuts.
  half->estimate.OnApplied({.cleared = {{kv::Key(), right.span.start}}});
  it->second->estimate.OnApplied({.cleared = {{right.span.start, kv::keys::kGlobalMax}}});
  ranges_[right.id] = std::move(half);
}

void GcQueue::Tick(range::Replica* replica) {
  if (!replica->initialized()) return;
  Range& range = Of(replica->range());
  const int64_t now_ns = context_.clock->clock().MonotonicNs();
  if (now_ns >= range.next_reclaim_ns) {
    range.next_reclaim_ns = now_ns + kReclaimNs;
    const auto bytes_in = [this](const kv::Span& span) {
      return context_.engine->ApproximateBytes(
          {storage::Cf::kData, storage::MvccBound(span.start), storage::MvccBound(span.end)});
    };
    if (const auto span = range.removed.Take(bytes_in)) context_.reclaim(*span);
  }
  if (!replica->ServesNow()) {
    range.pass.reset();
    return;
  }
  if (range.pass.has_value()) return Advance(replica, &range);
  if (now_ns < range.next_begin_ns) return;
  range.next_begin_ns = now_ns + kIdleNs;
  Begin(*replica, &range);
}

void GcQueue::Begin(const range::Replica& replica, Range* range) {
  if (replica.has_staged_versions()) return;
  // What was allowed to be collected before may be collected still.
  const kv::Timestamp horizon = std::max(context_.horizon(), replica.gc_threshold());
  if (horizon.empty()) return;
  std::optional<kv::Span> span = range->estimate.Due(horizon);
  const kv::Span& own = replica.descriptor().span;
  if (!span.has_value() && KeepsOldClearings(replica, horizon)) {
    span = kv::Span{own.start, own.start + '\0'};
  }
  if (!span.has_value()) return;
  const kv::Key start = std::max(span->start, own.start);
  const kv::Key end = std::min(span->end, own.end);
  // It went with a part of the range.
  if (start >= end) return range->estimate.OnCollected(*span, horizon, /*keys=*/0);
  range->pass = Pass{.number = ++passes_,
                     .term = replica.View().term,
                     .span = *span,
                     .end = end,
                     .threshold = horizon,
                     .next = start};
}

void GcQueue::Advance(range::Replica* replica, Range* range) {
  Pass& pass = *range->pass;
  if (pass.term != replica->View().term) return range->pass.reset();
  if (pass.looking || replica->View().applied < pass.wait_for) return;
  if (pass.done) return End(*replica, range);
  if (replica->gc_threshold() < pass.threshold) {
    const auto index =
        replica->ProposeCommand(range::RaiseGcThreshold(replica->range(), pass.threshold));
    if (index.has_value()) pass.wait_for = *index;
    return;
  }
  if (!std::exchange(pass.settled, true)) {
    pass.wait_for = replica->View().last_index;
    if (replica->View().applied < pass.wait_for) return;
  }
  Look(*replica, &pass);
}

void GcQueue::Look(const range::Replica& replica, Pass* pass) {
  pass->looking = true;
  const auto piece = std::make_shared<Piece>();
  piece->pass = pass->number;
  const mvcc::GarbageOptions options{.threshold = pass->threshold,
                                     .max_versions = options_.piece_versions,
                                     .max_keys = options_.piece_keys};
  context_.collector->Run(
      [piece, options, engine = context_.engine, span = kv::Span{pass->next, pass->end}] {
        piece->result = mvcc::CollectGarbage(*engine, &piece->removal, span, options);
      },
      [this, piece, range = replica.range()] {
        context_.post([this, piece, range] { OnLooked(range, *piece); });
      });
}

void GcQueue::OnLooked(kv::RangeId id, const Piece& piece) {
  const auto it = ranges_.find(id);
  range::Replica* replica = context_.replica(id);
  // The pass has ended where the lease did.
  if (it == ranges_.end() || replica == nullptr || !it->second->pass.has_value()) return;
  Range& range = *it->second;
  Pass& pass = *range.pass;
  if (pass.number != piece.pass) return;
  pass.looking = false;
  if (!piece.result.ok()) {
    LOG_ERROR("gc: versions cannot be read range={} error={}", id.value(),
              piece.result.status().ToString());
    range.next_begin_ns = context_.clock->clock().MonotonicNs() + kFailedNs;
    return range.pass.reset();
  }
  if (pass.term != replica->View().term || !replica->ServesNow()) return range.pass.reset();
  if (!piece.removal.empty()) {
    const auto index = replica->ProposeCommand(piece.removal);
    if (!index.has_value()) return;  // the piece is looked at again
    pass.wait_for = *index;
  }
  pass.keys += piece.result->keys;
  pass.removed_versions += piece.result->removed_versions;
  pass.removed_bytes += piece.result->removed_bytes;
  collected_versions_ += static_cast<uint64_t>(piece.result->removed_versions);
  collected_bytes_ += static_cast<uint64_t>(piece.result->removed_bytes);
  pass.done = !piece.result->resume.has_value();
  if (!pass.done) pass.next = *piece.result->resume;
}

void GcQueue::End(const range::Replica& replica, Range* range) {
  const Pass pass = *std::move(range->pass);
  range->pass.reset();
  range->estimate.OnCollected(pass.span, pass.threshold, pass.keys);
  LOG_INFO("gc: collected range={} span={} keys={} versions={} bytes={}", replica.range().value(),
           kv::keys::PrettyKey(pass.span.start), pass.keys, pass.removed_versions,
           pass.removed_bytes);
}

bool GcQueue::IsCollecting(kv::RangeId range) const {
  const auto it = ranges_.find(range);
  return it != ranges_.end() && it->second->pass.has_value();
}

void GcQueue::CountGarbage() {
  int64_t versions = 0;
  for (const auto& [id, of] : ranges_) versions += of->estimate.versions();
  garbage_versions_ = static_cast<uint64_t>(versions);
}

GcStats GcQueue::stats() const {
  return {.collected_versions = collected_versions_,
          .collected_bytes = collected_bytes_,
          .garbage_versions = garbage_versions_};
}

}  // namespace steno::store
