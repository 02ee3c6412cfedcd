#include "kv/cluster/range_table.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "kv/api/keys.h"

namespace steno::cluster {
namespace {

constexpr int64_t kOrderLifetimeNs = 2'000'000'000;
// A leader measures the load anew after every change of the range, so a lower report counts only
// gradually: the load falls by a quarter in each such period.
constexpr int64_t kLoadDecayNs = 20'000'000'000;
// Lost orders are repeated at once. From the third on, the pause doubles.
constexpr int kMoveFailuresFree = 2;
constexpr int64_t kMovePauseNs = 4'000'000'000;
constexpr int kMoveDoublingsMax = 3;
// A shorter freeze was aborted because a range changed, and has done little harm.
constexpr int64_t kLongFreezeNs = 2'000'000'000;
constexpr int64_t kMergePauseNs = 15'000'000'000;
constexpr int kMergeDoublingsMax = 8;

}  // namespace

// Compares the entry with the report that is about to replace its own.
void RangeTable::NoteOutcomes(const RangeReport& report, int64_t now_ns, Entry* entry) {
  RangeFacts& facts = entry->facts;
  const RangeReport& before = facts.report;
  if (before.descriptor.generation != report.descriptor.generation || before.term != report.term ||
      before.lagging != report.lagging) {
    entry->moves = {};
    facts.moves_later = false;
  }
  if (!before.descriptor.frozen.has_value()) {
    entry->frozen_ns = now_ns;
  } else if (!report.descriptor.frozen.has_value() && now_ns - entry->frozen_ns >= kLongFreezeNs) {
    entry->merges.until_ns =
        now_ns + (kMergePauseNs << std::min(entry->merges.failures++, kMergeDoublingsMax));
    facts.merges_later = true;
    paused_.insert(report.descriptor.id);
  }
}

void RangeTable::EndPauses(int64_t now_ns) {
  std::erase_if(paused_, [&](kv::RangeId range) {
    const auto start = starts_.find(range);
    if (start == starts_.end()) return true;
    Entry& entry = ranges_.at(start->second);
    const auto end = [&](const Backoff& backoff, bool* paused) {
      if (now_ns >= backoff.until_ns && std::exchange(*paused, false)) ++version_;
    };
    end(entry.moves, &entry.facts.moves_later);
    end(entry.merges, &entry.facts.merges_later);
    return !entry.facts.moves_later && !entry.facts.merges_later;
  });
}

void RangeTable::Update(kv::NodeId leader, const RangeReport& report, int64_t now_ns) {
  const range::RangeDescriptor& descriptor = report.descriptor;
  auto first = ranges_.upper_bound(descriptor.span.start);
  if (first != ranges_.begin()) {
    const auto before = std::prev(first);
    if (before->second.facts.descriptor().span.end > descriptor.span.start) first = before;
  }
  const auto last = ranges_.lower_bound(descriptor.span.end);
  Entry entry{.known_since_ns = now_ns};
  for (auto it = first; it != last; ++it) {
    const RangeReport& known = it->second.facts.report;
    if (known.descriptor.generation > descriptor.generation) return;
    if (known.descriptor.id != descriptor.id) continue;
    if (known.descriptor.generation == descriptor.generation && known.term > report.term) return;
    entry = it->second;
  }
  for (auto it = first; it != last; ++it) starts_.erase(it->second.facts.descriptor().id);
  ranges_.erase(first, last);

  NoteOutcomes(report, now_ns, &entry);
  RangeFacts& facts = entry.facts;
  if (!facts.leader.valid()) facts.factor = FactorOf(descriptor);
  if (facts.descriptor().generation != descriptor.generation) {
    facts.frozen_on.clear();
    facts.adding = {};
    facts.adding_for = {};
  }
  if (descriptor.Find(facts.corrupt) == nullptr) facts.corrupt = {};
  const uint32_t load = facts.descriptor().span == descriptor.span ? facts.report.load : 0;
  facts.report = report;
  facts.report.load = std::max(report.load, load);
  facts.leader = leader;
  entry.reported_load = report.load;
  starts_[descriptor.id] = descriptor.span.start;
  ranges_[descriptor.span.start] = std::move(entry);
  ++version_;
}

std::vector<Notice> RangeTable::OnReport(kv::NodeId node, const StoreReport& report,
                                         int64_t now_ns) {
  for (const RangeReport& range : report.led) Update(node, range, now_ns);
  for (const HeldReplica& frozen : report.frozen) {
    RangeFacts* const facts = Find(frozen.range);
    if (facts == nullptr || facts->descriptor().generation != frozen.generation) continue;
    if (std::ranges::find(facts->frozen_on, node) != facts->frozen_on.end()) continue;
    facts->frozen_on.push_back(node);
    ++version_;
  }
  std::vector<Notice> notices;
  for (const HeldReplica& held : report.held) {
    const RangeFacts* const facts = Holding(held.start);
    if (facts == nullptr || facts->descriptor().generation <= held.generation) continue;
    if (facts->descriptor().id != held.range || facts->descriptor().Find(held.id) == nullptr) {
      notices.push_back({held.range, facts->descriptor()});
    }
  }
  return notices;
}

void RangeTable::OnOrdered(const Order& order, int64_t now_ns) {
  const auto start = starts_.find(order.range);
  if (!order.adds_replica() || start == starts_.end()) return;
  Entry& entry = ranges_.at(start->second);
  entry.facts.adding = order.node;
  entry.facts.adding_for = order.replica;
  entry.ordered_ns = now_ns;
  ordered_.insert(order.range);
}

void RangeTable::Expire(int64_t now_ns) {
  std::erase_if(ordered_, [&](kv::RangeId range) {
    const auto start = starts_.find(range);
    if (start == starts_.end()) return true;
    Entry& entry = ranges_.at(start->second);
    if (now_ns - entry.ordered_ns < kOrderLifetimeNs) return false;
    if (entry.facts.adding.valid() && ++entry.moves.failures > kMoveFailuresFree) {
      const int doublings =
          std::min(entry.moves.failures - kMoveFailuresFree - 1, kMoveDoublingsMax);
      entry.moves.until_ns = now_ns + (kMovePauseNs << doublings);
      entry.facts.moves_later = true;
      paused_.insert(range);
    }
    entry.facts.adding = {};
    entry.facts.adding_for = {};
    ++version_;
    return true;
  });
  EndPauses(now_ns);
  if (now_ns - decayed_ns_ < kLoadDecayNs) return;
  decayed_ns_ = now_ns;
  for (auto& [start, entry] : ranges_) {
    uint32_t& load = entry.facts.report.load;
    if (load <= entry.reported_load) continue;
    load = std::max(entry.reported_load, load * 3 / 4);
    ++version_;
  }
}

std::vector<const RangeFacts*> RangeTable::All() const {
  std::vector<const RangeFacts*> all;
  all.reserve(ranges_.size());
  for (const auto& [start, entry] : ranges_) all.push_back(&entry.facts);
  return all;
}

void RangeTable::ForEach(absl::FunctionRef<void(RangeFacts*, int64_t)> visit) {
  for (auto& [start, entry] : ranges_) visit(&entry.facts, entry.known_since_ns);
}

RangeFacts* RangeTable::Find(kv::RangeId range) {
  const auto start = starts_.find(range);
  return start == starts_.end() ? nullptr : &ranges_.at(start->second).facts;
}

const RangeFacts* RangeTable::Holding(kv::KeyView key) const {
  const auto after = ranges_.upper_bound(key);
  if (after == ranges_.begin()) return nullptr;
  const RangeFacts& facts = std::prev(after)->second.facts;
  return facts.descriptor().span.Contains(key) ? &facts : nullptr;
}

bool RangeTable::IsComplete() const {
  kv::KeyView next = kv::keys::kGlobalMin;
  for (const auto& [start, entry] : ranges_) {
    if (start != next) return false;
    next = entry.facts.descriptor().span.end;
  }
  return next == kv::keys::kGlobalMax;
}

std::set<kv::NodeId> RangeTable::NodesInUse() const {
  std::set<kv::NodeId> nodes;
  for (const auto& [start, entry] : ranges_) {
    for (const auto& replica : entry.facts.descriptor().replicas) nodes.insert(replica.node);
    if (entry.facts.adding.valid()) nodes.insert(entry.facts.adding);
  }
  return nodes;
}

}  // namespace steno::cluster
