#include "sql/expr/eval.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "base/check.h"
#include "sql/expr/array_lookups.h"
#include "sql/expr/eval_row.h"
#include "sql/expr/function.h"
#include "sql/expr/row_in.h"
#include "sql/expr/wide_values.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// The EvaluationScope of one call. If an exception ends the call after a kernel has failed, the
// next call must not report that failure.
class Evaluation {
 public:
  explicit Evaluation(EvalContext* context) : context_(*context) {}
  ~Evaluation() { context_.failed = false; }
  Evaluation(const Evaluation&) = delete;
  Evaluation& operator=(const Evaluation&) = delete;

 private:
  EvalContext& context_;
  const EvaluationScope scope_;
};

SqlError TakeError(EvalContext& context) {
  context.failed = false;
  return std::move(context.error);
}

// Whether every node below may be evaluated for all rows: no node decides whether another runs. (A
// search for rows could be, but the evaluator of rows has the tables for it.)
bool RunsByColumn(const Expr& e) {
  if (IsAnyCall(e)) return !IsRowInCall(e);
  return e.kind == ExprKind::kCast;
}

// Well above what steps and batches aim at, since the work on the rows after a cut is lost.
constexpr int64_t kCutBytes = 8 << 20;

// Evaluates `root` over the rows from `begin` to `end` of a batch. If the values turn out to be
// long, it cuts off the later rows.
class ColumnEvaluator {
 public:
  ColumnEvaluator(const Expr& root, const Batch& input, size_t begin, size_t end,
                  EvalContext& context, ArrayLookups* lookups)
      : root_(root),
        input_(input),
        begin_(begin),
        end_(end),
        context_(context),
        lookups_(lookups) {}

  void Fill(const Expr& e, Column* out) {
    out->set_type(e.type);
    out->Reserve(out->size() + end_ - begin_);
    if (e.kind == ExprKind::kColumn) {
      const Column& source = input_.column(static_cast<size_t>(e.index));
      for (size_t row = begin_; row < end_; ++row) out->Append(source.Get(row));
    } else if (RunsByColumn(e)) {
      FillByColumn(e, out);
    } else {
      FillByRow(e, out);
    }
  }

  // What long values between the columns and the result have taken up.
  int64_t scratch_bytes() const { return scratch_bytes_; }
  int64_t result_bytes() const { return result_bytes_; }
  size_t end() const { return end_; }

 private:
  // The values of an argument: a column of the batch need not be copied.
  struct Argument {
    Column scratch;
    const Column* column = nullptr;
    size_t first = 0;          // where the row `begin_` is in `column`
    bool is_the_same = false;  // for all rows: `column` has it once
  };

  void Get(const Expr& e, Argument* out) {
    const bool is_the_same = e.kind == ExprKind::kConstant || e.kind == ExprKind::kParameter ||
                             e.kind == ExprKind::kExecParam;
    if (is_the_same && begin_ < end_) {
      out->scratch.Append(EvalNode(e, BatchRow{input_, begin_}, context_, lookups_));
      out->column = &out->scratch;
      out->is_the_same = true;
      return;
    }
    if (e.kind == ExprKind::kColumn) {
      out->column = &input_.column(static_cast<size_t>(e.index));
      out->first = begin_;
      return;
    }
    Fill(e, &out->scratch);
    out->column = &out->scratch;
  }

  // Counts the value of `e` for `row`, and adds it to *bytes, which are those of its column.
  void CountWide(const Expr& e, size_t row, const Datum& value, int64_t* bytes) {
    const int64_t added = HeapBytesOf(value);
    (&e == &root_ ? result_bytes_ : scratch_bytes_) += added;
    *bytes += added;
    // Other arguments may have been computed for the later rows, and will be again.
    if (*bytes > kCutBytes && VolatilityOf(root_) != Volatility::kVolatile) end_ = row + 1;
  }

  void FillByRow(const Expr& e, Column* out) {
    const bool is_wide = IsWide(e.type.id);
    int64_t bytes = 0;
    for (size_t row = begin_; row < end_ && !context_.failed; ++row) {
      if (!GoesOn(row)) return;
      out->Append(EvalNode(e, BatchRow{input_, row}, context_, lookups_));
      if (is_wide) CountWide(e, row, out->values().back(), &bytes);
    }
  }

  // Operators ask once a batch, which is seldom where a row takes long.
  bool GoesOn(size_t row) {
    constexpr size_t kRowsBetween = 256;
    if ((row + 1) % kRowsBetween != 0) return true;
    if (context_.session == nullptr) {
      AbortIfCancelled();  // a pushed-down scan has a deadline, but no session
      return true;
    }
    SqlStatus status = context_.session->CheckCancel();
    if (!status.has_value()) context_.Fail(std::move(status).error());
    return status.has_value();
  }

  void FillByColumn(const Expr& e, Column* out) {
    absl::InlinedVector<Argument, 4> args(e.args.size());
    for (size_t i = 0; i < args.size(); ++i) {
      Get(*e.args[i], &args[i]);
      if (context_.failed) return;
    }
    absl::InlinedVector<Datum, 4> values(args.size());
    for (size_t i = 0; i < args.size(); ++i) {
      if (args[i].is_the_same) values[i] = args[i].column->Get(0);
    }
    const bool is_wide = IsWide(e.type.id);
    int64_t bytes = 0;
    for (size_t row = 0; row < end_ - begin_; ++row) {
      if (!GoesOn(row)) return;
      for (size_t i = 0; i < args.size(); ++i) {
        if (!args[i].is_the_same) values[i] = args[i].column->Get(args[i].first + row);
      }
      out->Append(ApplyNode(e, {values.data(), values.size()}, context_));
      if (context_.failed) return;
      if (is_wide) CountWide(e, begin_ + row, out->values().back(), &bytes);
    }
  }

  const Expr& root_;
  const Batch& input_;
  const size_t begin_;
  size_t end_;
  EvalContext& context_;
  ArrayLookups* const lookups_;
  int64_t scratch_bytes_ = 0;
  int64_t result_bytes_ = 0;
};

// Whether values are made on the way to the result that may be long.
bool HasWideScratch(const Expr& e) {
  if (!RunsByColumn(e)) return false;
  return std::any_of(e.args.begin(), e.args.end(), [](const ExprPtr& arg) {
    return ComputesWideValue(arg) || HasWideScratch(*arg);
  });
}

// About what long values that are made on the way may take up at a time.
constexpr int64_t kScratchBytes = 1 << 20;
constexpr size_t kGrowth = 8;

// Appends the values for all rows, or up to the first failure: for all rows at once, but where long
// values are made on the way for as many at a time as keep those bounded. Stops once the
// results have used up `bytes_left`.
void FillInSteps(const Expr& e, const Batch& input, EvalContext& context, ArrayLookups* lookups,
                 Column* out, int64_t bytes_left = INT64_MAX) {
  out->Reserve(out->size() + input.rows());
  size_t step = HasWideScratch(e) ? 1 : input.rows();
  for (size_t row = 0; row < input.rows() && !context.failed && bytes_left >= 0;) {
    ColumnEvaluator evaluator(e, input, row, std::min(row + step, input.rows()), context, lookups);
    evaluator.Fill(e, out);
    const size_t rows = evaluator.end() - row;
    row += rows;
    bytes_left -= evaluator.result_bytes();
    const int64_t bytes = std::max<int64_t>(evaluator.scratch_bytes(), 1);
    const auto fitting = static_cast<size_t>(static_cast<int64_t>(rows) * kScratchBytes / bytes);
    step = std::clamp<size_t>(fitting, 1, rows * kGrowth);
  }
}

SqlStatus FillColumn(const Expr& expr, const Batch& input, EvalContext& context, int64_t bytes_max,
                     Column* out) {
  const Evaluation evaluation(&context);
  out->set_type(expr.type);
  if (input.rows() == 1) {
    out->Append(EvalNode(expr, BatchRow{input, 0}, context));
  } else {
    ArrayLookups lookups;
    FillInSteps(expr, input, context, &lookups, out, bytes_max);
  }
  if (context.failed) return TakeError(context);
  return {};
}

}  // namespace

SqlStatus Evaluate(const Expr& expr, const Batch& input, EvalContext& context, Column* out) {
  return FillColumn(expr, input, context, INT64_MAX, out);
}

SqlStatus EvaluateFirstRows(const Expr& expr, const Batch& input, EvalContext& context,
                            Column* out) {
  return FillColumn(expr, input, context, kCutBytes, out);
}

SqlResult<Datum> EvaluateRow(const Expr& expr, const Batch& input, size_t row,
                             EvalContext& context) {
  return EvaluateRow(expr, input, row, context, /*lookups=*/nullptr);
}

SqlResult<Datum> EvaluateRow(const Expr& expr, const Batch& input, size_t row, EvalContext& context,
                             ArrayLookups* lookups) {
  const Evaluation evaluation(&context);
  Datum value = EvalNode(expr, BatchRow{input, row}, context, lookups);
  if (context.failed) return TakeError(context);
  return value;
}

SqlResult<Datum> EvaluateOn(const Expr& expr, std::span<const Datum> row, EvalContext& context) {
  const Evaluation evaluation(&context);
  Datum value = EvalNode(expr, row, context);
  if (context.failed) return TakeError(context);
  return value;
}

SqlResult<Datum> EvaluateOn(const Expr& expr, std::span<const Datum> row, EvalContext& context,
                            ArrayLookups* lookups) {
  const Evaluation evaluation(&context);
  Datum value = EvalNode(expr, row, context, lookups);
  if (context.failed) return TakeError(context);
  return value;
}

SqlResult<Datum> EvaluateConstant(const Expr& expr, EvalContext& context) {
  return EvaluateOn(expr, {}, context);
}

SqlResult<std::vector<uint32_t>> EvaluateFilter(const Expr& predicate, const Batch& input,
                                                EvalContext& context) {
  ArrayLookups lookups;
  return EvaluateFilter(predicate, input, context, &lookups);
}

SqlResult<std::vector<uint32_t>> EvaluateFilter(const Expr& predicate, const Batch& input,
                                                EvalContext& context, ArrayLookups* lookups) {
  const Evaluation evaluation(&context);
  std::vector<uint32_t> selected;
  const auto keep = [&](const Datum& value, size_t row) {
    if (!value.is_null() && value.as_bool()) selected.push_back(static_cast<uint32_t>(row));
  };
  if (predicate.kind == ExprKind::kAnd) {
    // The first condition decides about most rows: the others are asked for those that it leaves.
    ASSIGN_OR_RETURN(const std::vector<uint32_t> left,
                     EvaluateFilter(*predicate.args[0], input, context, lookups));
    for (uint32_t row : left) {
      const auto passes = [&](const ExprPtr& condition) {
        const Datum value = EvalNode(*condition, BatchRow{input, row}, context, lookups);
        return !context.failed && !value.is_null() && value.as_bool();
      };
      if (std::all_of(predicate.args.begin() + 1, predicate.args.end(), passes)) {
        selected.push_back(row);
      }
      if (context.failed) return TakeError(context);
    }
    return selected;
  }
  if (!RunsByColumn(predicate) || input.rows() == 1) {
    for (size_t i = 0; i < input.rows() && !context.failed; ++i) {
      keep(EvalNode(predicate, BatchRow{input, i}, context, lookups), i);
    }
  } else {
    Column values;
    FillInSteps(predicate, input, context, lookups, &values);
    for (size_t i = 0; i < values.size() && !context.failed; ++i) keep(values.Get(i), i);
  }
  if (context.failed) return TakeError(context);
  return selected;
}

}  // namespace steno::sql
