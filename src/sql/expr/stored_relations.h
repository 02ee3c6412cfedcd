// Prints stored SQL (stored/stored_sql.h) with the names that its objects have now.
//
// The marker of a function is also the schema in OPERATOR(schema.+) for a user-defined operator,
// and the text of a literal for a text search configuration or dictionary. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sql/expr/function.h"
#include "sql/stored/stored_sql.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// Returns the text with the names of functions, types, labels, collations and the objects in
// literals; what has no name stays. To show a definition, use DefinitionTexts.
std::string ShownSql(std::string_view text, const RegNames& names);
// For messages of code that has no catalog: functions get the names that they had when they were
// stored. Types and labels stay markers, which the session replaces.
std::string SqlForMessage(const StoredSql& sql);

// The name of a function that the system has: with the schema of extensions, if one brings it and
// the search path does not lead there.
std::string ShownName(const FunctionDef& function, const RegNames& names, bool with_types = false);

// Begins the name of a call that stands for a user-defined operator.
inline constexpr std::string_view kOperatorCall = "OPERATOR(";
// The name of a text search configuration or dictionary, for the inside of a literal.
std::string SearchNameInLiteral(uint32_t oid, const RegNames& names);

struct StoredRoutine {
  uint32_t all = 0;  // the descriptor's id
  uint32_t oid = 0;
  friend auto operator<=>(const StoredRoutine&, const StoredRoutine&) = default;
};
std::string RoutineMarker(const StoredRoutine& routine, std::string_view name);
// Reads "16400.16401", which a marker becomes in a text that is to be parsed.
StoredRoutine RoutineNamedById(std::string_view name);

}  // namespace steno::sql
