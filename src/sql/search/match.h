// Whether a document has what a query asks for.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/text/ts_query.h"
#include "sql/types/text/ts_vector.h"

namespace steno::sql {

// What is known of one word of a query.
struct TsHits {
  bool found = false;
  // Where, ascending, each place once. Empty though it is found: nobody knows.
  std::vector<int> positions = {};
};
// `item` is the word's place in the query. Without `positions` it need not give any.
using TsLookup = std::function<TsHits(size_t item, bool positions)>;
bool Matches(const TsItems& query, const TsLookup& lookup);

bool Matches(const std::vector<TsLexeme>& document, const TsItems& query);

// The lexemes that a word of a query stands for: one, or all that begin with it.
struct TsLexemeRange {
  size_t begin = 0;
  size_t end = 0;
};
TsLexemeRange FindLexemes(const std::vector<TsLexeme>& document, const TsItem& word);

}  // namespace steno::sql
