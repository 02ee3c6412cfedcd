// FunctionScan: functions in FROM, and the transition tables of triggers.
#include "sql/exec/calls/routines.h"
#include "sql/exec/operators.h"
#include "sql/exec/set_calls.h"

namespace steno::sql {
namespace {

class FunctionScanCursor : public Cursor {
 public:
  FunctionScanCursor(const FunctionScanNode& node, ExecContext* context)
      : node_(node), context_(context), calls_(Calls(node)), queue_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_RETURN_IF_ERROR(CheckCancel(*context_));
    if (!opened_) {
      opened_ = true;
      const Row nothing;
      ExprList exprs;
      for (const auto& call : node_.calls) exprs.push_back(call.call);
      std::function<SqlStatus()> open = [&] { return calls_.Open({}, *context_->eval); };
      const Awaited awaited = Awaited::By(exprs);
      SqlStatus opened =
          co_await (awaited.routines ? calls_.Start(&nothing, context_, /*as_columns=*/true)
                                     : ComputeAwaited(context_, awaited, 1, std::move(open)));
      CO_RETURN_IF_ERROR(opened);
    }
    while (!queue_.full()) {
      Row row;
      SqlResult<bool> more = calls_.Next(&row);
      CO_RETURN_IF_ERROR(more);
      if (!*more) break;
      if (node_.ordinality) row.push_back(Datum::Int(++ordinal_));
      queue_.Push(std::move(row));
    }
    co_return queue_.Pop(out);
  }

 private:
  static std::vector<SetCalls::Call> Calls(const FunctionScanNode& node) {
    std::vector<SetCalls::Call> calls;
    for (const auto& call : node.calls) calls.push_back({call.call.get(), call.columns});
    return calls;
  }

  const FunctionScanNode& node_;
  ExecContext* const context_;
  SetCalls calls_;
  RowQueue queue_;
  bool opened_ = false;
  int64_t ordinal_ = 0;
};

class TransitionScanCursor : public Cursor {
 public:
  TransitionScanCursor(const FunctionScanNode& node, ExecContext* context)
      : number_(*node.calls[0].call->args[0]), context_(*context), queue_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    CO_RETURN_IF_ERROR(CheckCancel(context_));
    CO_ASSIGN_OR_RETURN(const Datum number, EvaluateConstant(number_, *context_.eval));
    const TransitionRows* const table = context_.routines->FindTransitionRows(number.as_int());
    if (table == nullptr) {
      co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                             "cannot read a transition table after its trigger has returned");
    }
    for (; !queue_.full() && next_ < table->rows->size(); ++next_) {
      CO_ASSIGN_OR_RETURN(const Row* const changed, table->rows->Peek(next_));
      Row row;
      row.reserve(table->ordinals.size());
      for (const size_t ordinal : table->ordinals) row.push_back((*changed)[ordinal]);
      queue_.Push(std::move(row));
    }
    co_return queue_.Pop(out);
  }

 private:
  const Expr& number_;
  ExecContext& context_;
  size_t next_ = 0;
  RowQueue queue_;
};

}  // namespace

CursorPtr MakeFunctionScan(const FunctionScanNode& node, ExecContext* context) {
  if (node.calls[0].call->function == TransitionRowsFunction()) {
    return std::make_unique<TransitionScanCursor>(node, context);
  }
  return std::make_unique<FunctionScanCursor>(node, context);
}

}  // namespace steno::sql
