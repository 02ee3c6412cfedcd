// Project: expressions over each row. Where these make long values, fewer rows go into a batch, so
// that what is made at a time stays bounded; so they do where few rows are wanted, and where the
// expressions are long, so that a statement can be cancelled.
#include <algorithm>
#include <span>

#include "sql/exec/routines.h"
#include "sql/exec/sliced_input.h"
#include "sql/expr/function.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {
namespace {

constexpr size_t kFirstRows = 16;
constexpr size_t kGrowth = 8;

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
      : node_(node),
        context_(context),
        input_(OpenBefore(node.exprs, *node.inputs[0], context)),
        awaited_(Awaited::By(node.exprs)),
        rows_max_(awaited_.routines || ChangesSettings(node.exprs) ? 1 : RowsAtOnce(node.exprs)),
        rows_(rows_max_) {
    wide_ = std::any_of(node.exprs.begin(), node.exprs.end(), ComputesWideValue);
    if (wide_) rows_ = std::min(rows_max_, kFirstRows);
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
    for (AggregateOrder& key : below.keys) key.expr = OverInputOf(node_, key.expr);
    input_.WantTop(below);
  }

  void Close() override { input_.Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      Batch in;
      SqlResult<bool> more = co_await input_.Next(RowsAtATime(), &in);
      if (!more.has_value() || !*more) co_return more;
      SqlStatus computed;
      if (awaited_.nothing()) {
        computed = Compute(in, /*passes_on=*/true, out);
        if (computed.has_value()) PassOn(&in, out);
      } else {
        std::function<SqlStatus()> compute = [&] {
          return awaited_.sequences ? ComputeByRow(in, out) : Compute(in, /*passes_on=*/false, out);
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
  size_t RowsAtATime() const {
    if (one_by_one_) return 1;
    return wanted_ == 0 ? rows_ : std::min(rows_, static_cast<size_t>(wanted_));
  }

  // `passes_on`: leaves out the columns that PassOn adds.
  SqlStatus Compute(const Batch& in, bool passes_on, Batch* out) {
    *out = Batch();
    int64_t bytes = 0;
    for (size_t i = 0; i < node_.exprs.size(); ++i) {
      const ExprPtr& expr = node_.exprs[i];
      Column column;
      if (passes_on && passed_on_[i]) {
        out->AddColumn(std::move(column));
        continue;
      }
      RETURN_IF_ERROR(Evaluate(*expr, in, *context_->eval, &column));
      if (wide_ && ComputesWideValue(expr)) {
        for (const Datum& value : column.values()) bytes += HeapBytesOf(value);
      }
      out->AddColumn(std::move(column));
    }
    if (!passes_on) out->SetRows(in.rows());
    if (wide_) rows_ = RowsNext(in.rows(), bytes);
    return {};
  }

  // Gives columns of the input on as they are.
  void PassOn(Batch* in, Batch* out) const {
    const size_t rows = in->rows();
    for (size_t i = 0; i < node_.exprs.size(); ++i) {
      if (!passed_on_[i]) continue;
      const Expr& expr = *node_.exprs[i];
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
        ASSIGN_OR_RETURN(Datum value, EvaluateRow(*node_.exprs[c], in, row, *context_->eval));
        if (wide_) bytes += HeapBytesOf(value);
        out->mutable_column(c).Append(std::move(value));
      }
    }
    out->SetRows(in.rows());
    if (wide_) rows_ = RowsNext(in.rows(), bytes);
    return {};
  }

  // `bytes`: of the long values that were made.
  size_t RowsNext(size_t rows, int64_t bytes) const {
    const auto fitting = static_cast<size_t>(static_cast<int64_t>(rows) * kComputedBytesPerBatch /
                                             std::max<int64_t>(bytes, 1));
    const size_t most = std::min(std::max(rows, rows_) * kGrowth, rows_max_);
    return std::clamp<size_t>(fitting, 1, most);
  }

  const ProjectNode& node_;
  ExecContext* const context_;
  SlicedInput input_;
  const Awaited awaited_;
  const size_t rows_max_;
  size_t rows_;                  // of the next batch, at most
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
