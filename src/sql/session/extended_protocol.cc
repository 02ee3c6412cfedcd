// Parse, Bind, Describe, Execute and Sync.
#include <fmt/format.h>

#include <utility>

#include "base/limits.h"
#include "sql/session/active_statement.h"
#include "sql/session/session_impl.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

SqlError UnknownStatement(const std::string& name) {
  if (SqlStatus status = ValidateUtf8(name); !status.has_value()) return status.error();
  if (!name.empty()) return errors::UndefinedPreparedStatement(name);
  return errors::Make(sqlstate::kInvalidSqlStatementName,
                      "unnamed prepared statement does not exist");
}

SqlError ProtocolViolation(std::string message) {
  return errors::Make(sqlstate::kProtocolViolation, std::move(message));
}

bool IsTransactionEnd(const ast::Statement* statement) {
  if (statement == nullptr) return true;
  if (statement->kind != ast::StatementKind::kTransaction) return false;
  using Op = ast::TransactionStatement::Op;
  const Op op = ast::As<ast::TransactionStatement>(*statement).op;
  return op == Op::kCommit || op == Op::kRollback || op == Op::kRollbackTo;
}

// Whether it runs what another statement has given a name.
bool IsNamed(const ast::Statement& statement) {
  return statement.kind == ast::StatementKind::kExecute ||
         statement.kind == ast::StatementKind::kFetch;
}

// CREATE TABLE AS: its parameters are those of the query in it.
bool HasQueryWithParameters(const ParsedStatement& parsed) {
  if (parsed.statement->kind != ast::StatementKind::kCreateTableAs) return false;
  const auto& create = ast::As<ast::CreateTableAsStatement>(*parsed.statement);
  return parsed.parameter_count > 0 && create.source->kind == ast::StatementKind::kSelect;
}

SqlResult<PreparedPtr> ParseOne(std::string_view name, std::shared_ptr<const std::string> source,
                                const std::vector<uint32_t>& types, MemoryPool* memory) {
  RETURN_IF_ERROR(ValidateUtf8(name));
  auto prepared = std::make_shared<PreparedStatement>();
  prepared->memory.DrawOn(memory);
  ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed, ParseSent(&prepared->memory, *source));
  prepared->source = std::move(source);
  if (parsed.size() > 1) {
    return errors::Make(sqlstate::kSyntaxError,
                        "cannot insert multiple commands into a prepared statement");
  }
  if (!parsed.empty()) prepared->parsed = std::move(parsed[0]);
  for (uint32_t oid : types) {
    const auto id = static_cast<TypeId>(oid);
    // Rules of order are in the numbers of types here, but clients know of none.
    const bool known = FindType(id) != nullptr && !IsCollated(id);
    if (oid != 0 && !known) return UnknownTypeOid(oid);
    prepared->declared.push_back(id == TypeId::kUnknown ? TypeId::kInvalid : id);
  }
  return PreparedPtr(std::move(prepared));
}

}  // namespace

SqlError UnknownPortal(std::string_view name) {
  if (SqlStatus status = ValidateUtf8(name); !status.has_value()) return status.error();
  return errors::Make(sqlstate::kInvalidCursorName,
                      fmt::format("portal \"{}\" does not exist", name));
}

Task<SqlStatus> SessionImpl::Parse(std::string name, std::string sql,
                                   std::vector<uint32_t> parameter_types) {
  GiveTag();
  interrupt_->Arm();
  SqlStatus status;
  const auto source = std::make_shared<const std::string>(std::move(sql));
  const ActiveStatement active(interrupt_.get(), services_->memory, source);
  deadline_.Start(settings_.timeouts().statement_ms);
  SqlResult<PreparedPtr> prepared = ParseOne(name, source, parameter_types, services_->memory);
  if (!prepared.has_value()) {
    status = prepared.error();
  } else if (txn_.failed() && !IsTransactionEnd((*prepared)->statement())) {
    status = errors::InFailedTransaction();
  } else if (!name.empty() && statements_.contains(name)) {
    status = errors::DuplicatePreparedStatement(name);
  } else if (!IsTransactionEnd((*prepared)->statement())) {
    activity_->NoteTransaction(clock_time());
    txn_.Enter(clock_time());
    if (txn_.has_kv()) txn_.BeginKvIfNeeded()->ForgetError();
    (*prepared)->made_micros = clock_time();
    const ast::Statement& statement = *(*prepared)->statement();
    if (IsPlanned(statement) || statement.kind == ast::StatementKind::kDeclareCursor) {
      if (txn_.data_statements() == 0) sequences_.Settle();
      txn_.MarkRestart();
      for (int attempt = 0;; ++attempt) {
        status = co_await EnsurePlan(prepared->get(), /*tells=*/true);
        // Nobody has seen anything of a transaction without statements.
        const bool again = !status.has_value() && txn_.data_statements() == 0 &&
                           txn_.CanRestart() && attempt < kTxnRetriesMax && !locks_.called();
        if (!again || !co_await Backoff(attempt)) break;
        co_await txn_.Restart();
      }
    } else if (statement.kind == ast::StatementKind::kExplain) {
      status = co_await DescribeExplain(prepared->get());
    } else if (HasQueryWithParameters((*prepared)->parsed)) {
      const SqlResult<PlanPtr> plan = co_await MakePlan(prepared->get(), /*tells=*/false);
      if (plan.has_value()) (*prepared)->parameters = (*plan)->parameters;
      status = plan.has_value() ? Describe(prepared->get()) : SqlStatus(plan.error());
    } else {
      status = Describe(prepared->get());
    }
  }
  if (status.has_value()) status = KeepStatement(name, *std::move(prepared));
  if (!status.has_value()) {
    if (name.empty()) statements_.erase(name);
    co_await txn_.Fail();
    status = Interrupted(status.error());
  }
  deadline_.Stop();
  co_return status;
}

Task<SqlResult<StatementDescription>> SessionImpl::DescribeStatement(std::string name) {
  GiveTag();
  const auto it = statements_.find(name);
  if (it == statements_.end()) {
    co_await txn_.Fail();
    co_return UnknownStatement(name);
  }
  const PreparedStatement& prepared = *it->second;
  StatementDescription description;
  description.parameters = prepared.parameters;
  description.columns = prepared.columns;
  description.returns_rows = prepared.returns_rows;
  co_return description;
}

SqlResult<Datum> DecodeParameter(Type type, WireFormat format, std::string_view bytes,
                                 const FormatSettings& settings) {
  return Contain([&]() -> SqlResult<Datum> {
    const EvaluationScope scope;
    if (format == WireFormat::kBinary) return BinaryIn(type, bytes, settings);
    RETURN_IF_ERROR(ValidateUtf8(bytes));
    return TextIn(type, bytes, settings);
  });
}

// The values of Bind. 08P01 for numbers that do not fit, 22P02, 22P03 and so on for the values.
static SqlResult<std::vector<Datum>> DecodeParameters(const PreparedStatement& prepared,
                                                      const std::vector<WireFormat>& formats,
                                                      const std::vector<RawParameter>& raw,
                                                      const FormatSettings& settings) {
  if (formats.size() > 1 && formats.size() != raw.size()) {
    return ProtocolViolation(fmt::format("bind message has {} parameter formats but {} parameters",
                                         formats.size(), raw.size()));
  }
  std::vector<Datum> values;
  values.reserve(raw.size());
  for (size_t i = 0; i < raw.size(); ++i) {
    if (!raw[i].has_value()) {
      values.push_back(Datum::Null());
      continue;
    }
    const WireFormat format = formats.empty()       ? WireFormat::kText
                              : formats.size() == 1 ? formats[0]
                                                    : formats[i];
    ASSIGN_OR_RETURN(Datum value,
                     DecodeParameter(prepared.parameters[i], format, *raw[i], settings));
    values.push_back(std::move(value));
  }
  return values;
}

Task<SqlStatus> SessionImpl::Bind(std::string portal, std::string statement,
                                  std::vector<WireFormat> formats,
                                  std::vector<RawParameter> parameters) {
  GiveTag();
  interrupt_->Arm();
  const auto it = statements_.find(statement);
  const ActiveStatement active(interrupt_.get(), services_->memory,
                               it == statements_.end() ? nullptr : it->second->source);
  SqlStatus status = ValidateUtf8(portal);
  Portal made;
  if (!status.has_value()) {
    // Refused below.
  } else if (it == statements_.end()) {
    status = UnknownStatement(statement);
  } else if (txn_.failed() && !IsTransactionEnd(it->second->statement())) {
    status = errors::InFailedTransaction();
  } else if (!portal.empty() && portals_.contains(portal)) {
    status = errors::DuplicateCursor(portal);
  } else if (parameters.size() != it->second->parameters.size()) {
    status = ProtocolViolation(fmt::format(
        "bind message supplies {} parameters, but prepared statement \"{}\" requires {}",
        parameters.size(), statement, it->second->parameters.size()));
  } else {
    activity_->NoteTransaction(clock_time());
    if (!txn_.failed()) txn_.Enter(clock_time());
    made.statement = it->second;
    const ast::Statement* tree = made.statement->statement();
    if (tree != nullptr && IsNamed(*tree)) {
      // Where the name has gone the statement says so when it runs.
      auto columns = NamedColumns(*tree);
      if (columns.has_value()) made.named_columns = *std::move(columns);
    }
    status = co_await LoadNamesFor(made.statement->parameters);
  }
  if (status.has_value()) {
    FormatSettings settings = settings_.format();
    settings.now_micros = txn_.start_micros();
    settings.reg_names = catalog_ == nullptr ? nullptr : catalog_->functions.get();
    auto values = DecodeParameters(*made.statement, formats, parameters, settings);
    if (values.has_value()) {
      made.parameters = *std::move(values);
    } else {
      status = values.error();
    }
  }
  if (!status.has_value()) {
    co_await txn_.Fail();
    co_return Interrupted(status.error());
  }
  made.name = portal;
  made.savepoints = txn_.savepoints();
  portals_.insert_or_assign(std::move(portal), std::move(made));
  co_return SqlStatus();
}

Task<SqlResult<PortalDescription>> SessionImpl::DescribePortal(std::string portal) {
  GiveTag();
  const auto it = portals_.find(portal);
  if (it == portals_.end()) {
    co_await txn_.Fail();
    co_return UnknownPortal(portal);
  }
  PortalDescription description;
  description.columns = it->second.columns();
  description.returns_rows = it->second.returns_rows();
  co_return description;
}

// --- Running portals, and the commit at Sync ---

void SessionImpl::GiveTag() {
  deadline_.Stop();
  replay_.reset();
  if (pending_sink_ == nullptr) return;
  std::exchange(pending_sink_, nullptr)->OnComplete(pending_tag_);
}

void SessionImpl::Flush() {
  GiveTag();
}

// Runs a statement of Execute, again while nobody has seen a result of its transaction.
Task<SqlResult<ExecuteOutcome>> SessionImpl::RunWithRetries(StatementCall run) {
  ResultBuffer* out = run.out;
  txn_.MarkRestart();
  for (int attempt = 0;; ++attempt) {
    const bool first = txn_.data_statements() == 0;
    Outcome outcome = co_await RunStatement(run);
    if (outcome.has_value()) co_return outcome;
    if (!first || !MayRestart(*out, attempt)) {
      if (!txn_.CanRestart() || out->sent() || !co_await RunAgain()) co_return outcome;
      out->Discard();
      continue;
    }
    if (!co_await Backoff(attempt)) co_return interrupt_->Check().error();
    co_await TakeBack(out);
  }
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::Execute(std::string portal, int64_t max_rows,
                                                     ResultSink* sink) {
  GiveTag();
  interrupt_->Arm();
  const auto it = portals_.find(portal);
  if (it == portals_.end()) {
    co_await txn_.Fail();
    co_return UnknownPortal(portal);
  }
  ResultBuffer out(sink, /*simple=*/false);
  StatementCall run;
  run.statement = it->second.statement;
  run.parameters = it->second.parameters;
  run.out = &out;
  run.portal = &it->second;
  // SQL cannot name the unnamed portal.
  const auto running = portal.empty() ? nullptr : it->second.Activate();
  run.max_rows = max_rows;
  run.simple = false;
  run.only_queries_follow = sink->IsBeforeSync();
  const bool first = txn_.statements() == 0;
  const PreparedPtr statement = run.statement;
  const int64_t began = clock_time();
  BeginMessage(run.statement->source);
  const ActiveStatement active(interrupt_.get(), services_->memory, statement->source);
  StartStatementTime();
  if (!txn_.is_explicit() || !script_.has_lines()) sequences_.Settle();
  Outcome outcome = co_await RunWithRetries(run);
  SpendPortal(portal, outcome);
  const bool is_whole = first && max_rows == 0 && txn_.state() == Transaction::State::kImplicit;
  if (outcome.has_value() && is_whole && statement->returns_rows && sink->IsBeforeSync()) {
    outcome = co_await CommitBeforeRows(std::move(run));
  }
  if (statement->source != nullptr) LogIfSlow(*statement->source, began);
  const bool commits = outcome.has_value() && txn_.state() == Transaction::State::kImplicit;
  const auto tag = commits ? out.TakeLastTag() : std::nullopt;
  if (tag.has_value() && out.unused()) {
    pending_tag_ = *tag;
    pending_sink_ = sink;
    // What may be run again has not ended yet, nor has its time.
    const auto ran = portals_.find(portal);
    const bool repeatable = first && !locks_.called() && ran != portals_.end();
    if (repeatable) replay_ = StatementCall{statement, ran->second.parameters};
    if (!repeatable) deadline_.Stop();
    co_return outcome;
  }
  deadline_.Stop();
  const bool open = co_await out.Flush();
  if (!outcome.has_value()) {
    co_await txn_.Fail();
    co_return outcome;
  }
  if (!open) co_return ClientGone();
  if (tag.has_value()) {
    pending_tag_ = *tag;
    pending_sink_ = sink;
  }
  co_return outcome;
}

// For a statement that is all of its transaction and has run: while its rows are held back, it can
// be run again if the commit fails.
Task<SqlResult<ExecuteOutcome>> SessionImpl::CommitBeforeRows(StatementCall run) {
  ResultBuffer* const out = run.out;
  run.portal = nullptr;  // it ends with the transaction
  for (int attempt = 0; !out->sent() && !locks_.called(); ++attempt) {
    notices_ = out;
    const SqlStatus status = co_await CommitTransaction();
    if (status.has_value()) break;
    const bool again = status.error().sqlstate == sqlstate::kSerializationFailure &&
                       attempt < kTxnRetriesMax && !out->sent();
    if (!again || !co_await Backoff(attempt)) {
      out->TakeLastTag();
      co_return Interrupted(status.error());
    }
    co_await TakeBack(out);
    CountRestart(run.statement.get());
    CO_RETURN_IF_ERROR(co_await RunWithRetries(run));
  }
  co_return ExecuteOutcome::kComplete;
}

// What a portal that has been run is good for, unless its transaction has ended with it.
void SessionImpl::SpendPortal(const std::string& name, const Outcome& outcome) {
  const auto it = portals_.find(name);
  if (it == portals_.end()) return;
  const bool done = outcome.has_value() && *outcome == ExecuteOutcome::kComplete;
  it->second.spent = !outcome.has_value() || (done && !it->second.returns_rows());
}

Task<SqlStatus> SessionImpl::Sync() {
  const ActiveStatement active(interrupt_.get(), services_->memory,
                               replay_.has_value() ? replay_->statement->source : nullptr);
  SqlStatus status = co_await EndSequence();
  // An internal error may have ended EndSequence halfway.
  const bool is_open = txn_.state() != Transaction::State::kIdle && !txn_.is_explicit();
  if (!status.has_value() && is_open) {
    pending_sink_ = nullptr;
    co_await txn_.Rollback();
  }
  co_await EndMessage();
  co_return status;
}

Task<SqlStatus> SessionImpl::EndSequence() {
  if (txn_.is_explicit()) {
    GiveTag();
    co_return SqlStatus();
  }
  if (txn_.failed()) {
    GiveTag();
    co_await txn_.Rollback();
    co_return SqlStatus();
  }
  if (txn_.state() == Transaction::State::kIdle) {
    GiveTag();
    co_return SqlStatus();
  }
  for (int attempt = 0;; ++attempt) {
    // For the notices of deferred triggers: the statement's own buffer is gone.
    std::optional<ResultBuffer> notices;
    const bool told = pending_sink_ != nullptr && txn_.deferred().has_triggers();
    notices_ = told ? &notices.emplace(pending_sink_, /*simple=*/false) : nullptr;
    if (told) co_await notices->PassThrough();
    SqlStatus status = co_await CommitTransaction();
    if (status.has_value()) {
      GiveTag();
      co_return status;
    }
    const bool again = status.error().sqlstate == sqlstate::kSerializationFailure &&
                       replay_.has_value() && attempt < kTxnRetriesMax;
    if (again && co_await Backoff(attempt) && co_await ReplayPending(&status)) continue;
    pending_sink_ = nullptr;
    replay_.reset();
    co_return Interrupted(status.error());
  }
}

// Runs the statement again whose commit has failed. Returns false if the client has to be told of
// *failure, which becomes the statement's own error if it has one.
Task<bool> SessionImpl::ReplayPending(SqlStatus* failure) {
  ResultBuffer out(pending_sink_, /*simple=*/false);
  co_await TakeBack(&out);
  CountRestart(replay_->statement.get());
  StatementCall run = *replay_;
  run.out = &out;
  run.simple = false;
  const Outcome outcome = co_await RunWithRetries(std::move(run));
  const auto tag = out.TakeLastTag();
  if (outcome.has_value() && tag.has_value() && out.unused()) {
    pending_tag_ = *tag;
    // This time it may have taken a lock, which a further run would take again.
    if (locks_.called()) replay_.reset();
    co_return true;
  }
  co_await txn_.Rollback();
  if (!outcome.has_value()) *failure = outcome.error();
  co_return false;
}

}  // namespace steno::sql
