#include "sql/session/session_impl.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/limits.h"
#include "base/status_macros.h"
#include "sql/changes/replication_protocol.h"
#include "sql/parser/parse_valid.h"
#include "sql/session/active_statement.h"
#include "sql/session/routine_runner.h"
#include "sql/session/session_tables.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

constexpr int64_t kBackoffFirstNs = 500'000;
constexpr int64_t kBackoffMaxNs = 50'000'000;

std::string LabelOf(const SessionOptions& options) {
  const auto name = options.settings.find("application_name");
  return fmt::format(
      "{} (pid {})",
      name == options.settings.end() || name->second.empty() ? "session" : name->second,
      options.process_id);
}

// If its plan has side effects, a stale transaction is retried as a fresh one.
bool MayBeQuery(const ast::Statement& statement) {
  return statement.kind == ast::StatementKind::kSelect ||
         statement.kind == ast::StatementKind::kExecute;
}

// Returns the position from which on the statements only query, or use settings.
size_t StartOfFinalQueries(const std::vector<PreparedPtr>& statements) {
  using Kind = ast::StatementKind;
  size_t start = statements.size();
  for (; start > 0; --start) {
    const ast::Statement& statement = *statements[start - 1]->statement();
    const bool is_setting = statement.kind == Kind::kSet || statement.kind == Kind::kReset ||
                            statement.kind == Kind::kShow;
    if (!MayBeQuery(statement) && !is_setting) break;
  }
  return start;
}

bool EndsFailedBlock(const ast::Statement& statement) {
  if (statement.kind != ast::StatementKind::kTransaction) return false;
  using Op = ast::TransactionStatement::Op;
  switch (ast::As<ast::TransactionStatement>(statement).op) {
    case Op::kCommit:
    case Op::kRollback:
    case Op::kRollbackTo:
      return true;
    default:
      return false;
  }
}

}  // namespace

SessionImpl::SessionImpl(const SessionServices* services, SessionOptions options,
                         DatabaseDescriptor database, Settings::Role login, Rng rng)
    : services_(services),
      options_(std::move(options)),
      database_(std::move(database)),
      rng_(rng),
      interrupt_(std::make_shared<Interrupt>()),
      deadline_(interrupt_, services->executor, Interrupt::Reason::kTimeout),
      settings_(options_.user, services_->cluster_settings),
      temporary_(services->memory),
      txn_(services, &settings_, interrupt_, LabelOf(options_),
           [this](Transaction::Ends ends) { LetPortalsGo(ends); }),
      row_ids_(services->row_ids),
      sequences_(
          services->sequences, services->catalog,
          [this](DescriptorId id, std::string_view change) { return FindSequence(id, change); }),
      lock_deadline_(interrupt_, services->executor, Interrupt::Reason::kLockTimeout),
      locks_(
          services->advisory_locks, database_.id, options_.process_id,
          [this](int64_t micros) { return Pause(micros); },
          [this](bool waits) {
            if (waits) lock_deadline_.Start(settings_.timeouts().lock_ms);
            if (!waits) lock_deadline_.Stop();
            ShowWantedLock(waits);
          }),
      coordination_(
          {.coordination = services->coordination,
           .settings = &settings_,
           .transaction = [this] { return txn_.BeginKvIfNeeded(); },
           .database = database_.id,
           .process = options_.process_id,
           .label = LabelOf(options_),
           .wait = [this](Promise<bool> woken,
                          int64_t micros) { return PauseUntil(std::move(woken), micros); },
           .check_superuser =
               [this](std::string message) { return CheckSuperuser(std::move(message)); },
           .wake = options_.wake,
           .terminate = options_.terminate,
           .notifications = services->notifications}),
      calls_(
          &sequences_, &locks_, &coordination_, &txn_,
          [this](SqlError warning) { Warn(std::move(warning)); },
          [this] { return NewReplicationSession(); }),
      routines_(std::make_unique<RoutineRunner>(this)),
      activity_(std::make_shared<Activity>(
          DescribeSession(options_, database_, clock_time()),
          Activity::Controls{[interrupt = interrupt_] { interrupt->Cancel(); }, options_.terminate,
                             options_.cancel_key})),
      tables_(std::make_unique<SessionTables>(services, &txn_, &settings_, interrupt_,
                                              options_.process_id)) {
  settings_.SetLogin(login, [this](std::string_view setting, const std::string& name) {
    return FindRole(setting, name);
  });
  types_.set_new_labels(&txn_.changes().new_labels);
  settings_.set_own_types(&types_);
  format_.own_types = &types_;
  txn_.set_hooks(&coordination_);
  txn_.set_temporary(&temporary_);
  txn_.set_session_state(&sequences_, &locks_);
  services_->activities->Add(options_.process_id, activity_);
}

// Here, where RoutineRunner is known.
SessionImpl::~SessionImpl() {
  services_->activities->Remove(options_.process_id);
}

int64_t SessionImpl::server_start_time() const {
  return services_->activities->started_micros();
}

int64_t SessionImpl::clock_time() const {
  return services_->db->Now().wall_us() - kPostgresEpochUs;
}

std::vector<std::string> SessionImpl::search_path() const {
  std::vector<std::string> path;
  const std::vector<std::string>& all = acting_path_ ? *acting_path_ : settings_.search_path();
  for (const std::string& schema : all) {
    if (schema == "pg_catalog") continue;
    const bool exists = schema == "public" || schema == "information_schema" ||
                        (catalog_ != nullptr && catalog_->functions->SchemaExists(schema));
    if (exists) path.push_back(schema);
  }
  return path;
}

std::optional<std::string> SessionImpl::setting(std::string_view name) const {
  return settings_.Show(name);
}

void SessionImpl::Notice(ResultBuffer* out, std::string_view severity, const SqlError& notice) {
  if (settings_.ShowsNotice(severity)) out->OnNotice(severity, notice);
}

// --- The transaction around statements ---

bool SessionImpl::MayRestart(const ResultBuffer& out, int attempt) const {
  if (out.sent() || attempt >= kTxnRetriesMax || !txn_.CanRestart()) return false;
  if (interrupt_->reason() != Interrupt::Reason::kNone || locks_.called()) return false;
  return txn_.state() == Transaction::State::kImplicit || txn_.data_statements() == 0;
}

// Full jitter below a bound that doubles. False: interrupted meanwhile.
Task<bool> SessionImpl::Backoff(int attempt) {
  const int64_t bound = std::min(kBackoffMaxNs, kBackoffFirstNs << std::min(attempt, 16));
  co_await Sleep(rng_.Between(bound / 2, bound));
  co_return interrupt_->reason() == Interrupt::Reason::kNone;
}

SqlStatus SessionImpl::CheckGoOn() {
  RETURN_IF_ERROR(interrupt_->Check());
  return txn_.ChargeBuffer();
}

SqlError SessionImpl::Interrupted(SqlError error) const {
  const SqlStatus why = interrupt_->Check();
  const bool cancelled = error.sqlstate == sqlstate::kQueryCanceled;
  if (cancelled && !why.has_value()) return why.error();
  return types_.WithNames(txn_.WithNames(std::move(error)));
}

Task<SqlStatus> SessionImpl::CheckDeferred(std::vector<ReferenceCheck> checks) {
  if (checks.empty()) co_return SqlStatus();
  txn_.BeginStatement();
  EvalContext eval;
  const FormatSettings settings = format_;
  eval.settings = &settings;
  eval.session = this;
  ExecContext context;
  context.txn = txn_.BeginKvIfNeeded();
  context.eval = &eval;
  context.memory.DrawOn(services_->memory);
  context.check_cancel = [this] { return CheckGoOn(); };
  SqlStatus checked = co_await CheckReferences(std::move(checks), &context);
  if (!checked.has_value()) co_return types_.WithNames(std::move(checked).error());
  co_return checked;
}

Task<SqlStatus> SessionImpl::PrepareCommit() {
  if (txn_.deferred().has_triggers()) {
    txn_.BeginStatement();
    routines_->BeginStatement();
    SqlStatus fired = co_await routines_->FireDeferred(/*at_commit=*/true);
    if (!fired.has_value()) co_return Interrupted(std::move(fired).error());
  }
  SqlStatus checked = co_await CheckDeferred(txn_.deferred().all());
  CO_RETURN_IF_ERROR(checked);
  SqlStatus held = co_await HoldCursors();
  CO_RETURN_IF_ERROR(held);
  const bool writes = txn_.has_kv() && txn_.BeginKvIfNeeded()->buffered_bytes() > 0;
  if (locks_.empty() || !writes) co_return SqlStatus();
  co_return co_await locks_.GuardCommit(txn_.BeginKvIfNeeded());
}

Task<SqlStatus> SessionImpl::CommitTransaction() {
  SqlStatus status = co_await PrepareCommit();
  if (status.has_value()) {
    const WaitScope wait(activity_.get(), Activity::Wait::kCommit);
    status = co_await txn_.Commit();
  } else {
    co_await txn_.Rollback();
  }
  SettleHeld(status.has_value());
  co_return status;
}

// Before the transaction that they read through goes: no execution outlives it but of those that
// are held, which read nothing any more.
void SessionImpl::LetPortalsGo(Transaction::Ends ends) {
  ForgetLoadedCatalog();
  const bool all = ends == Transaction::Ends::kTransaction;
  std::erase_if(portals_, [&](const auto& entry) {
    const Portal& portal = entry.second;
    return !portal.held && (all || portal.is_cursor);
  });
  for (auto& [name, portal] : portals_) {
    if (portal.held || portal.execution == nullptr) continue;
    portal.execution.reset();
    portal.spent = true;
  }
}

Task<SqlStatus> SessionImpl::Pause(int64_t micros) {
  return PauseUntil(Promise<bool>(), micros);
}

Task<SqlStatus> SessionImpl::PauseAsleep(int64_t micros) {
  const WaitScope wait(activity_.get(), Activity::Wait::kSleep);
  co_return co_await Pause(micros);
}

Task<SqlStatus> SessionImpl::PauseUntil(Promise<bool> woken, int64_t micros) {
  const TimerId timer = services_->executor->PostAfter(micros * 1000, [woken] { woken.Set(true); });
  interrupt_->SetWaker([woken] { woken.Set(false); });
  co_await woken.GetFuture();
  interrupt_->ClearWaker();
  services_->executor->CancelTimer(timer);
  co_return interrupt_->Check();
}

void SessionImpl::TakeFormat() {
  format_ = settings_.format();
  format_.now_micros = txn_.start_micros();
  format_.reg_names = catalog_ == nullptr ? nullptr : catalog_->functions.get();
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunStatement(StatementCall run) {
  const ast::Statement* statement = run.statement->statement();
  const bool is_cursor = run.portal != nullptr && run.portal->is_cursor;
  if (statement == nullptr && !is_cursor) co_return ExecuteOutcome::kEmpty;
  if (txn_.failed() && (is_cursor || !EndsFailedBlock(*statement))) {
    co_return errors::InFailedTransaction();
  }
  statement_micros_ = clock_time();
  statement_rows_ = 0;
  answer_.Reset();
  txn_.Enter(statement_micros_);
  if (std::exchange(format_epoch_, settings_.plan_epoch()) != settings_.plan_epoch()) {
    // Rows that wait print with the settings of before.
    co_await run.out->Flush();
  }
  TakeFormat();
  notices_ = run.out;
  routines_->BeginStatement();
  txn_.ExpectQuery(is_cursor || (MayBeQuery(*statement) && run.only_queries_follow));
  if (txn_.has_kv()) {
    txn_.BeginKvIfNeeded()->ForgetError();
    co_await txn_.AlignIsolation();
  }
  if (run.portal != nullptr) CO_RETURN_IF_ERROR(CheckRunnable(*run.portal));
  txn_.BeginStatement();
  run.may_commit = run.alone && !txn_.is_explicit() && txn_.statements() == 0;
  Outcome outcome;
  if (is_cursor) {
    run.portal->current = Batch();
    outcome = co_await RunQuery(&run);
  } else {
    outcome = co_await Dispatch(&run);
  }
  ForgetLoadedCatalog();
  if (outcome.has_value() && !is_proven_) {
    SqlStatus proven = co_await ProveIdentity();
    if (!proven.has_value()) {
      run.out->TakeLastTag();
      outcome = proven.error();
    }
  }
  if (!is_cursor) CountRun(run.statement.get(), outcome.has_value());
  if (!outcome.has_value()) co_return Interrupted(outcome.error());
  // Who has waited for a lock wants to see what its last holder has done.
  if (locks_.called() && *outcome == ExecuteOutcome::kComplete) co_await txn_.DropUnusedKv();
  // A portal that is suspended has given rows, and cannot be run from its beginning any more.
  if (*outcome != ExecuteOutcome::kEmpty && txn_.state() != Transaction::State::kIdle) {
    if (txn_.has_kv()) txn_.BeginKvIfNeeded()->RelyOnGuards();
    NoteAnswer(run);
    txn_.CountStatement();
  }
  co_return outcome;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::Dispatch(const StatementCall* run) {
  using Kind = ast::StatementKind;
  const ast::Statement& statement = *run->statement->statement();
  if (statement.kind == Kind::kCall && run->statement->shared == nullptr) return RunCall(run);
  if (IsPlanned(statement))
    return run->statement->shared == nullptr ? RunQuery(run) : RunKnown(run);
  if (IsSchemaStatement(statement.kind)) return RunSchema(run);
  switch (statement.kind) {
    case Kind::kTransaction:
      return RunTransaction(run);
    case Kind::kSet:
    case Kind::kReset:
    case Kind::kSetConstraints:
      return RunSet(run);
    case Kind::kAlterSystem:
      return RunAlterSystem(run);
    case Kind::kAlterSetting:
      return RunAlterSetting(run);
    case Kind::kShow:
      return RunShow(run);
    case Kind::kSplitAt:
      return RunSplitAt(run);
    case Kind::kShowRanges:
      return RunShowRanges(run);
    case Kind::kDiscard:
      return RunDiscard(run);
    case Kind::kDo:
      return RunDo(run);
    case Kind::kPrepare:
      return RunPrepare(run);
    case Kind::kExecute:
      return RunExecute(run);
    case Kind::kDeclareCursor:
      return RunDeclare(run);
    case Kind::kFetch:
      return RunFetch(run);
    case Kind::kExplain:
      return RunExplain(run);
    case Kind::kCopy:
      return RunCopy(run);
    case Kind::kVacuum:
    case Kind::kLockTable:
    case Kind::kCheckpoint:
      return RunVacuum(run);
    default:
      return RunOther(run);
  }
}

namespace {

SqlStatus Admit(MemoryShare* memory, int64_t bytes) {
  if (!memory->Resize(bytes)) return NodeOutOfMemory(memory->limit_bytes());
  return {};
}

}  // namespace

SqlResult<std::vector<ParsedStatement>> ParseWithin(MemoryShare* memory, std::string_view sql) {
  return sql::Parse(sql, [memory](int64_t bytes) { return Admit(memory, bytes); });
}

SqlResult<std::vector<ParsedStatement>> ParseSent(MemoryShare* memory, std::string_view sql) {
  // Parse takes names that no client may write (catalog/stored_query.h).
  RETURN_IF_ERROR(ValidateUtf8(sql));
  return Contain(
      [&] { return ParseValid(sql, [memory](int64_t bytes) { return Admit(memory, bytes); }); });
}

// Before statements run again: nobody has seen what they gave.
Task<void> SessionImpl::TakeBack(ResultBuffer* out) {
  out->Discard();
  co_await txn_.Restart();
}

// --- Simple protocol ---

Task<SqlStatus> SessionImpl::Query(std::string sql, ResultSink* sink) {
  const auto text = std::make_shared<const std::string>(std::move(sql));
  const int64_t began = clock_time();
  BeginMessage(text);
  const ActiveStatement active(interrupt_.get(), services_->memory, text);
  Task<SqlStatus> run = options_.replication && IsReplicationCommand(*text)
                            ? RunReplicationCommand(*text, sink)
                            : RunMessage(text, sink);
  SqlStatus status = co_await run;
  if (!status.has_value()) {
    deadline_.Stop();
    co_await txn_.Fail();
    if (!txn_.is_explicit()) co_await txn_.Rollback();
  }
  co_await EndMessage();
  LogIfSlow(*text, began);
  co_return status;
}

Task<SqlStatus> SessionImpl::RunMessage(std::shared_ptr<const std::string> source,
                                        ResultSink* sink) {
  GiveTag();
  interrupt_->Arm();
  ResultBuffer out(sink, /*simple=*/true);
  statements_.erase("");
  portals_.erase("");
  MemoryShare memory(services_->memory);
  std::vector<PreparedPtr> statements;
  PreparedPtr known = found_known_.has_value() ? *std::move(found_known_) : FindKnown(source);
  found_known_.reset();
  if (known != nullptr) {
    statements.push_back(std::move(known));
  } else {
    auto parsed = ParseSent(&memory, *source);
    CO_RETURN_IF_ERROR(parsed);
    for (ParsedStatement& one : *parsed) {
      auto statement = std::make_shared<PreparedStatement>();
      statement->source = source;
      statement->parsed = std::move(one);
      statement->takes_parameters = false;
      statements.push_back(std::move(statement));
    }
  }
  const bool empty = statements.empty();
  if (!txn_.is_explicit() || !script_.has_lines()) sequences_.Settle();
  // An empty string, too, ends the implicit transaction of messages before.
  SqlStatus status = co_await RunString(std::move(statements), &out);
  deadline_.Stop();
  const bool open = co_await out.Flush();
  CO_RETURN_IF_ERROR(status);
  if (!open) co_return ClientGone();
  if (empty) sink->OnEmptyQuery();
  co_return SqlStatus();
}

namespace {

// The statements of one message, in turn.
struct StatementString {
  std::vector<PreparedPtr> statements;
  size_t final_queries = StartOfFinalQueries(statements);
  size_t next = 0;
  size_t first = 0;    // of the statements that a restart runs again
  size_t dropped = 0;  // statements before it are gone

  void DropUntil(size_t end) {
    for (; dropped < end; ++dropped) statements[dropped].reset();
  }
};

}  // namespace

// Runs the statements; the implicit transaction that is open at the end is committed.
Task<SqlStatus> SessionImpl::RunString(std::vector<PreparedPtr> statements, ResultBuffer* out) {
  StatementString run{.statements = std::move(statements)};
  size_t timed = 0;  // those before have had their time begin; one that is run again has the last's
  int attempt = 0;
  // Begun by messages of before, which nobody can run again.
  bool inherited = txn_.state() == Transaction::State::kImplicit;
  for (;;) {
    if (txn_.state() == Transaction::State::kIdle) {
      inherited = false;
      co_await out->Flush();
      out->Retain();
      if (run.next == run.statements.size()) co_return SqlStatus();
      if (run.next != run.first) sequences_.Settle();
      run.DropUntil(run.first = run.next);
    }
    const bool ended = run.next == run.statements.size();
    if (ended && txn_.is_explicit()) co_return SqlStatus();
    if (ended) {
      // A commit that fails ends the transaction; Enter begins the next attempt's.
      const bool may_restart =
          txn_.data_statements() > 0 && !inherited && !out->sent() && !locks_.called();
      notices_ = out;
      const SqlStatus status = co_await CommitTransaction();
      if (status.has_value()) co_return status;
      // The last statement has failed with its transaction; those before have had their say.
      out->TakeLastTag();
      const bool again = may_restart && attempt < kTxnRetriesMax &&
                         status.error().sqlstate == sqlstate::kSerializationFailure;
      if (!again || !co_await Backoff(attempt++)) co_return Interrupted(status.error());
      CountRestart(run.statements[run.first].get());
      co_await TakeBack(out);
      run.next = run.first;
      continue;
    }
    StatementCall call{.statement = run.statements[run.next], .out = out};
    call.alone = run.statements.size() == 1;
    call.only_queries_follow = run.next >= run.final_queries;
    const bool was_explicit = txn_.is_explicit();
    if (was_explicit && txn_.data_statements() == 0) {
      co_await out->Flush();
      out->Retain();
      if (run.next != run.first) sequences_.Settle();
      run.DropUntil(run.first = run.next);
      txn_.MarkRestart();
    }
    if (run.next == timed) {
      StartStatementTime();
      ++timed;
    }
    const ResultBuffer::Mark before = out->mark();
    Outcome outcome = co_await RunStatement(std::move(call));
    run.statements[run.next]->described = false;  // its columns may be others when it runs again
    if (outcome.has_value()) {
      // Made again if it is run again: plans take more than trees.
      run.statements[run.next]->plan = nullptr;
      ++run.next;
      if (out->sent()) run.DropUntil(run.next);
      const bool commits = run.next == run.statements.size() && !txn_.is_explicit();
      if (txn_.is_explicit() || (out->full() && !commits)) co_await out->Flush();
      continue;
    }
    if (inherited || !MayRestart(*out, attempt)) {
      if (txn_.CanRestart() && out->CutBack(before) && co_await RunAgain()) continue;
      co_return outcome.error();
    }
    if (!co_await Backoff(attempt++)) co_return interrupt_->Check();
    co_await TakeBack(out);
    run.next = run.first;
  }
}

void SessionImpl::CloseStatement(const std::string& name) {
  GiveTag();
  statements_.erase(name);
}

void SessionImpl::ClosePortal(const std::string& portal) {
  GiveTag();
  portals_.erase(portal);
}

void SessionImpl::FailTransaction() {
  GiveTag();
  txn_.MarkFailed();
}

int64_t SessionImpl::idle_timeout_ms() const {
  const Timeouts& timeouts = settings_.timeouts();
  return status() == TransactionStatus::kIdle ? timeouts.idle_session_ms
                                              : timeouts.idle_in_transaction_session_ms;
}

TransactionStatus SessionImpl::status() const {
  switch (txn_.state()) {
    case Transaction::State::kExplicit:
      return TransactionStatus::kInTransaction;
    case Transaction::State::kFailed:
      return TransactionStatus::kFailed;
    default:
      return TransactionStatus::kIdle;
  }
}

Task<void> SessionImpl::Close() {
  GiveTag();
  portals_.clear();
  co_await txn_.Rollback();
  co_await locks_.EndTransaction();
  co_await locks_.UnlockAll();
  co_await coordination_.ReleaseAll();
  co_await calls_.Close();
}

}  // namespace steno::sql
