// Statements that define: CREATE, ALTER, DROP, TRUNCATE.
//
// Transactional: descriptors and names are written through the statement's transaction, so that a
// rollback leaves nothing, and everybody else sees all of it or nothing. What is locked: the name
// entries and the descriptor that change, exclusively, and the table against writers
// (table_locking.h).
//
// The rows of a *new* index (of a table made in this transaction, of TRUNCATE, of CREATE INDEX, of
// ADD PRIMARY KEY) are in keys that nobody else can reach before the commit. They are written in
// bulk, past the transaction. What a rollback leaves behind there is garbage that nobody will ever
// read: ids of tables and of indexes that are added to one are never given twice (an added index
// takes its OID as its id). SchemaChanges collects such spans, for the session to clear.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/cluster_format.h"
#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "runtime/background_budget.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/replication/subscription_work.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/exec/calls/routines.h"
#include "sql/expr/eval.h"
#include "sql/parser/ast.h"
#include "sql/schema/schema_host.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// What a transaction has done to the schema so far. Thread-compatible.
struct SchemaChanges {
  // Key spaces that only this transaction can reach: (table, index).
  std::set<std::pair<DescriptorId, uint32_t>> private_indexes;
  // To be cleared once the transaction has rolled back, or committed.
  std::vector<kv::Span> created;
  std::vector<kv::Span> dropped;
  bool changed = false;
  bool changed_builtin_privileges = false;  // all nodes must hear of the commit
  // One that was dropped by force: whoever has come to it meanwhile is to go. 0: none.
  DescriptorId left_database = 0;
  // Labels that the transaction has added to enums, by their places: they cannot be used before the
  // commit.
  std::set<std::pair<DescriptorId, std::string>> new_labels;
  // Before cluster format 9: tables that may have unlogged writes, and so must get no mark.
  std::set<DescriptorId> unmarked;

  void AddIndex(TableKeyId table, uint32_t index);
  void DropIndex(TableKeyId table, uint32_t index);
};

struct DdlEffects;  // event/ddl_effects.h
struct RowWork;     // alter/row_work.h
class SpillSpace;
class TableLocker;  // table_locking.h

// When a statement locks the tables that it changes.
enum class TableLocking : uint8_t {
  kFirst,   // as it meets them: it may read their rows
  kAttach,  // the same, but of a partitioned table only the list of its partitions
  kLast,    // when it has done its work, and only those whose descriptors it has changed
  kOnline,  // like kLast, and rows that it has read may change meanwhile
};

struct DdlTableLocks {
  TableLocker* locker = nullptr;  // null: tables are not locked
  TableLocking when = TableLocking::kFirst;
  std::set<DescriptorId> pending;   // the tables that the statement may still have to lock
  std::set<DescriptorId> reshaped;  // see NoteChangedTable
};

struct SchemaContext {
  SchemaHost* host = nullptr;
  kv::Db* db = nullptr;
  kv::Txn* txn = nullptr;
  Catalog* catalog = nullptr;
  MemoryPool* memory = nullptr;  // of the node, for rows that are written anew; null: no bound
  SpillSpace* spill = nullptr;   // for the entries of an online build; null: it takes short steps
  BackgroundBudget* background = nullptr;  // paces an online build; null: nothing does
  CatalogScope scope;
  DescriptorId session_user = kNoRole;  // SESSION_USER; scope.user is CURRENT_USER
  // Whether no statement of the same transaction can come after it.
  bool last = true;
  bool alone = true;  // the statement is all that its transaction does
  bool in_routine = false;
  bool has_pending_triggers = false;
  ClusterFormat format = kNewestFormat;  // as this node knows it; it limits what may be stored
  int64_t postgres_version = 0;          // see RoleRules::Caller
  SubscriptionWork subscription = SubscriptionWork::kNone;
  std::string default_tablespace;    // the setting
  int64_t placement_timeout_ms = 0;  // steno.placement_timeout
  EvalContext* eval = nullptr;
  HostCallSource* sequences = nullptr;  // for defaults of rows that are there
  RoutineHost* routines = nullptr;      // likewise, and for all else that is computed of rows
  SchemaChanges* changes = nullptr;
  // What expressions look names up in, through the transaction: see BindNames.
  CatalogView* view = nullptr;
  // Relations as the transaction has read or written them last.
  std::map<DescriptorId, Relation> relations;
  // The row types of the tables and views among them, as they were before the statement.
  std::map<DescriptorId, TypePtr> row_types;
  // As it has read them last; null: not since it has changed them.
  RolesPtr roles;
  // The roles that FindRole has resolved. They must still exist when the transaction commits.
  mutable std::set<DescriptorId> named_roles;
  // The types that new stored SQL names. See CheckMayUseNamedTypes.
  std::set<DescriptorId> named_types;
  // The statements around this one that are changing rows; null if there are none.
  OpenWriters* writers = nullptr;
  DdlEffects* effects = nullptr;  // null: no event trigger waits for the statement
  RowWork* row_work = nullptr;    // null outside WithRowWork
  DdlTableLocks table_locks;
  kv::Isolation isolation = kv::Isolation::kSerializable;  // of `txn`
  bool in_savepoint = false;                               // or in an EXCEPTION block

  void notice(std::string_view severity, const SqlError& text) const {
    host->Notice(severity, text);
  }
};

inline constexpr const char* kCheckColumns[] = {"table_name", "object",  "problem",
                                                "count",      "example", "repair"};

// Whether the kind has a row in the DDL table (ddl_table.h).
constexpr bool IsSchemaStatement(ast::StatementKind kind) {
  using Kind = ast::StatementKind;
  return kind == Kind::kTruncate || (kind >= Kind::kCreateTable && kind <= Kind::kRefresh);
}
// "CREATE TABLE", as command tags and 25006 name the statement.
std::string SchemaStatementTag(const ast::Statement& statement);
// Runs it and gives the tag. `statement` and `context` outlive the task.
Task<SqlResult<std::string>> RunSchemaStatement(const ast::Statement* statement,
                                                SchemaContext* context);

}  // namespace steno::sql
