#include "sql/expr/row_in.h"

#include <algorithm>
#include <optional>

#include "sql/expr/eval.h"
#include "sql/types/compare.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/tid.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Treats a printed tid as the operators do.
int CompareFieldOfRow(const CallFrame& f, size_t i, const Datum& field) {
  if (f.arg_type(i).id != TypeId::kTid) return Compare(f.arg_type(i).id, f.arg(i), field);
  const int order = CompareTidsAsKnown(f.arg(i), field);
  if (order == 0 && !NoteTidMatch(f.arg(i), field, &f.context.matched_tids))
    AbortStatement(AmbiguousTid());
  return order;
}

// None: NULLs leave it open. Any field that differs decides equality; the first decides an order.
std::optional<int> CompareWithRow(const CallFrame& f, const RecordValue& row, bool orders) {
  bool unknown = false;
  for (size_t i = 0; i + 1 < f.size; ++i) {
    if (f.arg(i).is_null() || row.values[i].is_null()) {
      if (orders) return std::nullopt;
      unknown = true;
    } else if (const int order = CompareFieldOfRow(f, i, row.values[i])) {
      return order;
    }
  }
  return unknown ? std::nullopt : std::optional(0);
}

// The parameters say for which outcomes the comparison holds.
template <bool kLess, bool kEqual, bool kGreater>
Datum RowIn(CallFrame& f) {
  const Datum& rows = f.arg(f.size - 1);
  if (rows.is_null()) return Datum::Null();
  bool open = false;
  for (const Datum& element : rows.as_array().elements) {
    const std::optional<int> order = CompareWithRow(f, element.as_record(), kLess != kGreater);
    open = open || !order.has_value();
    if (!order.has_value()) continue;
    if (*order == 0 ? kEqual : *order < 0 ? kLess : kGreater) return Datum::Bool(true);
  }
  return open ? Datum::Null() : Datum::Bool(false);
}

const FunctionDef* RowInOf(std::string_view name, Kernel kernel) {
  return new FunctionDef{.name = name,
                         .params = {TypeId::kAny},
                         .result = TypeId::kBool,
                         .kernel = kernel,
                         .strict = false,
                         .variadic = true};
}

}  // namespace

const FunctionDef* RowInFunction(std::string_view op) {
  static const std::pair<std::string_view, const FunctionDef*> kAll[] = {
      {"=", RowInOf("row_in", RowIn<false, true, false>)},
      {"<>", RowInOf("row_ne_any", RowIn<true, false, true>)},
      {"<", RowInOf("row_lt_any", RowIn<true, false, false>)},
      {"<=", RowInOf("row_le_any", RowIn<true, true, false>)},
      {">", RowInOf("row_gt_any", RowIn<false, false, true>)},
      {">=", RowInOf("row_ge_any", RowIn<false, true, true>)}};
  for (const auto& [name, function] : kAll) {
    if (name == op) return function;
  }
  return nullptr;
}

bool IsRowInCall(const Expr& e) {
  if (e.args.empty() || e.args.back()->type.id != TypeId::kRecordArray) return false;
  constexpr std::string_view kOperators[] = {"=", "<>", "<", "<=", ">", ">="};
  return std::ranges::any_of(kOperators,
                             [&e](std::string_view op) { return e.function == RowInFunction(op); });
}

}  // namespace steno::sql
