#include "sql/types/text/text_search.h"

#include <algorithm>

#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr SearchConfig kConfigs[] = {
    {3748, 3765, "simple", "simple"},           {13152, 13151, "arabic", "arabic"},
    {13154, 13153, "armenian", "armenian"},     {13156, 13155, "basque", "basque"},
    {13158, 13157, "catalan", "catalan"},       {13160, 13159, "danish", "danish"},
    {13162, 13161, "dutch", "dutch"},           {13164, 13163, "english", "english"},
    {13166, 13165, "finnish", "finnish"},       {13168, 13167, "french", "french"},
    {13170, 13169, "german", "german"},         {13172, 13171, "greek", "greek"},
    {13174, 13173, "hindi", "english"},         {13176, 13175, "hungarian", "hungarian"},
    {13178, 13177, "indonesian", "indonesian"}, {13180, 13179, "irish", "irish"},
    {13182, 13181, "italian", "italian"},       {13184, 13183, "lithuanian", "lithuanian"},
    {13186, 13185, "nepali", "nepali"},         {13188, 13187, "norwegian", "norwegian"},
    {13190, 13189, "portuguese", "portuguese"}, {13192, 13191, "romanian", "romanian"},
    {13194, 13193, "russian", "english"},       {13196, 13195, "serbian", "serbian"},
    {13198, 13197, "spanish", "spanish"},       {13200, 13199, "swedish", "swedish"},
    {13202, 13201, "tamil", "tamil"},           {13204, 13203, "turkish", "turkish"},
    {13206, 13205, "yiddish", "yiddish"},
};

// The name without its schema, which has to be pg_catalog; nullopt: it is of another one.
std::optional<std::string> BareName(std::string_view name) {
  constexpr std::string_view kSchema = "pg_catalog.";
  std::string bare = AsciiLower(StripBlanks(name));
  if (bare.starts_with(kSchema)) bare.erase(0, kSchema.size());
  if (bare.size() > 1 && bare.front() == '"' && bare.back() == '"') {
    bare = bare.substr(1, bare.size() - 2);
  }
  if (bare.find('.') != std::string::npos) return std::nullopt;
  return bare;
}

template <typename Matches>
const SearchConfig* FindConfig(Matches matches) {
  const auto* const found = std::find_if(std::begin(kConfigs), std::end(kConfigs), matches);
  return found == std::end(kConfigs) ? nullptr : found;
}

}  // namespace

std::string SearchConfig::dictionary_name() const {
  return name == "simple" ? std::string(name) : StrCat(name, "_stem");
}

std::span<const SearchConfig> SearchConfigs() {
  return kConfigs;
}

const SearchConfig* FindSearchConfig(uint32_t oid) {
  return FindConfig([&](const SearchConfig& config) { return config.oid == oid; });
}

SqlResult<const SearchConfig*> SearchConfigOf(std::string_view name) {
  const std::optional<std::string> bare = BareName(name);
  const SearchConfig* const config =
      FindConfig([&](const SearchConfig& one) { return bare.has_value() && one.name == *bare; });
  if (config == nullptr) return errors::UndefinedObject("text search configuration", name);
  return config;
}

std::optional<std::string> SearchNameOf(TypeId type, uint32_t oid) {
  const bool dictionary = type == kRegDictionaryType;
  if (dictionary && oid == kUnaccentDictionary) return "public.unaccent";
  const SearchConfig* const config = FindConfig(
      [&](const SearchConfig& one) { return (dictionary ? one.dictionary : one.oid) == oid; });
  if (config == nullptr) return std::nullopt;
  return dictionary ? config->dictionary_name() : std::string(config->name);
}

SqlResult<uint32_t> SearchOidOf(TypeId type, std::string_view name) {
  if (type == kRegConfigType) {
    ASSIGN_OR_RETURN(const SearchConfig* const config, SearchConfigOf(name));
    return config->oid;
  }
  if (name == "unaccent" || name == "public.unaccent") return kUnaccentDictionary;
  const std::optional<std::string> bare = BareName(name);
  const SearchConfig* const config = FindConfig(
      [&](const SearchConfig& one) { return bare.has_value() && one.dictionary_name() == *bare; });
  if (config == nullptr) return errors::UndefinedObject("text search dictionary", name);
  return config->dictionary;
}

}  // namespace steno::sql
