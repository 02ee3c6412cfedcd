// Whether a row names the columns, judged by how each of its fields compares with the values below
// it. This decides if the row cannot be recognized by itself: a name looks like a number or a date,
// or several are missing.
#pragma once

#include <span>

#include "tabular/row.h"

namespace steno::tabular {

enum class HeaderVerdict {
  kData,
  kUndecided,     // like kData, but a field such as $100 or 01 could also be a name
  kProbablyData,  // something speaks for names, but the row fits the columns
  kAmbiguous,     // some fields look like values, and others do not fit their column's type
  kNames,
};

// Whether nothing in the row speaks for names.
inline bool IsData(HeaderVerdict verdict) {
  return verdict == HeaderVerdict::kData || verdict == HeaderVerdict::kUndecided;
}

// Judges the first of `rows`. Rows of another width are ignored.
HeaderVerdict JudgeHeader(std::span<const Row> rows);

// Judges the first of `rows` if it has only text or years, and so looks like names. Returns kData
// if it has an identifier like those below it, such as a UUID, an e-mail address or a postcode, or
// if most fields recur below or are codes of their columns' shape. Returns kAmbiguous if the
// evidence is weaker, and otherwise kNames.
HeaderVerdict JudgeTextRow(std::span<const Row> rows);

// Returns true if the second of `rows` is written like all below it, and the first is not.
bool OnlyFirstStandsOut(std::span<const Row> rows);

// Whether it is a number from 1900 to 2100.
bool IsYear(const Field& field);

}  // namespace steno::tabular
