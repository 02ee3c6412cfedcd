#include "sql/optimizer/nearest_selection.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "sql/catalog/vector_index.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/implies.h"
#include "sql/plan/nearest_search.h"

namespace steno::sql {
namespace {

// If another index leaves fewer rows at a lower cost, measuring them all is as fast, and exact.
constexpr double kExactRowsMax = 3000;
constexpr double kExactCostMax = kExactRowsMax * (1 + kGetCost);

std::string_view OperatorOfMetric(vec::Metric metric) {
  if (metric == vec::Metric::kL2) return "<->";
  return metric == vec::Metric::kCosine ? "<=>" : "<#>";
}

bool IsBinaryOperator(const Expr& e) {
  return e.kind == ExprKind::kFunction && e.function->is_operator && e.args.size() == 2;
}

// A search evaluates expressions for other rows than a scan, and maybe twice.
bool CanRepeat(const ExprPtr& e) {
  return VolatilityOf(*e) != Volatility::kVolatile && !CallsRoutines(*e);
}

class NearestFinder {
 public:
  NearestFinder(const ScanNode& scan, const IndexedColumns& indexed)
      : scan_(scan), indexed_(indexed) {
    // The filter of an inverted search has its conditions too.
    if (scan.index_condition != nullptr && !scan.search.has_value()) {
      SplitConjuncts(scan.index_condition, &conditions_);
    }
    if (scan.filter != nullptr) SplitConjuncts(scan.filter, &conditions_);
  }

  std::shared_ptr<NearestSearch> Find(const ExprPtr& distance) const {
    if (!IsBinaryOperator(*distance) || !CanRepeat(distance) ||
        !std::ranges::all_of(conditions_, CanRepeat)) {
      return nullptr;
    }
    const size_t side = IsRowIndependent(*distance->args[0]) ? 1 : 0;
    if (!IsRowIndependent(*distance->args[1 - side])) return nullptr;
    for (const IndexDescriptor& descriptor : scan_.table->indexes) {
      const std::optional<VectorIndex> index = VectorIndex::Of(*scan_.table, descriptor);
      if (!index.has_value() || !Serves(*index, *distance, distance->args[side])) continue;
      auto search = std::make_shared<NearestSearch>();
      search->index_id = descriptor.id;
      search->distance = distance;
      search->query = distance->args[1 - side];
      ExprList others;
      for (const ExprPtr& condition : conditions_) {
        if (!TakeRadius(*condition, search.get())) others.push_back(condition);
      }
      if (!others.empty()) search->filter = MakeAnd(std::move(others));
      return search;
    }
    return nullptr;
  }

 private:
  int SlotOfOrdinal(int ordinal) const {
    const auto found = std::ranges::find(scan_.ordinals, ordinal);
    return found == scan_.ordinals.end() ? -1 : static_cast<int>(found - scan_.ordinals.begin());
  }

  // The column over the scan's output; null if the scan does not read what that takes.
  ExprPtr ValueOfColumn(uint32_t column_id) const {
    const int ordinal = scan_.table->OrdinalOf(column_id);
    ExprPtr value = MakeColumn(ordinal, scan_.table->columns[static_cast<size_t>(ordinal)].type);
    const auto computed = indexed_.find({scan_.table->id, scan_.table->as_of});
    if (computed != indexed_.end()) {
      const auto found = std::ranges::find(computed->second, ordinal, &Assignment::ordinal);
      if (found != computed->second.end()) value = found->value;
    }
    std::set<int> used;
    CollectColumns(*value, &used);
    if (std::ranges::any_of(used, [this](int one) { return SlotOfOrdinal(one) < 0; })) {
      return nullptr;
    }
    return RemapColumns(value, [this](int one) { return SlotOfOrdinal(one); });
  }

  bool HasAllRows(const IndexDescriptor& index) const {
    if (!index.partial()) return true;
    const ExprPtr predicate = ValueOfColumn(index.predicate_column);
    if (predicate == nullptr) return false;
    ExprList needed;
    SplitConjuncts(predicate, &needed);
    return std::ranges::all_of(needed, [this](const ExprPtr& one) {
      return std::ranges::any_of(conditions_,
                                 [&](const ExprPtr& known) { return Implies(*known, *one); });
    });
  }

  bool Serves(const VectorIndex& index, const Expr& distance, const ExprPtr& operand) const {
    const IndexDescriptor& descriptor = index.descriptor();
    if (descriptor.state != ElementState::kPublic ||
        distance.function->name != OperatorOfMetric(index.metric()) ||
        distance.function->params[0] != index.type().id || !HasAllRows(descriptor)) {
      return false;
    }
    const ExprPtr value = ValueOfColumn(descriptor.columns[0].column_id);
    return value != nullptr && Equal(*StripRelabels(operand), *StripRelabels(value));
  }

  static bool TakeRadius(const Expr& condition, NearestSearch* search) {
    if (search->radius != nullptr || !IsBinaryOperator(condition)) return false;
    const std::string_view name = condition.function->name;
    if (name != "<" && name != "<=" && name != ">" && name != ">=") return false;
    const size_t lower = name[0] == '<' ? 0 : 1;
    if (!Equal(*condition.args[lower], *search->distance) ||
        !IsRowIndependent(*condition.args[1 - lower])) {
      return false;
    }
    search->radius = condition.args[1 - lower];
    search->includes_radius = name.ends_with('=');
    return true;
  }

  const ScanNode& scan_;
  const IndexedColumns& indexed_;
  ExprList conditions_;
};

void ChooseNearestIn(ScanNode* scan, const ExprPtr& distance, const IndexedColumns& indexed) {
  if (scan->points || scan->first_of > 0 || !HasVectorIndex(*scan->table)) return;
  const bool is_narrowed = !scan->ranges.empty() || scan->search.has_value();
  if (is_narrowed && scan->rows < kExactRowsMax && scan->cost < kExactCostMax) return;
  const std::shared_ptr<NearestSearch> search = NearestFinder(*scan, indexed).Find(distance);
  if (search == nullptr) return;
  search->fetched_rows_max =
      is_narrowed ? scan->cost / kGetCost : std::numeric_limits<double>::infinity();
  scan->nearest = search;
}

// `key` is over the node's output.
void ChooseNearestBelow(PhysicalNode* node, ExprPtr key, const IndexedColumns& indexed) {
  if (node->kind == PhysicalKind::kScan) {
    return ChooseNearestIn(static_cast<ScanNode*>(node), key, indexed);
  }
  if (node->kind == PhysicalKind::kProject) {
    const ExprList& exprs = As<ProjectNode>(*node).exprs;
    if (!std::ranges::all_of(exprs, CanRepeat)) return;
    key = Rewrite(key, [&exprs](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn ? exprs[static_cast<size_t>(e->index)] : nullptr;
    });
  } else if (node->kind != PhysicalKind::kAppend) {
    return;
  }
  for (const PhysicalPtr& input : node->inputs) ChooseNearestBelow(input.get(), key, indexed);
}

}  // namespace

void ChooseNearest(TopNNode* top, const IndexedColumns& indexed) {
  const SortKey& key = top->keys[0];
  const Type type = top->inputs[0]->types[static_cast<size_t>(key.slot)];
  if (type.id != TypeId::kFloat8 || key.descending || key.nulls_first || top->sorted_keys > 0)
    return;
  ChooseNearestBelow(top->inputs[0].get(), MakeColumn(key.slot, type), indexed);
}

}  // namespace steno::sql
