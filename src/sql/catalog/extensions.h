// Extensions that can be "created": what they bring is there without them. That one is kept as the
// comment on it, which PostgreSQL gives it too, so that dumps and tools see what was asked for.
#pragma once

#include <algorithm>
#include <string_view>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct Extension {
  std::string_view name;
  DescriptorId oid;  // of the comment that stands for it
  std::string_view version;
  std::string_view comment;

  // In the catalog. Dumps create only extensions whose number no system's object has.
  DescriptorId shown_oid() const { return oid < 13900 || oid > 13999 ? oid : oid + 0x7fff'0000; }
};
// The first one is always there.
inline constexpr Extension kExtensions[] = {
    {"plpgsql", 13559, "1.0", "PL/pgSQL procedural language"},
    {"btree_gin", 13901, "1.3", "support for indexing common datatypes in GIN"},
    {"btree_gist", 13902, "1.7", "support for indexing common datatypes in GiST"},
    {"citext", 0x7fff'ff01, "1.6", "data type for case-insensitive character strings"},
    {"hstore", 0x7fff'ff02, "1.8", "data type for storing sets of (key, value) pairs"},
    {"ltree", 0x7fff'ff03, "1.2", "data type for hierarchical tree-like structures"},
    {"pg_stat_statements", 13905, "1.10",
     "track planning and execution statistics of all SQL statements executed"},
    {"pg_trgm", 13906, "1.6", "text similarity measurement and index searching based on trigrams"},
    {"pgaudit", 13920, "1.7", "audit log of statements and objects"},
    {"pgcrypto", 13903, "1.3", "cryptographic functions"},
    {"unaccent", 13907, "1.1", "text search dictionary that removes accents"},
    {"uuid-ossp", 13904, "1.1", "generate universally unique identifiers (UUIDs)"},
    {"vector", 0x7fff'ff04, "0.8.1", "vector data type and ivfflat and hnsw access methods"},
};

// Null: there is none of that name, or number.
inline const Extension* FindExtension(std::string_view name) {
  const auto found = std::ranges::find(kExtensions, name, &Extension::name);
  return found == std::end(kExtensions) ? nullptr : found;
}
inline const Extension* FindExtension(DescriptorId oid) {
  const auto found = std::ranges::find(kExtensions, oid, &Extension::oid);
  return found == std::end(kExtensions) ? nullptr : found;
}

// The comment that is there while the database has the extension.
inline CommentedObject MarkOf(const Extension& extension, DescriptorId database) {
  const uint32_t part = database == kDefaultDatabaseId ? 0 : database;
  return {extension.oid, CommentedObject::Part::kWhole, part};
}

}  // namespace steno::sql
