#include "sql/catalog/objects/definitions.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/expr/stored_relations.h"
#include "sql/search/dictionary.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

struct ClassFacts {
  RoutineClass of;
  std::string_view noun;
  int64_t catalog;
};
constexpr ClassFacts kClassFacts[] = {
    {RoutineClass::kFunction, "function", 1255},
    {RoutineClass::kOperator, "operator", 2617},
    {RoutineClass::kCast, "cast", 2605},
    {RoutineClass::kSearchConfiguration, "text search configuration", 3602},
    {RoutineClass::kSearchDictionary, "text search dictionary", 3600},
    {RoutineClass::kSearchList, "list of text search objects", 0}};

const ClassFacts* FactsOfClass(RoutineClass of) {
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

bool IsDefinitionKey(std::string_view key) {
  return !key.empty() && key[0] != kRoutinePrefix &&
         FactsOfClass(RoutineClass{key[0]}) != std::end(kClassFacts);
}

std::string DefinitionKey(RoutineClass of, std::string_view name) {
  return static_cast<char>(of) + std::string(name);
}

std::string_view NounOf(RoutineClass of) {
  return FactsOfClass(of)->noun;
}

int64_t SystemCatalogOf(RoutineClass of) {
  return FactsOfClass(of)->catalog;
}

RoutineClass SearchClassOf(TypeId type) {
  return type == kRegConfigType ? RoutineClass::kSearchConfiguration
                                : RoutineClass::kSearchDictionary;
}

std::string AttributeOf(const Routine& definition, std::string_view name) {
  for (const auto& [attribute, value] : definition.settings) {
    if (attribute == name) return value;
  }
  return "";
}

void SetAttribute(const std::string& name, std::string value, Routine* definition) {
  std::erase_if(definition->settings,
                [&](const auto& attribute) { return attribute.first == name; });
  if (!value.empty()) definition->settings.emplace_back(name, std::move(value));
}

TypeId DeclaredType(Type type, DescriptorId row_of) {
  if (row_of == 0) return type.id;
  return TypeId{type.id == TypeId::kRecord ? RowTypeOid(row_of) : row_of};
}

std::vector<TypeId> DeclaredTypes(const Routine& definition) {
  std::vector<TypeId> types;
  for (const Routine::Parameter& parameter : definition.parameters) {
    if (parameter.mode != 'o') types.push_back(DeclaredType(parameter.type, parameter.row_of));
  }
  return types;
}

std::string OperandsText(const Routine& definition) {
  const std::vector<TypeId> types = DeclaredTypes(definition);
  return "(" + (types.size() == 1 ? "NONE" : FormatType(types[0])) + "," +
         FormatType(types.back()) + ")";
}

SqlResult<DictionaryRules> RulesOfDictionary(const Routine& dictionary) {
  const std::string name = AttributeOf(dictionary, "template");
  if (name == "ispell" || name == "synonym" || name == "thesaurus")
    return NeedsFile("the text search template " + name);
  const auto* const known =
      std::ranges::find_if(kSearchTemplates, [&](const auto& one) { return one.first == name; });
  if (known == std::end(kSearchTemplates))
    return errors::UndefinedObject("text search template", name);
  DictionaryRules rules{dictionary.oid, known->second};
  for (const auto& [option, value] : dictionary.settings) {
    if (option != "template") RETURN_IF_ERROR(SetDictionaryOption(option, value, &rules));
  }
  if (name == "snowball" && rules.language.empty())
    return errors::InvalidParameterValue("missing Language parameter");
  if (name == "unaccent" && AttributeOf(dictionary, "rules").empty())
    return errors::InvalidParameterValue("missing Rules parameter");
  return rules;
}

std::optional<WordKind> WordKindNamed(std::string_view token_type) {
  for (uint8_t number = 1; number <= kWordKinds; ++number) {
    if (NameOf(WordKind{number}) == token_type) return WordKind{number};
  }
  return std::nullopt;
}

std::string DictionaryAttribute(DescriptorId dictionary) {
  return dictionary < kFirstUserId ? std::to_string(dictionary)
                                   : RoutineMarker({dictionary, dictionary}, "");
}

DescriptorId DictionaryIn(const std::string& attribute) {
  if (const auto own = StoredSql::Name(attribute).Find(Reference::Kind::kRoutine)) return own->part;
  DescriptorId builtin = 0;
  std::from_chars(attribute.data(), attribute.data() + attribute.size(), builtin);
  return builtin;
}

}  // namespace steno::sql
