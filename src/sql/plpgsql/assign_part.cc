#include "sql/plpgsql/assign_part.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sql/plpgsql/domain_checks.h"
#include "sql/types/array_functions.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/json/json_edit.h"

namespace steno::sql::plpgsql {
namespace {

SqlResult<Datum> WithField(const Value& whole, std::span<const Step> steps, const Value& value,
                           const FormatSettings& settings) {
  const std::string& name = steps[0].part->field;
  const bool known = IsComposite(whole.type.id) && settings.own_types != nullptr;
  const std::vector<TypeField>* const fields =
      known ? settings.own_types->FieldsOf(whole.type.id) : nullptr;
  if (fields == nullptr) {
    return errors::DatatypeMismatch(
        fmt::format("cannot assign to field \"{}\" because type {} is not a composite type", name,
                    FormatType(whole.type)));
  }
  const auto field = std::ranges::find(*fields, name, &TypeField::name);
  if (field == fields->end()) {
    return errors::Make(
        sqlstate::kUndefinedColumn,
        fmt::format("cannot assign to field \"{}\" because there is no such column in data type {}",
                    name, FormatType(whole.type)));
  }
  RecordValue record;
  if (!whole.value.is_null()) record.values = whole.value.as_record().values;
  record.values.resize(fields->size());
  for (const TypeField& one : *fields) record.types.push_back(one.type);
  Datum& changed = record.values[static_cast<size_t>(field - fields->begin())];
  ASSIGN_OR_RETURN(changed, WithPart({field->type, changed}, steps.subspan(1), value, settings));
  return Datum::FromRecord(std::move(record));
}

SqlResult<Datum> WithMember(const Value& whole, const Step& step, const Value& value,
                            const FormatSettings& settings) {
  std::vector<Datum> path;
  for (const std::optional<Value>& index : step.subscripts) {
    ASSIGN_OR_RETURN(path.emplace_back(), Convert(*index, Type{TypeId::kText}, settings));
  }
  ASSIGN_OR_RETURN(const Datum document, Convert(value, whole.type, settings));
  const char* const empty = IsInteger(step.subscripts[0]->type.id) ? "[]" : "{}";
  return JsonbEdit(whole.value.is_null() ? Datum::String(empty) : whole.value,
                   Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(path))),
                   JsonEdit::kAssign, document.is_null() ? Datum::String("null") : document);
}

// NULL beyond the array.
Datum ElementAt(const Datum& array, std::span<const int64_t> subscripts) {
  std::vector<std::optional<int64_t>> bounds;
  for (const int64_t subscript : subscripts) bounds.insert(bounds.end(), 2, subscript);
  const Datum slice = kernels::ArraySlice(array, bounds);
  return slice.as_array().elements.size() == 1 ? slice.as_array().elements[0] : Datum::Null();
}

SqlResult<Datum> WithElements(const Value& whole, std::span<const Step> steps, const Value& value,
                              const FormatSettings& settings) {
  const Type element{ElementOf(whole.type.id), whole.type.typmod};
  std::vector<std::optional<int64_t>> bounds;
  std::vector<int64_t> subscripts;
  for (const std::optional<Value>& index : steps[0].subscripts) {
    bounds.emplace_back();
    if (!index.has_value()) continue;
    ASSIGN_OR_RETURN(const Datum number, Convert(*index, Type{TypeId::kInt4}, settings));
    if (number.is_null())
      return errors::NullNotAllowed("array subscript in assignment must not be null");
    bounds.back() = subscripts.emplace_back(number.as_int());
  }
  const Datum array =
      whole.value.is_null() ? Datum::FromArray(ArrayValue::Of(element.id, {})) : whole.value;
  if (steps[0].part->slice) {
    ASSIGN_OR_RETURN(const Datum slice,
                     WithPart({whole.type, {}}, steps.subspan(1), value, settings));
    return slice.is_null() ? whole.value : kernels::ArrayAssignSlice(array, bounds, slice);
  }
  const Value before{element, steps.size() > 1 ? ElementAt(array, subscripts) : Datum::Null()};
  ASSIGN_OR_RETURN(const Datum changed, WithPart(before, steps.subspan(1), value, settings));
  return kernels::ArrayAssign(array, subscripts, changed);
}

}  // namespace

SqlResult<Datum> WithPart(const Value& whole, std::span<const Step> steps, const Value& value,
                          const FormatSettings& settings) {
  if (steps.empty()) return Convert(value, whole.type, settings);
  if (!steps[0].part->field.empty()) return WithField(whole, steps, value, settings);
  if (whole.type.id == TypeId::kJsonb && steps.size() == 1 && !steps[0].part->slice) {
    return WithMember(whole, steps[0], value, settings);
  }
  if (ElementOf(whole.type.id) != TypeId::kInvalid)
    return WithElements(whole, steps, value, settings);
  return errors::DatatypeMismatch(fmt::format(
      "cannot subscript type {} because it does not support subscripting", FormatType(whole.type)));
}

bool HoldsPlainArray(const Slot& slot, const FormatSettings& settings) {
  return !slot.is_row && IsTrueArray(slot.type.id) && !slot.value.is_null() &&
         !IsRowType(ElementOf(slot.type.id)) && !HasDomain(slot, settings);
}

SqlResult<bool> TryStoreElement(Slot* slot, std::span<const Step> steps, const Value& value,
                                const FormatSettings& settings) {
  const bool is_element =
      steps.size() == 1 && steps[0].part->field.empty() && !steps[0].part->slice;
  if (!is_element || !HoldsPlainArray(*slot, settings)) return false;
  const std::vector<ArrayValue::Dimension>& dimensions = slot->value.as_array().dimensions;
  if (dimensions.size() != steps[0].subscripts.size()) return false;
  int64_t offset = 0;
  for (size_t i = 0; i < dimensions.size(); ++i) {
    const std::optional<Value>& index = steps[0].subscripts[i];
    if (!index.has_value()) return false;
    ASSIGN_OR_RETURN(const Datum number, Convert(*index, Type{TypeId::kInt4}, settings));
    if (number.is_null()) return false;
    const int64_t at = number.as_int() - dimensions[i].lower_bound;
    if (at < 0 || (at >= dimensions[i].length && dimensions.size() > 1)) return false;
    offset = (offset * dimensions[i].length) + at;
  }
  const Type type{ElementOf(slot->type.id), slot->type.typmod};
  ASSIGN_OR_RETURN(const Datum element, Convert(value, type, settings));
  return slot->value.TrySetElement(static_cast<size_t>(offset), element);
}

SqlResult<Value> AppendElement(Slot* slot, const Datum& element) {
  Datum& array = slot->value;
  if (array.TrySetElement(array.as_array().elements.size(), element))
    return Value{slot->type, array};
  const EvaluationScope scope;
  ASSIGN_OR_RETURN(Datum longer, kernels::ArrayAppend(array, element));
  return Value{slot->type, std::move(longer)};
}

}  // namespace steno::sql::plpgsql
