#include "sql/expr/server_view.h"

#include <algorithm>

namespace steno::sql {

const BackendInfo* ServerView::FindBackend(int32_t process_id) const {
  const auto found = std::ranges::find(backends, process_id, &BackendInfo::process_id);
  return found == backends.end() ? nullptr : &*found;
}

std::vector<int32_t> ServerView::BlockersOf(int32_t process_id) const {
  std::vector<int32_t> all;
  for (const ServerLock& lock : locks) {
    if (lock.process_id != process_id || lock.granted) continue;
    all.insert(all.end(), lock.blockers.begin(), lock.blockers.end());
  }
  std::ranges::sort(all);
  const auto repeated = std::ranges::unique(all);
  all.erase(repeated.begin(), repeated.end());
  return all;
}

}  // namespace steno::sql
