// Session: one client's conversation with SQL, free of any wire format.
//
//   net/pgwire ──► Session ──► parser, binder, optimizer, exec ──► kv::Txn
//        ▲            │
//        └─ ResultSink┘   rows, tags, notices and errors, in the order of the protocol
//
// The methods mirror the messages of PostgreSQL's protocol (chapter 55 of its manual), because
// their semantics are part of SQL as clients know it: a simple Query of many statements is one
// implicit transaction, an error in an extended sequence skips to Sync, a portal may be read piece
// by piece. The simulator and tests drive sessions through the same interface as pgwire does.
//
// Transactions: outside BEGIN each simple Query, and each extended sequence up to Sync, is an
// implicit transaction. Inside, a failed statement leaves the transaction failed: everything but
// ROLLBACK, COMMIT and ROLLBACK TO SAVEPOINT is refused with 25P02.
//
// Thread-compatible: one method at a time; only Cancel() may be called from any thread at any time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/task.h"
#include "sql/results/notification.h"
#include "sql/results/result_sink.h"
#include "sql/session/state/session_options.h"
#include "sql/types/batch.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

struct TableDescriptor;  // sql/catalog/descriptor.h

// ReadyForQuery's byte.
enum class TransactionStatus : char { kIdle = 'I', kInTransaction = 'T', kFailed = 'E' };

// A parameter of Bind as it came over the wire; none: NULL.
using RawParameter = std::optional<std::string>;

struct StatementDescription {
  std::vector<Type> parameters;
  std::vector<ResultColumn> columns;
  bool returns_rows = false;  // false: NoData
};

struct PortalDescription {
  std::vector<ResultColumn> columns;
  bool returns_rows = false;
};

// Messages of the extended protocol that have come together: Bind, Execute and Sync of the unnamed
// portal, for all rows, and before them perhaps Parse of the unnamed statement. Views live as long
// as the call.
struct QuickCall {
  std::string_view statement;            // its name
  std::optional<std::string_view> text;  // with Parse
  std::span<const uint32_t> types;       // likewise
  std::span<const int16_t> formats;      // of the parameters, as in Bind
  std::span<const std::optional<std::string_view>> parameters;
};

// One row, or none.
struct QuickAnswer {
  std::span<const ResultColumn> columns;  // until the session's next method
  bool has_row = false;
  Row row;
};

// A statement that Steno has written itself. It names relations by id (catalog/stored_query.h),
// because users could give a name to another relation.
struct OwnStatement {
  std::string sql;
  std::string shown;  // with names, for logs and monitoring views
  // If not null, the only table that it names. The table's owner then binds, checks and runs the
  // statement (plans/table_owners.h), and the session's user must be a superuser.
  std::shared_ptr<const TableDescriptor> table;
};

class Session {
 public:
  virtual ~Session() = default;

  // Runs every statement of `sql` as simple Query. Results go to `sink`; an error ends the string.
  // The caller sends ErrorResponse for the error, then ReadyForQuery with status().
  virtual Task<SqlStatus> Query(std::string sql, ResultSink* sink) = 0;

  // Extended protocol. Names may be empty (the unnamed ones). After an error the caller skips to
  // Sync; the session's transaction is failed (explicit) or rolled back at Sync (implicit).
  // `parameter_types`: OIDs as declared by the client, 0 where unspecified.
  virtual Task<SqlStatus> Parse(std::string name, std::string sql,
                                std::vector<uint32_t> parameter_types) = 0;
  // As Parse. No text of a client may get here.
  virtual Task<SqlStatus> ParseOwn(std::string name, OwnStatement statement,
                                   std::vector<uint32_t> parameter_types) = 0;
  virtual Task<SqlResult<StatementDescription>> DescribeStatement(std::string name) = 0;
  // `formats` and `result_formats` as in the message: none, one for all, or one each.
  // Result formats only pass through: the sink encodes.
  virtual Task<SqlStatus> Bind(std::string portal, std::string statement,
                               std::vector<WireFormat> formats,
                               std::vector<RawParameter> parameters) = 0;
  virtual Task<SqlResult<PortalDescription>> DescribePortal(std::string portal) = 0;
  // At most `max_rows` rows (0: all). kSuspended: call again for more, before Sync or inside an
  // explicit transaction. OnComplete is called unless suspended or empty.
  virtual Task<SqlResult<ExecuteOutcome>> Execute(std::string portal, int64_t max_rows,
                                                  ResultSink* sink) = 0;
  virtual void CloseStatement(const std::string& name) = 0;
  virtual void ClosePortal(const std::string& portal) = 0;
  // The client wants what it is owed now, before Sync (the Flush message).
  virtual Task<SqlStatus> Flush() = 0;
  // Answers what takes but a moment, such as a row by its key, before it returns, as if all of the
  // messages had been carried out. False: nothing was done, and they are still to be.
  // REQUIRES: ReadyForQuery was the last that the client was told.
  virtual bool TryExecute(const QuickCall& /*call*/, QuickAnswer* /*answer*/) { return false; }
  // The same for a simple Query.
  virtual bool TryQuery(std::string_view /*sql*/, QuickAnswer* /*answer*/) { return false; }
  // Whether they have only lacked a row that another node has. Then FetchRow may get it, and tells
  // whether they are to be called again. REQUIRES: nothing was called since.
  virtual bool LacksRow() const { return false; }
  virtual Task<bool> FetchRow() { co_return false; }
  // Ends the implicit transaction: commits it, or rolls back after an error.
  virtual Task<SqlStatus> Sync() = 0;

  // The caller refused a message of the client itself (malformed, too large): what
  // encloses it fails as after a failed statement.
  virtual void FailTransaction() = 0;

  virtual TransactionStatus status() const = 0;
  // How long the client may be silent after ReadyForQuery before it is disconnected; 0: for ever.
  virtual int64_t idle_timeout_ms() const = 0;
  // Whether transaction_timeout has ended the wait or the statement that has just timed out. The
  // client is then disconnected.
  virtual bool transaction_timed_out() const { return false; }

  // The reported settings (application_name, TimeZone, ...) that have changed since the last call,
  // or since the session was opened: ParameterStatus messages, to go before ReadyForQuery.
  virtual std::vector<std::pair<std::string, std::string>> TakeChangedSettings() = 0;

  // What LISTEN has brought since the last call, to be told while no transaction is open.
  virtual std::vector<Notification> TakeNotifications() { return {}; }

  // How values of this session print (TimeZone, extra_float_digits, bytea_output). Valid until the
  // session's next method; a sink reads it for each batch.
  virtual const FormatSettings& format_settings() const = 0;
  // The encoding of the client's next message; null: it is not converted. Rows that were held back
  // keep the one in format_settings().
  virtual const TextEncoding* client_encoding() const { return nullptr; }

  // Ends the running statement with 57014 as soon as it notices. Thread-safe.
  virtual void Cancel() = 0;

  // Rolls back what is open. To be called once, last.
  virtual Task<void> Close() = 0;
};

// What a user's password is checked with.
struct LoginSecret {
  // auth/verifier.h; made up where there is none, so that clients do not learn which users exist.
  std::string verifier;
  std::string why_not;  // no password is right; empty: one is
  // For login rules: the role and those that it is a member of, directly or not.
  std::vector<std::string> member_of = {};
  bool reaches_superuser = false;  // one of them is a superuser
};

// An application that seems not to retry after 40001. The texts have no control characters.
struct UnretriedFailures {
  std::string application;  // in words
  std::string remedy;       // a statement
  int64_t last_hour = 0;
};

// What all sessions have done since the node's start.
struct SessionTotals {
  uint64_t commits = 0;
  uint64_t rollbacks = 0;
  uint64_t restarts = 0;  // of statements and transactions that others were in the way of
  uint64_t serialization_failures = 0;  // that clients were told
  uint64_t serialization_failures_at_commit = 0;
  uint64_t unretried_failures = 0;
  std::vector<UnretriedFailures> unretried = {};
};

// Opens sessions on this node. Thread-safe.
class SessionFactory {
 public:
  virtual ~SessionFactory() = default;
  // 57P03 not ready.
  virtual Task<SqlResult<LoginSecret>> FindSecret(std::string user) = 0;
  // For a user who is who he says he is. 3D000 unknown database, 28000 unknown role or one that may
  // not log in, 53300 too many of his, 57P03 not ready, 22023 bad setting.
  virtual Task<SqlResult<std::unique_ptr<Session>>> Open(SessionOptions options) = 0;
  // The ParameterStatus messages of a new session, in order.
  virtual std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const Session& session) const = 0;

  // What the process ids of this node's sessions begin with (session/process_id.h).
  virtual uint32_t ProcessIdBase() const { return 0; }
  // Somebody wants a statement to end whose session may be another node's; with the right key only.
  virtual void CancelByKey(int32_t /*process_id*/, uint32_t /*key*/) {}
  virtual SessionTotals Totals() const { return {}; }
  // What another node's sessions ask.
  virtual Task<std::string> Answer(std::string /*question*/) { co_return ""; }
};

}  // namespace steno::sql
