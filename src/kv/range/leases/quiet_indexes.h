// QuietIndexes: the indexes of a range on which followers have asked for read leases, and when each
// was last written (read_leases.h). Pure. Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>

#include "kv/api/keys.h"

namespace steno::range {

// How long a range or an index must go without writes before it is lent. Each recall doubles that.
class QuietTime {
 public:
  void NoteWrite(int64_t now_ns) { written_ns_ = now_ns; }
  void NoteRecall(int64_t now_ns, int64_t base_ns) {
    const bool is_rare = now_ns - recalled_ns_ > base_ns * kResetFactor;
    doublings_ = is_rare ? 0 : std::min(doublings_ + 1, kDoublingsMax);
    recalled_ns_ = now_ns;
  }
  bool IsOver(int64_t now_ns, int64_t base_ns) const {
    return QuietForNs(now_ns) >= base_ns << doublings_;
  }
  int64_t QuietForNs(int64_t now_ns) const { return now_ns - written_ns_; }

 private:
  static constexpr int kDoublingsMax = 6;
  // Recalls that are this many base times apart do not add up.
  static constexpr int64_t kResetFactor = 2 << kDoublingsMax;

  int64_t written_ns_ = INT64_MIN / 2;
  int64_t recalled_ns_ = INT64_MIN / 2;
  int doublings_ = 0;
};

class QuietIndexes {
 public:
  struct Index {
    void NoteWrite(int64_t now_ns) {
      quiet.NoteWrite(now_ns);
      term = 0;
    }

    QuietTime quiet;
    int64_t asked_ns = 0;
    // No entry after `log_index` writes it. That holds only in `term`, which a write resets to 0.
    uint64_t term = 0;
    uint64_t log_index = 0;
    bool is_lent = false;
  };

  // Returns null if `prefix` is not that of an index, or too many are tracked. An index counts as
  // written when tracking starts.
  Index* Track(const kv::Key& prefix, int64_t now_ns) {
    auto it = indexes_.find(prefix);
    if (it == indexes_.end()) {
      std::erase_if(indexes_, [now_ns](const auto& entry) {
        return !entry.second.is_lent && now_ns - entry.second.asked_ns > kTrackedNs;
      });
      if (indexes_.size() == kIndexesMax || kv::keys::IndexPrefixOf(prefix + '\0') != prefix) {
        return nullptr;
      }
      it = indexes_.try_emplace(prefix).first;
      it->second.quiet.NoteWrite(now_ns);
    }
    it->second.asked_ns = now_ns;
    return &it->second;
  }

  // Calls visit(index) for those that overlap the span. An empty `end` means one key.
  template <typename Visit>
  void VisitIn(kv::KeyView start, kv::KeyView end, Visit visit) {
    const kv::KeyView first = kv::keys::IndexPrefixOf(start);
    for (auto it = indexes_.lower_bound(first); it != indexes_.end(); ++it) {
      if (it->first != first && it->first >= end) return;
      visit(it->second);
    }
  }
  // By prefix.
  std::map<kv::Key, Index, std::less<>>& all() { return indexes_; }

 private:
  static constexpr size_t kIndexesMax = 256;
  static constexpr int64_t kTrackedNs = 120'000'000'000;

  std::map<kv::Key, Index, std::less<>> indexes_;
};

}  // namespace steno::range
