// The way through one partition of a window: which rows are equal to the one at hand in the
// window's order, and that one's frame. Internal to this directory.
//
// It is found as the rows are gone through: frames' bounds only move forward from one row to the
// next. What is remembered does not grow with the partition, so that its rows may be on disk.
#pragma once

#include <cstdint>
#include <deque>

#include "absl/container/inlined_vector.h"
#include "sql/exec/buffers/partition_rows.h"
#include "sql/exec/exec.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// Rows from `begin` up to `end`, which is excluded.
struct RowRange {
  int64_t begin = 0;
  int64_t end = 0;
  int64_t size() const { return end > begin ? end - begin : 0; }
  friend bool operator==(const RowRange&, const RowRange&) = default;
};

class WindowPartition {
 public:
  // The offsets of the frame, evaluated; null where it has none.
  struct Offsets {
    Datum start;
    Datum end;
  };
  // Both 22004 where one is NULL, 22013 where it is negative.
  static SqlResult<Offsets> EvaluateOffsets(const WindowNode& node, EvalContext* context);

  // `rows` is not empty; everything outlives this.
  WindowPartition(const WindowNode& node, const Offsets& offsets, PartitionRows* rows,
                  EvalContext* context);

  // Goes to the next row; at first to row 0.
  void Next();

  int64_t size() const { return rows_.size(); }
  int64_t row() const { return row_; }
  // The number of its group of peers, and the group's rows.
  int64_t group() const { return group_; }
  RowRange peers() const { return peers_; }
  // Its frame, without what EXCLUDE leaves out.
  using Pieces = absl::InlinedVector<RowRange, 3>;
  const Pieces& frame() const { return pieces_; }

 private:
  // The first row of a group, which is not far before the one at hand; behind the last one: the
  // number of rows.
  int64_t StartOf(int64_t group);
  int64_t EndOfGroupFrom(int64_t start);
  RowRange FindFrame();
  int64_t FindBound(WindowFrame::Bound bound, const Datum& offset, bool end, int64_t* moving);
  int64_t BoundByRows(WindowFrame::Bound bound, const Datum& offset, bool end) const;
  int64_t BoundByGroups(WindowFrame::Bound bound, const Datum& offset, bool end);
  // Moves `*at` on to the bound of a RANGE with an offset.
  void MoveByValue(bool preceding, const Datum& offset, bool end, int64_t* at);
  const Datum& KeyOf(int64_t row);
  void Exclude(RowRange frame);

  const WindowNode& node_;
  const Offsets& offsets_;
  PartitionRows& rows_;
  EvalContext* const context_;
  int64_t groups_behind_ = 0;  // so many groups before the row's may be asked for
  int64_t row_ = -1;
  int64_t group_ = -1;
  RowRange peers_;
  std::deque<int64_t> starts_ = {0};  // of the groups from first_group_ on that were looked at
  int64_t first_group_ = 0;
  RowRange by_value_;  // the last frame's bounds, where they go by value
  Pieces pieces_;
};

}  // namespace steno::sql
