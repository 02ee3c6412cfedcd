// SessionImpl: maps the protocol's messages to the parts of a session.
//
//   SessionImpl            messages; prepared statements and portals by name
//     PointReadPath        the fast path for a row by its key
//     TxnDriver            the retry loop ──► retry/
//       StatementRunner    one statement ──► statement table ──► utility/
//         run/             queries and commits
//           plans/         catalog, planner, portals
//             state/       settings, identity, transaction
//
// The results of an implicit transaction wait in a ResultBuffer, so that a retry can replace them.
// The last statement's tag always waits for the commit, in the extended protocol until Sync. Rows
// go out when Execute ends, which commits first if Sync is next.
//
// Thread-compatible, but for Cancel.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sql/routines/routine_runner.h"
#include "sql/session/point_read_path.h"
#include "sql/session/run/session_host.h"
#include "sql/session/session.h"
#include "sql/session/txn_driver.h"
#include "sql/session/utility/source_queries.h"

namespace steno::sql {

class SessionImpl final : public Session {
 public:
  SessionImpl(const SessionServices* services, SessionOptions options, DatabaseDescriptor database,
              Settings::Role login, Rng rng);

  Task<SqlStatus> Query(std::string sql, ResultSink* sink) override;
  Task<SqlStatus> Parse(std::string name, std::string sql,
                        std::vector<uint32_t> parameter_types) override;
  Task<SqlStatus> ParseOwn(std::string name, OwnStatement statement,
                           std::vector<uint32_t> parameter_types) override;
  Task<SqlResult<StatementDescription>> DescribeStatement(std::string name) override;
  Task<SqlStatus> Bind(std::string portal, std::string statement, std::vector<WireFormat> formats,
                       std::vector<RawParameter> parameters) override;
  Task<SqlResult<PortalDescription>> DescribePortal(std::string portal) override;
  Task<SqlResult<ExecuteOutcome>> Execute(std::string portal, int64_t max_rows,
                                          ResultSink* sink) override;
  bool TryExecute(const QuickCall& call, QuickAnswer* answer) override {
    return point_reads_.TryExecute(call, answer);
  }
  bool TryQuery(std::string_view sql, QuickAnswer* answer) override {
    return point_reads_.TryQuery(sql, answer);
  }
  bool LacksRow() const override { return point_reads_.LacksRow(); }
  Task<bool> FetchRow() override { return point_reads_.FetchRow(); }
  void CloseStatement(const std::string& name) override;
  void ClosePortal(const std::string& portal) override;
  Task<SqlStatus> Flush() override;
  Task<SqlStatus> Sync() override;
  void FailTransaction() override;
  TransactionStatus status() const override;
  int64_t idle_timeout_ms() const override;
  bool transaction_timed_out() const override;
  std::vector<std::pair<std::string, std::string>> TakeChangedSettings() override;
  std::vector<Notification> TakeNotifications() override {
    return state_.coordination().TakeNotifications();
  }
  const FormatSettings& format_settings() const override {
    return state_.client_format().settings();
  }
  const TextEncoding* client_encoding() const override {
    return state_.settings().format().client_encoding;
  }
  void Cancel() override { state_.interrupt().Cancel(); }
  Task<void> Close() override;

  // Applies what ALTER DATABASE and ALTER ROLE have set, and then the client's startup parameters.
  SqlStatus Start(const std::map<std::string, std::string>& initial);
  Auditor& auditor() { return *monitor_.auditor(); }
  SessionState& state() { return state_; }
  const SessionState& state() const { return state_; }

 private:
  // The tag of an Execute, which waits for the commit at Sync.
  struct PendingTag {
    std::string tag;
    ResultSink* sink = nullptr;
    std::shared_ptr<const std::string> source;
  };

  SessionParts Parts();
  Task<SqlStatus> RunQuery(std::shared_ptr<const std::string> source, ResultSink* sink);
  // Runs the statements, and commits the implicit transaction that is open at the end.
  Task<SqlStatus> RunStatements(std::vector<PreparedPtr> statements, ResultBuffer* out);
  // `own` is null for a client's text.
  Task<SqlStatus> ParseText(std::string name, std::string sql, const OwnStatement* own,
                            std::vector<uint32_t> parameter_types);
  Task<SqlStatus> Prepare(std::string name, std::shared_ptr<const std::string> source,
                          const OwnStatement* own, std::vector<uint32_t> parameter_types);
  Task<SqlStatus> DescribeAsOwner(PreparedStatement* statement, TablePtr table);
  Task<SqlStatus> AddPortal(Portal portal, std::string statement, std::vector<WireFormat> formats,
                            std::vector<RawParameter> parameters);
  // Reads parameters among which are enums or composite types.
  Task<SqlStatus> ReadUserTypedParameters(Portal* portal, std::vector<WireFormat> formats,
                                          std::vector<RawParameter> parameters);
  // A query sees the state as of its Bind. It is opened only once another statement is about to run
  // before it, so that Bind followed by Execute can still be retried.
  std::vector<std::string> PortalsToOpenBefore(const PreparedStatement& next,
                                               const Portal* running) const;
  Task<SqlStatus> OpenPortal(std::string name, ResultBuffer* out);
  // Once the client learns that a Bind is done, later commits of others must not show in its rows.
  Task<SqlStatus> TakeViewForPortals();
  Task<Outcome> RunPortal(Portal* portal, int64_t max_rows, ResultBuffer* out);
  Task<SqlStatus> EndPipeline();
  // Any message but Sync: the client gets the pending tag, so its statement cannot be retried.
  void SendPendingTag();
  void StartStatementTimeout();
  // The client is told next that the server is ready.
  Task<void> EndMessage();

  SessionState state_;
  PreparedStatements statements_;
  Portals portals_;
  SessionCatalog catalog_;
  SessionPlanner planner_;
  StatementMonitor monitor_;
  SessionHost host_;
  QueryRunner queries_;
  SourceQueries sources_;
  Committer committer_;
  StatementRunner runner_;
  RoutineRunner routines_;
  TxnDriver driver_;
  PointReadPath point_reads_;
  std::optional<PendingTag> pending_;
};

}  // namespace steno::sql
