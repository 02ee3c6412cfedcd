#include "sql/types/missing_types.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>

#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// As in pg_type of PostgreSQL 15, in order of their names.
constexpr struct MissingType {
  std::string_view name;
  uint32_t oid;
  uint32_t array_oid;  // 0: none
} kMissing[] = {
    {"gtsvector", 3642, 3644},
    {"pg_brin_bloom_summary", 4600, 0},
    {"pg_brin_minmax_multi_summary", 4601, 0},
    {"pg_dependencies", 3402, 0},
    {"pg_mcv_list", 5017, 0},
    {"pg_ndistinct", 3361, 0},
    {"xml", 142, 143},
};

SqlError Missing(std::string_view name) {
  return errors::FeatureNotSupported(fmt::format("type \"{}\" is not supported", name));
}

}  // namespace

SqlError UnknownType(std::string_view name) {
  std::string_view bare = name;
  if (bare.starts_with("pg_catalog.")) bare.remove_prefix(bare.find('.') + 1);
  while (bare.ends_with("[]")) bare.remove_suffix(2);
  if (bare.starts_with('_')) bare.remove_prefix(1);
  if (bare == "bit varying") bare = "varbit";
  const bool missing = std::any_of(std::begin(kMissing), std::end(kMissing),
                                   [&](const MissingType& type) { return type.name == bare; });
  return missing ? Missing(bare) : errors::UndefinedType(name);
}

SqlError UnknownTypeOid(uint32_t oid) {
  for (const MissingType& type : kMissing) {
    if (oid != 0 && (type.oid == oid || type.array_oid == oid)) return Missing(type.name);
  }
  return errors::Make(sqlstate::kUndefinedObject,
                      fmt::format("type with OID {} does not exist", oid));
}

}  // namespace steno::sql
