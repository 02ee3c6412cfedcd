#include "sql/session/session_impl.h"

#include <utility>

#include "sql/changes/replication_protocol.h"
#include "sql/replication/replication_session.h"
#include "sql/session/bind_parameters.h"
#include "sql/session/plans/owner_scope.h"
#include "sql/session/replication_commands.h"
#include "sql/session/state/active_statement.h"
#include "sql/settings/startup.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using TxnState = Transaction::State;

// Returns the position from which on the statements only query, or use settings.
size_t StartOfFinalQueries(const std::vector<PreparedPtr>& statements) {
  constexpr uint16_t kHarmless = statement_rule::kMayBeQuery | statement_rule::kUsesSettings;
  size_t start = statements.size();
  while (start > 0 && RowOf(*statements[start - 1]->statement()).Has(kHarmless)) --start;
  return start;
}

// Parse and Bind accept such a statement in a failed transaction.
bool NeedsNoTransaction(const PreparedStatement& prepared) {
  const ast::Statement* const tree = prepared.statement();
  return tree == nullptr || RowOf(*tree).Has(statement_rule::kEndsFailedBlock);
}

std::string_view StateOf(TransactionStatus status) {
  switch (status) {
    case TransactionStatus::kIdle:
      return "idle";
    case TransactionStatus::kInTransaction:
      return "idle in transaction";
    case TransactionStatus::kFailed:
      return "idle in transaction (aborted)";
  }
  return "idle";
}

}  // namespace

SessionImpl::SessionImpl(const SessionServices* services, SessionOptions options,
                         DatabaseDescriptor database, Settings::Role login, Rng rng)
    : state_(services, std::move(options), std::move(database), login, rng,
             {.before_end =
                  [this](Transaction::Ends ends) {
                    catalog_.Unload();
                    portals_.BeforeEnd(ends);
                  },
              .new_replication = [this] { return NewReplicationSession(&state_, this); }}),
      portals_(&state_),
      catalog_(&state_),
      planner_(&state_, &catalog_, &portals_),
      monitor_(&state_, &catalog_, &statements_),
      host_(&state_, &statements_, &portals_),
      queries_(&state_, &catalog_, &planner_, &portals_, &monitor_, monitor_.auditor()),
      sources_(&state_, &catalog_, &planner_, &statements_, &portals_, &queries_),
      committer_(&state_, &portals_),
      runner_(Parts(), &monitor_),
      routines_(&state_, &catalog_, &planner_, &committer_, &runner_, monitor_.auditor(),
                &portals_),
      driver_(&state_, &runner_, &committer_, &monitor_),
      point_reads_(&state_, &planner_, &statements_, &portals_, &driver_, &monitor_) {
  state_.Attach(&host_, &routines_);
  if (state_.options().subscription != SubscriptionWork::kNone) {
    state_.txn().writers().log().MarkReplicated();
  }
}

SessionParts SessionImpl::Parts() {
  return {&state_.services(), &state_,           &state_.txn(),   &state_.settings(),
          &state_.identity(), &state_.notices(), &state_.locks(), &state_.coordination(),
          &state_.tables(),   &statements_,      &portals_,       &catalog_,
          &planner_,          &queries_,         &committer_,     &routines_,
          &sources_,          monitor_.auditor()};
}

SqlStatus SessionImpl::Start(const std::map<std::string, std::string>& initial) {
  Settings& settings = state_.settings();
  if (const std::optional<JobBinding>& job = state_.options().job;
      job.has_value() &&
      (job->role != settings.login_id() || job->database != state_.database().id)) {
    return errors::Make(sqlstate::kInvalidAuthorization,
                        "the role or the database is not the one that the job was scheduled for")
        .WithHint("If the job is meant for the new one, schedule it again.");
  }
  const bool has_client = state_.options().cancel_key.has_value();
  const bool applies_changes = state_.options().subscription != SubscriptionWork::kNone;
  for (const auto& [name, value] : initial) {
    // As in PostgreSQL, a subscription finds its rows by key, whatever its owner has set.
    if (applies_changes && FindPlanMethodSetting(name) != nullptr) continue;
    // Subscriptions and the node's other own sessions always send UTF-8.
    if (has_client || name != "client_encoding") settings.SetInitial(name, value);
  }
  SetLocale(state_.database().locale, &state_);
  RETURN_IF_ERROR(ApplyStartupParameters(state_.options().settings, &settings));
  state_.RefreshFormat();
  settings.TakeChanged();  // the client is told all of them
  return {};
}

// --- Simple protocol ---

Task<SqlStatus> SessionImpl::Query(std::string sql, ResultSink* sink) {
  const auto text = std::make_shared<const std::string>(std::move(sql));
  const int64_t began = state_.Now();
  state_.activity().Begin(text, began);
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules, text);
  if (state_.options().replication) co_await state_.calls().replication().EndExportedSnapshot();
  Task<SqlStatus> run = state_.options().replication && IsReplicationCommand(*text)
                            ? RunReplicationCommand(*text, sink, &state_)
                            : RunQuery(text, sink);
  SqlStatus status = co_await run;
  if (!status.has_value()) {
    state_.deadline().Stop();
    co_await state_.txn().Fail();
    if (!state_.txn().is_explicit()) co_await state_.txn().Rollback();
  }
  co_await EndMessage();
  monitor_.LogIfSlow(*text, began);
  co_return status;
}

Task<SqlStatus> SessionImpl::RunQuery(std::shared_ptr<const std::string> source, ResultSink* sink) {
  SendPendingTag();
  state_.interrupt().Arm();
  ResultBuffer out(sink, /*simple=*/true);
  statements_.Erase("");
  portals_.Erase("");
  MemoryShare memory(state_.services().memory);
  std::vector<PreparedPtr> statements;
  std::optional<PreparedPtr> cached = point_reads_.TakeCached();
  if (!cached.has_value()) cached = planner_.FindCached(source);
  if (*cached != nullptr) {
    statements.push_back(*std::move(cached));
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
  // An empty string, too, ends the implicit transaction of earlier messages.
  SqlStatus status = co_await RunStatements(std::move(statements), &out);
  state_.deadline().Stop();
  const bool open = co_await out.Flush();
  CO_RETURN_IF_ERROR(status);
  if (!open) co_return ClientGone();
  if (empty) sink->OnEmptyQuery();
  co_return SqlStatus();
}

Task<SqlStatus> SessionImpl::RunStatements(std::vector<PreparedPtr> statements, ResultBuffer* out) {
  const Transaction& txn = state_.txn();
  const size_t final_queries = StartOfFinalQueries(statements);
  for (size_t i = 0; i < statements.size(); ++i) {
    // No retry goes back beyond this point.
    if (i > 0 && (txn.state() == TxnState::kIdle ||
                  (txn.is_explicit() && txn.answered().data_statements == 0))) {
      if (!co_await out->Flush()) co_return ClientGone();
      out->Retain();
    }
    StartStatementTimeout();
    for (std::string& bound : PortalsToOpenBefore(*statements[i], nullptr)) {
      CO_RETURN_IF_ERROR(co_await OpenPortal(std::move(bound), out));
    }
    StatementCall call{.statement = std::move(statements[i]),
                       .out = out,
                       .alone = statements.size() == 1,
                       .only_queries_follow = i >= final_queries};
    CO_RETURN_IF_ERROR(co_await driver_.Run(std::move(call)));
    const bool is_last = i + 1 == statements.size();
    const bool sends = txn.is_explicit() || (out->full() && !is_last);
    if (sends && !co_await out->Flush()) co_return ClientGone();
  }
  if (txn.state() == TxnState::kIdle || txn.is_explicit()) co_return SqlStatus();
  co_return co_await driver_.Commit(out);
}

// --- Extended protocol ---

Task<SqlStatus> SessionImpl::Parse(std::string name, std::string sql,
                                   std::vector<uint32_t> parameter_types) {
  return ParseText(std::move(name), std::move(sql), nullptr, std::move(parameter_types));
}

Task<SqlStatus> SessionImpl::ParseOwn(std::string name, OwnStatement statement,
                                      std::vector<uint32_t> parameter_types) {
  co_return co_await ParseText(std::move(name), statement.shown, &statement,
                               std::move(parameter_types));
}

Task<SqlStatus> SessionImpl::ParseText(std::string name, std::string sql, const OwnStatement* own,
                                       std::vector<uint32_t> parameter_types) {
  SendPendingTag();
  state_.interrupt().Arm();
  const auto source = std::make_shared<const std::string>(std::move(sql));
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules, source);
  state_.StartDeadline();
  SqlStatus status = co_await Prepare(name, source, own, std::move(parameter_types));
  if (!status.has_value()) {
    if (name.empty()) statements_.Erase(name);
    co_await state_.txn().Fail();
    status = state_.ErrorForClient(status.error());
  }
  state_.deadline().Stop();
  co_return status;
}

Task<SqlStatus> SessionImpl::Prepare(std::string name, std::shared_ptr<const std::string> source,
                                     const OwnStatement* own,
                                     std::vector<uint32_t> parameter_types) {
  CO_ASSIGN_OR_RETURN(PreparedPtr prepared, ParseOne(name, std::move(source), own, parameter_types,
                                                     state_.services().memory));
  Transaction& txn = state_.txn();
  const bool needs_transaction = !NeedsNoTransaction(*prepared);
  if (needs_transaction && txn.failed()) co_return errors::InFailedTransaction();
  if (own == nullptr && !name.empty() && statements_.Find(name) != nullptr)
    co_return errors::DuplicatePreparedStatement(name);
  if (needs_transaction) {
    prepared->made_micros = state_.Now();
    state_.activity().NoteTransaction(prepared->made_micros);
    txn.Enter(prepared->made_micros);
    if (SessionTxn* const kv = txn.kv()) kv->ForgetError();
    const SqlStatus described = co_await driver_.Describe([this, own, statement = prepared.get()] {
      if (own != nullptr && own->table != nullptr) return DescribeAsOwner(statement, own->table);
      return DescribePrepared(statement, &planner_, &statements_, &portals_);
    });
    if (!described.has_value()) {
      monitor_.CountCall(prepared.get(), prepared->made_micros, /*rows=*/0, &described.error());
      co_return described;
    }
  }
  co_return statements_.Keep(name, std::move(prepared));
}

Task<SqlStatus> SessionImpl::DescribeAsOwner(PreparedStatement* statement, TablePtr table) {
  if (!state_.settings().user().superuser) {
    co_return errors::InsufficientPrivilege("must be superuser to write to table " + table->name +
                                            " as its owner");
  }
  std::function<SqlStatus(CatalogView*)> find = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(statement->owners, TableOwners::Of(table, view));
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  CO_RETURN_IF_ERROR(co_await catalog_.Bind(std::move(find), std::move(is_told)));
  OwnerScope owner(&state_);
  CO_RETURN_IF_ERROR(co_await owner.Enter(&*statement->owners));
  co_return co_await DescribePrepared(statement, &planner_, &statements_, &portals_);
}

Task<SqlResult<StatementDescription>> SessionImpl::DescribeStatement(std::string name) {
  SendPendingTag();
  const SqlResult<PreparedPtr> found = statements_.Get(name);
  if (!found.has_value()) {
    co_await state_.txn().Fail();
    co_return found.error();
  }
  const PreparedStatement& prepared = **found;
  co_return StatementDescription{prepared.parameters, prepared.columns, prepared.returns_rows};
}

Task<SqlStatus> SessionImpl::Bind(std::string portal, std::string statement,
                                  std::vector<WireFormat> formats,
                                  std::vector<RawParameter> parameters) {
  SendPendingTag();
  state_.interrupt().Arm();
  Portal made;
  made.name = std::move(portal);
  const PreparedPtr prepared = statements_.FindToBind(statement);
  made.statement = prepared;
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules,
                               made.statement == nullptr ? nullptr : made.statement->source);
  const SqlStatus status = co_await AddPortal(std::move(made), std::move(statement),
                                              std::move(formats), std::move(parameters));
  if (status.has_value()) co_return status;
  monitor_.CountCall(prepared.get(), state_.Now(), /*rows=*/0, &status.error());
  co_await state_.txn().Fail();
  co_return state_.ErrorForClient(status.error());
}

Task<SqlStatus> SessionImpl::AddPortal(Portal portal, std::string statement,
                                       std::vector<WireFormat> formats,
                                       std::vector<RawParameter> parameters) {
  CO_RETURN_IF_ERROR(ValidateUtf8(portal.name));
  if (portal.statement == nullptr) co_return statements_.Get(statement).error();
  const PreparedStatement& prepared = *portal.statement;
  Transaction& txn = state_.txn();
  if (txn.failed() && !NeedsNoTransaction(prepared)) co_return errors::InFailedTransaction();
  if (!portal.name.empty() && portals_.Find(portal.name) != nullptr)
    co_return errors::DuplicateCursor(portal.name);
  CO_RETURN_IF_ERROR(CheckParameterCount(statement, prepared, formats.size(), parameters.size()));
  const int64_t now = state_.Now();
  state_.activity().NoteTransaction(now);
  txn.Enter(now);
  if (const ast::Statement* const tree = prepared.statement()) {
    portal.named_columns = NamedColumnsOf(*tree, statements_, &portals_);
  }
  CO_RETURN_IF_ERROR(co_await catalog_.LoadNamesFor(prepared.parameters));
  state_.RefreshFormat();
  if (std::ranges::any_of(prepared.parameters, IsOwnType, &Type::id) &&
      !NeedsNoTransaction(prepared)) {
    CO_RETURN_IF_ERROR(
        co_await ReadUserTypedParameters(&portal, std::move(formats), std::move(parameters)));
  } else {
    CO_ASSIGN_OR_RETURN(portal.parameters,
                        DecodeParameters(prepared, formats, parameters, state_.format()));
  }
  portals_.Add(std::move(portal));
  co_return SqlStatus();
}

Task<SqlStatus> SessionImpl::ReadUserTypedParameters(Portal* portal,
                                                     std::vector<WireFormat> formats,
                                                     std::vector<RawParameter> parameters) {
  const PreparedPtr statement = portal->statement;
  const auto source = std::make_shared<ParameterSource>();
  source->read = [statement, formats = std::move(formats),
                  raw = std::move(parameters)](const FormatSettings& settings) {
    return DecodeParameters(*statement, formats, raw, settings);
  };
  // A query needs no read here: its guards check the types, and a new plan reads the values again.
  const ast::Statement* const tree = statement->statement();
  if (tree != nullptr && IsPlanned(*tree) && tree->kind != ast::StatementKind::kCall) {
    source->types = statement->types;
    state_.types().Restore(source->types);
    if (auto values = source->read(state_.format()); values.has_value()) {
      portal->parameters = *std::move(values);
      portal->parameter_source = source;
      co_return SqlStatus();
    }
    statement->plan_epoch = 0;  // its types may lack a new label or field
  }
  std::function<Task<SqlStatus>()> refresh = [&] {
    return catalog_.RefreshTypes(statement->parameters);
  };
  CO_RETURN_IF_ERROR(co_await driver_.Describe(std::move(refresh)));
  CO_RETURN_IF_ERROR(co_await catalog_.LoadNamesFor(statement->parameters));
  state_.RefreshFormat();
  CO_ASSIGN_OR_RETURN(portal->parameters, source->read(state_.format()));
  co_return SqlStatus();
}

Task<SqlResult<PortalDescription>> SessionImpl::DescribePortal(std::string portal) {
  SendPendingTag();
  const SqlResult<Portal*> found = portals_.Get(portal);
  if (!found.has_value()) {
    co_await state_.txn().Fail();
    co_return found.error();
  }
  co_return PortalDescription{(*found)->columns(), (*found)->returns_rows()};
}

Task<Outcome> SessionImpl::Execute(std::string portal, int64_t max_rows, ResultSink* sink) {
  SendPendingTag();
  state_.interrupt().Arm();
  Transaction& txn = state_.txn();
  const SqlResult<Portal*> found = portals_.Get(portal);
  if (!found.has_value()) {
    co_await txn.Fail();
    co_return found.error();
  }
  const std::shared_ptr<const std::string> source = (*found)->statement->source;
  const int64_t began = state_.Now();
  state_.activity().Begin(source, began);
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules, source);
  ResultBuffer out(sink, /*simple=*/false);
  Outcome outcome = co_await RunPortal(*found, max_rows, &out);
  if (source != nullptr) monitor_.LogIfSlow(*source, began);

  const bool commits_later = outcome.has_value() && txn.state() == TxnState::kImplicit;
  std::optional<std::string> tag = commits_later ? out.TakeLastTag() : std::nullopt;
  // A statement that Sync may retry has not ended yet, nor has its time.
  const bool may_retry = tag.has_value() && out.empty() && driver_.WouldRetryCommit(out);
  if (!may_retry) {
    state_.deadline().Stop();
    driver_.ResultsSent();
    const bool open = co_await out.Flush();
    if (!outcome.has_value() || !open) co_await txn.Fail();
    if (outcome.has_value() && !open) co_return ClientGone();
  }
  if (tag.has_value()) pending_ = PendingTag{*std::move(tag), sink, source};
  co_return outcome;
}

std::vector<std::string> SessionImpl::PortalsToOpenBefore(const PreparedStatement& next,
                                                          const Portal* running) const {
  std::vector<std::string> names = portals_.ListUnopened(running);
  if (!names.empty() && (state_.txn().failed() || NeedsNoTransaction(next))) names.clear();
  return names;
}

Task<SqlStatus> SessionImpl::OpenPortal(std::string name, ResultBuffer* out) {
  Portal* const portal = portals_.Find(name);
  if (portal == nullptr) co_return SqlStatus();  // a function of an earlier one has closed it
  const auto running = portal->Activate();
  StatementCall call{.statement = portal->statement,
                     .parameters = portal->parameters,
                     .parameter_source = portal->parameter_source,
                     .out = out,
                     .portal = portal,
                     .max_rows = 1,
                     .opens_only = true,
                     .simple = false};
  const Outcome outcome = co_await driver_.Run(std::move(call));
  portal->spent = !outcome.has_value();
  CO_RETURN_IF_ERROR(outcome);
  co_return SqlStatus();
}

Task<Outcome> SessionImpl::RunPortal(Portal* portal, int64_t max_rows, ResultBuffer* out) {
  // The statement may close its own portal.
  const std::string name = portal->name;
  const bool returns_rows = portal->returns_rows();
  // SQL cannot name the unnamed portal.
  const auto running = name.empty() ? nullptr : portal->Activate();
  StartStatementTimeout();
  for (std::string& bound : PortalsToOpenBefore(*portal->statement, portal)) {
    CO_RETURN_IF_ERROR(co_await OpenPortal(std::move(bound), out));
  }
  StatementCall call{.statement = portal->statement,
                     .parameters = portal->parameters,
                     .parameter_source = portal->parameter_source,
                     .out = out,
                     .portal = portal,
                     .max_rows = returns_rows ? max_rows : 0,
                     .simple = false,
                     .only_queries_follow = out->IsBeforeSync()};
  // As in PostgreSQL, the rest of a pipeline cannot roll back a statement such as DISCARD ALL.
  const bool commits_at_once = !call.is_empty() && state_.txn().answered().statements == 0 &&
                               RowOf(call).Has(statement_rule::kOutsideBlock);
  Outcome outcome = co_await driver_.Run(std::move(call));
  if (Portal* const ran = portals_.Find(name)) {
    ran->spent = !outcome.has_value() || (*outcome == ExecuteOutcome::kComplete && !returns_rows);
  }
  // While its rows and notices are held back, it can be retried if the commit fails.
  if (outcome.has_value() && state_.txn().state() == TxnState::kImplicit &&
      (commits_at_once || (out->IsBeforeSync() && driver_.WouldRetryCommit(*out)))) {
    CO_RETURN_IF_ERROR(co_await driver_.Commit(out));
  }
  co_return outcome;
}

Task<SqlStatus> SessionImpl::TakeViewForPortals() {
  if (state_.txn().failed()) co_return SqlStatus();
  state_.interrupt().Arm();
  const SqlStatus taken = co_await portals_.TakeView();
  if (taken.has_value()) co_return taken;
  SqlError error = state_.ErrorForClient(taken.error());
  co_await state_.txn().Fail();
  co_return error;
}

Task<SqlStatus> SessionImpl::Flush() {
  SendPendingTag();
  if (!portals_.LackView()) co_return SqlStatus();
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules, nullptr);
  co_return co_await TakeViewForPortals();
}

Task<SqlStatus> SessionImpl::Sync() {
  const ActiveStatement active(&state_.interrupt(), state_.services().memory,
                               &state_.database().locale.rules,
                               pending_.has_value() ? pending_->source : nullptr);
  SqlStatus status = co_await EndPipeline();
  // A failed pipeline or retry has left its transaction open.
  if (!state_.txn().is_explicit()) co_await state_.txn().Rollback();
  co_await EndMessage();
  co_return status;
}

Task<SqlStatus> SessionImpl::EndPipeline() {
  if (state_.txn().state() != TxnState::kImplicit) {
    SendPendingTag();
    if (!portals_.LackView()) co_return SqlStatus();
    co_return co_await TakeViewForPortals();
  }
  const std::optional<PendingTag> pending = std::exchange(pending_, std::nullopt);
  if (!pending.has_value()) co_return co_await driver_.Commit(nullptr);
  ResultBuffer out(pending->sink, /*simple=*/false);
  out.OnComplete(pending->tag);
  SqlStatus status = co_await driver_.Commit(&out);
  state_.deadline().Stop();
  const bool open = co_await out.Flush();
  if (status.has_value() && !open) co_return ClientGone();
  co_return status;
}

void SessionImpl::SendPendingTag() {
  state_.deadline().Stop();
  driver_.ResultsSent();
  const std::optional<PendingTag> pending = std::exchange(pending_, std::nullopt);
  if (pending.has_value()) pending->sink->OnComplete(pending->tag);
}

void SessionImpl::CloseStatement(const std::string& name) {
  SendPendingTag();
  statements_.Close(name);
}

void SessionImpl::ClosePortal(const std::string& portal) {
  SendPendingTag();
  portals_.Erase(portal);
}

// --- Both protocols ---

void SessionImpl::StartStatementTimeout() {
  state_.StartDeadline();
  const Interrupt::Reason reason = point_reads_.TakeInterrupt();
  if (reason != Interrupt::Reason::kNone) state_.interrupt().Repeat(reason);
}

Task<void> SessionImpl::EndMessage() {
  // The statement may have failed before it began to run.
  point_reads_.TakeInterrupt();
  Transaction& txn = state_.txn();
  const bool idle = txn.state() == TxnState::kIdle;
  // A failed transaction keeps its locks only if it may continue from a savepoint.
  if (idle || (txn.failed() && txn.savepoints().empty())) co_await state_.locks().EndTransaction();
  txn.EndMessage();
  state_.tables().ForgetAttempts();
  monitor_.EndMessage();
  if (idle) co_await state_.coordination().CatchUp();
  state_.notices().DropWarnings();
  const TransactionStatus now = status();
  state_.activity().End(StateOf(now), now == TransactionStatus::kIdle ? 0 : txn.start_micros(),
                        state_.Now(), txn.ended());
}

void SessionImpl::FailTransaction() {
  SendPendingTag();
  state_.txn().MarkFailed();
}

int64_t SessionImpl::idle_timeout_ms() const {
  const Timeouts& timeouts = state_.settings().timeouts();
  if (status() == TransactionStatus::kIdle) return timeouts.idle_session_ms;
  return state_.WithinTransactionTimeout(timeouts.idle_in_transaction_session_ms);
}

bool SessionImpl::transaction_timed_out() const {
  return state_.TransactionTimedOut();
}

TransactionStatus SessionImpl::status() const {
  switch (state_.txn().state()) {
    case Transaction::State::kExplicit:
      return TransactionStatus::kInTransaction;
    case Transaction::State::kFailed:
      return TransactionStatus::kFailed;
    default:
      return TransactionStatus::kIdle;
  }
}

Task<void> SessionImpl::Close() {
  SendPendingTag();
  portals_.Clear();
  co_await state_.txn().Rollback();
  co_await state_.locks().EndTransaction();
  co_await state_.locks().UnlockAll();
  co_await state_.coordination().ReleaseAll();
  co_await state_.calls().Close();
}

std::vector<std::pair<std::string, std::string>> SessionImpl::TakeChangedSettings() {
  auto changed = state_.settings().TakeChanged();
  for (const auto& [name, value] : changed) {
    if (name == "application_name") state_.activity().SetApplicationName(value);
  }
  return changed;
}

}  // namespace steno::sql
