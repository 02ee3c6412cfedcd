// Bound expressions: names looked up, types known, casts explicit, overloads chosen.
//
//   binder ──► Expr over column ids ──► optimizer ──► Expr over slots ──► Evaluate (eval.h)
//
// A kColumn's `index` is a column id (unique in the statement, see plan/logical.h) until the
// physical plan is built; from then on it is a slot: the position of the column in the operator's
// input batch (of a join: the left input's columns, then the right one's).
//
// Expressions are immutable and shared: a rewrite copies the path to what it changes and keeps the
// rest. One struct serves all kinds; which fields a kind uses stands beside it. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sql/types/cast.h"
#include "sql/types/datum.h"
#include "sql/types/declared_type.h"
#include "sql/types/type.h"

namespace steno::sql {

struct FunctionDef;  // function.h

enum class ExprKind {
  kConstant,    // value
  kColumn,      // index
  kParameter,   // index: n - 1 of $n
  kExecParam,   // index into EvalContext::exec_params: set by an init plan or an Apply
  kFunction,    // function, args; operators too; flag: written in the standard's own syntax
  kCast,        // args[0]; cast, cast_context; the modifier is type's; flag: LOCALTIME(2); index:
                // COLLATE with the collation of that number, or -1
  kAnd,         // args, any number
  kOr,          // args, any number
  kNot,         // args[0]
  kIsNull,      // args[0]; negated; flag: written IS UNKNOWN
  kIsBool,      // args[0]; flag: IS TRUE or IS FALSE; negated
  kIsDistinct,  // args[0], args[1]; function: equality; negated: IS NOT DISTINCT FROM
  kCase,        // args: condition, result, condition, result, ..., otherwise; flag: before them
                // stands the operand, which is evaluated once and kCaseTest stands for; negated:
                // a record variable, whose fields in `otherwise` are NULL if the record is
  kCaseTest,    // the operand of the innermost kCase around it that has one, or of a kCheckParts
  kCheckParts,  // args[0], after args[1..] were evaluated for their errors, with kCaseTest as each
                // element of that array, or as that row; nothing is evaluated for NULL
  kCoalesce,    // args
  kNullIf,      // args[0], args[1]; function: equality
  kMinMax,      // args; flag: GREATEST, else LEAST
  kInList,      // args[0] in args[1..]; function: equality; negated
  kArrayOp,     // args[0] op ANY/ALL (args[1]); function; flag: ALL
  kArray,       // args: elements
  kSubscript,   // args[0] [ args[1] ]...
  kSlice,       // args[0] [ args[1] : args[2] ]...; index: bit i, args[i + 1] was left out
  kRow,         // args; value: the fields' names as an array of text, or null; index: the
                // declared type of a row variable, or -1
  kField,       // field number `index` of args[0], a row; name: its name
  kRowCompare,  // args: left and right of each pair; function: the operator (<, <=, >, >=)
  kRoutine,     // routine, args, name; function: how it is evaluated (routine_calls.h)
};

// The user-defined function that a kRoutine node calls.
struct CalledRoutine {
  uint32_t descriptor = 0;  // the id of the descriptor with all overloads of its name
  uint32_t oid = 0;
  bool is_volatile = false;
  bool is_variadic = false;  // the last argument is the array of a VARIADIC parameter
  friend bool operator==(const CalledRoutine&, const CalledRoutine&) = default;
};

struct Expr;
using ExprPtr = std::shared_ptr<const Expr>;
using ExprList = std::vector<ExprPtr>;

struct Expr {
  ExprKind kind = ExprKind::kConstant;
  Type type;
  // With `type`, its DeclaredType. A value has a domain only if it has passed the domain's checks.
  uint32_t domain = 0;
  uint32_t collation = 0;  // 0: it follows from the arguments, see CollationOfExpr
  ExprList args;
  Datum value;
  int index = -1;
  CalledRoutine routine;
  const FunctionDef* function = nullptr;  // static storage
  Cast cast{};
  CastContext cast_context = CastContext::kExplicit;
  bool negated = false;
  bool flag = false;
  // A cast that the binder added by itself; EXPLAIN and pg_get_expr leave implicit ones out.
  bool implicit = false;
  // In characters of the statement's text, for errors; 0: none.
  int position = 0;
  // kColumn: the name that EXPLAIN and pg_get_expr print. kCast: that of the function as which it
  // was written. See expr_printer.h, too.
  std::string name;
};

// --- Constructors ---
ExprPtr MakeConstant(Type type, Datum value);
ExprPtr MakeNull(Type type);
ExprPtr MakeBool(bool value);
ExprPtr MakeColumn(int index, Type type, std::string name = {});
ExprPtr MakeParameter(int index, Type type);
ExprPtr MakeExecParam(int index, Type type);
ExprPtr MakeFunction(const FunctionDef* function, Type result, ExprList args, int position = 0);
ExprPtr MakeAnd(ExprList args);  // flattens; one argument is itself, none is true
ExprPtr MakeOr(ExprList args);   // flattens; one argument is itself, none is false
ExprPtr MakeNot(ExprPtr arg);
ExprPtr MakeIsNull(ExprPtr arg, bool negated = false);
// REQUIRES: it will be part of a condition, or be `otherwise`, of a kCase over an operand of
// `type`.
ExprPtr MakeCaseTest(Type type);
// Returns `e` with that domain, or with the domain and the collation of `type`, and checks nothing.
ExprPtr WithDomain(ExprPtr e, uint32_t domain);
ExprPtr DeclaredAs(ExprPtr e, const DeclaredType& type);

// --- Questions ---
inline bool IsConstant(const Expr& e) {
  return e.kind == ExprKind::kConstant;
}
// Whether it calls a function, built in or user-defined.
inline bool IsAnyCall(const Expr& e) {
  return e.kind == ExprKind::kFunction || e.kind == ExprKind::kRoutine;
}
inline bool IsNullConstant(const Expr& e) {
  return IsConstant(e) && e.value.is_null();
}
bool IsTrueConstant(const Expr& e);
// The number of nodes as a tree, what is shared as often as it is reached; counts no further than
// just beyond `limit`.
size_t CountNodes(const Expr& e, size_t limit);
// Whether any node satisfies the predicate.
bool AnyNode(const Expr& e, const std::function<bool(const Expr&)>& predicate);
// The columns that are referred to.
void CollectColumns(const Expr& e, std::set<int>* columns);
// The least stable of the functions and casts in it. Parameters count as stable.
enum class Volatility : uint8_t { kImmutable, kStable, kVolatile };
Volatility VolatilityOf(const Expr& e);
// Whether it refers to no column: its value is the same for all rows of one execution.
bool IsRowIndependent(const Expr& e);
// Structural equality (positions and names aside). Constants must be identical, not just equal.
bool Equal(const Expr& a, const Expr& b);

// Appends the conjuncts of `e` (itself where it is no AND).
void SplitConjuncts(const ExprPtr& e, ExprList* conjuncts);

// --- Rewriting ---
// Bottom-up: `fn` sees each node with its rewritten arguments and gives its replacement, or null to
// keep it.
ExprPtr Rewrite(const ExprPtr& e, const std::function<ExprPtr(const ExprPtr&)>& fn);
// What a kCase with the constant operand `value` comes to without it.
ExprPtr WithConstantOperand(const Expr& e, const ExprPtr& value);
// Replaces every kColumn's index by `fn(index)`.
ExprPtr RemapColumns(const ExprPtr& e, const std::function<int(int)>& fn);

// The text that PostgreSQL prints for it in EXPLAIN, CHECK and DEFAULT: "(a > 0)", "'x'::text",
// "lower(name)".
std::string ToPgText(const Expr& e);

}  // namespace steno::sql
