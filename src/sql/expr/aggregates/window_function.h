// Window functions: row_number, rank, lag, first_value, ... and the frames that they and aggregates
// are computed over.
//
// A window function sees the rows of its partition by their numbers, in the order of the window:
//
//   partition   0 1 2 3 4 5 6        row = 3, peers = [2, 4): equal in the order
//   frame         [1 ...... 5)       less what EXCLUDE leaves out
//
// The operator (exec/window.cc) finds partitions, peers and frames. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "sql/expr/aggregate.h"
#include "sql/expr/expr.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct FunctionDef;

struct WindowFrame {
  enum class Unit : uint8_t { kRows, kRange, kGroups };
  enum class Bound : uint8_t {
    kUnboundedPreceding,
    kPreceding,
    kCurrentRow,
    kFollowing,
    kUnboundedFollowing
  };
  enum class Exclude : uint8_t { kNoOthers, kCurrentRow, kGroup, kTies };
  Unit unit = Unit::kRange;
  Bound start = Bound::kUnboundedPreceding;
  Bound end = Bound::kCurrentRow;
  Exclude exclude = Exclude::kNoOthers;
  // For kPreceding and kFollowing: expressions without columns. kRows and kGroups: int8.
  ExprPtr start_offset;
  ExprPtr end_offset;
  // RANGE with offsets: what adds one to, and takes one from, the value that is ordered by.
  const FunctionDef* plus = nullptr;
  const FunctionDef* minus = nullptr;
};

// What a window function asks about the row that it is computed for.
struct WindowRow {
  int64_t row = 0;
  int64_t partition_rows = 0;
  int64_t peers_begin = 0;
  int64_t peers_end = 0;
  int64_t peer_group = 0;  // how many groups of peers come before
  // The rows of the frame, in order: their number, and the n-th of them.
  int64_t frame_rows = 0;
  std::function<int64_t(int64_t n)> frame_row;
  // Argument `arg` of the call for row `row` of the partition.
  std::function<SqlResult<Datum>(size_t arg, int64_t row)> argument;
};

struct WindowFunctionDef {
  std::string_view name;
  std::vector<TypeId> params;
  TypeId result = TypeId::kInvalid;  // may be polymorphic
  SqlResult<Datum> (*compute)(const WindowRow& row) = nullptr;
  bool uses_frame = false;
  uint32_t oid = 0;
};

std::span<const WindowFunctionDef> AllWindowFunctions();
bool IsWindowFunction(std::string_view name);

struct ResolvedWindowFunction {
  const WindowFunctionDef* function = nullptr;
  std::vector<TypeId> params;
  TypeId result = TypeId::kInvalid;
};
// 42883 where no overload fits.
SqlResult<ResolvedWindowFunction> ResolveWindowFunction(std::string_view name,
                                                        std::span<const TypeId> arguments);

// One call of a plan over a window. Of a window function, `call` has the arguments and the type
// only.
struct WindowCall {
  const WindowFunctionDef* function = nullptr;  // null: the aggregate of `call`
  AggregateCall call;
};

}  // namespace steno::sql
