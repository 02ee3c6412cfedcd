// steno.lock() and its kin, and NOTIFY as a function: see host_calls.h. Their names have the
// schema in them.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/expr/given_rows.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;
using CoordinationKind = CoordinationCall::Kind;

Datum Coordinate(CallFrame& f, CoordinationCall call) {
  return AskHost(f, BoxedCall<CoordinationCall>(std::move(call)));
}
std::unique_ptr<SetGenerator> CoordinateForRows(CallFrame& f, CoordinationCall call) {
  return AskHostForRows(f, BoxedCall<CoordinationCall>(std::move(call)));
}

constexpr int64_t kMsPerDay = 86'400'000;
constexpr int64_t kRowsMax = 1000;

int64_t MillisecondsOf(const Datum& value) {
  const Interval& interval = value.as_interval();
  return (int64_t{interval.months} * 30 + interval.days) * kMsPerDay + interval.micros / 1000;
}

// At most a century, which still fits in nanoseconds.
int64_t WaitOf(const Datum& value) {
  return std::clamp<int64_t>(MillisecondsOf(value), 0, 36'600 * kMsPerDay);
}

bool Has(const CallFrame& f, size_t i) {
  return i < f.size && !f.arg(i).is_null();
}
std::string TextAt(const CallFrame& f, size_t i) {
  return Has(f, i) ? std::string(f.arg(i).as_string()) : std::string();
}
int64_t NumberAt(const CallFrame& f, size_t i, int64_t otherwise = 0) {
  return Has(f, i) ? f.arg(i).as_int() : otherwise;
}

// A token, or NULL where there was no time left to wait.
Datum TokenOf(const Datum& answer) {
  return answer.is_null() || answer.as_int() == 0 ? Datum::Null() : answer;
}
Datum IsTrue(const Datum& answer) {
  return answer.is_null() ? answer : Datum::Bool(answer.as_int() != 0);
}

// The time to live, which is 0 for the session's, and how long to wait.
void SetTimes(const CallFrame& f, size_t at, CoordinationCall* call) {
  if (Has(f, at) && MillisecondsOf(f.arg(at)) != 0) call->ttl_ms = MillisecondsOf(f.arg(at));
  if (Has(f, at + 1)) call->wait_ms = WaitOf(f.arg(at + 1));
}
// lock(name, ttl, wait)
Datum TakeLock(CallFrame& f) {
  if (!Has(f, 0)) return Datum::Null();
  CoordinationCall call{.kind = CoordinationKind::kLock, .name = TextAt(f, 0)};
  SetTimes(f, 1, &call);
  return TokenOf(Coordinate(f, std::move(call)));
}
// campaign(election, value, ttl, wait)
Datum Campaign(CallFrame& f) {
  if (!Has(f, 0)) return Datum::Null();
  CoordinationCall call{
      .kind = CoordinationKind::kLock, .name = TextAt(f, 0), .text = TextAt(f, 1)};
  SetTimes(f, 2, &call);
  return TokenOf(Coordinate(f, std::move(call)));
}
Datum Unlock(CallFrame& f) {
  return IsTrue(Coordinate(f, {.kind = CoordinationKind::kUnlock, .name = TextAt(f, 0)}));
}
Datum BreakLock(CallFrame& f) {
  return IsTrue(Coordinate(
      f, {.kind = CoordinationKind::kBreakLock, .name = TextAt(f, 0), .number = NumberAt(f, 1)}));
}
Datum Append(CallFrame& f) {
  return Coordinate(
      f, {.kind = CoordinationKind::kAppend, .name = TextAt(f, 0), .text = TextAt(f, 1)});
}
Datum LastRevision(CallFrame& f) {
  return Coordinate(f, {.kind = CoordinationKind::kRevision});
}
Datum Notify(CallFrame& f) {
  if (f.arg(0).is_null()) return Datum::Null();
  const std::string payload = f.arg(1).is_null() ? "" : TextAt(f, 1);
  const Datum sent =
      Coordinate(f, {.kind = CoordinationKind::kNotify, .name = TextAt(f, 0), .text = payload});
  return sent.is_null() ? sent : Datum::String("");
}

// --- Rows ---

class GivenRows final : public SetGenerator {
 public:
  explicit GivenRows(SharedRows rows) : rows_(std::move(rows)) {}
  SqlResult<bool> Next(Row* row) override {
    if (rows_ == nullptr || next_ == rows_->size()) return false;
    for (const Datum& value : (*rows_)[next_]) row->push_back(value);
    ++next_;
    return true;
  }

 private:
  const SharedRows rows_;
  size_t next_ = 0;
};

// (name, after, wait, max)
template <CoordinationKind kind>
std::unique_ptr<SetGenerator> ReadBehind(CallFrame& f) {
  CoordinationCall call{.kind = kind, .name = TextAt(f, 0), .number = NumberAt(f, 1)};
  call.wait_ms = Has(f, 2) ? WaitOf(f.arg(2)) : 0;
  call.max = std::clamp<int64_t>(NumberAt(f, 3, kRowsMax), 1, kRowsMax);
  return CoordinateForRows(f, std::move(call));
}
std::unique_ptr<SetGenerator> Leader(CallFrame& f) {
  return CoordinateForRows(f, {.kind = CoordinationKind::kLeader, .name = TextAt(f, 0)});
}
std::unique_ptr<SetGenerator> LogPrivileges(CallFrame& f) {
  return CoordinateForRows(f, {.kind = CoordinationKind::kLogPrivileges, .name = TextAt(f, 0)});
}
std::unique_ptr<SetGenerator> Channels(CallFrame& f) {
  return CoordinateForRows(f, {.kind = CoordinationKind::kChannels});
}
std::unique_ptr<SetGenerator> Share(CallFrame& f) {
  return CoordinateForRows(
      f, {.kind = CoordinationKind::kShare, .name = TextAt(f, 0), .max = NumberAt(f, 1)});
}

}  // namespace

bool SendsMessages(const ExprList& exprs) {
  const auto sends = [](const Expr& node) {
    return node.function != nullptr &&
           (node.function->kernel == Notify || node.function->kernel == Append);
  };
  return std::ranges::any_of(exprs, [&](const ExprPtr& expr) { return AnyNode(*expr, sends); });
}

Datum AskHost(CallFrame& f, const HostCall& call) {
  if (f.context.host_calls == nullptr) {
    return f.Fail(f.NotSupportedHere().WithHint("Call it in the select list of a subquery."));
  }
  SqlResult<int64_t> answer = f.context.host_calls->Call(call);
  if (!answer.has_value()) return f.Fail(std::move(answer).error());
  return Datum::Int(*answer);
}

std::unique_ptr<SetGenerator> GenerateRows(SharedRows rows) {
  return std::make_unique<GivenRows>(std::move(rows));
}

std::unique_ptr<SetGenerator> AskHostForRows(CallFrame& f, const HostCall& call) {
  if (AskHost(f, call).is_null()) return nullptr;
  return GenerateRows(f.context.host_calls->Rows());
}

void AddCoordinationFunctions(FunctionList* out) {
  const auto add = [out](FunctionDef def) {
    def.calls_host = true;
    out->push_back(std::move(def));
  };
  constexpr Volatility kVolatile = Volatility::kVolatile;
  FunctionDef lock = LaxFn("steno.lock", {kText, kInterval, kInterval}, kInt8, TakeLock, kVolatile);
  lock.param_names = {"name", "ttl", "wait"};
  lock.defaults = {"0", "0"};
  add(std::move(lock));
  FunctionDef campaign =
      LaxFn("steno.campaign", {kText, kText, kInterval, kInterval}, kInt8, Campaign, kVolatile);
  campaign.param_names = {"election", "value", "ttl", "wait"};
  campaign.defaults = {"", "0", "0"};
  add(std::move(campaign));
  add(Fn("steno.unlock", {kText}, kBool, Unlock, kVolatile));
  add(Fn("steno.resign", {kText}, kBool, Unlock, kVolatile));
  add(Fn("steno.break_lock", {kText, kInt8}, kBool, BreakLock, kVolatile));
  add(Fn("steno.append", {kText, kText}, kInt8, Append, kVolatile));
  add(Fn("steno.revision", {}, kInt8, LastRevision, kVolatile));
  add(LaxFn("pg_notify", {kText, kText}, kVoid, Notify, kVolatile));

  const auto add_set = [&](std::string_view name, std::vector<TypeId> params, SetKernel kernel,
                           std::vector<std::string_view> columns, std::vector<TypeId> types) {
    FunctionDef def{.name = name, .params = std::move(params), .volatility = kVolatile};
    def.result = types.size() == 1 ? types[0] : kRecord;
    def.set_kernel = kernel;
    def.set_columns = std::move(columns);
    if (types.size() > 1) def.set_types = std::move(types);
    if (def.params.size() == 4) {
      def.param_names = {"name", "after", "wait", "max"};
      def.defaults = {"0", "0", "1000"};
    }
    add(std::move(def));
  };
  add_set("steno.read", {kText, kInt8, kInterval, kInt4}, ReadBehind<CoordinationKind::kRead>,
          {"position", "payload", "appended_at"}, {kInt8, kText, kTimestampTz});
  add_set("steno.watch", {kText, kInt8, kInterval, kInt4}, ReadBehind<CoordinationKind::kWatch>,
          {"revision", "op", "key", "value", "previous"}, {kInt8, kText, kBytea, kBytea, kBytea});
  add_set("steno.notifications", {kText, kInt8, kInterval, kInt4},
          ReadBehind<CoordinationKind::kNotifications>, {"position", "payload", "pid", "sent_at"},
          {kInt8, kText, kInt4, kTimestampTz});
  add_set("steno.leader", {kText}, Leader, {"value", "token"}, {kText, kInt8});
  add_set("pg_listening_channels", {}, Channels, {}, {kText});
  add_set("steno.share", {kText, kInt4}, Share, {"part"}, {kInt4});
  add_set("steno.log_privileges", {kText}, LogPrivileges, {"owner", "privileges"},
          {kText, kAclItemArray});
  out->back().added_in = ClusterFormat::kNinth;
  // Without an OID of its own it would renumber the later functions, which regproc columns store.
  out->back().oid = 15779;
}

}  // namespace steno::sql
