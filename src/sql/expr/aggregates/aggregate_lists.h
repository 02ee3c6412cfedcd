// The families of aggregates that the registry (aggregate.cc) joins. Internal to the module.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "sql/expr/aggregate.h"

namespace steno::sql {

using AggregateList = std::vector<AggregateDef>;
using AccumulatorPtr = std::unique_ptr<Accumulator>;

void AddBasicAggregates(AggregateList* out);       // count, sum, avg, min, max, bool_and, ...
void AddCollectingAggregates(AggregateList* out);  // string_agg, array_agg
void AddStatisticAggregates(AggregateList* out);   // stddev, variance, corr, regr_slope, ...
void AddJsonAggregates(AggregateList* out);        // json_agg, json_object_agg, ...
void AddOrderedSetAggregates(AggregateList* out);  // those with WITHIN GROUP
void AddRangeAggregates(AggregateList* out);       // range_agg, range_intersect_agg
void AddMoreAggregates(AggregateList* out);        // any_value, and the basic ones for more types
void AddVectorAggregates(AggregateList* out);

}  // namespace steno::sql
