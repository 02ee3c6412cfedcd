// The access method that CREATE INDEX asked for. All indexes are ordered ones (btree). One by
// another method is the same where the columns have an order, and has no entries where they have
// none: then queries read the table, and give the same answers.
#pragma once

#include <optional>
#include <string_view>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct IndexMethod {
  std::string_view name;
  DescriptorId oid;  // in pg_am
};
// The methods of the extension vector.
inline constexpr IndexMethod kIvfflatMethod = {"ivfflat", 13940};
inline constexpr IndexMethod kHnswMethod = {"hnsw", 13941};
inline bool IsVectorMethod(std::string_view name) {
  return name == kIvfflatMethod.name || name == kHnswMethod.name;
}

// In the order of IndexMethodId.
inline constexpr IndexMethod kIndexMethods[] = {{"btree", 403}, {"hash", 405},  {"gist", 783},
                                                {"gin", 2742},  {"brin", 3580}, {"spgist", 4000},
                                                kIvfflatMethod, kHnswMethod};

static_assert(std::size(kIndexMethods) == static_cast<size_t>(IndexMethodId::kHnsw) + 1);

inline const IndexMethod& MethodOf(const IndexDescriptor& index) {
  return kIndexMethods[static_cast<size_t>(index.method)];
}

inline std::optional<IndexMethodId> FindIndexMethod(std::string_view name) {
  for (size_t i = 0; i < std::size(kIndexMethods); ++i) {
    if (kIndexMethods[i].name == name) return static_cast<IndexMethodId>(i);
  }
  return std::nullopt;
}

}  // namespace steno::sql
