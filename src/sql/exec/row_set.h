// RowSet: distinct rows, however many, with an immediate answer to whether a row is among them.
// NULLs are equal to each other.
//
// When memory is full, the rows move to a temporary file as a run that is sorted by hash. Only the
// first hash of each page and a Bloom filter stay, which is about three bytes a row. Internal to
// this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <vector>

#include "sql/exec/buffers/group_table.h"
#include "sql/exec/buffers/key_filter.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"

namespace steno::sql {

class RowSet {
 public:
  // `node`: who spills. It also spills beyond `bytes_max`.
  RowSet(const std::vector<TypeId>& types, const PhysicalNode& node, ExecContext* context,
         int64_t bytes_max = INT64_MAX);

  // Adds the first `rows` rows of the columns, and returns those that are new.
  SqlResult<std::vector<uint32_t>> Insert(const GroupTable::Columns& columns, size_t rows);
  SqlResult<bool> Contains(const GroupTable::Columns& columns, size_t row) const {
    return Find(columns, row, recent_.Hash(columns, row));
  }

 private:
  struct Run {
    KeyFilter filter;
    size_t first_page = 0;                  // in pages_
    std::vector<size_t> first_hashes = {};  // of each page
  };

  SqlResult<bool> Find(const GroupTable::Columns& columns, size_t row, size_t hash) const;
  SqlStatus Spill();

  const SpillSpace* const spill_;
  const int64_t bytes_max_;
  std::vector<Type> types_;
  GroupTable recent_;
  Charges charges_;
  SpilledBatches pages_;
  std::vector<Run> runs_;
};

}  // namespace steno::sql
