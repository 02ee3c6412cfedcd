// Types that users made: enums, composite types, and arrays of them.
//
// An enum's value is the *place* of its label: a string of bytes that sorts between those of its
// neighbours. So keys and comparisons know nothing of labels, and a new label rewrites no row. Only
// who reads and prints values needs the labels, and asks OwnTypes for them.
//
// Where nobody has them at hand (errors, EXPLAIN, expressions as the catalog stores them), types
// and labels print as markers (stored/reference.h), in whose place WithOwnNames puts the names that
// they have now.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/declared_type.h"
#include "sql/types/type.h"

namespace steno::sql {

enum class Collation : uint32_t;  // collation.h

struct EnumLabel {
  std::string text;
  std::string place;
  friend bool operator==(const EnumLabel&, const EnumLabel&) = default;
};

// A field of a composite type. Values of the type may have fewer fields than it, as those that were
// added later have no place in rows that are there: they are NULL.
struct TypeField {
  std::string name;
  Type type;
  uint32_t domain = 0;     // as ColumnDescriptor::domain
  uint32_t collation = 0;  // Not stored: of the column, in the row type of a table.

  DeclaredType declared() const { return {type, domain, collation}; }
  friend bool operator==(const TypeField&, const TypeField&) = default;
};

class OwnTypes {
 public:
  virtual ~OwnTypes() = default;
  // In order of their places; null: there is no such enum, or it is not known here.
  virtual const std::vector<EnumLabel>* LabelsOf(TypeId /*type*/) const { return nullptr; }
  // Null: there is no such composite type, or it is not known here.
  virtual const std::vector<TypeField>* FieldsOf(TypeId /*type*/) const { return nullptr; }
  // Quoted and qualified as needed; "": as above.
  virtual std::string OwnTypeName(TypeId /*type*/) const { return {}; }
  // Whether the label may be used. Not before the transaction that adds it has committed, as
  // others may still read rows without knowing it.
  virtual bool IsSettled(TypeId /*type*/, const EnumLabel& /*label*/) const { return true; }
};

// The label at the place; null: there is none.
const EnumLabel* LabelAt(const std::vector<EnumLabel>& labels, std::string_view place);
// The label with that text; null: there is none.
const EnumLabel* LabelOf(const std::vector<EnumLabel>& labels, std::string_view text);

// A place between two others; "" is before the first or behind the last. REQUIRES: before < after.
std::string PlaceBetween(std::string_view before, std::string_view after);
// Places for so many labels, with room between them.
std::vector<std::string> PlacesFor(size_t count);

std::string TypeMarker(TypeId type);
std::string CollationMarker(uint32_t oid, Collation rules);
std::string LabelMarker(TypeId type, std::string_view place);
// The place that a marker of this type's labels names.
std::optional<std::string> PlaceInMarker(TypeId type, std::string_view marker);

// kSql: labels stand in literals, where quotes are doubled, and may stand in the text of an array.
enum class MarkerContext { kMessage, kSql };
// Returns a value as it stands inside a literal, or inside the text of an array in a literal.
std::string InLiteral(std::string_view value, bool in_array);
// Returns the text with names for the markers of types, labels and collations; unknown ones stay.
// Functions get the names that they had when they were stored.
std::string WithOwnNames(std::string_view text, const OwnTypes& types, MarkerContext context);

}  // namespace steno::sql
