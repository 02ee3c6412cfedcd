// PlanActuals: what the operators of one execution did, for EXPLAIN ANALYZE. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <unordered_map>

namespace steno::sql {

struct PlanActuals {
  // Sums over all loops. Times include those of the inputs.
  struct Part {
    int64_t loops = 0;
    int64_t rows = 0;
    int64_t removed_rows = 0;  // by the node's filter
    int64_t first_row_ns = 0;
    int64_t total_ns = 0;
    int64_t memory_bytes = 0;  // for rows that it kept, at most
    int64_t disk_bytes = 0;    // of rows that it had no memory for

    // Whether its filter keeps so few rows that an index would help.
    bool discards_most() const { return removed_rows > 10 * rows; }
  };

  std::function<int64_t()> now_ns;
  // By the plan's node; of what a LookupJoinNode reads: by its range. By a NearestSearch: `rows`
  // are index entries, `removed_rows` fetched rows, and `loops` ordinary scans that ran instead.
  std::unordered_map<const void*, Part> parts;
};

}  // namespace steno::sql
