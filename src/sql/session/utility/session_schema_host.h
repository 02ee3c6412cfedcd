// SessionSchemaHost: gives sql/schema a session's services, for one statement or one piece of
// background work. Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/schema/schema_host.h"
#include "sql/session/state/lookups/loaded_catalog.h"
#include "sql/session/utility/handlers.h"

namespace steno::sql {

// 42501 in restricted code: see statement_rule::kCreatesTemporary.
SqlStatus CheckMayCreateTemporary(const Settings& settings);

class SessionSchemaHost final : public SchemaHost {
 public:
  // All null for background work, which has no client and runs no statement.
  struct Statement {
    const StatementCall* call;
    SourceQueries* sources;
  };
  // All outlive it.
  SessionSchemaHost(SessionState* state, Statement statement)
      : state_(*state),
        statement_(statement),
        temporary_db_(state->services().db, &state->temporary()) {}

  void Notice(std::string_view severity, const SqlError& notice) override;
  Task<SqlStatus> Report(std::string text) override;
  void ReportBuild(const IndexBuild& build) override;
  void RecordDropped(const kv::Span& span, kv::Txn* txn) override;
  void ClearDropped(const kv::Span& span) override;
  void AddResultRow(std::vector<std::string> row) override;
  SqlStatus CheckCancel() override;
  Task<SqlStatus> Pause(int64_t micros) override { return state_.Pause(micros); }
  Task<SqlStatus> CommitBeside(kv::Txn* txn) override;
  void BeginCleanUp() override;
  const SystemCatalog* KeepCatalog(std::shared_ptr<const CatalogSnapshot> snapshot) override;
  Task<SqlResult<std::shared_ptr<const ServerView>>> LoadServerView(uint16_t topics) override;
  int64_t EstimateRows(TableKeyId table) override;
  Task<SqlStatus> ReserveRowIds(int64_t count) override { return state_.row_ids().Reserve(count); }
  Task<SqlResult<std::vector<ViewDescriptor::Column>>> DescribeQuery(
      const ast::Statement* query) override;
  Task<SqlResult<int64_t>> InsertQuery(const ast::Statement* query, DescriptorId table) override;
  bool HasDeferredChecks(DescriptorId table) override;
  SqlResult<kv::Db*> BeginTemporary() override;
  bool creates_temporary() const override { return creates_temporary_; }
  void SetOnCommit(DescriptorId table, ast::CreateTableStatement::OnCommit action) override;
  Task<SqlResult<int64_t>> CountSessions(DescriptorId database, bool end) override;
  Task<SqlResult<std::string>> ChangeSubscription(const ast::SubscriptionStatement* statement,
                                                  SchemaContext* context) override;

  // Whether an online build has left an index, which no rollback of the statement removes.
  bool HasLeftIndex(bool succeeded) const {
    return progress_.has_value() && (succeeded || builds_concurrently_);
  }
  // Whether it has committed a transaction beside the session's, or tried to.
  bool has_taken_steps() const { return takes_steps_; }
  std::vector<std::vector<std::string>> TakeResultRows() { return std::move(result_rows_); }

 private:
  SessionState& state_;
  const Statement statement_;
  TemporaryDb temporary_db_;
  std::optional<ProgressScope> progress_;
  LoadedCatalog catalog_;
  std::vector<std::vector<std::string>> result_rows_;
  bool creates_temporary_ = false;
  bool cleans_up_ = false;
  bool builds_concurrently_ = false;
  bool takes_steps_ = false;  // in transactions of their own
};

}  // namespace steno::sql
