// What catalog functions ask about relations and what they use. Part of SystemCatalog.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/batch.h"
#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class RelationFacts {
 public:
  virtual ~RelationFacts() = default;

  // Where a table or an index stands in a tree of partitions.
  struct TreePlace {
    uint32_t parent = 0;
    bool is_leaf = false;
    std::vector<uint32_t> children;
  };
  // None if the relation is neither partitioned nor a partition.
  virtual std::optional<TreePlace> PlaceInTree(uint32_t oid) const = 0;
  virtual std::optional<std::string> PartitionKey(uint32_t oid) const = 0;
  virtual std::optional<std::string> PartitionCondition(uint32_t oid,
                                                        const FormatSettings& settings) const = 0;
  // The hash of a key of the hash-partitioned table. 22023.
  virtual SqlResult<uint64_t> HashOfKey(uint32_t oid, const std::vector<Type>& types,
                                        const std::vector<Datum>& key) const = 0;

  // As pg_relation_is_updatable: 4 for UPDATE, 8 for INSERT, 16 for DELETE.
  virtual int UpdatableEvents(uint32_t oid, bool with_triggers) const = 0;
  virtual bool IsColumnUpdatable(uint32_t oid, int column, bool with_triggers) const = 0;
  // The OIDs of the primary keys that the GROUP BY of a view or a standard body relies on.
  virtual std::vector<uint32_t> KeysGroupedBy(uint32_t oid) const = 0;
  // None if there is no such index method or property.
  virtual std::optional<bool> MethodProperty(uint32_t oid, std::string_view property) const = 0;
  // `column` counts from 1; 0 asks about the index. None if that does not exist or apply.
  virtual std::optional<bool> IndexProperty(uint32_t oid, int column,
                                            std::string_view property) const = 0;
  // The rows of pg_get_publication_tables(). None if the publication does not exist.
  virtual std::optional<std::vector<Row>> PublicationTables(uint32_t database,
                                                            std::string_view name) const = 0;
  // 0 if the table has none.
  virtual uint32_t ReplicaIdentityIndex(uint32_t oid) const = 0;
  // 0 if the session has no temporary objects.
  virtual uint32_t TemporarySchema() const = 0;

  // `number` counts all parameters of the function from 1.
  virtual std::optional<std::string> ParameterDefault(uint32_t oid, int64_t number) const = 0;
  // The first collation with the rules of the type; 0 if it is not collatable.
  virtual uint32_t CollationOfType(TypeId type) const = 0;
  // The version in this node's ICU, or empty if it uses none. None if there is no such collation.
  virtual std::optional<std::string> VersionOfCollation(uint32_t oid) const = 0;

  virtual bool IsSuperuser(uint32_t role) const = 0;
  // Whether policies limit the rows of the table that the role sees.
  virtual bool HasRowSecurity(uint32_t oid, uint32_t role) const = 0;
};

}  // namespace steno::sql
