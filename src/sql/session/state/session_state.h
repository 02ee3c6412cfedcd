// SessionState: what outlasts a session's statements, apart from plans and portals: its settings
// and identity, its transaction, and its sequences, locks and temporary tables. It builds the
// contexts in which expressions and operators see that state. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"
#include "sql/activity/activity.h"
#include "sql/services/sequences.h"
#include "sql/session/state/client_format.h"
#include "sql/session/state/identity.h"
#include "sql/session/state/lookups/function_path.h"
#include "sql/session/state/lookups/loaded_catalog.h"
#include "sql/session/state/notices.h"
#include "sql/session/state/session_calls.h"
#include "sql/session/state/session_exec_host.h"
#include "sql/session/state/session_options.h"
#include "sql/session/state/session_routines.h"
#include "sql/session/state/session_tables.h"
#include "sql/session/state/session_types.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

class SessionState {
 public:
  struct Callbacks {
    std::function<void(Transaction::Ends)> before_end;  // see Transaction
    std::function<std::shared_ptr<ReplicationSession>()> new_replication;
  };

  // `services` outlives it.
  SessionState(const SessionServices* services, SessionOptions options, DatabaseDescriptor database,
               Settings::Role login, Rng rng, Callbacks callbacks);
  ~SessionState();
  SessionState(const SessionState&) = delete;
  // Called once, before the first statement. Both outlive it.
  void Attach(FunctionHost* host, SessionRoutines* routines) {
    host_ = host;
    routines_ = routines;
  }

  const SessionServices& services() const { return services_; }
  const SessionOptions& options() const { return options_; }
  DatabaseDescriptor& database() { return database_; }
  Rng& rng() { return rng_; }
  Interrupt& interrupt() { return *interrupt_; }
  // statement_timeout. A retry does not restart it.
  Deadline& deadline() { return deadline_; }
  // Starts it for a statement, by statement_timeout and transaction_timeout.
  void StartDeadline();
  // Returns the limit, or what is left of transaction_timeout if that is less. 0 is no limit.
  int64_t WithinTransactionTimeout(int64_t limit_ms) const;
  bool TransactionTimedOut() const;
  Settings& settings() { return settings_; }
  const Settings& settings() const { return settings_; }
  SessionTypes& types() { return types_; }
  TemporaryStore& temporary() { return temporary_; }
  Transaction& txn() { return txn_; }
  const Transaction& txn() const { return txn_; }
  Identity& identity() { return identity_; }
  Notices& notices() { return notices_; }
  SessionRowIds& row_ids() { return row_ids_; }
  SessionSequences& sequences() { return sequences_; }
  SessionLocks& locks() { return locks_; }
  SessionCoordination& coordination() { return coordination_; }
  SessionCalls& calls() { return calls_; }
  SessionTables& tables() { return tables_; }
  Activity& activity() { return *activity_; }
  FunctionHost* host() const { return host_; }
  SessionRoutines& routines() { return *routines_; }

  // --- Time, in microseconds since 2000 ---
  int64_t Now() const;
  int64_t statement_micros() const { return statement_micros_; }
  void set_statement_micros(int64_t micros) { statement_micros_ = micros; }
  // Waits for so long, or until `woken` is set. Fails if the statement is interrupted.
  Task<SqlStatus> Pause(int64_t micros, Promise<bool> woken = {});

  // --- Settings ---
  // As SET and set_config(). 25001 for what cannot change once the transaction has run a query.
  SqlStatus SetSetting(std::string_view name, std::string_view value, bool local);
  // As RESET and RESET ALL.
  SqlStatus ResetSetting(std::string_view name, bool local);
  void ResetAllSettings();
  // As SHOW. Returns nullopt for an unknown setting.
  std::optional<std::string> ShowSetting(std::string_view name) const;
  // The search_path of the running function, if it has its own.
  std::optional<FunctionPath>& function_path() { return function_path_; }
  void SetFunctionPath(std::string text);
  const std::vector<std::string>& search_path() const {
    return function_path_.has_value() ? function_path_->schemas : settings_.search_path();
  }
  CatalogScope Scope() const;

  // --- How values are read and printed ---
  // As of the last RefreshFormat, which follows each change of a setting.
  const FormatSettings& format() const { return format_; }
  void RefreshFormat();
  ClientFormat& client_format() { return client_format_; }
  const ClientFormat& client_format() const { return client_format_; }
  bool format_is_current() const { return client_format_.epoch() == settings_.plan_epoch(); }
  void set_format_time(int64_t micros) { format_.now_micros = micros; }
  // The settings of this moment, without the names of catalog objects.
  FormatSettings PlanningFormat() const;
  // The catalog in which regclass and its kin are looked up; null if none was needed yet.
  const LoadedCatalogPtr& names() const { return names_; }
  void set_names(LoadedCatalogPtr names);

  // --- Contexts ---
  // `format` outlives the result; null stands for format().
  EvalContext NewEval(const FormatSettings* format = nullptr);
  // Fills in all but the context of expressions. Begins the KV transaction.
  void PrepareExec(ExecContext* context);
  // 57014 if the statement is to end, 53200 if there is no memory for its transaction's writes.
  SqlStatus CheckGoOn();
  // Adds the names of types, tables and keys, and the reason of a cancellation.
  SqlError ErrorForClient(SqlError error) const;

 private:
  // When transaction_timeout ends the transaction, or one that begins now; 0: never.
  int64_t TransactionEnd() const;

  // For SET or RESET while function_path_ hides the setting.
  void ChangeFunctionPath(std::string text, bool local);
  void NoteLockWait(bool waits);

  const SessionServices& services_;
  const SessionOptions options_;
  DatabaseDescriptor database_;
  Rng rng_;
  const std::shared_ptr<Interrupt> interrupt_;
  Deadline deadline_;
  Deadline lock_deadline_;
  int64_t last_transaction_end_ = 0;  // TransactionEnd() when the last statement began
  Settings settings_;
  SessionTypes types_;
  TemporaryStore temporary_;
  Transaction txn_;
  Identity identity_;
  Notices notices_;
  SessionRowIds row_ids_;
  SessionExecHost exec_host_;
  SessionSequences sequences_;
  SessionLocks locks_;
  SessionCoordination coordination_;
  SessionCalls calls_;
  SessionTables tables_;
  const std::shared_ptr<Activity> activity_;
  FunctionHost* host_ = nullptr;
  SessionRoutines* routines_ = nullptr;
  std::optional<FunctionPath> function_path_;
  FormatSettings format_;
  ClientFormat client_format_;
  LoadedCatalogPtr names_;
  int64_t statement_micros_ = 0;
};

// Gives the session the locale of its database, which a login without a quorum learns only later.
void SetLocale(DatabaseLocale locale, SessionState* state);

}  // namespace steno::sql
