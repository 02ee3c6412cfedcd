// The types of full text search, and the configurations and dictionaries that it has.
//
//   tsvector        the lexemes of a document, and where they stand (ts_vector.h)
//   tsquery         what is looked for (ts_query.h)
//   regconfig       a configuration: how a text becomes lexemes; its number prints as its name
//   regdictionary   a dictionary, likewise
//
// There is a configuration for each language whose words can be reduced to their stems, and
// `simple`, which takes words as they are. Each has a dictionary. The numbers are PostgreSQL 15's.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kTsVectorType{3614};
inline constexpr TypeId kTsVectorArrayType{3643};
inline constexpr TypeId kTsQueryType{3615};
inline constexpr TypeId kTsQueryArrayType{3645};
inline constexpr TypeId kRegConfigType{3734};
inline constexpr TypeId kRegConfigArrayType{3735};
inline constexpr TypeId kRegDictionaryType{3769};
inline constexpr TypeId kRegDictionaryArrayType{3770};

// The dictionary of the extension unaccent; only unaccent() takes it.
inline constexpr uint32_t kUnaccentDictionary = 13920;

// Whether values are numbers that print as names, which are the same in every database.
inline bool IsSearchName(TypeId type) {
  return type == kRegConfigType || type == kRegDictionaryType;
}

// Any of these types, or an array of one.
inline bool IsOfTextSearch(TypeId type) {
  return type == kTsVectorType || type == kTsVectorArrayType || type == kTsQueryType ||
         type == kTsQueryArrayType || type == kRegConfigType || type == kRegConfigArrayType ||
         type == kRegDictionaryType || type == kRegDictionaryArrayType;
}

struct SearchConfig {
  uint32_t oid;
  uint32_t dictionary;
  std::string_view name;
  // Which language words in ASCII letters are in, where the others are in a language that has none.
  std::string_view ascii_language;

  // "english_stem".
  std::string dictionary_name() const;
};
// In order of their numbers.
std::span<const SearchConfig> SearchConfigs();
const SearchConfig* FindSearchConfig(uint32_t oid);
// By name, which may be of schema pg_catalog. 42704.
SqlResult<const SearchConfig*> SearchConfigOf(std::string_view name);

// `type` is regconfig or regdictionary. nullopt: nothing has the number, which prints itself.
std::optional<std::string> SearchNameOf(TypeId type, uint32_t oid);
SqlResult<uint32_t> SearchOidOf(TypeId type, std::string_view name);

}  // namespace steno::sql
