// User-defined operators and casts, and the catalogs of text search.
#include <algorithm>
#include <map>

#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

constexpr int64_t kSearchParser = 3722;

struct ListedDefinition {
  const DefinitionDescriptor& all;
  const CatalogDefinition& one;
};

std::vector<ListedDefinition> DefinitionsIn(const VirtualContext& context, DefinitionClass of) {
  std::vector<ListedDefinition> found;
  for (const DefinitionPtr& all : context.snapshot.definitions) {
    if (all->database_id != context.database_id || all->definition_class() != of) continue;
    for (const CatalogDefinition& one : all->definitions) found.push_back({*all, one});
  }
  return found;
}

uint32_t EstimatorNamed(std::string_view name) {
  const SystemFunction* const function = FindSystemFunction(name);
  return function == nullptr ? 0 : function->oid;
}

// The commutator or negator. It is enough that one of the two names the other.
uint32_t PartnerOf(const ListedDefinition& op, std::string OperatorDefinition::* partner,
                   const std::vector<ListedDefinition>& operators) {
  std::vector<TypeId> types = DeclaredSignature(op.one);
  if (partner == &OperatorDefinition::commutator) std::ranges::reverse(types);
  const std::string& name = op.one.As<OperatorDefinition>().*partner;
  uint32_t found = 0;
  for (const auto& [all, other] : operators) {
    const bool is_named = name.empty()
                              ? other.As<OperatorDefinition>().*partner == NameInKey(op.all.name)
                              : NameInKey(all.name) == name;
    if (is_named && DeclaredSignature(other) == types &&
        (found == 0 || all.schema_id == op.all.schema_id))
      found = other.oid;
  }
  if (found != 0 || name.empty() || types.size() != 2) return found;
  const SystemOperator* const builtin = FindSystemOperator(name, types[0], types[1]);
  return builtin == nullptr ? 0 : builtin->oid;
}

bool HasUnaccent(const VirtualContext& context) {
  return context.snapshot.comments.contains(
      MarkOf(*FindExtension("unaccent"), context.database_id));
}

void FillSearchConfig(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](uint32_t oid, std::string_view name, DescriptorId schema,
                        DescriptorId owner) {
    row.Int("oid", oid)
        .Text("cfgname", name)
        .Int("cfgnamespace", schema)
        .Int("cfgowner", owner)
        .Int("cfgparser", kSearchParser)
        .Emit();
  };
  for (const SearchConfig& config : SearchConfigs())
    emit(config.oid, config.name, kPgCatalogId, kRootRoleId);
  for (const auto& [all, one] : DefinitionsIn(context, DefinitionClass::kSearchConfiguration)) {
    emit(one.oid, NameInKey(all.name), all.schema_id, one.owner);
  }
}

void FillSearchMap(const VirtualContext& context, RowMaker& row) {
  std::map<std::pair<uint32_t, WordKind>, int> counts;
  const auto emit = [&](uint32_t config, WordKind kind, uint32_t dictionary) {
    row.Int("mapcfg", config)
        .Int("maptokentype", static_cast<int>(kind))
        .Int("mapseqno", ++counts[{config, kind}])
        .Int("mapdict", dictionary)
        .Emit();
  };
  for (const SearchConfig& config : SearchConfigs()) {
    const SearchRules& rules = *BuiltinSearchRules(config.oid);
    for (uint8_t kind = 1; kind <= kWordKinds; ++kind) {
      for (const uint32_t place : rules.mappings[kind])
        emit(config.oid, WordKind{kind}, rules.dictionaries[place].oid);
    }
  }
  for (const auto& [all, one] : DefinitionsIn(context, DefinitionClass::kSearchConfiguration)) {
    for (const auto& [token_type, dictionary] : one.As<SearchConfigurationDefinition>().mappings)
      emit(one.oid, token_type, dictionary);
  }
}

void FillSearchDictionary(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](const DictionaryRules& rules, std::string_view name, DescriptorId schema,
                        DescriptorId owner, const std::string& options) {
    if (!options.empty()) row.Text("dictinitoption", options);
    row.Int("oid", rules.oid)
        .Text("dictname", name)
        .Int("dictnamespace", schema)
        .Int("dictowner", owner)
        .Int("dicttemplate", static_cast<int64_t>(rules.method))
        .Emit();
  };
  for (const SearchConfig& config : SearchConfigs()) {
    const DictionaryRules rules = *BuiltinDictionary(config.dictionary);
    emit(rules, config.dictionary_name(), kPgCatalogId, kRootRoleId,
         rules.language.empty() ? "" : "language = '" + rules.language + "'");
  }
  if (HasUnaccent(context)) {
    emit(*BuiltinDictionary(kUnaccentDictionary), "unaccent",
         SchemaOfExtension(context, "unaccent"), kRootRoleId, "rules = 'unaccent'");
  }
  for (const auto& [all, one] : DefinitionsIn(context, DefinitionClass::kSearchDictionary)) {
    const auto& dictionary = one.As<SearchDictionaryDefinition>();
    std::string options;
    for (const auto& [name, value] : dictionary.options) {
      options.append(options.empty() ? "" : ", ")
          .append(name)
          .append(" = '")
          .append(value)
          .append("'");
    }
    emit(RulesOfDictionary(one.oid, dictionary).value(), NameInKey(all.name), all.schema_id,
         one.owner, options);
  }
}

void FillSearchTemplate(const VirtualContext& context, RowMaker& row) {
  for (const auto& [name, method] : kSearchTemplates) {
    const bool of_extension = name == "unaccent" && HasUnaccent(context);
    row.Int("oid", static_cast<int64_t>(method))
        .Text("tmplname", name)
        .Int("tmplnamespace", of_extension ? SchemaOfExtension(context, "unaccent") : kPgCatalogId)
        .Emit();
  }
}

void FillSearchParser(const VirtualContext&, RowMaker& row) {
  row.Int("oid", kSearchParser).Text("prsname", "default").Int("prsnamespace", kPgCatalogId).Emit();
}

constexpr NamedFiller kSearchFillers[] = {
    {"pg_catalog", "pg_ts_config", FillSearchConfig},
    {"pg_catalog", "pg_ts_config_map", FillSearchMap},
    {"pg_catalog", "pg_ts_dict", FillSearchDictionary},
    {"pg_catalog", "pg_ts_template", FillSearchTemplate},
    {"pg_catalog", "pg_ts_parser", FillSearchParser},
};

}  // namespace

std::span<const NamedFiller> SearchFillers() {
  return kSearchFillers;
}

void FillOwnOperators(const VirtualContext& context, RowMaker& row) {
  const std::vector<ListedDefinition> operators =
      DefinitionsIn(context, DefinitionClass::kOperator);
  for (const ListedDefinition& op : operators) {
    const auto& details = op.one.As<OperatorDefinition>();
    const std::vector<TypeId> types = DeclaredSignature(op.one);
    row.Int("oid", op.one.oid)
        .Text("oprname", NameInKey(op.all.name))
        .Int("oprnamespace", op.all.schema_id)
        .Int("oprowner", op.one.owner)
        .Char("oprkind", types.size() == 1 ? 'l' : 'b')
        .Bool("oprcanmerge", details.merges)
        .Bool("oprcanhash", details.hashes)
        .Int("oprleft", types.size() == 1 ? 0 : static_cast<int64_t>(types[0]))
        .Int("oprright", static_cast<int64_t>(types.back()))
        .Int("oprresult",
             static_cast<int64_t>(DeclaredTypeId(details.result.type, details.result.declared)))
        .Int("oprcom", PartnerOf(op, &OperatorDefinition::commutator, operators))
        .Int("oprnegate", PartnerOf(op, &OperatorDefinition::negator, operators))
        .Int("oprcode", OidOfStoredFunction(details.function, types))
        .Int("oprrest", EstimatorNamed(details.restrict_estimator))
        .Int("oprjoin", EstimatorNamed(details.join_estimator))
        .Emit();
  }
}

void FillOwnCasts(const VirtualContext& context, RowMaker& row) {
  for (const auto& [all, cast] : DefinitionsIn(context, DefinitionClass::kCast)) {
    const auto& details = cast.As<CastDefinition>();
    const std::vector<TypeId> types = DeclaredSignature(cast);
    row.Int("oid", cast.oid)
        .Int("castsource", static_cast<int64_t>(types[0]))
        .Int("casttarget", static_cast<int64_t>(types[1]))
        .Int("castfunc", OidOfStoredFunction(details.function, std::span(types).first(1)))
        .Char("castcontext", LetterOfCastContext(details.context))
        .Char("castmethod", static_cast<char>(details.method))
        .Emit();
  }
}

uint32_t OidOfStoredFunction(const StoredSql& name, std::span<const TypeId> arguments) {
  if (const auto own = name.Find(Reference::Kind::kRoutine)) return own->part;
  const std::string bare = name.bytes().substr(name.bytes().find('.') + 1);
  for (const FunctionDef* const function : FindFunctions(bare)) {
    if (std::ranges::equal(function->params, arguments)) return function->oid;
  }
  const SqlResult<ResolvedCall> call = ResolveFunction(bare, arguments);
  return call.has_value() ? call->function->oid : 0;
}

}  // namespace steno::sql
