// Functions about other sessions: advisory locks (see host_calls.h), and ending what they run.
#include <fmt/format.h>

#include "sql/expr/function_lists.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/server_view.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using AdvisoryKind = AdvisoryCall::Kind;

// Kernels are told apart by their names: pg_[try_]advisory_[xact_](lock|unlock)[_shared].
AdvisoryCall AdvisoryCallOf(std::string_view name) {
  const auto has = [name](std::string_view word) { return name.find(word) != name.npos; };
  AdvisoryCall call;
  call.kind = has("_unlock_all") ? AdvisoryKind::kUnlockAll
              : has("_unlock")   ? AdvisoryKind::kUnlock
              : has("_try_")     ? AdvisoryKind::kTryLock
                                 : AdvisoryKind::kLock;
  call.shared = has("_shared");
  call.of_transaction = has("_xact_");
  return call;
}

Datum Advisory(CallFrame& f) {
  if (f.context.host_calls == nullptr) {
    return f.Fail(f.NotSupportedHere().WithHint("Call it in the select list of a subquery."));
  }
  AdvisoryCall call = AdvisoryCallOf(f.call->function->name);
  if (f.size == 1) {
    const auto key = static_cast<uint64_t>(f.arg(0).as_int());
    call.class_id = static_cast<uint32_t>(key >> 32);
    call.object_id = static_cast<uint32_t>(key);
    call.object_part = 1;
  } else if (f.size == 2) {
    call.class_id = static_cast<uint32_t>(f.arg(0).as_int());
    call.object_id = static_cast<uint32_t>(f.arg(1).as_int());
    call.object_part = 2;
  }
  const SqlResult<int64_t> answer = f.context.host_calls->Call(call);
  if (!answer.has_value()) return f.Fail(answer.error());
  if (f.call->function->result == kVoid) return Datum::String("");
  return Datum::Bool(*answer != 0);
}

Datum SignalBackend(CallFrame& f, bool terminates) {
  const auto process_id = static_cast<int32_t>(f.arg(0).as_int());
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  const BackendInfo* const target = server->FindBackend(process_id);
  const SqlResult<bool> done =
      target == nullptr ? false : f.context.session->SignalBackend(*target, terminates);
  if (!done.has_value()) return f.Fail(done.error());
  if (!*done) {
    f.context.session->Warn(errors::Make(
        "01000", fmt::format("PID {} is not a PostgreSQL backend process", process_id)));
  }
  return Datum::Bool(*done);
}
Datum CancelBackend(CallFrame& f) {
  return SignalBackend(f, false);
}
Datum TerminateBackend(CallFrame& f) {
  return SignalBackend(f, true);
}

Datum BlockingPids(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  std::vector<Datum> blockers;
  for (const int32_t blocker : server->BlockersOf(static_cast<int32_t>(f.arg(0).as_int()))) {
    blockers.push_back(Datum::Int(blocker));
  }
  return Datum::FromArray(ArrayValue::Of(kInt4, std::move(blockers)));
}

Datum ResetStatements(CallFrame& f) {
  const SqlResult<std::optional<bool>> allowed = f.context.catalog->HasPrivilege(
      {.kind = 'f', .oid = f.call->function->oid, .privileges = "EXECUTE"});
  if (!allowed.has_value()) return f.Fail(allowed.error());
  if (!allowed->value_or(false)) {
    return f.Fail(
        errors::InsufficientPrivilege("permission denied for function pg_stat_statements_reset"));
  }
  const auto number = [&f](size_t i) { return f.size > i ? f.arg(i).as_int() : 0; };
  f.context.session->ResetStatements(static_cast<uint32_t>(number(0)),
                                     static_cast<uint32_t>(number(1)), number(2));
  return Datum::String("");
}

}  // namespace

void AddBackendFunctions(FunctionList* out) {
  static constexpr std::pair<std::string_view, TypeId> kLocks[] = {
      {"pg_advisory_lock", kVoid},          {"pg_advisory_lock_shared", kVoid},
      {"pg_advisory_xact_lock", kVoid},     {"pg_advisory_xact_lock_shared", kVoid},
      {"pg_try_advisory_lock", kBool},      {"pg_try_advisory_lock_shared", kBool},
      {"pg_try_advisory_xact_lock", kBool}, {"pg_try_advisory_xact_lock_shared", kBool},
      {"pg_advisory_unlock", kBool},        {"pg_advisory_unlock_shared", kBool},
  };
  const auto add = [out](std::string_view name, std::vector<TypeId> params, TypeId result) {
    FunctionDef def = Fn(name, std::move(params), result, Advisory, Volatility::kVolatile);
    def.calls_host = true;
    out->push_back(std::move(def));
  };
  for (const auto& [name, result] : kLocks) {
    add(name, {kInt8}, result);
    add(name, {kInt4, kInt4}, result);
  }
  add("pg_advisory_unlock_all", {}, kVoid);
  const auto add_looking = [out](std::string_view name, std::vector<TypeId> params, TypeId result,
                                 Kernel kernel) {
    FunctionDef def = Fn(name, std::move(params), result, kernel, Volatility::kVolatile);
    def.server_topics = kSessionsTopic;
    out->push_back(std::move(def));
  };
  add_looking("pg_cancel_backend", {kInt4}, kBool, CancelBackend);
  add_looking("pg_terminate_backend", {kInt4}, kBool, TerminateBackend);
  // With a time to wait for its end, which nobody needs here.
  add_looking("pg_terminate_backend", {kInt4, kInt8}, kBool, TerminateBackend);
  for (const size_t parameters : {0, 1, 2, 3}) {
    std::vector<TypeId> params = {kOid, kOid, kInt8};
    params.resize(parameters);
    FunctionDef def = Fn("pg_stat_statements_reset", std::move(params), kVoid, ResetStatements,
                         Volatility::kVolatile);
    def.needs_catalog = true;
    out->push_back(std::move(def));
  }
  add_looking("pg_blocking_pids", {kInt4}, kInt4Array, BlockingPids);
}

}  // namespace steno::sql
