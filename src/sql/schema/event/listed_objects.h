// The objects that PostgreSQL's catalogs list for one of Steno's descriptors. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/replication/publications.h"

namespace steno::sql {

struct ListedAddress {
  int64_t catalog = 0;  // the OID of pg_class, pg_type, ...
  uint32_t oid = 0;
  uint32_t column = 0;
  friend auto operator<=>(const ListedAddress&, const ListedAddress&) = default;
};

struct ListedObject {
  ListedAddress address;
  // As in pg_identify_object_as_address(), after the name of `schema` unless that is 0.
  std::vector<std::string> names = {};
  DescriptorId schema = 0;
  std::vector<TypeId> arguments = {};
  // The relation that it goes with even without CASCADE; 0 if there is none.
  DescriptorId part_of = 0;
};
using ListedObjects = std::vector<ListedObject>;

// The relation itself comes first, except for functions, which have no object in common.
ListedObjects ObjectsListedFor(const Relation& relation, const CatalogSnapshot& catalog);
// The publication's tables and schemas, as far as they exist.
ListedObjects ObjectsListedFor(const Publication& publication, const CatalogSnapshot& catalog);

}  // namespace steno::sql
