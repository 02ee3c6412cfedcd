// The access method that CREATE INDEX asked for. All indexes are ordered ones (btree). One by
// another method is the same where the columns have an order, and has no entries where they have
// none: then queries read the table, and give the same answers.
//
// The catalog keeps the method in front of the columns' operator classes: "gin jsonb_path_ops".
#pragma once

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

inline constexpr IndexMethod kIndexMethods[] = {{"btree", 403}, {"hash", 405},  {"gist", 783},
                                                {"gin", 2742},  {"brin", 3580}, {"spgist", 4000},
                                                kIvfflatMethod, kHnswMethod};

inline const IndexMethod& MethodOf(const IndexDescriptor& index) {
  const std::string_view text =
      index.columns.empty() ? std::string_view() : index.columns[0].operator_class;
  const size_t end = text.find(' ');
  for (const IndexMethod& method : kIndexMethods) {
    if (end != std::string_view::npos && text.substr(0, end) == method.name) return method;
  }
  return kIndexMethods[0];
}

// As it was given; empty: the type's own.
inline std::string_view OperatorClassOf(const IndexColumn& part) {
  const std::string_view text = part.operator_class;
  const size_t end = text.find(' ');
  return end == std::string_view::npos ? text : text.substr(end + 1);
}

}  // namespace steno::sql
