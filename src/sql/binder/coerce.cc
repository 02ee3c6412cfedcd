#include "sql/binder/coerce.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/object_names.h"
#include "sql/binder/expr/row_type.h"
#include "sql/binder/expr/search_objects.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/stored/object_literal.h"
#include "sql/binder/stored/stored_values.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"
#include "sql/types/added_types.h"
#include "sql/types/coercion.h"
#include "sql/types/io.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

// What casts to and from names of catalog objects look up when they run.
bool UsesCatalog(TypeId from, TypeId to, const OwnTypes* own) {
  return HoldsObjectIds(to, own) ? IsStringType(from) || from == TypeId::kUnknown
                                 : IsReg(from) && IsStringType(to);
}

ExprPtr MakeCast(BindContext& context, ExprPtr e, const Cast& cast, Type target,
                 CastContext cast_context, bool implicit) {
  // Also a number that is shown as a name.
  const bool uses_catalog = UsesCatalog(e->type.id, target.id, context.settings->own_types);
  if (uses_catalog || IsReg(target.id)) context.traits.needs_system_catalog = true;
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCast;
  out->type = target;
  out->position = e->position;
  out->cast = cast;
  if (uses_catalog) out->cast.stable = true;
  // The planner knows only the built-in names.
  if (!context.mode.prints() && HoldsSearchNames(e->type.id) && IsStringType(target.id))
    out->cast.stable = true;
  out->cast_context = cast_context;
  out->implicit = implicit;
  out->args.push_back(std::move(e));
  return out;
}

// The type whose input function reads a literal. Only an interval's modifier decides what the text
// means; other modifiers apply to the value afterwards.
Type InputTypeOf(Type target) {
  return target.id == TypeId::kInterval ? target : Type{target.id};
}

// Reads a literal of unknown type.
SqlResult<ExprPtr> ReadLiteral(BindContext& context, ExprPtr e, Type target,
                               CastContext cast_context, bool implicit) {
  const TypeId element = IsTrueArray(target.id) ? ElementOf(target.id) : target.id;
  if (!e->value.is_null() && (IsReg(element) || IsSearchName(element))) {
    // A stored tree has the objects by their ids.
    if (const std::optional<std::string> ids = StoredTextOf(context, *e, target)) {
      auto by_id = std::make_shared<Expr>(*e);
      by_id->value = Datum::String(*ids);
      e = std::move(by_id);
    }
  }
  auto constant = std::make_shared<Expr>(*e);
  constant->type = target;
  if (e->value.is_null()) return ExprPtr(std::move(constant));
  ASSIGN_OR_RETURN(ExprPtr search_object, ReadSearchLiteral(context, *e, target.id));
  if (search_object != nullptr) return search_object;
  ASSIGN_OR_RETURN(ExprPtr object, BindObjectLiteral(context, *e, target.id));
  if (object != nullptr) return object;
  const bool is_array = IsTrueArray(target.id) && IsReg(ElementOf(target.id));
  const bool number = !e->value.as_string().empty() &&
                      e->value.as_string().find_first_not_of(
                          is_array ? "{,}0123456789" : "0123456789") == std::string::npos;
  const bool has_names =
      IsReg(target.id) || (is_array && number)
          ? !number
          : !context.mode.prints() && HoldsObjectIds(target.id, context.settings->own_types);
  if (has_names) {
    // Names of objects are looked up when the statement runs.
    constant->type = Type{TypeId::kText};
    constant->flag = true;  // see IsObjectLiteral
    if (context.mode.in_definition() && !context.mode.prints() && context.view != nullptr) {
      ASSIGN_OR_RETURN(
          std::string name,
          QualifyStoredLiteral(target.id, std::string(e->value.as_string()), context.view));
      constant->value = Datum::String(std::move(name));
    }
    const std::optional<Cast> cast = FindCast(TypeId::kText, target.id);
    if (!cast.has_value()) return errors::CannotCast(constant->type, target).At(e->position);
    return MakeCast(context, std::move(constant), *cast, target, cast_context, implicit);
  }
  const Type bare = InputTypeOf(target);
  if (context.mode.prints() && target.typmod >= 0 && bare.typmod < 0) {
    // The catalog keeps what was written, and cuts it when it reads it.
    ASSIGN_OR_RETURN(ExprPtr whole, ReadLiteral(context, e, bare, cast_context, implicit));
    const Cast length{target.id, target.id, CastContext::kImplicit, nullptr};
    return MakeCast(context, std::move(whole), length, target, cast_context, implicit);
  }
  SqlResult<Datum> value = ReadValue(context, *e, bare);
  if (!value.has_value()) return Positioned(std::move(value).error(), e->position);
  SqlResult<Datum> cut = ApplyTypmod(target, *std::move(value), cast_context);
  if (!cut.has_value()) return std::move(cut).error();  // as from a cast that runs: no position
  constant->value = *std::move(cut);
  return ExprPtr(std::move(constant));
}

// The cast of ROW(..) goes by position, and reads the literals in it only when it runs. So a
// definition arranges the fields, and reads those literals now. Arrays pass this on to their rows.
SqlResult<ExprPtr> WithFieldsOfDefinition(BindContext& context, const ExprPtr& e, TypeId target) {
  const bool is_definition = context.mode.in_definition() || context.resolutions != nullptr;
  if (!is_definition || context.view == nullptr || !IsOwnType(target) || e->type.id == target)
    return e;
  if (e->kind == ExprKind::kArray && IsTrueArray(target)) {
    auto array = std::make_shared<Expr>(*e);
    for (ExprPtr& item : array->args) {
      const TypeId type = item->kind == ExprKind::kArray ? target : ElementOf(target);
      ASSIGN_OR_RETURN(item, WithFieldsOfDefinition(context, item, type));
    }
    return ExprPtr(std::move(array));
  }
  if (e->kind != ExprKind::kRow || !e->value.is_null() || !IsComposite(target)) return e;
  ASSIGN_OR_RETURN(const TypePtr type,
                   context.view->FindType(static_cast<DescriptorId>(EnumOf(target))));
  if (type == nullptr) return e;
  ASSIGN_OR_RETURN(const ExprPtr arranged, WithPresentFields(context, e, *type));
  if (arranged->args.size() != type->fields.size()) return e;
  auto row = std::make_shared<Expr>(*arranged);
  for (size_t i = 0; i < row->args.size(); ++i) {
    ExprPtr& field = row->args[i];
    const Type wanted = type->fields[i].type;
    ASSIGN_OR_RETURN(field, ReadsFieldEarly(context, *field, wanted)
                                ? ReadLiteral(context, field, wanted, CastContext::kExplicit, true)
                                : WithFieldsOfDefinition(context, field, wanted.id));
  }
  return ExprPtr(std::move(row));
}

ExprPtr DecideParameter(BindContext& context, const ExprPtr& e, Type target) {
  // Clients know of no collation.
  const TypeId plain = Uncollated(target.id);
  Type& decided = context.parameters.types[static_cast<size_t>(e->index)];
  if (decided.id == TypeId::kInvalid) {
    decided = context.parameters.are_literals ? InputTypeOf({plain, target.typmod}) : Type{plain};
  }
  auto parameter = std::make_shared<Expr>(*e);
  parameter->type = decided.id == plain ? Type{target.id, decided.typmod} : decided;
  return parameter;
}

SqlResult<ExprPtr> ConvertToBase(BindContext& context, ExprPtr e, Type target,
                                 CastContext cast_context, bool implicit) {
  if (e->kind == ExprKind::kRow || e->kind == ExprKind::kArray) {
    ASSIGN_OR_RETURN(e, WithFieldsOfDefinition(context, e, target.id));
  }
  if (e->type.id == TypeId::kUnknown && target.id != TypeId::kUnknown) {
    if (IsConstant(*e)) return ReadLiteral(context, e, target, cast_context, implicit);
    if (e->kind == ExprKind::kParameter) {
      e = DecideParameter(context, e, target);
    }
  }
  if (IsPolymorphic(target.id) || target.id == TypeId::kAny) return e;
  const Collation rules = RulesOfValues(e->type.id);
  const bool keeps_rules = rules != Collation::kDefault && !IsCollated(target.id) &&
                           IsCollatable(target.id) && cast_context != CastContext::kAssignment;
  // varchar as text still sorts by the column's collation.
  if (keeps_rules) target.id = WithCollation(target.id, rules);
  if (e->type.id == target.id) {
    if (target.typmod < 0 || target.typmod == e->type.typmod) return e;
    const Cast length{target.id, target.id, CastContext::kImplicit, nullptr};
    return MakeCast(context, std::move(e), length, target, cast_context, implicit);
  }
  if (IsNullConstant(*e) && e->type.id == TypeId::kUnknown) return MakeNull(target);
  if (target.id == TypeId::kRecord && e->kind == ExprKind::kRow && !e->value.is_null()) {
    // A whole row has the names of its fields already, which is all that the cast would add.
    auto record = std::make_shared<Expr>(*e);
    record->type = target;
    return ExprPtr(std::move(record));
  }
  ASSIGN_OR_RETURN(ExprPtr by_user, ApplyUserCast(context, e, target, cast_context));
  if (by_user != nullptr) return by_user;
  const std::optional<Cast> cast = FindCast(e->type.id, target.id);
  if (!cast.has_value()) return ExprPtr();
  bool is_allowed = cast->context <= cast_context;
  const DescriptorId relation = RelationOfRowType(static_cast<uint32_t>(e->type.id));
  if (IsOwnType(target.id) && IsOwnType(e->type.id) && relation != 0) {
    ASSIGN_OR_RETURN(is_allowed, RowConvertsTo(context, relation, target.id));
  }
  if (!is_allowed) return ExprPtr();
  return MakeCast(context, std::move(e), *cast, target, cast_context, implicit);
}

}  // namespace

SqlResult<ExprPtr> TryCoerce(BindContext& context, ExprPtr e, Type target, CastContext cast_context,
                             bool implicit) {
  const bool makes_fields = IsOwnType(target.id) && DeclaredTypeIdOf(*e) != target.id;
  ASSIGN_OR_RETURN(ExprPtr out,
                   ConvertToBase(context, std::move(e), target, cast_context, implicit));
  if (out == nullptr || !makes_fields) return out;
  return CheckedFields(context, std::move(out));
}

SqlResult<ExprPtr> ExplicitCast(BindContext& context, ExprPtr e, Type target, int position) {
  const Type from = e->type;
  if (const ClusterFormat added_in = FormatThatAdded(target.id); added_in > kOldestServedFormat) {
    RETURN_IF_ERROR(CheckNewSyntax(context.view, added_in, "this cast to " + FormatType(target)));
  }
  ASSIGN_OR_RETURN(ExprPtr out,
                   TryCoerce(context, std::move(e), target, CastContext::kExplicit, false));
  if (out == nullptr) return errors::CannotCast(from, target).At(position);
  return WithDomain(std::move(out), 0);
}

SqlResult<ExprPtr> AssignmentCast(BindContext& context, ExprPtr e, const std::string& column,
                                  Type target) {
  const Type from = e->type;
  const int position = e->position;
  ASSIGN_OR_RETURN(ExprPtr out,
                   TryCoerce(context, std::move(e), target, CastContext::kAssignment, true));
  if (out == nullptr) {
    return errors::ColumnTypeMismatch(column, target, from)
        .WithHint("You will need to rewrite or cast the expression.")
        .At(position);
  }
  return out;
}

SqlResult<ExprPtr> CoerceArgument(BindContext& context, ExprPtr e, TypeId target) {
  const Type from = e->type;
  const int position = e->position;
  ASSIGN_OR_RETURN(ExprPtr out,
                   TryCoerce(context, std::move(e), Type{target}, CastContext::kImplicit, true));
  if (out == nullptr) return errors::CannotCast(from, Type{target}).At(position);
  return out;
}

namespace {

SqlResult<ExprPtr> CoerceFor(BindContext& context, ExprPtr e, std::string_view construct,
                             Type target, CastContext cast_context) {
  const Type from = e->type;
  const int position = e->position;
  ASSIGN_OR_RETURN(ExprPtr out, TryCoerce(context, std::move(e), target, cast_context, true));
  if (out == nullptr) return errors::ArgumentTypeMismatch(construct, target, from).At(position);
  return out;
}

}  // namespace

SqlResult<ExprPtr> CoerceToBool(BindContext& context, ExprPtr e, std::string_view construct) {
  return CoerceFor(context, std::move(e), construct, Type{TypeId::kBool}, CastContext::kAssignment);
}

SqlResult<ExprPtr> CoerceToInt8(BindContext& context, ExprPtr e, std::string_view construct) {
  return CoerceFor(context, std::move(e), construct, Type{TypeId::kInt8}, CastContext::kAssignment);
}

SqlResult<DeclaredType> UnifyTypes(BindContext& context, ExprList* exprs,
                                   std::string_view construct) {
  DeclaredType declared{.domain = CommonDomain(*exprs)};
  std::vector<Type> types;
  for (const ExprPtr& e : *exprs) types.push_back(e->type);
  SqlResult<Type> found = WithUserCasts(context, [&] { return CommonType(types, construct); });
  if (!found.has_value() && IsNeedsLoading(found.error())) return found.error();
  for (size_t n = 1; !found.has_value() && n <= types.size(); ++n) {
    // The error is where the first one stands that does not go with those before it.
    SqlResult<Type> some = CommonType(std::span(types).first(n), construct);
    if (!some.has_value()) return std::move(some).error().At((*exprs)[n - 1]->position);
  }
  ASSIGN_OR_RETURN(Type common, std::move(found));
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(*exprs));
  // As in ApplyRules, a written COLLATE "default" overrides the others.
  const bool overrides =
      rules == Collation::kDefault && IsCollated(common.id) && CurrentTextRules() != TextRules();
  if ((rules != Collation::kDefault || overrides) && IsCollatable(common.id)) {
    common.id = WithCollation(common.id, rules);
  }
  for (ExprPtr& e : *exprs) {
    const Type from = e->type;
    const int position = e->position;
    ASSIGN_OR_RETURN(ExprPtr out,
                     TryCoerce(context, e, Type{common.id}, CastContext::kImplicit, true));
    if (out == nullptr) {
      return errors::TypesNotMatched(construct, from, common).At(position);
    }
    e = overrides ? WithRules(out, rules) : std::move(out);
    if (declared.collation == 0) declared.collation = DeclaredTypeOf(*e).collation;
  }
  declared.base = common;
  return declared;
}

LookupNeeds LookupsOf(const Expr& e) {
  LookupNeeds needs;
  AnyNode(e, [&needs](const Expr& n) {
    if (n.kind == ExprKind::kFunction) {
      needs.Add({.catalog = n.function->needs_catalog, .topics = n.function->server_topics});
    } else if (n.kind == ExprKind::kCast) {
      needs.catalog |= UsesCatalog(n.args[0]->type.id, n.type.id, nullptr);
    }
    return false;
  });
  return needs;
}

SqlResult<ExprPtr> ResolveUnknown(BindContext& context, ExprPtr e) {
  if (e->type.id != TypeId::kUnknown) return e;
  return TryCoerce(context, std::move(e), Type{TypeId::kText}, CastContext::kImplicit, true);
}

SqlResult<ExprPtr> LeaveOpen(BindContext& context, ExprPtr e) {
  const bool open = e->kind == ExprKind::kParameter && e->type.id == TypeId::kUnknown;
  if (context.log != nullptr && IsConstant(*e)) return e;  // shown without a type
  if (!open || context.parameters.open_are_text) return ResolveUnknown(context, std::move(e));
  context.parameters.open.push_back(e);
  return e;
}

}  // namespace steno::sql
