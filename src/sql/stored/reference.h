// References: what the names in a definition stand for, so that a rename changes no definition.
// This is the only code that reads or writes their markers; docs/format.md has a table of them.
//
// A stored tree (stored_sql.h) has a table of references. Text has markers: \x02, a letter for the
// kind, an id, perhaps a dot and more, and \x03. Elsewhere the two bytes stand for themselves.
// Messages and plans carry the markers of types and labels, until code that knows the names prints
// them. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

struct Reference {
  enum class Kind : char {
    // In FROM. In a tree, `detail` is its name of that time. In text, `part` is its last column
    // of that time, or 0.
    kRelation = 'r',
    kOwnName = 'n',  // a relation's name as an alias, or before a dot
    kColumn = 'c',   // `part`: its number. In a tree, of the row that a condition is about
    // A table's constraint, before format 8. `part`: the id of its index, which TRUNCATE changes.
    kConstraint = 'x',
    kKey = 'y',        // the same from format 8 on. `part`: its OID
    kType = 't',       // in a tree, `part` is 1 if the name is that of its array type
    kLabel = 'l',      // of an enum. `detail`: its sort position (types/own_types.h)
    kCollation = 'k',  // `part`: its rules (types/text/collation.h)
    // A function, operator or text search object. `part`: its OID within the descriptor `id`.
    // `detail`: its name when it was stored; may be empty.
    kRoutine = 'f',
    // In a literal of regclass or a similar type. `part`: the OID, which the descriptor `id` holds.
    kObject = 'v',
    // The same without a marker: the digits of the OID `id`. `part`: the OID of the literal's type.
    kOid = '#',
    kBuiltIn = 'b',    // the schema of a built-in function or type
    kParameter = 'p',  // of the function whose body it is in
    kEndOfRow = 'e',   // among the column aliases of functions in FROM: ends one function's columns
    kWholeRow = 'w',   // the whole row that an expression is about: see row_lists.h
    kLateBound = 'u',  // begins a body whose names, operators and casts are resolved at each call
    // A column of the row that an expression is about. `detail`: its present name. `id`: 1
    // if that needs quotes.
    kOwnColumn = 'o',

    // The rest occur only in trees.
    kOwnRow = 'R',  // begins the references of a node that reads that row. `id`: a RowList::Row
    // After kWholeRow, the order of the row's columns: as kOwnColumn and as kColumn.
    kOwnOrder = 'O',
    kColumnOrder = 'C',
    kItemColumn = 'I',     // `part`: the number of a column of the relation `id`
    kField = 'F',          // `part`: the id of a field of the composite type `id`
    kUnusedColumn = 'U',   // one of these two that only has an alias
    kCatalogColumn = 'G',  // of a built-in relation, whose numbers may change. `detail`: its name
    kPlace = 'P',          // the column at position `id` of a call
    // After each of these five: the column's name in the definition. `id`: 1 if that is an alias.
    // `part`: the number of its call in ROWS FROM.
    kName = 'N',
    kSchemaName = 'S',    // `detail`: the schema by which columns may name their relation
    kItemRow = 'W',       // the name is that of an item of FROM
    kCallOnRow = 'X',     // t.f means f(t)
    kGroupedByKey = 'K',  // GROUP BY relies on the primary key of the table `id`
    kText = 'T',          // `detail`: a piece of a value, or the name of a built-in function
    // The keys of Answers (resolved.h).
    kLiteral = 'L',     // `id`: its type. `part`: the modifier + 1. `detail`: as it was written
    kLayout = 'Y',      // of the composite type `id`
    kCast = 'A',        // from the type `id` to the type `part`
    kOperands = 'D',    // of the implied operator `detail`: the types `id` and `part`
    kSignatures = 'Z',  // of the built-in functions (`id` 0) or operators (1) named `detail`
    kTargetType = 'Q',  // that an expression is converted to. The answer is as a kLiteral
    kNumber = 'M',      // `id` and `part` are plain numbers
  };
  Kind kind = Kind::kRelation;
  uint32_t id = 0;
  uint32_t part = 0;
  std::string detail = {};

  friend bool operator==(const Reference&, const Reference&) = default;
  friend auto operator<=>(const Reference&, const Reference&) = default;
};

// False for the kinds that only describe their object, which may change or go meanwhile.
bool NeedsItsObject(Reference::Kind kind);

// Returns the bytes that stand for the reference.
std::string ToMarker(const Reference& reference);

struct Occurrence {
  Reference reference;
  size_t begin = 0;
  size_t end = 0;
  uint32_t literal_type = 0;  // in a literal of regclass or a similar type: the OID of that type
  bool is_element = false;    // it follows the brace or a comma of an array's text
  bool in_name = false;       // in SQL: between the double quotes of an identifier
  bool is_quoted = false;     // in SQL: in such an identifier, or in a literal
};
// Markers count wherever they are. Digits count only in a literal that is cast to regclass or a
// similar type, or is the argument of a sequence function.
std::vector<Occurrence> ScanReferences(std::string_view text);

// Returns the text for a reference, or nullopt to keep it.
using ReferencePrinter = std::function<std::optional<std::string>(const Reference&)>;
std::string PrintReferences(std::string_view text, const ReferencePrinter& print);
// The same for a printer that needs the surroundings.
std::string PrintOccurrences(
    std::string_view text,
    const std::function<std::optional<std::string>(const Occurrence&)>& print);

// Returns the offsets just behind each `::` that is outside of quotes and markers.
std::vector<size_t> FindCastTypes(std::string_view text);

// Removes the double quotes around markers, which a printer of identifiers has added.
std::string WithoutMarkerQuotes(std::string_view text);
// Whether a user's text would be taken for a marker once it is stored. Labels do not count: they
// stay in a definition that is stored again.
bool ResemblesMarker(std::string_view text);
bool IsEndOfMarker(char c);

}  // namespace steno::sql
