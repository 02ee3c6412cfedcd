// Aggregate functions: count, sum, avg, ...
//
// An operator makes one Accumulator a group and call, feeds it the argument values of each row (it
// has dropped rows that FILTER rejects, repeated values under DISTINCT, and ordered them for ORDER
// BY), and takes the result. Thread-compatible.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/cluster_format.h"
#include "sql/expr/eval.h"
#include "sql/expr/expr.h"
#include "sql/types/coercion.h"

namespace steno::sql {

// A key of ORDER BY inside a call.
struct AggregateOrder {
  ExprPtr expr;
  bool descending = false;
  bool nulls_first = false;
};

class Accumulator {
 public:
  virtual ~Accumulator() = default;
  // For WITHIN GROUP: says, before the first row, in which order rows will come.
  virtual void ExpectOrder(std::span<const AggregateOrder> /*order*/) {}
  // `args`: the arguments' values for a row. Strict aggregates skip rows with a NULL themselves.
  virtual SqlStatus Add(std::span<const Datum> args, EvalContext& context) = 0;
  // The same for many rows, of whose only argument these are the values.
  virtual SqlStatus AddAll(std::span<const Datum> values, EvalContext& context);
  // What it comes to. To be called once, in the end.
  virtual SqlResult<Datum> Finish(EvalContext& context) = 0;
  // What it comes to so far; more may be added.
  virtual SqlResult<Datum> Value(EvalContext& context) { return Finish(context); }
  // Says, before the first value, that the window's frames slide: values will be taken away.
  virtual void ExpectRemovals() {}
  // Takes away the values that were added first. False, and nothing has changed: it cannot.
  virtual bool Remove(std::span<const Datum> /*args*/) { return false; }
  // Memory held beyond the object itself.
  virtual size_t HeapBytes() const { return 0; }
};

struct AggregateDef {
  std::string_view name;
  std::vector<TypeId> params;
  TypeId result = TypeId::kInvalid;  // may be polymorphic
  // `argument_types`: of the call, after casts.
  std::unique_ptr<Accumulator> (*make)(std::span<const Type> argument_types, Type result) = nullptr;
  // How many arguments stand before WITHIN GROUP, in parentheses. They come first in `params` too.
  // -1: the aggregate does not take it.
  int direct = -1;
  // WITHIN GROUP for a row that is not there: as many arguments of any type as keys to order by.
  bool hypothetical = false;
  uint32_t oid = 0;
  ClusterFormat added_in = ClusterFormat::kFirst;  // as FunctionDef::added_in
};

// All definitions with that name; empty where it is no aggregate.
std::span<const AggregateDef* const> FindAggregates(std::string_view name);
std::span<const AggregateDef* const> AllAggregates();
// Takes any arguments and gives an array with a row of them for each input row; NULL for none.
const AggregateDef* CollectArguments();

struct ResolvedAggregate {
  const AggregateDef* aggregate = nullptr;
  std::vector<TypeId> params;
  TypeId result = TypeId::kInvalid;
};
// `star`: count(*), without arguments. `direct`: how many arguments stand before WITHIN GROUP,
// whose keys are the others; -1: there is none. 42883 where no overload fits.
SqlResult<ResolvedAggregate> ResolveAggregate(std::string_view name,
                                              std::span<const TypeId> arguments, bool star,
                                              int direct = -1);

// One aggregate call of a plan: arguments are expressions over the input's slots (column ids in
// logical plans).
struct AggregateCall {
  using Order = AggregateOrder;
  const AggregateDef* aggregate = nullptr;
  Type type;
  ExprList args;
  bool distinct = false;
  ExprPtr filter;  // null: none
  std::vector<Order> order_by;

  // How many of `args` stand before WITHIN GROUP.
  size_t direct_args() const {
    if (aggregate == nullptr || aggregate->direct < 0) return 0;
    return aggregate->hypothetical ? args.size() / 2 : static_cast<size_t>(aggregate->direct);
  }
};

}  // namespace steno::sql
