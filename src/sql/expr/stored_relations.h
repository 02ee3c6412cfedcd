// Relations and types in stored expressions. The catalog keeps nextval('s'::regclass) as
// nextval('16390'::regclass), so that renaming the sequence changes nothing; people see the name.
// Types that users made, and their labels, are markers in it: types/own_types.h. So are functions
// that users made:
//
//   \x02 f 16400.16401.area \x03    the one with the OID 16401 among those of the descriptor 16400,
//                                   which was called area when the expression was stored
//
// The same marker is the schema in OPERATOR(schema.+) for a user-defined operator, and the text of
// a literal for a text search configuration or dictionary.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sql/expr/function.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// The OIDs that the expression names, ascending, each once.
std::vector<uint32_t> RelationsIn(std::string_view stored_expr);
// The expression with the names of relations, functions, types and labels; what has none stays.
std::string WithRelationNames(std::string_view stored_expr, const RegNames& names);
// The name of a function that the system has: with the schema of extensions, if one brings it and
// the search path does not lead there.
std::string ShownName(const FunctionDef& function, const std::vector<std::string>& search_path,
                      bool with_types = false);
// Returns the built-in function that the text of a regproc or regprocedure names, or null. `parts`:
// the text split at its dots. If no overload has the types in the text, returns the first one.
const FunctionDef* FindBuiltin(std::string_view text, const std::vector<std::string>& parts);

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
// The functions that the expression calls, ascending, each once.
std::vector<StoredRoutine> RoutinesIn(std::string_view stored_expr);
// The expression with the names of functions alone. Null: those that they had when it was stored.
// Dumps are restored without a search path, so that functions of extensions need their schema.
std::string WithRoutineNames(std::string_view stored_expr, const RegNames* names);

}  // namespace steno::sql
