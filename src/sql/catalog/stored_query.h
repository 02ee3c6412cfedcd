// The text of a StoredQuery: SQL in which ids stand in place of names, so that renaming a relation
// or a column changes nothing. A name is written as \x02, its kind, its ids, \x03:
//
//   r 16390.5    a relation in FROM, and its last column when the query was defined. Names in the
//                query cannot mean later columns. Release 0.3 omits and ignores that number.
//   n 16390      its own name: an alias, or before a dot
//   c 16390.3    a column, by its number        t 16404     a type
//   f 16400.16401   a function that users made: its descriptor and its OID
//   k 16408.629     a collation that users made: its OID and its rules (types/collation.h)
//   b 0          kBuiltInSchema before a built-in function or type, in the body of a function
//   e 0          among the column aliases of functions in FROM: the end of one function's columns
//   p 1          in the body of a function: its parameter $1
//   x 16390.2    in the body of a function: the constraint of a table, by the id of its index
//   v 16390.16393   in a literal of regclass or its kin in the body of a function: a descriptor
//                and the OID in it. Views have the digits of the OID instead.
//
// Labels of enums stand in it as types/own_types.h has them, and so do labels and types in other
// stored expressions (defaults, checks).
//
// A marker begins with \x02, a letter and a digit. Elsewhere the two bytes stand for themselves.
//
// Columns of views are numbered from 1 in their order. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct StoredName {
  enum class Kind : char {
    kRelation = 'r',
    kOwnName = 'n',
    kColumn = 'c',
    kType = 't',
    kRoutine = 'f',
    kCollation = 'k',
    kBuiltIn = 'b',
    kRegClass = 'v',
    kConstraint = 'x',
    kParameter = 'p',
    kEndOfRow = 'e',
  };
  Kind kind = Kind::kRelation;
  DescriptorId id = 0;
  // A column number for kColumn and kRelation, the OID for kRoutine and kRegClass, the rules for
  // kCollation, the index for kConstraint.
  uint32_t column = 0;
};

std::string ToMarker(const StoredName& name);

// `text`, where the markers may stand in double quotes, as whoever writes identifiers puts them,
// without these quotes.
std::string WithoutMarkerQuotes(std::string_view text);

// Removes the aliases that only repeat a relation's name.
std::string WithoutOwnAliases(std::string_view text);

// 0A000 if a text that is to be stored has what would be taken for a marker. Those of labels pass:
// they stay in a definition that is stored again, and nothing is looked up by them.
SqlStatus CheckNoMarker(std::string_view text);

// The text with what `name_of` gives in place of each marker, but for those of labels.
std::string WithNames(std::string_view text,
                      const std::function<std::string(const StoredName&)>& name_of);

// The name, as SQL, of the column, the constraint or the relation itself that `name` stands for.
std::string NameInRelation(const Relation& relation, const StoredName& name);

// The schema in which relations, types, collations and functions are found by their ids, written as
// names. It begins with a zero byte, which no client can write: what a user may get at by its name
// is checked where names are looked up.
inline constexpr std::string_view kByIdSchema("\0oid", 4);
// Has the built-in functions and types of pg_catalog. Unlike pg_catalog, it does not suggest that a
// call was written in a syntax of its own, such as EXTRACT(.. FROM ..).
inline constexpr std::string_view kBuiltInSchema("\0builtin", 8);
// The column alias that the marker kEndOfRow is read as.
inline constexpr std::string_view kEndOfRowAlias("\0end", 4);
inline bool IsBuiltInSchema(std::string_view schema) {
  return schema == "pg_catalog" || schema == kBuiltInSchema;
}
// What stands for the name in kByIdSchema: "\0oid"."16390", of a function or a collation
// "\0oid"."16400.16401".
std::string NameById(const StoredName& name);
// Returns the last column that a relation's name in kByIdSchema lets a query see; 0: all.
uint32_t LastColumnIn(std::string_view name_by_id);
// A stored expression with types and functions by their ids. To bind one, see parse_stored.h.
std::string ToParsable(std::string_view stored_expr);

}  // namespace steno::sql
