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
  const RoutineDescriptor& all;
  const Routine& one;
};

std::vector<ListedDefinition> DefinitionsIn(const VirtualContext& context, RoutineClass of) {
  std::vector<ListedDefinition> found;
  for (const RoutinePtr& all : context.snapshot.routines) {
    if (all->database_id != context.database_id || RoutineClassOf(*all) != of) continue;
    for (const Routine& one : all->routines) found.push_back({*all, one});
  }
  return found;
}

uint32_t ImplementationOf(const Routine& definition, std::span<const TypeId> arguments) {
  return OidOfStoredFunction(StoredSql::Name(AttributeOf(definition, "function")), arguments);
}

uint32_t EstimatorOf(const Routine& op, std::string_view attribute) {
  const SystemFunction* const function =
      FindSystemFunction(std::string_view(AttributeOf(op, attribute)));
  return function == nullptr ? 0 : function->oid;
}

// The commutator or negator. It is enough that one of the two names the other.
uint32_t PartnerOf(const ListedDefinition& op, std::string_view attribute,
                   const std::vector<ListedDefinition>& operators) {
  std::vector<TypeId> types = DeclaredTypes(op.one);
  if (attribute == "commutator") std::ranges::reverse(types);
  const std::string name = AttributeOf(op.one, attribute);
  uint32_t found = 0;
  for (const auto& [all, other] : operators) {
    const bool is_named = name.empty() ? AttributeOf(other, attribute) == RoutineName(op.all)
                                       : RoutineName(all) == name;
    if (is_named && DeclaredTypes(other) == types &&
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
  for (const auto& [all, one] : DefinitionsIn(context, RoutineClass::kSearchConfiguration)) {
    emit(one.oid, RoutineName(all), all.schema_id, one.owner);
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
  for (const auto& [all, one] : DefinitionsIn(context, RoutineClass::kSearchConfiguration)) {
    for (const auto& [token_type, dictionary] : one.settings)
      emit(one.oid, *WordKindNamed(token_type), DictionaryIn(dictionary));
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
  for (const auto& [all, one] : DefinitionsIn(context, RoutineClass::kSearchDictionary)) {
    std::string options;
    for (const auto& [name, value] : one.settings) {
      if (name != "template")
        options.append(options.empty() ? "" : ", ")
            .append(name)
            .append(" = '")
            .append(value)
            .append("'");
    }
    emit(RulesOfDictionary(one).value(), RoutineName(all), all.schema_id, one.owner, options);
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
  const std::vector<ListedDefinition> operators = DefinitionsIn(context, RoutineClass::kOperator);
  for (const ListedDefinition& op : operators) {
    const std::vector<TypeId> types = DeclaredTypes(op.one);
    row.Int("oid", op.one.oid)
        .Text("oprname", RoutineName(op.all))
        .Int("oprnamespace", op.all.schema_id)
        .Int("oprowner", op.one.owner)
        .Char("oprkind", types.size() == 1 ? 'l' : 'b')
        .Bool("oprcanmerge", !AttributeOf(op.one, "merges").empty())
        .Bool("oprcanhash", !AttributeOf(op.one, "hashes").empty())
        .Int("oprleft", types.size() == 1 ? 0 : static_cast<int64_t>(types[0]))
        .Int("oprright", static_cast<int64_t>(types.back()))
        .Int("oprresult", static_cast<int64_t>(DeclaredType(op.one.result, op.one.result_row_of)))
        .Int("oprcom", PartnerOf(op, "commutator", operators))
        .Int("oprnegate", PartnerOf(op, "negator", operators))
        .Int("oprcode", ImplementationOf(op.one, types))
        .Int("oprrest", EstimatorOf(op.one, "restrict"))
        .Int("oprjoin", EstimatorOf(op.one, "join"))
        .Emit();
  }
}

void FillOwnCasts(const VirtualContext& context, RowMaker& row) {
  for (const auto& [all, cast] : DefinitionsIn(context, RoutineClass::kCast)) {
    const std::vector<TypeId> types = DeclaredTypes(cast);
    row.Int("oid", cast.oid)
        .Int("castsource", static_cast<int64_t>(types[0]))
        .Int("casttarget", static_cast<int64_t>(types[1]))
        .Int("castfunc", ImplementationOf(cast, std::span(types).first(1)))
        .Text("castcontext", AttributeOf(cast, "context"))
        .Text("castmethod", AttributeOf(cast, "method"))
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
