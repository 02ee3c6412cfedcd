// ServerView: what the nodes of the cluster tell of their sessions, of the statements that they
// have run, and of the room that tables take.
//
//   plan says which topics ─► the session asks all nodes, before it begins ─► ServerView
//                                                                              │
//                 pg_stat_activity, pg_locks, pg_relation_size(), ... ◄────────┘
//
// Functions and virtual tables cannot wait, so what they show is there before them. Each
// execution has its own view, because other statements can run while it is open. Times are
// microseconds since 2000; 0: there is none.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace steno::monitor {
class StatementHistory;
}
namespace steno::sql {

// Bits of FunctionDef::server_topics and of plans.
using ServerTopics = uint16_t;
inline constexpr ServerTopics kSessionsTopic = 1;       // backends, locks, databases
inline constexpr ServerTopics kStatementsTopic = 2;     // statements
inline constexpr ServerTopics kTablesTopic = 4;         // tables, bytes
inline constexpr ServerTopics kProgressTopic = 8;       // progress
inline constexpr ServerTopics kSettledTopic = 16;       // settled_before; the gateway works it out
inline constexpr ServerTopics kReplicationTopic = 256;  // replication; the gateway reads it
inline constexpr ServerTopics kStatementHistoryTopic = 2048;  // statement_history
// This bit and the two above it: `monitor`, by monitor::Group.
inline constexpr ServerTopics kFirstMonitorTopic = 32;

// The role that a session has logged in as. See sql/catalog/access/session_role.h.
struct SessionRole {
  uint32_t id = 0;   // 0: not known
  std::string name;  // at the login; another role may have it now
};

// A session.
struct BackendInfo {
  int32_t process_id = 0;
  uint32_t database_id = 0;
  SessionRole user;
  std::string database, application_name, client_address, state, query;
  // As PostgreSQL names them; empty: it waits for nothing.
  std::string wait_type, wait_event;
  // "TLSv1.3"; empty: the connection is not encrypted.
  std::string tls_version, tls_cipher;
  std::string certificate_of;  // whom the client's certificate names
  int32_t tls_bits = 0;
  int32_t client_port = 0;
  int64_t backend_start = 0;
  int64_t transaction_start = 0;
  int64_t query_start = 0;
  int64_t state_change = 0;
};

// A lock that a session holds, or waits for: an advisory one, or one on a row.
struct ServerLock {
  int32_t process_id = 0;
  uint32_t database_id = 0;  // 0: of a row, whose table says it
  uint32_t relation = 0;     // the row's table; 0: it is an advisory lock
  uint64_t row = 0;          // names the row among all others, nearly always
  uint32_t class_id = 0;     // these three as pg_locks has them
  uint32_t object_id = 0;
  int16_t object_part = 0;
  bool shared = false;
  bool granted = true;
  std::vector<int32_t> blockers = {};  // whom it waits for
};

struct DatabaseActivity {
  uint64_t commits = 0;
  uint64_t rollbacks = 0;
};

// Runs of statements that differ in constants alone, by one role in one database.
struct StatementInfo {
  uint32_t user_id = 0;
  uint32_t database_id = 0;
  int64_t query_id = 0;
  std::string query = {};  // with $1, $2 .. for constants
  uint64_t calls = 0;
  uint64_t rows = 0;
  uint64_t restarts = 0;  // runs that had to be begun anew, as others were in their way
  double total_ms = 0;
  double min_ms = 0;
  double max_ms = 0;
  double squares = 0;  // the sum of the times' squares
};

// How far a long command of a session is, for the tables pg_stat_progress_*.
struct ProgressInfo {
  enum class Command : uint8_t { kCopy = 1, kCreateIndex = 2 };
  // Places in `counts`, as PostgreSQL's commands/progress.h numbers them.
  enum Copy : uint8_t {
    kBytesProcessed,
    kBytesTotal,
    kTuplesProcessed,
    kTuplesExcluded,
    kCopyCommand,  // 1: FROM, 2: TO
    kCopyType,     // 3: through the client's connection
  };
  enum CreateIndex : uint8_t {
    kIndexCommand = 0,  // 1: CREATE INDEX, 2: the same CONCURRENTLY
    kIndexOid = 6,
    kIndexTuplesTotal = 11,
    kIndexTuplesDone = 12,
  };
  static constexpr size_t kCounts = 20;

  int32_t process_id = 0;
  uint32_t database_id = 0;
  std::string database;
  SessionRole user;
  Command command = Command::kCopy;
  uint32_t relation = 0;  // 0: it is about none
  std::vector<int64_t> counts;
};

struct TableActivity {
  uint64_t inserted = 0;
  uint64_t updated = 0;
  uint64_t deleted = 0;
  uint64_t changed_since_analyze = 0;
  double rows = -1;  // as of the last ANALYZE; -1: there was none
};

struct ReplicationRecords;  // catalog/replication_records.h

struct ServerView {
  ServerTopics topics = 0;            // the fields of all others are empty
  std::vector<BackendInfo> backends;  // ordered by process_id
  std::vector<ServerLock> locks;
  // Transactions that began before this have ended, and the statement sees what they have done.
  int64_t settled_before = 0;
  std::map<uint32_t, DatabaseActivity> databases;
  std::vector<StatementInfo> statements;
  std::map<uint32_t, TableActivity> tables;
  std::vector<ProgressInfo> progress;
  // About what an index of a table takes; and the same by OIDs, for functions: of a table without
  // its further indexes, or of an index; of all further indexes of a table; of a database.
  std::map<std::pair<uint32_t, uint32_t>, uint64_t> bytes;
  std::map<uint32_t, uint64_t> relation_bytes;
  std::map<uint32_t, uint64_t> index_bytes;
  std::map<uint32_t, uint64_t> database_bytes;
  struct TablespaceSize {
    std::string name;
    uint64_t bytes = 0;
  };
  std::map<uint32_t, TablespaceSize> tablespaces;  // by OID
  // A monitor::Tables.
  std::map<std::string, std::vector<std::vector<std::string>>> monitor;
  std::shared_ptr<const ReplicationRecords> replication;
  std::shared_ptr<const steno::monitor::StatementHistory> statement_history;

  bool Has(ServerTopics wanted) const { return (topics & wanted) == wanted; }
  const BackendInfo* FindBackend(int32_t process_id) const;
  // Whom the session waits for.
  std::vector<int32_t> BlockersOf(int32_t process_id) const;
};

}  // namespace steno::sql
