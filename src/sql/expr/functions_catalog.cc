// Functions that look into the catalog: EvalContext::catalog.
#include <algorithm>
#include <string>
#include <vector>

#include "sql/expr/aggregate.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/errors.h"
#include "sql/types/id_ranges.h"
#include "sql/types/text/citext.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

class NoCatalog final : public SystemCatalog {
 public:
  std::optional<std::string> NameOf(TypeId, uint32_t) const override { return std::nullopt; }
  SqlResult<uint32_t> OidOf(TypeId, std::string_view) const override { return 0; }
  bool IsVisible(uint32_t) const override { return false; }
  std::optional<std::string> IndexDefinition(uint32_t, int, bool) const override {
    return std::nullopt;
  }
  std::optional<std::string> ConstraintDefinition(uint32_t, bool) const override {
    return std::nullopt;
  }
  bool IsTypeVisible(uint32_t) const override { return false; }
  std::optional<std::string> ViewDefinition(uint32_t, bool) const override { return std::nullopt; }
  std::optional<std::string> RoleName(uint32_t) const override { return std::nullopt; }
  std::optional<std::string> DatabaseName(uint32_t) const override { return std::nullopt; }
  std::optional<std::string> Comment(uint32_t, std::string_view, int) const override {
    return std::nullopt;
  }
  SqlResult<std::optional<std::string>> SerialSequence(std::string_view,
                                                       std::string_view) const override {
    return std::optional<std::string>();
  }
  std::vector<std::string> CurrentSchemas(bool) const override { return {}; }
};

// Defaults of columns and arguments of EXECUTE are computed where the catalog is not at hand.
const SystemCatalog& CatalogOf(const CallFrame& f) {
  static const NoCatalog nothing;
  if (f.context.catalog != nullptr) return *f.context.catalog;
  f.Fail(errors::FeatureNotSupported("functions of the system catalog are not supported here"));
  return nothing;
}
uint32_t Oid(const CallFrame& f, size_t i) {
  return static_cast<uint32_t>(f.arg(i).as_int());
}
Datum TextOrNull(const std::optional<std::string>& text) {
  return text.has_value() ? Datum::String(*text) : Datum::Null();
}

// A number in place of `pretty` is how long lines may be at least, which is not looked at.
Datum GetViewDefinition(CallFrame& f) {
  const bool pretty = f.size > 1 && (f.arg(1).kind() == Datum::Kind::kInt || f.arg(1).as_bool());
  return TextOrNull(CatalogOf(f).ViewDefinition(Oid(f, 0), pretty));
}
Datum GetNamedViewDefinition(CallFrame& f) {
  SqlResult<uint32_t> oid = CatalogOf(f).OidOf(kRegClass, f.arg(0).as_string());
  if (!oid.has_value()) return f.Fail(std::move(oid).error());
  const bool pretty = f.size > 1 && f.arg(1).as_bool();
  return TextOrNull(CatalogOf(f).ViewDefinition(*oid, pretty));
}
Datum GetRuleDefinition(CallFrame& f) {
  const bool pretty = f.size > 1 && f.arg(1).as_bool();
  return TextOrNull(CatalogOf(f).RuleDefinition(Oid(f, 0), pretty));
}
Datum TableIsVisible(CallFrame& f) {
  return Datum::Bool(CatalogOf(f).IsVisible(Oid(f, 0)));
}
Datum TypeIsVisible(CallFrame& f) {
  return Datum::Bool(CatalogOf(f).IsTypeVisible(Oid(f, 0)));
}
Datum DefinitionIsVisible(CallFrame& f) {
  return Datum::Bool(CatalogOf(f).IsDefinitionVisible(Oid(f, 0)));
}
// A name is printed with its schema exactly if the search path does not lead to the object.
template <TypeId kNameType>
Datum IsShownUnqualified(CallFrame& f) {
  const std::optional<std::string> name = CatalogOf(f).NameOf(kNameType, Oid(f, 0));
  if (!name.has_value()) return Datum::Null();
  // pg_proc lists a function such as steno.lock in pg_catalog, with the dot in its name.
  if (Oid(f, 0) < kPermanentIds.first) return Datum::Bool(true);
  bool is_quoted = false;
  for (const char c : *name) {
    is_quoted = is_quoted != (c == '"');
    if (!is_quoted && (c == '.' || c == '(')) return Datum::Bool(c == '(');
  }
  return Datum::Bool(true);
}
// Objects of these kinds are all in pg_catalog, which is always searched.
Datum AlwaysVisible(CallFrame&) {
  return Datum::Bool(true);
}
Datum GetUserById(CallFrame& f) {
  const std::optional<std::string> name = CatalogOf(f).RoleName(Oid(f, 0));
  return Datum::String(name.value_or("unknown (OID=" + std::to_string(Oid(f, 0)) + ")"));
}
Datum GetExpr(CallFrame& f) {
  const bool pretty = f.size > 2 && f.arg(2).as_bool();
  return TextOrNull(CatalogOf(f).ExpressionText(f.arg(0).as_string(), pretty));
}
Datum ObjectComment(CallFrame& f) {
  const std::string_view catalog = f.size > 1 ? f.arg(1).as_string() : std::string_view();
  return TextOrNull(CatalogOf(f).Comment(Oid(f, 0), catalog, 0));
}
Datum ColumnComment(CallFrame& f) {
  const auto column = static_cast<int>(f.arg(1).as_int());
  if (column == 0) return Datum::Null();
  return TextOrNull(CatalogOf(f).Comment(Oid(f, 0), "pg_class", column));
}
Datum SerialSequence(CallFrame& f) {
  auto name = CatalogOf(f).SerialSequence(f.arg(0).as_string(), f.arg(1).as_string());
  if (!name.has_value()) return f.Fail(std::move(name).error());
  return TextOrNull(*name);
}
Datum GetIndexdef(CallFrame& f) {
  const int column = f.size > 1 ? static_cast<int>(f.arg(1).as_int()) : 0;
  const bool pretty = f.size > 2 && f.arg(2).as_bool();
  return TextOrNull(CatalogOf(f).IndexDefinition(Oid(f, 0), column, pretty));
}
Datum GetConstraintdef(CallFrame& f) {
  const bool pretty = f.size > 1 && f.arg(1).as_bool();
  return TextOrNull(CatalogOf(f).ConstraintDefinition(Oid(f, 0), pretty));
}
Datum EmptyText(CallFrame&) {
  return Datum::String("");
}
Datum NullResult(CallFrame&) {
  return Datum::Null();
}
const FunctionDef* FunctionOf(uint32_t oid) {
  for (const FunctionDef* def : AllFunctions()) {
    if (def->oid == oid) return def;
  }
  return nullptr;
}
const AggregateDef* AggregateOf(uint32_t oid) {
  for (const AggregateDef* def : AllAggregates()) {
    if (def->oid == oid) return def;
  }
  return nullptr;
}
// Describes a function that users made; none: it is not one.
template <SystemCatalog::RoutinePart Part>
std::optional<std::string> OwnText(CallFrame& f) {
  return CatalogOf(f).RoutineText(Oid(f, 0), Part);
}
template <SystemCatalog::RoutinePart Part>
Datum RoutineText(CallFrame& f) {
  return TextOrNull(OwnText<Part>(f));
}
Datum FunctionDefinition(CallFrame& f) {
  if (const auto own = OwnText<SystemCatalog::RoutinePart::kDefinition>(f)) {
    return Datum::String(*own);
  }
  if (FunctionOf(Oid(f, 0)) == nullptr) return Datum::Null();
  return f.Fail(errors::FeatureNotSupported("functions of the system have no definition"));
}
Datum TriggerDefinition(CallFrame& f) {
  const bool pretty = f.size > 1 && f.arg(1).as_bool();
  return TextOrNull(CatalogOf(f).TriggerDefinition(Oid(f, 0), pretty));
}
Datum FunctionResult(CallFrame& f) {
  if (const auto own = OwnText<SystemCatalog::RoutinePart::kResult>(f)) return Datum::String(*own);
  const FunctionDef* function = FunctionOf(Oid(f, 0));
  if (function != nullptr) {
    return Datum::String((function->set_kernel != nullptr ? "SETOF " : "") +
                         FormatType(function->result));
  }
  const AggregateDef* aggregate = AggregateOf(Oid(f, 0));
  return aggregate == nullptr ? Datum::Null() : Datum::String(FormatType(aggregate->result));
}
template <SystemCatalog::RoutinePart Part>
Datum FunctionArguments(CallFrame& f) {
  if (const auto own = OwnText<Part>(f)) return Datum::String(*own);
  const FunctionDef* function = FunctionOf(Oid(f, 0));
  const AggregateDef* aggregate = AggregateOf(Oid(f, 0));
  if (function == nullptr && aggregate == nullptr) return Datum::Null();
  const std::vector<TypeId>& params = function != nullptr ? function->params : aggregate->params;
  std::string out;
  for (size_t i = 0; i < params.size(); ++i) {
    if (i > 0) out += ", ";
    const bool variadic = function != nullptr && function->variadic && i + 1 == params.size();
    out += (variadic ? "VARIADIC " : "") + FormatType(params[i]);
  }
  return Datum::String(out);
}
// What everybody (PUBLIC) and the owner may do with an object that nothing was granted on.
struct DefaultPrivileges {
  char object;
  std::string_view everybody;
  std::string_view owner;
};
constexpr DefaultPrivileges kDefaultPrivileges[] = {
    {'c', "", ""},   {'r', "", "arwdDxt"}, {'s', "", "rwU"}, {'d', "Tc", "CTc"}, {'f', "X", "X"},
    {'l', "U", "U"}, {'L', "", "rw"},      {'n', "", "UC"},  {'p', "", "sA"},    {'t', "", "C"},
    {'F', "", "U"},  {'S', "", "U"},       {'T', "U", "U"}};

Datum DefaultAcl(CallFrame& f) {
  const std::string_view object = f.arg(0).as_string();
  const auto* const found = std::ranges::find_if(kDefaultPrivileges, [&](const auto& known) {
    return object == std::string_view(&known.object, 1);
  });
  if (found == std::end(kDefaultPrivileges)) {
    return f.Fail(
        errors::InvalidParameterValue("unrecognized objtype abbreviation: " + std::string(object)));
  }
  const std::string owner = CatalogOf(f).RoleName(Oid(f, 1)).value_or(std::to_string(Oid(f, 1)));
  std::vector<Datum> items;
  if (!found->everybody.empty()) {
    items.push_back(Datum::String("=" + std::string(found->everybody) + "/" + owner));
  }
  if (!found->owner.empty()) {
    items.push_back(Datum::String(owner + "=" + std::string(found->owner) + "/" + owner));
  }
  return Datum::FromArray(ArrayValue::Of(kAclItem, std::move(items)));
}

template <TypeId T>
Datum ToReg(CallFrame& f) {
  SqlResult<uint32_t> oid = CatalogOf(f).OidOf(T, f.arg(0).as_string());
  return oid.has_value() ? Datum::Int(*oid) : Datum::Null();
}

}  // namespace

void AddCatalogFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                         Kernel kernel) {
    FunctionDef def = Fn(name, std::move(params), result, kernel, Volatility::kStable);
    def.needs_catalog = true;
    out->push_back(std::move(def));
  };
  add("pg_table_is_visible", {kOid}, kBool, TableIsVisible);
  add("pg_type_is_visible", {kOid}, kBool, TypeIsVisible);
  add("pg_function_is_visible", {kOid}, kBool, IsShownUnqualified<kRegProcedure>);
  for (std::string_view name :
       {"pg_operator_is_visible", "pg_ts_config_is_visible", "pg_ts_dict_is_visible"}) {
    add(name, {kOid}, kBool, DefinitionIsVisible);
  }
  add("pg_collation_is_visible", {kOid}, kBool, IsShownUnqualified<kRegCollation>);
  for (std::string_view name :
       {"pg_opclass_is_visible", "pg_opfamily_is_visible", "pg_conversion_is_visible",
        "pg_statistics_obj_is_visible", "pg_ts_parser_is_visible", "pg_ts_template_is_visible"}) {
    add(name, {kOid}, kBool, AlwaysVisible);
  }
  add("pg_get_function_result", {kOid}, kText, FunctionResult);
  using Part = SystemCatalog::RoutinePart;
  add("pg_get_function_arguments", {kOid}, kText, FunctionArguments<Part::kArguments>);
  add("pg_get_function_identity_arguments", {kOid}, kText, FunctionArguments<Part::kIdentity>);
  add("pg_get_function_sqlbody", {kOid}, kText, RoutineText<Part::kBody>);
  add("pg_get_functiondef", {kOid}, kText, FunctionDefinition);
  add("pg_tablespace_location", {kOid}, kText, EmptyText);
  add("pg_get_userbyid", {kOid}, kName, GetUserById);
  add("acldefault", {kChar, kOid}, kAclItemArray, DefaultAcl);
  add("pg_get_expr", {kPgNodeTree, kOid}, kText, GetExpr);
  add("pg_get_expr", {kPgNodeTree, kOid, kBool}, kText, GetExpr);
  add("pg_get_indexdef", {kOid}, kText, GetIndexdef);
  add("pg_get_indexdef", {kOid, kInt4, kBool}, kText, GetIndexdef);
  add("pg_get_constraintdef", {kOid}, kText, GetConstraintdef);
  add("pg_get_constraintdef", {kOid, kBool}, kText, GetConstraintdef);
  add("pg_get_viewdef", {kOid}, kText, GetViewDefinition);
  add("pg_get_viewdef", {kOid, kBool}, kText, GetViewDefinition);
  add("pg_get_viewdef", {kOid, kInt4}, kText, GetViewDefinition);
  add("pg_get_viewdef", {kText}, kText, GetNamedViewDefinition);
  add("pg_get_viewdef", {kText, kBool}, kText, GetNamedViewDefinition);
  add("pg_get_triggerdef", {kOid, kBool}, kText, TriggerDefinition);
  add("pg_get_triggerdef", {kOid}, kText, TriggerDefinition);
  add("pg_get_ruledef", {kOid}, kText, GetRuleDefinition);
  add("pg_get_ruledef", {kOid, kBool}, kText, GetRuleDefinition);
  // There are no extended statistics.
  add("pg_get_statisticsobjdef_columns", {kOid}, kText, NullResult);
  add("pg_get_serial_sequence", {kText, kText}, kText, SerialSequence);
  add("obj_description", {kOid, kName}, kText, ObjectComment);
  add("obj_description", {kOid}, kText, ObjectComment);
  add("col_description", {kOid, kInt4}, kText, ColumnComment);
  add("shobj_description", {kOid, kName}, kText, ObjectComment);
  add("pg_relation_is_publishable", {kRegClass}, kBool, AlwaysVisible);
  add("to_regclass", {kText}, kRegClass, ToReg<kRegClass>);
  add("to_regtype", {kText}, kRegType, ToReg<kRegType>);
  add("to_regnamespace", {kText}, kRegNamespace, ToReg<kRegNamespace>);
  add("to_regrole", {kText}, kRegRole, ToReg<kRegRole>);
  add("to_regproc", {kText}, kRegProc, ToReg<kRegProc>);
  add("to_regprocedure", {kText}, kRegProcedure, ToReg<kRegProcedure>);
  add("to_regcollation", {kText}, kRegCollation, ToReg<kRegCollation>);
  add("to_regoper", {kText}, kRegOper, ToReg<kRegOper>);
  out->back().added_in = ClusterFormat::kBoundRoutines;
  add("to_regoperator", {kText}, kRegOperator, ToReg<kRegOperator>);
  out->back().added_in = ClusterFormat::kBoundRoutines;
}

}  // namespace steno::sql
