// CounterRepair: raises the counters of a backup past the ids that the backup contains.
//
// Up to release 0.5, a transaction could commit at a timestamp before the counter that numbered its
// rows or objects. A restore would then give out these numbers again. The counters are:
//
//   object ids         the ids in the catalog
//   row ids            the hidden keys of tables without a primary key
//   each sequence      the integer columns that take its values unchanged
//
// A sequence may also be behind on purpose, as after a yearly restart. So sequences stay as they
// are if the backup has cluster format 9 or later, at which no node of 0.5 runs.
//
// Large objects need nothing, because a new one skips the ids that are taken. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "kv/api/types.h"
#include "kv/api/versions.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/sequence_value.h"
#include "sql/catalog/table_codec.h"

namespace steno::backup {

class CounterRepair {
 public:
  struct Raised {
    kv::Key key;
    std::string value;
    std::string sequence;  // its name; empty for other counters
  };

  // Takes the values that are restored, in key order.
  void Add(const kv::KeyVersion& version);
  // Returns new values for the counters that are behind.
  std::vector<Raised> Finish() const;

 private:
  struct Sequence {
    sql::SequenceDescriptor descriptor;
    sql::SequenceValue stored;
    // The part of its range that all its columns can hold.
    int64_t min = 0;
    int64_t max = 0;
    // The values that are furthest ahead. The stored value, which selects one, may come after them.
    std::set<int64_t> furthest = {};

    void Note(int64_t value);
    // Returns the furthest value that it may have given out after `stored`, if there is one.
    std::optional<int64_t> LastUsed() const;
  };
  // The numbered columns of one table.
  struct Columns {
    sql::TablePtr table;
    std::vector<Sequence*> sequences;  // one for each column; null for the hidden key
    std::unique_ptr<sql::RowReader> reader;
  };

  void AddDescriptor(std::string_view bytes);
  void AddAccess(const kv::KeyVersion& version);
  void AddRow(const kv::KeyVersion& version);
  // Returns null if no sequence numbers the column.
  Sequence* SequenceOf(const sql::TableDescriptor& table, const sql::ColumnDescriptor& column);
  void FindColumns(const sql::TablePtr& table);

  std::map<kv::Key, int64_t, std::less<>> counters_;
  bool raises_sequences_ = true;
  int64_t last_object_id_ = 0;
  int64_t last_row_id_ = 0;
  std::map<sql::DescriptorId, sql::TablePtr> tables_;  // until the first row
  std::map<sql::DescriptorId, Sequence> sequences_;
  std::map<sql::DescriptorId, sql::StoredSql> domain_defaults_;
  std::map<kv::Key, Columns, std::less<>> columns_;  // by the prefix of the table's rows
};

// Returns what the user should know of a raised sequence.
std::string RaisedSequenceRemark(const std::string& sequence);

}  // namespace steno::backup
