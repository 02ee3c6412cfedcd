// Unnest: IN with a subquery, and EXISTS with one that refers to the rows around it, become semi
// joins, and NOT EXISTS an anti join, where they stand in WHERE: then either side can come first,
// and the subquery neither runs anew for each row nor gives rows that nobody asks for. NOT IN
// stays, as a NULL among its values decides everything.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/expr/function.h"
#include "sql/optimizer/correlation.h"
#include "sql/optimizer/implies.h"
#include "sql/optimizer/rules.h"
#include "sql/plan/substitution.h"

namespace steno::sql {
namespace {

// A condition that a subquery decides alone.
struct Test {
  ColumnId column = 0;  // that the Apply makes
  int exec_param = -1;  // that the init plan makes, where the subquery stands on its own
  JoinType type = JoinType::kSemi;
  ExprPtr operand;                        // of IN; null: EXISTS
  const FunctionDef* equality = nullptr;  // of IN
};

std::optional<Test> TestOf(const Expr& e) {
  if (e.kind == ExprKind::kColumn) return Test{.column = e.index};
  if (e.kind == ExprKind::kNot && e.args[0]->kind == ExprKind::kColumn) {
    return Test{.column = e.args[0]->index, .type = JoinType::kAnti};
  }
  const bool in = e.kind == ExprKind::kArrayOp && !e.flag && e.function->name == "=";
  // A join would compute the operand for each pair, and cannot wait for a function.
  if (!in || VolatilityOf(*e.args[0]) == Volatility::kVolatile) return std::nullopt;
  Test test{.operand = e.args[0], .equality = e.function};
  if (e.args[1]->kind == ExprKind::kExecParam) {
    test.exec_param = e.args[1]->index;
    return test;
  }
  if (e.args[1]->kind != ExprKind::kColumn) return std::nullopt;
  test.column = e.args[1]->index;
  return test;
}

// Whether some row passes, if there is one.
bool GivesAny(const LogicalLimit& limit) {
  const bool count = limit.limit == nullptr || IsNullConstant(*limit.limit) ||
                     (IsConstant(*limit.limit) && limit.limit->value.as_int() > 0);
  return count && limit.offset == nullptr;
}

// What a subquery's rows are made of, without what neither adds nor takes away its last one. The
// only column of an IN is put into *value.
LogicalPtr* StripTop(LogicalPtr* node, bool exists, ExprPtr* value) {
  for (;;) {
    switch ((*node)->kind) {
      case LogicalKind::kProject: {
        const auto& project = As<LogicalProject>(**node);
        const bool steady = std::ranges::all_of(project.exprs, [](const ExprPtr& e) {
          return VolatilityOf(*e) != Volatility::kVolatile;
        });
        if (!steady) return node;
        if (!exists) {
          ExprPtr below = Rewrite(*value, [&](const ExprPtr& n) -> ExprPtr {
            const auto at = std::ranges::find(project.columns, n->index);
            const bool mine = n->kind == ExprKind::kColumn && at != project.columns.end();
            return mine ? project.exprs[static_cast<size_t>(at - project.columns.begin())]
                        : nullptr;
          });
          if (ExceedsSubstitutionLimit(*below)) return node;
          *value = std::move(below);
        }
        break;
      }
      case LogicalKind::kSort:
        break;
      case LogicalKind::kDistinct: {
        // DISTINCT ON chooses among the values.
        const auto& distinct = As<LogicalDistinct>(**node);
        if (!exists && distinct.on != distinct.columns) return node;
        // So does DISTINCT between 1.0 and 1.00, which an expression may tell apart.
        if (!exists && (*value)->kind != ExprKind::kColumn && !TreatsEqualValuesAlike(**value)) {
          return node;
        }
        break;
      }
      case LogicalKind::kLimit:
        if (!exists || !GivesAny(As<LogicalLimit>(**node))) return node;
        break;
      default:
        return node;
    }
    node = &(*node)->inputs[0];
  }
}

// The projection that computes an aggregate's keys also passes on columns that nothing uses.
// Returns the place of `column` in it, if `node` is such an aggregate and does not group by it.
std::optional<ptrdiff_t> PlaceBelowAggregate(const LogicalNode& node, ColumnId column) {
  if (node.kind != LogicalKind::kAggregate || node.inputs[0]->kind != LogicalKind::kProject ||
      std::ranges::count(As<LogicalAggregate>(node).groups, column) > 0) {
    return std::nullopt;
  }
  const std::vector<ColumnId>& passed = node.inputs[0]->columns;
  const auto at = std::ranges::find(passed, column);
  return at == passed.end() ? std::nullopt : std::optional(at - passed.begin());
}

// How often expressions name a column, or the value of an init plan.
int CountReferences(const LogicalNode& node, ExprKind kind, int index) {
  int count = kind == ExprKind::kColumn && PlaceBelowAggregate(node, index).has_value() ? -1 : 0;
  const auto count_in = [&](const ExprPtr& e) {
    AnyNode(*e, [&](const Expr& n) {
      if (n.kind == kind && n.index == index) ++count;
      return false;
    });
  };
  if (kind == ExprKind::kColumn) {
    ForEachColumnExpr(node, count_in);
  } else {
    ForEachExpr(node, count_in);
  }
  for (const LogicalPtr& input : node.inputs) count += CountReferences(*input, kind, index);
  return count;
}

// Whether rows of a table are read, which may be many.
bool ReadsTables(const LogicalNode& node) {
  if (node.kind == LogicalKind::kScan) return !As<LogicalScan>(node).table->is_virtual;
  return std::ranges::any_of(node.inputs,
                             [](const LogicalPtr& input) { return ReadsTables(*input); });
}

class Unnester {
 public:
  explicit Unnester(LogicalStatement* statement) : statement_(*statement) {}

  void Run() {
    ForEachRoot(&statement_, [&](LogicalPtr& root) {
      if (root == nullptr) return;  // an init plan that is part of another by now
      root_ = &root;
      Visit(root);
      if (!gone_.empty()) DropColumns(*root);
    });
    std::erase_if(statement_.init_plans,
                  [](const LogicalInitPlan& init) { return init.plan == nullptr; });
  }

 private:
  void Visit(LogicalPtr& node) {
    if (node->kind == LogicalKind::kFilter) VisitFilter(node);
    for (size_t i = 0; i < node->inputs.size(); ++i) {
      // Runs for each row, or round: an init plan runs once.
      const bool repeats = i == 1 && (node->kind == LogicalKind::kApply ||
                                      node->kind == LogicalKind::kRecursiveUnion);
      if (repeats) ++repeated_;
      Visit(node->inputs[i]);
      if (repeats) --repeated_;
    }
  }

  void VisitFilter(LogicalPtr& node) {
    ExprPtr& predicate = As<LogicalFilter>(*node).predicate;
    ExprList conjuncts;
    SplitConjuncts(predicate, &conjuncts);
    const size_t before = conjuncts.size();
    std::erase_if(conjuncts, [&](const ExprPtr& e) {
      const std::optional<Test> test = TestOf(*e);
      if (!test.has_value()) return false;
      return test->exec_param < 0 ? JoinApply(*test, &node->inputs[0])
                                  : JoinInitPlan(*test, &node->inputs[0]);
    });
    if (conjuncts.size() == before) return;
    if (!conjuncts.empty()) {
      predicate = MakeAnd(std::move(conjuncts));
      return;
    }
    LogicalPtr input = std::move(node->inputs[0]);
    node = std::move(input);
  }

  // Replaces the Apply that makes the test's column, somewhere in the chain of them from `at` on.
  bool JoinApply(const Test& test, LogicalPtr* at) {
    // Other subqueries may stand above it, some of them as joins by now.
    const auto is_other = [&](const LogicalNode& node) {
      if (node.kind == LogicalKind::kApply) return node.columns.back() != test.column;
      if (node.kind != LogicalKind::kJoin) return false;
      const JoinType type = As<LogicalJoin>(node).type;
      return type == JoinType::kSemi || type == JoinType::kAnti;
    };
    while (is_other(**at)) at = &(*at)->inputs[0];
    if ((*at)->kind != LogicalKind::kApply) return false;
    auto& apply = As<LogicalApply>(**at);
    const bool exists = test.operand == nullptr;
    const ApplyNode::Mode wanted = exists ? ApplyNode::Mode::kExists : ApplyNode::Mode::kArray;
    if (apply.mode != wanted || (!exists && ReturnsArrays(*apply.inputs[1]))) return false;
    if (CountReferences(**root_, ExprKind::kColumn, test.column) != 1) return false;

    const IdSet outer(apply.inputs[0]->columns.begin(), apply.inputs[0]->columns.end());
    ExprPtr value = exists ? nullptr : statement_.columns.Ref(apply.inputs[1]->columns[0]);
    LogicalPtr* const right = StripTop(&apply.inputs[1], exists, &value);
    if (!CanPull(**right, outer)) return false;

    ExprList conditions;
    PullConditions(*right, outer, &conditions);
    if (!exists) conditions.push_back(EqualityOf(test, std::move(value)));
    gone_.insert(test.column);
    *at = MakeJoin(test.type, std::move(conditions), std::move(apply.inputs[0]), std::move(*right));
    return true;
  }

  // Puts the subquery beside the rows that its values are compared with.
  bool JoinInitPlan(const Test& test, LogicalPtr* at) {
    const auto init =
        std::ranges::find(statement_.init_plans, test.exec_param, &LogicalInitPlan::exec_param);
    const bool possible = repeated_ == 0 && init != statement_.init_plans.end() &&
                          init->mode == ApplyNode::Mode::kArray && init->plan != nullptr &&
                          &init->plan != root_ && ReadsTables(*init->plan) &&
                          IsRepeatable(*init->plan) && CountParameter(test.exec_param) == 1;
    if (!possible || ReturnsArrays(*init->plan)) return false;
    // Subqueries that the operand does not need then run only for the rows that match.
    while ((*at)->kind == LogicalKind::kApply &&
           As<LogicalApply>(**at).mode == ApplyNode::Mode::kScalar &&
           !RefersTo(*test.operand, {(*at)->columns.back()}) && IsRepeatable(*(*at)->inputs[1])) {
      at = (*at)->inputs.data();
    }
    ExprPtr value = statement_.columns.Ref(init->plan->columns[0]);
    LogicalPtr* const right = StripTop(&init->plan, /*exists=*/false, &value);
    LogicalPtr rows = std::move(*right);
    init->plan = nullptr;
    *at =
        MakeJoin(test.type, {EqualityOf(test, std::move(value))}, std::move(*at), std::move(rows));
    return true;
  }

  // ANY compares with the elements of such rows, which a join would not.
  bool ReturnsArrays(const LogicalNode& subquery) const {
    return IsTrueArray(statement_.columns.Get(subquery.columns[0]).type.id);
  }

  int CountParameter(int exec_param) {
    int count = 0;
    ForEachRoot(&statement_, [&](const LogicalPtr& root) {
      if (root != nullptr) count += CountReferences(*root, ExprKind::kExecParam, exec_param);
    });
    return count;
  }

  static ExprPtr EqualityOf(const Test& test, ExprPtr value) {
    return MakeFunction(test.equality, Type{TypeId::kBool}, {test.operand, std::move(value)});
  }

  static LogicalPtr MakeJoin(JoinType type, ExprList conditions, LogicalPtr left,
                             LogicalPtr right) {
    auto join = std::make_unique<LogicalJoin>();
    join->type = type;
    if (!conditions.empty()) join->condition = MakeAnd(std::move(conditions));
    join->columns = left->columns;
    join->inputs.push_back(std::move(left));
    join->inputs.push_back(std::move(right));
    return join;
  }

  // From the outputs of the nodes that passed them on.
  void DropColumns(LogicalNode& node) {
    for (const ColumnId id : gone_) {
      const std::optional<ptrdiff_t> place = PlaceBelowAggregate(node, id);
      if (!place.has_value()) continue;
      auto& keys = As<LogicalProject>(*node.inputs[0]);
      keys.exprs.erase(keys.exprs.begin() + *place);
      keys.columns.erase(keys.columns.begin() + *place);
    }
    std::erase_if(node.columns, [&](ColumnId id) { return gone_.contains(id); });
    for (LogicalPtr& input : node.inputs) DropColumns(*input);
  }

  LogicalStatement& statement_;
  const LogicalPtr* root_ = nullptr;
  int repeated_ = 0;  // subqueries around that run over and over
  IdSet gone_;        // columns that no Apply makes any more
};

}  // namespace

void Unnest(LogicalStatement* statement) {
  Unnester(statement).Run();
}

}  // namespace steno::sql
