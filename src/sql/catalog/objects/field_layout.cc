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
    return TypeChangedInUse(named->name);
  }
  const std::vector<Datum>& fields = value.as_record().values;
  for (size_t i = 0; i < fields.size(); ++i)
    RETURN_IF_ERROR(CheckValueFits(fields[i], named->type->fields[i].type.id, known));
  return {};
}

// Whether a field may have been dropped and left no id, as in old descriptors. New fields are
// appended, so a drop always changes the name in the last old position. Then the versions tell a
// drop from renames.
bool MayHideDrop(const TypeDescriptor& first, const TypeDescriptor& second) {
  if (!first.column_ids.empty() || !first.dropped_field_ids.empty()) return false;
  const size_t count = std::min(first.fields.size(), second.fields.size());
  if (count == 0 || first.fields[count - 1].name == second.fields[count - 1].name) return false;
  size_t changes = std::max(first.fields.size(), second.fields.size()) - count;
  for (size_t i = 0; i < count; ++i) {
    const std::string& name = first.fields[i].name;
    if (name == second.fields[i].name) continue;
    if (std::ranges::count(second.fields, name, &TypeField::name) > 0) return true;
    ++changes;
  }
  return first.version + changes != second.version;
}

}  // namespace

DescriptorId CompositeIdOf(TypeId type) {
  const bool is_composite = IsOwnType(type) && (IsComposite(type) || IsComposite(ElementOf(type)));
  return is_composite ? static_cast<DescriptorId>(EnumOf(type)) : 0;
}

uint32_t FieldIdAt(const TypeDescriptor& type, size_t position) {
  if (!type.column_ids.empty()) return type.column_ids[position];
  auto id = static_cast<uint32_t>(position + 1);
  for (const uint32_t dropped : type.dropped_field_ids) id += dropped <= id ? 1 : 0;
  return id;
}

void EraseFieldAt(size_t position, TypeDescriptor* type) {
  const auto offset = static_cast<std::ptrdiff_t>(position);
  if (!type->column_ids.empty()) {
    type->column_ids.erase(type->column_ids.begin() + offset);
  } else {
    const uint32_t id = FieldIdAt(*type, position);
    type->dropped_field_ids.insert(std::ranges::lower_bound(type->dropped_field_ids, id), id);
  }
  type->fields.erase(type->fields.begin() + offset);
}

bool KeepsPositions(const TypeDescriptor& one, const TypeDescriptor& other) {
  for (size_t i = 0; i < std::min(one.fields.size(), other.fields.size()); ++i) {
    if (FieldIdAt(one, i) != FieldIdAt(other, i)) return false;
  }
  return one.version <= other.version ? !MayHideDrop(one, other) : !MayHideDrop(other, one);
}

bool HasSameFields(const TypeDescriptor& first, const TypeDescriptor& second) {
  if (first.fields.size() > second.fields.size()) return false;
  for (size_t i = 0; i < first.fields.size(); ++i) {
    if (first.fields[i].type.id != second.fields[i].type.id) return false;
  }
  return KeepsPositions(first, second);
}

SqlError TypeChangedInUse(const std::string& name) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "type " + name + " has changed while one of its values was in use");
}

SqlStatus CheckValuesFit(std::span<const Datum> values, std::span<const Type> types,
                         std::span<const NamedType> known) {
  for (size_t i = 0; i < std::min(values.size(), types.size()); ++i)
    RETURN_IF_ERROR(CheckValueFits(values[i], types[i].id, known));
  return {};
}

}  // namespace steno::sql
