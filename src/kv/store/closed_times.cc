#include "kv/store/closed_times.h"

#include <algorithm>
#include <utility>

#include "kv/cluster/field_codec.h"

namespace steno::cluster {

template <>
struct FieldsOf<store::ClosedRange> {
  static auto Tie(auto& m) { return std::tie(m.range, m.term, m.index); }
};
template <>
struct FieldsOf<store::ClosedUpdate> {
  static auto Tie(auto& m) {
    return std::tie(m.stream, m.sequence, m.closed, m.changed, m.removed, m.needs_new_stream,
                    m.has_stale_readers, m.reads_from);
  }
};

}  // namespace steno::cluster

namespace steno::store {

std::string ClosedUpdate::Encode() const {
  return cluster::EncodeFields(*this);
}

std::optional<ClosedUpdate> ClosedUpdate::Decode(std::string_view bytes) {
  return cluster::DecodeFields<ClosedUpdate>(bytes);
}

void ClosedTimeSender::Set(const ClosedRange& range, std::vector<kv::NodeId> nodes) {
  Announced& announced = ranges_[range.range];
  if (announced.range == range && announced.nodes == nodes) return;
  MarkDirty(announced);
  announced = {range, std::move(nodes)};
  MarkDirty(announced);
}

void ClosedTimeSender::Remove(kv::RangeId range) {
  const auto node = ranges_.extract(range);
  if (!node.empty()) MarkDirty(node.mapped());
}

void ClosedTimeSender::MarkDirty(const Announced& announced) {
  for (const kv::NodeId node : announced.nodes) {
    const auto stream = streams_.find(node);
    if (stream != streams_.end()) stream->second.dirty.insert(announced.range.range);
  }
}

ClosedTimeSender::Stream ClosedTimeSender::NewStream(kv::NodeId peer) {
  Stream stream{.id = rng_.Next() | 1};
  for (const auto& [id, announced] : ranges_) {
    if (std::ranges::count(announced.nodes, peer) > 0) stream.dirty.insert(id);
  }
  return stream;
}

std::map<kv::NodeId, ClosedUpdate> ClosedTimeSender::TakeUpdates(
    const std::vector<kv::NodeId>& peers, kv::Timestamp closed) {
  std::map<kv::NodeId, ClosedUpdate> updates;
  for (const kv::NodeId peer : peers) {
    if (!streams_.contains(peer)) streams_[peer] = NewStream(peer);
    Stream& stream = streams_[peer];
    ClosedUpdate& update = updates[peer];
    update = {.stream = stream.id, .sequence = stream.sequence++, .closed = closed.raw()};
    for (const kv::RangeId range : std::exchange(stream.dirty, {})) {
      const auto it = ranges_.find(range);
      if (it != ranges_.end() && std::ranges::count(it->second.nodes, peer) > 0) {
        update.changed.push_back(it->second.range);
      } else {
        update.removed.push_back(range);
      }
    }
  }
  std::erase_if(streams_, [&](const auto& stream) { return !updates.contains(stream.first); });
  return updates;
}

void ClosedTimeReceiver::Apply(kv::NodeId from, const ClosedUpdate& update) {
  Source& source = sources_[from];
  const bool same_stream = update.stream == source.stream;
  if (same_stream && update.sequence <= source.sequence) return;
  if (update.sequence == 0) {
    while (!source.ranges.empty()) {
      Detach(*source.ranges.begin(), &entries_.at(*source.ranges.begin()));
    }
  } else if (!same_stream || update.sequence != source.sequence + 1) {
    source.has_gap = true;
    return;
  }
  for (const kv::RangeId range : update.removed) {
    if (source.ranges.contains(range)) Detach(range, &entries_.at(range));
  }
  for (const ClosedRange& changed : update.changed) {
    Entry& entry = entries_[changed.range];
    // A deposed leader must not displace its successor, which would not send the range again.
    if (changed.term < entry.term) continue;
    Detach(changed.range, &entry);
    entry.source = from;
    entry.term = changed.term;
    entry.index = changed.index;
    detached_.erase(changed.range);
    source.ranges.insert(changed.range);
  }
  source.stream = update.stream;
  source.sequence = update.sequence;
  source.has_gap = false;
  source.previous = std::exchange(source.closed, kv::Timestamp(update.closed));
}

void ClosedTimeReceiver::Detach(kv::RangeId range, Entry* entry) {
  if (!entry->source.valid()) return;
  Source& source = sources_.at(std::exchange(entry->source, kv::NodeId()));
  source.ranges.erase(range);
  detached_.insert(range);
  if (source.closed <= entry->newer.closed) return;
  if (applied_(range).value_or(0) >= entry->newer.index) entry->older = entry->newer;
  entry->newer = {entry->index, source.closed};
}

bool ClosedTimeReceiver::NeedsNewStream(kv::NodeId from) const {
  const auto it = sources_.find(from);
  return it != sources_.end() && it->second.has_gap;
}

kv::Timestamp ClosedTimeReceiver::ClosedAt(kv::RangeId range, uint64_t applied) const {
  const auto it = entries_.find(range);
  if (it == entries_.end()) return {};
  const Entry& entry = it->second;
  Promise current;
  if (entry.source.valid()) current = {entry.index, sources_.at(entry.source).closed};
  kv::Timestamp closed;
  for (const Promise& promise : {entry.older, entry.newer, current}) {
    if (applied >= promise.index) closed = std::max(closed, promise.closed);
  }
  return closed;
}

kv::Timestamp ClosedTimeReceiver::Everywhere(kv::Timestamp stalled_below) {
  const auto forget_if_absent = [this](kv::RangeId range) {
    return !applied_(range).has_value() && entries_.erase(range) > 0;
  };
  kv::Timestamp lowest = kv::Timestamp::Max();
  const auto lower_to = [&lowest](kv::Timestamp ts) {
    if (!ts.empty()) lowest = std::min(lowest, ts);
  };
  for (auto& [node, source] : sources_) {
    if (source.closed < stalled_below) std::erase_if(source.ranges, forget_if_absent);
    // Followers apply a moment late, so the newest promise may not be usable yet.
    if (!source.ranges.empty()) lower_to(source.previous.empty() ? source.closed : source.previous);
  }
  std::erase_if(detached_, forget_if_absent);
  for (const kv::RangeId range : detached_) lower_to(ClosedAt(range, applied_(range).value_or(0)));
  return lowest;
}

}  // namespace steno::store
