#include "sql/catalog/objects/field_layout.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

bool RecordFits(const RecordValue& record, const TypeDescriptor& type) {
  if (record.values.size() > type.fields.size()) return false;
  for (size_t i = 0; i < record.values.size(); ++i) {
    const TypeId had = record.types[i].id;
    const TypeId wanted = type.fields[i].type.id;
    // A nested row may be a record, and text may have another collation.
    if (record.values[i].is_null() || IsOwnType(wanted) || IsTrueArray(wanted)) continue;
    if (CategoryOf(Uncollated(had)) != CategoryOf(Uncollated(wanted))) return false;
  }
  return true;
}

SqlStatus CheckValueFits(const Datum& value, TypeId type, std::span<const NamedType> known) {
  if (value.is_null() || !IsOwnType(type)) return {};
  const auto named =
      std::ranges::find(known, static_cast<DescriptorId>(EnumOf(type)), &NamedType::id);
  if (named == known.end() || named->type == nullptr || !named->type->composite) return {};
  if (value.kind() == Datum::Kind::kArray && !IsComposite(type)) {
    // All elements are of one version, and a loop may read a long array once for each of them.
    const auto& elements = value.as_array().elements;
    const auto first = std::ranges::find_if_not(elements, &Datum::is_null);
    return first == elements.end() ? SqlStatus() : CheckValueFits(*first, ElementOf(type), known);
  }
  if (value.kind() != Datum::Kind::kRecord || !RecordFits(value.as_record(), *named->type)) {
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        "type " + named->name + " has changed while one of its values was in use");
  }
  const std::vector<Datum>& fields = value.as_record().values;
  for (size_t i = 0; i < fields.size(); ++i)
    RETURN_IF_ERROR(CheckValueFits(fields[i], named->type->fields[i].type.id, known));
  return {};
}

}  // namespace

// Values have their fields by position, and only columns have ids. New ones are appended, so a drop
// always changes the name in the last old position. Then the versions tell a drop from renames.
bool HasSameFields(const TypeDescriptor& first, const TypeDescriptor& second) {
  const size_t count = first.fields.size();
  if (count > second.fields.size()) return false;
  size_t changes = second.fields.size() - count;
  bool has_moved = false;
  for (size_t i = 0; i < count; ++i) {
    const TypeField& field = first.fields[i];
    if (field.type.id != second.fields[i].type.id) return false;
    if (field.name == second.fields[i].name) continue;
    ++changes;
    has_moved = has_moved || std::ranges::count(second.fields, field.name, &TypeField::name) > 0;
  }
  if (!first.column_ids.empty())
    return std::ranges::equal(first.column_ids, std::span(second.column_ids).first(count));
  if (count == 0 || first.fields.back().name == second.fields[count - 1].name) return true;
  return !has_moved && first.version + changes == second.version;
}

SqlStatus CheckValuesFit(std::span<const Datum> values, std::span<const Type> types,
                         std::span<const NamedType> known) {
  for (size_t i = 0; i < std::min(values.size(), types.size()); ++i)
    RETURN_IF_ERROR(CheckValueFits(values[i], types[i].id, known));
  return {};
}

}  // namespace steno::sql
