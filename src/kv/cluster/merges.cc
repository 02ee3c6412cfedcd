// The planner's steps that merge ranges; kv/range/apply/admin_command.h has the protocol.
#include <algorithm>
#include <utility>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

// A merge that has not ended by then is aborted, so that the frozen range serves again.
constexpr int64_t kFrozenUsMax = 3'000'000;
constexpr int kFrozenRangesMax = 64;
// Thousandths of a core. Far below the load at which a range splits.
constexpr uint32_t kMergedLoadMax = 50;

bool HaveSameVoters(const Layout::Range& a, const Layout::Range& b) {
  return a.voters.size() == b.voters.size() &&
         std::ranges::all_of(a.voters, [&](const Layout::Node* node) { return b.Has(node); });
}

bool OnSameNodes(const Layout::Range& a, const Layout::Range& b) {
  const auto is_in_b = [&b](const Layout::Node* node) { return b.HasNonVoter(node); };
  return HaveSameVoters(a, b) && a.non_voters.size() == b.non_voters.size() &&
         std::ranges::all_of(a.non_voters, is_in_b);
}

// Every replica has to flush the freeze, and the range serves nobody until then.
bool CanFreeze(const Layout::Range& range) {
  return range.facts->report.lagging.empty() &&
         std::ranges::all_of(range.voters, &Layout::Node::IsEligible) &&
         std::ranges::all_of(range.non_voters, &Layout::Node::IsEligible);
}

void FinishMerge(Layout* layout, Layout::Range* left, Layout::Range* right, kv::Timestamp now) {
  const range::Freeze& freeze = *right->descriptor().frozen;
  const range::RangeDescriptor& descriptor = left->descriptor();
  left->busy = true;
  if (descriptor.generation > freeze.left_generation) {
    const kv::RangeId neighbor = descriptor.right_neighbor;
    if (!neighbor.valid() || neighbor == right->descriptor().id) {
      layout->Give(right, {.kind = Order::Kind::kBump}, "thaw");
    }
    return;
  }
  if (descriptor.id != freeze.left || descriptor.generation < freeze.left_generation) return;
  if (now > freeze.served_until.Plus(kFrozenUsMax) || !OnSameNodes(*left, *right) ||
      !range::HaveSameGoal(descriptor, right->descriptor())) {
    layout->Give(left, {.kind = Order::Kind::kBump}, "abort merge");
  } else if (right->facts->frozen_on.size() == right->voters.size() + right->non_voters.size()) {
    layout->Give(left, {.kind = Order::Kind::kMerge, .other = right->descriptor()}, "merge");
  }
}

bool ShouldMerge(const Layout::Range& left, const Layout::Range& right, uint64_t bytes_max) {
  const RangeReport& a = left.facts->report;
  const RangeReport& b = right.facts->report;
  return right.facts->mergeable && a.descriptor.span.end == b.descriptor.span.start &&
         left.facts->factor == right.facts->factor && a.bytes + b.bytes < bytes_max &&
         a.load + b.load <= kMergedLoadMax && range::HaveSameGoal(a.descriptor, b.descriptor);
}

void ColocateNonVoter(Layout* layout, Layout::Range* range, const Layout::Range& anchor) {
  for (Layout::Node* to : anchor.non_voters) {
    if (!range->MayAdd(to) || range->HasNonVoter(to) || !to->HasRoom()) continue;
    for (Layout::Node* from : range->non_voters) {
      if (anchor.HasNonVoter(from) || from->region != to->region) continue;
      return layout->AddNonVoter(range, from, to, "merge");
    }
  }
}

// Moves one replica of `range` to a node of `anchor`.
void Colocate(Layout* layout, Layout::Range* range, const Layout::Range& anchor) {
  if (HaveSameVoters(*range, anchor)) return ColocateNonVoter(layout, range, anchor);
  for (Layout::Node* to : anchor.voters) {
    if (!range->MayAdd(to) || !to->HasRoom()) continue;
    for (Layout::Node* from : range->voters) {
      if (anchor.Has(from) || layout->SpreadGain(*range, from, to) < 0) continue;
      return layout->Move(range, from, to, "merge");
    }
  }
}

}  // namespace

void FinishMerges(Layout* layout, kv::Timestamp now) {
  std::vector<Layout::Range>& ranges = layout->ranges();
  for (size_t i = 1; i < ranges.size(); ++i) {
    const range::RangeDescriptor& right = ranges[i].descriptor();
    if (right.frozen.has_value() && ranges[i - 1].descriptor().span.end == right.span.start) {
      FinishMerge(layout, &ranges[i - 1], &ranges[i], now);
    }
  }
}

void StartMerges(Layout* layout, uint64_t merged_bytes_max) {
  std::vector<Layout::Range>& ranges = layout->ranges();
  auto frozen = std::ranges::count_if(
      ranges, [](const Layout::Range& range) { return range.descriptor().frozen.has_value(); });
  // Pairs that need no move come first.
  for (size_t i = 1; i < ranges.size() && frozen < kFrozenRangesMax; ++i) {
    Layout::Range& left = ranges[i - 1];
    Layout::Range& right = ranges[i];
    if (!ShouldMerge(left, right, merged_bytes_max) || !OnSameNodes(left, right)) continue;
    if (!left.IsStable() || !right.IsStable() || right.facts->merges_later) continue;
    if (!CanFreeze(right) || !left.facts->report.lagging.empty()) continue;
    layout->Give(&right, {.kind = Order::Kind::kFreeze, .other = left.descriptor()}, "merge");
    left.busy = true;
    ++frozen;
  }
  // Busy ranges are paired too, so that a pair stays the same until its moves have ended.
  for (size_t i = 1; i < ranges.size(); ++i) {
    Layout::Range* anchor = &ranges[i - 1];
    Layout::Range* moved = &ranges[i];
    if (!ShouldMerge(*anchor, *moved, merged_bytes_max)) continue;
    ++i;
    if (moved->weights[kBytes] > anchor->weights[kBytes]) std::swap(anchor, moved);
    if (anchor->IsStable() && moved->IsStable()) Colocate(layout, moved, *anchor);
    anchor->busy = moved->busy = true;
  }
}

}  // namespace steno::cluster
