// SessionImpl: Session over the catalog, the planner, exec and kv.
//
//   Query(text)   Parse/Bind/Execute/Sync
//        └──────┬──────┘
//          RunStatement ── by kind ──► run_query, run_transaction, run_set, run_prepare, ...
//               │                      (one file a family; each gives rows and a tag to a
//               ▼                      ResultBuffer)
//          Transaction, Settings, prepared statements, portals
//
// Running again: a KV failure that a fresh transaction may avoid is not shown to the client as long
// as it has seen nothing of the transaction: implicit transactions are run again from their first
// statement, explicit ones while their first data statement runs. The results wait in a
// ResultBuffer until then. Later statements of an explicit transaction, and its COMMIT, have all
// that came before repeated, as long as it gives the same answers (run_again.cc). The last
// statement's tag always waits until the implicit transaction has committed: under the extended
// protocol until Sync. Rows go out when Execute ends, which commits first if Sync is next.
//
// Thread-compatible, but for Cancel.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/memory_pool.h"
#include "base/rng.h"
#include "sql/activity/activity.h"
#include "sql/parser/parser.h"
#include "sql/results/result_buffer.h"
#include "sql/services/advisory_locks.h"
#include "sql/services/sequences.h"
#include "sql/services/statement_stats.h"
#include "sql/services/statistics.h"
#include "sql/session/execution.h"
#include "sql/session/for_values.h"
#include "sql/session/session.h"
#include "sql/session/session_calls.h"
#include "sql/session/session_types.h"
#include "sql/session/transaction.h"
#include "sql/session/transaction_script.h"
#include "sql/types/datetime/epoch.h"

namespace steno::sql {

class CopyRowReader;
class QuickPoint;         // sql/exec/quick_point.h
class FunctionVariables;  // function_variables.h
class RoutineRunner;      // routine_runner.h
class RowTriggers;
class RowWriter;
class SessionTables;  // session_tables.h
struct IndexBuild;    // schema/online_index.h

// A statement that was parsed, under a name or not. `plan` is kept from one execution to the next.
struct PreparedStatement {
  // The whole text that it came with, and when. All statements of a Query() share it: a copy for
  // each would take memory by the square of their number.
  std::shared_ptr<const std::string> source;
  int64_t made_micros = 0;
  bool from_sql = false;
  ParsedStatement parsed;  // no statement: an empty text
  // Of a text that the node knows but for its literals (known_statements.h): the tree that all who
  // send it share, what it is known by, and the literals.
  std::shared_ptr<const ParsedStatement> shared;
  std::string known_by;
  std::vector<Datum> literals;
  std::vector<TypeId> declared;
  // A statement in a function has that one's variables as its parameters.
  FunctionVariables* variables = nullptr;
  bool takes_parameters = true;  // false: from Query(), which has no place for their values
  PlanPtr plan;
  std::shared_ptr<const QuickPoint> quick;  // what the plan comes to; null: no such thing
  uint64_t plan_epoch = 0;
  DescriptorId planned_for = kNoRole;  // the role whose privileges the plan has checked
  kv::Timestamp planned_as_of;         // Transaction::as_of
  uint64_t stats_epoch = 0;            // of the statistics that the plan rests on
  ForValues for_values;
  uint64_t temporary_version = 0;  // of the session's temporary relations
  // As the client was told; a later plan must agree.
  bool described = false;
  std::vector<Type> parameters;
  std::vector<ResultColumn> columns;
  bool returns_rows = false;
  StatementCountsPtr counts;  // null: it has not run yet
  // Charge for `parsed`, where nobody else keeps it.
  MemoryShare memory;

  // Returns `literals` as values of the plan's parameters.
  SqlResult<std::vector<Datum>> ReadLiterals(const FormatSettings& settings) const;
  const ast::Statement* statement() const {
    return shared != nullptr ? shared->statement.get() : parsed.statement.get();
  }
};
using PreparedPtr = std::shared_ptr<PreparedStatement>;

// The value of a parameter of Bind. 22021, 22P02, 22P03 and so on.
SqlResult<Datum> DecodeParameter(Type type, WireFormat format, std::string_view bytes,
                                 const FormatSettings& settings);

// Parses `sql`; `memory` keeps what its trees take. 53200 where the node has none for them.
SqlResult<std::vector<ParsedStatement>> ParseWithin(MemoryShare* memory, std::string_view sql);
// The same for what a client has sent, which may be no text at all: 22021.
SqlResult<std::vector<ParsedStatement>> ParseSent(MemoryShare* memory, std::string_view sql);

// A statement with its parameters, to be executed as a whole or in pieces; also a cursor.
struct Portal {
  std::string name;
  PreparedPtr statement;
  std::vector<Datum> parameters;
  std::unique_ptr<Execution> execution;  // null: has not begun, or has ended
  bool ended = false;
  bool spent = false;     // failed, or done with nothing to give: cannot be run again
  int64_t rows = 0;       // given so far
  size_t savepoints = 0;  // open when it was made: those rolled back to take it with them
  bool is_cursor = false;
  // WITH HOLD: it outlives the transaction that commits it, and then needs none.
  bool hold = false;
  bool held = false;
  bool holding = false;  // held, if the commit that is under way succeeds
  PlanPtr plan;          // once it has begun
  Batch current;         // of a cursor: the row that it is on; empty: none
  // SCROLL: the rows that were read so far, and where the cursor is among them (run_scroll.cc).
  struct Scroll {
    std::vector<Row> rows;
    int64_t at = 0;
    bool complete = false;
  };
  std::optional<Scroll> scroll;
  // What an EXECUTE or a FETCH gives, by what its name meant at Bind.
  std::optional<std::vector<ResultColumn>> named_columns;
  // Set while it runs. A function that it calls must then neither close it nor fetch from it.
  std::weak_ptr<bool> activation;

  // The portal is active as long as the result exists, which may outlive it.
  [[nodiscard]] std::shared_ptr<bool> Activate() {
    auto token = std::make_shared<bool>();
    activation = token;
    return token;
  }
  bool active() const { return !activation.expired(); }
  const std::vector<ResultColumn>& columns() const {
    return named_columns.has_value() ? *named_columns : statement->columns;
  }
  bool returns_rows() const {
    return named_columns.has_value() ? !named_columns->empty() : statement->returns_rows;
  }
};

// The session as others see it, before its first statement.
BackendInfo DescribeSession(const SessionOptions& options, const DatabaseDescriptor& database,
                            int64_t now);

// 34000, or 22021 for a name that is no text.
SqlError UnknownPortal(std::string_view name);

class SessionImpl final : public Session, public FunctionHost {
 public:
  SessionImpl(const SessionServices* services, SessionOptions options, DatabaseDescriptor database,
              Settings::Role login, Rng rng);
  ~SessionImpl() override;

  // --- Session ---
  Task<SqlStatus> Query(std::string sql, ResultSink* sink) override;
  Task<SqlStatus> Parse(std::string name, std::string sql,
                        std::vector<uint32_t> parameter_types) override;
  Task<SqlResult<StatementDescription>> DescribeStatement(std::string name) override;
  Task<SqlStatus> Bind(std::string portal, std::string statement, std::vector<WireFormat> formats,
                       std::vector<RawParameter> parameters) override;
  Task<SqlResult<PortalDescription>> DescribePortal(std::string portal) override;
  Task<SqlResult<ExecuteOutcome>> Execute(std::string portal, int64_t max_rows,
                                          ResultSink* sink) override;
  bool TryExecute(const QuickCall& call, QuickAnswer* answer) override;
  bool TryQuery(std::string_view sql, QuickAnswer* answer) override;
  bool LacksRow() const override { return quick_.lacking != nullptr; }
  Task<bool> FetchRow() override;
  void CloseStatement(const std::string& name) override;
  void ClosePortal(const std::string& portal) override;
  void Flush() override;
  Task<SqlStatus> Sync() override;
  void FailTransaction() override;
  TransactionStatus status() const override;
  int64_t idle_timeout_ms() const override;
  std::vector<std::pair<std::string, std::string>> TakeChangedSettings() override;
  std::vector<Notification> TakeNotifications() override {
    return coordination_.TakeNotifications();
  }
  const FormatSettings& format_settings() const override { return format_; }
  void Cancel() override { interrupt_->Cancel(); }
  Task<void> Close() override;

  // What ALTER DATABASE and ALTER ROLE have set for it. Before ApplyStartup.
  void ApplyInitial(const std::map<std::string, std::string>& values);
  // Startup settings and `options`.
  SqlStatus ApplyStartup(const std::map<std::string, std::string>& settings);
  const Settings& settings() const { return settings_; }
  // For a session of the node's own: see index_builds.h.
  Task<SqlStatus> ContinueIndexBuild(IndexBuild build);

  // --- FunctionHost ---
  std::string database() const override { return database_.name; }
  uint32_t database_id() const override { return database_.id; }
  std::string current_user() const override { return settings_.user_name(); }
  std::string session_user() const override { return settings_.session_user_name(); }
  std::vector<std::string> search_path() const override;
  int32_t process_id() const override { return options_.process_id; }
  int64_t transaction_time() const override { return txn_.start_micros(); }
  int64_t statement_time() const override { return statement_micros_; }
  int64_t clock_time() const override;
  int64_t server_start_time() const override;
  std::optional<std::string> setting(std::string_view name) const override;
  SqlStatus SetSetting(std::string_view name, std::string_view value, bool local) override;
  uint64_t Random64() override { return rng_.Next(); }
  uint64_t HybridTime() override { return services_->db->Now().raw(); }
  const ServerView& server() const override { return server_; }
  SqlResult<bool> SignalBackend(int32_t process_id, bool terminates) override;
  void ResetStatements(uint32_t user, uint32_t database, int64_t query) override;
  Client client() const override;
  int trigger_depth() const override;
  void Warn(SqlError warning) override;
  SqlStatus CheckCancel() override { return interrupt_->Check(); }
  int64_t NextRowId() override { return row_ids_.available() > 0 ? row_ids_.Next() : 0; }
  std::vector<Setting> AllSettings() const override { return settings_.All(); }
  std::vector<PreparedInfo> PreparedStatements() const override;
  std::vector<CursorInfo> Cursors() const override;

 private:
  friend class RoutineCall;
  friend class RoutineRunner;
  // What one statement runs with.
  struct StatementCall {
    PreparedPtr statement;
    std::vector<Datum> parameters;
    ResultBuffer* out = nullptr;
    Portal* portal = nullptr;  // under Execute
    int64_t max_rows = 0;
    bool alone = true;  // the only statement of its Query
    bool simple = true;
    bool only_queries_follow = false;  // in its implicit transaction
    bool may_commit = false;  // DO or CALL: no transaction block or other statement is around it
  };
  using Outcome = SqlResult<ExecuteOutcome>;

  // --- quick_answer.cc ---
  // Whether the session may answer at once now, if the statement can be.
  bool MayAnswerAtOnce();
  // The statement that the messages are about, if it can be.
  PreparedPtr FindQuick(const QuickCall& call);
  // Into quick_.parameters. False: there is something wrong with them, or special.
  bool TakeParameters(const PreparedStatement& statement, const QuickCall& call);
  bool AnswerQuick(const PreparedPtr& statement, QuickAnswer* answer);
  std::optional<bool> ReadAlone(const PreparedPtr& statement);
  void BeginQuick();
  // Starts statement_timeout, and repeats what has interrupted the statement's FetchRow.
  void StartStatementTime();
  // kv::Txn::TryGet of quick_.key.
  std::optional<bool> ReadInBlock(const PreparedStatement& statement);

  // --- look_around.cc ---
  // Fills server_ with what a plan's server_topics are about.
  Task<void> LookAround(ServerTopics topics);
  // Finds ServerView::settled_before, and lets the statement see what has committed before it.
  Task<SqlStatus> FindSettledTransactions();
  // 42501 where the user may not end what the session runs, or the session.
  SqlStatus CheckMaySignal(const BackendInfo& target, bool terminates) const;
  // SchemaContext::count_sessions.
  Task<SqlResult<int64_t>> CountSessionsIn(DescriptorId database, bool end);

  // --- session_activity.cc ---
  // The advisory lock that locks_ waits for, or none.
  void ShowWantedLock(bool waits);
  void BeginMessage(std::shared_ptr<const std::string> text);
  // The client is told that the server is ready next.
  Task<void> EndMessage();
  // The statement has ended, well or not: for pg_stat_statements.
  void CountRun(PreparedStatement* statement, bool well);
  // It will be run again, or its transaction is to be.
  void CountRestart(PreparedStatement* statement);
  StatementCounts* CountsOf(PreparedStatement* statement);
  // Logs what took as long as log_min_duration_statement says.
  void LogIfSlow(const std::string& text, int64_t began);
  // What Warn() was told, before the result.
  void GiveWarnings(ResultBuffer* out);

  // --- session_impl.cc ---
  Task<SqlStatus> RunMessage(std::shared_ptr<const std::string> source, ResultSink* sink);
  Task<SqlStatus> EndSequence();
  Task<bool> ReplayPending(SqlStatus* failure);
  Task<Outcome> CommitBeforeRows(StatementCall run);
  Task<SqlStatus> RunString(std::vector<PreparedPtr> statements, ResultBuffer* out);
  Task<Outcome> RunWithRetries(StatementCall run);
  // Runs a statement inside the transaction; on failure the transaction is left as it is.
  Task<Outcome> RunStatement(StatementCall run);
  Task<Outcome> Dispatch(const StatementCall* run);
  Task<bool> Backoff(int attempt);
  // Takes format_ from the settings.
  void TakeFormat();
  // What a statement asks from time to time: 57014 if it is to end, 53200 if there is no memory for
  // what its transaction has written.
  SqlStatus CheckGoOn();
  bool MayRestart(const ResultBuffer& out, int attempt) const;
  SqlError Interrupted(SqlError error) const;
  Task<void> TakeBack(ResultBuffer* out);
  void GiveTag();
  void SpendPortal(const std::string& name, const Outcome& outcome);
  void LetPortalsGo(Transaction::Ends ends);
  Task<SqlStatus> CommitTransaction();
  // What comes before each commit: cursors WITH HOLD, and foreign keys that are DEFERRED.
  Task<SqlStatus> PrepareCommit();
  Task<SqlStatus> CheckDeferred(std::vector<ReferenceCheck> checks);
  // Waits, until the statement is cancelled at most.
  Task<SqlStatus> Pause(int64_t micros);
  // The same, but no longer than until `woken` is set.
  Task<SqlStatus> PauseUntil(Promise<bool> woken, int64_t micros);
  // For pg_sleep().
  Task<SqlStatus> PauseAsleep(int64_t micros);

  // --- run_again.cc ---
  void NoteAnswer(const StatementCall& run);
  Task<bool> RepeatLines(bool* fails, std::optional<SqlError>* violation);
  // After a failure for which CanRestart holds: whether all that the explicit transaction has done
  // is done again in a fresh one, with the same answers. `*violation`: the constraint that others
  // have made it violate meanwhile.
  Task<bool> RunAgain(std::optional<SqlError>* violation = nullptr);
  // COMMIT of a block, of which nothing is left where it fails.
  Task<SqlStatus> CommitBlock();

  // --- identity.cc ---
  // Settings::FindRole.
  SqlResult<Settings::Role> FindRole(std::string_view setting, const std::string& name);
  // For FindRole: as the transaction sees them. Without, as in set_config(), which cannot wait, it
  // takes those that the node knows, and ProveIdentity follows the statement.
  Task<SqlStatus> LoadRoles();
  // Whether the session may still be who it has become. 22023, 42501.
  Task<SqlStatus> ProveIdentity();
  // As this node knows them.
  RolesPtr KnownRoles() const;
  // 42501 unless the user is a superuser, or has the role.
  Task<SqlStatus> CheckSuperuser(std::string message, DescriptorId or_role = 0);
  Task<SqlStatus> CheckMayUse(CatalogView::Loaded sequence, std::string_view change, kv::Txn* txn);

  // --- plan_statement.cc ---
  CatalogScope Scope() const;
  // SELECT, INSERT, UPDATE, DELETE.
  static bool IsPlanned(const ast::Statement& statement);
  static std::vector<ResultColumn> ColumnsOf(const PlannedStatement& plan);
  // Whether its plan may be used again.
  bool HasPlan(const PreparedStatement& statement);
  // Plans a statement for which IsPlanned holds, or the query of a DECLARE.
  // `tells`: somebody is told what its rows are before they are read: no old schema may say so.
  Task<SqlStatus> EnsurePlan(PreparedStatement* statement, bool tells = false);
  // For `values` of its parameters, if there are any. Sets `misses_values` where these would help.
  Task<SqlResult<PlanPtr>> MakePlan(const PreparedStatement* statement, bool tells,
                                    const std::vector<Datum>* values = nullptr,
                                    bool* misses_values = nullptr);
  // Calls `bind` until it finds in the view all that it asks for. It fails by what the transaction
  // reads, not by what was cached. Where `is_told` says so it succeeds by that alone, too.
  Task<SqlStatus> BindLoop(std::function<SqlStatus(CatalogView*)> bind,
                           std::function<bool()> is_told = nullptr);
  Task<SqlResult<bool>> AreCurrent(std::vector<Dependency> dependencies);
  SqlStatus Describe(PreparedStatement* statement);
  // EXPLAIN takes the parameters of the statement that it explains.
  Task<SqlStatus> DescribeExplain(PreparedStatement* statement);
  // What EXECUTE or FETCH would give now. 26000, 34000 where there is nothing of that name.
  SqlResult<std::vector<ResultColumn>> NamedColumns(const ast::Statement& statement) const;
  // 0A000 if that is not what the client was told.
  static SqlStatus CheckDescribed(const StatementCall& run,
                                  const std::vector<ResultColumn>& columns);
  // A setting's name in its own case.
  static std::string CanonicalName(const std::string& name);
  // The complete catalog, as functions ask it. Statements within one share it, until something
  // changes it.
  Task<SqlResult<std::shared_ptr<const LoadedCatalog>>> LoadCatalog();
  // The same, and names are read and printed by it.
  Task<SqlResult<std::shared_ptr<const LoadedCatalog>>> UseCatalog();
  void ForgetLoadedCatalog() { shared_catalog_ = {}; }
  Task<SqlStatus> LoadNamesFor(std::vector<Type> types);
  // `plan`: the one that has these dependencies; null: any of the tables may be written.
  void AddGuards(const std::vector<Dependency>& dependencies,
                 const PlannedStatement* plan = nullptr);
  // SessionSequences::Find.
  Task<SqlResult<KnownSequence>> FindSequence(DescriptorId id, std::string_view change);
  // Whether the guards of a plan that has failed fail, too; how, the KV transaction says.
  Task<bool> IsOutdated(const PlannedStatement* plan);

  // --- run_query.cc ---
  Task<Outcome> RunQuery(const StatementCall* run);
  // What is left of a portal that has begun.
  Task<Outcome> GoOn(const StatementCall* run);
  // All that operators need of the session, but for the context of expressions.
  void PrepareWriting(ExecContext* context);
  // Sets ExecContext::can_rerun_at_commit or may_forward_update for a small change that is a whole
  // transaction.
  void AllowEarlyCommit(const StatementCall& run, Execution* execution);
  // `actuals`: gets what the operators do; null: nobody asks.
  Task<SqlResult<std::unique_ptr<Execution>>> Begin(PlanPtr plan, std::vector<Datum> parameters,
                                                    PlanActuals* actuals = nullptr);
  Task<Outcome> Drain(Execution* execution, const StatementCall* run);
  // The statement's plan, or one for the values of its parameters.
  Task<SqlResult<PlanPtr>> PlanToRun(const StatementCall* run);
  SqlStatus CheckReadOnly(const PlannedStatement& plan) const;

  // --- run_known.cc ---
  // The statement of a Query that the node knows; null: it is to be parsed.
  PreparedPtr FindKnown(std::shared_ptr<const std::string> source);
  Task<Outcome> RunKnown(const StatementCall* run);
  Task<Outcome> RunAsWritten(StatementCall* call);
  // Gives the statement its plan, and the call the values of the literals.
  Task<SqlStatus> BindLiterals(StatementCall* call);
  void KeepKnown(const PreparedStatement& statement);
  // What plans depend on beside the text.
  const std::string& KnownScope();

  // --- run_replication.cc ---
  std::shared_ptr<ReplicationSession> NewReplicationSession();
  Task<SqlStatus> RunReplicationCommand(std::string text, ResultSink* sink);

  // --- run_transaction.cc ---
  Task<Outcome> RunTransaction(const StatementCall* run);
  Task<Outcome> RunBegin(const StatementCall* run);
  Task<Outcome> RunEnd(const StatementCall* run, bool commit);
  // What BEGIN and SET TRANSACTION have decided.
  std::vector<std::pair<std::string_view, std::string>> TransactionModes() const;
  SqlStatus Chain(const std::vector<std::pair<std::string_view, std::string>>& modes);
  Task<Outcome> RunSavepoint(const StatementCall* run);
  Task<SqlStatus> ApplyModes(const ast::TransactionModes& modes);

  // --- run_set.cc ---
  Task<Outcome> RunSet(const StatementCall* run);
  Task<Outcome> RunAlterSystem(const StatementCall* run);
  Task<Outcome> RunSetConstraints(const StatementCall* run);
  Task<Outcome> RunShow(const StatementCall* run);
  Task<Outcome> RunDiscard(const StatementCall* run);
  // 25001 for what cannot change any more once the transaction has run a query.
  SqlStatus CheckTransactionSetting(std::string_view name, std::string_view value) const;
  SqlStatus SetVariable(const ast::SetStatement& set);
  // The value that it gives, as one text.
  SqlResult<std::string> TextOfSetting(const ast::SetStatement& set) const;
  // run_alter_setting.cc: `change` is a SET or RESET.
  SqlStatus ChangeInitial(const ast::Statement& change, std::map<std::string, std::string>* values);
  Task<Outcome> RunAlterSetting(const StatementCall* run);
  Task<SqlStatus> SetModes(const ast::SetStatement& set, const StatementCall* run);

  // --- run_prepare.cc ---
  Task<Outcome> RunPrepare(const StatementCall* run);
  Task<Outcome> RunExecute(const StatementCall* run);
  Outcome RunDeallocate(const StatementCall* run);
  // Stores it under its name. 53200 if the session has many, and the node no memory for more.
  SqlStatus KeepStatement(const std::string& name, PreparedPtr statement);
  SqlResult<PreparedPtr> FindStatement(const std::string& name) const;
  // The values that EXECUTE gives to the parameters of the statement.
  Task<SqlResult<std::vector<Datum>>> ArgumentsOf(const ast::ExecuteStatement* execute,
                                                  PreparedPtr statement);

  // --- run_cursor.cc ---
  SqlStatus CheckDeclare(const ast::DeclareCursorStatement& declare, const PlannedStatement& plan,
                         bool alone) const;
  Task<Outcome> RunDeclare(const StatementCall* run);
  Task<Outcome> RunFetch(const StatementCall* run);
  Task<SqlResult<int64_t>> FetchRows(const ast::FetchStatement* fetch, Portal* cursor,
                                     ResultBuffer* out);
  Outcome RunCloseCursor(const StatementCall* run);
  // run_scroll.cc
  struct Passed {
    int64_t first = 0;
    int64_t count = 0;
    int64_t step = 1;
  };
  Task<SqlStatus> ReadScrolled(Portal* cursor, int64_t count);
  Task<SqlResult<Passed>> MoveScrolled(const ast::FetchStatement* fetch, Portal* cursor);
  Task<SqlResult<int64_t>> FetchScrolled(const ast::FetchStatement* fetch, Portal* cursor,
                                         ResultBuffer* out);
  static SqlStatus CheckRunnable(const Portal& portal);
  // Before a change: reads to the end what else is open, so that it gives what was there when it
  // was opened, and not what the transaction has written since.
  Task<SqlStatus> FinishOpenPortals(const Portal* running);
  // Before COMMIT: makes the cursors WITH HOLD independent of the transaction.
  // Reads cursors WITH HOLD to their end, for when the transaction has committed.
  Task<SqlStatus> HoldCursors();
  // Keeps newly held cursors if the commit succeeded, drops them if it failed.
  void SettleHeld(bool committed);

  // --- run_explain.cc, run_copy.cc, run_upkeep.cc, run_schema.cc ---
  Task<Outcome> RunExplain(const StatementCall* run);
  Task<SqlStatus> RunToMeasure(PlanPtr plan, const StatementCall* run, PlanActuals* actuals);
  Task<Outcome> RunCopy(const StatementCall* run);
  Task<SqlResult<int64_t>> CopyFrom(const StatementCall* run, const ast::CopyStatement* copy);
  Task<SqlResult<bool>> ReadCopyData(ResultBuffer* out, CopyRowReader* reader);
  Task<SqlStatus> WriteCopyRows(CopyRowReader* reader, RowWriter* writer, RowTriggers* triggers,
                                ExecContext* context);
  Task<SqlResult<int64_t>> CopyTo(const StatementCall* run, const ast::CopyStatement* copy);
  // `*relation`: gets the table's id where it is one that is copied.
  Task<SqlResult<PlanPtr>> PlanCopyTo(const ast::CopyStatement* copy, DescriptorId* relation);
  Task<Outcome> RunVacuum(const StatementCall* run);
  // run_lock.cc
  Task<Outcome> RunLock(const StatementCall* run);
  Task<SqlResult<std::vector<TablePtr>>> TablesOf(const ast::VacuumStatement* vacuum);
  void PrepareSchemaChange(const StatementCall* run, SchemaContext* context);
  Task<Outcome> RunSchema(const StatementCall* run);
  int64_t EstimateRows(DescriptorId table) const;
  // run_table_as.cc: SELECT or EXECUTE as the source of a table's rows.
  struct Source {
    PlanPtr plan;
    std::vector<Datum> parameters;
  };
  Task<SqlResult<Source>> PlanSource(const StatementCall* run, const ast::Statement* statement);
  Task<SqlResult<std::vector<ViewDescriptor::Column>>> DescribeSource(
      const StatementCall* run, const ast::Statement* statement);
  Task<SqlResult<int64_t>> InsertSource(const StatementCall* run, const ast::Statement* statement,
                                        DescriptorId table);
  // run_ranges.cc
  static std::vector<ResultColumn> RangeColumns();
  Task<SqlResult<kv::Key>> SplitKey(const ast::ExprList* point, const IndexDescriptor* of,
                                    TablePtr table);
  Task<Outcome> RunSplitAt(const StatementCall* run);
  Task<SqlResult<kv::Span>> SpanToShow(const ast::ShowRangesStatement* show);
  Task<Outcome> RunShowRanges(const StatementCall* run);
  // run_do.cc
  Task<Outcome> RunDo(const StatementCall* run);
  Task<Outcome> RunCall(const StatementCall* run);
  Task<SqlResult<std::vector<Datum>>> ArgumentsOfCall(const StatementCall* run,
                                                      const PlannedStatement* plan,
                                                      const Expr* call);
  // COMMIT or ROLLBACK in PL/pgSQL: begins the next transaction, also if it fails.
  Task<SqlStatus> EndInProcedure(bool commit, bool chain);
  // What needs no I/O, and what is refused.
  Task<Outcome> RunOther(const StatementCall* run);
  // LISTEN, UNLISTEN and NOTIFY.
  Task<Outcome> RunNotify(const StatementCall* run);

  void Notice(ResultBuffer* out, std::string_view severity, const SqlError& notice);
  // Gives rows of texts, for SHOW, EXPLAIN and the like.
  Task<SqlStatus> GiveTexts(const StatementCall* run, std::vector<std::vector<std::string>> rows);

  const SessionServices* const services_;
  const SessionOptions options_;
  const DatabaseDescriptor database_;
  Rng rng_;
  const std::shared_ptr<Interrupt> interrupt_;
  // statement_timeout, from the statement's start; running it again does not begin it anew.
  Deadline deadline_;
  Settings settings_;
  SessionTypes types_;
  TemporaryStore temporary_;
  Transaction txn_;
  SessionRowIds row_ids_;
  SessionSequences sequences_;
  Deadline lock_deadline_;
  SessionLocks locks_;
  SessionCoordination coordination_;
  SessionCalls calls_;
  std::vector<SqlError> warnings_;
  size_t warnings_left_out_ = 0;
  RolesPtr roles_;                                       // for the SET that runs
  bool is_proven_ = true;                                // who the session is
  std::optional<std::vector<std::string>> acting_path_;  // a function's own search_path
  ResultBuffer* notices_ = nullptr;                      // of the statement that runs
  const std::unique_ptr<RoutineRunner> routines_;
  const std::shared_ptr<Activity> activity_;
  const std::unique_ptr<SessionTables> tables_;
  ServerView server_;

  std::map<std::string, PreparedPtr, std::less<>> statements_;
  // What TryExecute and TryQuery work with; kept for its memory.
  struct Quick {
    std::vector<Datum> parameters;
    kv::Key key;
    std::string value;
    PreparedPtr statement;
    PreparedPtr lacking;  // its row is to be had from another node
    // Whether that had one, in `value`: from FetchRow, and for the call that follows it.
    std::optional<bool> fetched;
    std::optional<bool> found;
    // What they are the answer to.
    kv::Key fetched_key;
    std::shared_ptr<const QuickPoint> fetched_by;
    int64_t asked_micros = 0;  // when that node was asked
    Interrupt::Reason interrupted = Interrupt::Reason::kNone;
  };
  Quick quick_;
  std::optional<PreparedPtr> found_known_;  // by TryQuery, for the Query that follows
  std::string known_scope_;                 // as of known_scope_epoch_ of the settings
  uint64_t known_scope_epoch_ = 0;
  std::map<std::string, Portal> portals_;
  FormatSettings format_;
  uint64_t format_epoch_ = 0;                     // of the settings that it has
  std::shared_ptr<const LoadedCatalog> catalog_;  // that format_ prints names with
  struct SharedCatalog {
    std::shared_ptr<const LoadedCatalog> loaded;  // null: there is none
    std::vector<std::string> search_path;         // that its functions have
    int64_t read_micros = 0;
  };
  SharedCatalog shared_catalog_;  // of the statement that runs
  int64_t statement_micros_ = 0;
  int64_t statement_rows_ = 0;  // that it has given or changed
  AnswerSum answer_;            // in an explicit transaction
  TransactionScript script_;
  bool runs_again_ = false;  // the lines of the script
  // What the message's last plan was, and what it has waited for; only where slow ones are logged.
  PlanPtr logged_plan_;
  kv::TxnCosts logged_costs_;

  // Extended protocol: the tag that waits for Sync, the sink that gets it, and the portal that can
  // be run again for it.
  std::string pending_tag_;
  ResultSink* pending_sink_ = nullptr;
  std::optional<StatementCall> replay_;
};

}  // namespace steno::sql
