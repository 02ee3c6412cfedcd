// Which index of a table answers a set of conditions best, and with which ranges.
//
// For each index, conditions `column = value` fix columns from the first on; the next one may be
// bounded by <, <=, >, >=; fixed columns may have several values (IN, = ANY). Of a condition with
// alternatives (OR, a comparison of rows) each gives ranges of its own. A condition that the ranges
// express exactly is consumed; the others stay as a filter.
//
// Where an order is wanted, an index that has it saves the sort, and, with a limit, most of the
// reading. Conditions that fix a unique key end the search: nothing reads less than one row.
//
// Where an index is over an expression, conditions on that are as good as on a column; a partial
// one is of use where the conditions say that all wanted rows are in it. Pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sql/catalog/rows/table_stats.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/known_values.h"
#include "sql/optimizer/restrictions.h"
#include "sql/plan/logical.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct IndexChoice {
  const IndexDescriptor* index = nullptr;
  std::vector<KeyRange> ranges;  // empty: the whole index
  bool points = false;
  int array_column = -1;
  ExprList consumed;
  double rows_read = 0;  // of the index; estimated
  double rows = 0;       // that pass all conditions; estimated
  double cost = 0;       // of reading all of them
  // Of what is wanted alone: the first rows, or all of them and a sort.
  double wanted_cost = 0;
  size_t ordered_keys = 0;  // so many of the wanted order's first keys come in order
  int discouraged = 0;      // as in Rank; includes a sort or hash table that it makes necessary
};

// What an order is wanted for, and so what it takes to do without.
enum class OrderUse {
  kSort,          // rows are sorted
  kGroupInOrder,  // groups of equal rows are made in a hash table, and sorted
  kGroup,         // the same, unsorted: equal rows have to stand together, in any order
};

// Returns 1 if rows that lack the wanted order need a discouraged method, else 0.
int PenaltyOfUnordered(OrderUse use, PlanMethods methods);

// What the reader of rows wants of them.
struct OrdinalKey {
  int ordinal = 0;
  bool descending = false;
  bool nulls_first = false;
};

// What a hidden column of the table holds, over the columns in the request's conditions.
struct ComputedColumn {
  int ordinal = 0;
  ExprPtr value;
};

struct IndexRequest {
  const TableDescriptor* table = nullptr;
  const TableStats* stats = nullptr;  // null: none are known
  KnownValues* values = nullptr;      // null: with stats, constants are not looked at either
  // The id of an ordinal's column in `conditions`; -1: not read.
  std::function<ColumnId(int)> column_of;
  ExprList conditions;
  std::vector<ComputedColumn> computed;
  // Whether an expression's value is known before the table is read.
  IsValueFn is_value;
  std::vector<int> ordinals;      // wanted columns: an index that has them all saves a lookup
  std::vector<OrdinalKey> order;  // empty: any
  OrderUse use = OrderUse::kSort;
  double limit = 0;    // rows wanted; 0: all
  double skipped = 0;  // of those, the first ones, which need not be fetched
  PlanMethods methods;
};

IndexChoice ChooseIndex(const IndexRequest& request);
// The whole primary index.
IndexChoice FullScan(const IndexRequest& request);
// Rows that the planner takes the table to have.
double RowsOfTable(const TableStats* stats);

// How many values the column is taken to have.
double DistinctValues(const TableDescriptor& table, const TableStats* stats, uint32_t column_id);

// Whether the entries of an index come in an order, where the first `fixed` of its columns have one
// value each: in that of its first `keys`, with `reverse` if they are read backwards. None: not
// even in that of the first one.
struct Direction {
  bool reverse = false;
  size_t keys = 0;
};
std::optional<Direction> OrderOf(const TableDescriptor& table, const IndexDescriptor& index,
                                 size_t fixed, const std::vector<OrdinalKey>& order,
                                 OrderUse use = OrderUse::kSort);
// OrderOf for a choice of the request.
std::optional<Direction> DirectionOf(const IndexRequest& request, const IndexChoice& choice);
// How many columns of the index have one value in all ranges of the scan.
size_t FixedColumns(const std::vector<KeyRange>& ranges, int array_column);

}  // namespace steno::sql
