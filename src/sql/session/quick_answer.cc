// Statements that are answered at once: SELECT of a row by its key, outside of a block or in one.
//
//   TryExecute, TryQuery ─┬─ the statement has a QuickPoint, and nothing is out of the ordinary:
//                         │  key ─► kv TryGet ─► row, as if all messages had been carried out
//                         ├─ only the row is at another node: FetchRow, and once more
//                         └─ otherwise nothing is done, and the messages go their way
//
// The answer is the one that the long way gives. The plan is one that it would use again, and the
// guards prove with the read that the schema, the names in it and the user's privileges are still
// as they were. The read is linearizable by itself, and belongs to the transaction in a block: its
// commit proves it, and the script has it. Only FetchRow waits. If it is interrupted, the long way
// reports that. Whatever else would have to wait, or fails, or has something to tell beside rows,
// takes the long way too.
#include <utility>

#include "base/limits.h"
#include "sql/exec/quick_point.h"
#include "sql/services/table_locks.h"
#include "sql/session/active_statement.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
#include "sql/types/io.h"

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

bool SessionImpl::MayAnswerAtOnce() {
  const Transaction::State state = txn_.state();
  if (state != Transaction::State::kIdle && state != Transaction::State::kExplicit) return false;
  if (settings_.max_staleness_ms() > 0 || settings_.strict() || txn_.reads_past()) return false;
  return pending_sink_ == nullptr && is_proven_ && settings_.log_min_duration_ms() < 0 &&
         format_epoch_ == settings_.plan_epoch();
}

PreparedPtr SessionImpl::FindQuick(const QuickCall& call) {
  const auto it = statements_.find(call.statement);
  if (it == statements_.end() || it->second->quick == nullptr) return nullptr;
  const PreparedStatement& statement = *it->second;
  const bool same = !call.text.has_value() ||
                    (*statement.source == *call.text && SameTypes(statement.declared, call.types));
  return same && HasPlan(statement) ? it->second : nullptr;
}

bool SessionImpl::TakeParameters(const PreparedStatement& statement, const QuickCall& call) {
  const size_t count = call.parameters.size();
  const size_t formats = call.formats.size();
  if (count != statement.parameters.size() || (formats > 1 && formats != count)) return false;
  quick_.parameters.clear();
  for (size_t i = 0; i < count; ++i) {
    if (!call.parameters[i].has_value()) return false;
    const int16_t format = formats == 0 ? int16_t{0} : call.formats[formats == 1 ? 0 : i];
    SqlResult<Datum> value = DecodeParameter(
        statement.parameters[i], static_cast<WireFormat>(format), *call.parameters[i], format_);
    if (!value.has_value()) return false;
    quick_.parameters.push_back(*std::move(value));
  }
  return true;
}

void SessionImpl::BeginQuick() {
  quick_.lacking = nullptr;
  quick_.found = std::exchange(quick_.fetched, std::nullopt);
}

bool SessionImpl::TryExecute(const QuickCall& call, QuickAnswer* answer) try {
  BeginQuick();
  if (!MayAnswerAtOnce()) return false;
  const PreparedPtr statement = FindQuick(call);
  if (statement == nullptr) return false;
  const ActiveStatement active(interrupt_.get(), services_->memory, statement->source);
  // A SET in the block has left it without.
  format_.now_micros = txn_.is_explicit() ? txn_.start_micros() : clock_time();
  if (!TakeParameters(*statement, call) || !AnswerQuick(statement, answer)) return false;
  if (call.text.has_value()) statement->made_micros = statement_micros_;
  // The portal stays in a block, with nothing more to give.
  if (!txn_.is_explicit()) return true;
  Portal& portal = portals_[""];
  portal = Portal();
  portal.statement = statement;
  portal.parameters = quick_.parameters;
  portal.ended = true;
  portal.rows = answer->has_row ? 1 : 0;
  portal.savepoints = txn_.savepoints();
  portal.plan = statement->plan;
  return true;
} catch (const StatementFault&) {
  return false;  // the ordinary path reports it
}

bool SessionImpl::TryQuery(std::string_view sql, QuickAnswer* answer) try {
  constexpr size_t kTextBytesMax = 4096;  // others are not worth a copy
  BeginQuick();
  if (sql.size() > kTextBytesMax || !MayAnswerAtOnce()) return false;
  // Query() takes it if it is not answered here.
  const auto source = std::make_shared<const std::string>(sql);
  const ActiveStatement active(interrupt_.get(), services_->memory, source);
  found_known_ = FindKnown(source);
  const PreparedPtr statement = *found_known_;
  if (statement == nullptr || statement->quick == nullptr || !HasPlan(*statement)) return false;
  // A SET in the block has left it without.
  format_.now_micros = txn_.is_explicit() ? txn_.start_micros() : clock_time();
  SqlResult<std::vector<Datum>> literals = statement->ReadLiterals(format_);
  if (!literals.has_value()) return false;
  quick_.parameters = *std::move(literals);
  if (!AnswerQuick(statement, answer)) return false;
  found_known_.reset();
  statements_.erase("");
  portals_.erase("");
  quick_.statement = statement;  // has the columns
  return true;
} catch (const StatementFault&) {
  return false;
}

std::optional<bool> SessionImpl::ReadInBlock(const PreparedStatement& statement) {
  // The isolation level may have been set since.
  if (txn_.has_kv() && txn_.data_statements() == 0) return std::nullopt;
  if (txn_.data_statements() == 0) {
    // What came before stays as it is if the block is run again.
    sequences_.Settle();
    txn_.MarkRestart();
  }
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  kv->ForgetError();
  if (kv->dead()) return std::nullopt;
  if (!statement.plan->dependencies.empty()) tables_->NoteRead(kv, statement.plan);
  if (services_->table_locks->any()) return std::nullopt;
  txn_.BeginStatement();
  return kv->TryGet(quick_.key, statement.quick->guards(), &quick_.value);
}

std::optional<bool> SessionImpl::ReadAlone(const PreparedPtr& statement) {
  if (services_->table_locks->any()) return std::nullopt;
  if (quick_.found.has_value()) {
    // The schema, and with it the plan, may have changed since the row was asked for.
    const bool asked = quick_.fetched_by == statement->quick && quick_.fetched_key == quick_.key;
    return asked ? quick_.found : std::nullopt;
  }
  const std::optional<bool> found =
      services_->db->TryGet(quick_.key, statement->quick->guards(), &quick_.value);
  if (!found.has_value()) quick_.lacking = statement;
  return found;
}

Task<bool> SessionImpl::FetchRow() {
  const PreparedPtr statement = std::exchange(quick_.lacking, nullptr);
  quick_.asked_micros = clock_time();
  quick_.fetched_key = quick_.key;
  quick_.fetched_by = statement->quick;
  interrupt_->Arm();
  activity_->Begin(statement->source, quick_.asked_micros);
  deadline_.Start(settings_.timeouts().statement_ms);
  const auto value = std::make_shared<std::string>();
  bool abandoned = false;
  const kv::KvResult<std::optional<bool>> found = co_await RaceInterrupt<std::optional<bool>>(
      interrupt_.get(), services_->scope, services_->executor, nullptr,
      FetchInto(services_->db, quick_.key, statement->quick, value), &abandoned);
  quick_.fetched = found.has_value() ? *found : std::nullopt;
  if (quick_.fetched.has_value()) {
    quick_.value = std::move(*value);
  } else {
    quick_.interrupted = interrupt_->reason();
  }
  deadline_.Stop();
  activity_->End("idle", /*transaction_start=*/0, clock_time(), txn_.ended());
  co_return quick_.fetched.has_value();
}

void SessionImpl::StartStatementTime() {
  deadline_.Start(settings_.timeouts().statement_ms);
  const Interrupt::Reason reason = std::exchange(quick_.interrupted, Interrupt::Reason::kNone);
  if (reason != Interrupt::Reason::kNone) interrupt_->Repeat(reason);
}

bool SessionImpl::AnswerQuick(const PreparedPtr& statement, QuickAnswer* answer) {
  const QuickPoint& point = *statement->quick;
  if (!point.KeyOf(quick_.parameters, &quick_.key)) return false;
  const bool in_block = txn_.is_explicit();
  const int64_t began = quick_.found.has_value() ? quick_.asked_micros : clock_time();
  const std::optional<bool> found = in_block ? ReadInBlock(*statement) : ReadAlone(statement);
  if (!found.has_value()) return false;
  answer->has_row = *found;
  if (*found && !point.Decode(quick_.key, quick_.value, &answer->row)) return false;
  const bool large = quick_.value.capacity() > static_cast<size_t>(kIdleBufferBytesMax);
  if (large) std::string().swap(quick_.value);
  answer->columns = statement->columns;
  statement_micros_ = began;
  if (in_block) {
    answer_.Reset();
    if (*found) answer_.Add(answer->row, point.types(), format_);
    answer_.Add(*found ? "SELECT 1" : "SELECT 0");
    txn_.BeginKvIfNeeded()->RelyOnGuards();
    NoteAnswer(StatementCall{statement, quick_.parameters});
    txn_.CountStatement();
  } else {
    txn_.CountCommit();
  }
  const int64_t now = clock_time();
  activity_->NoteDone(statement->source, began, now, txn_.ended());
  StatementCounts* const counts = CountsOf(statement.get());
  if (counts != nullptr) counts->AddRun(began, now - began, *found ? 1 : 0);
  return true;
}

}  // namespace steno::sql
