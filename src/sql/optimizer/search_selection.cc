#include "sql/optimizer/search_selection.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/rows/inverted_index.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/expr/function.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/implies.h"

namespace steno::sql {
namespace {

// There are no statistics of tokens. A search that finds many more rows becomes a full scan.
constexpr double kSearchedPart = 0.002;

// The operator with its operands exchanged; empty if no index could use that.
std::string_view WithColumnFirst(std::string_view op) {
  constexpr std::pair<std::string_view, std::string_view> kPairs[] = {
      {"@>", "<@"},   {"<@", "@>"}, {"&&", "&&"}, {"=", "="},    {"@@", "@@"},
      {"@@@", "@@@"}, {"%", "%"},   {"<%", "%>"}, {"<<%", "%>>"}};
  for (const auto& [written, exchanged] : kPairs) {
    if (written == op) return exchanged;
  }
  return {};
}

class SearchFinder {
 public:
  explicit SearchFinder(const IndexRequest& request) : request_(request) {
    for (const IndexDescriptor& index : request.table->indexes) {
      const bool usable = index.inverted && index.state == ElementState::kPublic &&
                          HasCurrentKeys(*request.table, index) && HasAllRows(index);
      if (usable) indexes_.push_back(&index);
    }
  }

  std::optional<IndexSearch> Find(const Expr& e) const {
    if (indexes_.empty()) return std::nullopt;
    if (e.kind == ExprKind::kFunction && e.function->is_operator && e.args.size() == 2) {
      std::optional<IndexSearch> search = Match(e.args[0], e.function->name, e.args[1]);
      if (search.has_value()) return search;
      return Match(e.args[1], WithColumnFirst(e.function->name), e.args[0]);
    }
    if (e.kind != ExprKind::kAnd && e.kind != ExprKind::kOr) return std::nullopt;
    IndexSearch search;
    search.any = e.kind == ExprKind::kOr;
    for (const ExprPtr& arg : e.args) {
      std::optional<IndexSearch> part = Find(*arg);
      if (part.has_value()) {
        search.parts.push_back(*std::move(part));
      } else if (search.any) {
        return std::nullopt;
      }
    }
    if (search.parts.empty()) return std::nullopt;
    return search;
  }

 private:
  // The expression of a hidden column; null if the scan does not read its inputs.
  ExprPtr Computed(int ordinal) const {
    const auto found = std::ranges::find(request_.computed, ordinal, &ComputedColumn::ordinal);
    return found == request_.computed.end() ? nullptr : found->value;
  }

  bool HasAllRows(const IndexDescriptor& index) const {
    if (!index.partial()) return true;
    const ExprPtr predicate = Computed(request_.table->OrdinalOf(index.predicate_column));
    if (predicate == nullptr) return false;
    ExprList needed;
    SplitConjuncts(predicate, &needed);
    return std::ranges::all_of(needed, [&](const ExprPtr& one) {
      return std::ranges::any_of(request_.conditions,
                                 [&](const ExprPtr& known) { return Implies(*known, *one); });
    });
  }

  bool IsIndexed(const ExprPtr& operand, int ordinal) const {
    const Expr& e = *StripRelabels(operand);
    if (const ExprPtr computed = Computed(ordinal)) return Equal(e, *StripRelabels(computed));
    return e.kind == ExprKind::kColumn && e.index == request_.column_of(ordinal);
  }

  std::optional<IndexSearch> Match(const ExprPtr& operand, std::string_view op,
                                   const ExprPtr& value) const {
    if (!request_.is_value(*value) || VolatilityOf(*value) == Volatility::kVolatile) return {};
    const TableDescriptor& table = *request_.table;
    for (const IndexDescriptor* index : indexes_) {
      for (size_t i = 0; i < index->columns.size(); ++i) {
        const int ordinal = table.OrdinalOf(index->columns[i].column_id);
        const TypeId type = table.columns[static_cast<size_t>(ordinal)].type.id;
        if (IsIndexed(operand, ordinal) &&
            CanSearch(TokenizerOf(table, *index, index->columns[i]), op, type, value->type.id)) {
          return IndexSearch{index->id, i, std::string(op), value, false, {}};
        }
      }
    }
    return std::nullopt;
  }

  const IndexRequest& request_;
  std::vector<const IndexDescriptor*> indexes_;
};

}  // namespace

std::optional<SearchChoice> ChooseSearch(const IndexRequest& request, const IndexChoice& best) {
  const SearchFinder finder(request);
  SearchChoice choice;
  for (const ExprPtr& condition : request.conditions) {
    std::optional<IndexSearch> part = finder.Find(*condition);
    if (!part.has_value()) continue;
    choice.search.parts.push_back(*std::move(part));
    choice.conditions.push_back(condition);
  }
  if (choice.conditions.empty() || best.points) return std::nullopt;
  choice.scan = FullScan(request);
  const double found = std::max(choice.scan.rows * kSearchedPart, 1.0);
  choice.scan.rows = std::min(found, best.rows);
  choice.scan.cost = 2 * kRequestCost + found * (1 + kGetCost);
  // An ordered scan ends early only after it has passed enough matching rows.
  const bool ends_early =
      request.limit > 0 && !request.order.empty() && best.ordered_keys == request.order.size();
  const double part = ends_early ? request.limit / (best.rows_read * kSearchedPart) : 1;
  choice.scan.discouraged =
      request.methods.Penalty(PlanMethod::kIndexScan) +
      (request.order.empty() ? 0 : PenaltyOfUnordered(request.use, request.methods));
  if (Rank{best.discouraged, best.cost * std::min(part, 1.0)} <=
      Rank{choice.scan.discouraged, choice.scan.cost}) {
    return std::nullopt;
  }
  return choice;
}

}  // namespace steno::sql
