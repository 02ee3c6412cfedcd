// What functions and operators do to values of tsvector and tsquery, besides searching.
#pragma once

#include <string>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/ts_query.h"

namespace steno::sql::kernels {

// --- tsvector; `weight` is a "char", lists of lexemes are text[] ---
SqlResult<Datum> TsLength(const Datum& vector);
SqlResult<Datum> TsStrip(const Datum& vector);
// The second one's positions go on behind the first one's.
SqlResult<Datum> TsConcat(const Datum& a, const Datum& b);
SqlResult<Datum> TsSetWeight(const Datum& vector, const Datum& weight);
SqlResult<Datum> TsSetWeightOf(const Datum& vector, const Datum& weight, const Datum& lexemes);
SqlResult<Datum> TsDelete(const Datum& vector, const Datum& lexeme);
SqlResult<Datum> TsDeleteAll(const Datum& vector, const Datum& lexemes);
SqlResult<Datum> TsFilter(const Datum& vector, const Datum& weights);  // of "char"[]
SqlResult<Datum> TsToArray(const Datum& vector);
SqlResult<Datum> TsFromArray(const Datum& lexemes);

// --- tsquery ---
SqlResult<Datum> TsAnd(const Datum& a, const Datum& b);
SqlResult<Datum> TsOr(const Datum& a, const Datum& b);
SqlResult<Datum> TsNot(const Datum& query);
SqlResult<Datum> TsPhrase(const Datum& a, const Datum& b);
SqlResult<Datum> TsPhraseAt(const Datum& a, const Datum& b, const Datum& distance);
SqlResult<Datum> TsNodes(const Datum& query);
// The part that an index can answer, which has no NOT.
SqlResult<Datum> TsTree(const Datum& query);
// Whether all words of `b` are in `a`.
SqlResult<Datum> TsContains(const Datum& a, const Datum& b);
SqlResult<Datum> TsContained(const Datum& a, const Datum& b);

}  // namespace steno::sql::kernels
