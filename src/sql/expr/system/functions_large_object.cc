// lo_open() and its kin, which the session runs.
#include "sql/expr/function_lists.h"
#include "sql/expr/given_rows.h"
#include "sql/expr/host_calls.h"
#include "sql/types/large_object_functions.h"

namespace steno::sql {
namespace {

Datum CallOnLargeObject(CallFrame& f) {
  LargeObjectCall call{.function = f.call->function->oid};
  for (const Datum& arg : std::span(f.args, f.size)) {
    if (arg.kind() == Datum::Kind::kInt) {
      call.numbers.push_back(arg.as_int());
    } else {
      call.strings.emplace_back(arg.as_string());
    }
  }
  if (AskHost(f, BoxedCall<LargeObjectCall>(std::move(call))).is_null()) return Datum::Null();
  const SharedRows rows = f.context.host_calls->Rows();
  // A placeholder could lead the evaluation to another call with effects.
  if (rows == nullptr) return f.Fail(errors::Internal("a value that is still to come"));
  return (*rows)[0][0];
}

}  // namespace

bool IsLargeObjectCall(const Expr& node) {
  return node.function != nullptr && node.function->kernel == CallOnLargeObject;
}

bool IsLargeObjectChange(const Expr& node) {
  return IsLargeObjectCall(node) &&
         ChangesLargeObject(FindLargeObjectFunction(node.function->oid)->op);
}

void AddLargeObjectFunctions(FunctionList* out) {
  for (const LargeObjectFunction& one : LargeObjectFunctions()) {
    FunctionDef& def = out->emplace_back(
        Fn(one.name, one.parameters, one.result, CallOnLargeObject, Volatility::kVolatile));
    def.calls_host = true;
    def.oid = one.oid;
  }
}

}  // namespace steno::sql
