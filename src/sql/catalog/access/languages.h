// The languages that functions are written in. What roles may do with them is kept where that of
// schemas and databases is (Roles::PlaceOf), under their OIDs, which are PostgreSQL's.
#pragma once

#include <string_view>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

struct Language {
  std::string_view name;
  DescriptorId oid = 0;
  bool trusted = false;  // for others than superusers
};

inline constexpr DescriptorId kSqlLanguage = 14;
inline constexpr DescriptorId kPlpgsqlLanguage = 13563;
inline constexpr Language kLanguages[] = {{"internal", 12, false},
                                          {"c", 13, false},
                                          {"sql", kSqlLanguage, true},
                                          {"plpgsql", kPlpgsqlLanguage, true}};

constexpr const Language* FindLanguage(DescriptorId oid) {
  for (const Language& language : kLanguages) {
    if (language.oid == oid) return &language;
  }
  return nullptr;
}
constexpr const Language* FindLanguage(std::string_view name) {
  for (const Language& language : kLanguages) {
    if (language.name == name) return &language;
  }
  return nullptr;
}

}  // namespace steno::sql
