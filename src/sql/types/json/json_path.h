// The path language of SQL/JSON: '$.lines[*] ? (@.n > 1).price'.
//
// Datums hold a path as the text that PostgreSQL prints for it. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// A part of a path: where it begins, with the accessors behind it, or an operator over other parts.
struct JsonPathNode {
  enum class Kind {
    kRoot,      // $
    kCurrent,   // @
    kLast,      // the last subscript
    kVariable,  // $name; text
    kNull,
    kTrue,
    kFalse,
    kString,      // text
    kNumber,      // text
    kArithmetic,  // text: the operator; args: 2
    kSign,        // text: the operator; args: 1
    // Conditions.
    kOr,          // args: 2
    kAnd,         // args: 2
    kNot,         // args: 1
    kIsUnknown,   // args: 1
    kExists,      // args: 1
    kCompare,     // text: the operator; args: 2
    kStartsWith,  // args: 2
    kLikeRegex,   // args: 1; text: the pattern; flags
    // Accessors, in `steps` alone.
    kMember,       // .text
    kAnyMember,    // .*
    kAnyElement,   // [*]
    kElements,     // args: the first and the last one of each stretch, kNothing where it is one
    kDescendants,  // .**{first to last}
    kMethod,       // .text(args)
    kFilter,       // ?(args[0])
    kNothing,
  };

  Kind kind = Kind::kRoot;
  std::string text = {};
  std::string flags = {};
  std::vector<JsonPathNode> args = {};
  std::vector<JsonPathNode> steps = {};
  // Levels of kDescendants; kLastLevel: where there is nothing below.
  int first = 0;
  int last = 0;
};
inline constexpr int kLastLevel = INT32_MAX;

struct JsonPath {
  bool strict = false;
  JsonPathNode root;
};

// 42601 where the text is no path, 54001 where it is too complex.
SqlResult<JsonPath> ParseJsonPath(std::string_view text);
std::string JsonPathText(const JsonPath& path);
// The flags of a kLikeRegex, as regular expressions take them (regex.h).
std::string RegexFlags(const JsonPathNode& node);

// --- Over Datums: jsonb, a path, and jsonb with the path's variables; none is NULL. `silent`: what
// goes wrong on the way is no error. `zone`: for comparing dates and times, or null. ---
// What the path finds, as jsonb.
SqlResult<std::vector<Datum>> JsonPathQuery(const Datum& document, const Datum& path,
                                            const Datum& variables, bool silent,
                                            const FormatSettings* zone);
// Whether it finds anything. NULL where silence hides an error.
SqlResult<Datum> JsonPathExists(const Datum& document, const Datum& path, const Datum& variables,
                                bool silent, const FormatSettings* zone);
// The truth that it finds. NULL for null, and where it finds no single one and is silent.
SqlResult<Datum> JsonPathMatch(const Datum& document, const Datum& path, const Datum& variables,
                               bool silent, const FormatSettings* zone);

// An item that a path has found.
struct JsonPathItem {
  Datum json;                          // as jsonb
  TypeId datetime = TypeId::kInvalid;  // set if the string stands for a date or a time
};
struct JsonPathResult {
  std::vector<JsonPathItem> items;  // those before the error, if there is one
  SqlStatus status;                 // an error that ON ERROR handles
  bool strict = false;
};
// For the functions of SQL/JSON. `datetimes` names the variables whose strings are dates or times.
SqlResult<JsonPathResult> JsonPathFind(const Datum& document, const Datum& path,
                                       const Datum& variables,
                                       std::span<const std::string> datetimes,
                                       const FormatSettings& settings);

}  // namespace steno::sql
