#include "sql/session/point_read_path.h"

#include <utility>

#include "sql/exec/quick_point.h"
#include "sql/services/table_locks.h"
#include "sql/session/bind_parameters.h"
#include "sql/session/run/statement_scope.h"
#include "sql/session/state/active_statement.h"

namespace steno::sql {
namespace {

// As Parse would take them.
bool SameTypes(const std::vector<TypeId>& declared, std::span<const uint32_t> types) {
  return std::ranges::equal(declared, types, [](TypeId id, uint32_t oid) {
    return id == (TypeId{oid} == TypeId::kUnknown ? TypeId::kInvalid : TypeId{oid});
  });
}

// Owns its arguments, because it continues if the session is interrupted.
Task<kv::KvResult<std::optional<bool>>> FetchInto(kv::Db* db, kv::Key key,
                                                  std::shared_ptr<const QuickPoint> point,
                                                  std::shared_ptr<std::string> value) {
  co_return co_await db->Fetch(key, point->guards(), value.get());
}

}  // namespace

bool PointReadPath::Begin() {
  read_.lacking = nullptr;
  read_.found = std::exchange(read_.fetched, std::nullopt);
  const Transaction::State state = txn_.state();
  if (state != Transaction::State::kIdle && state != Transaction::State::kExplicit) return false;
  const Settings& settings = state_.settings();
  if (settings.max_staleness_ms() > 0 || settings.strict() || txn_.reads_past()) return false;
  if (settings.low_priority() || settings.audit().in_server_log == LoggedStatements::kAll)
    return false;
  if (settings.audit().MayLogReads() || monitor_.auditor()->awaits_settings()) return false;
  return state_.identity().is_verified() && settings.log_min_duration_ms() < 0 &&
         state_.format_is_current();
}

PreparedPtr PointReadPath::Find(const QuickCall& call) {
  PreparedPtr statement = statements_.Find(call.statement);
  if (statement == nullptr || statement->quick == nullptr) return nullptr;
  const bool same = !call.text.has_value() || (*statement->source == *call.text &&
                                               SameTypes(statement->declared, call.types));
  return same && planner_.HasPlan(*statement) ? statement : nullptr;
}

bool PointReadPath::TakeParameters(const PreparedStatement& statement, const QuickCall& call) {
  const size_t count = call.parameters.size();
  const size_t formats = call.formats.size();
  if (count != statement.parameters.size() || (formats > 1 && formats != count)) return false;
  read_.parameters.clear();
  for (size_t i = 0; i < count; ++i) {
    if (!call.parameters[i].has_value()) return false;
    const int16_t format = formats == 0 ? int16_t{0} : call.formats[formats == 1 ? 0 : i];
    SqlResult<Datum> value =
        DecodeParameter(statement.parameters[i], static_cast<WireFormat>(format),
                        *call.parameters[i], state_.format());
    if (!value.has_value()) return false;
    read_.parameters.push_back(*std::move(value));
  }
  return true;
}

bool PointReadPath::TryExecute(const QuickCall& call, QuickAnswer* answer) try {
  if (!Begin()) return false;
  const PreparedPtr statement = Find(call);
  if (statement == nullptr) return false;
  const ActiveStatement active(&state_.interrupt(), services_.memory,
                               &state_.database().locale.rules, statement->source);
  state_.set_format_time(txn_.is_explicit() ? txn_.start_micros() : state_.Now());
  if (!TakeParameters(*statement, call) || !Answer(statement, /*simple=*/false, answer))
    return false;
  if (call.text.has_value()) statement->made_micros = state_.statement_micros();
  // The portal stays in a block, with nothing more to give.
  if (!txn_.is_explicit()) return true;
  Portal portal;
  portal.statement = statement;
  portal.parameters = read_.parameters;
  portal.ended = true;
  portal.rows = answer->has_row ? 1 : 0;
  portal.plan = statement->plan;
  portals_.Add(std::move(portal));
  return true;
} catch (const StatementFault&) {
  return false;  // the general path reports it
}

bool PointReadPath::TryQuery(std::string_view sql, QuickAnswer* answer) try {
  constexpr size_t kTextBytesMax = 4096;  // others are not worth a copy
  if (!Begin() || sql.size() > kTextBytesMax) return false;
  // Query() takes it if it is not answered here.
  const auto source = std::make_shared<const std::string>(sql);
  const ActiveStatement active(&state_.interrupt(), services_.memory,
                               &state_.database().locale.rules, source);
  found_cached_ = planner_.FindCached(source);
  const PreparedPtr statement = *found_cached_;
  if (statement == nullptr || statement->quick == nullptr || !planner_.HasPlan(*statement))
    return false;
  state_.set_format_time(txn_.is_explicit() ? txn_.start_micros() : state_.Now());
  SqlResult<std::vector<Datum>> literals = statement->ReadLiterals(state_.format());
  if (!literals.has_value()) return false;
  read_.parameters = *std::move(literals);
  if (!Answer(statement, /*simple=*/true, answer)) return false;
  found_cached_.reset();
  statements_.Erase("");
  portals_.Erase("");
  read_.statement = statement;  // has the columns
  return true;
} catch (const StatementFault&) {
  return false;
}

std::optional<bool> PointReadPath::ReadInBlock(const PreparedStatement& statement) {
  // The isolation level may have been set since.
  if (txn_.has_kv() && txn_.answered().data_statements == 0) return std::nullopt;
  driver_.MarkRestartPoint();
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  kv->ForgetError();
  if (kv->dead()) return std::nullopt;
  if (!statement.plan->dependencies.empty()) state_.tables().NoteRead(kv, statement.plan);
  if (services_.table_locks->any()) return std::nullopt;
  txn_.BeginStatement();
  kv->SetWaitRules(WaitRulesFor(/*in_block=*/true));
  return kv->TryGet(read_.key, statement.quick->columns(), statement.quick->guards(), &read_.value);
}

std::optional<bool> PointReadPath::ReadAlone(const PreparedPtr& statement) {
  if (services_.table_locks->any()) return std::nullopt;
  if (read_.found.has_value()) {
    // The schema, and with it the plan, may have changed since the row was asked for.
    const bool asked = read_.fetched_by == statement->quick && read_.fetched_key == read_.key;
    return asked ? read_.found : std::nullopt;
  }
  const std::optional<bool> found =
      services_.direct_db->TryGet(read_.key, statement->quick->guards(), &read_.value);
  if (!found.has_value()) read_.lacking = statement;
  return found;
}

Task<bool> PointReadPath::FetchRow() {
  const PreparedPtr statement = std::exchange(read_.lacking, nullptr);
  read_.asked_micros = state_.Now();
  read_.fetched_key = read_.key;
  read_.fetched_by = statement->quick;
  state_.interrupt().Arm();
  state_.activity().Begin(statement->source, read_.asked_micros);
  state_.StartDeadline();
  const auto value = std::make_shared<std::string>();
  bool abandoned = false;
  const kv::KvResult<std::optional<bool>> found = co_await RaceInterrupt<std::optional<bool>>(
      &state_.interrupt(), services_.scope, services_.executor, nullptr,
      FetchInto(services_.direct_db, read_.key, statement->quick, value), &abandoned);
  read_.fetched = found.has_value() ? *found : std::nullopt;
  if (read_.fetched.has_value()) {
    read_.value = std::move(*value);
  } else {
    read_.interrupted = state_.interrupt().reason();
  }
  state_.deadline().Stop();
  state_.activity().End("idle", /*transaction_start=*/0, state_.Now(), txn_.ended());
  co_return read_.fetched.has_value();
}

bool PointReadPath::Answer(const PreparedPtr& statement, bool simple, QuickAnswer* answer) {
  const QuickPoint& point = *statement->quick;
  if (!point.KeyOf(read_.parameters, &read_.key)) return false;
  const bool in_block = txn_.is_explicit();
  const int64_t began = read_.found.has_value() ? read_.asked_micros : state_.Now();
  const std::optional<bool> found = in_block ? ReadInBlock(*statement) : ReadAlone(statement);
  if (!found.has_value()) return false;
  answer->has_row = *found;
  if (*found && !point.Decode(read_.key, read_.value, &answer->row)) return false;
  constexpr size_t kIdleValueBytesMax = 16 << 10;
  const bool large = read_.value.capacity() > kIdleValueBytesMax;
  if (large) std::string().swap(read_.value);
  answer->columns = statement->columns;
  StatementTotals totals;
  StatementCall call{.statement = statement, .totals = &totals, .simple = simple};
  StatementScope scope(&state_, &monitor_, &call, began);
  totals.rows = *found ? 1 : 0;
  const int64_t now = state_.Now();
  scope.SucceedAsPointRead(now);
  if (in_block) {
    if (*found) totals.checksum.Add(answer->row, point.types(), state_.format());
    totals.checksum.Add(*found ? "SELECT 1" : "SELECT 0");
    call.parameters = read_.parameters;
    driver_.Record(std::move(call));
  } else {
    txn_.CountCommit();
  }
  state_.activity().NoteDone(statement->source, began, now, txn_.ended());
  return true;
}

}  // namespace steno::sql
