#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// Returns the SQL that names a relation by its id. A worker never names one otherwise, because a
// user could give the name to a relation of their own.
std::string RelationById(DescriptorId id);

struct BoundStatement {
  std::string sql;
  std::vector<std::optional<std::string>> parameters;
  std::vector<uint32_t> types = {};  // of the first parameters; the others are inferred
  // What logs and monitoring views show for each RelationById in `sql`.
  std::vector<std::pair<DescriptorId, std::string>> names = {};
  TablePtr as_owner_of = nullptr;  // see OwnStatement::table
};

}  // namespace steno::sql
