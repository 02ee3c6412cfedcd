// LogMerger: joins the pages of one commit from several operation logs, in the order in which the
// chunks were written. It holds at most one page of each log. Thread-compatible.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "kv/api/changes.h"

namespace steno::sql {

class LogMerger {
 public:
  struct PageRequest {
    kv::TablespaceId log = kv::kDefaultTablespace;
    kv::Key from = {};  // empty: the log's first page
  };

  // It also follows log references (log_format.h).
  explicit LogMerger(const std::set<kv::TablespaceId>& logs);

  // Returns a page that must be added before the next Take, if there is one.
  std::optional<PageRequest> NeededPage() const;
  void Add(kv::TablespaceId log, kv::ChangePage page);
  // Returns the next chunk, or nullopt after the last. REQUIRES: no page is needed.
  std::optional<std::string> Take();

 private:
  struct Input {
    std::deque<kv::Change> chunks = {};
    std::optional<kv::Key> resume = kv::Key();
  };

  std::map<kv::TablespaceId, Input> inputs_;
  kv::Key taken_;  // the LogChunkOrder of the last chunk
};

}  // namespace steno::sql
