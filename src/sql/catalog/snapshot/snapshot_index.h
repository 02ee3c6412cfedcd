// SnapshotIndex: one database's objects in a CatalogSnapshot by OID and by name, for the functions
// that look them up for each row. It points into descriptors, which later snapshots share while
// they share the index. Constant once it is built.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {

struct SnapshotIndex {
  struct Name {
    std::string schema;
    std::string name;
  };
  struct OwnType {
    std::string schema;
    const TypeDescriptor* type = nullptr;
  };

  // Sessions that share the snapshot share the result.
  static std::shared_ptr<const SnapshotIndex> Of(const CatalogSnapshot& snapshot,
                                                 DescriptorId database);
  int64_t bytes() const;  // an estimate

  std::map<uint32_t, Name> relations;  // all that pg_class has
  std::map<std::string, DescriptorId, std::less<>> schemas;
  // All objects in schemas, by schema and key (NameInKey).
  std::map<std::pair<DescriptorId, std::string>, SchemaEntry> names;
  std::map<uint32_t, Relation> by_id;  // tables, views and sequences
  std::map<uint32_t, OwnType> types;
  std::map<uint32_t, std::pair<const TableDescriptor*, const IndexDescriptor*>> indexes;
  std::map<uint32_t, std::pair<const TableDescriptor*, const ConstraintDescriptor*>> constraints;
  std::map<uint32_t, Relation> triggers;  // the table or view that has it
  std::map<uint32_t, const RoutineDescriptor*> routines;
  // By table and column.
  std::map<std::pair<uint32_t, uint32_t>, const SequenceDescriptor*> serial_sequences;
  std::multimap<std::pair<uint32_t, int64_t>, Comment> comments;  // by OID and column
};

}  // namespace steno::sql
