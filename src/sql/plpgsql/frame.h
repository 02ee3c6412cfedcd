// The variables of one call of a function, and the values that go in and out. Thread-compatible.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sql/plpgsql/ast.h"
#include "sql/types/batch.h"
#include "sql/types/datum.h"
#include "sql/types/declared_type.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/collation.h"
#include "sql/types/type.h"
#include "sql/types/values.h"

namespace steno::sql::plpgsql {

// The fields of a row. Immutable and shared by rows.
struct RowShape {
  std::vector<std::string> names;
  std::vector<Type> types;
  std::vector<DeclaredType> declared;  // `types` with their domains and collations
  Datum labels;                        // the names, as RecordValue has them

  static std::shared_ptr<const RowShape> Of(std::vector<std::string> names,
                                            std::vector<Type> types);
  static std::shared_ptr<const RowShape> OfDeclared(std::vector<std::string> names,
                                                    std::vector<DeclaredType> types);
  static std::shared_ptr<const RowShape> Of(const RecordValue& record);
  int Find(const std::string& name) const;  // -1: there is none
};
using ShapePtr = std::shared_ptr<const RowShape>;

struct Value {
  Type type{TypeId::kUnknown};
  Datum value;
  // If it is the row of a variable, even a NULL one: what the Slot knows of its type.
  ShapePtr shape = nullptr;
  Type row_type = {};
  uint32_t row_of = 0;
  uint32_t domain = 0;  // whose checks it is known to have passed
};

// What a variable holds: a value, or a row.
struct Slot {
  Type type;
  Datum value;
  uint32_t domain = 0;     // as in DeclaredType
  uint32_t collation = 0;  // likewise
  uint32_t row_of = 0;     // the relation whose row it is declared as
  bool is_row = false;
  bool declared = false;      // the row's fields are fixed
  bool is_empty_row = false;  // it has no fields, and is not NULL
  ShapePtr shape;             // null: it has none yet
  Row values;                 // empty: the row is NULL, unless is_empty_row

  DeclaredType declared_type() const { return {type, domain, collation}; }
  bool is_null() const { return is_row ? values.empty() && !is_empty_row : value.is_null(); }
  void SetNull() {
    value = Datum::Null();
    values.clear();
    is_empty_row = false;
  }
  // REQUIRES: `shape` is that of the fields.
  void SetFields(Row fields) {
    is_empty_row = shape != nullptr && shape->types.empty();
    values = std::move(fields);
  }
  // As one value: rows as records.
  Value Whole() const;
  // Texts compare by these rules, if their type says nothing else.
  void Collate(Collation rules) {
    const bool open = IsCollatable(type.id) && !IsCollated(type.id) && collation == 0;
    if (open && rules != Collation::kDefault) type.id = WithCollation(type.id, rules);
  }
};

// `value` as one of `type`: by an assignment's cast, or else through text.
SqlResult<Datum> Convert(const Value& value, Type type, const FormatSettings& settings);
// Returns false if no user-defined cast could give another result than Convert.
bool MayHaveUserCast(TypeId from, TypeId to);
// Puts a row into a row's slot: by position where its fields are declared.
SqlStatus AssignRow(Slot* slot, const ShapePtr& shape, Row values, const FormatSettings& settings);
// The same for any value.
SqlStatus Assign(Slot* slot, Value value, const FormatSettings& settings);

struct Frame {
  const Function* function = nullptr;
  // What the arguments compare by: variables do so too, unless their type names another one.
  Collation collation = Collation::kDefault;
  std::vector<Slot> slots;  // as Function::variables
};

// The error for a field of a record that has none.
SqlError NotAssigned(const std::string& record);
SqlError NoSuchField(const std::string& record, const std::string& field);

}  // namespace steno::sql::plpgsql
