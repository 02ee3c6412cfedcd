// Restrictions: what a condition says of one column, in terms that a range of an index can express.
//
//   a = 5, 5 >= a, a IS NULL, a IN (1, 2), a = ANY ($1), a LIKE 'x%'     restrictions of a
//   a = 1 OR a = 2 AND b = 3, (a, b) > (1, 2)                            alternatives: lists of
//                                                                        conditions, one of which
//                                                                        has to hold
// Values are anything that is known before the table is read: constants, parameters, columns of an
// outer query or, in a lookup join, of the other side. Pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sql/expr/expr.h"

namespace steno::sql {

enum class Comparison { kEqual, kLess, kLessEqual, kGreater, kGreaterEqual };

struct Restriction {
  enum class Kind { kCompare, kIsNull, kIsNotNull, kInList, kAnyOf };
  Kind kind = Kind::kCompare;
  Comparison comparison = Comparison::kEqual;
  ExprPtr value;     // kCompare; the array of kAnyOf
  ExprList members;  // kInList
  double count = 1;  // kInList, kAnyOf: members, estimated where not known
  ExprPtr source;
  // Together with the other restrictions of the same source it says no less than the source does.
  bool exact = true;
};

using IsValueFn = std::function<bool(const Expr&)>;

// Appends what `condition` says of the column `id`, which has the type `type`.
void AppendRestrictions(const ExprPtr& condition, int id, TypeId type, const IsValueFn& is_value,
                        std::vector<Restriction>* out);

// None where the condition has no alternatives, or too many. Their OR is true where it is.
std::optional<std::vector<ExprList>> AlternativesOf(const ExprPtr& condition);

// Whether equal values of both types have the same keys in an index, and the same order.
bool SameKeys(TypeId a, TypeId b);
// Whether two such types also sort alike: "C" and names do not if the database sorts by a language.
bool SortAlike(TypeId a, TypeId b);
// The expression below casts that change neither the value nor its key.
const ExprPtr& StripRelabels(const ExprPtr& e);

// `a = b` with operands of a type with the same keys; null: it is no such equality.
const Expr* AsEquality(const Expr& e);

// Whether a condition can neither fail nor do anything that would tell of the row it is asked of.
bool TellsNothing(const Expr& condition, const IsValueFn& is_value);

}  // namespace steno::sql
