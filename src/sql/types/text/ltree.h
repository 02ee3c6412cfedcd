// The types of the extension ltree: paths of labels, and two kinds of queries over them. Pure.
//
// An ltree is stored as its labels with kLabelSeparator between them. That byte is below all that a
// label may have, so the bytes sort as the paths do. A query is stored as its output text.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kLtreeType{13923};
inline constexpr TypeId kLtreeArrayType{13924};
inline constexpr TypeId kLqueryType{13925};
inline constexpr TypeId kLqueryArrayType{13926};
inline constexpr TypeId kLtxtqueryType{13927};
inline constexpr TypeId kLtxtqueryArrayType{13928};

// True for the three types, and for their arrays.
inline bool IsOfLtree(TypeId type) {
  return type >= kLtreeType && type <= kLtxtqueryArrayType;
}

namespace ltree {

inline constexpr char kLabelSeparator = '\x01';

using Labels = std::vector<std::string_view>;
// The result points into `path`.
Labels LabelsOf(const Datum& path);
// 54000 if there are too many.
SqlResult<Datum> PathOf(std::span<const std::string_view> labels);

// Reads any of the three types. 42601, or 42622 for a label that is too long.
SqlResult<Datum> Parse(TypeId type, std::string_view text);
std::string TextOf(const Datum& value);

// `type` is that of the query: lquery or ltxtquery.
SqlResult<bool> Matches(const Datum& path, TypeId type, const Datum& query);

}  // namespace ltree
}  // namespace steno::sql
