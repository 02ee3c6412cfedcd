#include "sql/binder/query/windows.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/binder/expr/branch_guard.h"

namespace steno::sql {
namespace {

bool SameExpr(const ExprPtr& a, const ExprPtr& b) {
  if (a == nullptr || b == nullptr) return a == b;
  return Equal(*a, *b);
}

bool SameExprs(const ExprList& a, const ExprList& b) {
  return std::ranges::equal(a, b, SameExpr);
}

bool SameKeys(const std::vector<LogicalSortKey>& a, const std::vector<LogicalSortKey>& b,
              size_t count) {
  return count <= a.size() && count <= b.size() &&
         std::equal(a.begin(), a.begin() + static_cast<std::ptrdiff_t>(count), b.begin(),
                    [](const LogicalSortKey& x, const LogicalSortKey& y) {
                      return x.column == y.column && x.descending == y.descending &&
                             x.nulls_first == y.nulls_first;
                    });
}

bool SameFrame(const WindowFrame& a, const WindowFrame& b) {
  return a.unit == b.unit && a.start == b.start && a.end == b.end && a.exclude == b.exclude &&
         a.plus == b.plus && SameExpr(a.start_offset, b.start_offset) &&
         SameExpr(a.end_offset, b.end_offset);
}

// A window with its keys as columns.
struct KeyedWindow {
  std::vector<LogicalSortKey> sort;  // the partition's, then the order's
  size_t partition = 0;              // so many of `sort`
  WindowFrame frame;
  std::vector<WindowCall> calls;
  std::vector<ColumnId> columns;
};

// Makes columns of expressions, below all windows.
class Columns {
 public:
  Columns(BindContext* context, const LogicalNode& input) : context_(*context), input_(input) {}

  ColumnId Of(const ExprPtr& e) {
    const std::vector<ColumnId>& there = input_.columns;
    const bool plain = e->kind == ExprKind::kColumn &&
                       std::find(there.begin(), there.end(), e->index) != there.end();
    if (plain) return e->index;
    for (size_t i = 0; i < exprs_.size(); ++i) {
      if (Equal(*exprs_[i], *e)) return ids_[i];
    }
    exprs_.push_back(e);
    ids_.push_back(context_.columns.Add({.name = ToPgText(*e), .table = {}, .type = e->type}));
    return ids_.back();
  }

  void Project(LogicalPtr* plan) const {
    if (ids_.empty()) return;
    auto project = std::make_unique<LogicalProject>();
    for (ColumnId id : (*plan)->columns) {
      project->columns.push_back(id);
      project->exprs.push_back(context_.columns.Ref(id));
    }
    project->columns.insert(project->columns.end(), ids_.begin(), ids_.end());
    project->exprs.insert(project->exprs.end(), exprs_.begin(), exprs_.end());
    project->inputs.push_back(std::move(*plan));
    *plan = std::move(project);
  }

  void ShareVolatile(const std::vector<ExprPtr*>& readers) const {
    std::vector<size_t> keys;
    for (size_t i = 0; i < exprs_.size(); ++i) {
      if (AnyNode(*exprs_[i], IsVolatileCall)) keys.push_back(i);
    }
    if (keys.empty()) return;
    for (ExprPtr* const reader : readers) *reader = WithKeys(*reader, keys);
  }

 private:
  // From the top down, because one key may be a part of another.
  ExprPtr WithKeys(const ExprPtr& e, const std::vector<size_t>& keys) const {
    for (const size_t key : keys) {
      if (Equal(*exprs_[key], *e)) return context_.columns.Ref(ids_[key]);
    }
    if (e->args.empty()) return e;
    auto copy = std::make_shared<Expr>(*e);
    for (ExprPtr& arg : copy->args) arg = WithKeys(arg, keys);
    return copy;
  }

  BindContext& context_;
  const LogicalNode& input_;
  ExprList exprs_;
  std::vector<ColumnId> ids_;
};

KeyedWindow KeyedOf(PendingWindow&& window, Columns* columns) {
  KeyedWindow out;
  for (const ExprPtr& e : window.partition) out.sort.push_back({columns->Of(e), false, false});
  out.partition = out.sort.size();
  for (const AggregateCall::Order& key : window.order) {
    out.sort.push_back({columns->Of(key.expr), key.descending, key.nulls_first});
  }
  out.frame = std::move(window.frame);
  out.calls.push_back(std::move(window.call));
  out.columns.push_back(window.column);
  return out;
}

LogicalPtr SortOf(LogicalPtr input, const std::vector<LogicalSortKey>& keys) {
  auto sort = std::make_unique<LogicalSort>();
  sort->columns = input->columns;
  sort->keys = keys;
  sort->inputs.push_back(std::move(input));
  return sort;
}

LogicalPtr WindowOf(LogicalPtr input, KeyedWindow&& window) {
  auto out = std::make_unique<LogicalWindow>();
  out->columns = input->columns;
  out->columns.insert(out->columns.end(), window.columns.begin(), window.columns.end());
  for (size_t i = 0; i < window.partition; ++i) out->partition.push_back(window.sort[i].column);
  out->order.assign(window.sort.begin() + static_cast<std::ptrdiff_t>(window.partition),
                    window.sort.end());
  out->frame = std::move(window.frame);
  out->calls = std::move(window.calls);
  out->inputs.push_back(std::move(input));
  return out;
}

void AddExprSlots(PendingWindow& window, std::vector<ExprPtr*>* slots) {
  for (ExprPtr& key : window.partition) slots->push_back(&key);
  for (AggregateCall::Order& key : window.order) slots->push_back(&key.expr);
  for (ExprPtr& arg : window.call.call.args) slots->push_back(&arg);
  if (window.call.call.filter != nullptr) slots->push_back(&window.call.call.filter);
}

// The keys without the cast that a RANGE offset adds.
ExprList WrittenKeys(const PendingWindow& window) {
  ExprList keys = window.partition;
  for (const AggregateCall::Order& key : window.order) {
    // Grouping may have replaced the cast by a column.
    const bool is_cast = window.converts_key && key.expr->kind == ExprKind::kCast;
    keys.push_back(is_cast ? key.expr->args[0] : key.expr);
  }
  return keys;
}

// Readers repeat a volatile key without the cast for a RANGE offset, so it is computed below the
// cast. So are the other volatile keys: one that contains it must make a call of its own.
void ShareConvertedKeys(BindContext* context, std::vector<PendingWindow>* windows,
                        std::vector<ExprPtr*> readers, LogicalPtr* plan) {
  if (std::ranges::none_of(*windows, &PendingWindow::converts_key)) return;
  Columns columns(context, **plan);
  for (PendingWindow& window : *windows) {
    AddExprSlots(window, &readers);
    for (const ExprPtr& key : WrittenKeys(window)) {
      if (AnyNode(*key, IsVolatileCall)) columns.Of(key);
    }
  }
  columns.Project(plan);
  columns.ShareVolatile(readers);
}

}  // namespace

void ShareSubqueryKeys(Pending* pending, std::vector<ExprPtr*> readers) {
  if (pending->repeated.empty()) return;
  ExprList known;
  for (PendingWindow& window : pending->windows) {
    std::vector<ExprPtr*> slots;
    AddExprSlots(window, &slots);
    for (const ExprPtr& key : WrittenKeys(window)) {
      // A subquery that is only a part of a key may be in a branch that some rows do not take.
      if (key->kind != ExprKind::kColumn || !pending->subqueries.contains(key->index)) continue;
      const auto repeats = [&](const ExprPtr& e) { return pending->repeated.Match(key, e); };
      if (const auto first = std::ranges::find_if(known, repeats); first != known.end()) {
        for (ExprPtr* const slot : slots)
          *slot = Rewrite(*slot, [&](const ExprPtr& e) { return e == key ? *first : nullptr; });
        continue;
      }
      known.push_back(key);
      // As in PostgreSQL, the key stands for one whole item. Other repetitions run on their own.
      const auto item = std::ranges::find_if(readers, [&](ExprPtr* e) { return repeats(*e); });
      if (item != readers.end()) **item = key;
    }
  }
}

ExprList ExprsOf(const std::vector<PendingWindow>& windows) {
  ExprList exprs;
  for (const PendingWindow& window : windows) {
    for (ExprPtr& e : ExprsOf(window.call.call)) exprs.push_back(std::move(e));
    exprs.insert(exprs.end(), window.partition.begin(), window.partition.end());
    for (const AggregateCall::Order& key : window.order) exprs.push_back(key.expr);
  }
  return exprs;
}

bool SameCall(const PendingWindow& a, const PendingWindow& b) {
  const AggregateCall& x = a.call.call;
  const AggregateCall& y = b.call.call;
  const auto same_key = [](const AggregateCall::Order& m, const AggregateCall::Order& n) {
    return m.descending == n.descending && m.nulls_first == n.nulls_first &&
           SameExpr(m.expr, n.expr);
  };
  const auto is_volatile = [](const ExprPtr& e) {
    return VolatilityOf(*e) == Volatility::kVolatile;
  };
  return a.call.function == b.call.function && x.aggregate == y.aggregate && x.type == y.type &&
         SameExprs(x.args, y.args) && SameExpr(x.filter, y.filter) &&
         SameExprs(a.partition, b.partition) && std::ranges::equal(a.order, b.order, same_key) &&
         SameFrame(a.frame, b.frame) && std::ranges::none_of(x.args, is_volatile);
}

void ComputeWindows(BindContext* context, std::vector<PendingWindow> windows,
                    const std::vector<ExprPtr*>& readers, LogicalPtr* plan) {
  if (windows.empty()) return;
  ShareConvertedKeys(context, &windows, readers, plan);
  Columns columns(context, **plan);
  std::vector<KeyedWindow> keyed;
  for (PendingWindow& window : windows) {
    KeyedWindow next = KeyedOf(std::move(window), &columns);
    const auto same = std::ranges::find_if(keyed, [&](const KeyedWindow& known) {
      return known.sort.size() == next.sort.size() && known.partition == next.partition &&
             SameKeys(known.sort, next.sort, next.sort.size()) &&
             SameFrame(known.frame, next.frame);
    });
    if (same == keyed.end()) {
      keyed.push_back(std::move(next));
      continue;
    }
    same->calls.push_back(std::move(next.calls[0]));
    same->columns.push_back(next.columns[0]);
  }
  columns.Project(plan);
  columns.ShareVolatile(readers);
  for (KeyedWindow& window : keyed) {
    std::vector<ExprPtr*> args;
    for (WindowCall& one : window.calls) {
      for (ExprPtr& arg : one.call.args) args.push_back(&arg);
      if (one.call.filter != nullptr) args.push_back(&one.call.filter);
    }
    columns.ShareVolatile(args);
  }
  std::ranges::stable_sort(keyed, [](const KeyedWindow& a, const KeyedWindow& b) {
    return a.sort.size() > b.sort.size();
  });
  std::vector<LogicalSortKey> order;
  while (!keyed.empty()) {
    // The next one that needs no sort, else the first.
    auto next = std::ranges::find_if(keyed, [&](const KeyedWindow& window) {
      return SameKeys(order, window.sort, window.sort.size());
    });
    if (next == keyed.end()) {
      next = keyed.begin();
      order = next->sort;
      *plan = SortOf(std::move(*plan), order);
    }
    *plan = WindowOf(std::move(*plan), std::move(*next));
    keyed.erase(next);
  }
}

}  // namespace steno::sql
