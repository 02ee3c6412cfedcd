// Project: expressions over each row. Where these make long values, fewer rows go into a batch, so
// that what is made at a time stays bounded; so they do where few rows are wanted, and where the
// expressions are long, so that a statement can be cancelled.
#include <algorithm>
#include <optional>
#include <span>

#include "sql/exec/batch_size.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/operators.h"
#include "sql/exec/sliced_input.h"
#include "sql/expr/function.h"
#include "sql/expr/wide_values.h"
#include "sql/plan/substitution.h"

namespace steno::sql {
namespace {

// The other expressions of a row must see what set_config() has set for that row.
bool ChangesSettings(const ExprList& exprs) {
  return std::ranges::any_of(exprs, [](const ExprPtr& e) {
    return AnyNode(*e, [](const Expr& node) {
      return node.kind == ExprKind::kFunction && node.function->name == "set_config";
    });
  });
}

class ProjectCursor : public Cursor {
 public:
  ProjectCursor(const ProjectNode& node, ExecContext* context)
      : node_(node), context_(context), input_(OpenBefore(node.exprs, *node.inputs[0], context)) {
    Use(&node.exprs);
    wide_ = std::any_of(node.exprs.begin(), node.exprs.end(), ComputesWideValue);
    for (size_t i = 0; i < node.exprs.size(); ++i) {
      const auto is_it = [&](const ExprPtr& other) {
        return other->kind == ExprKind::kColumn && other->index == node.exprs[i]->index;
      };
      passed_on_.push_back(node.exprs[i]->kind == ExprKind::kColumn &&
                           std::ranges::none_of(std::span(node.exprs).first(i), is_it));
    }
    volatile_ = std::any_of(node.exprs.begin(), node.exprs.end(), [](const ExprPtr& e) {
      return VolatilityOf(*e) == Volatility::kVolatile;
    });
  }

  void Want(int64_t rows) override {
    wanted_ = rows;
    input_.Want(rows);
  }

  void WantTop(const TopRows& top) override {
    if (!MaySkipRows(node_)) return;
    TopRows below = top;
    for (AggregateOrder& key : below.keys) {
      key.expr = OverInputOf(node_, key.expr);
      if (ExceedsSubstitutionLimit(*key.expr)) return;
    }
    input_.WantTop(below);
  }

  bool SkipFirst(int64_t rows) override { return MaySkipRows(node_) && input_.SkipFirst(rows); }
  void ListFirstRead(std::vector<kv::ExpectedRead>* reads) override { input_.ListFirstRead(reads); }
  void Close() override { input_.Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (awaited_.routines) UseKnownSubqueries();
      Batch in;
      SqlResult<bool> more = co_await input_.Next(RowsAtATime(), &in);
      if (!more.has_value() || !*more) co_return more;
      SqlStatus computed;
      if (awaited_.nothing()) {
        computed = Compute(in, /*passes_on=*/true, out);
        if (computed.has_value() && out->columns() < node_.exprs.size()) {
          input_.PutBack(std::move(in));
          continue;
        }
        if (computed.has_value()) PassOn(&in, out);
      } else {
        std::function<SqlStatus()> compute = [&] {
          return awaited_.host_calls ? ComputeByRow(in, out)
                                     : Compute(in, /*passes_on=*/false, out);
        };
        computed = co_await ComputeAwaited(context_, awaited_, in.rows(), std::move(compute));
      }
      if (computed.has_value()) co_return true;
      if (wanted_ == 0 || in.rows() == 1 || volatile_) co_return std::move(computed).error();
      // The rows before the one that fails may be all that is wanted.
      one_by_one_ = true;
      input_.PutBack(std::move(in));
    }
  }

 private:
  void Use(const ExprList* exprs) {
    exprs_ = exprs;
    awaited_ = Awaited::By(*exprs);
    rows_max_ = awaited_.routines || ChangesSettings(*exprs) ? 1 : RowsAtOnce(*exprs);
    if (awaited_.host_calls && SendsMessages(*exprs)) rows_max_ = 1;
    // The rows share a constant, but whoever encodes them copies it.
    int64_t constant_bytes = 0;
    for (const ExprPtr& expr : *exprs) constant_bytes += HeapBytesOf(expr->value);
    rows_max_ = std::min(rows_max_, RowsPerBatch(1, constant_bytes));
  }

  // Once all calls are subqueries that have run, the remaining rows can go in batches.
  void UseKnownSubqueries() {
    const auto value_of = [this](const Expr& call) -> std::optional<Datum> {
      if (call.routine.oid != kSubqueryCall) return std::nullopt;
      return KnownCteValue(static_cast<size_t>(call.args[0]->value.as_int()), *context_);
    };
    const auto waits = [&](const ExprPtr& expr) {
      return AnyNode(*expr,
                     [&](const Expr& e) { return IsRoutineCall(e) && !value_of(e).has_value(); });
    };
    if (exprs_ == &resolved_ || std::ranges::any_of(node_.exprs, waits)) return;
    for (const ExprPtr& expr : node_.exprs) {
      resolved_.push_back(Rewrite(expr, [&](const ExprPtr& e) {
        return IsRoutineCall(*e) ? MakeConstant(e->type, *value_of(*e)) : nullptr;
      }));
    }
    Use(&resolved_);
  }

  size_t RowsAtATime() const {
    if (one_by_one_) return 1;
    const size_t rows = wide_ ? std::min(sizer_.rows(), rows_max_) : rows_max_;
    return wanted_ == 0 ? rows : std::min(rows, static_cast<size_t>(wanted_));
  }

  // `passes_on`: leaves out the columns that PassOn adds. Then `out` lacks columns if the values
  // are much longer than expected, and the caller has to retry with fewer rows.
  SqlStatus Compute(const Batch& in, bool passes_on, Batch* out) {
    *out = Batch();
    int64_t bytes = 0;
    for (size_t i = 0; i < node_.exprs.size(); ++i) {
      const ExprPtr& expr = (*exprs_)[i];
      Column column;
      if (passes_on && passed_on_[i]) {
        out->AddColumn(std::move(column));
        continue;
      }
      const bool is_wide = wide_ && ComputesWideValue(expr);
      const auto evaluate = is_wide && passes_on && !volatile_ ? EvaluateFirstRows : Evaluate;
      RETURN_IF_ERROR(evaluate(*expr, in, *context_->eval, &column));
      if (is_wide) bytes += WideBytesOf(column);
      if (column.size() < in.rows()) {
        sizer_.Note(column.size(), bytes);
        return {};
      }
      out->AddColumn(std::move(column));
    }
    if (!passes_on) out->SetRows(in.rows());
    if (wide_) sizer_.Note(in.rows(), bytes);
    return {};
  }

  // Gives columns of the input on as they are.
  void PassOn(Batch* in, Batch* out) const {
    const size_t rows = in->rows();
    for (size_t i = 0; i < node_.exprs.size(); ++i) {
      if (!passed_on_[i]) continue;
      const Expr& expr = *(*exprs_)[i];
      Column& column = out->mutable_column(i);
      column = std::move(in->mutable_column(static_cast<size_t>(expr.index)));
      column.set_type(expr.type);
    }
    out->SetRows(rows);
  }

  // Numbers of sequences go to the rows in their order.
  SqlStatus ComputeByRow(const Batch& in, Batch* out) {
    *out = Batch(node_.types);
    int64_t bytes = 0;
    for (size_t row = 0; row < in.rows(); ++row) {
      for (size_t c = 0; c < node_.exprs.size(); ++c) {
        ASSIGN_OR_RETURN(Datum value, EvaluateRow(*(*exprs_)[c], in, row, *context_->eval));
        if (wide_) bytes += HeapBytesOf(value);
        out->mutable_column(c).Append(std::move(value));
      }
    }
    out->SetRows(in.rows());
    if (wide_) sizer_.Note(in.rows(), bytes);
    return {};
  }

  const ProjectNode& node_;
  ExecContext* const context_;
  SlicedInput input_;
  ExprList resolved_;                // the node's expressions with the values of its subqueries
  const ExprList* exprs_ = nullptr;  // those or the node's own
  Awaited awaited_;
  size_t rows_max_ = 1;
  BatchSizer sizer_;             // if wide_
  std::vector<bool> passed_on_;  // exprs that are the first to ask for a column, as it is
  bool wide_ = false;
  bool volatile_ = false;
  int64_t wanted_ = 0;
  bool one_by_one_ = false;
};

}  // namespace

bool MaySkipRows(const ProjectNode& project) {
  const auto is_volatile = [](const ExprPtr& e) {
    return VolatilityOf(*e) == Volatility::kVolatile;
  };
  return std::ranges::none_of(project.exprs, is_volatile) && Awaited::By(project.exprs).nothing();
}

ExprPtr OverInputOf(const ProjectNode& project, const ExprPtr& e) {
  return Rewrite(e, [&project](const ExprPtr& node) {
    return node->kind == ExprKind::kColumn ? project.exprs[static_cast<size_t>(node->index)]
                                           : nullptr;
  });
}

CursorPtr MakeProject(const ProjectNode& node, ExecContext* context) {
  return std::make_unique<ProjectCursor>(node, context);
}

}  // namespace steno::sql
