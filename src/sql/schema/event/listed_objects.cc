#include "sql/schema/event/listed_objects.h"

#include <utility>

#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

class ObjectLister {
 public:
  ObjectLister(const Relation& relation, const CatalogSnapshot& catalog)
      : catalog_(catalog),
        id_(IdOf(relation)),
        schema_(SchemaOf(relation)),
        name_(NameOf(relation)) {}

  void Add(const TableDescriptor& table) {
    AddRelation(table.partition_of);
    if (table.is_materialized_view()) AddRule();
    AddRowType();
    for (const ColumnDescriptor& column : table.columns) {
      if (!IsShown(column)) continue;
      AddPart({kRelationClass, id_, column.id}, column.name);
      if (!column.default_expr.empty() && column.identity == 0)
        AddPart({kAttrdefClass, DefaultOid(id_, column.id)}, column.name);
    }
    for (const ConstraintDescriptor& constraint : table.constraints)
      AddPart({kConstraintClass, constraint.oid}, constraint.name);
    for (const IndexDescriptor& index : table.indexes) {
      if (IsShown(table, index))
        out_.push_back({{kRelationClass, index.oid}, {index.name}, schema_, {}, id_});
    }
    AddTriggers(table.triggers);
    for (const Policy& policy : catalog_.AccessOf(id_).policies)
      AddPart({kPolicyClass, policy.oid}, policy.name);
  }

  void Add(const ViewDescriptor& view) {
    AddRelation(0);
    AddRule();
    AddRowType();
    for (uint32_t number = 1; number <= view.columns.size(); ++number)
      AddPart({kRelationClass, id_, number}, view.columns[number - 1].name);
    AddTriggers(view.triggers);
  }

  void Add(const SequenceDescriptor& sequence) { AddRelation(sequence.owner_table); }

  void Add(const CollationDescriptor& collation) {
    out_.push_back({{kCollationClass, id_}, {std::string(NameInKey(collation.name))}, schema_});
  }

  void Add(const TypeDescriptor& type) {
    AddType(static_cast<uint32_t>(type.type_id()),
            IsMultirange(type.type_id()) ? RangePartnerOf(id_) : 0);
    AddType(type.array_id(), id_);
    for (const TypeDescriptor::Check& check : type.checks)
      AddPart({kConstraintClass, check.oid}, check.name);
  }

  void Add(const RoutineDescriptor& all) {
    for (const Routine& routine : all.routines) {
      ListedObject& object = out_.emplace_back();
      object.address = {kRoutineClass, routine.oid};
      object.names = {std::string(RoutineName(all))};
      object.schema = schema_;
      for (const Routine::Parameter& parameter : routine.parameters) {
        if (parameter.mode == 'o' || parameter.mode == 't') continue;
        object.arguments.push_back(DeclaredTypeId(parameter.type, parameter.row_of));
      }
    }
  }

  void Add(const DefinitionDescriptor& all) {
    if (all.definition_class() == DefinitionClass::kSearchList) return;
    for (const CatalogDefinition& one : all.definitions) {
      out_.push_back({{SystemCatalogOf(all.definition_class()), one.oid},
                      {std::string(NameInKey(all.name))},
                      schema_,
                      DeclaredSignature(one)});
    }
  }

  ListedObjects Take() { return std::move(out_); }

 private:
  void AddRelation(DescriptorId part_of) {
    out_.push_back({{kRelationClass, id_}, {name_}, schema_, {}, part_of});
  }
  void AddPart(ListedAddress address, const std::string& name) {
    out_.push_back({address, {name_, name}, schema_, {}, id_});
  }
  // PostgreSQL reaches it by a normal dependency.
  void AddRule() { out_.push_back({{kRewriteClass, RuleOid(id_)}, {name_, "_RETURN"}, schema_}); }
  // Its address is its identity.
  void AddType(uint32_t oid, DescriptorId part_of) {
    out_.push_back({{kTypeClass, oid}, {}, schema_, {}, part_of});
  }
  void AddRowType() {
    AddType(RowTypeOid(id_), id_);
    AddType(RowTypeOid(id_) + 1, id_);
  }
  void AddTriggers(const std::vector<TriggerDescriptor>& triggers) {
    for (const TriggerDescriptor& one : triggers) AddPart({kTriggerClass, one.oid}, one.name);
  }

  const CatalogSnapshot& catalog_;
  const DescriptorId id_;
  const DescriptorId schema_;
  const std::string name_;
  ListedObjects out_;
};

}  // namespace

ListedObjects ObjectsListedFor(const Relation& relation, const CatalogSnapshot& catalog) {
  ObjectLister lister(relation, catalog);
  std::visit([&](const auto& descriptor) { lister.Add(*descriptor); }, relation);
  return lister.Take();
}

ListedObjects ObjectsListedFor(const Publication& publication, const CatalogSnapshot& catalog) {
  ListedObjects out;
  for (const Publication::Table& entry : publication.tables) {
    const TableDescriptor* const table = FindTableById(catalog, entry.table);
    if (table == nullptr) continue;
    out.push_back(
        {{kPublishedTableClass, entry.oid}, {table->name}, table->schema_id, {}, table->id});
  }
  for (const Publication::Schema& entry : publication.schemas) {
    if (SchemaName(catalog, entry.schema).empty()) continue;
    out.push_back({{kPublishedSchemaClass, entry.oid}, {}, entry.schema, {}, entry.schema});
  }
  return out;
}

}  // namespace steno::sql
