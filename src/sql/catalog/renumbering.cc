#include "sql/catalog/renumbering.h"

#include <memory>
#include <utility>

#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/rows/missing_value.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/values.h"

namespace steno::sql {

uint32_t Renumbering::ids_needed() const {
  const size_t blocks = range_blocks_.empty() ? 0 : range_blocks_.size() + 1;
  return static_cast<uint32_t>((groups_.size() + 1) * kOwnTypeStep + blocks * kRangeBlockIds);
}

void Renumbering::Assign(DescriptorId first) {
  DescriptorId next = (first + kOwnTypeStep - 1) / kOwnTypeStep * kOwnTypeStep;
  for (auto& [before, after] : groups_) after = std::exchange(next, next + kOwnTypeStep);
  next = kOwnRangeBit + (next + kRangeBlockIds - 1) / kRangeBlockIds * kRangeBlockIds;
  for (auto& [before, after] : range_blocks_) after = std::exchange(next, next + kRangeBlockIds);
  assigned_ = true;
}

DescriptorId Renumbering::Id(DescriptorId id) {
  const DescriptorId within = id % (IsOwnRangeId(id) ? kRangeBlockIds : kOwnTypeStep);
  if (const DescriptorId relation = RelationOfRowType(id); relation != 0) {
    return RowTypeId(Id(relation)) + within;
  }
  if (id < kFirstUserId) return id;
  auto& groups = IsOwnRangeId(id) ? range_blocks_ : groups_;
  if (!assigned_) groups.try_emplace(id - within);
  // A value may name a type that was dropped since it was written.
  const auto group = groups.find(id - within);
  return assigned_ && group != groups.end() ? group->second + within : id;
}

DescriptorId Renumbering::PlaceId(DescriptorId id) {
  return id < kFirstUserId ? groups_[id] : Id(id);
}

TypeId Renumbering::Of(TypeId type) {
  return IsOwnType(type) ? TypeId{Id(static_cast<DescriptorId>(type))} : type;
}

Relation Renumbering::Of(const Relation& relation) {
  Relation copy = VisitReferences(relation, this);
  if (AsTable(copy) == nullptr) return copy;
  auto table = std::make_shared<TableDescriptor>(*AsTable(copy));
  table->streamed = table->logs_in_tablespace = false;
  for (ColumnDescriptor& column : table->columns) {
    column.missing_value = EncodeMissingValue(Of(DecodeMissingValue(column.missing_value).value()));
  }
  return TablePtr(std::move(table));
}

RelationAccess Renumbering::Of(RelationAccess access, const Relation& relation) {
  if (AsRoutine(relation) != nullptr) {
    for (auto& [oid, acl] : std::exchange(access.columns, {})) access.columns[Id(oid)] = acl;
  }
  for (Policy& policy : access.policies) VisitReferences(&policy, this);
  return access;
}

EventTrigger Renumbering::Of(EventTrigger trigger) {
  VisitReferences(&trigger, this);
  return trigger;
}

Datum Renumbering::Of(const Datum& value) {
  if (value.kind() == Datum::Kind::kArray) {
    ArrayValue array = value.as_array();
    array.element = Of(array.element);
    for (Datum& element : array.elements) element = Of(element);
    return Datum::FromArray(std::move(array));
  }
  if (value.kind() != Datum::Kind::kRecord) return value;
  RecordValue record = value.as_record();
  for (Type& type : record.types) type.id = Of(type.id);
  for (Datum& field : record.values) field = Of(field);
  return Datum::FromRecord(std::move(record));
}

void Renumbering::VisitObject(const ReferenceOwner&, DescriptorId* id, uint32_t* part) {
  VisitId(id);
  VisitId(part);  // the number of a column is below kFirstUserId, and stays
}

void Renumbering::VisitType(const ReferenceOwner&, Type* type, DescriptorId* declared) {
  type->id = Of(type->id);
  VisitId(declared);
}

void Renumbering::VisitSql(const ReferenceOwner&, StoredSql* sql) {
  *sql = sql->Mapped([this](Reference* reference) {
    using enum Reference::Kind;
    const TypeId literal = reference->kind == kOid ? TypeId{reference->part} : TypeId::kInvalid;
    if (literal == TypeId::kRegRole || reference->kind == kNumber) return;
    const bool is_container = literal == TypeId::kRegNamespace && groups_.contains(reference->id);
    reference->id = is_container ? PlaceId(reference->id) : Id(reference->id);
    const Reference::Kind kind = reference->kind;
    if (kind == kRoutine || kind == kObject || kind == kKey || kind == kCast || kind == kOperands)
      VisitId(&reference->part);
  });
}

void Renumbering::VisitQuery(const ReferenceOwner& owner, StoredQuery* query) {
  VisitSql(owner, &query->text);
  for (auto& [relation, parts] : query->uses) {
    VisitId(&relation);
    for (uint32_t& part : parts) VisitId(&part);
  }
}

}  // namespace steno::sql
