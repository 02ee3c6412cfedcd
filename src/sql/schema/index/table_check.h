// TableCheck: takes a table's indexes and rows through PageCheck, for CHECK and REINDEX.
//
//   each index, page by page ─► entries that no row accounts for
//   the rows, page by page   ─► missing entries, duplicate keys, orphans
//
// Each page is compared within one transaction, and writers keep rows and entries in step, so the
// pages need no common snapshot. A statement that stands alone therefore uses one short transaction
// for each page, and neither holds writers up nor fails because of them.
//
// Internal to this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/schema/index/page_check.h"
#include "sql/schema/own_transaction.h"

namespace steno::sql {

// Runs the step in a short transaction of its own, or in the statement's if that one may have
// changes that the step has to see.
Task<SqlStatus> RunUpkeepStep(SchemaStep step, bool temporary, SchemaContext* context);

class TableCheck {
 public:
  struct Options {
    bool repairs = false;
    DescriptorId index = 0;  // the OID of the only index to look at; 0: all
    // Hears how many rows and entries have been read, after each page.
    std::function<Task<SqlStatus>(int64_t)> progress;
  };
  struct Finding {
    int64_t count = 0;
    std::string example;
  };
  // By the name of the index or constraint.
  using Findings = std::map<std::pair<std::string, Damage::Kind>, Finding>;

  // `context` outlives it.
  TableCheck(TableDescriptor table, Options options, SchemaContext* context)
      : table_(std::move(table)), options_(std::move(options)), context_(*context) {}

  // Returns what it has found, and with `repairs` has put right. A table that is dropped meanwhile
  // has no findings; 40001 if it is altered again and again.
  Task<SqlResult<Findings>> Run();

  int64_t read() const { return read_; }

 private:
  Task<SqlStatus> RunOnce();
  Task<SqlStatus> Walk(const IndexDescriptor* index);
  Task<SqlResult<bool>> IsUnchanged();
  Task<SqlStatus> MakeValid();
  std::vector<const IndexDescriptor*> Indexes() const;
  void Record(std::vector<Damage> damage);

  TableDescriptor table_;
  const Options options_;
  SchemaContext& context_;
  std::optional<TableDescriptor> altered_;  // what the table has become meanwhile
  bool dropped_ = false;
  Findings findings_;
  std::set<kv::Key> missing_unique_;  // to find duplicates of which neither row has its entry
  int64_t read_ = 0;
};

}  // namespace steno::sql
