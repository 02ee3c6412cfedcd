#include "sql/exec/calls/routines.h"

#include <algorithm>
#include <utility>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlResult<Datum> RoutineTape::Call(const Expr& call, std::span<const Datum> args) {
  if (at_ < made_.size()) {
    if (made_[at_].call == &call) return made_[at_++].value;
    // The expressions took another way than the last time.
    made_.resize(at_);
  }
  if (host_calls_.complete()) {
    pending_ = Pending{&call, std::vector<Datum>(args.begin(), args.end())};
  }
  return RoutineAwaited();
}

Task<SqlStatus> RoutineTape::Make(RoutineHost* host, ExecContext* plan) {
  const Expr* const call = pending_->call;
  const bool is_subquery = call->routine.oid == kSubqueryCall;
  if (is_subquery && plan == nullptr) co_return errors::Internal("a subquery outside its plan");
  Task<SqlResult<Datum>> task =
      is_subquery ? ReadCteValue(static_cast<size_t>(pending_->args[0].as_int()), plan)
                  : host->Call(call, std::move(pending_->args));
  SqlResult<Datum> value = co_await std::move(task);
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
      : types_(node.types), input_(OpenNode(node, context)), rows_(RowStorageOf(*context)) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    for (Batch batch; !is_read_;) {
      CO_ASSIGN_OR_RETURN(const bool more, co_await input_->Next(&batch));
      is_read_ = !more;
      if (more) CO_RETURN_IF_ERROR(rows_.Add(batch));
    }
    co_return rows_.TakeBatch(types_, &next_, out);
  }

 private:
  const std::vector<Type>& types_;
  const CursorPtr input_;
  RowBuffer rows_;
  size_t next_ = 0;
  bool is_read_ = false;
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
