#include "kv/store/replicas/snapshot_exchange.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/range/key_bounds.h"

namespace steno::store {
namespace {

// A replica that has not applied a split by then may never do so.
constexpr int64_t kWaitForSplitNs = 10'000'000'000;
constexpr size_t kStreamsMax = 2;
// Longer than a sender waits for the ack of the largest row.
constexpr int kSilentSecondsMax = 150;
// Bytes a second that the window is sized for at most. It bounds the memory of a stream.
constexpr int64_t kWindowRateMax = 64 << 20;

// Returns whether a crash could bring back another replica that holds keys of `span`, so that the
// engine must be flushed before the snapshot becomes durable.
//
// A replica gives keys up by a snapshot, which is durable; by its destruction, which ends with a
// flush; or by a split. After an unflushed split, the right range either still holds its keys, or
// is being destroyed, or is `range` itself, whose unflushed state makes the ingestion flush.
bool MayOverlapOnDisk(const ReplicaSet& replicas, kv::RangeId range, const kv::Span& span) {
  return replicas.AnyRecord([&](kv::RangeId other, const RangeRecord& record) {
    if (record.remains.has_value() || record.awaits_split) return true;
    return other != range && record.replica != nullptr && record.replica->initialized() &&
           record.replica->descriptor().span.Overlaps(span);
  });
}

bool MaySendSnapshot(Messenger* messenger, const range::RangeDescriptor& descriptor,
                     raft::ReplicaId replica, kv::NodeId to) {
  return descriptor.goal.regions.empty() ||
         (descriptor.MaySendRowsTo(replica, messenger->ConfirmedRegionOf(to)) &&
          !messenger->DetoursOutside(descriptor.goal, to));
}

}  // namespace

SnapshotExchange::SnapshotExchange(const StoreParts& parts, ReplicaMarker* marker, Rng rng)
    : parts_(parts),
      marker_(marker),
      senders_(parts.options.engine, parts.options.messenger, rng),
      receivers_(parts.options.engine, parts.options.messenger) {}

void SnapshotExchange::Send(range::Replica* replica, const raft::Message& request, kv::NodeId to) {
  replica->TryWriteDeferred();
  const bool stays_in_regions =
      MaySendSnapshot(parts_.options.messenger, replica->descriptor(), request.to, to);
  // While the engine lacks deferred writes, it holds no state to send. Raft asks again.
  if (!to.valid() || replica->defers_writes() || senders_.StreamsTo(to) >= kStreamsMax ||
      WillSplitItself(*replica, request.to) || !stays_in_regions) {
    return replica->Step(SnapshotSenders::StatusOf(request, /*reject=*/true));
  }
  senders_.Start(*replica, request, to, parts_.NowNs(), Window());
}

// As many chunks as the rate allows in one round trip, and the buffers hold.
uint64_t SnapshotExchange::Window() const {
  const int64_t limit = parts_.options.snapshot_rate ? parts_.options.snapshot_rate() : 0;
  const int64_t rate = limit > 0 ? std::min(limit, kWindowRateMax) : kWindowRateMax;
  const int64_t bytes = rate * parts_.options.clock_monitor->FarthestRoundTripUs() / 1'000'000;
  const auto room = static_cast<int64_t>(parts_.options.tuning.raft_buffer_bytes / kStreamsMax);
  return static_cast<uint64_t>(1 + std::min(bytes, room) / storage::kSnapshotChunkBytes);
}

// Whether the follower only has yet to apply the split that created the range. The leader does not
// wait forever, because a snapshot of the left range may have taken the follower past that split.
bool SnapshotExchange::WillSplitItself(const range::Replica& leader, raft::ReplicaId follower) {
  const kv::RangeId range = leader.range();
  if (parts_.options.log->FirstIndex(range.value()) != range::kBeginIndex + 1) return false;
  // A learner may have had no state when the range split. If it had, it refuses the snapshot.
  const range::ReplicaDescriptor* const replica = leader.descriptor().Find(follower);
  if (replica != nullptr && replica->is_arriving()) return false;
  if (follower >= range::Beginning::Read(*parts_.options.engine, range).next_replica) return false;
  const int64_t now_ns = parts_.NowNs();
  const auto since = parts_.replicas.RecordOf(range).asked_for_state.try_emplace(follower, now_ns);
  return now_ns - since.first->second < kWaitForSplitNs;
}

void SnapshotExchange::OnAck(kv::NodeId from, const SnapshotAck& ack) {
  range::Replica* const replica = parts_.replicas.Find(ack.range);
  // An ack lets more chunks go. Since the first one, the goal or the way may have changed.
  SnapshotAck counted = ack;
  if (replica != nullptr && !replica->descriptor().goal.regions.empty()) {
    const range::ReplicaDescriptor* const receiver = replica->descriptor().FindNode(from);
    counted.accepted =
        ack.accepted && receiver != nullptr &&
        MaySendSnapshot(parts_.options.messenger, replica->descriptor(), receiver->id, from);
  }
  auto status = senders_.OnAck(from, counted, parts_.NowNs());
  if (replica != nullptr && status.has_value()) replica->Step(*std::move(status));
}

void SnapshotExchange::Expire() {
  for (auto& [range, status] : senders_.Expire(parts_.NowNs())) {
    if (range::Replica* replica = parts_.replicas.Find(range)) replica->Step(std::move(status));
  }
  for (const auto& [from, chunk] : delayed_) {
    receivers_.KeepAlive(chunk.range);
    parts_.options.messenger->SendSnapshotAck(from, {.range = chunk.range,
                                                     .stream = chunk.stream,
                                                     .sequence = SnapshotSenders::kDelayed,
                                                     .accepted = true});
  }
  receivers_.DropSilent(kSilentSecondsMax, [this](kv::RangeId range) {
    return parts_.replicas.PhaseOf(range) == RangePhase::kInstallingSnapshot;
  });
}

bool SnapshotExchange::MayAccept(const range::Replica& replica, const SnapshotChunk& chunk,
                                 const std::optional<range::RangeDescriptor>& descriptor) const {
  const ReplicaSet& replicas = parts_.replicas;
  // A starting range takes what the split left it, and nothing else.
  if (replicas.PhaseOf(chunk.range) == RangePhase::kStarting) return false;
  const range::RangeView view = replica.View();
  if (chunk.sequence == 0 && view.applying) return false;
  const bool needs_slot = chunk.sequence == 0 && !chunk.last;
  if (needs_slot && receivers_.OpenStreamsBeside(chunk.range) >= kStreamsMax) return false;
  // A quiescent follower is up to date, unless the message that wakes it was lost.
  if (!std::ranges::binary_search(replicas.awake(), chunk.range, {}, &range::Replica::range)) {
    return false;
  }
  const range::ReplicaDescriptor* const own =
      descriptor.has_value() ? descriptor->FindNode(parts_.options.node) : nullptr;
  if (own != nullptr && !descriptor->MayRunIn(*own, kv::RegionOf(parts_.options.locality))) {
    return false;
  }
  // The other replica has yet to apply the split that gave those keys away, and would overwrite
  // them on its way there.
  if (descriptor.has_value() && replicas.Overlaps(*descriptor)) return false;
  // The snapshot would skip committed entries, which may include a split that a range waits for.
  return view.applied >= view.commit || !replicas.AnyAwaitsSplit();
}

void SnapshotExchange::OnChunk(kv::NodeId from, SnapshotChunk chunk) {
  const int64_t rate = parts_.options.snapshot_rate ? parts_.options.snapshot_rate() : 0;
  const int64_t now_ns = parts_.NowNs();
  const int64_t delay_ns = next_chunk_ns_ - now_ns;
  if (rate > 0) {
    next_chunk_ns_ =
        std::max(next_chunk_ns_, now_ns) + std::ssize(chunk.data) * 1'000'000'000 / rate;
  }
  if (delay_ns <= 0 && delayed_.empty()) return Receive(from, std::move(chunk));
  // Timers may fire out of order, and the chunks of a stream must not.
  delayed_.emplace_back(from, std::move(chunk));
  parts_.options.executor->PostAfter(std::max<int64_t>(delay_ns, 0), [this] {
    parts_.strand.Dispatch([this] {
      auto [sender, first] = std::move(delayed_.front());
      delayed_.pop_front();
      Receive(sender, std::move(first));
    });
  });
}

void SnapshotExchange::Receive(kv::NodeId from, SnapshotChunk chunk) {
  const kv::RangeId range = chunk.range;
  range::Replica* const replica = parts_.replicas.Find(range);
  if (replica == nullptr || parts_.health.disk_space().exhausted()) return;
  const auto descriptor = range::RangeDescriptor::Decode(chunk.descriptor);
  if (!MayAccept(*replica, chunk, descriptor)) {
    return parts_.options.messenger->SendSnapshotAck(
        from, {.range = range, .stream = chunk.stream, .sequence = 0, .accepted = false});
  }
  std::optional<raft::Message> message = receivers_.OnChunk(from, std::move(chunk));
  if (!message.has_value() || !descriptor.has_value() || message->to != replica->id()) return;
  const bool was_applying = replica->View().applying;
  replica->Step(*std::move(message));
  const bool accepted = !was_applying && replica->View().applying;
  if (!accepted) return;
  RangeRecord& record = parts_.replicas.RecordOf(range);
  record.installing = descriptor->span;
  // Splits and merges count on the keys of an existing replica changing between two turns only.
  record.installs_in_background =
      !replica->initialized() && parts_.replicas.AbsorbedBy(*descriptor).empty();
}

void SnapshotExchange::Install(const range::Replica& replica, Work done) {
  const RangeRecord& record = parts_.replicas.RecordOf(replica.range());
  CHECK(record.installing.has_value());
  // An earlier release would take a part of the keys for all of them.
  if (!range::HoldsAllKeys(*record.installing)) {
    marker_->NoteSeveralRanges();
    const absl::Status noted = marker_->Note(replica.range(), replica.id());
    if (!noted.ok()) return parts_.options.on_fatal(noted);
  }
  const auto status = std::make_shared<absl::Status>();
  Work commit = [status, engine = parts_.options.engine,
                 flushes = MayOverlapOnDisk(parts_.replicas, replica.range(), *record.installing),
                 staged = receivers_.TakeStaged(replica.range())]() mutable {
    if (flushes) *status = engine->Flush();
    if (status->ok()) *status = staged->Commit();
    staged = nullptr;
  };
  Work finish = [this, status, handle = parts_.replicas.HandleOf(replica.range()),
                 done = std::move(done)]() mutable {
    if (!status->ok()) return parts_.options.on_fatal(*status);
    if (parts_.replicas.Find(handle) != nullptr) done();
  };
  if (!record.installs_in_background) {
    commit();
    return finish();
  }
  parts_.options.applier->Run(std::move(commit), [this, finish = std::move(finish)]() mutable {
    parts_.strand.Post(std::move(finish));
  });
}

void SnapshotExchange::Forget(kv::RangeId range) {
  senders_.Drop(range);
  receivers_.Drop(range);
}

}  // namespace steno::store
