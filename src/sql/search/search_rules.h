// A text search configuration: the dictionaries that each kind of word goes through. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/search/words.h"

namespace steno::sql {

struct DictionaryRules {
  // The numbers are the OIDs in pg_ts_template.
  enum class Template : uint32_t { kSimple = 3727, kSnowball = 13150, kUnaccent = 13919 };
  uint32_t oid = 0;
  Template method = Template::kSimple;
  std::string language = {};    // kSnowball
  std::string stop_words = {};  // the language of the list; empty: none
  bool accepts = true;          // kSimple: false passes all but stop words on
};

struct SearchRules {
  uint32_t oid = 0;
  std::vector<DictionaryRules> dictionaries = {};
  // By WordKind: places in `dictionaries`, in the order in which they are asked.
  std::array<std::vector<uint32_t>, kWordKinds + 1> mappings = {};

  void Add(WordKind kind, const DictionaryRules& dictionary);
  const std::vector<uint32_t>& MappingOf(WordKind kind) const {
    return mappings[static_cast<size_t>(kind)];
  }
};

// Returns null unless a built-in configuration has the OID.
const SearchRules* BuiltinSearchRules(uint32_t oid);
std::optional<DictionaryRules> BuiltinDictionary(uint32_t oid);

// A bound call carries the user-defined rules that it may need, so that it runs without a catalog.
// A dictionary travels as rules that have it alone. These bytes never leave the process.
void PackSearchRules(const SearchRules& rules, std::string* packed);
std::optional<SearchRules> UnpackSearchRules(std::string_view packed, uint32_t oid);

}  // namespace steno::sql
