#include "sql/expr/collate.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/parser/parser.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/own_types.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

std::string NameOf(const Expr& collate) {
  const auto oid = static_cast<uint32_t>(collate.index);
  const NamedCollation* const known = FindNamedCollation(oid);
  return known == nullptr ? TypeMarker(TypeId{oid}) : known->name;
}

enum class CollatedOrder { kEq, kNe, kLt, kLe, kGt, kGe };

template <CollatedOrder O>
Datum CompareByRules(CallFrame& f) {
  const TypeId type = f.arg_type(0).id;
  const int order = Compare(type, f.arg(0), f.arg(1));
  switch (O) {
    case CollatedOrder::kEq:
      return Datum::Bool(order == 0);
    case CollatedOrder::kNe:
      return Datum::Bool(order != 0);
    case CollatedOrder::kLt:
      return Datum::Bool(order < 0);
    case CollatedOrder::kLe:
      return Datum::Bool(order <= 0);
    case CollatedOrder::kGt:
      return Datum::Bool(order > 0);
    case CollatedOrder::kGe:
      return Datum::Bool(order >= 0);
  }
}

FunctionList CollatedOperators() {
  const std::vector<TypeId> types = {kAnyCollatedText, kAnyCollatedText};
  constexpr TypeId kBool = TypeId::kBool;
  return {Op("=", types, kBool, CompareByRules<CollatedOrder::kEq>, "=", "<>"),
          Op("<>", types, kBool, CompareByRules<CollatedOrder::kNe>, "<>", "="),
          Op("<", types, kBool, CompareByRules<CollatedOrder::kLt>, ">", ">="),
          Op("<=", types, kBool, CompareByRules<CollatedOrder::kLe>, ">=", ">"),
          Op(">", types, kBool, CompareByRules<CollatedOrder::kGt>, "<", "<="),
          Op(">=", types, kBool, CompareByRules<CollatedOrder::kGe>, "<=", "<")};
}

}  // namespace

const Expr* FindCollate(const Expr& e) {
  if (IsCollate(e) && !e.implicit) return &e;
  if (!IsCollatable(e.type.id)) return nullptr;
  // What CASE compares is no part of its value.
  const size_t first = e.kind == ExprKind::kCase && e.flag ? 1 : 0;
  for (size_t i = first; i < e.args.size(); ++i) {
    if (const Expr* const found = FindCollate(*e.args[i]); found != nullptr) return found;
  }
  return nullptr;
}

// The first of several counts. Their rules are the same, or else no argument has those of `e`.
static uint32_t ImplicitCollationOf(const Expr& e) {
  if (!IsCollatable(e.type.id)) return 0;
  if (e.collation != 0) return e.collation;
  if (IsCollate(e)) return ImplicitCollationOf(*e.args[0]);
  for (size_t i = e.kind == ExprKind::kCase && e.flag ? 1 : 0; i < e.args.size(); ++i) {
    if (CollationOf(e.args[i]->type.id) != CollationOf(e.type.id)) continue;
    if (const uint32_t oid = ImplicitCollationOf(*e.args[i]); oid != 0) return oid;
  }
  return 0;
}

ExprCollation CollationOfExpr(const Expr& e) {
  using enum ExprCollation::Strength;
  if (const Expr* const written = FindCollate(e))
    return {static_cast<uint32_t>(written->index), kExplicit};
  const uint32_t oid = ImplicitCollationOf(e);
  return {oid, oid == 0 ? kNone : kImplicit};
}

const FunctionDef* FindCollatedOperator(std::string_view name) {
  static const auto* const all = new FunctionList(CollatedOperators());
  const auto found = std::ranges::find(*all, name, &FunctionDef::name);
  return found == all->end() ? nullptr : &*found;
}

std::string CollationNameIn(const Expr& e) {
  const auto oid = static_cast<uint32_t>(e.index);
  const NamedCollation* const known = FindNamedCollation(oid);
  return known == nullptr ? CollationMarker(oid, CollationOf(e.type.id))
                          : QuoteIdentifier(known->name);
}

ExprPtr MakeCollate(ExprPtr e, uint32_t oid, Collation rules, int position) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCast;
  out->type = Type{WithCollation(e->type.id, rules), e->type.typmod};
  out->cast = Cast{e->type.id, out->type.id, CastContext::kImplicit, nullptr};
  out->index = static_cast<int>(oid);
  out->domain = e->domain;
  out->position = position;
  out->args.push_back(std::move(e));
  return out;
}

SqlResult<Collation> DeriveCollation(std::span<const ExprPtr> args) {
  const bool any = std::ranges::any_of(args, [](const ExprPtr& arg) {
    return arg != nullptr && RulesOfValues(arg->type.id) != Collation::kDefault;
  });
  if (!any) return Collation::kDefault;
  const Expr* decides = nullptr;
  std::vector<Type> types;
  for (const ExprPtr& arg : args) {
    if (arg == nullptr) continue;
    types.push_back(arg->type);
    const Expr* const collate = FindCollate(*arg);
    if (collate == nullptr) continue;
    if (decides != nullptr && CollationOf(decides->type.id) != CollationOf(collate->type.id)) {
      return errors::Make(sqlstate::kCollationMismatch,
                          "collation mismatch between explicit collations \"" + NameOf(*decides) +
                              "\" and \"" + NameOf(*collate) + "\"")
          .At(collate->position);
    }
    decides = collate;
  }
  return decides == nullptr ? CommonCollation(types) : CollationOf(decides->type.id);
}

ExprPtr WithRules(const ExprPtr& e, Collation rules) {
  if (!IsCollatable(e->type.id) || CollationOf(e->type.id) == rules) return e;
  const TypeId wanted = WithCollation(e->type.id, rules);
  const bool relabeled = e->kind == ExprKind::kCast && e->implicit && e->cast.fn == nullptr &&
                         e->args[0]->type == Type{wanted, e->type.typmod};
  if (relabeled) return e->args[0];
  auto out = std::make_shared<Expr>();
  if (IsConstant(*e) || e->kind == ExprKind::kParameter) {
    *out = *e;
    out->type.id = wanted;
    return out;
  }
  out->kind = ExprKind::kCast;
  out->type = Type{wanted, e->type.typmod};
  out->cast = Cast{e->type.id, wanted, CastContext::kImplicit, nullptr};
  out->cast_context = CastContext::kImplicit;
  out->implicit = true;
  out->position = e->position;
  out->args.push_back(e);
  return out;
}

ExprPtr OrderedBy(ExprPtr e) {
  const bool same = IsCollate(*e) && RulesOfKeys(CollationOf(e->type.id)) == Collation::kDefault &&
                    !IsCollated(e->args[0]->type.id);
  return same ? e->args[0] : e;
}

namespace {

// The columns of one call whose collations differ; null: they are further down, or there are none.
struct Contradiction {
  const Expr* first = nullptr;
  const Expr* second = nullptr;
};
Contradiction FindContradiction(const Expr& e) {
  Contradiction out;
  for (const ExprPtr& arg : e.args) {
    const Collation rules = CollationOf(arg->type.id);
    if (rules == kOpenCollation) return FindContradiction(*arg);
    if (rules == Collation::kDefault) continue;
    if (out.first == nullptr) {
      out.first = arg.get();
    } else if (CollationOf(out.first->type.id) != rules && out.second == nullptr) {
      out.second = arg.get();
    }
  }
  return out;
}

std::string NameOfRules(const Expr& e) {
  const auto all = NamedCollations();
  const auto known = std::ranges::find(all, CollationOf(e.type.id), &NamedCollation::rules);
  return known == all.end() ? "" : " \"" + known->name + "\"";
}

}  // namespace

SqlStatus CheckDecided(const Expr& key) {
  if (CollationOf(key.type.id) != kOpenCollation) return {};
  const Contradiction found = FindContradiction(key);
  const bool named = found.second != nullptr && !NameOfRules(*found.first).empty() &&
                     !NameOfRules(*found.second).empty();
  SqlError error =
      errors::Make(sqlstate::kCollationMismatch, "collation mismatch between implicit collations");
  if (named) error.message += NameOfRules(*found.first) + " and" + NameOfRules(*found.second);
  error.hint =
      "You can choose the collation by applying the COLLATE clause to one or both expressions.";
  error.position = found.second == nullptr ? key.position : found.second->position;
  return error;
}

namespace {

bool ShowsAddedDefault(const ExprPtr& e) {
  if (!IsCollatable(e->type.id) || FindCollate(*e) != nullptr) return false;
  if (IsCollate(*e)) return e->index == static_cast<int>(kDefaultCollationOid);
  return std::ranges::any_of(e->args, ShowsAddedDefault);
}

// Without the cast that gives the operands of a call the same rules.
const Expr* WithOwnRules(const Expr* e) {
  const bool aligns =
      e->kind == ExprKind::kCast && e->implicit && e->cast.fn == nullptr && !IsCollate(*e);
  return aligns ? WithOwnRules(e->args[0].get()) : e;
}

}  // namespace

ExprPtr WithCollationKept(const Expr& e) {
  if (e.args.size() < 2 || std::ranges::none_of(e.args, ShowsAddedDefault)) return nullptr;
  for (const ExprPtr& other : e.args) {
    const Expr& own = *WithOwnRules(other.get());
    const ExprCollation collation = CollationOfExpr(own);
    const bool decides =
        IsCollated(own.type.id) || collation.strength == ExprCollation::Strength::kExplicit;
    if (!decides || collation.oid == 0 || ShowsAddedDefault(other)) continue;
    auto out = std::make_shared<Expr>(e);
    for (ExprPtr& arg : out->args) {
      if (ShowsAddedDefault(arg))
        arg = MakeCollate(arg, collation.oid, CollationOf(own.type.id), arg->position);
    }
    return out;
  }
  return nullptr;
}

SqlError OpenCollation(std::string_view what) {
  return errors::Make(sqlstate::kIndeterminateCollation,
                      "could not determine which collation to use for " + std::string(what))
      .WithHint("Use the COLLATE clause to set the collation explicitly.");
}

}  // namespace steno::sql
