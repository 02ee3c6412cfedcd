#include "sql/catalog/describe/name_lookup.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/signature_text.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/name_formats.h"
#include "sql/catalog/search_path.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

// Empty if the name is not qualified.
std::string SchemaInName(const NameLookup::Name& name) {
  return name.size() > 1 ? name[name.size() - 2] : "";
}

// Unlike the grammar, regtype accepts a keyword without quotes as a name.
ast::TypeName ReadTypeName(std::string_view text) {
  SqlResult<ast::TypeName> parsed = ParseTypeName(text);
  if (parsed.has_value()) return *std::move(parsed);
  ast::TypeName name;
  for (; text.ends_with("[]"); text.remove_suffix(2)) name.array_bounds.push_back(-1);
  name.names = SplitRelationName(text);
  return name;
}

uint32_t OidOfBuiltinType(TypeId type, bool array) {
  return static_cast<uint32_t>(array && !IsTrueArray(type) ? ArrayOf(type) : type);
}

// PostgreSQL declares a variadic parameter as an array.
bool HasInputs(const FunctionDef& function, std::vector<TypeId> inputs) {
  if (function.params == inputs) return true;
  if (!function.variadic || inputs.empty()) return false;
  inputs.back() = ElementOf(inputs.back());
  return function.params == inputs;
}

// Whether calls find a built-in function with this signature before a user's, whoever owns that.
bool IsOriginalBuiltin(const std::string& name, const NameLookup::Inputs& inputs) {
  if (!inputs.has_value() || HasDefaultsInPostgres(name)) return false;
  return std::ranges::any_of(FindFunctions(name), [&inputs](const FunctionDef* function) {
    return function->params == *inputs && !function->variadic &&
           function->added_in == ClusterFormat::kFirst && ExtensionOfFunction(*function).empty();
  });
}

// Calls `visit` with each aggregate, window function and function that is only in the catalog.
template <typename Visit>
void ForEachOtherBuiltin(Visit visit) {
  for (const AggregateDef* const aggregate : AllAggregates()) visit(*aggregate);
  for (const WindowFunctionDef& window : AllWindowFunctions()) visit(window);
  for (const SystemFunction& function : SystemFunctions()) visit(function);
}

}  // namespace

std::vector<std::string> NameLookup::SchemasFor(const Name& name) const {
  if (name.size() > 1) return {SchemaInName(name)};
  // The session asks its catalog which schemas exist, so this cannot run in the constructor.
  if (search_path_.has_value() && path_role_ == session_.user_id()) return *search_path_;
  path_role_ = session_.user_id();
  search_path_ = session_.search_path();
  // Statements skip the schemas that the role may not use, so these must hide nothing.
  std::ranges::stable_partition(*search_path_, [this](const std::string& schema) {
    return std::ranges::none_of(snapshot_.schemas, [&](const SchemaDescriptor& one) {
      return one.name == schema && one.database_id == session_.database_id() &&
             !snapshot_.roles->MayUse(path_role_, one.id, privilege::kUsage);
    });
  });
  return *search_path_;
}

std::vector<uint32_t> NameLookup::RelationsNamed(const Name& name) const {
  std::vector<std::string> schemas = SchemasFor(name);
  if (name.size() == 1) {
    schemas.insert(schemas.begin(), "pg_catalog");
    if (std::ranges::count(schemas, kTemporarySchema) == 0)
      schemas.insert(schemas.begin(), kTemporarySchema);
  }
  std::vector<uint32_t> oids;
  for (const std::string& schema : schemas) {
    const auto it = index_.oids.find({schema, name.back()});
    if (it != index_.oids.end()) oids.push_back(it->second);
  }
  return oids;
}

uint32_t NameLookup::FindRelation(const Name& name) const {
  const std::vector<uint32_t> oids = RelationsNamed(name);
  return oids.empty() ? 0 : oids[0];
}

SqlResult<uint32_t> NameLookup::RelationOid(std::string_view text) const {
  const Name name = SplitRelationName(text);
  if (const uint32_t oid = FindRelation(name); oid != 0) return oid;
  return errors::UndefinedTable(absl::StrJoin(name, "."));
}

uint32_t NameLookup::FindOwnType(const Name& name, bool array) const {
  for (const std::string& schema : SchemasFor(name)) {
    for (const auto& [oid, own] : index_.types) {
      if (own.type->name != name.back() || own.schema != schema) continue;
      return array ? own.type->array_id() : static_cast<uint32_t>(own.type->type_id());
    }
  }
  return 0;
}

uint32_t NameLookup::FindRowType(const Name& name, bool array) const {
  for (const uint32_t relation : RelationsNamed(name)) {
    const auto stored = index_.by_id.find(relation);
    const bool is_sequence = stored != index_.by_id.end() && AsSequence(stored->second) != nullptr;
    if (!is_sequence && !index_.indexes.contains(relation))
      return RowTypeOid(relation) + (array ? 1 : 0);
  }
  return 0;
}

uint32_t NameLookup::FindType(const Name& name, bool array) const {
  const auto find_user_type = [&] {
    Name element = name;
    const bool names_array = element.back().starts_with('_');
    if (names_array) element.back().erase(0, 1);
    uint32_t oid = FindOwnType(name, array);
    if (oid == 0 && names_array) oid = FindOwnType(element, /*array=*/true);
    if (oid == 0) oid = FindRowType(name, array);
    return oid == 0 && names_array ? FindRowType(element, /*array=*/true) : oid;
  };
  // The parser turns the keyword CHAR into bpchar, so this is the type of one byte.
  const std::optional<TypeId> builtin =
      TypeByName(name.back() == "char" ? "\"char\"" : name.back());
  if (!builtin.has_value()) return find_user_type();
  if (SchemaInName(name) == "pg_catalog") return OidOfBuiltinType(*builtin, array);
  if (name.size() > 1) {
    if (const uint32_t own = find_user_type(); own != 0) return own;
    return ExtensionTypeOid(name, names_) == 0 ? 0 : OidOfBuiltinType(*builtin, array);
  }
  const uint32_t own = IsAddedType(*builtin) ? find_user_type() : 0;
  const bool is_hidden =
      own != 0 && TypeHidesBuiltIn(snapshot_, TypeId{own}, session_, FormatThatAdded(*builtin));
  return is_hidden ? own : OidOfBuiltinType(*builtin, array);
}

SqlResult<uint32_t> NameLookup::TypeOid(std::string_view text) const {
  const ast::TypeName type = ReadTypeName(text);
  const bool array = !type.array_bounds.empty();
  if (const uint32_t oid = FindType(type.names, array); oid != 0) return oid;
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
    types.push_back(DeclaredType(parameter.type, parameter.row_of));
  }
  return types;
}

uint32_t NameLookup::FindRoutine(const Name& name, const Inputs& inputs) const {
  const bool is_built_in = name.size() == 1 && IsOriginalBuiltin(name[0], inputs);
  std::vector<RoutinePtr> candidates;
  for (const std::string& schema :
       SchemasToSearch(SchemaInName(name), SchemasFor(name), NameKind::kRoutine)) {
    if (is_built_in && !PrecedesBuiltIns(schema, snapshot_, session_)) continue;
    for (const RoutinePtr& all : snapshot_.routines) {
      if (all->database_id == session_.database_id() && RoutineName(*all) == name.back() &&
          SchemaName(snapshot_, all->schema_id) == schema)
        candidates.push_back(all);
    }
  }
  if (RoutinePtr all = BuiltinRoutine(SchemaInName(name), name.back()))
    candidates.push_back(std::move(all));
  for (const RoutinePtr& all : candidates) {
    const Routine* found = nullptr;
    for (const Routine& routine : all->routines) {
      if (!inputs.has_value()) return routine.oid;
      // Procedures can differ in OUT parameters alone. As in DDL, one without them comes first.
      const bool is_closer = found == nullptr || routine.parameters.size() == inputs->size();
      if (is_closer && DeclaredInputs(routine) == *inputs) found = &routine;
    }
    if (found != nullptr) return found->oid;
  }
  return 0;
}

uint32_t NameLookup::FindBuiltinRoutine(const Name& name, const Inputs& inputs) const {
  const std::string schema = SchemaInName(name);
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
           (schema == "public" || schema == names_.PlaceOfExtension(extension).schema);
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

SqlResult<uint32_t> NameLookup::RoutineOid(std::string_view text) const {
  const SignatureText signature = SplitSignature(text);
  Inputs inputs;
  if (signature.types.has_value()) {
    inputs.emplace();
    for (const std::string_view type : *signature.types) {
      ASSIGN_OR_RETURN(const uint32_t oid, TypeOid(type));
      inputs->push_back(TypeId{oid});
    }
  }
  if (const uint32_t oid = FindRoutine(signature.name, inputs); oid != 0) return oid;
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
