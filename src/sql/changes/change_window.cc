#include "sql/changes/change_window.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sql/changes/log_format.h"

namespace steno::sql {
namespace {

int64_t BufferedBytes(const kv::Change& change) {
  constexpr size_t kOverheadBytes = 640;
  const size_t values = (change.value.has_value() ? change.value->size() : 0) +
                        (change.old_value.has_value() ? change.old_value->size() : 0);
  return static_cast<int64_t>(kOverheadBytes + 2 * (change.key.size() + values));
}

}  // namespace

void ChangeWindow::Add(const StreamTable* table, std::vector<kv::Change> changes) {
  for (kv::Change& change : changes) {
    if (change.ts > upto_) continue;
    bytes_ += BufferedBytes(change);
    changes_.push_back({table, std::move(change)});
  }
}

void ChangeWindow::Sort() {
  std::ranges::sort(changes_, {}, [](const StreamChange& one) {
    const bool is_chunk = one.table == nullptr;
    const kv::KeyView key = one.change.key;
    return std::tuple(one.change.ts, is_chunk, is_chunk ? LogChunkOrder(key) : key);
  });
}

bool ChangeWindow::has_several_commits() const {
  return std::ranges::any_of(
      changes_, [&](const StreamChange& one) { return one.change.ts != changes_[0].change.ts; });
}

void ChangeWindow::Halve() {
  Sort();
  const int64_t half = bytes_ / 2;
  const kv::Timestamp first = changes_.front().change.ts;
  const bool keeps_first = changes_.back().change.ts > first;
  while (!changes_.empty() && (bytes_ > half || changes_.back().change.ts > upto_)) {
    if (keeps_first && changes_.back().change.ts == first) break;
    upto_ = changes_.back().change.ts.Prev();
    bytes_ -= BufferedBytes(changes_.back().change);
    changes_.pop_back();
  }
}

std::vector<StreamChange> ChangeWindow::Take() {
  Sort();
  bytes_ = 0;
  return std::exchange(changes_, {});
}

}  // namespace steno::sql
