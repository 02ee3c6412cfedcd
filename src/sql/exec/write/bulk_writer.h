// BulkWriter: rows of a table as entries of indexes that nobody else can reach yet, written past
// the transaction's buffer (kv::Txn::BulkWrite).
//
//   Add(row) ─► entries, gathered by index ─► a chunk once an index has enough of them ─► Finish
//
// Entries of one index go together, and sorted, as the range can take them in as a whole then. The
// range refuses keys that are there already; within a chunk they are compared here.
//
// What it keeps is charged to the statement's memory. Where the node has none left, it sends less
// at a time.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "kv/api/sorted_rows.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/rows/entry_encoder.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/memory_account.h"
#include "sql/types/batch.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class BulkWriter {
 public:
  // What to say of a row whose key in that index another one has. Of the row only the columns are
  // filled in that the index has.
  using Duplicate = std::function<SqlError(const IndexDescriptor& index, const Row& row)>;

  // Everything outlives it.
  BulkWriter(const TableDescriptor* table, const std::vector<const IndexDescriptor*>& indexes,
             RowVersion version, kv::Txn* txn, Duplicate duplicate, MemoryAccount* memory);
  BulkWriter(const BulkWriter&) = delete;
  ~BulkWriter();

  // 54000 where an index cannot take it.
  SqlStatus Add(std::span<const Datum> row);
  // Send() has to come before the next row.
  bool full() const { return bytes_ >= bytes_max_; }
  // Writes the entries of the index that has most of them. Errors may be those of earlier ones.
  Task<SqlStatus> Send();
  // Writes all that is left, and waits for it.
  Task<SqlStatus> Finish();

 private:
  struct Index {
    const IndexDescriptor* descriptor;
    EntryEncoder encoder;
    kv::RowSorter entries;
    kv::SortedRows sent;  // those before, which may be on their way
  };

  void ChargeMemory();
  Task<SqlStatus> SendOf(Index* index);
  Task<SqlStatus> SendRest();
  SqlError ErrorOf(const kv::Error& error) const;
  SqlError DuplicateOf(const Index& index, const kv::SortedRows& entries, kv::KeyView key) const;

  const TableDescriptor* const table_;
  const RowVersion version_;
  kv::Txn* const txn_;
  const Duplicate duplicate_;
  std::vector<Index> indexes_;
  int64_t bytes_ = 0;
  int64_t bytes_max_;
  int64_t sent_bytes_ = 0;  // of what was sent, and is still kept
  MemoryAccount* const memory_;
  int64_t charged_bytes_ = 0;
  // The last entry, for its memory.
  std::string key_;
  std::string value_;
};

}  // namespace steno::sql
