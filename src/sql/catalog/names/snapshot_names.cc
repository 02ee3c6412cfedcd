#include "sql/catalog/names/snapshot_names.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "sql/catalog/access/builtin_objects.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/signature_text.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

// Unlike the grammar, regtype accepts a keyword without quotes as a name.
ast::TypeName ReadTypeName(std::string_view text) {
  SqlResult<ast::TypeName> parsed = ParseTypeName(text);
  if (parsed.has_value()) return *std::move(parsed);
  ast::TypeName name;
  for (; text.ends_with("[]"); text.remove_suffix(2)) name.array_bounds.push_back(-1);
  name.names = SplitRelationName(text);
  return name;
}

// REQUIRES: `found` exists, and is of the kind kType.
uint32_t OidOfFoundType(const SchemaEntry& found, bool array) {
  array = array || found.is_array;
  if (!found.object.has_value()) {
    const TypeId type{found.entry.id};
    return static_cast<uint32_t>(array && !IsTrueArray(type) ? ArrayOf(type) : type);
  }
  const TypePtr own = AsType(*found.object);
  if (own == nullptr) return RowTypeOid(found.entry.id) + (array ? 1 : 0);
  return array ? own->array_id() : static_cast<uint32_t>(own->type_id());
}

// Returns the OID, or 0.
uint32_t OverloadWith(const RoutineDescriptor& all, const SnapshotNames::Inputs& inputs) {
  uint32_t found = 0;
  for (const Routine& routine : all.routines) {
    if (!inputs.has_value()) return routine.oid;
    // Procedures can differ in OUT parameters alone. As in DDL, one without them comes first.
    const bool is_closer = found == 0 || routine.parameters.size() == inputs->size();
    if (is_closer && DeclaredInputs(routine) == *inputs) found = routine.oid;
  }
  return found;
}

// PostgreSQL declares a variadic parameter as an array.
bool HasInputs(const FunctionDef& function, std::vector<TypeId> inputs) {
  if (function.params == inputs) return true;
  if (!function.variadic || inputs.empty()) return false;
  inputs.back() = ElementOf(inputs.back());
  return function.params == inputs;
}

// Returns the types that the routine wants for `count` arguments; nullopt if it cannot.
std::optional<std::vector<TypeId>> TypesWantedBy(const Routine& routine, size_t count) {
  std::vector<TypeId> types;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (parameter.mode == 'o' || parameter.mode == 't') continue;
    const TypeId type = parameter.type.id;
    if (types.size() == count) {
      if (parameter.default_expr.empty()) return std::nullopt;
    } else if (parameter.mode == 'v') {
      types.resize(count, IsPolymorphic(type) ? TypeId::kAny : ElementOf(type));
    } else {
      types.push_back(type);
    }
  }
  return types.size() == count ? std::optional(types) : std::nullopt;
}

// The same for all functions or operators of one name in one schema.
std::vector<std::vector<TypeId>> OverloadsFor(const Relation& all, size_t count) {
  std::vector<std::vector<TypeId>> overloads;
  if (const RoutinePtr routines = AsRoutine(all)) {
    for (const Routine& routine : routines->routines) {
      if (auto types = TypesWantedBy(routine, count)) overloads.push_back(*std::move(types));
    }
    return overloads;
  }
  for (const CatalogDefinition& one : AsDefinition(all)->definitions)
    overloads.push_back(BaseTypes(one.As<OperatorDefinition>().operands));
  return overloads;
}

// Calls `visit` with each aggregate, window function and function that is only in the catalog.
template <typename Visit>
void ForEachOtherBuiltin(Visit visit) {
  for (const AggregateDef* const aggregate : AllAggregates()) visit(*aggregate);
  for (const WindowFunctionDef& window : AllWindowFunctions()) visit(window);
  for (const SystemFunction& function : SystemFunctions()) visit(function);
}

// Counts the signatures that a name reaches, as PostgreSQL declares them.
SqlResult<size_t> CountOverloads(const Resolver& resolver, const SnapshotNames::Name& name) {
  const std::string_view schema = SchemaInName(name);
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> stored,
                   resolver.Candidates(NameKind::kRoutine, schema, RoutineKey(name.back())));
  std::set<std::vector<TypeId>> signatures;
  for (const SchemaEntry& all : stored) {
    for (const Routine& routine : AsRoutine(*all.object)->routines)
      signatures.insert(DeclaredInputs(routine));
  }
  // PostgreSQL has defaults in place of the overloads of these too.
  const bool is_one =
      name.back().ends_with("_strip_nulls") || name.back().starts_with("pg_logical_slot_");
  for (const BuiltinFunction& one : AllBuiltinFunctions()) {
    if (one.name != name.back() || one.is_short_form) continue;
    bool is_reached = one.schema == (schema.empty() ? "pg_catalog" : schema);
    if (!one.extension.empty()) {
      ASSIGN_OR_RETURN(const auto rank, resolver.ExtensionRank(schema, one.extension));
      const bool is_alone =
          stored.empty() &&
          std::ranges::all_of(FindFunctions(one.name), [](const FunctionDef* other) {
            return !ExtensionOfFunction(*other).empty();
          });
      is_reached = rank.has_value() || (is_alone && (is_reached || schema == "public"));
    }
    if (!is_reached) continue;
    signatures.insert(one.params);
    if (is_one) break;
  }
  return signatures.size();
}

}  // namespace

// A snapshot is complete, so only a qualified name in a closed schema makes the resolver fail.
class SnapshotNames::Source final : public NameSource {
 public:
  explicit Source(const SnapshotNames* names)
      : names_(*names), path_(names->session_.search_path(), /*has_temporary=*/true) {}

  Resolver resolver() { return Resolver(this); }

  const SearchPath& path() const override { return path_; }
  SqlResult<SchemaEntry> Look(std::string_view schema, std::string_view key) override {
    using enum SchemaEntry::State;
    const SnapshotIndex& index = names_.index_;
    const auto place = index.schemas.find(schema);
    if (place == index.schemas.end()) return SchemaEntry{.state = kNoSchema};
    const DescriptorId id = place->second;
    const auto found = index.names.find({id, std::string(key)});
    if (found == index.names.end() && !key.empty()) return SchemaEntry();
    const bool is_open = IsTemporary(id) || names_.snapshot_.roles->MayUse(
                                                names_.session_.user_id(), id, privilege::kUsage);
    if (!is_open) return SchemaEntry{.state = kClosed};
    return key.empty() ? SchemaEntry() : found->second;
  }
  SqlResult<std::string> ExtensionSchema(std::string_view extension) override {
    return SchemaOfCreatedExtension(names_.snapshot_, names_.session_.database_id(), extension);
  }

 private:
  const SnapshotNames& names_;
  const SearchPath path_;
};

SqlResult<SchemaEntry> SnapshotNames::Find(NameKind kind, std::string_view schema,
                                           std::string_view key) const {
  return Source(this).resolver().Find(kind, schema, key);
}

SqlResult<std::vector<SchemaEntry>> SnapshotNames::Candidates(std::string_view schema,
                                                              std::string_view key) const {
  return Source(this).resolver().Candidates(NameKind::kRoutine, schema, key);
}

std::optional<size_t> SnapshotNames::CatalogRank(std::string_view schema) const {
  return Source(this).resolver().CatalogRank(schema);
}

bool SnapshotNames::IsVisible(NameKind kind, std::string_view schema, std::string_view key) const {
  return *Source(this).resolver().IsVisible(kind, schema, key);
}

std::string SnapshotNames::Show(NameKind kind, std::string_view schema,
                                std::string_view key) const {
  return *Source(this).resolver().Show(kind, schema, key);
}

std::vector<std::string> SnapshotNames::UsableSchemas(bool with_implicit) const {
  return *Source(this).resolver().UsableSchemas(with_implicit);
}

std::string SnapshotNames::Viewpoint() const {
  Source source(this);
  const std::vector<std::string> usable = *source.resolver().UsableSchemas(true);
  std::string text;
  // The members of an extension are also visible in a schema that the role may not use.
  for (const std::string& schema : source.path().as_listed()) text += " " + QuoteIdentifier(schema);
  for (const std::string& schema : usable) text += "," + QuoteIdentifier(schema);
  return text;
}

ExtensionPlace SnapshotNames::PlaceOfExtension(std::string_view extension) const {
  Source source(this);
  const DescriptorId database = session_.database_id();
  ExtensionPlace place;
  place.schema = SchemaOfExtension(snapshot_, database, extension).name;
  place.visible = source.path().Has(place.schema);
  place.created = !SchemaOfCreatedExtension(snapshot_, database, extension).empty();
  for (const TypeId type : kExtensionTypes) {
    if (ExtensionOfType(type) != extension) continue;
    const auto is_hidden_in = [&](std::string_view schema) {
      const auto found = source.resolver().Find(NameKind::kType, schema, GetType(type).name);
      return !found.has_value() || found->object.has_value();
    };
    if (is_hidden_in("")) place.visible = false;
    if (!place.created && is_hidden_in(place.schema))
      return {.schema = "pg_catalog", .visible = false, .created = false};
  }
  return place;
}

bool SnapshotNames::IsHidden(const BuiltInCall& call) const {
  const std::vector<SchemaEntry> reached =
      *Candidates("", call.is_operator ? DefinitionKey(DefinitionClass::kOperator, call.name)
                                       : RoutineKey(call.name));
  if (reached.empty()) return false;
  const std::optional<size_t> rank =
      call.extension.empty() ? CatalogRank("")
                             : *Source(this).resolver().ExtensionRank("", call.extension);
  const auto may_take = [](TypeId given, TypeId wanted) {
    return wanted == TypeId::kAny || CanCoerce(given, wanted, CastContext::kImplicit);
  };
  for (const SchemaEntry& all : reached) {
    for (const std::vector<TypeId>& types : OverloadsFor(*all.object, call.arguments.size())) {
      // Only the same signature in an earlier schema wins against an exact match.
      const bool hides = call.is_exact
                             ? types == call.arguments && all.rank < rank.value_or(SIZE_MAX)
                             : std::ranges::equal(call.arguments, types, may_take);
      if (hides) return true;
    }
  }
  return false;
}

SqlResult<uint32_t> SnapshotNames::RelationOid(std::string_view text) const {
  const Name name = SplitRelationName(text);
  ASSIGN_OR_RETURN(const SchemaEntry found,
                   Find(NameKind::kRelation, SchemaInName(name), name.back()));
  if (!found.exists()) return errors::UndefinedTable(absl::StrJoin(name, "."));
  return found.object.has_value() ? found.entry.id : found.entry.index_oid;
}

SqlResult<uint32_t> SnapshotNames::TypeOid(std::string_view text) const {
  const ast::TypeName type = ReadTypeName(text);
  const bool array = !type.array_bounds.empty();
  ASSIGN_OR_RETURN(const SchemaEntry found,
                   Find(NameKind::kType, SchemaInName(type.names), type.names.back()));
  if (const uint32_t oid = found.exists() ? OidOfFoundType(found, array) : 0; oid != 0) return oid;
  return UnknownType(absl::StrJoin(type.names, ".") + (array ? "[]" : ""));
}

bool HasDefaultsInPostgres(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "is_normalized", "json_populate_record", "json_populate_recordset", "jsonb_insert",
      "jsonb_set",     "jsonb_set_lax",        "make_interval",           "normalize",
      "parse_ident",   "pg_terminate_backend"};
  return name.starts_with("jsonb_path_") || name == "pg_stat_statements_reset" ||
         std::ranges::count(kNames, name) > 0;
}

std::vector<TypeId> DeclaredInputs(const Routine& routine) {
  std::vector<TypeId> types;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (parameter.mode == 'o' || parameter.mode == 't') continue;
    types.push_back(DeclaredTypeId(parameter.type, parameter.row_of));
  }
  return types;
}

std::optional<size_t> SnapshotNames::RankOfBuiltIn(const Name& name,
                                                   const std::vector<TypeId>& inputs) const {
  if (name.size() > 1 || HasDefaultsInPostgres(name[0])) return std::nullopt;
  for (const FunctionDef* const function : FindFunctions(name[0])) {
    if (function->variadic || function->params != inputs) continue;
    const std::string_view extension = ExtensionOfFunction(*function);
    if (extension.empty()) return CatalogRank("");
    return *Source(this).resolver().ExtensionRank("", extension);
  }
  const auto matches = [&](const auto& one) { return one.name == name[0] && one.params == inputs; };
  const bool exists =
      std::ranges::any_of(AllWindowFunctions(), matches) ||
      std::ranges::count(FindAggregates(name[0]), inputs, &AggregateDef::params) > 0;
  return exists ? CatalogRank("") : std::nullopt;
}

SqlResult<uint32_t> SnapshotNames::FindRoutine(const Name& name, const Inputs& inputs) const {
  const std::string_view schema = SchemaInName(name);
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> all, Candidates(schema, RoutineKey(name.back())));
  const RoutinePtr of_system = BuiltinRoutine(schema, name.back());
  const uint32_t built_in = of_system == nullptr ? 0 : OverloadWith(*of_system, inputs);
  for (const SchemaEntry& one : all) {
    const uint32_t oid = OverloadWith(*AsRoutine(*one.object), inputs);
    if (oid == 0) continue;
    if (!inputs.has_value()) return oid;
    const std::optional<size_t> rival =
        built_in != 0 ? CatalogRank(schema) : RankOfBuiltIn(name, *inputs);
    return rival.has_value() && *rival < one.rank ? built_in : oid;
  }
  return built_in;
}

uint32_t SnapshotNames::FindBuiltinRoutine(const Name& name, const Inputs& inputs) const {
  const std::string schema(SchemaInName(name));
  const bool in_catalog = schema.empty() || schema == "pg_catalog";
  // The functions of steno, cron and information_schema are registered with their schema.
  const std::string qualified = schema + "." + name.back();
  const std::string key = FindFunctions(qualified).empty() ? name.back() : qualified;
  const auto is_in_schema = [&](const FunctionDef& function) {
    if (in_catalog || key == qualified) return true;
    // pgcrypto has a gen_random_uuid of its own.
    const std::string_view extension =
        key == "gen_random_uuid" ? "pgcrypto" : ExtensionOfFunction(function);
    return !extension.empty() &&
           (schema == "public" || schema == PlaceOfExtension(extension).schema);
  };
  for (const FunctionDef* const function : FindFunctions(key)) {
    if (is_in_schema(*function) && (!inputs.has_value() || HasInputs(*function, *inputs)))
      return function->oid;
  }
  uint32_t oid = 0;
  ForEachOtherBuiltin([&](const auto& one) {
    const bool matches = one.name == key && (!inputs.has_value() || one.params == *inputs);
    if (oid == 0 && in_catalog && matches) oid = one.oid;
  });
  if (oid != 0 || !inputs.has_value()) return oid;
  // One overload here can stand for several of PostgreSQL's, through defaults or wider types.
  const SqlResult<ResolvedCall> call = ResolveFunction(key, *inputs);
  return call.has_value() && is_in_schema(*call->function) ? call->function->oid : 0;
}

SqlResult<uint32_t> SnapshotNames::RoutineOid(std::string_view text) const {
  const SignatureText signature = SplitSignature(text);
  Inputs inputs;
  if (signature.types.has_value()) {
    inputs.emplace();
    for (const std::string_view type : *signature.types) {
      ASSIGN_OR_RETURN(const uint32_t oid, TypeOid(type));
      inputs->push_back(TypeId{oid});
    }
  } else {
    ASSIGN_OR_RETURN(const size_t count, CountOverloads(Source(this).resolver(), signature.name));
    if (count > 1) {
      return errors::Make(sqlstate::kAmbiguousFunction,
                          "more than one function named \"" + std::string(text) + "\"");
    }
  }
  ASSIGN_OR_RETURN(const uint32_t described, FindRoutine(signature.name, inputs));
  if (described != 0) return described;
  if (const uint32_t oid = FindBuiltinRoutine(signature.name, inputs); oid != 0) return oid;
  return errors::Make(sqlstate::kUndefinedFunction,
                      "function \"" + std::string(text) + "\" does not exist");
}

std::optional<std::string> BuiltinRoutineName(uint32_t oid, bool signature, const RegNames& names) {
  if (const FunctionDef* const function = FunctionWithOid(oid))
    return ShownName(*function, names, signature);
  std::optional<std::string> name;
  if (oid >= kFirstUserId) return name;
  ForEachOtherBuiltin([&](const auto& one) {
    if (one.oid != oid || name.has_value()) return;
    const auto print = [](std::string* out, TypeId type) { *out += FormatType(type); };
    name = std::string(one.name);
    if (signature) *name += "(" + absl::StrJoin(one.params, ",", print) + ")";
  });
  return name;
}

}  // namespace steno::sql
