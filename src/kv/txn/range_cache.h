// RangeCache: the gateway's RangeMap, shared by all of its transactions: which range holds a key,
// where its replicas are, and which of them answered last.
//
// What it says may be old: whoever uses it finds out from the answer and tells. Thread-safe.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/messages.h"
#include "kv/txn/range_map.h"
#include "kv/txn/split_batch.h"

namespace steno::txn {

class RangeCache {
 public:
  // `all`: the range that holds all keys until others are heard of.
  explicit RangeCache(RangeEntry all) : first_(all.range), map_(std::move(all)) {}

  // See split_batch.h.
  std::optional<kv::RangeId> WholeRange(const kv::BatchRequest& batch);
  std::vector<BatchPart> SplitBatch(const kv::BatchRequest& batch);
  kv::RangeId first() const { return first_; }
  bool has_one();
  // Whether one range holds all of these keys.
  bool InOneRange(const std::vector<kv::Write>& writes);
  // The first of the keys in each range that holds some.
  std::vector<kv::Key> OneInEachRange(const std::vector<kv::Key>& keys);
  // The spans that are not all in the range of `key`.
  std::vector<kv::Span> Apart(const kv::Key& key, std::vector<kv::Span> spans);
  // The spans that are not all in `range`.
  std::vector<kv::Span> Outside(kv::RangeId range, std::vector<kv::Span> spans);
  // The spans, in their order, by the ranges that they are in. Nothing if one is in several.
  using SpansByRange = std::vector<std::pair<kv::RangeId, std::vector<kv::Span>>>;
  SpansByRange ByRange(const std::vector<kv::Span>& spans);
  // See Txn::CutAtRanges.
  std::vector<kv::Span> Cut(kv::Span span, size_t parts);
  kv::RangeId RangeOf(kv::KeyView key);
  kv::AnchorRange AnchorAt(kv::KeyView key) {
    const kv::RangeId range = RangeOf(key);
    return {range, Find(range).leaseholder};
  }
  // The ranges of the writes, which are sorted by key. None if there are more than `most`.
  std::vector<kv::AnchorRange> RangesOf(const std::vector<kv::Write>& writes, size_t most);

  // The range that has the key, if `node` served it last; and whether it is the only one.
  struct ServedRange {
    kv::RangeId range;
    bool is_only = false;
  };
  std::optional<ServedRange> FindServedBy(kv::NodeId node, kv::KeyView key);
  // The same, if another node served it last: which.
  std::optional<std::pair<ServedRange, kv::NodeId>> FindServedApart(kv::NodeId node,
                                                                    kv::KeyView key);

  // Where a range is; its replicas are those of the first range where they are not known.
  RangeEntry Find(kv::RangeId range);
  // Whether any of them was new.
  bool Learn(const std::vector<kv::RangeInfo>& ranges);
  // The replicas changed (nodes joined, a descriptor was applied).
  void SetReplicas(kv::RangeId range, std::vector<kv::NodeId> replicas);
  // An invalid id forgets it.
  void SetLeaseholder(kv::RangeId range, kv::NodeId leaseholder);

 private:
  const kv::RangeId first_;
  absl::Mutex mu_;
  RangeMap map_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
