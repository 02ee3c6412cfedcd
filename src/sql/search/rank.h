// How well a document answers a query: ts_rank() and ts_rank_cd(), to PostgreSQL's digits.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"

namespace steno::sql {

// What a place of each weight counts, D first.
using RankWeights = std::array<float, 4>;
inline constexpr RankWeights kRankWeights = {0.1F, 0.2F, 0.4F, 1.0F};
// Takes a real[]; negative weights stand for the usual ones. 2202E, 22004, 22023.
SqlResult<RankWeights> ReadRankWeights(const Datum& array);

// What the rank is divided by; bits of the last argument.
enum RankNormalization : int32_t {
  kByLogLength = 1,
  kByLength = 2,
  kByDistance = 4,  // of covers
  kByLexemes = 8,
  kByLogLexemes = 16,
  kByItselfPlusOne = 32,
};

// By how often and in which weight the words come, and, where all are needed, how near.
float Rank(const RankWeights& weights, const std::vector<TsLexeme>& document, const TsItems& query,
           int32_t normalization);
// By the covers: the shortest stretches that answer the query by themselves.
float RankByCovers(const RankWeights& weights, const std::vector<TsLexeme>& document,
                   const TsItems& query, int32_t normalization);

}  // namespace steno::sql
