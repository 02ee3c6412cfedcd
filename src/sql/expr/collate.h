// Which collation an expression works by: chapter 24.2 of PostgreSQL's manual.
//
// A column brings its own (TypeId says which, see types/collation.h), and what is made of it has
// that too. COLLATE is a cast that stands over all others; two of them in one call contradict each
// other, and so do two columns, which is an error only where texts are compared.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sql/expr/expr.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

// Whether it is a COLLATE, as users write it.
inline bool IsCollate(const Expr& e) {
  return e.kind == ExprKind::kCast && e.index >= 0;
}
// The COLLATE that decides about `e`; null: it has its rules from columns, or none.
const Expr* FindCollate(const Expr& e);

// Several collations can have the same rules: "C", "POSIX" and the default, for example.
struct ExprCollation {
  enum class Strength : uint8_t { kNone, kImplicit, kExplicit };
  uint32_t oid = 0;  // 0: nothing in the expression declares one
  Strength strength = Strength::kNone;
};
ExprCollation CollationOfExpr(const Expr& e);

// As SQL has it in the place of the name; a marker (own_types.h) for those that users made.
// REQUIRES: IsCollate(e).
std::string CollationNameIn(const Expr& e);
// `e` by the rules of the collation with that OID, as COLLATE gives it. REQUIRES: IsCollatable().
ExprPtr MakeCollate(ExprPtr e, uint32_t oid, Collation rules, int position);

// The rules for a call over the arguments. 42P21 where two COLLATEs differ.
SqlResult<Collation> DeriveCollation(std::span<const ExprPtr> args);

// `e` as a text under the rules, without a trace of how it came to them.
ExprPtr WithRules(const ExprPtr& e, Collation rules);

// 42P21 where rows are to be sorted by columns whose collations contradict each other.
SqlStatus CheckDecided(const Expr& key);

// What sorts rows as `e` does: without a COLLATE that changes no order, an index may have it.
ExprPtr OrderedBy(ExprPtr e);

// =, <>, <, <=, > and >= of texts under the same rules; null: it is none of these.
const FunctionDef* FindCollatedOperator(std::string_view name);

// A definition from before release 0.6 is printed with a COLLATE "default" where it ignores the "C"
// of a column. Read again, that would also override the collations of the operands beside it.
// Returns `e` with their collation written over each such argument, or null if none needs that.
ExprPtr WithCollationKept(const Expr& e);

// 42P22: what compares texts cannot tell by which rules.
SqlError OpenCollation(std::string_view what);

}  // namespace steno::sql
