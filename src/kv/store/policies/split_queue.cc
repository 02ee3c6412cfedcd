#include "kv/store/policies/split_queue.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/storage/mvcc_key.h"

namespace steno::store {
namespace {

// Requests that are remembered of a range.
constexpr size_t kUsesMax = 128;
// A client chooses the length of its keys, and a boundary need not be a whole key.
constexpr size_t kUsedKeyBytesMax = 8192;
// Over so long the load is measured, and so often the size is looked at.
constexpr int64_t kWindowNs = 10'000'000'000;
// A range that takes more of a core, for so many windows, is too hot.
constexpr uint32_t kHotLoad = 500;
constexpr int kHotWindows = 3;
// After a split: others are to take their part of the load first.
constexpr int64_t kAfterSplitNs = 1'000'000'000;
constexpr int64_t kAfterLoadSplitNs = 60'000'000'000;
// What was in the way, as a large commit, is mostly gone by then.
constexpr int64_t kAfterFailureNs = 10'000'000'000;
// What a range may hold can change, and so can what it takes, as the engine merges its files.
constexpr int64_t kLookAgainNs = 30'000'000'000;
// Parts of what a range may hold: where it grows at its end, some of it is given away in time.
constexpr double kFullAtEnd = 0.9;
constexpr double kKeptAtEnd = 0.9;

constexpr int kStepsMax = 96;

storage::EngineSpan VersionsOf(kv::KeyView start, kv::KeyView end) {
  return {storage::Cf::kData, storage::MvccBound(start), storage::MvccBound(end)};
}

double BytesOf(const storage::Engine& engine, kv::KeyView start, kv::KeyView end) {
  return static_cast<double>(engine.CountBytes(VersionsOf(start, end)));
}

// A boundary stays in the memory of every node. Returns one that divides the rows as `key` does.
kv::Key ShortBoundaryAt(kv::Key key, storage::Iterator* rows) {
  if (key.size() <= kUsedKeyBytesMax) return key;
  rows->SeekForPrev(storage::MvccBound(key));
  if (!rows->Valid()) return key;
  const auto differs = std::ranges::mismatch(key, storage::MvccUserKey(rows->key())).in1;
  return key.substr(0, static_cast<size_t>(differs - key.begin()) + 1);
}

}  // namespace

struct SplitQueue::Range {
  std::vector<cluster::KeyUse> uses;  // the last ones, in a ring
  size_t next_use = 0;
  int64_t spent_ns = 0;  // in this window
  int64_t began_ns = 0;  // of this window
  uint64_t generation = 0;
  uint64_t applied = 0;  // when its size was looked at last
  int64_t looked_ns = 0;
  bool undecided = false;  // a window has ended, and nothing was decided by it
  bool looked_at = false;  // just now
  uint32_t load = 0;
  int hot_windows = 0;
};

struct SplitQueue::Look {
  kv::RangeId range;
  uint64_t generation = 0;
  kv::Span span;
  double max_bytes = 0;
  bool grows = false;  // it was written to since the last look
  std::vector<cluster::KeyUse> uses;
  std::optional<kv::Key> key;

  void Find(const storage::Engine& engine) {
    // Ranges that have grown at their ends stay nearly full: to search them is for those that grow.
    const double full = grows ? max_bytes * kFullAtEnd : max_bytes;
    const uint64_t at_most =
        engine.ApproximateBytes(VersionsOf(span.start, span.end)) + engine.UnflushedBytes();
    if (static_cast<double>(at_most) < full) return;
    const double bytes = BytesOf(engine, span.start, span.end);
    if (bytes < full) return;
    key = FindKeyAt(engine, span, kKeptAtEnd);
    if (key.has_value() && cluster::GrowsBehind(*key, uses)) return;
    key = bytes < max_bytes ? std::nullopt : FindKeyAt(engine, span, 0.5);
  }
};

SplitQueue::SplitQueue(Context context) : context_(std::move(context)) {}

SplitQueue::~SplitQueue() = default;

void SplitQueue::Note(const kv::BatchRequest& request) {
  kv::KeyView first;
  kv::KeyView last;
  bool writes = false;
  for (const kv::Request& one : request.requests) {
    writes = writes || kv::InfoOf(one).writes;
    kv::VisitSpans(one, [&](kv::KeyView start, kv::KeyView end) {
      // What is below tables is in one range for ever.
      if (start < kv::KeyView(&kv::keys::kTablePrefix, 1)) return;
      first = first.empty() ? start : std::min(first, start);
      last = std::max({last, start, end});
    });
  }
  if (first.empty()) return;
  std::unique_ptr<Range>& range = ranges_[request.range];
  if (range == nullptr) range = std::make_unique<Range>();
  if (range->uses.size() < kUsesMax) range->uses.emplace_back();
  range->uses[range->next_use++ % range->uses.size()] = {
      .first = kv::Key(first.substr(0, kUsedKeyBytesMax)),
      .last = kv::Key(last.substr(0, kUsedKeyBytesMax)),
      .writes = writes};
}

void SplitQueue::Spent(kv::RangeId range, int64_t ns) {
  if (const auto it = ranges_.find(range); it != ranges_.end()) {
    it->second->spent_ns += ns * static_cast<int64_t>(kSampledOf);
  }
}

uint32_t SplitQueue::LoadOf(kv::RangeId range) const {
  const auto it = ranges_.find(range);
  return it == ranges_.end() ? 0 : it->second->load;
}

// Whether there is anything new to decide by.
bool SplitQueue::EndWindow(const range::Replica& replica, Range* range) {
  const int64_t now_ns = context_.clock->MonotonicNs();
  if (range->generation != replica.descriptor().generation) {
    // What is known is of a larger range, or of other times.
    *range = Range{.began_ns = now_ns, .generation = replica.descriptor().generation};
    return false;
  }
  const int64_t window_ns = now_ns - range->began_ns;
  if (window_ns < kWindowNs) return false;
  range->load = static_cast<uint32_t>(std::exchange(range->spent_ns, 0) * 1000 / window_ns);
  range->began_ns = now_ns;
  range->hot_windows = range->load >= kHotLoad ? range->hot_windows + 1 : 0;
  return true;
}

bool SplitQueue::CanSplit(const range::Replica& replica) const {
  if (context_.max_bytes && context_.max_bytes() == 0) return false;
  const range::RangeView view = replica.View();
  if (view.joint) return false;
  if (replica.descriptor().FindLearner() != nullptr) return false;
  return std::ranges::none_of(view.followers, &range::FollowerView::gets_snapshot);
}

void SplitQueue::Tick(const range::Replica& replica) {
  if (!context_.split) return;
  std::unique_ptr<Range>& range = ranges_[replica.range()];
  if (range == nullptr) range = std::make_unique<Range>();
  range->undecided = EndWindow(replica, range.get()) || range->undecided;
  SplitIfNext(replica);
  const bool waits = std::ranges::find(due_, replica.range(), &Due::range) != due_.end();
  if (!range->undecided || range->looked_at || waits || !CanSplit(replica)) return;
  range->undecided = false;
  if (range->hot_windows >= kHotWindows && SplitByLoad(replica, range.get())) return;
  const bool has_changed = replica.View().applied != range->applied;
  const bool is_long_ago = context_.clock->MonotonicNs() - range->looked_ns >= kLookAgainNs;
  if (has_changed || is_long_ago) LookAtSize(replica, range.get());
}

void SplitQueue::Forget(kv::RangeId range) {
  ranges_.erase(range);
  std::erase_if(due_, [range](const Due& due) { return due.range == range; });
}

// Whether that is due now.
bool SplitQueue::SplitByLoad(const range::Replica& replica, Range* range) {
  const int64_t now_ns = context_.clock->MonotonicNs();
  if (now_ns < next_by_load_ns_ || !context_.has_others()) return false;
  range->hot_windows = 0;
  std::optional<kv::Key> key = cluster::HalveLoad(range->uses);
  const kv::Span& span = replica.descriptor().span;
  if (!key.has_value() || *key <= span.start || *key >= span.end) return false;
  due_.push_back({replica.range(), range->generation, *std::move(key), "load"});
  next_by_load_ns_ = now_ns + kAfterLoadSplitNs;
  return true;
}

void SplitQueue::LookAtSize(const range::Replica& replica, Range* range) {
  if (!context_.max_bytes) return;
  const int64_t max_bytes = context_.max_bytes();
  const uint64_t applied = replica.View().applied;
  const bool grows = std::exchange(range->applied, applied) != applied;
  range->looked_ns = context_.clock->MonotonicNs();
  range->looked_at = true;
  const auto look = std::make_shared<Look>();
  look->range = replica.range();
  look->generation = range->generation;
  look->span = replica.descriptor().span;
  look->span.start = std::max(look->span.start, kv::Key(1, kv::keys::kTablePrefix));
  look->max_bytes = static_cast<double>(max_bytes);
  look->grows = grows;
  look->uses = range->uses;
  context_.collector->Run([look, engine = context_.engine] { look->Find(*engine); },
                          [this, look] { context_.post([this, look] { OnLooked(*look); }); });
}

void SplitQueue::OnLooked(const Look& look) {
  const auto it = ranges_.find(look.range);
  if (it == ranges_.end()) return;
  it->second->looked_at = false;
  if (look.key.has_value()) due_.push_back({look.range, look.generation, *look.key, "size"});
}

// One that cannot be split now comes again with a later look, behind the others.
void SplitQueue::SplitIfNext(const range::Replica& replica) {
  if (due_.empty() || due_.front().range != replica.range()) return;
  if (splits_ || context_.clock->MonotonicNs() < next_split_ns_) return;
  const Due due = std::move(due_.front());
  due_.pop_front();
  if (due.generation != replica.descriptor().generation || !CanSplit(replica)) return;
  splits_ = true;
  LOG_INFO("store: a range is to be split range={} key={} by={}", due.range.value(),
           kv::keys::PrettyKey(due.key), due.why);
  context_.split(due.key, [this](bool done) {
    context_.post([this, done] {
      splits_ = false;
      next_split_ns_ = context_.clock->MonotonicNs() + (done ? kAfterSplitNs : kAfterFailureNs);
    });
  });
}

std::optional<kv::Key> FindKeyAt(const storage::Engine& engine, const kv::Span& span, double part) {
  const double total = BytesOf(engine, span.start, span.end);
  const auto it = engine.NewIterator(storage::Cf::kData, {.lower = storage::MvccBound(span.start),
                                                          .upper = storage::MvccBound(span.end)});
  it->Seek(storage::MvccBound(span.start));
  if (!it->Valid()) return std::nullopt;
  std::optional<kv::Key> best;
  double best_miss = total;
  // What is looked for lies behind the row `low`, and before `high`.
  kv::Key low(storage::MvccUserKey(it->key()));
  kv::Key high = span.end;
  for (int step = 0; step < kStepsMax && best_miss > total / 20; ++step) {
    // Between rows, as most of the keyspace is empty.
    it->SeekForPrev(storage::MvccBound(high));
    if (!it->Valid() || storage::MvccUserKey(it->key()) <= low) break;
    const kv::Key last(storage::MvccUserKey(it->key()));
    const kv::Key middle = cluster::MiddleOf(low, last);
    it->Seek(storage::MvccBound(middle == low ? last : middle));
    if (!it->Valid()) break;
    kv::Key key(storage::MvccUserKey(it->key()));
    const double over = BytesOf(engine, span.start, key) - total * part;
    if (std::abs(over) < best_miss) {
      best = key;
      best_miss = std::abs(over);
    }
    (over < 0 ? low : high) = std::move(key);
  }
  if (best.has_value()) best = ShortBoundaryAt(*std::move(best), it.get());
  return it->status().ok() ? best : std::nullopt;
}

}  // namespace steno::store
