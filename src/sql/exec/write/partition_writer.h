// PartitionWriter: does for a partitioned table what RowWriter's methods of the same names say,
// with a RowWriter for each leaf. It takes rows of the root (catalog/partition_tree.h), whose
// policies and bounds the caller has checked. Thread-compatible.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sql/catalog/rows/partition_tree.h"
#include "sql/exec/exec.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class ReferenceKeeper;
class RowWriter;

// Returns whether the row is within the bounds.
SqlResult<bool> IsInBounds(std::span<const PartitionCheck> bounds, std::span<const Datum> row,
                           EvalContext& eval);

class PartitionWriter {
 public:
  // The pointers outlive it. All leaves report to `references`.
  PartitionWriter(const PartitionTree* tree, const RowRules* rules, ReferenceKeeper* references,
                  ExecContext* context);
  ~PartitionWriter();

  // Leaves get their writers with their first row. A statement that reads rows before it changes
  // them calls this first, so that it learns of the changes that its triggers make.
  void OpenAllLeaves();
  void ReadOwnRows();
  // Also names the row's partition in it. That there is none is an error only once it is written.
  // `assigned` as in RowWriter::Compute. A row that moves has all its columns computed.
  SqlStatus Compute(Row* row, const std::vector<int>* assigned);
  SqlStatus CheckHasPartition(const Row& row) const;

  // `may_assume_unique`: see RowWriter::AssumeUnique.
  Task<SqlStatus> Insert(std::span<const Row> rows, bool may_assume_unique = false);
  Task<SqlStatus> TakeUnlessConflict(std::span<const Row> rows, std::span<const uint32_t> arbiters,
                                     bool writes, std::vector<bool>* free);
  Task<SqlStatus> Announce(std::span<const Row> rows, bool taken);
  Task<SqlResult<std::optional<Row>>> FindExisting(const Row& row,
                                                   std::span<const uint32_t> index_ids);
  Task<SqlResult<bool>> NeedsTakenKey(std::span<const Row> old_rows, std::span<const Row> new_rows);
  Task<SqlStatus> Update(std::span<const Row> old_rows, std::span<const Row> new_rows);
  void BeginChunks();
  Task<SqlStatus> EndChunks();
  // While it is set, rows that change partitions need no taken key, and do not wait for EndChunks.
  void MoveAtOnce(bool wanted);
  Task<SqlStatus> Delete(std::span<const Row> rows);
  Task<SqlStatus> Finish();

 private:
  // Rows of one leaf, in its layout.
  struct Share {
    std::vector<size_t> places;  // among the caller's rows
    std::vector<Row> rows;
  };
  using Shares = std::map<size_t, Share>;  // by the leaf's number

  RowWriter& WriterOf(size_t leaf);
  // The new rows, complete for their leaves.
  Task<SqlResult<Shares>> SharesOf(std::span<const Row> rows);
  // `inserted` is by place; null: all rows were.
  void LogInserts(const Shares& shares, const std::vector<bool>* inserted) const;
  Task<SqlStatus> Complete(size_t leaf, std::vector<Row>* rows);
  std::vector<uint32_t> IndexesOf(size_t leaf, std::span<const uint32_t> root_ids) const;

  const PartitionTree& tree_;
  const RowRules& rules_;
  ReferenceKeeper* const references_;
  ExecContext& context_;
  std::map<size_t, std::unique_ptr<RowWriter>> writers_;  // by the leaf's number
  // Between BeginChunks and EndChunks: the rows that have left their partitions.
  std::optional<RowBuffer> arriving_;
  bool moves_at_once_ = false;
  bool upserts_ = false;
};

}  // namespace steno::sql
