#include "sql/catalog/snapshot/snapshot_index.h"

#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/snapshot/snapshot_memo.h"

namespace steno::sql {
namespace {

class SnapshotIndexBuilder {
 public:
  SnapshotIndexBuilder(const CatalogSnapshot& snapshot, DescriptorId database, SnapshotIndex* index)
      : snapshot_(snapshot), database_(database), index_(*index) {}

  void Build() {
    AddNamespace();
    for (const TypePtr& type : BuiltinDomains())
      index_.types[type->id] = {"information_schema", type.get()};
    for (const TypePtr& type : snapshot_.types) {
      if (type->database_id != database_) continue;
      index_.types[type->id] = {SchemaName(snapshot_, type->schema_id), type.get()};
      if (type->composite) AddName(type->id, type->schema_id, type->name);
    }
    for (const TablePtr& table : snapshot_.tables) {
      if (table->database_id != database_) continue;
      index_.by_id.emplace(table->id, table);
      AddTable(table);
    }
    for (const VirtualTable* table : AllVirtualTables()) AddTable(DescriptorOf(*table));
    for (const SequencePtr& sequence : snapshot_.sequences) {
      if (sequence->database_id != database_) continue;
      index_.by_id.emplace(sequence->id, sequence);
      AddName(sequence->id, sequence->schema_id, sequence->name);
      index_.serial_sequences.emplace(std::pair(sequence->owner_table, sequence->owner_column),
                                      sequence.get());
    }
    for (const ViewPtr& view : snapshot_.views) {
      if (view->database_id != database_) continue;
      index_.by_id.emplace(view->id, view);
      AddName(view->id, view->schema_id, view->name);
      for (const TriggerDescriptor& trigger : view->triggers)
        index_.triggers.emplace(trigger.oid, view);
    }
    for (const RoutinePtr& all : snapshot_.routines) {
      if (all->database_id != database_) continue;
      for (const Routine& routine : all->routines) index_.routines.emplace(routine.oid, all.get());
    }
    for (const RoutinePtr& all : BuiltinRoutines()) {
      for (const Routine& routine : all->routines) index_.routines.emplace(routine.oid, all.get());
    }
    for (Comment& comment : CommentsOf(snapshot_, database_)) {
      const std::pair<uint32_t, int64_t> key(comment.oid, comment.column);
      index_.comments.emplace(key, std::move(comment));
    }
  }

 private:
  void AddName(uint32_t oid, DescriptorId schema_id, const std::string& name) {
    index_.relations[oid] = {SchemaName(snapshot_, schema_id), name};
  }

  void AddNamespace() {
    for (const SchemaDescriptor& schema : snapshot_.schemas) {
      if (schema.database_id == database_) index_.schemas.emplace(schema.name, schema.id);
    }
    ForEachRelationList(snapshot_, [this](const auto& list) {
      for (const auto& one : list) {
        if (one->database_id == database_)
          index_.names.emplace(std::pair(one->schema_id, one->name), SchemaEntry::Of(one));
      }
    });
  }

  void AddTable(const TablePtr& table) {
    AddName(table->id, table->schema_id, table->name);
    for (const IndexDescriptor& index : table->indexes) {
      if (!IsShown(*table, index)) continue;
      AddName(index.oid, table->schema_id, index.name);
      index_.names[{table->schema_id, index.name}] = {
          .state = SchemaEntry::State::kStored,
          .entry = {NamespaceEntry::Kind::kIndex, table->id, index.oid},
          .schema_id = table->schema_id};
      index_.indexes[index.oid] = {table.get(), &index};
    }
    for (const ConstraintDescriptor& c : table->constraints)
      index_.constraints[c.oid] = {table.get(), &c};
    for (const TriggerDescriptor& trigger : table->triggers)
      index_.triggers.emplace(trigger.oid, table);
  }

  const CatalogSnapshot& snapshot_;
  const DescriptorId database_;
  SnapshotIndex& index_;
};

}  // namespace

int64_t SnapshotIndex::bytes() const {
  constexpr size_t kEntryBytes = 144;  // a map's node with two short strings
  const size_t entries = relations.size() + schemas.size() + names.size() + by_id.size() +
                         types.size() + indexes.size() + constraints.size() + triggers.size() +
                         routines.size() + serial_sequences.size() + comments.size();
  return static_cast<int64_t>(entries * kEntryBytes);
}

std::shared_ptr<const SnapshotIndex> SnapshotIndex::Of(const CatalogSnapshot& snapshot,
                                                       DescriptorId database) {
  return Memoized<SnapshotIndex>(snapshot, database, "index", [&] {
    auto index = std::make_shared<SnapshotIndex>();
    SnapshotIndexBuilder(snapshot, database, index.get()).Build();
    return index;
  });
}

}  // namespace steno::sql
