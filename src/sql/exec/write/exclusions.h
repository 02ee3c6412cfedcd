// Exclusions: no two rows of a table may be to each other as an exclusion constraint says, such as
// to have the same room and times that overlap.
//
// The constraint has an index over its columns, those with `=` first. Rows that do overlap in
// nothing lie in it one after the other, by their beginnings and by their ends. So where one range
// is compared with &&, a row conflicts with its neighbours or with none, and two or three entries
// are read; of other constraints all rows that agree in the columns with `=`.
//
// What was read has to stand until the commit, so that of two transactions that conflict one fails
// there. Nobody waits before.
//
// A deferrable key is kept in the same way, with `=` for all columns. Deferrable constraints are
// checked by Finish or at the commit; a key is locked then, so that its writers wait for each
// other.
//
// Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/exec/exec.h"
#include "sql/exec/write/foreign_keys/references.h"

namespace steno::sql {

class Exclusions {
 public:
  // `rules`: of who writes, for what he may be told; null: everything.
  Exclusions(TablePtr table, const RowRules* rules, ExecContext* context);

  bool idle() const { return constraints_.empty(); }
  // 23P01 where one of the rows, which are written, conflicts with another row. `old_rows`: what
  // they were before; none: they are new. `may_pass`: the other row may still be updated, so
  // Finish looks at a conflict again.
  Task<SqlStatus> Check(std::span<const Row> rows, std::span<const Row> old_rows = {},
                        bool may_pass = false);
  // The error of writing the row, if it would conflict. `arbiters`: the indexes of constraints that
  // turn it away without an error; empty: all do.
  struct Met {
    bool arbitrates = false;
    SqlError error;
  };
  Task<SqlResult<std::optional<Met>>> Meets(const Row* row, std::span<const uint32_t> arbiters);
  // Whether all rows of the table keep to the constraint with that index. 23P01.
  Task<SqlStatus> CheckAll(uint32_t index_id);
  // What Check does for deferrable constraints, for a row that Meets has let through. 53200.
  SqlStatus NoteDeferrable(const Row& row);
  // Checks the deferrable constraints for the rows that Check has seen, or defers that.
  Task<SqlStatus> Finish();
  // 23505 or 23P01 if one of the rows is still there, and conflicts. REQUIRES: all are of its
  // table.
  Task<SqlStatus> Recheck(std::span<const ReferenceCheck> checks);

  // A subscriber checks each row as it arrives, so a change stream must send an update after those
  // that make room for it. These are the index entries that a statement's updates give up.
  struct VacatedEntry {
    size_t update = 0;
    Row row;  // has only the index's columns
  };
  using Vacated = std::multimap<kv::Key, VacatedEntry>;
  // Adds the entries of the updates with the numbers from `first` on.
  void AddVacated(std::span<const Row> old_rows, std::span<const Row> new_rows, size_t first,
                  Vacated* vacated) const;
  bool Vacates(std::span<const Row> old_rows, std::span<const Row> new_rows) const;
  // Returns the updates whose old rows conflict with `new_row`.
  SqlResult<std::vector<size_t>> UpdatesBefore(const Row& new_row, const Vacated& vacated) const;

 private:
  struct Exclusion {
    const ConstraintDescriptor* constraint;
    const IndexDescriptor* index;
    std::vector<int> ordinals;           // of the index's columns
    std::vector<std::string> operators;  // for each
    size_t equal = 0;                    // columns with `=`, which come first
    bool in_line = false;                // one range more, with &&
    RowReader reader;
  };
  // An entry of the index, as a row that has its columns alone.
  struct Entry {
    Row row;
    kv::Key primary;
  };

  // Whether the row is in nobody's way, whatever else there is.
  bool IsFree(const Exclusion& exclusion, const Row& row) const;
  bool Conflict(const Exclusion& exclusion, const Row& a, const Row& b) const;
  const Datum& RangeIn(const Exclusion& exclusion, const Row& row) const;
  // Where rows that conflict may lie.
  SqlResult<kv::Span> SpanFor(const Exclusion& exclusion, const Row& row) const;
  SqlResult<Entry> Decode(const Exclusion& exclusion, const kv::ScanReply& page, size_t i) const;
  // The row that it conflicts with, other than itself.
  Task<SqlResult<std::optional<Row>>> Find(const Exclusion* exclusion, const Row* row,
                                           kv::Key primary);
  bool TellsKey(const Exclusion& exclusion) const;
  SqlStatus AddPending(const Exclusion& exclusion, const Row& row);
  SqlError Violation(const Exclusion& exclusion, const Row& row, const Row& other) const;
  SqlError ViolationByOldRow(const Exclusion& exclusion, const Row& row, const Row& other) const;
  const Exclusion& ExclusionOf(const ReferenceCheck& check) const;

  const TablePtr table_;
  const RowRules* const rules_;
  ExecContext* const context_;
  std::vector<Exclusion> constraints_;
  std::vector<ReferenceCheck> pending_;
};

}  // namespace steno::sql
