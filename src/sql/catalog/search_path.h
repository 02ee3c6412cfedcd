// The rules of search_path that statements, DDL and the reg* types have in common. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

enum class NameKind : uint8_t {
  kRelation,  // also types and collations
  kRoutine,   // also operators and the other definitions
};

// Returns the schemas in which to look for a name, in order. `schema` is empty for an unqualified
// name, and then pg_catalog is left out: callers look for built-in objects themselves.
std::vector<std::string> SchemasToSearch(std::string_view schema, std::span<const std::string> path,
                                         NameKind kind);

}  // namespace steno::sql
