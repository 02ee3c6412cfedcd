// The languages that functions are written in. What roles may do with them is kept where that of
// schemas and databases is (Roles::PlaceOf), under LanguagePlace.
//
// Releases up to 0.4 kept one list for all databases, under the language's OID. That list applies
// in each database that has none of its own.
#pragma once

#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/types/id_ranges.h"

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

// Above the ids of all descriptors, temporary ones included.
inline constexpr DescriptorId kFirstLanguagePlace = kComputedIds.first;

// Where the privileges on the language in that database are. Untrusted languages never have any.
constexpr DescriptorId LanguagePlace(DescriptorId language, DescriptorId database) {
  if (language != kSqlLanguage && language != kPlpgsqlLanguage) return language;
  return kFirstLanguagePlace + database * 2 + (language == kPlpgsqlLanguage ? 1 : 0);
}
// Null if the place is a schema or a database.
constexpr const Language* LanguageOfPlace(DescriptorId place) {
  if (place < kFirstLanguagePlace) return FindLanguage(place);
  return FindLanguage(place % 2 == 1 ? kPlpgsqlLanguage : kSqlLanguage);
}
// REQUIRES: place >= kFirstLanguagePlace.
constexpr DescriptorId DatabaseOfLanguagePlace(DescriptorId place) {
  return (place - kFirstLanguagePlace) / 2;
}

}  // namespace steno::sql
