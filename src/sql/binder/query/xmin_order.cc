#include "sql/binder/query/xmin_order.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/expr/function.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool UsesTransactionIds(const Expr& e) {
  if (e.function == nullptr) return false;
  const std::string_view name = e.function->name;
  return name.starts_with("txid_") || name.starts_with("pg_current_xact_id") ||
         name.starts_with("pg_snapshot_") || name == "pg_visible_in_snapshot";
}

bool OrdersItsArguments(const Expr& e) {
  if (e.kind == ExprKind::kMinMax || e.kind == ExprKind::kRowCompare) return true;
  const std::string_view name = e.function == nullptr ? std::string_view() : e.function->name;
  return name == "<" || name == "<=" || name == ">" || name == ">=";
}

// What a value is computed from.
using ValueSources = unsigned;
constexpr ValueSources kFromXmin = 1;
constexpr ValueSources kFromTransactionId = 2;

// Follows the values that are computed from xmin or from transaction ids through the plans of a
// statement.
class XminFlow {
 public:
  explicit XminFlow(const LogicalStatement& statement) : statement_(statement) {}

  bool IsOrdered() {
    // Subqueries and members of WITH use each other's results.
    while (!is_ordered_ && std::exchange(has_news_, false)) {
      for (const LogicalCte& cte : statement_.ctes) {
        if (cte.plan != nullptr) Visit(*cte.plan);
      }
      for (const LogicalInitPlan& init : statement_.init_plans) {
        Visit(*init.plan);
        if (init.mode != ApplyNode::Mode::kExists)
          Add(SourcesAt(init.plan->columns, 0), &params_[init.exec_param]);
      }
      Visit(*statement_.root);
    }
    return is_ordered_;
  }

 private:
  using SourcesById = std::map<int, ValueSources>;

  static ValueSources Find(const SourcesById& known, int id) {
    const auto found = known.find(id);
    return found == known.end() ? 0 : found->second;
  }
  ValueSources SourcesAt(const std::vector<ColumnId>& ids, size_t i) const {
    return i < ids.size() ? Find(columns_, ids[i]) : 0;
  }
  ValueSources SourcesOf(const ExprList& exprs) const {
    ValueSources sources = 0;
    for (const ExprPtr& e : exprs) sources |= SourcesOf(*e);
    return sources;
  }
  ValueSources SourcesOf(const Expr& e) const {
    if (e.kind == ExprKind::kColumn) return Find(columns_, e.index);
    if (e.kind == ExprKind::kExecParam) return Find(params_, e.index);
    if (e.function != nullptr && e.function->name == "steno_xmin") return kFromXmin;
    if (UsesTransactionIds(e)) return kFromTransactionId;
    // The other fields of a row or a document may be ordered.
    const TypeId type = e.type.id;
    const bool is_scalar =
        IsNumber(type) || IsStringType(type) || type == TypeId::kXid || type == TypeId::kOid;
    return is_scalar ? SourcesOf(e.args) : 0;
  }

  void Add(ValueSources sources, ValueSources* to) {
    has_news_ |= (sources & ~*to) != 0;
    *to |= sources;
  }
  void Assign(const LogicalNode& node, const ExprList& values) {
    for (size_t i = 0; i < std::min(values.size(), node.columns.size()); ++i)
      Add(SourcesOf(*values[i]), &columns_[node.columns[i]]);
  }
  void Assign(const LogicalNode& node, const std::vector<ColumnId>& ids) {
    for (size_t i = 0; i < node.columns.size(); ++i)
      Add(SourcesAt(ids, i), &columns_[node.columns[i]]);
  }

  void Order(ValueSources sources) { is_ordered_ |= (sources & kFromXmin) != 0; }
  void Check(const std::vector<LogicalSortKey>& keys) {
    for (const LogicalSortKey& key : keys) Order(Find(columns_, key.column));
  }
  void Check(const AggregateCall& call) {
    for (const AggregateCall::Order& key : call.order_by) Order(SourcesOf(*key.expr));
    const std::string_view name = call.aggregate == nullptr ? "" : call.aggregate->name;
    if (name == "min" || name == "max") Order(SourcesOf(call.args));
  }
  bool MisusesXmin(const Expr& e) const {
    const ValueSources sources = SourcesOf(e.args);
    if ((sources & kFromXmin) == 0) return false;
    // A text or a document may show both, as the line of a log does.
    const bool relates = e.type.id == TypeId::kBool || IsNumber(e.type.id);
    return OrdersItsArguments(e) || UsesTransactionIds(e) ||
           (relates && (sources & kFromTransactionId) != 0);
  }

  void Visit(const LogicalNode& node) {
    for (const LogicalPtr& input : node.inputs) Visit(*input);
    const auto misuses = [this](const Expr& e) { return MisusesXmin(e); };
    ForEachColumnExpr(node, [&](const ExprPtr& e) {
      is_ordered_ = is_ordered_ || (e != nullptr && AnyNode(*e, misuses));
    });
    VisitByKind(node);
  }

  void VisitByKind(const LogicalNode& node) {
    switch (node.kind) {
      case LogicalKind::kProject:
        return Assign(node, As<LogicalProject>(node).exprs);
      case LogicalKind::kValues:
        for (const ExprList& row : As<LogicalValues>(node).rows) Assign(node, row);
        return;
      case LogicalKind::kInsert:
        return Assign(node, As<LogicalInsert>(node).returning);
      case LogicalKind::kUpdate:
        return Assign(node, As<LogicalUpdate>(node).returning);
      case LogicalKind::kDelete:
        return Assign(node, As<LogicalDelete>(node).returning);
      case LogicalKind::kMerge:
        return Assign(node, As<LogicalMerge>(node).returning);
      case LogicalKind::kSetOp:
      case LogicalKind::kRecursiveUnion:
        for (const LogicalPtr& input : node.inputs) Assign(node, input->columns);
        return;
      case LogicalKind::kCteScan: {
        const auto& scan = As<LogicalCteScan>(node);
        for (size_t i = 0; i < scan.ordinals.size(); ++i) {
          Add(SourcesAt(statement_.ctes[scan.cte].columns, static_cast<size_t>(scan.ordinals[i])),
              &columns_[node.columns[i]]);
        }
        return;
      }
      case LogicalKind::kApply:
        if (As<LogicalApply>(node).mode == ApplyNode::Mode::kScalar)
          Add(SourcesAt(node.inputs[1]->columns, 0), &columns_[node.columns.back()]);
        return;
      case LogicalKind::kAggregate:
        for (const AggregateCall& call : As<LogicalAggregate>(node).calls) Check(call);
        return Assign(node, As<LogicalAggregate>(node).groups);
      case LogicalKind::kWindow:
        for (const WindowCall& call : As<LogicalWindow>(node).calls) Check(call.call);
        return Check(As<LogicalWindow>(node).order);
      case LogicalKind::kSort:
        return Check(As<LogicalSort>(node).keys);
      case LogicalKind::kLimit:
        return Check(As<LogicalLimit>(node).keys);
      default:
        return;
    }
  }

  const LogicalStatement& statement_;
  SourcesById columns_;
  SourcesById params_;
  bool has_news_ = true;
  bool is_ordered_ = false;
};

}  // namespace

SqlStatus CheckXminIsNotOrdered(const LogicalStatement& statement) {
  if (!XminFlow(statement).IsOrdered()) return {};
  return errors::FeatureNotSupported(
             "ordering xmin, or comparing it with a transaction id, is not supported")
      .WithHint("To find changed rows, use logical replication or a column of your own.");
}

}  // namespace steno::sql
