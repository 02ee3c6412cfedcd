// Filter: the rows for which the predicate is true. Where few rows are wanted it looks at few at
// first, and then at more and more; an error among rows that may turn out not to be wanted makes it
// go by the rows that are.
#include <algorithm>
#include <utility>

#include "sql/exec/calls/routines.h"
#include "sql/exec/early_work.h"
#include "sql/exec/measured.h"
#include "sql/exec/operators.h"
#include "sql/exec/sliced_input.h"
#include "sql/expr/array_lookups.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/plan/acting_calls.h"

namespace steno::sql {
namespace {

// Whether reading a row of the node may lock it.
bool Locks(const PhysicalNode& node) {
  const bool scan = node.kind == PhysicalKind::kScan;
  return node.kind == PhysicalKind::kLockRows ||
         (scan && As<ScanNode>(node).lock.strength != kv::LockStrength::kNone) ||
         std::ranges::any_of(node.inputs, [](const PhysicalPtr& input) { return Locks(*input); });
}

bool ScansVolatileFunction(const PhysicalNode& node) {
  if (node.kind == PhysicalKind::kFunctionScan) {
    return std::ranges::any_of(As<FunctionScanNode>(node).calls, [](const auto& one) {
      return one.call != nullptr && AwaitsPrecondition(*one.call);
    });
  }
  return std::ranges::any_of(
      node.inputs, [](const PhysicalPtr& input) { return ScansVolatileFunction(*input); });
}

// Returns the part of the predicate that is the same for all rows, if it has to hold before a
// function in FROM may have its effects; otherwise null.
ExprPtr PreconditionOf(const FilterNode& node) {
  if (!ScansVolatileFunction(node)) return nullptr;
  ExprList conjuncts;
  SplitConjuncts(node.predicate, &conjuncts);
  std::erase_if(conjuncts, [](const ExprPtr& one) {
    return !IsRowIndependent(*one) || VolatilityOf(*one) == Volatility::kVolatile;
  });
  return conjuncts.empty() ? nullptr : MakeAnd(std::move(conjuncts));
}

class FilterCursor : public Cursor {
 public:
  FilterCursor(const FilterNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenBefore({node.predicate}, *node.inputs[0], context)),
        awaited_(Awaited::By({node.predicate})),
        rows_(awaited_.routines ? 1 : RowsAtOnce({&node.predicate, 1})),
        exact_(VolatilityOf(*node.predicate) == Volatility::kVolatile || Locks(*node.inputs[0])),
        precondition_(PreconditionOf(node)) {}

  void Want(int64_t rows) override {
    wanted_ = rows;
    slice_ = exact_ ? rows : std::max(slice_, rows);
    input_.Want(rows == 0 ? 0 : slice_);
  }

  void Close() override { input_.Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (precondition_ != nullptr) {
      const EarlyWork work(context_->routines);
      const SqlResult<bool> holds = co_await PreconditionHolds();
      // Such an error is raised below, if a row gets as far as that part of the predicate.
      if (holds.has_value() ? !*holds : !work.MayPostpone(holds.error())) co_return holds;
      precondition_ = nullptr;
    }
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      const size_t rows = wanted_ == 0 ? rows_ : std::min(rows_, static_cast<size_t>(slice_));
      SqlResult<bool> more = co_await input_.Next(rows, out);
      if (!more.has_value() || !*more) co_return more;
      SqlResult<std::vector<uint32_t>> selection = std::vector<uint32_t>();
      if (awaited_.nothing()) {
        selection = EvaluateFilter(*node_.predicate, *out, *context_->eval, &lookups_);
      } else {
        std::function<SqlStatus()> compute = [&]() -> SqlStatus {
          selection = EvaluateFilter(*node_.predicate, *out, *context_->eval, &lookups_);
          return selection.has_value() ? SqlStatus() : SqlStatus(selection.error());
        };
        SqlStatus computed =
            co_await ComputeAwaited(context_, awaited_, out->rows(), std::move(compute));
        CO_RETURN_IF_ERROR(computed);
      }
      if (!selection.has_value() && !AllWanted(*out)) {
        input_.PutBack(std::move(*out));
        exact_ = true;
        Want(wanted_);
        continue;
      }
      CO_RETURN_IF_ERROR(selection);
      NoteRemoved(node_, static_cast<int64_t>(out->rows() - selection->size()), context_);
      Grow();
      if (selection->size() == out->rows()) co_return true;
      if (selection->empty()) continue;
      *out = Select(*out, *selection);
      co_return true;
    }
  }

 private:
  Task<SqlResult<bool>> PreconditionHolds() {
    Datum value;
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(value, EvaluateConstant(*precondition_, *context_->eval));
      return {};
    };
    CO_RETURN_IF_ERROR(co_await ComputeAwaited(context_, awaited_, 1, std::move(compute)));
    co_return !value.is_null() && value.as_bool();
  }

  bool AllWanted(const Batch& batch) const {
    return wanted_ == 0 || static_cast<int64_t>(batch.rows()) <= wanted_;
  }

  void Grow() {
    if (wanted_ == 0 || exact_ || slice_ >= kBatchRows) return;
    slice_ = std::min<int64_t>(slice_ * 2, kBatchRows);
    input_.Want(slice_);
  }

  const FilterNode& node_;
  ExecContext* const context_;
  SlicedInput input_;
  const Awaited awaited_;
  ArrayLookups lookups_;
  const size_t rows_;
  bool exact_;            // looks at no row, and locks none, that may not be wanted
  ExprPtr precondition_;  // null once it has held
  int64_t wanted_ = 0;
  int64_t slice_ = 0;  // where some are wanted: how many it looks at together
};

}  // namespace

CursorPtr MakeFilter(const FilterNode& node, ExecContext* context) {
  return std::make_unique<FilterCursor>(node, context);
}

}  // namespace steno::sql
