#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "base/check.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/functions/derived_functions.h"
#include "sql/expr/missing_functions.h"
#include "sql/expr/operator_table.h"
#include "sql/expr/server_view.h"
#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/network/network.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// Where pg_proc's OIDs of Steno's functions begin: below those that users can create.
constexpr uint32_t kFirstFunctionOid = 14000;
constexpr uint32_t kFunctionOidLimit = 15780;  // window functions and aggregates follow
constexpr uint32_t kFirstOperatorOid = 11000;

void AddFunctionsOfFormat7(FunctionList* out) {
  const size_t first = out->size();
  AddGeometryFunctions(out);
  AddMoneyFunctions(out);
  AddLtreeFunctions(out);
  AddRandomFunctions(out);
  AddSpecialMathFunctions(out);
  AddConversionFunctions(out);
  AddArrayOrderFunctions(out);
  AddUuidFunctions(out);
  AddLocalTimeFunctions(out);
  AddInputFunctions(out);
  AddIdentityFunctions(out);
  AddVectorFunctions(out);
  AddLargeObjectFunctions(out);
  AddOpenPgpFunctions(out);
  AddConnectionFunctions(out);
  AddFunctionAliases(out);
  for (size_t i = first; i < out->size(); ++i) (*out)[i].added_in = ClusterFormat::kBoundRoutines;
}

ClusterFormat NewestFormatOf(std::span<const TypeId> types) {
  ClusterFormat newest = ClusterFormat::kFirst;
  for (const TypeId type : types) newest = std::max(newest, FormatThatAdded(type));
  return newest;
}

class Registry {
 public:
  static const Registry& Get() {
    static const auto* registry = new Registry();
    return *registry;
  }

  std::span<const FunctionDef* const> Functions(std::string_view name) const {
    return Find(functions_, name);
  }
  std::span<const FunctionDef* const> Operators(std::string_view name) const {
    return Find(operators_, name);
  }
  std::span<const FunctionDef* const> all() const { return all_; }
  const std::deque<DerivedFunction>& derived() const { return derived_; }
  std::span<const FunctionDef* const> all_operators() const { return all_operators_; }

 private:
  using Index = std::map<std::string_view, std::vector<const FunctionDef*>>;

  Registry() {
    AddComparisonOperators(&list_);
    AddArithmeticOperators(&list_);
    AddMathFunctions(&list_);
    AddPlainRandom(&list_);
    AddStringFunctions(&list_);
    AddPatternFunctions(&list_);
    AddNetworkFunctions(&list_);
    AddRangeFunctions(&list_);
    AddDatetimeFunctions(&list_);
    AddJsonFunctions(&list_);
    AddJsonSetFunctions(&list_);
    AddJsonPathFunctions(&list_);
    AddTemplateFunctions(&list_);
    AddArrayFunctions(&list_);
    AddSessionFunctions(&list_);
    AddCatalogFunctions(&list_);
    AddSetFunctions(&list_);
    AddSequenceFunctions(&list_);
    AddAccessFunctions(&list_);
    AddAclFunctions(&list_);
    AddSizeFunctions(&list_);
    AddBackendFunctions(&list_);
    AddCoordinationFunctions(&list_);
    AddEnumFunctions(&list_);
    AddRowFunctions(&list_);
    AddSearchFunctions(&list_);
    AddCryptoFunctions(&list_);
    AddCitextFunctions(&list_);
    AddMultirangeFunctions(&list_);
    AddByteFunctions(&list_);
    AddDegreeFunctions(&list_);
    AddZoneFunctions(&list_);
    AddReadingFunctions(&list_);
    AddTrigramFunctions(&list_);
    AddRelationFunctions(&list_);
    AddBitFunctions(&list_);
    AddHstoreFunctions(&list_);
    AddSnapshotFunctions(&list_);
    AddReplicationFunctions(&list_);
    AddFunctionsOfFormat7(&list_);
    AddOwnRangeFunctions(&list_);
    AddStatisticsFunctions(&list_);
    uint32_t oid = kFirstFunctionOid;
    uint32_t operator_oid = kFirstOperatorOid;
    for (FunctionDef& def : list_) {
      CHECK_LT(oid, kFunctionOidLimit);
      CHECK_LT(operator_oid, kFirstFunctionOid);
      if (def.oid == 0) def.oid = def.is_operator ? operator_oid++ : oid++;
      (def.is_operator ? operators_ : functions_)[def.name].push_back(&def);
      (def.is_operator ? all_operators_ : all_).push_back(&def);
      DeriveFunctions(def, &derived_);
    }
    for (DerivedFunction& derived : derived_) {
      CHECK_LT(operator_oid, kFirstFunctionOid);
      if (derived.def.oid == 0) derived.def.oid = operator_oid++;
      std::vector<const FunctionDef*>& named = functions_[derived.key];
      if (std::ranges::count(named, derived.def.params, &FunctionDef::params) == 0) {
        named.push_back(&derived.def);
      }
    }
  }

  static std::span<const FunctionDef* const> Find(const Index& index, std::string_view name) {
    const auto it = index.find(name);
    if (it == index.end()) return {};
    return it->second;
  }

  FunctionList list_;
  std::deque<DerivedFunction> derived_;
  Index functions_;
  Index operators_;
  std::vector<const FunctionDef*> all_;
  std::vector<const FunctionDef*> all_operators_;
};

std::string TypeList(std::span<const TypeId> types) {
  std::string out;
  for (TypeId type : types) {
    if (!out.empty()) out += ", ";
    out += FormatType(type);
  }
  return out;
}

// "integer + text", "- text".
std::string OperatorSignature(std::string_view name, std::span<const TypeId> arguments) {
  if (arguments.size() == 1) return std::string(name) + " " + FormatType(arguments[0]);
  return FormatType(arguments[0]) + " " + std::string(name) + " " + FormatType(arguments[1]);
}

// The parameters of `def` for a call with `count` arguments; empty optional: wrong number.
std::optional<std::vector<TypeId>> ParametersFor(const FunctionDef& def, size_t count) {
  if (!def.variadic) {
    const bool fits =
        count <= def.params.size() && count + def.defaults.size() >= def.params.size();
    if (!fits) return std::nullopt;
    return std::vector<TypeId>(def.params.begin(),
                               def.params.begin() + static_cast<std::ptrdiff_t>(count));
  }
  if (count + 1 < def.params.size() || count < def.params.size()) return std::nullopt;
  std::vector<TypeId> params = def.params;
  params.resize(count, def.params.back());
  return params;
}

ResolvedCall Bind(const FunctionDef* def, std::vector<TypeId> params,
                  std::span<const TypeId> arguments, bool* contradiction) {
  ResolvedCall call{def, std::move(params), def->result};
  const bool polymorphic =
      IsPolymorphic(call.result) || std::any_of(call.params.begin(), call.params.end(),
                                                [](TypeId t) { return IsPolymorphic(t); });
  if (!polymorphic) return call;
  std::optional<ConcreteSignature> concrete = BindPolymorphic(call.params, call.result, arguments);
  if (!concrete.has_value()) {
    *contradiction = true;
    return call;
  }
  call.params = std::move(concrete->parameters);
  call.result = concrete->result;
  return call;
}

using ResolveAmong = OverloadResult (*)(std::span<const TypeId>,
                                        std::span<const std::span<const TypeId>>);

SqlResult<ResolvedCall> Resolve(std::span<const FunctionDef* const> defs,
                                std::span<const TypeId> arguments, ResolveAmong resolver,
                                SqlError not_found, SqlError ambiguous, SqlError undecided) {
  std::vector<std::vector<TypeId>> params;
  std::vector<const FunctionDef*> fitting;
  const bool has_own_range =
      std::ranges::any_of(arguments, [](TypeId type) { return IsOwnRangeId(type); });
  for (const FunctionDef* def : defs) {
    if (def->for_own_ranges && !has_own_range) continue;
    std::optional<std::vector<TypeId>> p = ParametersFor(*def, arguments.size());
    if (!p.has_value()) continue;
    params.push_back(*std::move(p));
    fitting.push_back(def);
  }
  std::vector<std::span<const TypeId>> candidates(params.begin(), params.end());
  const OverloadResult result = resolver(arguments, candidates);
  if (result.outcome == OverloadOutcome::kNone) return not_found;
  if (result.outcome == OverloadOutcome::kAmbiguous) return ambiguous;
  bool contradiction = false;
  ResolvedCall call = Bind(fitting[result.index], params[result.index], arguments, &contradiction);
  if (!contradiction) return call;
  // Literals alone do not say what the polymorphic type is.
  for (size_t i = 0; i < arguments.size(); ++i) {
    const TypeId parameter = candidates[result.index][i];
    if (IsPolymorphic(parameter) && arguments[i] != TypeId::kUnknown) return not_found;
  }
  return undecided;
}

}  // namespace

std::span<const FunctionDef* const> FindFunctions(std::string_view name) {
  return Registry::Get().Functions(name);
}

std::span<const FunctionDef* const> FindOperators(std::string_view name) {
  return Registry::Get().Operators(name);
}

std::span<const FunctionDef* const> AllFunctions() {
  return Registry::Get().all();
}

const FunctionDef* FunctionWithOid(uint32_t oid) {
  for (const FunctionDef* const function : AllFunctions()) {
    if (function->oid == oid) return function;
  }
  for (const DerivedFunction& derived : Registry::Get().derived()) {
    if (derived.def.oid == oid) return &derived.def;
  }
  return nullptr;
}

std::span<const FunctionDef* const> AllOperators() {
  return Registry::Get().all_operators();
}

const FunctionDef* FindOperatorExact(std::string_view name, TypeId left, TypeId right) {
  if (IsCollated(left) && IsCollated(right)) return FindCollatedOperator(name);
  if (left == right && IsOwnRangeId(left) && !IsTrueArray(left)) {
    left = right = IsRange(left) ? kAnyRange : kAnyMultirange;
  }
  for (const FunctionDef* def : FindOperators(name)) {
    if (def->params.size() == 2 && def->params[0] == left && def->params[1] == right) return def;
  }
  return nullptr;
}

namespace {

// The type in whose name the operators of `type` are defined.
TypeId OperatorType(TypeId type) {
  if (type == TypeId::kVarchar || type == TypeId::kUnknown || type == TypeId::kPgNodeTree)
    return TypeId::kText;
  if (IsReg(type) || IsSearchName(type) || type == TypeId::kXid || type == TypeId::kCid) {
    return TypeId::kOid;
  }
  if (IsTrueArray(type) || type == TypeId::kInt2Vector) return TypeId::kAnyArray;
  if (IsEnum(type)) return TypeId::kAnyEnum;
  if (IsComposite(type)) return TypeId::kRecord;
  if (IsNetwork(type)) return kInetType;
  return type;
}

}  // namespace

const FunctionDef* EqualityOf(TypeId type) {
  const TypeId t = OperatorType(type);
  return FindOperatorExact("=", t, t);
}

const FunctionDef* LessOf(TypeId type) {
  const TypeId t = OperatorType(type);
  return FindOperatorExact("<", t, t);
}

SqlResult<ResolvedCall> ResolveFunction(std::string_view name, std::span<const TypeId> arguments) {
  if (FindFunctions(name).empty() && IsMissingFunction(name)) {
    return errors::FeatureNotSupported("function " + std::string(name) + " is not supported");
  }
  const std::string signature = std::string(name) + "(" + TypeList(arguments) + ")";
  const ResolveAmong without_domains = [](auto given, auto candidates) {
    return ResolveOverload(given, candidates);
  };
  return Resolve(FindFunctions(name), arguments, without_domains,
                 errors::UndefinedFunction(signature), errors::AmbiguousFunction(signature),
                 errors::DatatypeMismatch(
                     "could not determine polymorphic type because input has type unknown"));
}

SqlResult<ResolvedCall> ResolveOperatorCall(std::string_view name,
                                            std::span<const TypeId> arguments) {
  const std::string signature = OperatorSignature(name, arguments);
  // hstore's operators would make those of jsonb ambiguous, also where nobody uses the extension.
  const bool on_hstore = std::ranges::count(arguments, kHstoreType) > 0;
  // Likewise the operators of geometric types, money and ltree, in calls with untyped arguments.
  const ClusterFormat newest = NewestFormatOf(arguments);
  std::vector<const FunctionDef*> candidates;
  for (const FunctionDef* const def : FindOperators(name)) {
    if (!on_hstore && def->params[0] == kHstoreType) continue;
    if (def->added_in > newest && NewestFormatOf(def->params) > newest) continue;
    candidates.push_back(def);
  }
  return Resolve(candidates, arguments, &ResolveOperator, errors::UndefinedOperator(signature),
                 errors::AmbiguousOperator(signature), errors::AmbiguousOperator(signature));
}

SqlError CallFrame::NotSupportedHere() const {
  return errors::FeatureNotSupported(std::string(call->function->name) +
                                     "() is not supported in this place");
}

const ServerView* CallFrame::Server() const {
  const ServerView* const server = context.server;
  if (server != nullptr && server->Has(call->function->server_topics)) return server;
  Fail(NotSupportedHere());
  return nullptr;
}

}  // namespace steno::sql
