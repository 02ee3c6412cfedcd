// RangeTable: the planner's knowledge of all ranges, assembled from their leaders' reports.
//
// If two descriptors share a key, the one with the higher generation is newer. So splits and
// merges need no messages of their own, and late reports do no harm. Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "absl/functional/function_ref.h"
#include "kv/cluster/planner.h"

namespace steno::cluster {

class RangeTable {
 public:
  // Takes in a store's report. Returns the notices that the store should get.
  std::vector<Notice> OnReport(kv::NodeId node, const StoreReport& report, int64_t now_ns);
  // Remembers an order to add a learner until the leader reports it, or for a short time.
  void OnOrdered(const Order& order, int64_t now_ns);
  // Forgets such orders that had no effect, ends the pauses after failed moves and merges, and
  // lets old load decay.
  void Expire(int64_t now_ns);

  // By first key. Valid until the next report.
  std::vector<const RangeFacts*> All() const;
  // `visit` may set the facts that do not come from reports. It also gets the time at which the
  // range was first reported.
  void ForEach(absl::FunctionRef<void(RangeFacts*, int64_t known_since_ns)> visit);
  RangeFacts* Find(kv::RangeId range);
  const RangeFacts* Holding(kv::KeyView key) const;
  // Whether every key is in some range.
  bool IsComplete() const;
  // The nodes that have a replica, or are about to get one.
  std::set<kv::NodeId> NodesInUse() const;
  size_t size() const { return ranges_.size(); }
  // Grows whenever the facts change.
  uint64_t version() const { return version_; }

 private:
  struct Backoff {
    int failures = 0;
    int64_t until_ns = 0;
  };
  struct Entry {
    RangeFacts facts;
    int64_t known_since_ns = 0;
    int64_t ordered_ns = 0;
    uint32_t reported_load = 0;
    int64_t frozen_ns = 0;
    Backoff moves = {};
    Backoff merges = {};
  };

  void Update(kv::NodeId leader, const RangeReport& report, int64_t now_ns);
  void NoteOutcomes(const RangeReport& report, int64_t now_ns, Entry* entry);
  void EndPauses(int64_t now_ns);

  std::map<kv::Key, Entry, std::less<>> ranges_;
  std::map<kv::RangeId, kv::Key> starts_;
  std::set<kv::RangeId> ordered_;
  std::set<kv::RangeId> paused_;
  int64_t decayed_ns_ = 0;
  uint64_t version_ = 0;
};

}  // namespace steno::cluster
