// DeferInitPlans: an init plan runs even if no row needs its value. One with effects becomes a CTE
// of one value instead, which expressions read through an awaited call (kSubqueryCall).
#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/effects/effects.h"
#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

bool IsTableChange(const LogicalNode& node) {
  return node.kind == LogicalKind::kInsert || node.kind == LogicalKind::kUpdate ||
         node.kind == LogicalKind::kDelete || node.kind == LogicalKind::kMerge;
}

bool IsCallWithEffects(const Expr& e) {
  return IsVolatileRoutineCall(e) || IsLargeObjectCall(e) ||
         (e.function != nullptr && e.function->calls_host);
}

bool MayObserveEffects(const Expr& e) {
  return IsAnyCall(e) && e.function->volatility != Volatility::kImmutable;
}

class InitPlanDeferrer {
 public:
  explicit InitPlanDeferrer(LogicalStatement* statement) : statement_(*statement) {}

  void Run() {
    std::vector<LogicalInitPlan>& plans = statement_.init_plans;
    FindAwaiting(*statement_.root);
    for (LogicalInitPlan& init : plans) FindAwaiting(*init.plan);
    ForEachRoot(&statement_, [this](const LogicalPtr& root) { CountReads(*root); });
    // A subquery may depend on the effects of an earlier one, so it must not overtake that.
    size_t first = plans.size();
    while (first > 0 && CanDefer(plans[first - 1])) --first;
    while (first < plans.size() && !ShouldDefer(plans[first])) ++first;
    std::map<int, int64_t> ctes;
    for (LogicalInitPlan& init : std::span(plans).subspan(first)) {
      ctes[init.exec_param] = std::ssize(statement_.ctes);
      AddCte(std::move(init.plan), init.mode);
    }
    plans.resize(first);
    for (const Slot& slot : slots_) {
      // Makes a change take its rows in turn. A projection would read all of its input first.
      const CalledRoutine routine{.oid = kSubqueryCall, .is_volatile = slot.is_in_change};
      *slot.expr = Rewrite(*slot.expr, [&](const ExprPtr& e) -> ExprPtr {
        if (e->kind != ExprKind::kExecParam || !ctes.contains(e->index)) return nullptr;
        const ExprPtr number = MakeConstant(Type{TypeId::kInt4}, Datum::Int(ctes.at(e->index)));
        return MakeRoutineCall(routine, "subquery", RoutineFunction(false, false), e->type,
                               {number}, e->position);
      });
    }
  }

 private:
  struct Slot {
    ExprPtr* expr = nullptr;
    bool is_in_change = false;
  };
  struct Reads {
    int all = 0;
    int awaiting = 0;
  };

  bool CanDefer(const LogicalInitPlan& init) {
    const Reads& reads = reads_[init.exec_param];
    return !init.is_searched && reads.awaiting == reads.all && !has_observer_;
  }

  // Its readers then compute one row at a time, which is too slow to do without a reason.
  static bool ShouldDefer(const LogicalInitPlan& init) {
    return AnyExprNode(*init.plan, IsCallWithEffects);
  }

  // Finds the expressions that can wait for a value, above all joins and groups.
  void FindAwaiting(LogicalNode& node) {
    if (node.kind == LogicalKind::kJoin || node.kind == LogicalKind::kAggregate ||
        node.kind == LogicalKind::kRecursiveUnion || MaySortByDistance(node))
      return;
    // These compute a part of the select list before the projection that has the subquery.
    if (node.kind == LogicalKind::kProjectSet || node.kind == LogicalKind::kWindow)
      has_observer_ = true;
    if (node.kind == LogicalKind::kApply) {
      has_observer_ = has_observer_ || AppliesObserver(node);
      return;
    }
    if (node.kind == LogicalKind::kProject || node.kind == LogicalKind::kValues ||
        IsTableChange(node)) {
      ForEachColumnExpr(node, [&](ExprPtr& e) {
        slots_.push_back({&e, IsTableChange(node)});
        CountAwaiting(*e);
      });
    }
    for (LogicalPtr& input : node.inputs) FindAwaiting(*input);
  }

  // A vector index needs the value before it reads a row.
  bool MaySortByDistance(const LogicalNode& node) const {
    if (node.kind != LogicalKind::kSort) return false;
    const auto& keys = As<LogicalSort>(node).keys;
    return !keys.empty() && statement_.columns.Get(keys[0].column).type.id == TypeId::kFloat8;
  }

  static bool AppliesObserver(const LogicalNode& node) {
    return node.kind == LogicalKind::kApply &&
           (AnyExprNode(*node.inputs[1], MayObserveEffects) || AppliesObserver(*node.inputs[0]));
  }

  void CountAwaiting(const Expr& e) {
    if (e.kind == ExprKind::kExecParam) ++reads_[e.index].awaiting;
    // ANY hashes an array only if that is a parameter.
    const size_t args = e.kind == ExprKind::kArrayOp ? 1 : e.args.size();
    for (size_t i = 0; i < args; ++i) CountAwaiting(*e.args[i]);
  }

  void CountReads(const LogicalNode& root) {
    AnyExprNode(root, [this](const Expr& e) {
      if (e.kind == ExprKind::kExecParam) ++reads_[e.index].all;
      return false;
    });
  }

  void AddCte(LogicalPtr plan, ApplyNode::Mode mode) {
    Type type{TypeId::kBool};
    if (mode != ApplyNode::Mode::kExists) type = statement_.columns.Get(plan->columns[0]).type;
    if (mode == ApplyNode::Mode::kArray && !IsTrueArray(type.id)) type = Type{ArrayOf(type.id)};
    auto row = std::make_unique<LogicalValues>();
    row->rows.emplace_back();
    auto apply = std::make_unique<LogicalApply>();
    apply->mode = mode;
    apply->correlated = false;
    apply->columns = {statement_.columns.Add({.name = "(SubPlan)", .type = type})};
    apply->inputs.push_back(std::move(row));
    apply->inputs.push_back(std::move(plan));
    LogicalCte cte;
    cte.name = "subquery(" + std::to_string(statement_.ctes.size()) + ")";
    cte.columns = apply->columns;
    cte.plan = std::move(apply);
    statement_.ctes.push_back(std::move(cte));
  }

  LogicalStatement& statement_;
  std::map<int, Reads> reads_;  // by parameter
  std::vector<Slot> slots_;     // the expressions that can wait
  // A correlated subquery may depend on the effects, and runs before the expressions beside it.
  bool has_observer_ = false;
};

}  // namespace

void DeferInitPlans(LogicalStatement* statement) {
  const bool calls = std::ranges::any_of(statement->init_plans, [](const LogicalInitPlan& init) {
    return AnyExprNode(*init.plan, MayObserveEffects);
  });
  // A subquery must not start a change in WITH while another change is writing.
  const bool nests_changes =
      IsTableChange(*statement->root) && std::ranges::any_of(statement->ctes, &LogicalCte::changes);
  if (calls && !nests_changes) InitPlanDeferrer(statement).Run();
}

}  // namespace steno::sql
