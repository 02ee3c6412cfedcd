// OwnStatistics: what ANALYZE has found in rows that only the open transaction can see. Its own
// plans use that at once, and others after the commit. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/table_stats.h"

namespace steno::sql {

class OwnStatistics {
 public:
  struct Entry {
    TablePtr table;
    StatsPtr stats;
    int64_t changes = 0;  // that the node had counted in the table by then
    uint64_t number = 0;
  };

  const std::map<DescriptorId, Entry>& all() const { return all_; }
  // Null if the transaction has not analyzed the table.
  StatsPtr Find(DescriptorId table) const {
    const auto found = all_.find(table);
    return found == all_.end() ? nullptr : found->second.stats;
  }
  // Only a table's last result is kept, because a loop may analyze it any number of times.
  void Keep(TablePtr table, StatsPtr stats, int64_t changes) {
    const DescriptorId id = table->id;
    all_[id] = {std::move(table), std::move(stats), changes, ++last_number_};
  }

  uint64_t Mark() const { return last_number_; }
  // Forgets what was kept since the mark. Returns whether there was anything.
  bool CutBack(uint64_t mark) {
    last_number_ = mark;
    return std::erase_if(all_, [mark](const auto& one) { return one.second.number > mark; }) > 0;
  }

 private:
  std::map<DescriptorId, Entry> all_;
  uint64_t last_number_ = 0;
};

}  // namespace steno::sql
