#include "monitor/tables.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "base/bytes.h"

namespace steno::monitor {
namespace {

constexpr uint8_t kTablesVersion = 1;

constexpr std::string_view kMetricsColumns =
    "node int4, time timestamptz, interval_s int4, statements_per_s float8, p50_ms float8, "
    "p99_ms float8, errors_per_s float8, retries_per_s float8, cpu_cores float8, "
    "memory_bytes float8, disk_free_bytes float8, data_bytes float8, replication_lag float8, "
    "replicas_missing float8, connections float8";

constexpr std::string_view kStatementHistoryColumns =
    "bucket_start_time timestamptz, interval_s int4, userid oid, dbid oid, queryid int8, "
    "query text, calls int8, rows int8, restarts int8, errors int8, error_classes jsonb, "
    "total_exec_time float8, min_exec_time float8, max_exec_time float8, mean_exec_time float8, "
    "p50_ms float8, p99_ms float8";

constexpr TableSpec kTableSpecs[] = {
    {"metrics", 16200, Group::kHistory, kMetricsColumns},
    {"events", 16201, Group::kActivity, "node int4, time timestamptz, kind text, detail text"},
    {"key_load", 16202, Group::kActivity,
     "node int4, time timestamptz, range_id int8, requests int8, writes int8, hot bool, "
     "database name, table_name text, key text"},
    {"conflicts", 16203, Group::kActivity,
     "node int4, time timestamptz, conflicts int8, queryid int8, query text, reason text, "
     "other_session text, database name, table_name text, key text"},
    {"lock_waits", 16204, Group::kActivity,
     "node int4, pid int4, blocked_by int4, database name, table_name text, key text"},
    {"plans", 16205, Group::kActivity,
     "node int4, time timestamptz, userid oid, dbid oid, queryid int8, query text, "
     "duration_ms float8, round_trips int8, waited_ms float8, locking_ms float8, "
     "rows_discarded int8, plan text"},
    {"node_jobs", 16206, Group::kActivity, "node int4, kind text, started timestamptz, bytes int8"},
    {"nodes", 16207, Group::kHealth,
     "node int4, address text, locality text, state text, version text, started timestamptz, "
     "connections int8, replicas int8, leases int8, memory_bytes int8, disk_free_bytes int8, "
     "inter_node_address text"},
    {"node_problems", 16208, Group::kHealth,
     "severity int4, problem text, action text, page text, kind text"},
    {"replicas", 16209, Group::kHealth,
     "range_id int8, node int4, role text, has_leader bool, database name, table_name text, "
     "key text"},
    {"ranges", 16210, Group::kHealth,
     "range_id int8, state text, leaseholder int4, current_replicas int4, wanted_replicas int4, "
     "database name, table_name text, key text, tablespace name, voters _int4, "
     "voter_regions _text, non_voters _int4, violation text"},
    // SQL fills in the statement, because nodes record no names of schemas.
    {"index_hints", 16211, Group::kActivity,
     "node int4, time timestamptz, dbid oid, queryid int8, relid oid, columns text, "
     "statement text"},
    // SQL fills it from the catalog, for the node that is asked.
    {"outdated_indexes", 16212, Group::kActivity,
     "database name, table_name text, index_name text"},
    {"backup_status", 16220, Group::kActivity,
     "node int4, location text, encrypted bool, restorable_to timestamptz, overdue bool, "
     "error text"},
    {"backup_runs", 16221, Group::kActivity,
     "kind text, state text, node int4, started timestamptz, ended timestamptz, "
     "as_of timestamptz, bytes int8, message text"},
    {"statement_history", 16230, Group::kStatements, kStatementHistoryColumns},
    {"transaction_history", 16231, Group::kStatements, kStatementHistoryColumns},
    {"range_states", 0, Group::kBundleOnly,
     "node int4, range_id int8, replicas text, leader int4, serves bool, term int8, commit int8, "
     "applied int8, last_index int8, log_bytes int8, pending_requests int8"},
    {"settings", 0, Group::kBundleOnly, "node int4, name text, value text"},
    {"files", 0, Group::kBundleOnly, "node int4, name text, contents text"},
    // For measuring replication lag.
    {"commits", 0, Group::kBundleOnly, "range_id int8, commit int8"},
    // For copying the histories of peers.
    {"latest_metrics", 0, Group::kBundleOnly, kMetricsColumns},
};

}  // namespace

size_t TableSpec::cells() const {
  return static_cast<size_t>(std::ranges::count(columns, ',')) + 1 - (has_key() ? 2 : 0);
}

std::vector<std::string> TableSpec::ColumnNames() const {
  std::vector<std::string> names;
  for (size_t at = 0;; at += 2) {
    names.emplace_back(columns.substr(at, columns.find(' ', at) - at));
    at = columns.find(", ", at);
    if (at == std::string_view::npos) return names;
  }
}

std::span<const TableSpec> AllTableSpecs() {
  return kTableSpecs;
}

const TableSpec* FindTableSpec(std::string_view name) {
  const auto* const found = std::ranges::find(kTableSpecs, name, &TableSpec::name);
  return found == std::end(kTableSpecs) ? nullptr : found;
}

std::string EncodeTables(const Tables& tables) {
  ByteWriter out;
  out.U8(kTablesVersion);
  for (const auto& [name, rows] : tables) {
    out.String(name);
    out.Varint(rows.size());
    for (const TextRow& row : rows) {
      out.Varint(row.size());
      for (const std::string& cell : row) out.String(cell);
    }
  }
  return out.Take();
}

bool DecodeTables(std::string_view bytes, Tables* tables) {
  ByteReader in(bytes);
  uint8_t version = 0;
  if (!in.U8(&version) || version != kTablesVersion) return false;
  while (!in.empty()) {
    std::string_view name;
    uint64_t rows = 0;
    if (!in.String(&name) || !in.Varint(&rows)) return false;
    const TableSpec* const spec = FindTableSpec(name);
    const size_t width = spec == nullptr ? 0 : spec->cells();
    for (uint64_t cells = 0; rows > 0; --rows) {
      if (!in.Varint(&cells)) return false;
      TextRow row;
      for (std::string_view cell; cells > 0; --cells) {
        if (!in.String(&cell)) return false;
        row.emplace_back(cell);
      }
      if (width > 0 && row.size() == width) (*tables)[std::string(name)].push_back(std::move(row));
    }
  }
  return true;
}

double NumberIn(std::string_view cell) {
  double value = std::numeric_limits<double>::quiet_NaN();
  std::from_chars(cell.data(), cell.data() + cell.size(), value);
  return value;
}

}  // namespace steno::monitor
