// nextval() and its kin: see host_calls.h.
#include <algorithm>

#include "sql/expr/function_lists.h"
#include "sql/expr/given_rows.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/system/identity_value.h"
#include "sql/expr/system/snapshot_id.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;
using SequenceKind = SequenceCall::Kind;

Datum Ask(CallFrame& f, const SequenceCall& call) {
  return AskHost(f, call);
}

uint32_t SequenceOf(const CallFrame& f) {
  return static_cast<uint32_t>(f.arg(0).as_int());
}

template <SequenceKind kind>
Datum AskSequence(CallFrame& f) {
  const auto reader = static_cast<uint32_t>(f.size > 1 ? f.arg(1).as_int() : 0);
  return Ask(f, {.kind = kind, .sequence = SequenceOf(f), .reader = reader});
}
Datum NextIdentityValue(CallFrame& f) {
  constexpr uint32_t kRoot = 10;  // kRootRoleId, which this layer cannot include
  return Ask(f, {.kind = SequenceKind::kNext, .sequence = SequenceOf(f), .reader = kRoot});
}
Datum LastValue(CallFrame& f) {
  return Ask(f, {.kind = SequenceKind::kLast});
}
Datum SetValue(CallFrame& f) {
  const bool is_called = f.size < 3 || f.arg(2).as_bool();
  return Ask(f, {.kind = SequenceKind::kSet,
                 .sequence = SequenceOf(f),
                 .value = f.arg(1).as_int(),
                 .is_called = is_called});
}
Datum ExportSnapshot(CallFrame& f) {
  const Datum raw = AskHost(f, ExportSnapshotCall{});
  return raw.is_null() ? raw : Datum::String(FormatSnapshotId(static_cast<uint64_t>(raw.as_int())));
}
Datum IsCalled(CallFrame& f) {
  const Datum called = AskSequence<SequenceKind::kReadCalled>(f);
  return called.is_null() ? called : Datum::Bool(called.as_int() != 0);
}
// NULL until the sequence has given a value.
Datum LastGivenValue(CallFrame& f) {
  const Datum value = AskSequence<SequenceKind::kReadValue>(f);
  const Datum called = value.is_null() ? value : IsCalled(f);
  return !called.is_null() && called.as_bool() ? value : Datum::Null();
}

// pg_dump calls this for all sequences at once, so one that the user may not read, or that was
// dropped meanwhile, returns NULLs.
std::unique_ptr<SetGenerator> SequenceDataRows(CallFrame& f) {
  Row row;
  if (f.context.host_calls != nullptr) {
    const auto probe = f.context.host_calls->Call(
        SequenceCall{.kind = SequenceKind::kReadValue, .sequence = SequenceOf(f)});
    const std::string_view state =
        probe.has_value() ? "" : std::string_view(probe.error().sqlstate);
    if (state == sqlstate::kInsufficientPrivilege || state == sqlstate::kUndefinedTable ||
        state == sqlstate::kWrongObjectType) {
      row = {Datum::Null(), Datum::Null()};
    }
  }
  if (row.empty()) row = {AskSequence<SequenceKind::kReadValue>(f), IsCalled(f)};
  return GenerateRows(std::make_shared<const std::vector<Row>>(1, std::move(row)));
}

FunctionDef SequenceFn(std::string_view name, std::vector<TypeId> params, TypeId result,
                       Kernel kernel) {
  FunctionDef def = Fn(name, std::move(params), result, kernel, Volatility::kVolatile);
  def.calls_host = true;
  return def;
}

}  // namespace

const FunctionDef* IdentityValueFunction() {
  static const FunctionDef def = SequenceFn("nextval", {kRegClass}, kInt8, NextIdentityValue);
  return &def;
}

const FunctionDef* SequenceValueFunction() {
  static const FunctionDef def = SequenceFn("steno_sequence_value", {kRegClass, kOid}, kInt8,
                                            AskSequence<SequenceKind::kReadValue>);
  return &def;
}

const FunctionDef* SequenceIsCalledFunction() {
  static const FunctionDef def =
      SequenceFn("steno_sequence_is_called", {kRegClass, kOid}, kBool, IsCalled);
  return &def;
}

bool CallsHost(const Expr& expr) {
  return AnyNode(expr, [](const Expr& node) {
    return node.kind == ExprKind::kFunction && node.function->calls_host;
  });
}

bool CallsHost(const ExprList& exprs) {
  return std::any_of(exprs.begin(), exprs.end(),
                     [](const ExprPtr& expr) { return CallsHost(*expr); });
}

void AddSequenceFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                         Kernel kernel) {
    out->push_back(SequenceFn(name, std::move(params), result, kernel));
  };
  add("nextval", {kRegClass}, kInt8, AskSequence<SequenceKind::kNext>);
  add("currval", {kRegClass}, kInt8, AskSequence<SequenceKind::kCurrent>);
  add("lastval", {}, kInt8, LastValue);
  add("setval", {kRegClass, kInt8}, kInt8, SetValue);
  add("setval", {kRegClass, kInt8, kBool}, kInt8, SetValue);
  add("pg_sequence_last_value", {kRegClass}, kInt8, LastGivenValue);
  FunctionDef data = SequenceFn("pg_get_sequence_data", {kRegClass}, kRecord, nullptr);
  data.set_kernel = SequenceDataRows;
  data.set_columns = {"last_value", "is_called"};
  data.set_types = {kInt8, kBool};
  data.added_in = ClusterFormat::kBoundRoutines;
  out->push_back(std::move(data));
  add("pg_export_snapshot", {}, kText, ExportSnapshot);
  // The columns of SELECT .. FROM sequence.
  add("steno_sequence_value", {kRegClass}, kInt8, AskSequence<SequenceKind::kReadValue>);
  add("steno_sequence_is_called", {kRegClass}, kBool, IsCalled);
}

}  // namespace steno::sql
