// PartnerTracker: for each range that this node leads, the ranges that its commits write too.
//
// Ranges that are written together are best led by one node: their proposals then share frames and
// fsyncs, and clients of that node reach them locally.
//
// A commit across ranges has its record in one of them, the anchor. An anchor that dominates a
// range's commits is its partner, and the range follows it. Anchors are chosen in one order, so
// partners form no cycle. Any range that many of the commits write is a companion. That has no
// direction, so two nodes could swap their groups; a group therefore waits longer before it goes
// to a node with a higher id. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "kv/api/messages.h"
#include "kv/cluster/leader_spread.h"

namespace steno::store {

class PartnerTracker {
 public:
  explicit PartnerTracker(kv::NodeId self) : self_(self) {}

  // For every commit. `anchor` and `written` are empty if it writes this range alone.
  void NoteCommit(kv::RangeId range, const kv::AnchorRange& anchor,
                  std::span<const kv::AnchorRange> written, int64_t now_ns);
  void Forget(kv::RangeId range) { ranges_.erase(range); }

  std::optional<cluster::Partner> PartnerOf(kv::RangeId range, int64_t now_ns) const;
  std::vector<cluster::Partner> CompanionsOf(kv::RangeId range, int64_t now_ns) const;

 private:
  // A weighted majority vote, which needs no history.
  struct AnchorVote {
    kv::AnchorRange candidate;
    int score = 0;
    int64_t last_ns = 0;

    // `anchor` is empty if the commit has none in another range.
    void Add(const kv::AnchorRange& anchor, int64_t now_ns);
  };
  struct Other {
    kv::AnchorRange at;
    uint32_t commits = 0;
    // The latest commits that came without a pause, and named this leaseholder.
    int64_t run_began_ns = 0;
    int64_t last_ns = 0;
    int64_t run_commits = 0;
  };
  struct Range {
    AnchorVote vote;
    uint32_t commits = 0;  // since it has had `others`
    std::vector<Other> others;
  };

  static Other& FindOrAdd(kv::RangeId other, Range* range);
  static void CountOthers(kv::RangeId range, std::span<const kv::AnchorRange> written,
                          int64_t now_ns, Range* counted);

  const kv::NodeId self_;
  std::map<kv::RangeId, Range> ranges_;
};

}  // namespace steno::store
