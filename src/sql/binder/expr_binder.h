// From syntax to bound expressions.
//
// What is computed elsewhere in the plan becomes a column of its own right away: the result of an
// aggregate, a set-returning function or a correlated subquery gets a column id, the expression
// refers to it, and what makes the column waits in Pending until the query binder puts it into the
// plan. Subqueries without outer references become init plans.
//
// One file a kind of syntax: _operators (infix, LIKE, IN, rows), _calls (functions), _windows
// (OVER), _subquery, _parts (subscripts, fields, rows of tables).
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/binder/expr/written_forms.h"
#include "sql/binder/query/repeated_subqueries.h"
#include "sql/binder/scope.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"

namespace steno::sql {

class QueryBinder;
struct BoundQuery;  // query_binder.h

struct PendingSubquery {
  LogicalPtr plan;
  ApplyNode::Mode mode = ApplyNode::Mode::kScalar;
};
struct PendingAggregate {
  AggregateCall call;
  ColumnId column = 0;
  int position = 0;
};
// All that the call is computed from.
ExprList ExprsOf(const AggregateCall& call);

struct PendingSet {
  ExprPtr call;
  ColumnId column = 0;
};
// A call with OVER. What it partitions and orders by are expressions until windows.h makes columns
// of them.
struct PendingWindow {
  WindowCall call;
  ExprList partition;
  std::vector<AggregateCall::Order> order;
  WindowFrame frame;
  bool converts_key = false;  // order[0] is the written key in a cast for a RANGE offset
  ColumnId column = 0;
};

// GROUPING(..): only the groups can tell.
struct PendingGrouping {
  ExprList args;
  ColumnId column = 0;
  int position = 0;
};

// What binding the expressions of one SELECT has left to its plan.
struct Pending {
  std::map<ColumnId, PendingSubquery> subqueries;
  std::map<ColumnId, PendingSubquery> frame_subqueries;  // those of `frame_offsets`
  ExprList frame_offsets;
  std::vector<PendingAggregate> aggregates;
  std::vector<PendingSet> sets;
  std::vector<PendingWindow> windows;
  std::vector<PendingGrouping> groupings;
  RepeatedSubqueries repeated;
  WrittenForms written;
  ExprList dissolved;  // each AND or OR whose arguments went into the one around it
  // The members of the WINDOW clause, or null.
  const std::vector<ast::NamedWindow>* named_windows = nullptr;

  // The arguments before WITHIN GROUP are compared with this query's keys.
  Pending ForAggregateArguments() const {
    Pending nested;
    nested.written = written;
    return nested;
  }
};

// Notes for `(column).field` which fields column `id` has, whose value is `e`.
void KeepRowShape(BindContext* context, const Expr& e, ColumnId id);

// A call of a function that users made, but for the arguments.
struct RoutineCallText {
  ast::Names name;
  std::vector<std::string> argument_names;  // empty: by its place
  bool variadic = false;
  bool procedure = false;  // CALL
  int position = 0;
  const ast::FunctionCall* written = nullptr;  // null: in another way than f(..)
  bool is_stored = false;                      // see ast::Expr::is_stored
};
RoutineCallText TextOfCall(const ast::FunctionCall& e);

class ExprBinder {
 public:
  struct Options {
    // As errors name the place: "WHERE", "GROUP BY", "VALUES".
    std::string_view construct;
    bool allow_aggregates = false;
    bool allow_sets = false;
    bool in_from = false;  // where a set may have several columns
    // Where it is refused: why.
    enum class Windows { kAllowed, kRefused, kInAggregate, kInWindow, kInDefinition };
    Windows windows = Windows::kRefused;
    // A variable hides a column of its name. Release 0.3 saw no columns in these places.
    bool prefers_variables = false;
  };
  // `queries` null: subqueries are refused. All must outlive the binder.
  ExprBinder(BindContext* context, const Scope* scope, QueryBinder* queries, Pending* pending,
             Options options)
      : context_(*context),
        scope_(scope),
        queries_(queries),
        pending_(pending),
        options_(options) {}

  // The type may be unknown (a literal, an undecided parameter): see coerce.h.
  SqlResult<ExprPtr> Bind(const ast::Expr& e);
  // A condition.
  SqlResult<ExprPtr> BindBool(const ast::Expr& e, std::string_view construct);
  // With unknown resolved to text.
  SqlResult<ExprPtr> BindTyped(const ast::Expr& e);
  // The argument of LIMIT, OFFSET or a frame bound. 42P10 if it uses a column of its own query.
  SqlResult<ExprPtr> BindRowIndependent(const ast::Expr& e);
  // Checks a member of the WINDOW clause that may have no call over it.
  SqlStatus CheckWindow(const ast::WindowSpec& window);

  // `left op right` on bound operands, for SET, USING and the like.
  SqlResult<ExprPtr> MakeOperator(std::string_view name, ExprPtr left, ExprPtr right, int position);
  // The same of a function.
  SqlResult<ExprPtr> MakeCall(const std::string& name, ExprList args, int position);

  // Calls the function of an operator or a cast, which the catalog names `stored`.
  SqlResult<ExprPtr> CallStored(const StoredSql& stored, ExprList args, int position);
  // 54001 where `e`, which the statement has once, comes to stand in too many places of it: what
  // copies inside of what is copied would double with every level.
  SqlStatus CheckCopies(const Expr& e, size_t copies);
  struct NamedField {
    std::string name;
    ExprPtr value;
  };
  // `(row).*`. 0A000 where only the value knows its fields.
  SqlResult<std::vector<NamedField>> BindAllFields(const ast::Indirection& e);
  // The same of a value that is bound.
  SqlResult<std::vector<NamedField>> FieldsOf(const ExprPtr& value, int position,
                                              bool as_argument = false) const;
  // The rows that json_populate_record(row, document) or a related function gives, as an array.
  SqlResult<ExprPtr> PopulatedRows(const std::string& function, const ExprPtr& row,
                                   ExprPtr document, int position);
  // `r.*` of a record among the variables; none: there is no such record.
  SqlResult<std::vector<NamedField>> BindRecordFields(const ast::ColumnRef& e);
  // The fields of ROW(..), with those of `t.*` and `(row).*` in their place.
  SqlResult<ExprList> BindFields(const ast::RowExpr& e);
  // The same for a row of VALUES.
  SqlResult<ExprList> BindValuesRow(const ast::ExprList& row);
  // The columns of the one row that a subquery gives; NULL where it gives none.
  SqlResult<ExprList> BindOnlyRow(const ast::SubqueryExpr& e);
  // `SET target[..] = value`: what becomes of the column that was `whole`. 42804.
  SqlResult<ExprPtr> AssignPart(ExprPtr whole, const ast::TargetColumn& target, ExprPtr value);

 private:
  SqlResult<ExprPtr> BindNode(const ast::Expr& e);
  SqlResult<ExprList> BindAll(const ast::ExprList& list);

  SqlResult<ExprPtr> BindLiteral(const ast::Literal& e);
  SqlResult<ExprPtr> BindColumn(const ast::ColumnRef& e);
  SqlResult<ExprPtr> BindResolvedName(const ast::ColumnRef& e);
  // expr_binder_system.cc
  ExprList FieldsOfRow(const ScopeTable& table, bool key);
  SqlResult<ExprPtr> SystemColumn(const ScopeTable& table, std::string_view name, int position);
  SqlResult<ExprPtr> BindParameter(const ast::Parameter& e);
  SqlResult<ExprPtr> BindTypeCast(const ast::TypeCast& e);
  SqlResult<ExprPtr> BindBoolExpr(const ast::BoolExpr& e);
  SqlResult<ExprPtr> BindIsTest(const ast::IsTest& e);
  SqlResult<ExprPtr> BindCase(const ast::CaseExpr& e);
  SqlResult<ExprPtr> BindConditional(const ast::ConditionalExpr& e);
  SqlResult<ExprPtr> BindCollate(const ast::CollateExpr& e);
  SqlResult<ExprPtr> BindRow(const ast::RowExpr& e);
  // `wanted`: the array type that it is cast to, or kInvalid.
  SqlResult<ExprPtr> BindArray(const ast::ArrayExpr& e, Type wanted);
  SqlResult<ExprList> BindElements(const ast::ArrayExpr& e, Type wanted);
  // The arguments of CASE, COALESCE and the like, which refuse set-returning functions.
  SqlResult<ExprPtr> BindBranch(const ast::Expr& e, std::string_view construct);

  // expr_binder_parts.cc
  const ScopeTable* FindTable(const std::string& alias) const;
  // For a node of a stored tree that has Reference::Kind::kOwnRow.
  SqlResult<ExprPtr> BindOwnRow(const ast::Expr& e);
  SqlResult<ExprPtr> BindRowList(const ast::RowExpr& e);
  SqlResult<ExprPtr> BindWholeRow(const ast::ColumnRef& e);
  // REQUIRES: IsStar(e).
  SqlResult<ExprList> ExpandStar(const ast::Expr& e);
  // Tells the printer that (t).a, bound to `value`, is a column of t.
  ExprPtr NoteField(const ast::Indirection& e, const ExprPtr& row, ExprPtr value);
  SqlResult<ExprPtr> BindIndirection(const ast::Indirection& e);
  SqlResult<ExprPtr> BindExpandArray(const ast::FunctionCall& e);
  // jsonb_populate_record(row, document), and the same of json.
  SqlResult<ExprPtr> PopulatedRow(const ExprPtr& row, const ExprPtr& document, int position);
  SqlResult<ExprPtr> BindField(const ExprPtr& value, const std::string& name, int position);
  // The same for the name of `node`, and for its star. They follow a definition's fields.
  SqlResult<ExprPtr> SelectField(const ExprPtr& value, const std::string& name,
                                 const ast::Resolution& node, int position);
  SqlResult<std::vector<NamedField>> SelectFields(const ExprPtr& value, const ast::Resolution& node,
                                                  int position);
  SqlResult<ExprPtr> AssignField(const ExprPtr& whole, const ast::TargetColumn& target,
                                 std::span<const ast::Indirection::Step> steps, ExprPtr value);
  // What is left of the way to the part that gets the value.
  SqlResult<ExprPtr> AssignSteps(ExprPtr whole, const ast::TargetColumn& target,
                                 std::span<const ast::Indirection::Step> steps, ExprPtr value);
  SqlResult<ExprPtr> BindSubscript(const ast::Expr& e, int position);
  SqlResult<ExprPtr> BindSubscripts(const ExprPtr& value,
                                    std::span<const ast::Indirection::Step> steps, int position);
  // Two a dimension; bit i of `left_out`: exprs[i] was.
  struct Bounds {
    ExprList exprs;
    int left_out = 0;
  };
  SqlResult<Bounds> BindBounds(std::span<const ast::Indirection::Step> steps, int position);
  SqlResult<ExprPtr> BindPath(std::span<const ast::Indirection::Step> steps, int position);

  SqlResult<ExprPtr> BindUnary(const ast::UnaryOp& e);
  SqlResult<ExprPtr> BindBinary(const ast::BinaryOp& e);
  SqlResult<ExprPtr> BindIsDistinct(const ast::IsDistinct& e);
  SqlResult<ExprPtr> BindLike(const ast::LikeExpr& e);
  SqlResult<ExprPtr> BindBetween(const ast::BetweenExpr& e);
  SqlResult<ExprPtr> BindInList(const ast::InList& e);
  SqlResult<ExprPtr> MakeInList(const ExprPtr& operand, ExprList items, TypeId type,
                                const ast::InList& e);
  SqlResult<ExprPtr> BindQuantified(const ast::QuantifiedExpr& e);
  SqlResult<ExprPtr> CompareRows(std::string_view op, const ExprList& left, const ExprList& right,
                                 int position);
  SqlResult<ExprPtr> BindRowInList(const ast::InList& e);
  SqlResult<ExprPtr> MakeQuantified(std::string_view op, ExprPtr left, ExprPtr array, bool all,
                                    int position);
  // The operator and its arguments cast for it; a node of `kind` over them.
  SqlResult<ExprPtr> MakeComparison(ExprKind kind, std::string_view op, ExprPtr left, ExprPtr right,
                                    int position);

  SqlResult<ExprPtr> BindCall(const ast::FunctionCall& e);
  ExprPtr WithDeclaredType(ExprPtr type_of) const;
  SqlError NoneInSchema(const ast::FunctionCall& e);
  SqlResult<ExprPtr> BindAggregate(const ast::FunctionCall& e, const std::string& name);
  SqlResult<ExprPtr> BindGrouping(const ast::FunctionCall& e);
  SqlResult<ExprBinder*> HomeOf(const AggregateCall& call, const Pending& nested, int position);
  SqlResult<ExprPtr> BindFunction(const ast::FunctionCall& e, const std::string& name);
  SqlResult<ExprPtr> BindBuiltInCall(const ast::FunctionCall& e, const std::string& name,
                                     ExprList args);
  SqlResult<ExprPtr> BindCallOnRow(const ast::ColumnRef& e);
  SqlStatus CheckArgumentNames(const ast::FunctionCall& e) const;
  SqlResult<ExprList> PlaceNamed(const ast::FunctionCall& e, const std::string& name,
                                 const ExprList& args) const;
  // bind_json.cc. Whether the call means a function of SQL/JSON, and no user-defined one.
  SqlResult<bool> IsSqlJson(const ast::FunctionCall& e);
  SqlResult<ExprPtr> BindSqlJson(const ast::FunctionCall& e);
  // expr_binder_windows.cc
  SqlResult<ExprPtr> BindWindowCall(const ast::FunctionCall& e, const std::string& name);
  SqlStatus CheckWindowCall(const ast::FunctionCall& e, const std::string& name) const;
  SqlStatus BindOver(const ast::WindowSpec& over, PendingWindow* window);
  SqlStatus BindFrame(const ast::WindowFrame& frame, int position, PendingWindow* window);
  SqlStatus BindFrameOffset(const ast::FrameBound& bound, PendingWindow* window, ExprPtr* out);
  SqlResult<ExprPtr> BindSqlValue(const ast::SqlValue& e);
  // A call of a set-returning function: the column that it becomes.
  SqlResult<ExprPtr> PlaceSet(ExprPtr call, const std::string& name);

  // bind_variable.cc; null: there is no such variable
  SqlResult<ExprPtr> FindVariable(const ast::ColumnRef& e);
  SqlResult<ExprPtr> FindArgument(int number, int position);
  SqlResult<ExprPtr> ChooseVariable(const ast::ColumnRef& e, bool is_column);
  SqlResult<bool> HidesParameter(const ast::ColumnRef& e, const SqlError& not_a_column);
  // bind_routine.cc; null: the call means a built-in function, or none
  SqlResult<ExprPtr> BindRoutine(const RoutineCallText& call, const ExprList& args);
  SqlResult<ExprPtr> BindRoutineCall(const ast::FunctionCall& e);
  // Whether the call is bound as a user-defined aggregate, unless its arguments say otherwise.
  SqlResult<bool> NamesOwnAggregate(const ast::FunctionCall& e);
  // A built-in aggregate, or else one that users made. For that one the plan only collects the
  // arguments, and *fold gets the call that computes it, with a null as its last argument.
  // Those of SQL/JSON add their clauses to *arguments. Returns no aggregate for a plain function.
  SqlResult<ResolvedAggregate> ChooseAggregate(const ast::FunctionCall& e, ExprList* arguments,
                                               int direct, std::shared_ptr<Expr>* fold);
  // What stands for the aggregate whose result the plan has in the column.
  ExprPtr AggregateValue(ColumnId column, const std::shared_ptr<Expr>& fold);
  SqlResult<ExprPtr> BindProcedure(const ast::FunctionCall& e);
  SqlResult<ExprPtr> BindDefaultArgument(const StoredSql& text, Type type);
  SqlResult<ExprPtr> MakeRoutine(const RoutinePtr& all, const Routine& routine, Type type,
                                 ExprList args, int position);

  SqlResult<ExprPtr> BindSubquery(const ast::SubqueryExpr& e);
  SqlResult<ExprPtr> CompareWithRows(const ast::SubqueryExpr& e, ExprList args, BoundQuery query);
  // A subquery beside a row of `wanted` fields: 42601 unless it has as many columns.
  static SqlStatus CheckSubqueryWidth(size_t width, size_t wanted, int position);
  SqlResult<BoundQuery> BindInside(const ast::Query& query);
  // An expression for what the subquery gives, which is of `type`.
  ExprPtr PlaceSubquery(LogicalPtr plan, ApplyNode::Mode mode, Type type, int position);

  BindContext& context_;
  const Scope* scope_;
  QueryBinder* queries_;
  Pending* pending_;
  Options options_;
  int branch_depth_ = 0;  // of the CASE and COALESCE around what is being bound
};

}  // namespace steno::sql
