// The built-in extensions. catalog/extensions.h says how a database notes that it has one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "sql/types/id_ranges.h"

namespace steno::sql {

struct Extension {
  std::string_view name;
  uint32_t oid;  // of the comment that stands for it
  std::string_view version;
  std::string_view comment;

  // In the catalog. Dumps create only extensions whose number no system's object has.
  uint32_t shown_oid() const {
    return oid < 13900 || oid > 13999 ? oid : oid + kExtensionIds.first;
  }
};
// The first one is always there.
inline constexpr Extension kExtensions[] = {
    {"plpgsql", 13559, "1.0", "PL/pgSQL procedural language"},
    {"btree_gin", 13901, "1.3", "support for indexing common datatypes in GIN"},
    {"btree_gist", 13902, "1.7", "support for indexing common datatypes in GiST"},
    {"citext", 0x7fff'ff01, "1.6", "data type for case-insensitive character strings"},
    {"hstore", 0x7fff'ff02, "1.8", "data type for storing sets of (key, value) pairs"},
    {"ltree", 0x7fff'ff03, "1.2", "data type for hierarchical tree-like structures"},
    {"pg_cron", 0x7fff'ff10, "1.6", "Job scheduler for PostgreSQL"},
    {"pg_stat_statements", 13905, "1.10",
     "track planning and execution statistics of all SQL statements executed"},
    {"pg_trgm", 13906, "1.6", "text similarity measurement and index searching based on trigrams"},
    {"pgaudit", 13920, "1.7", "audit log of statements and objects"},
    {"pgcrypto", 13903, "1.3", "cryptographic functions"},
    {"unaccent", 13907, "1.1", "text search dictionary that removes accents"},
    {"uuid-ossp", 13904, "1.1", "generate universally unique identifiers (UUIDs)"},
    {"vector", 0x7fff'ff04, "0.8.1", "vector data type and ivfflat and hnsw access methods"},
};
static_assert(std::ranges::all_of(kExtensions, [](const Extension& one) {
  return kBuiltinIds.Contains(one.oid) || kExtensionIds.Contains(one.oid);
}));

}  // namespace steno::sql
