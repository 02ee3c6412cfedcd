// PartitionRows: the rows of a window's partition, to be read in any order: in memory as long as
// there is some, the others on disk. Internal to this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sql/exec/buffers/packed_rows.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"

namespace steno::sql {

class PartitionRows {
 public:
  // `types`: of the rows; outlive it. `node`: whose partition it is.
  PartitionRows(const std::vector<Type>& types, const PhysicalNode& node, ExecContext* context);

  // The batch's rows from `begin` up to `end`.
  SqlStatus Add(const Batch& batch, size_t begin, size_t end);
  int64_t size() const { return size_; }
  // To begin anew.
  void Clear();

  // A value of the row; it stays until two other rows were asked for. Where the disk fails it is
  // NULL, and status() says why.
  const Datum& Get(int64_t row, size_t column);
  const SqlStatus& status() const { return status_; }

 private:
  // Rows on disk that are in memory for now.
  struct Block {
    int64_t first = 0;  // row
    Batch batch;
    uint64_t last_use = 0;
    bool Has(int64_t row) const {
      return row >= first && row < first + static_cast<int64_t>(batch.rows());
    }
  };
  static constexpr size_t kBlocksMax = 8;

  SqlStatus AddToDisk(const Batch& batch, size_t begin, size_t end);
  SqlStatus WritePending();
  const Datum& GetFromDisk(int64_t row, size_t column);
  SqlResult<const Block*> Load(int64_t row);

  const std::vector<Type>& types_;
  const PhysicalNode& node_;
  ExecContext* const context_;
  int64_t size_ = 0;
  PackedRows rows_;  // the first ones
  Charges charges_;
  int64_t charged_bytes_ = 0;
  std::unique_ptr<SpilledBatches> spilled_;  // null: there is memory
  std::vector<int64_t> starts_;              // the first row of each batch in it
  Batch pending_;                            // the last rows, which go to disk next
  int64_t first_pending_ = 0;                // row
  int64_t pending_bytes_ = 0;
  std::vector<Block> blocks_;
  size_t last_block_ = 0;
  uint64_t uses_ = 0;
  SqlStatus status_;
};

}  // namespace steno::sql
