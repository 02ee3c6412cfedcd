#include "sql/binder/expr_binder.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/row_type.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr/user_operators.h"
#include "sql/binder/stack_guard.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/binder/stored/relation_constant.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"
#include "sql/parser/ast_print.h"
#include "sql/types/bit_string.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/limits.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

std::shared_ptr<Expr> NewNode(ExprKind kind, Type type, ExprList args, int position) {
  auto e = std::make_shared<Expr>();
  e->kind = kind;
  e->type = type;
  e->args = std::move(args);
  e->position = position;
  return e;
}

ExprPtr At(ExprPtr e, int position) {
  auto copy = std::make_shared<Expr>(*e);
  copy->position = position;
  return copy;
}

constexpr Type kBoolType{TypeId::kBool};

// Whether the column is found by its table's name, too, which another table may hide.
bool IsReached(const Scope& scope, const ScopeColumn& column) {
  ast::ColumnRef qualified;
  qualified.names = {column.table, column.name};
  const SqlResult<const ScopeColumn*> found = scope.Find(qualified);
  return found.has_value() && (*found)->id == column.id;
}

// Marks a call without arguments to be printed without parentheses.
SqlResult<ExprPtr> AsKeyword(const SqlResult<ExprPtr>& call) {
  if (!call.has_value()) return call;
  auto marked = std::make_shared<Expr>(**call);
  marked->flag = true;
  return ExprPtr(std::move(marked));
}

// pg_subscription.substream is boolean, as in PostgreSQL 15. Later versions have a "char" with the
// third value 'p', for which their clients test. No subscription has that mode.
bool TestsParallelStreaming(const Scope* scope, const ast::Expr& operand, const ast::Expr& value) {
  constexpr uint32_t kPgSubscriptionOid = 6100;
  if (scope == nullptr || operand.kind != ast::ExprKind::kColumnRef ||
      value.kind != ast::ExprKind::kLiteral || ast::As<ast::Literal>(value).text != "p") {
    return false;
  }
  const auto& column = ast::As<ast::ColumnRef>(operand);
  if (column.star || column.names.back() != "substream") return false;
  const SqlResult<const ScopeColumn*> found = scope->Find(column);
  return found.has_value() && (*found)->source.relation == kPgSubscriptionOid;
}

// Returns the table whose stored expression names its `tableoid`, or null. In CREATE TABLE it has
// no id yet.
const TableDescriptor* TableOfStoredOid(const ast::ColumnRef& e, const Scope& scope,
                                        std::string_view construct) {
  const bool by_name = construct == kCheckConstruct || construct == kStoredConstruct ||
                       construct == kGenerationConstruct;
  if (!by_name || e.names.back() != "tableoid" || scope.tables().size() != 1) return nullptr;
  const TableDescriptor* const table = scope.tables()[0].stored;
  // The stand-in for a domain's VALUE has no schema.
  if (table == nullptr || table->schema_id == 0 || table->tree != nullptr) return nullptr;
  const ast::Names full = {scope.tables()[0].schema, table->name, "tableoid"};
  const bool names_it =
      e.names.size() <= full.size() && std::equal(e.names.rbegin(), e.names.rend(), full.rbegin());
  return names_it ? table : nullptr;
}

// Returns the column that `e` means if it is the `tableoid` of a policy's row, or else null.
const ScopeColumn* FindRowOid(const ast::ColumnRef& e, const Scope& scope) {
  if (e.names.back() != "tableoid") return nullptr;
  ast::ColumnRef hidden;
  hidden.names = e.names;
  hidden.names.back() = kRowOidColumn;
  const SqlResult<const ScopeColumn*> found = scope.Find(hidden);
  return found.has_value() ? *found : nullptr;
}

void NoteOwnSystemColumn(const BindContext& context, const ast::ColumnRef& e,
                         const ScopeTable* table) {
  if (context.resolutions == nullptr) return;
  if (const std::optional<Reference> row = context.resolutions->OwnRowOf(table))
    context.resolutions->Note(e.resolved, {*row, OwnColumnNamed(e.names.back())});
}

// A view's definition has to show the column's name, and not how its value is computed.
// REQUIRES: `table` is an element of `scope` or of one of its parents.
ExprPtr NoteSystemColumn(const BindContext& context, const ast::ColumnRef& e,
                         const ScopeTable& table, const Scope& scope, const ExprPtr& value) {
  NoteOwnSystemColumn(context, e, &table);
  if (context.log == nullptr) return value;
  const Scope* home = &scope;
  const auto is_table = [&table](const ScopeTable& one) { return &one == &table; };
  while (std::ranges::none_of(home->tables(), is_table)) home = home->parent();
  const auto any = std::ranges::find(home->columns(), table.alias, &ScopeColumn::table);
  const ColumnId id = any == home->columns().end() ? table.first : any->id;
  return context.log->NoteColumn(e, {.name = e.names.back(), .table = table.alias, .id = id}, *home,
                                 value);
}

}  // namespace

SqlResult<ExprPtr> ExprBinder::Bind(const ast::Expr& e) {
  const StackGuard stack;
  if (stack.exceeded()) return errors::StatementTooComplex();
  const StoredTextScope stored(&context_, e.is_stored);
  const TreeScope tree(&context_, e.resolved);
  if (context_.log == nullptr) return BindNode(e);
  ASSIGN_OR_RETURN(ExprPtr bound, BindNode(e));
  const Pending* owner = pending_;
  for (const SubqueryPlace& place : context_.places) {
    // GROUPING and aggregates may belong to an outer query.
    const Pending* const outer = place.binder->pending_;
    if (bound->kind == ExprKind::kColumn &&
        (std::ranges::count(outer->groupings, bound->index, &PendingGrouping::column) > 0 ||
         std::ranges::count(outer->aggregates, bound->index, &PendingAggregate::column) > 0))
      owner = outer;
  }
  return context_.log->Note(e, std::move(bound), *owner);
}

SqlResult<ExprPtr> ExprBinder::BindNode(const ast::Expr& e) {
  using ast::As;
  using ast::ExprKind;
  switch (e.kind) {
    case ExprKind::kLiteral:
      return BindLiteral(As<ast::Literal>(e));
    case ExprKind::kColumnRef:
      return BindColumn(As<ast::ColumnRef>(e));
    case ExprKind::kParameter:
      return BindParameter(As<ast::Parameter>(e));
    case ExprKind::kTypeCast:
      return BindTypeCast(As<ast::TypeCast>(e));
    case ExprKind::kUnaryOp:
      return BindUnary(As<ast::UnaryOp>(e));
    case ExprKind::kBinaryOp:
      return BindBinary(As<ast::BinaryOp>(e));
    case ExprKind::kBool:
      return BindBoolExpr(As<ast::BoolExpr>(e));
    case ExprKind::kNot: {
      ASSIGN_OR_RETURN(ExprPtr arg, BindBool(*As<ast::NotExpr>(e).operand, "NOT"));
      return MakeNot(std::move(arg));
    }
    case ExprKind::kIsTest:
      return BindIsTest(As<ast::IsTest>(e));
    case ExprKind::kIsDistinct:
      return BindIsDistinct(As<ast::IsDistinct>(e));
    case ExprKind::kLike:
      return BindLike(As<ast::LikeExpr>(e));
    case ExprKind::kBetween:
      return BindBetween(As<ast::BetweenExpr>(e));
    case ExprKind::kInList:
      return BindInList(As<ast::InList>(e));
    case ExprKind::kQuantified:
      return BindQuantified(As<ast::QuantifiedExpr>(e));
    case ExprKind::kSubquery:
      return BindSubquery(As<ast::SubqueryExpr>(e));
    case ExprKind::kCase:
      return BindCase(As<ast::CaseExpr>(e));
    case ExprKind::kConditional:
      return BindConditional(As<ast::ConditionalExpr>(e));
    case ExprKind::kFunctionCall:
      return BindCall(As<ast::FunctionCall>(e));
    case ExprKind::kSqlValue:
      return BindSqlValue(As<ast::SqlValue>(e));
    case ExprKind::kArray:
      return BindArray(As<ast::ArrayExpr>(e), Type{TypeId::kInvalid});
    case ExprKind::kRow:
      return BindRow(As<ast::RowExpr>(e));
    case ExprKind::kIndirection:
      return BindIndirection(As<ast::Indirection>(e));
    case ExprKind::kCollate:
      return BindCollate(As<ast::CollateExpr>(e));
    case ExprKind::kDefault:
      return errors::SyntaxError("DEFAULT is not allowed in this context", e.position);
    case ExprKind::kGroupingSet:
      return Unsupported("grouping sets are", e.position);
    case ExprKind::kCurrentOf:
      return Unsupported("WHERE CURRENT OF is", e.position);
  }
  return errors::Internal("unknown kind of expression");
}

SqlResult<ExprPtr> ExprBinder::BindBool(const ast::Expr& e, std::string_view construct) {
  ASSIGN_OR_RETURN(ExprPtr bound, Bind(e));
  if (bound->position == 0) bound = At(std::move(bound), e.position);
  return CoerceToBool(context_, std::move(bound), construct);
}

SqlResult<ExprPtr> ExprBinder::BindTyped(const ast::Expr& e) {
  ASSIGN_OR_RETURN(ExprPtr bound, Bind(e));
  return ResolveUnknown(context_, std::move(bound));
}

SqlResult<ExprList> ExprBinder::BindAll(const ast::ExprList& list) {
  ExprList out;
  for (const ast::ExprPtr& e : list) {
    ASSIGN_OR_RETURN(ExprPtr bound, Bind(*e));
    out.push_back(std::move(bound));
  }
  return out;
}

SqlResult<ExprPtr> ExprBinder::BindLiteral(const ast::Literal& e) {
  using LiteralType = ast::Literal::Type;
  Type type{TypeId::kUnknown};
  Datum value;
  switch (e.type) {
    case LiteralType::kNull:
      break;
    case LiteralType::kBool:
      type = kBoolType;
      value = Datum::Bool(e.text == "true");
      break;
    case LiteralType::kString:
      if (context_.resolutions != nullptr && !e.is_stored) {
        RETURN_IF_ERROR(WithPosition(CheckNoMarker(e.text), e.position));
      }
      value = Datum::String(e.text);
      break;
    case LiteralType::kInteger:
    case LiteralType::kNumeric: {
      ASSIGN_OR_RETURN(const Numeric number, WithPosition(Numeric::Parse(e.text), e.position));
      std::optional<int64_t> integer;
      if (e.type == LiteralType::kInteger) integer = number.ToInt64();
      if (integer.has_value()) {
        const bool small = *integer >= INT32_MIN && *integer <= INT32_MAX;
        type = Type{small ? TypeId::kInt4 : TypeId::kInt8};
        value = Datum::Int(*integer);
      } else {
        type = Type{TypeId::kNumeric};
        value = Datum::FromNumeric(number);
      }
      break;
    }
    case LiteralType::kBits:
    case LiteralType::kHexBits: {
      const char prefix = e.type == LiteralType::kBits ? 'b' : 'x';
      ASSIGN_OR_RETURN(value, WithPosition(ParseBits(prefix + e.text), e.position));
      type = Type{kBitType};
      break;
    }
  }
  return At(MakeConstant(type, std::move(value)), e.position);
}

// The name has not been that of a column in FROM.
SqlResult<ExprPtr> ExprBinder::BindResolvedName(const ast::ColumnRef& e) {
  using enum Reference::Kind;
  const bool is_call = e.resolved->Find(kCallOnRow) != nullptr && !e.star;
  if (!is_call && e.resolved->Find(kParameter) == nullptr)
    return e.resolved->Find(kOwnRow) != nullptr ? BindOwnRow(e) : BindWholeRow(e);
  ASSIGN_OR_RETURN(ExprPtr value, is_call ? BindCallOnRow(e) : FindVariable(e));
  if (value == nullptr) return errors::UndefinedColumn(ToSql(e)).At(e.position);
  return value;
}

SqlResult<ExprPtr> ExprBinder::BindColumn(const ast::ColumnRef& e) {
  if (e.resolved != nullptr && !e.resolved->own.empty()) return BindResolvedName(e);
  if (e.star) return BindWholeRow(e);
  if (scope_ == nullptr || options_.prefers_variables) {
    ASSIGN_OR_RETURN(ExprPtr variable, FindVariable(e));
    if (variable != nullptr) return variable;
  }
  // The word is not reserved, since columns and variables of earlier releases may have the name.
  const bool is_system_user = e.names.size() == 1 && e.names[0] == "system_user";
  if (scope_ == nullptr) {
    if (is_system_user) return AsKeyword(MakeCall(e.names[0], {}, e.position));
    return errors::FeatureNotSupported("cannot use column reference in " +
                                       std::string(options_.construct))
        .At(e.position);
  }
  RETURN_IF_ERROR(CheckQualifiers(context_.view, e));
  SqlResult<const ScopeColumn*> found = scope_->Find(e);
  if (context_.variables != nullptr) {
    const auto is_hidden = [&](const SubqueryPlace& place) {
      if (place.scope == nullptr || !place.binder->options_.prefers_variables) return false;
      const SqlResult<const ScopeColumn*> outside = place.scope->Find(e);
      return outside.has_value() && *outside == *found;
    };
    bool is_column = found.has_value() && std::ranges::none_of(context_.places, is_hidden);
    if (!found.has_value()) {
      ASSIGN_OR_RETURN(is_column, HidesParameter(e, found.error()));
    }
    ASSIGN_OR_RETURN(ExprPtr variable, ChooseVariable(e, is_column));
    if (variable != nullptr) return variable;
  }
  // In a stored query, a column that has been renamed to a table's name does not hide its row.
  if (found.has_value() && (*found)->is_qualified && e.names.size() == 1 &&
      FindTable(e.names[0]) != nullptr && IsReached(*scope_, **found)) {
    return BindWholeRow(e);
  }
  if (!found.has_value() && found.error().sqlstate != sqlstate::kAmbiguousColumn) {
    // A table's name alone stands for its row.
    if (e.names.size() == 1 && FindTable(e.names[0]) != nullptr) return BindWholeRow(e);
    if (is_system_user) return AsKeyword(MakeCall(e.names[0], {}, e.position));
    if (const auto* table = TableOfStoredOid(e, *scope_, options_.construct)) {
      NoteOwnSystemColumn(context_, e, &scope_->tables()[0]);
      return MakeTableOid(table->id, e.position);
    }
    if (IsSystemColumnName(e.names.back()) || e.names.back() == kHiddenKeyName) {
      ASSIGN_OR_RETURN(const ScopeTable* table, scope_->TableOf(e));
      if (table != nullptr) {
        ASSIGN_OR_RETURN(const ExprPtr value, SystemColumn(*table, e.names.back(), e.position));
        return NoteSystemColumn(context_, e, *table, *scope_, value);
      }
      if (const ScopeColumn* const oid = FindRowOid(e, *scope_)) found = oid;
    }
  }
  if (!found.has_value() && found.error().sqlstate == sqlstate::kUndefinedColumn &&
      e.names.size() == 2 && context_.mode.tree == nullptr && FindTable(e.names[0]) != nullptr) {
    ASSIGN_OR_RETURN(ExprPtr call, BindCallOnRow(e));
    if (call != nullptr) return call;
  }
  if (!found.has_value()) return std::move(found).error();
  NoteColumnRef(context_, e, **found);
  context_.reads.columns.push_back((*found)->id);
  ExprPtr column = At(context_.columns.Ref((*found)->id), e.position);
  return context_.log == nullptr ? column : context_.log->NoteColumn(e, **found, *scope_, column);
}

SqlResult<ExprPtr> ExprBinder::BindParameter(const ast::Parameter& e) {
  ASSIGN_OR_RETURN(ExprPtr argument, FindArgument(e.number, e.position));
  if (argument != nullptr) return argument;
  const bool valid = context_.parameters.allowed && e.number >= 1 && e.number <= kParametersMax;
  if (!valid) return errors::UndefinedParameter(e.number).At(e.position);
  const auto index = static_cast<size_t>(e.number - 1);
  if (context_.parameters.types.size() <= index) context_.parameters.types.resize(index + 1);
  Type type = context_.parameters.types[index];
  if (type.id == TypeId::kInvalid) type = Type{TypeId::kUnknown};
  // Reading a composite value checks no domains.
  return CheckedFields(context_, At(MakeParameter(e.number - 1, type), e.position));
}

SqlResult<ExprPtr> ExprBinder::BindTypeCast(const ast::TypeCast& e) {
  TypePtr domain;
  SqlResult<Type> known =
      LookUpType(context_, e.type, &domain,
                 context_.resolutions == nullptr && !context_.mode.prints() ? RowTypes::kAll
                                                                            : RowTypes::kPermanent);
  if (!known.has_value()) {
    const bool may_be_row = e.operand->kind == ast::ExprKind::kRow ||
                            (e.operand->kind == ast::ExprKind::kLiteral &&
                             ast::As<ast::Literal>(*e.operand).type == ast::Literal::Type::kNull);
    if (!may_be_row || IsNeedsLoading(known.error())) return std::move(known).error();
    ASSIGN_OR_RETURN(const ExprPtr operand, Bind(*e.operand));
    ASSIGN_OR_RETURN(ExprPtr row, CastToRelation(context_, e.type, operand, e.position));
    if (row == nullptr) return std::move(known).error();
    return row;
  }
  const Type type = *known;
  if (e.operand->kind == ast::ExprKind::kArray && IsTrueArray(type.id) &&
      (context_.mode.purpose != TextMode::Purpose::kRewrite || !e.is_stored ||
       ast::As<ast::ArrayExpr>(*e.operand).elements.empty())) {
    ASSIGN_OR_RETURN(ExprPtr array, BindArray(ast::As<ast::ArrayExpr>(*e.operand), type));
    ASSIGN_OR_RETURN(array, ExplicitCast(context_, std::move(array), type, e.position));
    if (domain == nullptr) return array;
    if (context_.log != nullptr) return context_.log->NoteDomain(e, domain->id, array);
    return CastToDomain(context_, array, *domain);
  }
  const bool vector = type.id == TypeId::kOidVector || type.id == TypeId::kInt2Vector;
  if (e.operand->kind == ast::ExprKind::kArray && vector) {
    // Its text is that of its elements.
    const Type wanted{ArrayOf(ElementOf(type.id))};
    ASSIGN_OR_RETURN(ExprPtr array, BindArray(ast::As<ast::ArrayExpr>(*e.operand), wanted));
    ExprPtr blank = MakeConstant(Type{TypeId::kText}, Datum::String(" "));
    ASSIGN_OR_RETURN(ExprPtr text,
                     MakeCall("array_to_string", {std::move(array), std::move(blank)}, e.position));
    return ExplicitCast(context_, std::move(text), type, e.position);
  }
  ASSIGN_OR_RETURN(ExprPtr operand, Bind(*e.operand));
  const bool only_runs = !context_.mode.prints() && context_.log == nullptr;
  if (only_runs && domain != nullptr && operand->domain == domain->id)
    return CoerceToDomain(context_, std::move(operand), {type, domain->id});
  if (context_.log != nullptr && domain == nullptr && operand->domain != 0 && operand->type == type)
    return context_.log->NoteDomain(e, 0, operand);
  ASSIGN_OR_RETURN(ExprPtr value, ApplyUserCast(context_, operand, type, CastContext::kExplicit));
  if (value == nullptr) {
    ASSIGN_OR_RETURN(value, ExplicitCast(context_, std::move(operand), type, e.position));
  }
  // An expression may name a relation that does not exist yet, such as its own table.
  if (context_.resolutions != nullptr && !context_.mode.prints() && !e.is_stored) {
    ASSIGN_OR_RETURN(value, LookUpRelation(context_, std::move(value)));
  }
  if (domain == nullptr) return WithDomain(std::move(value), 0);
  if (context_.log != nullptr) return context_.log->NoteDomain(e, domain->id, value);
  return CastToDomain(context_, value, *domain);
}

SqlResult<ExprPtr> ExprBinder::BindBoolExpr(const ast::BoolExpr& e) {
  const bool conjunction = e.op == ast::BoolExpr::Op::kAnd;
  ExprList args;
  for (const ast::ExprPtr& arg : e.args) {
    ASSIGN_OR_RETURN(ExprPtr bound, BindBool(*arg, conjunction ? "AND" : "OR"));
    // As in PostgreSQL, `(a AND b) AND c` is one list, in which `a AND b` is no key of GROUP BY.
    const bool starts_list = args.empty() && arg->kind == e.kind;
    if (!starts_list && bound->kind == (conjunction ? ExprKind::kAnd : ExprKind::kOr))
      pending_->dissolved.push_back(bound);
    args.push_back(std::move(bound));
  }
  // What BETWEEN comes to stands in parentheses of its own.
  if (context_.mode.prints()) {
    return ExprPtr(NewNode(conjunction ? ExprKind::kAnd : ExprKind::kOr, kBoolType, std::move(args),
                           e.position));
  }
  return At(conjunction ? MakeAnd(std::move(args)) : MakeOr(std::move(args)), e.position);
}

SqlResult<ExprPtr> ExprBinder::BindIsTest(const ast::IsTest& e) {
  using Test = ast::IsTest::Test;
  if (e.test >= Test::kJson) return JsonBinder(&context_, this).Test(e);
  if (e.test == Test::kNull) {
    ASSIGN_OR_RETURN(ExprPtr operand, Bind(*e.operand));
    ASSIGN_OR_RETURN(operand, LeaveOpen(context_, std::move(operand)));
    return At(MakeIsNull(std::move(operand), e.negated), e.position);
  }
  const std::string construct = std::string("IS ") + (e.negated ? "NOT " : "") +
                                (e.test == Test::kTrue    ? "TRUE"
                                 : e.test == Test::kFalse ? "FALSE"
                                                          : "UNKNOWN");
  ASSIGN_OR_RETURN(ExprPtr operand, BindBool(*e.operand, construct));
  if (e.test == Test::kUnknown) {
    auto unknown = std::make_shared<Expr>(*MakeIsNull(std::move(operand), e.negated));
    unknown->position = e.position;
    unknown->flag = true;
    return ExprPtr(std::move(unknown));
  }
  auto out = NewNode(ExprKind::kIsBool, kBoolType, {std::move(operand)}, e.position);
  out->flag = e.test == Test::kTrue;
  out->negated = e.negated;
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindBranch(const ast::Expr& e, std::string_view construct) {
  const size_t sets = pending_->sets.size();
  ++branch_depth_;
  SqlResult<ExprPtr> bound = Bind(e);
  --branch_depth_;
  // Sets are computed beforehand, so only a construct that skips arguments cannot have them.
  const bool skips = construct == "CASE" || construct == "COALESCE";
  if (!bound.has_value() || !skips || pending_->sets.size() == sets) return bound;
  return errors::FeatureNotSupported("set-returning functions are not allowed in " +
                                     std::string(construct))
      .WithHint(
          "You might be able to move the set-returning function into a "
          "LATERAL FROM item.")
      .At(pending_->sets.back().call->position);
}

SqlResult<ExprPtr> ExprBinder::BindCase(const ast::CaseExpr& e) {
  ExprPtr operand;
  if (e.operand != nullptr) {
    ASSIGN_OR_RETURN(operand, BindTyped(*e.operand));
    // The tests see only the operand's type, which is record for a variable of a composite type.
    if (const TypeId declared = DeclaredTypeIdOf(*operand);
        operand->type.id == TypeId::kRecord && IsComposite(declared)) {
      ASSIGN_OR_RETURN(const bool is_own,
                       UserOperator(&context_, this, "=", e.position).Find({operand, operand}));
      if (is_own) {
        ASSIGN_OR_RETURN(operand, CoerceArgument(context_, std::move(operand), declared));
      }
    }
  }
  ExprList conditions;
  ExprList results(1);  // ELSE goes first: of two types that become each other,
                        // its type is taken
  for (const ast::CaseExpr::When& when : e.whens) {
    ExprPtr condition;
    if (operand == nullptr) {
      ASSIGN_OR_RETURN(condition, BindBool(*when.condition, "CASE/WHEN"));
    } else {
      ExprPtr value;
      if (TestsParallelStreaming(scope_, *e.operand, *when.condition)) {
        value = MakeNull(operand->type);
      } else {
        ASSIGN_OR_RETURN(value, Bind(*when.condition));
      }
      ASSIGN_OR_RETURN(condition, MakeOperator("=", MakeCaseTest(operand->type), std::move(value),
                                               when.condition->position));
    }
    ASSIGN_OR_RETURN(ExprPtr result, BindBranch(*when.result, "CASE"));
    conditions.push_back(std::move(condition));
    results.push_back(std::move(result));
  }
  if (e.otherwise != nullptr) {
    ASSIGN_OR_RETURN(results[0], BindBranch(*e.otherwise, "CASE"));
  } else {
    results[0] = MakeNull(Type{TypeId::kUnknown});
  }
  ASSIGN_OR_RETURN(const DeclaredType type, UnifyTypes(context_, &results, "CASE"));
  ExprList args;
  const bool tests = operand != nullptr;
  if (tests) args.push_back(std::move(operand));
  for (size_t i = 0; i < conditions.size(); ++i) {
    args.push_back(std::move(conditions[i]));
    args.push_back(std::move(results[i + 1]));
  }
  args.push_back(std::move(results[0]));
  auto out = NewNode(ExprKind::kCase, type.base, std::move(args), e.position);
  out->domain = type.domain;
  out->flag = tests;
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindConditional(const ast::ConditionalExpr& e) {
  using Op = ast::ConditionalExpr::Op;
  const char* construct = e.op == Op::kCoalesce   ? "COALESCE"
                          : e.op == Op::kGreatest ? "GREATEST"
                          : e.op == Op::kLeast    ? "LEAST"
                                                  : "NULLIF";
  ExprList args;
  for (const ast::ExprPtr& arg : e.args) {
    ASSIGN_OR_RETURN(ExprPtr bound, BindBranch(*arg, construct));
    args.push_back(std::move(bound));
  }
  if (e.op == Op::kNullIf) {
    ASSIGN_OR_RETURN(ExprPtr own, UserOperator(&context_, this, "=", e.position).NullIf(args));
    if (own != nullptr) return own;
    const auto is_day_or_moment = [](const ExprPtr& arg) {
      return arg->type.id == TypeId::kDate || arg->type.id == TypeId::kTimestamp ||
             arg->type.id == TypeId::kTimestampTz;
    };
    if (args[0]->type.id != args[1]->type.id && is_day_or_moment(args[0]) &&
        is_day_or_moment(args[1])) {
      // These compare without becoming of one type: the first stays what it is.
      const Type type = args[0]->type;
      const ExprPtr first = MakeCaseTest(type);
      ASSIGN_OR_RETURN(ExprPtr equal, MakeOperator("=", first, std::move(args[1]), e.position));
      ExprList parts = {std::move(args[0]), std::move(equal), MakeNull(type), first};
      auto out = NewNode(ExprKind::kCase, type, std::move(parts), e.position);
      out->flag = true;
      return ExprPtr(std::move(out));
    }
    const Type declared = args[0]->type;
    ASSIGN_OR_RETURN(ExprPtr equal, MakeComparison(ExprKind::kNullIf, "=", std::move(args[0]),
                                                   std::move(args[1]), e.position));
    auto out = std::make_shared<Expr>(*equal);
    out->type = IsComposite(declared.id) ? declared : out->args[0]->type;
    return ExprPtr(std::move(out));
  }
  ASSIGN_OR_RETURN(const DeclaredType type, UnifyTypes(context_, &args, construct));
  const ExprKind kind = e.op == Op::kCoalesce ? ExprKind::kCoalesce : ExprKind::kMinMax;
  if (kind == ExprKind::kMinMax && !IsComparable(type.base.id)) {
    return errors::Make(
        sqlstate::kUndefinedFunction,
        "could not identify a comparison function for type " + FormatType(type.base));
  }
  auto out = NewNode(kind, type.base, std::move(args), e.position);
  out->domain = type.domain;
  out->flag = e.op == Op::kGreatest;
  return ExprPtr(std::move(out));
}

SqlResult<ExprPtr> ExprBinder::BindCollate(const ast::CollateExpr& e) {
  ASSIGN_OR_RETURN(ExprPtr operand, BindTyped(*e.operand));
  if (!IsCollatable(operand->type.id) && IsStringType(operand->type.id)) {
    // Names of the catalog.
    ASSIGN_OR_RETURN(operand, CoerceArgument(context_, std::move(operand), TypeId::kText));
  }
  if (!IsCollatable(operand->type.id)) {
    return errors::DatatypeMismatch("collations are not supported by type " +
                                    FormatType(operand->type))
        .At(e.position);
  }
  ASSIGN_OR_RETURN(const FoundCollation found,
                   WithPosition(LookUpCollation(context_, e.collation, e.resolved), e.position));
  return MakeCollate(std::move(operand), found.oid, found.rules, e.position);
}

SqlResult<ExprPtr> ExprBinder::BindRow(const ast::RowExpr& e) {
  if (IsRowList(e)) return BindRowList(e);
  ASSIGN_OR_RETURN(ExprList fields, BindFields(e));
  for (ExprPtr& field : fields) {
    ASSIGN_OR_RETURN(field, LeaveOpen(context_, std::move(field)));
  }
  return ExprPtr(NewNode(ExprKind::kRow, Type{TypeId::kRecord}, std::move(fields), e.position));
}

SqlResult<ExprList> ExprBinder::BindElements(const ast::ArrayExpr& e, Type wanted) {
  if (wanted.id == TypeId::kInvalid) return BindAll(e.elements);
  // An interval's modifier decides what a literal means. Other modifiers apply to the whole array.
  const TypeId id = ElementOf(wanted.id);
  const Type type = id == TypeId::kInterval ? Type{id, wanted.typmod} : Type{id};
  ExprList out;
  for (const ast::ExprPtr& element : e.elements) {
    if (element->kind == ast::ExprKind::kArray) {
      ASSIGN_OR_RETURN(ExprPtr inner, BindArray(ast::As<ast::ArrayExpr>(*element), wanted));
      out.push_back(std::move(inner));
      continue;
    }
    ASSIGN_OR_RETURN(ExprPtr bound, Bind(*element));
    if (!IsTrueArray(bound->type.id)) {
      ASSIGN_OR_RETURN(bound, ExplicitCast(context_, std::move(bound), type, element->position));
    }
    out.push_back(std::move(bound));
  }
  return out;
}

SqlResult<ExprPtr> ExprBinder::BindArray(const ast::ArrayExpr& e, Type wanted) {
  if (e.elements.empty() && wanted.id != TypeId::kInvalid) {
    if (context_.mode.prints())
      return ExprPtr(NewNode(ExprKind::kArray, Type{wanted.id}, {}, e.position));
    return At(
        MakeConstant(Type{wanted.id}, Datum::FromArray(ArrayValue::Of(ElementOf(wanted.id), {}))),
        e.position);
  }
  if (e.elements.empty()) {
    return errors::Make(sqlstate::kIndeterminateDatatype, "cannot determine type of empty array")
        .WithHint(
            "Explicitly cast to the desired type, for example "
            "ARRAY[]::integer[].")
        .At(e.position);
  }
  ASSIGN_OR_RETURN(ExprList elements, BindElements(e, wanted));
  ASSIGN_OR_RETURN(const DeclaredType common, UnifyTypes(context_, &elements, "ARRAY"));
  const Type element = common.base;
  const TypeId array = IsTrueArray(element.id) ? element.id : ArrayOf(element.id);
  if (array == TypeId::kInvalid) {
    return errors::Make(sqlstate::kUndefinedObject,
                        "could not find array type for data type " + FormatType(element))
        .At(e.position);
  }
  auto out = NewNode(ExprKind::kArray, Type{array}, std::move(elements), e.position);
  out->domain = IsDomainArray(common.domain) ? common.domain : ArrayDomain(common);
  return ExprPtr(std::move(out));
}

}  // namespace steno::sql
