// Distances between vectors, as pgvector defines them: summed in floats, finished in doubles. Pure.
#pragma once

#include <cstdint>
#include <span>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql::vec {

enum class Metric : uint8_t { kL2, kSquaredL2, kProduct, kNegativeProduct, kCosine, kL1 };

// 22000 if the dimensions differ. The cosine distance from a zero vector is NaN.
SqlResult<double> Distance(Metric metric, TypeId type, const Datum& a, const Datum& b);

double Norm(std::span<const float> elements);
// Scales to length 1. Returns false for a zero vector, which stays as it is.
bool Normalize(std::span<float> elements);

}  // namespace steno::sql::vec
