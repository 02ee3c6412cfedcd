#include "sql/expr/routine_calls.h"

#include <algorithm>
#include <array>
#include <memory>

#include "sql/expr/function.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// A code that no client ever sees.
constexpr char kAwaited[] = "CALLS";

Datum CallRoutine(CallFrame& frame) {
  if (frame.context.routines == nullptr) {
    return frame.Fail(
        errors::FeatureNotSupported("functions that users made cannot be called in this place"));
  }
  SqlResult<Datum> value =
      frame.context.routines->Call(*frame.call, std::span(frame.args, frame.size));
  if (!value.has_value()) return frame.Fail(std::move(value).error());
  frame.context.FollowSession();
  return *std::move(value);
}

// Sets are made before they are read: see exec/set_calls.h.
std::unique_ptr<SetGenerator> RefuseSet(CallFrame& frame) {
  frame.Fail(errors::FeatureNotSupported(
      "set-returning functions that users made cannot be called in this place"));
  return nullptr;
}

class RecordRows final : public SetGenerator {
 public:
  // `width`: how many fields rows have of which the array knows less; 0: they are whole.
  RecordRows(Datum records, size_t width) : records_(std::move(records)), width_(width) {}
  SqlResult<bool> Next(Row* row) override {
    if (records_.is_null()) return false;
    const std::vector<Datum>& all = records_.as_array().elements;
    if (next_ == all.size()) return false;
    const Datum& record = all[next_++];
    row->clear();
    if (!record.is_null()) {
      const std::vector<Datum>& values = record.as_record().values;
      row->assign(values.begin(), values.end());
    }
    if (width_ > 0) row->resize(width_);
    return true;
  }

 private:
  const Datum records_;
  const size_t width_;
  size_t next_ = 0;
};

std::unique_ptr<SetGenerator> OpenRecordRows(CallFrame& frame) {
  const size_t width = frame.size > 1 ? static_cast<size_t>(frame.arg(1).as_int()) : 0;
  return std::make_unique<RecordRows>(frame.arg(0), width);
}

struct RoutineDefinitions {
  std::array<FunctionDef, 4> all;
  RoutineDefinitions() {
    for (size_t i = 0; i < all.size(); ++i) {
      FunctionDef& def = all[i];
      def.name = "user-defined function";
      def.volatility = Volatility::kVolatile;
      def.strict = i % 2 == 1;
      if (i >= 2) {
        def.set_kernel = RefuseSet;
      } else {
        def.kernel = CallRoutine;
      }
    }
  }
};

const RoutineDefinitions& AllDefinitions() {
  static const auto* const definitions = new RoutineDefinitions();
  return *definitions;
}

}  // namespace

SqlError RoutineAwaited() {
  return errors::Make(kAwaited, "a function has to be called first");
}

const FunctionDef* RoutineFunction(bool strict, bool returns_set) {
  return &AllDefinitions().all[(returns_set ? 2 : 0) + (strict ? 1 : 0)];
}

ExprPtr MakeRoutineCall(CalledRoutine routine, std::string name, const FunctionDef* function,
                        Type result, ExprList args, int position) {
  auto call = std::make_shared<Expr>(*MakeFunction(function, result, std::move(args), position));
  call->kind = ExprKind::kRoutine;
  call->routine = routine;
  call->name = std::move(name);
  return call;
}

const FunctionDef* RecordRowsFunction() {
  static const auto* const function = [] {
    auto* def = new FunctionDef();
    def->name = "record rows";
    def->params = {TypeId::kRecordArray};
    def->result = TypeId::kRecord;
    def->volatility = Volatility::kStable;
    def->set_kernel = OpenRecordRows;
    return def;
  }();
  return function;
}

const FunctionDef* TransitionRowsFunction() {
  static const auto* const function = [] {
    auto* def = new FunctionDef(*RecordRowsFunction());
    def->name = "transition rows";
    def->params = {TypeId::kInt8};
    def->set_kernel = RefuseSet;
    return def;
  }();
  return function;
}

bool CallsRoutines(const Expr& expr) {
  return AnyNode(expr, IsRoutineCall);
}

bool CallsRoutines(const ExprList& exprs) {
  return std::ranges::any_of(exprs, [](const ExprPtr& e) { return CallsRoutines(*e); });
}

}  // namespace steno::sql
