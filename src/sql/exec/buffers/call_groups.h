// CallGroups: one aggregate call for all groups: applies FILTER, DISTINCT and ORDER BY before the
// accumulators. Internal to this directory. Thread-compatible.
//
//   arguments ─► FILTER ─┬─ DISTINCT, where the order does not matter: new ones ─┬─► accumulators
//                        ├─ nothing else ────────────────────────────────────────┘        ▲
//                        └─ ORDER BY, other DISTINCT, no memory ─► Sorter, by group ──────┘ Finish
//
// What there is no memory to gather, as array_agg() does, waits on disk until its group is
// finished: only the values of a group or two have to be in memory then.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sql/exec/buffers/group_table.h"
#include "sql/exec/buffers/sorter.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/array_lookups.h"

namespace steno::sql {

class CallGroups {
 public:
  // What a group costs that has taken nothing in yet; roughly, as accumulators differ.
  static constexpr int64_t kGroupBytes = 104;

  // All outlive it. `node`: whose call it is.
  CallGroups(const AggregateCall& call, const AggregateNode& node, ExecContext* context,
             Charges* charges);

  void AddGroup();
  // groups[i]: that of the batch's row i; GroupTable::kNone: it is in none.
  SqlStatus Add(const Batch& batch, std::span<const uint32_t> groups);
  // What the group comes to. Once for each, in their order.
  SqlResult<Datum> Finish(size_t group);
  // As GroupTable::KeepLast. REQUIRES: the others were finished.
  SqlStatus KeepLast();
  void Clear();

 private:
  using Columns = absl::InlinedVector<const Column*, 4>;
  struct Group {
    std::unique_ptr<Accumulator> accumulator;
    int64_t bytes = 0;  // that the accumulator keeps
  };
  // Arguments that wait, each behind the number of its group.
  struct Waiting {
    Waiting(const std::vector<SortKey>& order, const std::vector<Type>& types,
            const PhysicalNode& node, ExecContext* context)
        : sorter(order, types, node, context) {}
    Sorter sorter;
    bool sorted = false;
    Batch batch;
    size_t next = 0;  // of batch
  };

  SqlStatus AddRows(const Batch& batch, std::span<const uint32_t> groups);
  // The same if arguments may be long: computes them for a few megabytes of rows at a time.
  SqlStatus AddWideRows(const Batch& batch, std::span<const uint32_t> groups);
  SqlStatus AddColumns(const Columns& columns, std::span<const uint32_t> groups);
  // For calls with one argument that need not wait.
  SqlStatus AddValues(const Column& values, std::span<const uint32_t> groups);
  SqlStatus AddNew(const Column& values, std::span<const uint32_t> groups);
  SqlStatus Accumulate(size_t group, std::span<const Datum> args);
  // Charges what the group's accumulator has come to keep.
  SqlStatus Charge(Group* group);
  std::unique_ptr<Waiting> MakeWaiting() const;
  // `row`: the number of the group, and the values.
  SqlStatus Wait(std::span<const Datum> row);
  // Whether the next row that waits is the group's.
  SqlResult<bool> HasWaiting(size_t group);
  SqlStatus AddWaiting(size_t group);

  const AggregateCall& call_;
  const AggregateNode& node_;
  ExecContext* const context_;
  Charges& charges_;
  ExprList values_;  // the arguments, then the keys of ORDER BY
  std::vector<Type> argument_types_;
  std::vector<Type> waiting_types_;
  std::vector<SortKey> waiting_order_;
  const bool one_group_;
  const bool keeps_nothing_;  // but a number or two
  ArrayLookups lookups_;
  std::vector<Group> groups_;
  std::optional<GroupTable> seen_;  // of DISTINCT without order: groups and their arguments
  int64_t seen_bytes_ = 0;
  bool has_memory_ = true;  // to gather more
  std::unique_ptr<Waiting> waiting_;
};

}  // namespace steno::sql
