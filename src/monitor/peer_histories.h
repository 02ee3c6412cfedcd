// Copies of the metrics histories of other nodes, so that charts keep the past of a node that is
// down. They are kept in memory only. Pure; thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "monitor/history.h"
#include "monitor/tables.h"

namespace steno::monitor {

class PeerHistories {
 public:
  // Stores rows of "metrics", and forgets the nodes whose samples have all expired.
  void Add(const std::vector<TextRow>& rows, int64_t now_s);
  // Appends the rows of each node that has none in *rows. `window_s` is that of History::Metrics.
  void Complete(int64_t now_s, int64_t window_s, std::vector<TextRow>* rows) const;

 private:
  std::map<std::string, History> by_node_;
};

}  // namespace steno::monitor
