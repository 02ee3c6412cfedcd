#include "sql/optimizer/selectivity.h"

#include <algorithm>
#include <map>

#include "sql/expr/function.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/value_parts.h"

namespace steno::sql {
namespace {

// Values may have arrived between two bounds since the statistics were gathered.
constexpr double kBetweenPartMin = 0.001;

bool IsLowerBound(const Restriction& r) {
  return r.comparison == Comparison::kGreater || r.comparison == Comparison::kGreaterEqual;
}

}  // namespace

double Selectivity::Of(const ExprPtr& e) const {
  if (const std::optional<double> known = KnownPartOf(e)) return *known;
  if (e->kind == ExprKind::kAnd) return OfAll(e->args);
  if (e->kind != ExprKind::kOr) return GuessedPartOf(*e);
  double none = 1;
  for (const ExprPtr& arg : e->args) none *= 1 - Of(arg);
  return 1 - none;
}

double Selectivity::OfAll(const ExprList& conjuncts) const {
  struct Bounds {
    double above = 1;
    double below = 1;
  };
  std::map<uint32_t, Bounds> by_column;
  double part = 1;
  for (const ExprPtr& e : conjuncts) {
    const std::optional<double> known = KnownPartOf(e);
    const TableStats::Column* const column = known.has_value() ? StatsOfColumnIn(*e) : nullptr;
    const std::vector<Restriction> restrictions =
        column == nullptr ? std::vector<Restriction>() : RestrictionsOf(e, *column);
    const bool is_bound = known.has_value() && restrictions.size() == 1 &&
                          restrictions[0].kind == Restriction::Kind::kCompare &&
                          restrictions[0].comparison != Comparison::kEqual;
    if (!is_bound) {
      part *= Of(e);
      continue;
    }
    Bounds& bounds = by_column[column->id];
    double& side = IsLowerBound(restrictions[0]) ? bounds.above : bounds.below;
    side = std::min(side, *known);
  }
  for (const auto& [column, bounds] : by_column) {
    const double independent = bounds.above * bounds.below;
    part *= std::max(bounds.above + bounds.below - 1, std::min(independent, kBetweenPartMin));
  }
  return part;
}

std::vector<Restriction> Selectivity::RestrictionsOf(const ExprPtr& e,
                                                     const TableStats::Column& column) const {
  const int ordinal = request_.table->OrdinalOf(column.id);
  std::vector<Restriction> restrictions;
  AppendRestrictions(e, request_.column_of(ordinal),
                     request_.table->columns[static_cast<size_t>(ordinal)].type.id,
                     request_.is_value, &restrictions);
  return restrictions;
}

std::optional<double> Selectivity::KnownPartOf(const ExprPtr& e) const {
  const TableStats::Column* const column =
      request_.stats == nullptr ? nullptr : StatsOfColumnIn(*e);
  if (column == nullptr) return std::nullopt;
  const ValueParts parts(request_);
  const bool differs = e->kind == ExprKind::kFunction && e->function->name == "<>";
  if (differs) {
    for (const ExprPtr& arg : e->args) {
      const std::optional<double> part = parts.At(column->id, *arg);
      if (part.has_value()) return std::max(1 - column->null_part - *part, 0.0);
    }
    return std::nullopt;
  }
  const std::vector<Restriction> restrictions = RestrictionsOf(e, *column);
  if (restrictions.empty()) return std::nullopt;
  const Restriction& r = restrictions[0];
  if (r.kind == Restriction::Kind::kInList) {
    double all = 0;
    for (const ExprPtr& member : r.members) {
      const std::optional<double> part = parts.At(column->id, *member);
      if (!part.has_value()) return std::nullopt;
      all += *part;
    }
    return std::min(all, 1.0);
  }
  if (r.kind != Restriction::Kind::kCompare) return std::nullopt;
  if (r.comparison == Comparison::kEqual) return parts.At(column->id, *r.value);
  const bool low = IsLowerBound(r);
  const Expr* const other = restrictions.size() > 1 ? restrictions[1].value.get() : nullptr;
  return parts.Between(column->id, low ? r.value.get() : other, low ? other : r.value.get());
}

double Selectivity::GuessedPartOf(const Expr& e) const {
  const bool equal = e.kind == ExprKind::kFunction && e.function->name == "=";
  const bool null = e.kind == ExprKind::kIsNull;
  if (!equal && !null) return kOtherPart;
  const TableStats::Column* column = request_.stats == nullptr ? nullptr : StatsOfColumnIn(e);
  if (column == nullptr) return kEqualPart;
  if (equal) return (1 - column->null_part) / std::max(column->distinct, 1.0);
  return e.negated ? 1 - column->null_part : column->null_part;
}

const TableStats::Column* Selectivity::StatsOfColumnIn(const Expr& e) const {
  for (const ExprPtr& arg : e.args) {
    const ExprPtr& stripped = StripRelabels(arg);
    if (stripped->kind != ExprKind::kColumn) continue;
    for (int ordinal : request_.ordinals) {
      if (request_.column_of(ordinal) != stripped->index) continue;
      return request_.stats->FindColumn(request_.table->columns[static_cast<size_t>(ordinal)].id);
    }
  }
  return nullptr;
}

}  // namespace steno::sql
