#include "coord/page_counts.h"

namespace steno::coord {
namespace {

// Whether it asks for the first keys of a range, with none left out.
bool IsPage(const RangeOp& op) {
  const bool filters =
      op.min_mod != 0 || op.max_mod != 0 || op.min_create != 0 || op.max_create != 0;
  return op.limit > 0 && !op.range.point() && !op.count_only && !filters &&
         op.target == Field::kKey && op.order != RangeOp::Order::kDescending;
}

}  // namespace

std::optional<int64_t> PageCounts::Find(const RangeOp& op, int64_t revision) const {
  if (!IsPage(op)) return std::nullopt;
  absl::MutexLock lock(&mu_);
  for (const Rest& rest : rests_) {
    const bool same = rest.range.key == op.range.key && rest.range.end == op.range.end;
    if (same && rest.revision == revision) return rest.count;
  }
  return std::nullopt;
}

void PageCounts::Note(const RangeOp& op, int64_t revision, const RangeAnswer& answer) {
  if (!IsPage(op) || !answer.more) return;
  const std::string& last = answer.keys.back().key;
  if (last.size() + op.range.end.size() > kKeyBytesMax) return;
  absl::MutexLock lock(&mu_);
  rests_.push_front(
      {{last + '\0', op.range.end}, revision, answer.count - std::ssize(answer.keys)});
  if (rests_.size() > kRestsMax) rests_.pop_back();
}

void SetWholeCount(int64_t count, RangeAnswer* page) {
  page->count = count;
  page->more = count > std::ssize(page->keys);
}

}  // namespace steno::coord
