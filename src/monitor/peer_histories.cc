#include "monitor/peer_histories.h"

#include <set>
#include <utility>

namespace steno::monitor {

void PeerHistories::Add(const std::vector<TextRow>& rows, int64_t now_s) {
  for (const TextRow& row : rows) by_node_.try_emplace(row[0], "").first->second.Import(row);
  std::erase_if(by_node_, [now_s](const auto& entry) { return entry.second.IsExpired(now_s); });
}

void PeerHistories::Complete(int64_t now_s, int64_t window_s, std::vector<TextRow>* rows) const {
  std::set<std::string> present;
  for (const TextRow& row : *rows) present.insert(row[0]);
  for (const auto& [node, history] : by_node_) {
    if (present.contains(node)) continue;
    for (TextRow& row : history.Metrics(node, now_s, window_s)) rows->push_back(std::move(row));
  }
}

}  // namespace steno::monitor
