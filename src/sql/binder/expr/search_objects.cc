#include "sql/binder/expr/search_objects.h"

#include <string>

#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/stored/stored_values.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/search_calls.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/io.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

SqlResult<DictionaryRules> DictionaryWithOid(DescriptorId oid, CatalogView* view) {
  if (std::optional<DictionaryRules> builtin = BuiltinDictionary(oid)) return *std::move(builtin);
  ASSIGN_OR_RETURN(const DefinitionPtr own, view->FindDefinitions(oid));
  if (own == nullptr) return errors::UndefinedObject("text search dictionary", std::to_string(oid));
  return RulesOfDictionary(oid, own->definitions[0].As<SearchDictionaryDefinition>());
}

SqlResult<SearchRules> RulesOfSearchObject(const DefinitionDescriptor& object, CatalogView* view) {
  SearchRules rules{object.id};
  if (object.definition_class() == DefinitionClass::kSearchDictionary) {
    ASSIGN_OR_RETURN(
        rules.dictionaries.emplace_back(),
        RulesOfDictionary(object.id, object.definitions[0].As<SearchDictionaryDefinition>()));
    return rules;
  }
  for (const auto& [token_type, oid] :
       object.definitions[0].As<SearchConfigurationDefinition>().mappings) {
    ASSIGN_OR_RETURN(const DictionaryRules dictionary, DictionaryWithOid(oid, view));
    rules.Add(token_type, dictionary);
  }
  return rules;
}

}  // namespace

SqlResult<DefinitionPtr> FindSearchObject(DefinitionClass of, const std::string& schema,
                                          const std::string& name, CatalogView* view) {
  if (schema == kByIdSchema) {
    ASSIGN_OR_RETURN(DefinitionPtr stored, view->FindDefinitions(RoutineNamedById(name).all));
    if (stored != nullptr && stored->definition_class() == of) return stored;
    return errors::UndefinedObject(NounOf(of), name);
  }
  ASSIGN_OR_RETURN(const std::vector<DefinitionPtr> named, view->FindDefinitions(of, schema, name));
  if (!named.empty()) return named[0];
  return errors::UndefinedObject(NounOf(of), schema.empty() ? name : schema + "." + name);
}

SqlResult<std::vector<DefinitionPtr>> AllSearchObjects(CatalogView* view) {
  ASSIGN_OR_RETURN(const auto list,
                   view->FindDefinitions(DefinitionClass::kSearchList, kDatabaseScope, ""));
  std::vector<DefinitionPtr> objects;
  if (list.empty()) return objects;
  // All that is missing is asked for at once.
  SqlStatus loaded;
  for (const CatalogDefinition& listed : list[0]->definitions) {
    const SqlResult<DefinitionPtr> object = view->FindDefinitions(listed.oid);
    if (!object.has_value()) loaded = object.error();
    if (object.has_value() && *object != nullptr) objects.push_back(*object);
  }
  RETURN_IF_ERROR(loaded);
  return objects;
}

SqlResult<ExprPtr> ReadSearchLiteral(BindContext& context, const Expr& literal, TypeId type) {
  if (!IsSearchName(type) || context.view == nullptr) return ExprPtr();
  const std::string_view text = literal.value.as_string();
  if (TextIn(Type{type}, text, FormatSettings::Default()).has_value()) return ExprPtr();
  const std::vector<std::string> parts = SplitRelationName(text);
  const std::string schema = parts.size() > 1 ? parts[parts.size() - 2] : "";
  if (type == kRegDictionaryType && parts.back() == "unaccent") {
    // The extension may have moved since the text was stored.
    const std::string named = context.mode.in_definition() ? "public" : schema;
    ASSIGN_OR_RETURN(const bool is_there, IsExtensionIn(named, "unaccent", context.view));
    if (is_there) return MakeConstant(Type{type}, Datum::Int(kUnaccentDictionary));
  }
  ASSIGN_OR_RETURN(
      const DefinitionPtr object,
      WithPosition(FindSearchObject(SearchClassOf(type), schema, parts.back(), context.view),
                   literal.position));
  NoteLiteral(context, literal, Type{type}, {{Reference::Kind::kRoutine, object->id, object->id}});
  auto constant = std::make_shared<Expr>(literal);
  constant->type = Type{type};
  constant->value = Datum::Int(object->id);
  constant->name = QuoteIdentifier(NameInKey(object->name));
  if (context.mode.prints())
    constant->name = RoutineMarker({object->id, object->id}, constant->name);
  return ExprPtr(std::move(constant));
}

SqlResult<ExprPtr> WithSearchRules(BindContext& context, ExprPtr call) {
  const FunctionDef& function = *call->function;
  const bool is_given = !function.params.empty() && IsSearchName(function.params[0]);
  if (context.view == nullptr || (!is_given && !UsesDefaultConfiguration(function))) return call;
  const Expr* const constant =
      is_given && IsConstant(*call->args[0]) ? call->args[0].get() : nullptr;
  if (constant != nullptr && (constant->value.is_null() || constant->value.as_int() < kFirstUserId))
    return call;
  std::vector<DefinitionPtr> objects;
  if (constant != nullptr && !constant->name.empty()) {
    ASSIGN_OR_RETURN(
        objects.emplace_back(),
        context.view->FindDefinitions(static_cast<DescriptorId>(constant->value.as_int())));
  } else {
    ASSIGN_OR_RETURN(objects, AllSearchObjects(context.view));
  }
  const DefinitionClass wanted = SearchClassOf(is_given ? function.params[0] : kRegConfigType);
  std::string packed;
  for (const DefinitionPtr& object : objects) {
    if (object == nullptr || object->definition_class() != wanted) continue;
    ASSIGN_OR_RETURN(const SearchRules rules, RulesOfSearchObject(*object, context.view));
    PackSearchRules(rules, &packed);
  }
  if (packed.empty()) return call;
  if (!is_given) context.traits.needs_system_catalog = true;  // for the name in the setting
  auto with_rules = std::make_shared<Expr>(*call);
  with_rules->value = Datum::String(packed);
  return ExprPtr(std::move(with_rules));
}

}  // namespace steno::sql
