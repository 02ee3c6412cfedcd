// Rows of tables as keys and values.
//
//   primary             keys::IndexPrefix(table, index) + key columns       -> tuple of the others
//                       (and of key columns whose key does not hold them whole, KeyLosesDatum)
//   unique secondary    prefix + columns                                    -> tuple of the primary
//                       key's columns; with a NULL among the columns the primary key follows in the
//                       key, since NULLs are distinct and must not collide
//   other secondary     prefix + columns + primary key columns              -> empty tuple, or the
//                       columns whose key does not hold them whole
//
// The values of secondary entries have the columns of INCLUDE besides.
//
// A row is the table's full row: one Datum an ordinal of TableDescriptor::columns. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kv/api/access.h"
#include "kv/api/columns.h"
#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/row_version.h"
#include "sql/types/batch.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// --- Writing ---
kv::Key PrimaryKeyOf(const TableDescriptor& table, std::span<const Datum> row);
// The columns that PrimaryKeyOf reads. The first one is never NULL.
std::vector<int> RowKeyOrdinals(const TableDescriptor& table);
std::string PrimaryValueOf(const TableDescriptor& table, std::span<const Datum> row,
                           RowVersion version = RowVersion::kNone);

struct IndexEntry {
  kv::Key key;
  std::string value;
  // The key alone decides uniqueness: a live entry under it of another row is a duplicate. False
  // for non-unique indexes and for NULLs in unique ones.
  bool must_be_unique = false;
};
// All entries of the row, ordered by key. Only an inverted index has several.
std::vector<IndexEntry> IndexEntriesOf(const TableDescriptor& table, const IndexDescriptor& index,
                                       std::span<const Datum> row);
// REQUIRES: HasEntry(), and the index is not inverted.
IndexEntry IndexEntryOf(const TableDescriptor& table, const IndexDescriptor& index,
                        std::span<const Datum> row);
// Whether the row is in the index: a partial one has some alone.
bool HasEntry(const TableDescriptor& table, const IndexDescriptor& index,
              std::span<const Datum> row);

// The entries of the index whose first `columns` columns have the row's values.
kv::Span EntriesWith(const TableDescriptor& table, const IndexDescriptor& index,
                     std::span<const Datum> row, size_t columns);

// --- Reading ---
// What to read of a table's rows, prepared once: values of the wanted ordinals go to the positions
// in which they are listed. Nothing goes where -1 is.
class RowReader {
 public:
  RowReader(const TableDescriptor* table, const IndexDescriptor* index,
            std::vector<int> wanted_ordinals);

  // Whether the index alone holds all wanted columns (always true of the primary).
  bool covers() const { return covers_; }
  // The columns of a value that its results depend on, for kv::GetOptions.
  kv::ColumnMask ColumnsRead() const;
  // Decodes an entry of the index; `row` gets one value a wanted ordinal; a column that the entry
  // lacks is NULL, or in the primary index has its missing value. False: damaged.
  bool Decode(std::string_view key, std::string_view value, Row* row) const;
  // So many entries from `begin` on, into a batch that has a column for each position. Those with a
  // wanted ordinal have to be empty; who calls states the number of rows.
  bool Decode(const kv::ScanReply& entries, size_t begin, size_t rows, Batch* out) const;
  // The same of the entries begin + selection[i].
  bool Decode(const kv::ScanReply& entries, size_t begin, std::span<const uint32_t> selection,
              Batch* out) const;
  // The primary key that a secondary entry leads to; of a primary entry its own key.
  bool PrimaryKey(std::string_view key, std::string_view value, kv::Key* primary) const;

 private:
  struct KeyPart {
    Type type;
    uint32_t column_id;
    bool descending;
    int target;    // position in the row, -1: not wanted
    bool integer;  // its bytes are a marker, and one
  };
  template <typename EntryOf>
  bool DecodeEach(const kv::ScanReply& entries, size_t rows, EntryOf entry_of, Batch* out) const;
  bool DecodeKeyPart(const KeyPart& part, std::string_view* key, Datum* value) const;
  // The entry's wanted values: that of position i goes to columns[i][row]; `value_columns` are
  // those of value_targets_. REQUIRES: they are NULL.
  bool Decode(std::string_view key, std::string_view value, std::span<Datum* const> columns,
              std::span<Datum* const> value_columns, size_t row) const;
  bool DecodeValue(std::string_view value, std::span<Datum* const> value_columns, size_t row) const;

  const TableDescriptor* table_;
  const IndexDescriptor* index_;
  size_t prefix_size_;
  std::vector<KeyPart> key_parts_;      // the index's columns
  std::vector<KeyPart> primary_parts_;  // secondary: the primary key's columns
  // How many of each have to be looked at.
  size_t key_parts_read_ = 0;
  size_t primary_parts_read_ = 0;
  std::vector<uint32_t> value_ids_;  // ascending; those that the key is sure to hold are left out
  std::vector<uint32_t> value_targets_;
  std::vector<std::pair<size_t, Datum>> missing_values_;  // by their places in value_ids_
  std::vector<size_t> positions_;                         // with a wanted ordinal
  size_t width_;
  bool covers_ = true;
};

// `Key (a, b)=(1, 2)` of a duplicate: the columns' names and the values' texts.
struct KeyDescription {
  std::string columns;
  std::string values;
};
KeyDescription DescribeKey(const TableDescriptor& table, const IndexDescriptor& index,
                           std::span<const Datum> row);

// 23505 for two rows of the table under one key of the index.
SqlError DuplicateKeyError(const TableDescriptor& table, const IndexDescriptor& index,
                           std::span<const Datum> row);
// `error` with the fields that name the table and its schema.
SqlError AtTable(SqlError error, const TableDescriptor& table);

// The texts of a row as in `Failing row contains (1, null).`, hidden columns left out.
std::string DescribeRow(const TableDescriptor& table, std::span<const Datum> row);

}  // namespace steno::sql
