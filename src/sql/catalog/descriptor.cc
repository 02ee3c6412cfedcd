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
  // An old descriptor may still list a dropped index, before the one that has its name now.
  const auto it = std::find_if(indexes.rbegin(), indexes.rend(), [&](const IndexDescriptor& i) {
    return i.name == index_name && IsNamed(i);
  });
  return it == indexes.rend() ? nullptr : &*it;
}

bool TableDescriptor::HasHiddenKey() const {
  return !indexes.empty() && primary().columns.size() == 1 &&
         columns[static_cast<size_t>(OrdinalOf(primary().columns[0].column_id))].hidden;
}

void DropUnusedComputed(TableDescriptor* table) {
  // An exclusion constraint may be over an expression or a condition, and goes with its index.
  std::erase_if(table->constraints, [&](const ConstraintDescriptor& constraint) {
    return constraint.index_id != 0 && table->FindIndex(constraint.index_id) == nullptr;
  });
  std::erase_if(table->columns, [&](const ColumnDescriptor& column) {
    return column.only_in_indexes() &&
           std::ranges::count(table->partitioning.column_ids, column.id) == 0 &&
           std::ranges::none_of(table->indexes, [&](const IndexDescriptor& index) {
             return index.predicate_column == column.id ||
                    std::ranges::any_of(index.columns, [&](const IndexColumn& part) {
                      return part.column_id == column.id;
                    });
           });
  });
}

DescriptorId IdOf(const Descriptor& descriptor) {
  return std::visit([](const auto& d) { return d.id; }, descriptor);
}

DescriptorId IdOf(const Relation& relation) {
  return std::visit([](const auto& r) { return r->id; }, relation);
}

TableKeyId KeyIdOf(const Relation& relation) {
  if (const auto* const table = std::get_if<TablePtr>(&relation)) return (*table)->key_id();
  if (const auto* const sequence = std::get_if<SequencePtr>(&relation))
    return (*sequence)->key_id();
  return kv::keys::InDefaultTablespace(IdOf(relation));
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

CollationPtr AsCollation(const Relation& relation) {
  const CollationPtr* collation = std::get_if<CollationPtr>(&relation);
  return collation == nullptr ? nullptr : *collation;
}

DefinitionPtr AsDefinition(const Relation& relation) {
  const DefinitionPtr* all = std::get_if<DefinitionPtr>(&relation);
  return all == nullptr ? nullptr : *all;
}

bool IsQueryable(const Relation& relation) {
  return std::holds_alternative<TablePtr>(relation) || std::holds_alternative<ViewPtr>(relation) ||
         std::holds_alternative<SequencePtr>(relation);
}

const Routine* RoutineDescriptor::Find(DescriptorId oid) const {
  const auto it = std::ranges::find(routines, oid, &Routine::oid);
  return it == routines.end() ? nullptr : &*it;
}

DefinitionClass DefinitionDescriptor::definition_class() const {
  return ClassOfDefinitionKey(name).value();
}

const CatalogDefinition* DefinitionDescriptor::Find(DescriptorId oid) const {
  const auto it = std::ranges::find(definitions, oid, &CatalogDefinition::oid);
  return it == definitions.end() ? nullptr : &*it;
}

std::string_view RoutineName(const RoutineDescriptor& routines) {
  return NameInKey(routines.name);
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
  struct Noun {
    std::string_view operator()(const TablePtr& table) const {
      return table->is_materialized_view() ? "materialized view" : "table";
    }
    std::string_view operator()(const SequencePtr&) const { return "sequence"; }
    std::string_view operator()(const ViewPtr&) const { return "view"; }
    std::string_view operator()(const TypePtr&) const { return "type"; }
    std::string_view operator()(const RoutinePtr&) const { return "function"; }
    std::string_view operator()(const DefinitionPtr& all) const {
      return NounOf(all->definition_class());
    }
    std::string_view operator()(const CollationPtr&) const { return "collation"; }
  };
  return std::visit(Noun(), relation);
}

std::optional<Relation> RelationOf(Descriptor descriptor) {
  return std::visit(
      []<typename T>(T& one) -> std::optional<Relation> {
        if constexpr (std::is_same_v<T, DatabaseDescriptor> ||
                      std::is_same_v<T, SchemaDescriptor>) {
          return std::nullopt;
        } else {
          return std::make_shared<const T>(std::move(one));
        }
      },
      descriptor);
}

}  // namespace steno::sql
