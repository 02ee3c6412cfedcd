// SchemaHost: what DDL needs from the session that runs it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/txn.h"
#include "sql/catalog/descriptor.h"
#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct CatalogSnapshot;  // sql/catalog/catalog_view.h
struct IndexBuild;       // index/online_index.h
struct SchemaContext;    // schema_change.h
struct ServerView;       // sql/expr/server_view.h
class SystemCatalog;     // sql/expr/function_host.h

class SchemaHost {
 public:
  virtual ~SchemaHost() = default;

  // --- The client ---
  virtual void Notice(std::string_view severity, const SqlError& notice) = 0;
  // Sends a line of progress at once.
  virtual Task<SqlStatus> Report(std::string text) = 0;
  // Called now and then while an index is filled online.
  virtual void ReportBuild(const IndexBuild& build) = 0;
  // For keys that a transaction beside the session's drops: before its commit, and after.
  virtual void RecordDropped(const kv::Span& span, kv::Txn* txn) = 0;
  virtual void ClearDropped(const kv::Span& span) = 0;
  // A row of CHECK: one text for each of kCheckColumns.
  virtual void AddResultRow(std::vector<std::string> row) = 0;
  virtual SqlStatus CheckCancel() = 0;
  // Waits, and fails as soon as the statement is cancelled.
  virtual Task<SqlStatus> Pause(int64_t micros) = 0;
  // Commits a transaction beside the session's, if the session still holds its locks. ST001.
  virtual Task<SqlStatus> CommitBeside(kv::Txn* txn) = 0;
  // From now on neither a cancel nor a lost lock stops the statement, which has failed.
  virtual void BeginCleanUp() = 0;

  // --- Rows ---
  // Returns what functions ask about `snapshot`. It lives as long as this host.
  virtual const SystemCatalog* KeepCatalog(std::shared_ptr<const CatalogSnapshot> snapshot) = 0;
  // Returns what functions ask about the nodes, such as the sizes of tables.
  virtual Task<SqlResult<std::shared_ptr<const ServerView>>> LoadServerView(uint16_t topics) = 0;
  // From the table's statistics; 0 if there are none.
  virtual int64_t EstimateRows(TableKeyId table) = 0;
  // Makes sure that the session has so many hidden keys to give.
  virtual Task<SqlStatus> ReserveRowIds(int64_t count) = 0;
  // The columns of a SELECT or EXECUTE.
  virtual Task<SqlResult<std::vector<ViewDescriptor::Column>>> DescribeQuery(
      const ast::Statement* query) = 0;
  // Runs it into a table that the transaction has created or emptied. Returns the number of rows.
  virtual Task<SqlResult<int64_t>> InsertQuery(const ast::Statement* query, DescriptorId table) = 0;
  // Whether checks of the table's foreign keys wait for the commit.
  virtual bool HasDeferredChecks(DescriptorId table) = 0;

  // --- Temporary objects ---
  // From now on the statement creates temporary objects. Returns the source of their ids.
  virtual SqlResult<kv::Db*> BeginTemporary() = 0;
  virtual bool creates_temporary() const = 0;
  // REQUIRES: creates_temporary().
  virtual void SetOnCommit(DescriptorId table, ast::CreateTableStatement::OnCommit action) = 0;

  // --- The cluster ---
  // Counts the other sessions of a database; with `end`, after telling them to end. 42501.
  virtual Task<SqlResult<int64_t>> CountSessions(DescriptorId database, bool end) = 0;
  // Subscriptions belong to sql/replication, which is above this module. Returns the tag.
  virtual Task<SqlResult<std::string>> ChangeSubscription(
      const ast::SubscriptionStatement* statement, SchemaContext* context) = 0;
};

}  // namespace steno::sql
