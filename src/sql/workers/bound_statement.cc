#include "sql/workers/bound_statement.h"

#include "sql/catalog/stored_query.h"

namespace steno::sql {

std::string RelationById(DescriptorId id) {
  return NameById({.kind = Reference::Kind::kRelation, .id = id});
}

}  // namespace steno::sql
