#include "sql/catalog/descriptor.h"

#include <algorithm>

#include "sql/catalog/objects/definitions.h"

namespace steno::sql {

const ColumnDescriptor* TableDescriptor::FindColumn(std::string_view column_name) const {
  const int ordinal = OrdinalOf(column_name);
  return ordinal < 0 ? nullptr : &columns[static_cast<size_t>(ordinal)];
}

int TableDescriptor::OrdinalOf(uint32_t column_id) const {
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].id == column_id) return static_cast<int>(i);
  }
  return -1;
}

int TableDescriptor::OrdinalOf(std::string_view column_name) const {
  for (size_t i = 0; i < columns.size(); ++i) {
    const ColumnDescriptor& c = columns[i];
    if (c.name == column_name && !c.hidden && c.state == ElementState::kPublic) {
      return static_cast<int>(i);
    }
  }
  return -1;
}

const IndexDescriptor* TableDescriptor::FindIndex(uint32_t index_id) const {
  const auto it = std::find_if(indexes.begin(), indexes.end(),
                               [&](const IndexDescriptor& i) { return i.id == index_id; });
  return it == indexes.end() ? nullptr : &*it;
}

const IndexDescriptor* TableDescriptor::FindIndex(std::string_view index_name) const {
  // Release 0.4 could leave a dropped index behind, before the one that has its name now.
  const auto it = std::find_if(indexes.rbegin(), indexes.rend(), [&](const IndexDescriptor& i) {
    return i.name == index_name && IsNamed(i);
  });
  return it == indexes.rend() ? nullptr : &*it;
}

bool TableDescriptor::HasHiddenKey() const {
  return !indexes.empty() && primary().columns.size() == 1 &&
         columns[static_cast<size_t>(OrdinalOf(primary().columns[0].column_id))].hidden;
}

DescriptorId IdOf(const Descriptor& descriptor) {
  return std::visit([](const auto& d) { return d.id; }, descriptor);
}

DescriptorId IdOf(const Relation& relation) {
  return std::visit([](const auto& r) { return r->id; }, relation);
}

const std::string& NameOf(const Relation& relation) {
  return std::visit([](const auto& r) -> const std::string& { return r->name; }, relation);
}

TablePtr AsTable(const Relation& relation) {
  const TablePtr* table = std::get_if<TablePtr>(&relation);
  return table == nullptr ? nullptr : *table;
}

SequencePtr AsSequence(const Relation& relation) {
  const SequencePtr* sequence = std::get_if<SequencePtr>(&relation);
  return sequence == nullptr ? nullptr : *sequence;
}

ViewPtr AsView(const Relation& relation) {
  const ViewPtr* view = std::get_if<ViewPtr>(&relation);
  return view == nullptr ? nullptr : *view;
}

TypePtr AsType(const Relation& relation) {
  const TypePtr* type = std::get_if<TypePtr>(&relation);
  return type == nullptr ? nullptr : *type;
}

RoutinePtr AsRoutine(const Relation& relation) {
  const RoutinePtr* routines = std::get_if<RoutinePtr>(&relation);
  return routines == nullptr ? nullptr : *routines;
}

const Routine* RoutineDescriptor::Find(DescriptorId oid) const {
  const auto it = std::ranges::find(routines, oid, &Routine::oid);
  return it == routines.end() ? nullptr : &*it;
}

std::string RoutineKey(std::string_view name) {
  return kRoutinePrefix + std::string(name);
}

std::string CollationKey(std::string_view name) {
  return kCollationPrefix + std::string(name);
}

std::string_view RoutineName(const RoutineDescriptor& routines) {
  return std::string_view(routines.name).substr(1);
}

DescriptorId SchemaOf(const Relation& relation) {
  return std::visit([](const auto& r) { return r->schema_id; }, relation);
}

std::string ColumnName(const Relation& relation, uint32_t number) {
  if (const TablePtr table = AsTable(relation)) {
    const int ordinal = table->OrdinalOf(number);
    return ordinal < 0 ? "" : table->columns[static_cast<size_t>(ordinal)].name;
  }
  const ViewPtr view = AsView(relation);
  const bool has = view != nullptr && number > 0 && number <= view->columns.size();
  return has ? view->columns[number - 1].name : "";
}

std::string_view KindOf(const Relation& relation) {
  if (const TablePtr table = AsTable(relation)) {
    return table->is_materialized_view() ? "materialized view" : "table";
  }
  if (AsSequence(relation) != nullptr) return "sequence";
  if (const RoutinePtr all = AsRoutine(relation)) return NounOf(RoutineClassOf(*all));
  if (AsView(relation) != nullptr) return "view";
  return AsType(relation)->is_collation() ? "collation" : "type";
}

std::optional<Relation> RelationOf(Descriptor descriptor) {
  if (auto* table = std::get_if<TableDescriptor>(&descriptor)) {
    return std::make_shared<const TableDescriptor>(std::move(*table));
  }
  if (auto* sequence = std::get_if<SequenceDescriptor>(&descriptor)) {
    return std::make_shared<const SequenceDescriptor>(std::move(*sequence));
  }
  if (auto* view = std::get_if<ViewDescriptor>(&descriptor)) {
    return std::make_shared<const ViewDescriptor>(std::move(*view));
  }
  if (auto* type = std::get_if<TypeDescriptor>(&descriptor)) {
    return std::make_shared<const TypeDescriptor>(std::move(*type));
  }
  if (auto* routines = std::get_if<RoutineDescriptor>(&descriptor)) {
    return std::make_shared<const RoutineDescriptor>(std::move(*routines));
  }
  return std::nullopt;
}

}  // namespace steno::sql
