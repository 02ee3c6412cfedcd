// Functions that describe partitions, views, indexes and collations: RelationFacts.
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "sql/expr/collate.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/listed_rows.h"
#include "sql/expr/relation_facts.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;

// Calls the kernel with the facts; defaults and arguments of EXECUTE are computed without them.
template <auto kKernel>
auto WithFacts(CallFrame& f) {
  const SystemCatalog* const catalog = f.context.catalog;
  using Result = decltype(kKernel(f, *catalog->relation_facts()));
  if (catalog != nullptr && catalog->relation_facts() != nullptr) {
    return kKernel(f, *catalog->relation_facts());
  }
  f.Fail(errors::FeatureNotSupported("functions of the system catalog are not supported here"));
  return Result();
}

uint32_t FirstOid(const CallFrame& f) {
  return static_cast<uint32_t>(f.arg(0).as_int());
}

Datum DefinitionOrNull(const std::optional<std::string>& text) {
  if (!text.has_value()) return Datum::Null();
  return Datum::String(*text);
}
Datum PartitionKeyDefinition(CallFrame& f, const RelationFacts& facts) {
  return DefinitionOrNull(facts.PartitionKey(FirstOid(f)));
}
Datum PartitionConstraintDefinition(CallFrame& f, const RelationFacts& facts) {
  return DefinitionOrNull(facts.PartitionCondition(FirstOid(f), *f.context.settings));
}

// The relation itself first.
std::vector<Row> AncestorRows(uint32_t oid, const RelationFacts& facts) {
  std::vector<Row> rows;
  for (auto place = facts.PlaceInTree(oid); place.has_value(); place = facts.PlaceInTree(oid)) {
    rows.push_back({Datum::Int(std::exchange(oid, place->parent))});
  }
  return rows;
}
std::unique_ptr<SetGenerator> PartitionAncestors(CallFrame& f, const RelationFacts& facts) {
  return std::make_unique<ListedRows>(AncestorRows(FirstOid(f), facts));
}
Datum PartitionRoot(CallFrame& f, const RelationFacts& facts) {
  const std::vector<Row> rows = AncestorRows(FirstOid(f), facts);
  return rows.empty() ? Datum::Null() : rows.back()[0];
}
std::unique_ptr<SetGenerator> PartitionTreeRows(CallFrame& f, const RelationFacts& facts) {
  std::vector<Row> rows;
  std::vector<std::pair<uint32_t, int>> queue = {{FirstOid(f), 0}};
  for (size_t i = 0; i < queue.size(); ++i) {
    const auto [oid, level] = queue[i];
    const std::optional<RelationFacts::TreePlace> place = facts.PlaceInTree(oid);
    if (!place.has_value()) continue;
    rows.push_back({Datum::Int(oid), place->parent == 0 ? Datum::Null() : Datum::Int(place->parent),
                    Datum::Bool(place->is_leaf), Datum::Int(level)});
    for (const uint32_t child : place->children) queue.emplace_back(child, level + 1);
  }
  return std::make_unique<ListedRows>(std::move(rows));
}

Datum SatisfiesHashPartition(CallFrame& f, const RelationFacts& facts) {
  if (f.arg(0).is_null() || f.arg(1).is_null() || f.arg(2).is_null()) return Datum::Bool(false);
  const int64_t modulus = f.arg(1).as_int();
  const int64_t remainder = f.arg(2).as_int();
  if (remainder < 0 || remainder >= modulus) {
    return f.Fail(errors::InvalidParameterValue(
        "remainder for hash partition must be at least zero and less than modulus"));
  }
  std::vector<Type> types;
  for (size_t i = 3; i < f.size; ++i) types.push_back(f.arg_type(i));
  SqlResult<uint64_t> hash = facts.HashOfKey(FirstOid(f), types, {f.args + 3, f.args + f.size});
  if (!hash.has_value()) return f.Fail(std::move(hash).error());
  return Datum::Bool(*hash % static_cast<uint64_t>(modulus) == static_cast<uint64_t>(remainder));
}

Datum RelationIsUpdatable(CallFrame& f, const RelationFacts& facts) {
  return Datum::Int(facts.UpdatableEvents(FirstOid(f), f.arg(1).as_bool()));
}
Datum IndexHasProperty(CallFrame& f, const RelationFacts& facts) {
  const auto column = static_cast<int>(f.size == 3 ? f.arg(1).as_int() : 0);
  if (f.size == 3 && column <= 0) return Datum::Null();
  const std::string property = absl::AsciiStrToLower(std::string(f.arg(f.size - 1).as_string()));
  const std::optional<bool> has = facts.IndexProperty(FirstOid(f), column, property);
  return has.has_value() ? Datum::Bool(*has) : Datum::Null();
}
Datum MyTemporarySchema(CallFrame&, const RelationFacts& facts) {
  return Datum::Int(facts.TemporarySchema());
}
// The catalog does not show the temporary schemas of other sessions.
Datum IsOtherTemporarySchema(CallFrame&) {
  return Datum::Bool(false);
}

Datum ColumnIsUpdatable(CallFrame& f, const RelationFacts& facts) {
  return Datum::Bool(facts.IsColumnUpdatable(FirstOid(f), static_cast<int>(f.arg(1).as_int()),
                                             f.arg(2).as_bool()));
}
Datum MethodHasProperty(CallFrame& f, const RelationFacts& facts) {
  const std::optional<bool> has =
      facts.MethodProperty(FirstOid(f), absl::AsciiStrToLower(std::string(f.arg(1).as_string())));
  return has.has_value() ? Datum::Bool(*has) : Datum::Null();
}
Datum ArgumentDefault(CallFrame& f, const RelationFacts& facts) {
  return DefinitionOrNull(facts.ParameterDefault(FirstOid(f), f.arg(1).as_int()));
}

Datum CollationForValue(CallFrame& f, const RelationFacts& facts) {
  const TypeId type = f.arg_type(0).id;
  if (type == kUnknown || CollationOf(type) == kOpenCollation) return Datum::Null();
  const Expr* const written = FindCollate(*f.call->args[0]);
  const uint32_t oid =
      written != nullptr ? static_cast<uint32_t>(written->index) : facts.CollationOfType(type);
  if (oid == 0)
    return f.Fail(
        errors::DatatypeMismatch("collations are not supported by type " + FormatType(type)));
  const std::optional<std::string> name = f.context.catalog->NameOf(kRegCollation, oid);
  return name.has_value() ? Datum::String(*name) : Datum::Null();
}
Datum ActualCollationVersion(CallFrame& f, const RelationFacts& facts) {
  const std::optional<std::string> version = facts.VersionOfCollation(FirstOid(f));
  if (version.has_value()) return version->empty() ? Datum::Null() : Datum::String(*version);
  return f.Fail(
      errors::Make(sqlstate::kUndefinedObject,
                   "collation with OID " + std::to_string(FirstOid(f)) + " does not exist"));
}

Datum RowSecurityActive(CallFrame& f, const RelationFacts& facts) {
  const SystemCatalog& catalog = *f.context.catalog;
  const SqlResult<uint32_t> oid = f.call->function->params[0] == kOid
                                      ? FirstOid(f)
                                      : catalog.OidOf(kRegClass, f.arg(0).as_string());
  if (!oid.has_value()) return f.Fail(oid.error());
  return Datum::Bool(facts.HasRowSecurity(*oid, f.context.session->user_id()));
}

Datum ServerStartTime(CallFrame& f) {
  return Datum::Int(f.context.session->server_start_time());
}

}  // namespace

void AddRelationFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                         Kernel kernel) -> FunctionDef& {
    out->push_back(Fn(name, std::move(params), result, kernel, Volatility::kStable));
    out->back().needs_catalog = true;
    return out->back();
  };
  add("pg_get_partkeydef", {kOid}, kText, WithFacts<PartitionKeyDefinition>);
  add("pg_get_partition_constraintdef", {kOid}, kText, WithFacts<PartitionConstraintDefinition>);
  add("pg_partition_root", {kRegClass}, kRegClass, WithFacts<PartitionRoot>);
  FunctionDef& ancestors = add("pg_partition_ancestors", {kRegClass}, kRegClass, nullptr);
  ancestors.set_kernel = WithFacts<PartitionAncestors>;
  ancestors.set_columns = {"relid"};
  FunctionDef& tree = add("pg_partition_tree", {kRegClass}, kRecord, nullptr);
  tree.set_kernel = WithFacts<PartitionTreeRows>;
  tree.set_columns = {"relid", "parentrelid", "isleaf", "level"};
  tree.set_types = {kRegClass, kRegClass, kBool, kInt4};
  FunctionDef& satisfies = add("satisfies_hash_partition", {kOid, kInt4, kInt4, kAny}, kBool,
                               WithFacts<SatisfiesHashPartition>);
  satisfies.variadic = true;
  satisfies.strict = false;
  add("pg_relation_is_updatable", {kRegClass, kBool}, kInt4, WithFacts<RelationIsUpdatable>);
  add("pg_index_has_property", {kRegClass, kText}, kBool, WithFacts<IndexHasProperty>);
  add("pg_index_column_has_property", {kRegClass, kInt4, kText}, kBool,
      WithFacts<IndexHasProperty>);
  add("pg_my_temp_schema", {}, kOid, WithFacts<MyTemporarySchema>);
  add("pg_is_other_temp_schema", {kOid}, kBool, IsOtherTemporarySchema);
  add("pg_postmaster_start_time", {}, kTimestampTz, ServerStartTime);
  add("pg_conf_load_time", {}, kTimestampTz, ServerStartTime);
  const size_t first_added = out->size();
  add("pg_column_is_updatable", {kRegClass, kInt2, kBool}, kBool, WithFacts<ColumnIsUpdatable>);
  add("pg_indexam_has_property", {kOid, kText}, kBool, WithFacts<MethodHasProperty>);
  add("pg_get_function_arg_default", {kOid, kInt4}, kText, WithFacts<ArgumentDefault>);
  add("pg_collation_for", {kAny}, kText, WithFacts<CollationForValue>).strict = false;
  add("pg_collation_actual_version", {kOid}, kText, WithFacts<ActualCollationVersion>);
  add("row_security_active", {kOid}, kBool, WithFacts<RowSecurityActive>);
  add("row_security_active", {kText}, kBool, WithFacts<RowSecurityActive>);
  for (FunctionDef& def : std::span(*out).subspan(first_added))
    def.added_in = ClusterFormat::kBoundRoutines;
}

}  // namespace steno::sql
