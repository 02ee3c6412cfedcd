#include <set>
#include <utility>

#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

// Whether a part of the expression is computed only where another one wants it.
bool Decides(const Expr& e) {
  return AnyNode(e, [](const Expr& n) {
    return n.kind == ExprKind::kCase || n.kind == ExprKind::kCoalesce || n.kind == ExprKind::kOr;
  });
}

// Aggregates and windows cannot wait for a call.
bool HasAwaitedCall(const Expr& e) {
  return CallsRoutines(e) || CallsHost(e);
}

class Lifter {
 public:
  explicit Lifter(LogicalStatement* statement) : statement_(*statement) {}

  void Run() {
    ForEachRoot(&statement_, [this](LogicalPtr& root) { Visit(*root); });
    // What the others read comes first.
    made_.insert(made_.end(), std::make_move_iterator(statement_.init_plans.begin()),
                 std::make_move_iterator(statement_.init_plans.end()));
    statement_.init_plans = std::move(made_);
  }

 private:
  using ExprSlots = std::vector<ExprPtr*>;

  void Visit(LogicalNode& node) {
    for (LogicalPtr& input : node.inputs) Visit(*input);
    if (node.kind == LogicalKind::kFilter) CallOnce(&As<LogicalFilter>(node).predicate);
    if (node.kind == LogicalKind::kScan) {
      for (ExprPtr& filter : As<LogicalScan>(node).filters) CallOnce(&filter);
    }
    if (node.kind == LogicalKind::kAggregate || node.kind == LogicalKind::kWindow) {
      GuardArguments(node);
      ExprSlots all;
      ForEachColumnExpr(node, [&](ExprPtr& e) { all.push_back(&e); });
      std::erase_if(all, [](const ExprPtr* e) { return !HasAwaitedCall(**e); });
      ComputeBelow(node, all);
    }
    if (node.kind == LogicalKind::kWindow) PassInputColumns(As<LogicalWindow>(node));
  }

  // The input may have gained columns, for this window or for one directly below it.
  static void PassInputColumns(LogicalWindow& window) {
    std::vector<ColumnId> columns = window.inputs[0]->columns;
    columns.insert(columns.end(), window.columns.end() - std::ssize(window.calls),
                   window.columns.end());
    window.columns = std::move(columns);
  }

  // A function in the arguments of an aggregate must not run for rows that its FILTER rejects.
  void GuardArguments(LogicalNode& node) {
    std::vector<AggregateCall*> calls;
    if (node.kind == LogicalKind::kAggregate) {
      for (AggregateCall& call : As<LogicalAggregate>(node).calls) calls.push_back(&call);
    } else {
      for (WindowCall& call : As<LogicalWindow>(node).calls) calls.push_back(&call.call);
    }
    ExprSlots filters;
    std::vector<std::pair<ExprPtr*, const AggregateCall*>> arguments;
    for (AggregateCall* const call : calls) {
      if (call->filter == nullptr) continue;
      const size_t before = arguments.size();
      const auto note = [&](ExprPtr& e) {
        if (HasAwaitedCall(*e)) arguments.emplace_back(&e, call);
      };
      std::ranges::for_each(call->args, note);
      for (AggregateOrder& key : call->order_by) note(key.expr);
      if (arguments.size() > before) filters.push_back(&call->filter);
    }
    // Each filter is still evaluated once.
    ComputeBelow(node, filters);
    for (const auto& [argument, call] : arguments) {
      auto guarded = std::make_shared<Expr>();
      guarded->kind = ExprKind::kCase;
      guarded->type = (*argument)->type;
      guarded->args = {call->filter, *argument, MakeNull(guarded->type)};
      *argument = std::move(guarded);
    }
  }

  // Has the same value for all rows, and changes nothing.
  bool IsSteadyCall(const Expr& call) const {
    if (!IsRoutineCall(call) || call.function->set_kernel != nullptr) return false;
    return !AnyNode(call, [this](const Expr& n) {
      if (IsRoutineCall(n)) return n.routine.is_volatile;
      if (n.kind == ExprKind::kExecParam) return !own_.contains(n.index);
      return n.kind == ExprKind::kColumn ||
             (n.kind == ExprKind::kFunction && n.function->volatility == Volatility::kVolatile);
    });
  }

  void CallOnce(ExprPtr* predicate) {
    if (!CallsRoutines(**predicate)) return;
    ExprList conjuncts;
    SplitConjuncts(*predicate, &conjuncts);
    for (ExprPtr& conjunct : conjuncts) {
      if (!CallsRoutines(*conjunct) || Decides(*conjunct)) continue;
      conjunct = Rewrite(conjunct, [this](const ExprPtr& n) -> ExprPtr {
        if (!IsSteadyCall(*n)) return nullptr;
        auto values = std::make_unique<LogicalValues>();
        values->columns.push_back(statement_.columns.Add({.name = n->name, .type = n->type}));
        values->rows.push_back({n});
        const int param = statement_.exec_params++;
        own_.insert(param);
        made_.push_back({std::move(values), ApplyNode::Mode::kScalar, param});
        return MakeExecParam(param, n->type);
      });
    }
    *predicate = MakeAnd(std::move(conjuncts));
  }

  // Moves these expressions of the node into a projection below it.
  void ComputeBelow(LogicalNode& node, const ExprSlots& moved) {
    const std::vector<ColumnId> below = node.inputs[0]->columns;
    std::vector<ColumnId> added;
    ExprList exprs;
    for (ExprPtr* const e : moved) {
      added.push_back(statement_.columns.Add({.name = "call", .type = (*e)->type}));
      exprs.push_back(std::exchange(*e, statement_.columns.Ref(added.back())));
    }
    if (added.empty()) return;
    auto project = std::make_unique<LogicalProject>();
    project->columns = below;
    project->columns.insert(project->columns.end(), added.begin(), added.end());
    for (const ColumnId id : below) project->exprs.push_back(statement_.columns.Ref(id));
    project->exprs.insert(project->exprs.end(), exprs.begin(), exprs.end());
    project->inputs.push_back(std::move(node.inputs[0]));
    node.inputs[0] = std::move(project);
  }

  LogicalStatement& statement_;
  std::vector<LogicalInitPlan> made_;
  std::set<int> own_;  // the parameters that they set
};

bool HasCalls(const LogicalNode& node) {
  bool calls = false;
  ForEachExpr(node,
              [&](const ExprPtr& e) { calls = calls || (e != nullptr && HasAwaitedCall(*e)); });
  for (const LogicalPtr& input : node.inputs) calls = calls || HasCalls(*input);
  return calls;
}

}  // namespace

void LiftRoutines(LogicalStatement* statement) {
  bool calls = false;
  ForEachRoot(statement, [&](const LogicalPtr& root) { calls = calls || HasCalls(*root); });
  if (calls) Lifter(statement).Run();
}

}  // namespace steno::sql
