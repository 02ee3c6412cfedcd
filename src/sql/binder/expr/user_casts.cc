#include "sql/binder/expr/user_casts.h"

#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Returns null if the database has none.
SqlResult<DefinitionPtr> CastsOfDatabase(CatalogView* view) {
  ASSIGN_OR_RETURN(const auto found,
                   view->FindDefinitions(DefinitionClass::kCast, kDatabaseScope, ""));
  return found.empty() ? DefinitionPtr() : found[0];
}

bool MayReplaceBuiltinCast(TypeId from, TypeId to) {
  if (from == TypeId::kRecord || to == TypeId::kRecord || to == TypeId::kRecordArray) return false;
  return IsOwnType(from) || IsOwnType(to);
}

// Arrays without a cast of their own take that of their elements.
const CatalogDefinition* ChooseUserCast(const DefinitionDescriptor& casts, TypeId from, TypeId to) {
  const CatalogDefinition* of_elements = nullptr;
  for (const CatalogDefinition& cast : casts.definitions) {
    const std::vector<TypeId> types = DeclaredSignature(cast);
    if (types[0] == from && types[1] == to) return &cast;
    if (types[0] == ElementOf(from) && types[1] == ElementOf(to)) of_elements = &cast;
  }
  return of_elements;
}

SqlResult<ExprPtr> CastThroughText(BindContext& context, ExprPtr value, TypeId to,
                                   bool by_element) {
  BindContext builtin(nullptr);
  builtin.settings = context.settings;
  if (context.mode.prints()) builtin.mode.purpose = TextMode::Purpose::kDefine;
  const int position = value->position;
  if (!FindCast(value->type.id, to).has_value()) {
    const Type text{by_element ? TypeId::kTextArray : TypeId::kText};
    ASSIGN_OR_RETURN(value, ExplicitCast(builtin, std::move(value), text, position));
  }
  ASSIGN_OR_RETURN(value, ExplicitCast(builtin, std::move(value), Type{to}, position));
  context.traits.Add(builtin.traits);
  return value;
}

// A stored tree has a copy, and so depends on the function but not on the cast.
struct UserCast {
  CastContext context = CastContext::kExplicit;
  bool by_element = false;
  StoredSql function = {};
};

Reference KeyOfCast(TypeId from, TypeId to) {
  return {Reference::Kind::kCast, static_cast<uint32_t>(from), static_cast<uint32_t>(to)};
}

// By their stored numbers.
constexpr CastContext kStoredCastContexts[] = {CastContext::kImplicit, CastContext::kAssignment,
                                               CastContext::kExplicit};

void NoteCast(const BindContext& context, TypeId from, TypeId to, const UserCast& cast) {
  using enum Reference::Kind;
  if (context.resolutions == nullptr) return;
  const auto number = static_cast<uint32_t>(std::ranges::find(kStoredCastContexts, cast.context) -
                                            std::begin(kStoredCastContexts));
  const std::optional<Reference> own = cast.function.Find(kRoutine);
  context.resolutions->NoteAnswer(KeyOfCast(from, to),
                                  {{kNumber, number, cast.by_element ? 1U : 0U},
                                   own.value_or(Reference{kText, 0, 0, cast.function.bytes()})});
}

SqlResult<std::optional<UserCast>> FindUserCast(const BindContext& context, TypeId from,
                                                TypeId to) {
  std::optional<UserCast> none;
  if (context.mode.tree != nullptr) {
    const std::vector<Reference>* const stored = FindAnswer(context, KeyOfCast(from, to));
    if (stored == nullptr || stored->size() != 2) return none;
    const Reference& function = stored->back();
    const bool is_built_in = function.kind == Reference::Kind::kText;
    return std::optional(
        UserCast{kStoredCastContexts[stored->front().id % std::size(kStoredCastContexts)],
                 stored->front().part != 0,
                 StoredSql::Name(is_built_in ? function.detail : ToMarker(function))});
  }
  ASSIGN_OR_RETURN(const DefinitionPtr casts, CastsOfDatabase(context.view));
  const CatalogDefinition* const cast =
      casts == nullptr ? nullptr : ChooseUserCast(*casts, from, to);
  if (cast == nullptr) return none;
  const auto& details = cast->As<CastDefinition>();
  return std::optional(UserCast{details.context, details.target.type.id != to, details.function});
}

// NULL stays NULL, even if the function in `cast` is not strict.
ExprPtr CastUnlessNull(const BindContext& context, const ExprPtr& value, const ExprPtr& cast) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCase;
  out->type = cast->type;
  out->args = {MakeIsNull(value), MakeNull(cast->type), cast};
  if (VolatilityOf(*value) != Volatility::kVolatile) return out;
  // The operand of a CASE is computed once, but this form has no SQL text to store.
  if (context.mode.prints()) return cast;
  const ExprPtr operand = MakeCaseTest(value->type);
  for (ExprPtr& arg : out->args) {
    arg = Rewrite(arg, [&](const ExprPtr& e) { return e == value ? operand : nullptr; });
  }
  out->args.insert(out->args.begin(), value);
  out->flag = true;
  return out;
}

// Only a cast by function counts, and none of an array or a row.
SqlResult<ExprPtr> WithJsonCast(BindContext& context, const ExprPtr& value) {
  const TypeId from = value->type.id;
  if (!IsOwnType(from) || IsRowType(from) || IsTrueArray(from)) return value;
  ASSIGN_OR_RETURN(const std::optional<UserCast> cast, FindUserCast(context, from, TypeId::kJson));
  if (!cast.has_value() || cast->function.empty()) return value;
  NoteCast(context, from, TypeId::kJson, *cast);
  ASSIGN_OR_RETURN(const ExprPtr json,
                   ExplicitCast(context, value, Type{TypeId::kJson}, value->position));
  return CastUnlessNull(context, value, json);
}

SqlResult<ExprPtr> WithTextCast(BindContext& context, const ExprPtr& value) {
  if (!IsOwnType(value->type.id) || IsTrueArray(value->type.id)) return value;
  for (const CastContext how : {CastContext::kImplicit, CastContext::kExplicit}) {
    ASSIGN_OR_RETURN(ExprPtr text, ApplyUserCast(context, value, Type{TypeId::kText}, how));
    if (text != nullptr) return CastUnlessNull(context, value, text);
  }
  return value;
}

}  // namespace

TypeId DeclaredTypeIdOf(const Expr& value) {
  const Expr& row = value.kind == ExprKind::kCase && value.negated ? *value.args.back() : value;
  const bool is_variable =
      value.type.id == TypeId::kRecord && row.kind == ExprKind::kRow && row.index != -1;
  return is_variable ? static_cast<TypeId>(row.index) : Uncollated(value.type.id);
}

SqlResult<ExprPtr> ApplyUserCast(BindContext& context, const ExprPtr& value, Type target,
                                 CastContext cast_context) {
  const TypeId from = DeclaredTypeIdOf(*value);
  const TypeId to = Uncollated(target.id);
  if (context.view == nullptr || from == to || from == TypeId::kUnknown) return ExprPtr();
  const std::optional<Cast> builtin = FindCast(Uncollated(value->type.id), to);
  const bool has_builtin = builtin.has_value() && builtin->context <= cast_context;
  if (has_builtin && (context.mode.in_stored_text || !MayReplaceBuiltinCast(from, to)))
    return ExprPtr();
  ASSIGN_OR_RETURN(const std::optional<UserCast> cast, FindUserCast(context, from, to));
  if (!cast.has_value() || cast->context > cast_context) return ExprPtr();
  const StoredSql& function = cast->function;
  if (function.empty() && has_builtin) return ExprPtr();
  const bool by_element = cast->by_element;
  if (by_element && !function.empty()) {
    return Unsupported("casting an array by the cast function of its elements is", value->position);
  }
  NoteCast(context, from, to, *cast);
  Pending pending;
  ExprBinder binder(&context, nullptr, nullptr, &pending, {.construct = "casts"});
  ASSIGN_OR_RETURN(ExprPtr result, function.empty()
                                       ? CastThroughText(context, value, to, by_element)
                                       : binder.CallStored(function, {value}, value->position));
  return TryCoerce(context, std::move(result), target, cast_context,
                   cast_context != CastContext::kExplicit);
}

SqlStatus ApplyOutputCasts(BindContext& context, std::string_view name, ExprList* args) {
  // Old text has the casts of a table's expressions written out, and must not gain later ones.
  const bool is_written_out = context.mode.from_catalog() && context.mode.in_stored_text;
  if (context.view == nullptr || is_written_out || context.log != nullptr) return {};
  const bool of_json = name.starts_with("json_") || name.starts_with("jsonb_");
  const std::string_view builder = of_json ? name.substr(name.find('_') + 1) : std::string_view();
  const bool has_keys = builder == "build_object" || builder.starts_with("object_agg");
  const bool has_values = name == "to_json" || name == "to_jsonb" || builder == "build_array" ||
                          builder.starts_with("agg");
  for (size_t i = 0; i < args->size(); ++i) {
    ExprPtr& arg = (*args)[i];
    const bool to_text = name == "||" && IsStringType((*args)[1 - i]->type.id);
    if (!to_text && !has_values && !(has_keys && i % 2 == 1)) continue;
    // CastUnlessNull has to find the argument in the call.
    const bool may_inline = std::exchange(context.may_inline, false);
    SqlResult<ExprPtr> cast = to_text ? WithTextCast(context, arg) : WithJsonCast(context, arg);
    context.may_inline = may_inline;
    ASSIGN_OR_RETURN(arg, std::move(cast));
  }
  return {};
}

SqlStatus ApplyAggregateCasts(BindContext& context, std::string_view name, AggregateCall* call) {
  if (!call->distinct) return ApplyOutputCasts(context, name, &call->args);
  // The form below has no SQL text.
  if (context.log != nullptr) return {};
  const ExprList written = call->args;
  RETURN_IF_ERROR(ApplyOutputCasts(context, name, &call->args));
  if (call->args == written) return {};
  // It evaluates the arguments several times.
  if (std::ranges::any_of(written, [](const ExprPtr& e) { return AnyNode(*e, IsVolatileCall); })) {
    return errors::FeatureNotSupported(
               "DISTINCT is not supported for a volatile argument with a cast to json")
        .WithHint("Compute the argument in a subquery.");
  }
  // json has no equality. The aggregate gets the written values too, sorted, and skips repetitions.
  call->distinct = false;
  for (const ExprPtr& arg : written) {
    call->args.push_back(arg);
    call->order_by.push_back({.expr = arg});
  }
  return {};
}

SqlResult<ImplicitCasts::Pairs> CastsToRetryWith(const SqlError& error,
                                                 const BindContext& context) {
  ImplicitCasts::Pairs pairs;
  const bool is_about_types =
      error.sqlstate == sqlstate::kUndefinedFunction || error.sqlstate == sqlstate::kCannotCoerce;
  if (context.view == nullptr || !is_about_types) return pairs;
  if (context.mode.tree != nullptr) {
    for (const auto& [key, answer] : *context.mode.tree->answers) {
      if (key.kind == Reference::Kind::kCast && !answer.empty() && answer[0].id == 0)
        pairs.emplace_back(TypeId{key.id}, TypeId{key.part});
    }
    return pairs;
  }
  ASSIGN_OR_RETURN(const DefinitionPtr casts, CastsOfDatabase(context.view));
  if (casts == nullptr) return pairs;
  for (const CatalogDefinition& cast : casts->definitions) {
    if (cast.As<CastDefinition>().context != CastContext::kImplicit) continue;
    const std::vector<TypeId> types = DeclaredSignature(cast);
    pairs.emplace_back(types[0], types[1]);
    pairs.emplace_back(ArrayOf(types[0]), ArrayOf(types[1]));
  }
  return pairs;
}

}  // namespace steno::sql
