// Selectivity: the part of a table's rows that conditions leave, from statistics or by a guess.
// Internal to this directory.
#pragma once

#include <optional>
#include <vector>

#include "sql/optimizer/index_selection.h"
#include "sql/optimizer/restrictions.h"

namespace steno::sql {

class Selectivity {
 public:
  explicit Selectivity(const IndexRequest& request) : request_(request) {}

  double Of(const ExprPtr& e) const;
  // The conditions count as independent, except for a lower and an upper bound of one column.
  double OfAll(const ExprList& conjuncts) const;

 private:
  // What statistics know of a condition on a column's values.
  std::optional<double> KnownPartOf(const ExprPtr& e) const;
  double GuessedPartOf(const Expr& e) const;
  const TableStats::Column* StatsOfColumnIn(const Expr& e) const;
  std::vector<Restriction> RestrictionsOf(const ExprPtr& e, const TableStats::Column& column) const;

  const IndexRequest& request_;
};

}  // namespace steno::sql
