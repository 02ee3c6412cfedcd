#include "sql/plpgsql/frame.h"

#include <algorithm>
#include <utility>

#include "sql/types/cast.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/record_in.h"

namespace steno::sql::plpgsql {

ShapePtr RowShape::Of(std::vector<std::string> names, std::vector<Type> types) {
  std::vector<DeclaredType> declared;
  declared.reserve(types.size());
  for (const Type type : types) declared.push_back({type});
  return OfDeclared(std::move(names), std::move(declared));
}

ShapePtr RowShape::OfDeclared(std::vector<std::string> names, std::vector<DeclaredType> types) {
  auto shape = std::make_shared<RowShape>();
  std::vector<Datum> labels;
  for (const std::string& name : names) labels.push_back(Datum::String(name));
  shape->labels = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(labels)));
  shape->names = std::move(names);
  for (const DeclaredType& type : types) shape->types.push_back(type.base);
  shape->declared = std::move(types);
  return shape;
}

int RowShape::Find(const std::string& name) const {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? -1 : static_cast<int>(found - names.begin());
}

Value Slot::Whole() const {
  if (!is_row) return {.type = type, .value = value, .domain = domain};
  Value whole{Type{TypeId::kRecord}, Datum::Null(), shape, type, row_of, domain};
  if (is_null()) return whole;
  RecordValue record;
  record.types = shape->types;
  record.values.assign(values.begin(), values.end());
  record.names = shape->labels;
  whole.value = Datum::FromRecord(std::move(record));
  return whole;
}

SqlResult<Datum> Convert(const Value& value, Type type, const FormatSettings& settings) {
  if (value.value.is_null()) return Datum::Null();
  // A polymorphic result keeps its declared type only if it stands for a record.
  if (IsPolymorphic(type.id)) {
    if (IsRowType(value.type.id)) return value.value;
    return errors::DatatypeMismatch("cannot use a value of type " + FormatType(value.type) +
                                    " as a record");
  }
  const EvaluationScope scope;
  if (value.type.id == type.id || type.id == TypeId::kInvalid) {
    return ApplyTypmod(type, value.value, CastContext::kAssignment);
  }
  const std::optional<Cast> cast = FindCast(value.type.id, type.id);
  if (cast.has_value() && cast->context <= CastContext::kAssignment) {
    return CastDatum(value.value, value.type, type, CastContext::kAssignment, settings);
  }
  ASSIGN_OR_RETURN(const std::string text, TextOut(value.type, value.value, settings));
  return TextIn(type, text, settings);
}

bool MayHaveUserCast(TypeId from, TypeId to) {
  if (from == to) return false;
  for (const TypeId type : {from, to}) {
    const bool is_open = type == TypeId::kInvalid || type == TypeId::kUnknown ||
                         type == TypeId::kRecord || IsPolymorphic(type);
    if (is_open) return false;
  }
  return IsOwnType(from) || IsOwnType(to) || !FindCast(from, to).has_value();
}

SqlStatus AssignRow(Slot* slot, const ShapePtr& shape, Row values, const FormatSettings& settings) {
  if (!slot->declared) {
    slot->shape = shape;
    slot->SetFields(std::move(values));
    return {};
  }
  const size_t width = slot->shape->types.size();
  Row converted(width);
  for (size_t i = 0; i < std::min(width, values.size()); ++i) {
    ASSIGN_OR_RETURN(converted[i], Convert({shape->types[i], std::move(values[i])},
                                           slot->shape->types[i], settings));
  }
  slot->SetFields(std::move(converted));
  return {};
}

ShapePtr RowShape::Of(const RecordValue& record) {
  std::vector<std::string> names;
  for (size_t i = 0; i < record.types.size(); ++i) {
    names.push_back(record.names.is_null()
                        ? "f" + std::to_string(i + 1)
                        : std::string(record.names.as_array().elements[i].as_string()));
  }
  return RowShape::Of(std::move(names), record.types);
}

SqlStatus Assign(Slot* slot, Value value, const FormatSettings& settings) {
  if (!slot->is_row) {
    ASSIGN_OR_RETURN(slot->value, Convert(value, slot->type, settings));
    return {};
  }
  if (value.value.is_null()) {
    slot->SetNull();
    return {};
  }
  if (slot->declared && IsStringType(value.type.id)) {
    const EvaluationScope scope;
    ASSIGN_OR_RETURN(value.value, FieldsIn(slot->shape->types, value.value.as_string(), settings));
  } else if (!IsRowType(value.type.id)) {
    return errors::DatatypeMismatch("cannot assign non-composite value to a record variable");
  }
  if (!slot->declared && IsComposite(value.type.id))
    value.value = WithFieldNames(value.value, value.type, settings);
  const RecordValue& record = value.value.as_record();
  const ShapePtr shape = value.shape != nullptr ? value.shape : RowShape::Of(record);
  return AssignRow(slot, shape, Row(record.values.begin(), record.values.end()), settings);
}

SqlError NotAssigned(const std::string& record) {
  return errors::Make("55000", "record \"" + record + "\" is not assigned yet")
      .WithDetail("The tuple structure of a not-yet-assigned record is indeterminate.");
}

SqlError NoSuchField(const std::string& record, const std::string& field) {
  return errors::Make(sqlstate::kUndefinedColumn,
                      "record \"" + record + "\" has no field \"" + field + "\"");
}

}  // namespace steno::sql::plpgsql
