// The options and mappings of text search configurations and dictionaries.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/search_objects.h"
#include "sql/schema/routine/definitions.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

using MappingOp = ast::DefinitionStatement::Op;
using SearchMapping = SearchConfigurationDefinition::Mapping;

SqlStatus CopyMappings(const ast::Names& source, CatalogView* view,
                       SearchConfigurationDefinition* configuration) {
  const SqlResult<const SearchConfig*> builtin = SearchConfigOf(absl::StrJoin(source, "."));
  if (!builtin.has_value()) {
    const std::string schema = source.size() > 1 ? source[source.size() - 2] : "";
    ASSIGN_OR_RETURN(
        const DefinitionPtr own,
        FindSearchObject(DefinitionClass::kSearchConfiguration, schema, source.back(), view));
    *configuration = own->definitions[0].As<SearchConfigurationDefinition>();
    return {};
  }
  const SearchRules& rules = *BuiltinSearchRules((*builtin)->oid);
  for (uint8_t kind = 1; kind <= kWordKinds; ++kind) {
    for (const uint32_t place : rules.mappings[kind]) {
      configuration->mappings.push_back({WordKind{kind}, rules.dictionaries[place].oid});
    }
  }
  return {};
}

SqlStatus StartConfiguration(const std::vector<ast::Option>& options, CatalogView* view,
                             SearchConfigurationDefinition* configuration) {
  for (const ast::Option& option : options) {
    if (option.name != "parser" && option.name != "copy") {
      return errors::SyntaxError(
          fmt::format("text search configuration parameter \"{}\" not recognized", option.name), 0);
    }
    if (option.name != options[0].name)
      return errors::SyntaxError("cannot specify both PARSER and COPY options", 0);
  }
  const ast::Names name = NameInOption(options.back());
  if (name.empty()) return errors::SyntaxError(options[0].name + " requires a parameter", 0);
  if (options[0].name == "copy") return CopyMappings(name, view, configuration);
  const std::string parser = absl::StrJoin(name, ".");
  if (parser == "default" || parser == "pg_catalog.default") return {};
  return errors::UndefinedObject("text search parser", parser);
}

SqlResult<DescriptorId> FindDictionaryOid(const ast::QualifiedName& name, CatalogView* view) {
  const SqlResult<uint32_t> builtin = SearchOidOf(kRegDictionaryType, Dotted(name));
  if (builtin.has_value()) return *builtin;
  if (name.name == "unaccent") {
    ASSIGN_OR_RETURN(const bool is_there, IsExtensionIn(name.schema, name.name, view));
    if (is_there) return kUnaccentDictionary;
  }
  ASSIGN_OR_RETURN(const DefinitionPtr own, FindSearchObject(DefinitionClass::kSearchDictionary,
                                                             name.schema, name.name, view));
  return own->id;
}

SqlStatus ChangeMappings(const ast::DefinitionStatement& alter, CatalogView* view,
                         SearchConfigurationDefinition* configuration, Warnings* notices) {
  const std::set<std::string> token_types(alter.token_types.begin(), alter.token_types.end());
  for (const std::string& name : token_types) {
    if (!WordKindNamed(name).has_value())
      return errors::InvalidParameterValue(fmt::format("token type \"{}\" does not exist", name));
  }
  std::vector<DescriptorId> dictionaries;
  for (const ast::QualifiedName& name : alter.dictionaries) {
    ASSIGN_OR_RETURN(dictionaries.emplace_back(), FindDictionaryOid(name, view));
  }
  if (alter.op == MappingOp::kReplaceMapping) {
    for (auto& [token_type, dictionary] : configuration->mappings) {
      const std::string name(NameOf(token_type));
      if (dictionary == dictionaries[0] && (token_types.empty() || token_types.contains(name)))
        dictionary = dictionaries[1];
    }
    return {};
  }
  for (const std::string& name : token_types) {
    const std::string mapping = fmt::format("mapping for token type \"{}\"", name);
    const WordKind token_type = *WordKindNamed(name);
    const auto is_of_type = [&](const SearchMapping& one) { return one.token_type == token_type; };
    const bool exists = std::ranges::any_of(configuration->mappings, is_of_type);
    if (exists && alter.op == MappingOp::kAddMapping)
      return errors::Make(sqlstate::kUniqueViolation, mapping + " already exists");
    if (!exists && alter.op == MappingOp::kDropMapping) {
      if (!alter.if_exists)
        return errors::Make(sqlstate::kUndefinedObject, mapping + " does not exist");
      notices->push_back(errors::Make("00000", mapping + " does not exist, skipping"));
    }
    std::erase_if(configuration->mappings, is_of_type);
    for (const DescriptorId dictionary : dictionaries)
      configuration->mappings.push_back({token_type, dictionary});
  }
  return {};
}

}  // namespace

SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            SearchConfigurationDefinition* configuration, Warnings* notices) {
  RETURN_IF_ERROR(statement.op == MappingOp::kCreate
                      ? StartConfiguration(statement.options, view, configuration)
                      : ChangeMappings(statement, view, configuration, notices));
  // So a statement that changes no mapping leaves the same definition.
  std::ranges::stable_sort(configuration->mappings, {},
                           [](const SearchMapping& one) { return NameOf(one.token_type); });
  return {};
}

SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* /*view*/,
                            SearchDictionaryDefinition* dictionary, Warnings* /*warnings*/) {
  const bool creates = statement.op == MappingOp::kCreate;
  for (const ast::Option& option : statement.options) {
    ast::Names value = NameInOption(option);
    if (creates && option.value == ast::Option::Value::kNone) value = {"true"};
    if (option.name == "template") {
      if (!creates)
        return errors::InvalidParameterValue("the template of a dictionary cannot be changed");
      if (value.size() == 2 &&
          (value[0] == "pg_catalog" || value[0] == "public" || value[1] == "unaccent"))
        value.erase(value.begin());
      dictionary->template_name = absl::StrJoin(value, ".");
      continue;
    }
    std::erase_if(dictionary->options, [&](const auto& one) { return one.first == option.name; });
    if (!value.empty()) dictionary->options.emplace_back(option.name, absl::StrJoin(value, "."));
  }
  if (dictionary->template_name.empty()) {
    return errors::Make(sqlstate::kInvalidObjectDefinition, "text search template is required");
  }
  RETURN_IF_ERROR(RulesOfDictionary(/*oid=*/0, *dictionary));
  return {};
}

}  // namespace steno::sql
