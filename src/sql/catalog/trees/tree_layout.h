// The stored form of each node of the syntax tree (docs/format.md). Internal to tree_codec.cc.
//
// These lists are format. The number of a kind, a field or an enumerator is its position in its
// list, whatever ast.h says: add to the end, and never reorder or remove. A node's condition
// states what the binder and the printers assume of a node.
#pragma once

#include <algorithm>
#include <array>
#include <tuple>

#include "sql/parser/ast.h"

namespace steno::sql::ast {

template <typename... T>
struct Kinds {};

Kinds<Literal, ColumnRef, Parameter, DefaultValue, TypeCast, UnaryOp, BinaryOp, BoolExpr, NotExpr,
      IsTest, IsDistinct, LikeExpr, BetweenExpr, InList, QuantifiedExpr, SubqueryExpr, CaseExpr,
      ConditionalExpr, FunctionCall, SqlValue, ArrayExpr, RowExpr, Indirection, CollateExpr,
      GroupingSet>
KindsOf(const Expr*);
Kinds<TableName, SubqueryRef, FunctionRef, Join> KindsOf(const TableRef*);
Kinds<Select, Values, SetOperation, NestedQuery> KindsOf(const QueryBody*);
Kinds<SelectStatement, InsertStatement, UpdateStatement, DeleteStatement, MergeStatement> KindsOf(
    const Statement*);

#define STENO_STORED_ENUM(Enum, ...)   \
  constexpr auto EnumeratorsOf(Enum) { \
    using enum Enum;                   \
    return std::array{__VA_ARGS__};    \
  }
STENO_STORED_ENUM(Literal::Type, kNull, kBool, kInteger, kNumeric, kString, kBits, kHexBits)
STENO_STORED_ENUM(BoolExpr::Op, kAnd, kOr)
STENO_STORED_ENUM(IsTest::Test, kNull, kTrue, kFalse, kUnknown, kJson, kJsonArray, kJsonObject,
                  kJsonScalar)
STENO_STORED_ENUM(LikeExpr::Op, kLike, kILike, kSimilar)
STENO_STORED_ENUM(SubqueryExpr::Type, kScalar, kExists, kArray, kIn, kAny, kAll)
STENO_STORED_ENUM(ConditionalExpr::Op, kCoalesce, kNullIf, kGreatest, kLeast)
STENO_STORED_ENUM(SortItem::Direction, kDefault, kAsc, kDesc, kUsing)
STENO_STORED_ENUM(SortItem::Nulls, kDefault, kFirst, kLast)
STENO_STORED_ENUM(FrameBound::Type, kUnboundedPreceding, kPreceding, kCurrentRow, kFollowing,
                  kUnboundedFollowing)
STENO_STORED_ENUM(WindowFrame::Unit, kRows, kRange, kGroups)
STENO_STORED_ENUM(WindowFrame::Exclude, kNoOthers, kCurrentRow, kGroup, kTies)
STENO_STORED_ENUM(JsonBehavior::Type, kNone, kError, kNull, kTrue, kFalse, kUnknown, kEmptyArray,
                  kEmptyObject, kDefault)
STENO_STORED_ENUM(JsonFormat, kNone, kJson, kJsonUtf8)
STENO_STORED_ENUM(JsonClauses::Nulls, kDefault, kNull, kAbsent)
STENO_STORED_ENUM(JsonClauses::Wrapper, kDefault, kNone, kConditional, kUnconditional)
STENO_STORED_ENUM(JsonClauses::Quotes, kDefault, kKeep, kOmit)
STENO_STORED_ENUM(JsonClauses::Column, kNone, kValue, kExists, kOrdinality, kNested)
STENO_STORED_ENUM(SqlValue::Function, kCurrentDate, kCurrentTime, kCurrentTimestamp, kLocalTime,
                  kLocalTimestamp, kCurrentRole, kCurrentUser, kUser, kSessionUser, kCurrentCatalog,
                  kCurrentSchema)
STENO_STORED_ENUM(Indirection::Step::Type, kField, kStar, kIndex, kSlice)
STENO_STORED_ENUM(GroupingSet::Type, kEmpty, kRollup, kCube, kSets)
STENO_STORED_ENUM(Join::Type, kInner, kLeft, kRight, kFull, kCross)
STENO_STORED_ENUM(CommonTableExpr::Materialized, kDefault, kAlways, kNever)
STENO_STORED_ENUM(LockingClause::Strength, kUpdate, kNoKeyUpdate, kShare, kKeyShare)
STENO_STORED_ENUM(LockingClause::Wait, kBlock, kNoWait, kSkipLocked)
STENO_STORED_ENUM(Select::Distinct, kNone, kDistinct, kOn)
STENO_STORED_ENUM(SetOperation::Op, kUnion, kIntersect, kExcept)
STENO_STORED_ENUM(InsertStatement::Overriding, kNone, kSystemValue, kUserValue)
STENO_STORED_ENUM(MergeWhen::Action, kNothing, kUpdate, kDelete, kInsert)
#undef STENO_STORED_ENUM

// `c` reads or writes the fields of `n`, and then tests the condition.
#define STENO_STORED_NODE(Node, condition, ...) \
  template <typename Codec>                     \
  void Layout(Node& n, Codec& c) {              \
    c.Fields(__VA_ARGS__);                      \
    c.Require(condition);                       \
  }
STENO_STORED_NODE(TypeName, true, n.resolved, n.names, n.modifiers, n.array_bounds,
                  n.interval_fields)
STENO_STORED_NODE(OperatorName, true, n.resolved, n.schema, n.name)
STENO_STORED_NODE(Literal, true, n.resolved, n.type, n.text)
STENO_STORED_NODE(ColumnRef, n.star || !n.names.empty(), n.resolved, n.names, n.star)
STENO_STORED_NODE(Parameter, true, n.resolved, n.number)
STENO_STORED_NODE(DefaultValue, true, n.resolved)
STENO_STORED_NODE(TypeCast, n.operand && !n.type.names.empty(), n.resolved, n.operand, n.type)
STENO_STORED_NODE(UnaryOp, n.operand && !n.op.name.empty(), n.resolved, n.op, n.operand)
STENO_STORED_NODE(BinaryOp, n.left&& n.right && !n.op.name.empty(), n.resolved, n.op, n.left,
                  n.right)
STENO_STORED_NODE(BoolExpr, n.args.size() > 1, n.resolved, n.op, n.args)
STENO_STORED_NODE(NotExpr, n.operand != nullptr, n.resolved, n.operand)
STENO_STORED_NODE(IsTest, n.operand != nullptr, n.resolved, n.test, n.negated, n.unique_keys,
                  n.operand)
STENO_STORED_NODE(IsDistinct, n.left&& n.right, n.resolved, n.negated, n.left, n.right)
STENO_STORED_NODE(LikeExpr, n.operand&& n.pattern, n.resolved, n.op, n.negated, n.operand,
                  n.pattern, n.escape)
STENO_STORED_NODE(BetweenExpr, n.operand&& n.low&& n.high, n.resolved, n.negated, n.symmetric,
                  n.operand, n.low, n.high)
STENO_STORED_NODE(InList, n.operand && !n.list.empty(), n.resolved, n.negated, n.operand, n.list)
STENO_STORED_NODE(QuantifiedExpr, n.left&& n.array && !n.op.name.empty(), n.resolved, n.op, n.all,
                  n.left, n.array)
STENO_STORED_NODE(SubqueryExpr, n.query && (n.operand || n.type < SubqueryExpr::Type::kIn),
                  n.resolved, n.type, n.negated, n.operand, n.op, n.query)
STENO_STORED_NODE(CaseExpr::When, n.condition&& n.result, n.condition, n.result)
STENO_STORED_NODE(CaseExpr, !n.whens.empty(), n.resolved, n.operand, n.whens, n.otherwise)
STENO_STORED_NODE(ConditionalExpr,
                  n.op == ConditionalExpr::Op::kNullIf ? n.args.size() == 2 : !n.args.empty(),
                  n.resolved, n.op, n.args)
STENO_STORED_NODE(SortItem, n.expr != nullptr, n.expr, n.direction, n.nulls, n.using_op)
STENO_STORED_NODE(FrameBound,
                  n.offset || (n.type != FrameBound::Type::kPreceding &&
                               n.type != FrameBound::Type::kFollowing),
                  n.type, n.offset)
STENO_STORED_NODE(WindowFrame, true, n.unit, n.start, n.end, n.exclude)
STENO_STORED_NODE(WindowSpec, true, n.reference, n.plain, n.partition_by, n.order_by, n.frame)
STENO_STORED_NODE(JsonBehavior, n.value || n.type != JsonBehavior::Type::kDefault, n.type, n.value)
STENO_STORED_NODE(JsonClauses::Variable, n.value != nullptr, n.name, n.value, n.format)
STENO_STORED_NODE(JsonClauses, true, n.passing, n.type, n.format, n.nulls, n.unique_keys, n.wrapper,
                  n.quotes, n.on_empty, n.on_error, n.column, n.name, n.path, n.columns)
STENO_STORED_NODE(FunctionCall::Argument, n.value != nullptr, n.name, n.value, n.format)
STENO_STORED_NODE(FunctionCall, !n.name.empty() && (!n.variadic || !n.args.empty()), n.resolved,
                  n.name, n.args, n.star, n.distinct, n.variadic, n.order_by, n.within_group,
                  n.filter, n.over, n.json)
STENO_STORED_NODE(SqlValue, true, n.resolved, n.function, n.precision)
STENO_STORED_NODE(ArrayExpr, true, n.resolved, n.elements)
STENO_STORED_NODE(RowExpr, true, n.resolved, n.explicit_row, n.fields)
STENO_STORED_NODE(Indirection::Step, n.index || n.type != Indirection::Step::Type::kIndex,
                  n.resolved, n.type, n.field, n.index, n.upper)
STENO_STORED_NODE(Indirection, n.operand && !n.steps.empty(), n.resolved, n.operand, n.steps)
STENO_STORED_NODE(CollateExpr, n.operand && !n.collation.empty(), n.resolved, n.operand,
                  n.collation)
STENO_STORED_NODE(GroupingSet, true, n.resolved, n.type, n.args)
STENO_STORED_NODE(QualifiedName, true, n.resolved, n.catalog, n.schema, n.name)
STENO_STORED_NODE(Alias, true, n.name, n.columns)
STENO_STORED_NODE(TableSample, !n.method.empty(), n.method, n.args, n.repeatable)
STENO_STORED_NODE(TableName, true, n.resolved, n.alias, n.name, n.only, n.sample)
STENO_STORED_NODE(SubqueryRef, n.query != nullptr, n.resolved, n.alias, n.lateral, n.one_column,
                  n.query)
STENO_STORED_NODE(ColumnDefinition, !n.type.names.empty(), n.name, n.type, n.collation)
STENO_STORED_NODE(FunctionRef::Member, n.call != nullptr, n.call, n.columns)
STENO_STORED_NODE(FunctionRef, !n.members.empty(), n.resolved, n.alias, n.lateral, n.ordinality,
                  n.rows_from, n.members, n.columns)
STENO_STORED_NODE(Join, n.left&& n.right, n.resolved, n.alias, n.type, n.natural, n.left, n.right,
                  n.using_columns, n.using_alias, n.on)
STENO_STORED_NODE(SelectItem, n.expr != nullptr, n.expr, n.label)
STENO_STORED_NODE(SearchClause, true, n.depth_first, n.columns, n.sequence)
STENO_STORED_NODE(CycleClause, !n.value == !n.otherwise, n.columns, n.mark, n.value, n.otherwise,
                  n.path)
STENO_STORED_NODE(CommonTableExpr, n.statement != nullptr, n.name, n.columns, n.materialized,
                  n.statement, n.search, n.cycle)
STENO_STORED_NODE(WithClause, !n.ctes.empty(), n.recursive, n.ctes)
STENO_STORED_NODE(LockingClause, true, n.strength, n.of, n.wait)
STENO_STORED_NODE(NamedWindow, true, n.name, n.spec)
STENO_STORED_NODE(Select, !n.into.has_value(), n.distinct, n.distinct_on, n.items, n.from, n.where,
                  n.group_by, n.group_by_distinct, n.having, n.windows, n.as_of)
STENO_STORED_NODE(Values, !n.rows.empty() && std::ranges::none_of(n.rows, &ExprList::empty), n.rows)
STENO_STORED_NODE(SetOperation, n.left&& n.right, n.op, n.all, n.left, n.right)
STENO_STORED_NODE(NestedQuery, n.query != nullptr, n.query)
STENO_STORED_NODE(Query, n.body && (n.limit || !n.with_ties), n.resolved, n.with, n.body,
                  n.order_by, n.limit, n.offset, n.with_ties, n.locking)
STENO_STORED_NODE(SelectStatement, n.query != nullptr, n.resolved, n.query)
STENO_STORED_NODE(TargetColumn, true, n.name, n.steps)
STENO_STORED_NODE(Assignment, n.value && !n.columns.empty(), n.columns, n.multiple, n.value)
STENO_STORED_NODE(OnConflict::ArbiterItem, n.expr != nullptr, n.resolved, n.expr, n.collation,
                  n.operator_class)
STENO_STORED_NODE(OnConflict, true, n.resolved, n.arbiter, n.arbiter_where, n.constraint, n.update,
                  n.set, n.where)
STENO_STORED_NODE(ReturningNames, true, n.old_row, n.new_row)
STENO_STORED_NODE(InsertStatement, true, n.resolved, n.with, n.table, n.alias, n.columns,
                  n.overriding, n.source, n.on_conflict, n.returning, n.returning_names)
STENO_STORED_NODE(UpdateStatement, true, n.resolved, n.with, n.table, n.only, n.alias, n.set,
                  n.from, n.where, n.returning, n.returning_names)
STENO_STORED_NODE(DeleteStatement, true, n.resolved, n.with, n.table, n.only, n.alias, n.from,
                  n.where, n.returning, n.returning_names)
STENO_STORED_NODE(MergeWhen,
                  n.action != MergeWhen::Action::kInsert ||
                      (n.insert && (!n.insert->source ||
                                    n.insert->source->body->kind == QueryBodyKind::kValues)),
                  n.matched, n.by_source, n.condition, n.action, n.set, n.insert)
STENO_STORED_NODE(MergeStatement, n.on&& n.source.size() == 1, n.resolved, n.with, n.table, n.only,
                  n.alias, n.source, n.on, n.whens, n.returning, n.returning_names)
#undef STENO_STORED_NODE

}  // namespace steno::sql::ast
