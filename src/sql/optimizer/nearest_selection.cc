#include "sql/optimizer/nearest_selection.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/implies.h"
#include "sql/plan/nearest_search.h"

namespace steno::sql {
namespace {

constexpr double kExactRowsMax = 3000;
constexpr double kExactCostMax = kExactRowsMax * (1 + kGetCost);

std::string_view OperatorOfMetric(vec::Metric metric) {
  if (metric == vec::Metric::kL2) return "<->";
  return metric == vec::Metric::kCosine ? "<=>" : "<#>";
}

bool IsBinaryOperator(const Expr& e) {
  return e.kind == ExprKind::kFunction && e.function->is_operator && e.args.size() == 2;
}

bool IsInequality(const Expr& e) {
  if (!IsBinaryOperator(e)) return false;
  const std::string_view name = e.function->name;
  return name == "<" || name == "<=" || name == ">" || name == ">=";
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
      if (!HasCurrentKeys(*scan_.table, descriptor)) continue;
      auto search = std::make_shared<NearestSearch>();
      search->index_id = descriptor.id;
      search->distance = distance;
      search->query = distance->args[1 - side];
      ExprList others;
      for (const ExprPtr& condition : conditions_) {
        if (!TakeRadius(*condition, search.get())) others.push_back(condition);
      }
      for (const ExprPtr& condition : others) DeriveRadius(*condition, search.get());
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
    if (search->radius != nullptr || !IsInequality(condition)) return false;
    const std::string_view name = condition.function->name;
    const size_t lower = name[0] == '<' ? 0 : 1;
    if (!Equal(*condition.args[lower], *search->distance) ||
        !IsRowIndependent(*condition.args[1 - lower])) {
      return false;
    }
    search->radius = condition.args[1 - lower];
    search->includes_radius = name.ends_with('=');
    return true;
  }

  // From a similarity: `1 - distance > threshold`. The condition stays in the filter, because it
  // rounds differently.
  static void DeriveRadius(const Expr& condition, NearestSearch* search) {
    constexpr double kRounding = 1e-9;
    if (search->radius != nullptr || !IsInequality(condition)) return;
    const size_t lower = condition.function->name[0] == '<' ? 0 : 1;
    const ExprPtr& threshold = condition.args[lower];
    const Expr& similarity = *condition.args[1 - lower];
    const auto is_value = [](const Expr& e) {
      return e.type.id == TypeId::kFloat8 && IsRowIndependent(e);
    };
    if (!IsBinaryOperator(similarity) || similarity.function->name != "-" ||
        !Equal(*similarity.args[1], *search->distance) || !is_value(*similarity.args[0]) ||
        !is_value(*threshold)) {
      return;
    }
    const auto minus = [&similarity](const ExprPtr& a, const ExprPtr& b) {
      return MakeFunction(similarity.function, similarity.type, {a, b});
    };
    const ExprPtr slack = MakeConstant(similarity.type, Datum::Double(kRounding));
    search->radius = minus(similarity.args[0], minus(threshold, slack));
    search->includes_radius = true;
  }

  const ScanNode& scan_;
  const IndexedColumns& indexed_;
  ExprList conditions_;
};

std::shared_ptr<NearestSearch> SearchFor(const ScanNode& scan, const ExprPtr& distance,
                                         const IndexedColumns& indexed) {
  if (scan.points || scan.first_of > 0 || !HasVectorIndex(*scan.table)) return nullptr;
  const bool is_narrowed = !scan.ranges.empty() || scan.search.has_value();
  if (is_narrowed && IsCheapToMeasure(scan.rows, scan.cost)) return nullptr;
  std::shared_ptr<NearestSearch> search = NearestFinder(scan, indexed).Find(distance);
  if (search == nullptr) return nullptr;
  search->fetched_rows_max =
      is_narrowed ? scan.cost / kGetCost : std::numeric_limits<double>::infinity();
  return search;
}

// How many of the node's inputs, the first ones, have rows that it handles one by one and in any
// order.
size_t RowWiseInputs(const PhysicalNode& node) {
  const auto of_join = [](JoinType type) -> size_t {
    return type == JoinType::kRight || type == JoinType::kFull ? 0 : 1;
  };
  switch (node.kind) {
    case PhysicalKind::kProject:
    case PhysicalKind::kFilter:
    case PhysicalKind::kLookupJoin:
    case PhysicalKind::kApply:
      return 1;
    case PhysicalKind::kHashJoin:
      return of_join(As<HashJoinNode>(node).type);
    case PhysicalKind::kNestedLoopJoin:
      return of_join(As<NestedLoopJoinNode>(node).type);
    case PhysicalKind::kAppend:
      return node.inputs.size();
    default:
      return 0;
  }
}

struct SearchPaths {
  std::vector<std::pair<ScanNode*, std::shared_ptr<NearestSearch>>> searches;
  std::vector<LookupJoinNode*> lookups;  // above them
};

// `key` is over the node's output.
void FindSearches(PhysicalNode* node, ExprPtr key, const IndexedColumns& indexed,
                  SearchPaths* found) {
  if (node->kind == PhysicalKind::kScan) {
    auto* const scan = static_cast<ScanNode*>(node);
    if (auto search = SearchFor(*scan, key, indexed)) found->searches.emplace_back(scan, search);
    return;
  }
  if (node->kind == PhysicalKind::kProject) {
    const ExprList& exprs = As<ProjectNode>(*node).exprs;
    key = Rewrite(key, [&exprs](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn ? exprs[static_cast<size_t>(e->index)] : nullptr;
    });
    if (!MayBeDistance(*key)) return;
  }
  const size_t before = found->searches.size();
  for (const PhysicalPtr& input : std::span(node->inputs).first(RowWiseInputs(*node))) {
    const bool needs_right_side = AnyNode(*key, [&input](const Expr& e) {
      return e.kind == ExprKind::kColumn && e.index >= std::ssize(input->types);
    });
    if (!needs_right_side) FindSearches(input.get(), key, indexed, found);
  }
  if (node->kind == PhysicalKind::kLookupJoin && found->searches.size() > before) {
    found->lookups.push_back(static_cast<LookupJoinNode*>(node));
  }
}

}  // namespace

bool MayBeDistance(const Expr& e) {
  using enum vec::Metric;
  const auto is_its = [&e](vec::Metric metric) {
    return e.function->name == OperatorOfMetric(metric);
  };
  return e.kind == ExprKind::kColumn ||
         (IsBinaryOperator(e) && (is_its(kL2) || is_its(kCosine) || is_its(kNegativeProduct)));
}

bool IsCheapToMeasure(double rows, double cost) {
  return rows < kExactRowsMax && cost < kExactCostMax;
}

double SearchCost(double rows) {
  constexpr double kFetchedPerRow = 3;
  return kRoundTripCost + rows * kFetchedPerRow * kGetCost;
}

bool CanSearchNearest(PhysicalNode* node, const ExprPtr& distance, const IndexedColumns& indexed) {
  SearchPaths found;
  FindSearches(node, distance, indexed, &found);
  return !found.searches.empty();
}

void ChooseNearest(TopNNode* top, const IndexedColumns& indexed) {
  SearchPaths found;
  FindSearches(top->inputs[0].get(), MakeColumn(top->keys[0].slot, Type{TypeId::kFloat8}), indexed,
               &found);
  top->has_searches = !found.searches.empty();
  for (const auto& [scan, search] : found.searches) {
    search->top = top;
    scan->nearest = search;
  }
  // A search goes on until its rows have reached the sort.
  for (LookupJoinNode* const lookup : found.lookups) lookup->gathers_input = false;
}

}  // namespace steno::sql
