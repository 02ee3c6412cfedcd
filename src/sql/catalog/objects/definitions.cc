#include "sql/catalog/objects/definitions.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/search/dictionary.h"
#include "sql/types/cast.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

struct ClassFacts {
  DefinitionClass of;
  std::string_view noun;
  int64_t catalog;
};
constexpr ClassFacts kClassFacts[] = {
    {DefinitionClass::kOperator, "operator", 2617},
    {DefinitionClass::kCast, "cast", 2605},
    {DefinitionClass::kSearchConfiguration, "text search configuration", 3602},
    {DefinitionClass::kSearchDictionary, "text search dictionary", 3600},
    {DefinitionClass::kSearchList, "list of text search objects", 0}};
static_assert(std::size(kClassFacts) == std::variant_size_v<DefinitionDetails>);

const ClassFacts* FactsOfClass(DefinitionClass of) {
  return std::ranges::find(kClassFacts, of, &ClassFacts::of);
}

SqlError NeedsFile(const std::string& what) {
  return errors::FeatureNotSupported(what + " is not supported")
      .WithDetail("Dictionaries cannot read files on the server.");
}

SqlStatus SetDictionaryOption(const std::string& name, const std::string& value,
                              DictionaryRules* rules) {
  using enum DictionaryRules::Template;
  if (name == "stopwords" && rules->method != kUnaccent) {
    if (!HasStopWords(value)) return NeedsFile("the stop word list \"" + value + "\"");
    rules->stop_words = value;
  } else if (name == "accept" && rules->method == kSimple) {
    const SqlResult<Datum> accepts = TextIn(Type{TypeId::kBool}, value, FormatSettings::Default());
    if (!accepts.has_value()) return errors::SyntaxError("accept requires a Boolean value", 0);
    rules->accepts = accepts->as_bool();
  } else if (name == "language" && rules->method == kSnowball) {
    rules->language = absl::AsciiStrToLower(value);
    if (rules->language == "simple" ||
        std::ranges::count(SearchConfigs(), std::string_view(rules->language),
                           &SearchConfig::name) == 0) {
      return errors::Make(
          sqlstate::kUndefinedObject,
          "no Snowball stemmer available for language \"" + value + "\" and encoding \"UTF8\"");
    }
  } else if (name == "rules" && rules->method == kUnaccent) {
    if (value != "unaccent") return NeedsFile("the rule list \"" + value + "\"");
  } else {
    const std::string of = rules->method == kSimple     ? "simple dictionary"
                           : rules->method == kSnowball ? "Snowball"
                                                        : "Unaccent";
    return errors::InvalidParameterValue("unrecognized " + of + " parameter: \"" + name + "\"");
  }
  return {};
}

}  // namespace

std::string_view NounOf(DefinitionClass of) {
  return FactsOfClass(of)->noun;
}

int64_t SystemCatalogOf(DefinitionClass of) {
  return FactsOfClass(of)->catalog;
}

DefinitionClass SearchClassOf(TypeId type) {
  return type == kRegConfigType ? DefinitionClass::kSearchConfiguration
                                : DefinitionClass::kSearchDictionary;
}

std::vector<SignatureType> SignatureTypesOf(const CatalogDefinition& definition) {
  if (const auto* op = std::get_if<OperatorDefinition>(&definition.details)) return op->operands;
  if (const auto* cast = std::get_if<CastDefinition>(&definition.details))
    return {cast->source, cast->target};
  return {};
}

DefinitionDetails NewDefinition(DefinitionClass of, std::vector<SignatureType> types) {
  switch (of) {
    case DefinitionClass::kOperator:
      return OperatorDefinition{.operands = std::move(types)};
    case DefinitionClass::kCast:
      return CastDefinition{.source = types[0], .target = types[1]};
    case DefinitionClass::kSearchConfiguration:
      return SearchConfigurationDefinition();
    case DefinitionClass::kSearchDictionary:
      return SearchDictionaryDefinition();
    case DefinitionClass::kSearchList:
      break;
  }
  return SearchListEntry();
}

char LetterOfCastContext(CastContext context) {
  if (context == CastContext::kImplicit) return 'i';
  return context == CastContext::kAssignment ? 'a' : 'e';
}

CastContext CastContextOfLetter(char letter) {
  if (letter == 'i') return CastContext::kImplicit;
  return letter == 'a' ? CastContext::kAssignment : CastContext::kExplicit;
}

TypeId DeclaredTypeId(Type type, DescriptorId row_of) {
  if (row_of == 0) return type.id;
  return TypeId{type.id == TypeId::kRecord ? RowTypeOid(row_of) : row_of};
}

std::vector<TypeId> DeclaredTypes(const std::vector<SignatureType>& types) {
  std::vector<TypeId> ids;
  ids.reserve(types.size());
  for (const SignatureType& one : types) ids.push_back(DeclaredTypeId(one.type, one.declared));
  return ids;
}

std::vector<TypeId> DeclaredSignature(const CatalogDefinition& definition) {
  return DeclaredTypes(SignatureTypesOf(definition));
}

std::vector<TypeId> BaseTypes(const std::vector<SignatureType>& types) {
  std::vector<TypeId> ids;
  ids.reserve(types.size());
  for (const SignatureType& one : types) ids.push_back(one.type.id);
  return ids;
}

std::string OperandsText(const OperatorDefinition& op) {
  const std::vector<TypeId> types = DeclaredTypes(op.operands);
  return "(" + (types.size() == 1 ? "NONE" : FormatType(types[0])) + "," +
         FormatType(types.back()) + ")";
}

SqlResult<DictionaryRules> RulesOfDictionary(DescriptorId oid,
                                             const SearchDictionaryDefinition& dictionary) {
  const std::string& name = dictionary.template_name;
  if (name == "ispell" || name == "synonym" || name == "thesaurus")
    return NeedsFile("the text search template " + name);
  const auto* const known =
      std::ranges::find_if(kSearchTemplates, [&](const auto& one) { return one.first == name; });
  if (known == std::end(kSearchTemplates))
    return errors::UndefinedObject("text search template", name);
  DictionaryRules rules{oid, known->second};
  for (const auto& [option, value] : dictionary.options) {
    RETURN_IF_ERROR(SetDictionaryOption(option, value, &rules));
  }
  if (name == "snowball" && rules.language.empty())
    return errors::InvalidParameterValue("missing Language parameter");
  if (name == "unaccent" && dictionary.options.empty())
    return errors::InvalidParameterValue("missing Rules parameter");
  return rules;
}

std::optional<WordKind> WordKindNamed(std::string_view token_type) {
  for (uint8_t number = 1; number <= kWordKinds; ++number) {
    if (NameOf(WordKind{number}) == token_type) return WordKind{number};
  }
  return std::nullopt;
}

}  // namespace steno::sql
