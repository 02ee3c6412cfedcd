#include "sql/search/search_rules.h"

#include <algorithm>
#include <map>

#include "base/bytes.h"
#include "base/check.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

enum class Treatment { kNone, kSimple, kAscii, kWord };

Treatment TreatmentOf(WordKind kind) {
  switch (kind) {
    case WordKind::kAsciiWord:
    case WordKind::kHyphenatedAsciiWord:
    case WordKind::kHyphenatedAsciiPart:
      return Treatment::kAscii;
    case WordKind::kWord:
    case WordKind::kHyphenatedWord:
    case WordKind::kHyphenatedPart:
      return Treatment::kWord;
    case WordKind::kBlank:
    case WordKind::kTag:
    case WordKind::kProtocol:
    case WordKind::kEntity:
      return Treatment::kNone;
    default:
      return Treatment::kSimple;
  }
}

SearchRules RulesOfLanguage(const SearchConfig& config) {
  SearchRules rules{config.oid};
  for (uint8_t number = 1; number <= kWordKinds; ++number) {
    const Treatment treatment = TreatmentOf(WordKind{number});
    if (treatment == Treatment::kNone) continue;
    const std::string_view language = treatment == Treatment::kSimple  ? "simple"
                                      : treatment == Treatment::kAscii ? config.ascii_language
                                                                       : config.name;
    rules.Add(WordKind{number}, *BuiltinDictionary(SearchConfigOf(language).value()->dictionary));
  }
  return rules;
}

uint32_t UnpackNumber(ByteReader* in) {
  uint64_t number = 0;
  CHECK(in->Varint(&number));
  return static_cast<uint32_t>(number);
}

std::string_view UnpackString(ByteReader* in) {
  std::string_view text;
  CHECK(in->String(&text));
  return text;
}

}  // namespace

void SearchRules::Add(WordKind kind, const DictionaryRules& dictionary) {
  const auto known = std::ranges::find(dictionaries, dictionary.oid, &DictionaryRules::oid);
  mappings[static_cast<size_t>(kind)].push_back(
      static_cast<uint32_t>(known - dictionaries.begin()));
  if (known == dictionaries.end()) dictionaries.push_back(dictionary);
}

const SearchRules* BuiltinSearchRules(uint32_t oid) {
  static const auto* const all = [] {
    auto* const out = new std::map<uint32_t, SearchRules>();
    for (const SearchConfig& config : SearchConfigs())
      out->emplace(config.oid, RulesOfLanguage(config));
    return out;
  }();
  const auto found = all->find(oid);
  return found == all->end() ? nullptr : &found->second;
}

std::optional<DictionaryRules> BuiltinDictionary(uint32_t oid) {
  if (oid == kUnaccentDictionary) return DictionaryRules{oid, DictionaryRules::Template::kUnaccent};
  for (const SearchConfig& config : SearchConfigs()) {
    if (config.dictionary != oid) continue;
    const std::string language(config.name);
    if (language == "simple") return DictionaryRules{oid};
    return DictionaryRules{oid, DictionaryRules::Template::kSnowball, language, language};
  }
  return std::nullopt;
}

void PackSearchRules(const SearchRules& rules, std::string* packed) {
  ByteWriter body;
  body.Varint(rules.dictionaries.size());
  for (const DictionaryRules& dictionary : rules.dictionaries) {
    body.Varint(dictionary.oid);
    body.Varint(static_cast<uint32_t>(dictionary.method));
    body.String(dictionary.language);
    body.String(dictionary.stop_words);
    body.Varint(dictionary.accepts ? 1 : 0);
  }
  for (const std::vector<uint32_t>& mapping : rules.mappings) {
    body.Varint(mapping.size());
    for (const uint32_t place : mapping) body.Varint(place);
  }
  ByteWriter entry;
  entry.Varint(rules.oid);
  entry.String(body.Take());
  *packed += entry.Take();
}

std::optional<SearchRules> UnpackSearchRules(std::string_view packed, uint32_t oid) {
  for (ByteReader entries(packed); !entries.empty();) {
    const bool is_wanted = UnpackNumber(&entries) == oid;
    ByteReader in(UnpackString(&entries));
    if (!is_wanted) continue;
    SearchRules rules{oid};
    rules.dictionaries.resize(UnpackNumber(&in));
    for (DictionaryRules& dictionary : rules.dictionaries) {
      dictionary.oid = UnpackNumber(&in);
      dictionary.method = DictionaryRules::Template{UnpackNumber(&in)};
      dictionary.language = UnpackString(&in);
      dictionary.stop_words = UnpackString(&in);
      dictionary.accepts = UnpackNumber(&in) != 0;
    }
    for (std::vector<uint32_t>& mapping : rules.mappings) {
      mapping.resize(UnpackNumber(&in));
      for (uint32_t& place : mapping) place = UnpackNumber(&in);
    }
    return rules;
  }
  return std::nullopt;
}

}  // namespace steno::sql
