#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/extension_schemas.h"
#include "sql/binder/expr/search_objects.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr/user_operators.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/routine_access.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/upgrade/old_patterns.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr Type kPredicateType{TypeId::kBool};

SqlResult<ResolvedCall> ResolveBuiltinOperator(const BindContext& context, std::string_view name,
                                               std::span<const TypeId> types, int position) {
  SqlResult<ResolvedCall> call = WithPosition(
      WithUserCasts(context,
                    [&] {
                      return KeepBuiltInChoice(context, name, /*is_operator=*/true, types,
                                               ResolveOperatorCall(name, types));
                    }),
      position);
  if (call.has_value() && call->function->added_in > kOldestServedFormat) {
    RETURN_IF_ERROR(
        CheckNewSyntax(context.view, call->function->added_in, "operator " + std::string(name)));
  }
  if (call.has_value()) RETURN_IF_ERROR(CheckMayExecuteBuiltin(context, name, call->function->oid));
  return call;
}

// A `name` cannot carry a collation.
void CompareNamesAsText(Collation rules, ResolvedCall* call) {
  constexpr std::string_view kOrders[] = {"<", "<=", ">", ">="};
  // With a name among the operands, only a written COLLATE gives the default.
  const bool orders_by_default = rules == Collation::kDefault &&
                                 CurrentTextRules().sorts_by_language() &&
                                 std::ranges::count(call->params, TypeId::kName) > 0 &&
                                 std::ranges::count(kOrders, call->function->name) > 0;
  if (orders_by_default)
    call->function = FindOperatorExact(call->function->name, TypeId::kText, TypeId::kText);
  if (orders_by_default || !ComparesBytes(rules))
    std::ranges::replace(call->params, TypeId::kName, TypeId::kText);
}

bool IsRowConstructor(const ast::Expr& e) {
  return e.kind == ast::ExprKind::kRow && !IsRowList(ast::As<ast::RowExpr>(e));
}

SqlResult<ExprPtr> RecordOfFields(BindContext& context, ExprList fields, int position) {
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  row->position = position;
  for (ExprPtr& field : fields) {
    ASSIGN_OR_RETURN(row->args.emplace_back(), LeaveOpen(context, std::move(field)));
  }
  return ExprPtr(std::move(row));
}

// Returns the name by which the fields of two rows are compared.
SqlResult<std::string> RowOperatorName(const BindContext& context, const ast::OperatorName& op,
                                       const ExprList& left, int position) {
  if (op.schema.empty() || op.schema == "pg_catalog" || op.schema == "public") return op.name;
  // A dump writes the schema of the extension that the fields' type belongs to.
  for (const ExprPtr& field : left) {
    const std::array<TypeId, 2> types = {field->type.id, field->type.id};
    ASSIGN_OR_RETURN(const bool found, NamesExtensionOperator(op.schema, op.name, types, context));
    if (found) return op.name;
  }
  return Unsupported("comparing rows by an operator of another schema is", position);
}

// Other schemas than pg_catalog have the operators of extensions alone; other names find none.
SqlResult<std::string> NameFor(const BindContext& context, const ast::OperatorName& op,
                               const Expr& left, const Expr& right) {
  if (op.schema.empty() || op.schema == "pg_catalog") return op.name;
  const std::array<TypeId, 2> types = {left.type.id, right.type.id};
  ASSIGN_OR_RETURN(const bool found, NamesExtensionOperator(op.schema, op.name, types, context));
  return found ? op.name : op.schema + "." + op.name;
}

}  // namespace

SqlResult<ExprPtr> ExprBinder::MakeOperator(std::string_view name, ExprPtr left, ExprPtr right,
                                            int position) {
  ASSIGN_OR_RETURN(ExprPtr own, UserOperator(&context_, this, name, position).Apply({left, right}));
  if (own != nullptr) return own;
  return MakeComparison(ExprKind::kFunction, name, std::move(left), std::move(right), position);
}

SqlResult<ExprPtr> ExprBinder::MakeComparison(ExprKind kind, std::string_view op, ExprPtr left,
                                              ExprPtr right, int position) {
  const std::array<TypeId, 2> types = {left->type.id, right->type.id};
  ASSIGN_OR_RETURN(ResolvedCall call, ResolveBuiltinOperator(context_, op, types, position));
  ExprList args = {std::move(left), std::move(right)};
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(args));
  CompareNamesAsText(rules, &call);
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(args[i], CoerceArgument(context_, std::move(args[i]), call.params[i]));
  }
  RETURN_IF_ERROR(ApplyOutputCasts(context_, op, &args));
  RETURN_IF_ERROR(ApplyRules(rules, &call, &args));
  RETURN_IF_ERROR(ApplyRulesOfPattern(context_, *call.function, rules, &args));
  RETURN_IF_ERROR(ChoosePatternRules(context_, &call, &args));
  auto out = std::make_shared<Expr>();
  out->kind = kind;
  out->type = Type{call.result};
  out->domain =
      DomainOfBuiltInCall(context_, op, call.function->params, call.function->result, args);
  out->function = call.function;
  out->args = std::move(args);
  out->position = position;
  if (call.function->needs_catalog) context_.traits.needs_system_catalog = true;
  return WithSearchRules(context_, std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindUnary(const ast::UnaryOp& e) {
  ASSIGN_OR_RETURN(ExprPtr operand, Bind(*e.operand));
  ASSIGN_OR_RETURN(ExprPtr own, UserOperator(&context_, this, &e.op, e.position).Apply({operand}));
  if (own != nullptr) return own;
  const std::array<TypeId, 1> types = {operand->type.id};
  ASSIGN_OR_RETURN(const std::string name, NameFor(context_, e.op, *operand, *operand));
  ASSIGN_OR_RETURN(const ResolvedCall call,
                   ResolveBuiltinOperator(context_, name, types, e.position));
  ASSIGN_OR_RETURN(operand, CoerceArgument(context_, std::move(operand), call.params[0]));
  return MakeFunction(call.function, Type{call.result}, {std::move(operand)}, e.position);
}

SqlResult<ExprPtr> ExprBinder::BindBinary(const ast::BinaryOp& e) {
  const bool rows = e.left->kind == ast::ExprKind::kRow && e.right->kind == ast::ExprKind::kRow;
  if (rows) {
    ASSIGN_OR_RETURN(const ExprList left, BindFields(ast::As<ast::RowExpr>(*e.left)));
    ASSIGN_OR_RETURN(const ExprList right, BindFields(ast::As<ast::RowExpr>(*e.right)));
    ASSIGN_OR_RETURN(const std::string name, RowOperatorName(context_, e.op, left, e.position));
    return CompareRows(name, left, right, e.position);
  }
  const auto is_query = [](const ast::Expr& side) {
    return side.kind == ast::ExprKind::kSubquery &&
           ast::As<ast::SubqueryExpr>(side).type == ast::SubqueryExpr::Type::kScalar;
  };
  if (e.left->kind == ast::ExprKind::kRow && is_query(*e.right)) {
    ASSIGN_OR_RETURN(const ExprList left, BindFields(ast::As<ast::RowExpr>(*e.left)));
    ASSIGN_OR_RETURN(const ExprList right, BindOnlyRow(ast::As<ast::SubqueryExpr>(*e.right)));
    RETURN_IF_ERROR(CheckSubqueryWidth(right.size(), left.size(), e.position));
    ASSIGN_OR_RETURN(const std::string name, RowOperatorName(context_, e.op, left, e.position));
    return CompareRows(name, left, right, e.position);
  }
  ASSIGN_OR_RETURN(ExprPtr left, Bind(*e.left));
  ASSIGN_OR_RETURN(ExprPtr right, Bind(*e.right));
  ASSIGN_OR_RETURN(ExprPtr own,
                   UserOperator(&context_, this, &e.op, e.position).Apply({left, right}));
  if (own != nullptr) return own;
  ASSIGN_OR_RETURN(const std::string name, NameFor(context_, e.op, *left, *right));
  return MakeComparison(ExprKind::kFunction, name, std::move(left), std::move(right), e.position);
}

SqlResult<ExprList> ExprBinder::BindFields(const ast::RowExpr& e) {
  ExprList fields;
  for (const ast::ExprPtr& field : e.fields) {
    if (IsStar(*field)) {
      ASSIGN_OR_RETURN(const ExprList expanded, ExpandStar(*field));
      fields.insert(fields.end(), expanded.begin(), expanded.end());
    } else {
      ASSIGN_OR_RETURN(fields.emplace_back(), Bind(*field));
    }
    RETURN_IF_ERROR(WithPosition(CheckColumnCount(fields.size(), "ROW expressions"), e.position));
  }
  return fields;
}

SqlStatus ExprBinder::CheckCopies(const Expr& e, size_t copies) {
  constexpr size_t kCopiedNodesMax = 200'000;
  context_.limits.copied_nodes += copies * CountNodes(e, kCopiedNodesMax);
  if (context_.limits.copied_nodes > kCopiedNodesMax) return errors::StatementTooComplex();
  return {};
}

// (a, b) = (c, d) is a = c AND b = d; the orders have a kind of expression of their own.
SqlResult<ExprPtr> ExprBinder::CompareRows(std::string_view op, const ExprList& a,
                                           const ExprList& b, int position) {
  if (a.size() != b.size()) {
    return errors::SyntaxError("unequal number of entries in row expressions", position);
  }
  if (a.empty()) {
    return errors::FeatureNotSupported("cannot compare rows of zero length").At(position);
  }
  const bool equality = op == "=" || op == "<>";
  const bool ordering = op == "<" || op == "<=" || op == ">" || op == ">=";
  if (!equality && !ordering) return Unsupported("this comparison of rows is", position);
  if (equality) {
    ExprList parts;
    for (size_t i = 0; i < a.size(); ++i) {
      ASSIGN_OR_RETURN(ExprPtr part, MakeOperator(op, a[i], b[i], position));
      parts.push_back(std::move(part));
    }
    return op == "=" ? MakeAnd(std::move(parts)) : MakeOr(std::move(parts));
  }
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kRowCompare;
  out->type = kPredicateType;
  out->position = position;
  for (size_t i = 0; i < a.size(); ++i) {
    ASSIGN_OR_RETURN(const ExprPtr pair, MakeOperator(op, a[i], b[i], position));
    if (a.size() == 1) return pair;
    ASSIGN_OR_RETURN(const bool is_own,
                     UserOperator(&context_, this, op, position).Find({a[i], b[i]}));
    if (is_own) return Unsupported("ordering rows by a user-defined operator is", position);
    out->function = pair->function;
    out->args.insert(out->args.end(), pair->args.begin(), pair->args.end());
  }
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindIsDistinct(const ast::IsDistinct& e) {
  ExprPtr left;
  ExprPtr right;
  if (IsRowConstructor(*e.left) && IsRowConstructor(*e.right)) {
    ASSIGN_OR_RETURN(ExprList a, BindFields(ast::As<ast::RowExpr>(*e.left)));
    ASSIGN_OR_RETURN(ExprList b, BindFields(ast::As<ast::RowExpr>(*e.right)));
    // Records compare by the types of the left one, so each pair gets the types of its operator.
    for (size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
      if (a[i]->type.id == b[i]->type.id || IsRowType(a[i]->type.id)) continue;
      SqlResult<ExprPtr> pair = MakeComparison(ExprKind::kFunction, "=", a[i], b[i], e.position);
      if (!pair.has_value() && IsNeedsLoading(pair.error())) return pair;
      // Such a pair fails only if a comparison reaches it, and stored SQL may rely on that.
      if (!pair.has_value()) continue;
      a[i] = (*pair)->args[0];
      b[i] = (*pair)->args[1];
    }
    ASSIGN_OR_RETURN(left, RecordOfFields(context_, std::move(a), e.left->position));
    ASSIGN_OR_RETURN(right, RecordOfFields(context_, std::move(b), e.right->position));
  } else {
    ASSIGN_OR_RETURN(left, Bind(*e.left));
    ASSIGN_OR_RETURN(right, Bind(*e.right));
  }
  ASSIGN_OR_RETURN(ExprPtr own,
                   UserOperator(&context_, this, "=", e.position).IsDistinct({left, right}));
  if (own != nullptr) return e.negated ? MakeNot(std::move(own)) : own;
  SqlResult<ExprPtr> compared = MakeComparison(ExprKind::kIsDistinct, "=", left, right, e.position);
  if (!compared.has_value() && !IsNeedsLoading(compared.error())) {
    // A comparison with NULL needs no operator, which `json` lacks, for example.
    const auto is_null = [](const Expr& side) {
      return IsNullConstant(side) && side.type.id == TypeId::kUnknown;
    };
    if (is_null(*right)) return MakeIsNull(std::move(left), !e.negated);
    if (is_null(*left)) return MakeIsNull(std::move(right), !e.negated);
  }
  ASSIGN_OR_RETURN(const ExprPtr equal, std::move(compared));
  auto out = std::make_shared<Expr>(*equal);
  out->type = kPredicateType;
  out->negated = e.negated;
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindLike(const ast::LikeExpr& e) {
  const bool similar = e.op == ast::LikeExpr::Op::kSimilar;
  ASSIGN_OR_RETURN(ExprPtr operand, Bind(*e.operand));
  ASSIGN_OR_RETURN(ExprPtr pattern, Bind(*e.pattern));
  if (similar || e.escape != nullptr) {
    ExprList args = {std::move(pattern)};
    if (e.escape != nullptr) {
      ASSIGN_OR_RETURN(ExprPtr escape, Bind(*e.escape));
      args.push_back(std::move(escape));
    }
    ASSIGN_OR_RETURN(pattern, MakeCall(similar ? "similar_to_escape" : "like_escape",
                                       std::move(args), e.position));
  }
  std::string op = similar ? "~" : e.op == ast::LikeExpr::Op::kILike ? "~~*" : "~~";
  if (e.negated) op = "!" + op;
  return MakeOperator(op, std::move(operand), std::move(pattern), e.position);
}

SqlResult<ExprPtr> ExprBinder::BindBetween(const ast::BetweenExpr& e) {
  // Row constructors compare field by field: unlike in records, NULL is unknown.
  const bool rows =
      IsRowConstructor(*e.operand) && IsRowConstructor(*e.low) && IsRowConstructor(*e.high);
  const auto bind = [&](const ast::Expr& side) -> SqlResult<ExprPtr> {
    if (!rows) return Bind(side);
    auto row = std::make_shared<Expr>();
    row->kind = ExprKind::kRow;
    ASSIGN_OR_RETURN(row->args, BindFields(ast::As<ast::RowExpr>(side)));
    return ExprPtr(std::move(row));
  };
  ASSIGN_OR_RETURN(const ExprPtr operand, bind(*e.operand));
  ASSIGN_OR_RETURN(const ExprPtr low, bind(*e.low));
  ASSIGN_OR_RETURN(const ExprPtr high, bind(*e.high));
  RETURN_IF_ERROR(CheckCopies(*operand, e.symmetric ? 3 : 1));
  if (e.symmetric) {
    RETURN_IF_ERROR(CheckCopies(*low, 1));
    RETURN_IF_ERROR(CheckCopies(*high, 1));
  }
  // A parameter that one comparison has given its type has it in the next.
  const auto decided = [&](const ExprPtr& side) {
    const bool open = side->kind == ExprKind::kParameter && side->type.id == TypeId::kUnknown;
    const Type type =
        open ? context_.parameters.types[static_cast<size_t>(side->index)] : side->type;
    if (!open || type.id == TypeId::kInvalid) return side;
    auto copy = std::make_shared<Expr>(*side);
    copy->type = type;
    return ExprPtr(std::move(copy));
  };
  const auto compare = [&](const char* op, const ExprPtr& bound) -> SqlResult<ExprPtr> {
    if (!rows) return MakeOperator(op, decided(operand), decided(bound), e.position);
    const ExprList a = Rewrite(operand, decided)->args;
    const ExprList b = Rewrite(bound, decided)->args;
    SqlResult<ExprPtr> by_fields = CompareRows(op, a, b, e.position);
    if (by_fields.has_value() || IsNeedsLoading(by_fields.error())) return by_fields;
    const auto type_of = [](const ExprPtr& field) { return field->type.id; };
    if (!std::ranges::equal(a, b, {}, type_of, type_of)) return by_fields;
    // Records need no operator for their fields, and stored SQL may rely on that.
    ASSIGN_OR_RETURN(ExprPtr left, RecordOfFields(context_, a, e.position));
    ASSIGN_OR_RETURN(ExprPtr right, RecordOfFields(context_, b, e.position));
    return MakeOperator(op, std::move(left), std::move(right), e.position);
  };
  const auto between = [&](const ExprPtr& from, const ExprPtr& to) -> SqlResult<ExprPtr> {
    ASSIGN_OR_RETURN(ExprPtr above, compare(e.negated ? "<" : ">=", from));
    ASSIGN_OR_RETURN(ExprPtr below, compare(e.negated ? ">" : "<=", to));
    ExprList both = {std::move(above), std::move(below)};
    return e.negated ? MakeOr(std::move(both)) : MakeAnd(std::move(both));
  };
  ASSIGN_OR_RETURN(ExprPtr forward, between(low, high));
  if (!e.symmetric) return forward;
  ASSIGN_OR_RETURN(ExprPtr backward, between(high, low));
  ExprList both = {std::move(forward), std::move(backward)};
  return e.negated ? MakeAnd(std::move(both)) : MakeOr(std::move(both));
}

SqlResult<ExprPtr> ExprBinder::BindRowInList(const ast::InList& e) {
  ASSIGN_OR_RETURN(const ExprList operand, BindFields(ast::As<ast::RowExpr>(*e.operand)));
  for (const ExprPtr& field : operand) {
    // A column or constant is of a size with what it is compared with.
    if (field->args.empty()) continue;
    RETURN_IF_ERROR(CheckCopies(*field, e.list.size() - 1));
  }
  ExprList alternatives;
  for (const ast::ExprPtr& item : e.list) {
    if (item->kind != ast::ExprKind::kRow) return Unsupported("this IN over rows is", e.position);
    ASSIGN_OR_RETURN(const ExprList row, BindFields(ast::As<ast::RowExpr>(*item)));
    ASSIGN_OR_RETURN(ExprPtr same, CompareRows(e.negated ? "<>" : "=", operand, row, e.position));
    alternatives.push_back(std::move(same));
  }
  return e.negated ? MakeAnd(std::move(alternatives)) : MakeOr(std::move(alternatives));
}

SqlResult<ExprPtr> ExprBinder::BindInList(const ast::InList& e) {
  if (e.operand->kind == ast::ExprKind::kRow) return BindRowInList(e);
  ASSIGN_OR_RETURN(ExprPtr operand, Bind(*e.operand));
  ASSIGN_OR_RETURN(ExprList items, BindAll(e.list));
  // Two and more members without columns are one array, of a type that the operand has a say in.
  // Each other one is compared by itself, in the types of that comparison.
  const auto has_column = [](const ExprPtr& item) {
    return AnyNode(*item, [](const Expr& n) { return n.kind == ExprKind::kColumn; });
  };
  ExprList members;
  ExprList alone;
  for (ExprPtr& item : items) (has_column(item) ? alone : members).push_back(std::move(item));
  std::vector<Type> types = {operand->type};
  for (const ExprPtr& item : members) types.push_back(item->type);
  const SqlResult<Type> common = CommonType(types, "IN");
  bool listed = members.size() >= 2 && common.has_value();
  if (listed) {
    UserOperator op(&context_, this, e.negated ? "<>" : "=", e.position);
    // A variable of a composite type is a record, and only its expression knows that type.
    const ExprPtr member = common->id == TypeId::kRecord ? members[0] : MakeNull(*common);
    ASSIGN_OR_RETURN(const bool is_own, op.Find({operand, member}));
    listed = !is_own;
  }
  ExprList tests;
  if (!operand->args.empty() && e.list.size() > 1) {
    RETURN_IF_ERROR(CheckCopies(*operand, alone.size() + (listed ? 0 : members.size() - 1)));
  }
  if (!listed) {
    alone.insert(alone.begin(), members.begin(), members.end());
  } else {
    ASSIGN_OR_RETURN(const ExprPtr list, MakeInList(operand, std::move(members), common->id, e));
    // A list prints as `= ANY (ARRAY[..])`, which would compare with the elements of arrays.
    if (context_.mode.prints() && ElementOf(common->id) != TypeId::kInvalid) {
      for (size_t i = 1; i < list->args.size(); ++i) {
        ASSIGN_OR_RETURN(tests.emplace_back(), MakeOperator(e.negated ? "<>" : "=", list->args[0],
                                                            list->args[i], e.position));
      }
    } else {
      tests.push_back(list);
    }
  }
  for (ExprPtr& item : alone) {
    ASSIGN_OR_RETURN(ExprPtr compared,
                     MakeOperator(e.negated ? "<>" : "=", operand, std::move(item), e.position));
    tests.push_back(std::move(compared));
  }
  return e.negated ? MakeAnd(std::move(tests)) : MakeOr(std::move(tests));
}

SqlResult<ExprPtr> ExprBinder::MakeInList(const ExprPtr& operand, ExprList items, TypeId type,
                                          const ast::InList& e) {
  ExprList args;
  ExprPtr first;
  for (ExprPtr& item : items) {
    ASSIGN_OR_RETURN(item, CoerceArgument(context_, std::move(item), type));
    // All members have one type, so the first one's operator is that of the others.
    if (first != nullptr) {
      ASSIGN_OR_RETURN(item, CoerceArgument(context_, std::move(item), args[1]->type.id));
      args.push_back(std::move(item));
      continue;
    }
    ASSIGN_OR_RETURN(first, MakeComparison(ExprKind::kInList, "=", operand, item, e.position));
    args = first->args;
  }
  auto out = std::make_shared<Expr>(*first);
  out->args = std::move(args);
  out->negated = e.negated;
  out->type = kPredicateType;
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindQuantified(const ast::QuantifiedExpr& e) {
  ASSIGN_OR_RETURN(ExprPtr left, Bind(*e.left));
  ASSIGN_OR_RETURN(ExprPtr array, Bind(*e.array));
  ASSIGN_OR_RETURN(
      ExprPtr own,
      UserOperator(&context_, this, &e.op, e.position).ApplyToElements(left, array, e.all));
  if (own != nullptr) return own;
  if (array->type.id == TypeId::kUnknown) {
    TypeId element = left->type.id == TypeId::kUnknown ? TypeId::kText : left->type.id;
    // These would trim or cut a pattern, which is a text.
    const TypeId plain = Uncollated(element);
    const bool alters_text = plain == TypeId::kBpchar || plain == TypeId::kName;
    if (alters_text || !ResolveOperatorCall(e.op.name, std::array{element, element}).has_value()) {
      const auto call = ResolveOperatorCall(e.op.name, std::array{element, TypeId::kUnknown});
      if (call.has_value() && ArrayOf(call->params[1]) != TypeId::kInvalid)
        element = call->params[1];
    }
    ASSIGN_OR_RETURN(array, CoerceArgument(context_, std::move(array), ArrayOf(element)));
  }
  ASSIGN_OR_RETURN(const std::string name, NameFor(context_, e.op, *left, *array));
  return MakeQuantified(name, std::move(left), std::move(array), e.all, e.position);
}

SqlResult<ExprPtr> ExprBinder::MakeQuantified(std::string_view op, ExprPtr left, ExprPtr array,
                                              bool all, int position) {
  const TypeId element = ElementOf(array->type.id);
  if (element == TypeId::kInvalid) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "op ANY/ALL (array) requires array on right "
                        "side")
        .At(position);
  }
  const std::array<TypeId, 2> types = {left->type.id, element};
  ASSIGN_OR_RETURN(ResolvedCall call, ResolveBuiltinOperator(context_, op, types, position));
  ExprList sides = {left, array};
  ASSIGN_OR_RETURN(const Collation rules, DeriveCollation(sides));
  CompareNamesAsText(rules, &call);
  if (call.result != TypeId::kBool) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "op ANY/ALL (array) requires operator to yield "
                        "boolean")
        .At(position);
  }
  ASSIGN_OR_RETURN(left, CoerceArgument(context_, std::move(left), call.params[0]));
  const TypeId wanted = ArrayOf(call.params[1]);
  if (wanted != TypeId::kInvalid && call.params[1] != element && IsTrueArray(array->type.id)) {
    ASSIGN_OR_RETURN(array, CoerceArgument(context_, std::move(array), wanted));
  }
  sides = {std::move(left), std::move(array)};
  RETURN_IF_ERROR(ApplyRules(rules, &call, &sides));
  RETURN_IF_ERROR(ApplyRulesOfPattern(context_, *call.function, rules, &sides));
  RETURN_IF_ERROR(ChoosePatternRules(context_, &call, &sides));
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kArrayOp;
  out->type = kPredicateType;
  out->function = call.function;
  out->args = std::move(sides);
  out->flag = all;
  out->position = position;
  return ExprPtr(std::move(out));
}

}  // namespace steno::sql
