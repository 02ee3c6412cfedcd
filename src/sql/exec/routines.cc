#include "sql/exec/routines.h"

#include <algorithm>
#include <utility>

#include "sql/exec/operators.h"

namespace steno::sql {

SqlResult<Datum> RoutineTape::Call(const Expr& call, std::span<const Datum> args) {
  if (at_ < made_.size()) {
    if (made_[at_].call == &call) return made_[at_++].value;
    // The expressions took another way than the last time.
    made_.resize(at_);
  }
  if (sequences_.complete()) {
    pending_ = Pending{&call, std::vector<Datum>(args.begin(), args.end())};
  }
  return RoutineAwaited();
}

Task<SqlStatus> RoutineTape::Make(RoutineHost* host) {
  const Expr* const call = pending_->call;
  SqlResult<Datum> value = co_await host->Call(call, std::move(pending_->args));
  CO_RETURN_IF_ERROR(value);
  made_.push_back({call, *std::move(value)});
  co_return SqlStatus();
}

namespace {

bool ReadsTables(const PhysicalNode& node) {
  const bool reads = node.kind == PhysicalKind::kScan || node.kind == PhysicalKind::kLookupJoin ||
                     node.kind == PhysicalKind::kCteScan;
  return reads || std::ranges::any_of(node.inputs,
                                      [](const PhysicalPtr& input) { return ReadsTables(*input); });
}

class GatheredCursor final : public Cursor {
 public:
  GatheredCursor(const PhysicalNode& node, ExecContext* context)
      : context_(*context), input_(OpenNode(node, context)), rows_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(read_, true)) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> all, co_await ReadAll(input_.get(), &context_));
      for (Row& row : all) rows_.Push(std::move(row));
    }
    co_return rows_.Pop(out);
  }

 private:
  ExecContext& context_;
  const CursorPtr input_;
  RowQueue rows_;
  bool read_ = false;
};

}  // namespace

bool CallsVolatileRoutine(const Expr& expr) {
  return AnyNode(expr, IsVolatileRoutineCall);
}

CursorPtr OpenBefore(const ExprList& exprs, const PhysicalNode& input, ExecContext* context) {
  const bool changes =
      std::ranges::any_of(exprs, [](const ExprPtr& e) { return CallsVolatileRoutine(*e); });
  if (!changes || !ReadsTables(input)) return OpenNode(input, context);
  return std::make_unique<GatheredCursor>(input, context);
}

}  // namespace steno::sql
