#include "sql/catalog/search_path.h"

#include "sql/catalog/temporary.h"

namespace steno::sql {

std::vector<std::string> SchemasToSearch(std::string_view schema, std::span<const std::string> path,
                                         NameKind kind) {
  if (!schema.empty()) return {std::string(schema)};
  std::vector<std::string> schemas;
  for (const std::string& one : path) {
    // Or the caller of a SECURITY DEFINER function could choose which code it runs.
    const bool is_skipped = kind == NameKind::kRoutine && one == kTemporarySchema;
    if (!is_skipped && one != "pg_catalog") schemas.push_back(one);
  }
  return schemas;
}

}  // namespace steno::sql
