#include "sql/routines/held_types.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/parser/parser.h"

namespace steno::sql {

HeldTypes::Entry* HeldTypes::Find(DescriptorId id) {
  const auto found =
      std::ranges::find_if(entries_, [id](const Entry& entry) { return entry.type->id == id; });
  return found == entries_.end() ? nullptr : &*found;
}

void HeldTypes::Add(TypeId type, Lookup find) {
  const DescriptorId id = CompositeIdOf(type);
  if (id == 0 || Find(id) != nullptr) return;
  const TypePtr found = find(id);
  if (found == nullptr) return;
  entries_.push_back({found});
  for (const TypeField& field : found->fields) Add(field.type.id, find);
}

void HeldTypes::Add(const HeldTypes& other) {
  for (const Entry& entry : other.entries_) {
    if (Entry* const own = Find(entry.type->id)) {
      own->is_declared = own->is_declared || entry.is_declared;
      Compare(entry.type);
    } else {
      entries_.push_back(entry);
    }
  }
}

void HeldTypes::AddResult(Type type, std::span<const NamedType> planned) {
  if (planned.empty()) return;
  const auto find = [planned](DescriptorId id) {
    const auto named = std::ranges::find(planned, id, &NamedType::id);
    return named == planned.end() ? nullptr : named->type;
  };
  Add(type.id, find);
  if (type.id != TypeId::kRecord && ElementOf(type.id) != TypeId::kRecord) return;
  // A record does not tell what is inside.
  for (const NamedType& one : planned) {
    if (one.type != nullptr) Add(one.type->type_id(), find);
  }
}

SqlStatus HeldTypes::AddDeclared(Type type, DescriptorId row_of, CatalogView* view) {
  TypePtr rows;
  if (type.id == TypeId::kRecord && row_of >= kFirstUserId) {
    ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(row_of));
    rows = RowTypeOf(relation);
  }
  const TypeId declared = rows != nullptr ? rows->type_id() : type.id;
  Add(declared, [&](DescriptorId id) {
    return rows != nullptr && id == rows->id ? rows : view->KnownType(id);
  });
  Entry* const entry = IsComposite(declared) ? Find(CompositeIdOf(declared)) : nullptr;
  if (entry == nullptr) return {};
  entry->is_declared = true;
  for (const Dependency& used : view->dependencies()) {
    if (rows != nullptr && used.id == row_of) entry->compared = used.version;
  }
  return {};
}

void HeldTypes::Compare(const TypePtr& seen) {
  Entry* const entry = seen == nullptr ? nullptr : Find(seen->id);
  if (entry == nullptr || entry->type == seen) return;
  if (entry->moved_to != nullptr || !KeepsPositions(*entry->type, *seen)) {
    if (entry->moved_to == nullptr || seen->version >= entry->moved_to->version)
      entry->moved_to = seen;
    has_moved_ = true;
  } else if (seen->fields.size() >= entry->type->fields.size()) {
    // Values may have the added fields from now on.
    entry->type = seen;
  }
}

void HeldTypes::Compare(const HeldTypes& other) {
  for (const Entry& entry : other.entries_) Compare(entry.type);
}

void HeldTypes::Compare(const Relation& seen, kv::Timestamp version) {
  const TypePtr rows = RowTypeOf(seen);
  Entry* const entry = rows == nullptr ? nullptr : Find(rows->id);
  if (entry == nullptr) return;
  entry->compared = version;
  Compare(rows);
}

HeldTypes::Relations HeldTypes::ListUncompared(const std::vector<Dependency>& dependencies) const {
  Relations out;
  for (const Entry& entry : entries_) {
    const DescriptorId relation = RelationOfRowType(entry.type->id);
    if (relation == 0) continue;
    const auto used = std::ranges::find(dependencies, relation, &Dependency::id);
    if (used == dependencies.end()) continue;
    if (used->version.empty() || used->version != entry.compared) out.push_back(*used);
  }
  return out;
}

SqlStatus HeldTypes::Check(TypeId type) const {
  const DescriptorId id = CompositeIdOf(type);
  for (const Entry& entry : entries_) {
    if (entry.type->id != id) continue;
    if (entry.moved_to != nullptr) return TypeChangedInUse(QuoteIdentifier(entry.moved_to->name));
    for (const TypeField& field : entry.type->fields) RETURN_IF_ERROR(Check(field.type.id));
  }
  return {};
}

SqlStatus HeldTypes::Check(const plpgsql::Value& value) const {
  if (value.value.is_null()) return {};
  RETURN_IF_ERROR(Check(value.type.id));
  RETURN_IF_ERROR(Check(DeclaredTypeId(value.row_type, value.row_of)));
  if (value.value.kind() == Datum::Kind::kRecord) {
    const RecordValue& record = value.value.as_record();
    for (size_t i = 0; i < record.values.size(); ++i)
      RETURN_IF_ERROR(Check(plpgsql::Value{record.types[i], record.values[i]}));
  } else if (ElementOf(value.type.id) == TypeId::kRecord) {
    for (const Datum& element : value.value.as_array().elements)
      RETURN_IF_ERROR(Check(plpgsql::Value{Type{TypeId::kRecord}, element}));
  }
  return {};
}

SqlStatus HeldTypes::Check(const plpgsql::RowShape& rows) const {
  for (const Type& type : rows.types) RETURN_IF_ERROR(Check(type.id));
  for (const Entry& entry : entries_) {
    // As from SELECT *, which a variable or result of the type would take by position.
    if (entry.is_declared && entry.moved_to != nullptr &&
        std::ranges::equal(rows.names, entry.moved_to->fields, {}, {}, &TypeField::name)) {
      return Check(entry.type->type_id());
    }
  }
  return {};
}

}  // namespace steno::sql
