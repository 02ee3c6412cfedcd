#include "sql/catalog/virtual/monitor_tables.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "kv/api/keys.h"
#include "monitor/tables.h"
#include "sql/catalog/describe/border_names.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/upgrade/old_definitions.h"
#include "sql/catalog/upgrade/pattern_users.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/expr/server_view.h"
#include "sql/parser/parser.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

constexpr DescriptorId kFirstMonitorViewId = 16250;
constexpr DescriptorId kSlotsViewId = kFirstMonitorViewId + 3;

// In these queries {NAME} stands for the monitoring table or view of that name. Severity 1 is
// critical, 2 a warning and 3 a hint. Each kind but a hint raises an alert (console/problems.h).
constexpr std::string_view kWorkloadProblems = R"(
SELECT 2 AS severity, format('Session %s (%s) has been idle in a transaction for %s s%s', a.pid,
    a.usename, round(extract(epoch FROM clock_timestamp() - a.state_change)),
    CASE WHEN w.waiters > 0 THEN format(', and blocks %s other session%s', w.waiters,
      CASE WHEN w.waiters > 1 THEN 's' END) END)
  AS problem,
  format('End it with pg_terminate_backend(%s), and set idle_in_transaction_session_timeout. '
    'Its last statement: %s', a.pid, left(a.query, 200)) AS action, '/sessions'::text AS page,
  'idle_transaction'::text AS kind
FROM pg_catalog.pg_stat_activity a LEFT JOIN
  (SELECT blocked_by, count(*) AS waiters FROM {lock_waits} AS l GROUP BY 1) w
  ON w.blocked_by = a.pid
WHERE a.state LIKE 'idle in transaction%' AND clock_timestamp() - a.state_change >
  CASE WHEN w.waiters > 0 THEN interval '2 s' ELSE interval '30 s' END
UNION ALL
SELECT 2, format('Row %s in database %s is hot: %s writes per second, %s%% of all in its table',
    key, database, round(writes / 30), round(100 * writes / all_writes)),
  'Writers of one row take turns. Spread the value over several rows, or write it last in the '
    'transaction', '/keys', 'hot_row'
FROM (SELECT key, database, hot, sum(writes) AS writes,
    sum(sum(writes)) OVER (PARTITION BY database, table_name) AS all_writes
  FROM {key_load} AS k WHERE time > clock_timestamp() - interval '30 s'
  GROUP BY key, database, table_name, hot) h
WHERE hot AND writes >= 150 AND 4 * writes >= all_writes
UNION ALL
SELECT 2, format('%s transactions have conflicted on %s', sum(conflicts), key),
  format('Shorten them, or lock the row first with SELECT ... FOR UPDATE. One statement: %s',
    left(min(query), 200)), '/keys', 'conflicts'
FROM {conflicts} AS c WHERE time > clock_timestamp() - interval '60 s' AND key IS NOT NULL
GROUP BY database, key HAVING sum(conflicts) >= 50
UNION ALL
SELECT 2, CASE WHEN state = 'lost' THEN format('Replication slot %s is lost', slot_name)
    ELSE format('Replication slot %s is stalled: it is %s behind, and %s', slot_name, lag,
      CASE WHEN pid IS NULL THEN 'has no consumer' ELSE 'its consumer confirms nothing' END) END,
  CASE WHEN state = 'lost' THEN 'Its consumer needs a new slot and a new copy of the tables. '
    ELSE format('It will be lost in %s. Check its consumer for errors, and restart it. ', remaining)
  END || format('If the slot is not needed: SELECT pg_drop_replication_slot(%L);', slot_name),
  '/slots', 'slot_' || state
FROM (SELECT slot_name, state, pid,
    max(words) FILTER (WHERE is_lag) AS lag, max(words) FILTER (WHERE NOT is_lag) AS remaining
  FROM (SELECT slot_name, state, pid, is_lag,
      CASE WHEN seconds >= 7200 THEN round(seconds / 3600) || ' hours'
        WHEN seconds >= 120 THEN round(seconds / 60) || ' minutes'
        ELSE round(seconds) || ' s' END AS words
    FROM (SELECT slot_name, state, pid, is_lag,
        extract(epoch FROM CASE WHEN is_lag THEN lag ELSE lost_in END) AS seconds
      FROM {slots} AS s, (VALUES (true), (false)) AS v (is_lag)) d) w
  GROUP BY slot_name, state, pid) s
WHERE state IN ('lost', 'stalled') AND pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
UNION ALL
SELECT 1, format('Indexes in database %s were sorted by another version of ICU, so this node '
    'cannot write their tables: %s', database,
    left(string_agg(index_name, ', ' ORDER BY index_name), 200)),
  format('Once all nodes have the same version, connect to that database and run: '
    'ALTER DATABASE %I REFRESH COLLATION VERSION;', database), '/', 'outdated_index'
FROM {outdated_indexes} AS o GROUP BY database
UNION ALL
SELECT 3, format('A query reads a whole table and discards %s rows: %s', rows_discarded,
    left(query, 200)),
  coalesce('If it runs often, create an index: ' || (SELECT min(statement) FROM {index_hints} AS h
      WHERE h.dbid = p.dbid AND h.queryid = p.queryid),
    'If it runs often, look for an index that could serve its filter'),
  '/statements?plan=' || queryid || '&dbid=' || dbid, 'missing_index'
FROM (SELECT DISTINCT ON (dbid, queryid) * FROM {plans} AS s ORDER BY dbid, queryid, time DESC) p
WHERE time > clock_timestamp() - interval '10 min' AND rows_discarded >= 10000)";

// An LSN is a timestamp with 4096 steps in a microsecond. A consumer that stays connected gets more
// patience, because some confirm only once a minute. One that fails and reconnects does not, or the
// state would change with every connection.
constexpr std::string_view kSlotStates = R"(
SELECT slot_name, database, plugin,
  CASE WHEN wal_status = 'lost' THEN 'lost'
    WHEN lag > least(retention / 2, CASE WHEN active AND NOT EXISTS (
        SELECT FROM pg_catalog.pg_stat_activity a
        WHERE a.pid = active_pid AND a.backend_start > clock_timestamp() - interval '30 s')
      THEN interval '2 min' ELSE interval '30 s' END) THEN 'stalled'
    WHEN active THEN 'streaming' ELSE 'idle' END AS state,
  active_pid AS pid, lag,
  CASE WHEN wal_status <> 'lost' THEN greatest(retention - lag, interval '0') END AS lost_in
FROM (SELECT *, current_setting('steno.slot_retention')::interval AS retention,
    interval '1 s' * greatest(floor(extract(epoch FROM clock_timestamp())
      - (confirmed_flush_lsn - '0/0'::pg_lsn) / 4096e6), 0)::float8 AS lag
  FROM pg_catalog.pg_replication_slots) r)";

constexpr std::string_view kRunningJobs = R"(
SELECT 'index build'::text AS kind, format('%s in database %s', a.query, p.datname) AS subject,
  p.tuples_done AS done, nullif(p.tuples_total, 0) AS total, 'rows'::text AS unit,
  a.query_start AS started
FROM pg_catalog.pg_stat_progress_create_index p JOIN pg_catalog.pg_stat_activity a ON a.pid = p.pid
UNION ALL
SELECT 'copy', format('%s in database %s', a.query, p.datname), p.tuples_processed, NULL,
  'rows', a.query_start
FROM pg_catalog.pg_stat_progress_copy p JOIN pg_catalog.pg_stat_activity a ON a.pid = p.pid
UNION ALL
SELECT kind, 'through node ' || node, bytes, NULL, 'bytes', started FROM {node_jobs} AS j
UNION ALL
SELECT 'replica move', format('range %s to node %s', range_id, node), NULL, NULL, NULL, NULL
FROM {replicas} AS r WHERE role = 'learner')";

ViewPtr MakeMonitorView(DescriptorId id, std::string name, std::string text,
                        const std::vector<std::pair<std::string, TypeId>>& columns) {
  auto view = std::make_shared<ViewDescriptor>();
  view->id = id;
  view->schema_id = kStenoSchemaId;
  view->name = std::move(name);
  for (const auto& [column, type] : columns) view->columns.push_back({column, Type{type}});
  // By id, because users may have a schema steno of their own.
  for (size_t open = 0; (open = text.find('{')) != std::string::npos;) {
    const size_t length = text.find('}', open) - open;
    const std::string relation = text.substr(open + 1, length - 1);
    const DescriptorId oid =
        relation == "slots" ? kSlotsViewId : monitor::FindTableSpec(relation)->oid;
    text.replace(open, length + 1, NameById({.kind = Reference::Kind::kRelation, .id = oid}));
  }
  view->query.text = StoredSql::Query(std::move(text));
  return view;
}

const std::vector<ViewPtr>& MonitorViews() {
  static const auto* const views = [] {
    constexpr TypeId kText = TypeId::kText;
    const std::vector<std::pair<std::string, TypeId>> problem = {{"severity", TypeId::kInt4},
                                                                 {"problem", kText},
                                                                 {"action", kText},
                                                                 {"page", kText},
                                                                 {"kind", kText}};
    const std::string workload(kWorkloadProblems);
    return new std::vector<ViewPtr>{
        MakeMonitorView(kFirstMonitorViewId, "problems",
                        "SELECT * FROM {node_problems} AS n UNION ALL" + workload + " ORDER BY 1",
                        problem),
        MakeMonitorView(kFirstMonitorViewId + 1, "workload_problems", workload, problem),
        MakeMonitorView(kFirstMonitorViewId + 2, "jobs", std::string(kRunningJobs),
                        {{"kind", kText},
                         {"subject", kText},
                         {"done", TypeId::kInt8},
                         {"total", TypeId::kInt8},
                         {"unit", kText},
                         {"started", TypeId::kTimestampTz}}),
        MakeMonitorView(kSlotsViewId, "slots", std::string(kSlotStates),
                        {{"slot_name", TypeId::kName},
                         {"database", TypeId::kName},
                         {"plugin", TypeId::kName},
                         {"state", kText},
                         {"pid", TypeId::kInt4},
                         {"lag", TypeId::kInterval},
                         {"lost_in", TypeId::kInterval}})};
  }();
  return *views;
}

Datum DatumOfCell(TypeId type, const std::string& cell) {
  if (cell.empty()) return Datum::Null();
  if (type == TypeId::kTimestampTz) {
    return Datum::Int((static_cast<int64_t>(monitor::NumberIn(cell)) - kPostgresEpochUnixSeconds) *
                      1'000'000);
  }
  const SqlResult<Datum> value = TextIn(Type{type}, cell);
  return value.has_value() ? *value : Datum::Null();
}

// Returns an index's column or expression as a hint writes it: without the cast of a varchar.
std::string HintElementOf(const ColumnDescriptor& column) {
  if (!column.only_in_indexes()) return QuoteIdentifier(column.name);
  return absl::StrReplaceAll(column.default_expr.text(), {{"((", "("}, {")::text)", ")"}});
}

// Whether an ordinary index starts with `columns`, which are written as CREATE INDEX takes them.
bool HasIndexOn(const TableDescriptor& table, const std::string& columns) {
  for (const IndexDescriptor& index : table.indexes) {
    if (index.inverted || index.partial() || index.state != ElementState::kPublic) continue;
    std::string names;
    for (const IndexColumn& part : index.columns) {
      const auto column = std::ranges::find(table.columns, part.column_id, &ColumnDescriptor::id);
      if (column == table.columns.end()) break;
      names += (names.empty() ? "" : ", ") + HintElementOf(*column);
      if (names == columns) return true;
    }
  }
  return false;
}

// Fills the columns that need names from the catalog.
class CatalogNamer {
 public:
  explicit CatalogNamer(const VirtualContext& context) : snapshot_(context.snapshot) {
    format_.reg_names = context.catalog;
    format_.own_types = context.catalog;
    for (const TablePtr& table : snapshot_.tables) {
      const std::string schema = SchemaName(snapshot_, table->schema_id);
      tables_[table->id] = {table, schema == "public" ? table->name : schema + "." + table->name};
    }
  }

  // Fills database, table_name and key.
  void FillKey(const std::string& key, RowMaker& row) const {
    if (key.empty()) return;
    const NamedTableById find = [&](DescriptorId id) -> std::optional<NamedTable> {
      const auto found = tables_.find(id);
      if (found == tables_.end()) return std::nullopt;
      row.Text("database", DatabaseName(snapshot_, found->second.table->database_id))
          .Text("table_name", found->second.name);
      return found->second;
    };
    row.Text("key", BorderName(key, find, format_));
  }

  // For a partition it names the partitioned table. Empty if the table no longer exists, or has
  // such an index.
  std::string CreateIndex(DescriptorId id, const std::string& columns) const {
    const auto found = tables_.find(id);
    if (found == tables_.end()) return "";
    const TableDescriptor& table = *found->second.table;
    if (HasIndexOn(table, columns)) return "";
    if (table.partition_of != 0) return CreateIndex(table.partition_of, columns);
    return "CREATE INDEX ON " + QuoteIdentifier(SchemaName(snapshot_, table.schema_id)) + "." +
           QuoteIdentifier(table.name) + " (" + columns + ");";
  }

 private:
  const CatalogSnapshot& snapshot_;
  FormatSettings format_;
  std::map<DescriptorId, NamedTable> tables_;
};

void FillOutdatedIndexes(const VirtualContext& context, RowMaker& row) {
  const CatalogSnapshot& snapshot = context.snapshot;
  if (!snapshot.roles->Inherits(context.session.user_id(), kReadAllStatsRole)) return;
  for (const TablePtr& table : snapshot.tables) {
    for (const IndexDescriptor& index : table->indexes) {
      if (HasCurrentKeys(*table, index)) continue;
      row.Text("database", DatabaseName(snapshot, table->database_id))
          .Text("table_name", QuoteIdentifier(SchemaName(snapshot, table->schema_id)) + "." +
                                  QuoteIdentifier(table->name))
          .Text("index_name", index.name)
          .Emit();
    }
  }
}

}  // namespace

void FillMonitorTable(const VirtualTable& table, const VirtualContext& context, RowMaker& row) {
  if (table.name == "outdated_indexes") return FillOutdatedIndexes(context, row);
  constexpr size_t kKeyColumns = 3;
  constexpr size_t kUserCell = 2;
  constexpr size_t kHintedTableCell = 4;
  const monitor::Tables& tables = context.server.monitor;
  const auto found = tables.find(std::string(table.name));
  const Roles& roles = *context.snapshot.roles;
  const RoleDescriptor* const reader = roles.Find(context.session.user_id());
  if (found == tables.end() || reader == nullptr) return;
  const bool sees_all = roles.Inherits(reader->id, kReadAllStatsRole);
  const bool has_key = monitor::FindTableSpec(table.name)->has_key();
  const CatalogNamer names(context);
  for (const monitor::TextRow& cells : found->second) {
    const bool visible =
        sees_all || (table.name == "plans" && cells[kUserCell] == std::to_string(reader->id));
    if (!visible) continue;
    for (size_t i = 0, column = 0; i < cells.size() - (has_key ? 1 : 0); ++i, ++column) {
      if (has_key && table.columns[column].name == "database") column += kKeyColumns;
      row.Set(table.columns[column].name, DatumOfCell(table.columns[column].type, cells[i]));
    }
    if (has_key) names.FillKey(cells.back(), row);
    if (table.name == "ranges") {
      const kv::TablespaceId id = kv::keys::TablespaceOf(cells.back());
      row.Set("tablespace", DatumOfCell(TypeId::kName, TablespaceName(context.snapshot, id)));
    }
    if (table.name == "index_hints") {
      const auto id = static_cast<DescriptorId>(monitor::NumberIn(cells[kHintedTableCell]));
      row.Set("statement",
              DatumOfCell(TypeId::kText, names.CreateIndex(id, cells[kHintedTableCell + 1])));
    }
    row.Emit();
  }
  if (table.name != "node_problems" || !sees_all) return;
  for (const auto& [what, remedy] : FindPatternProblems(context.snapshot)) {
    row.Set("severity", Datum::Int(2));
    row.Text("problem", what).Text("action", remedy).Text("kind", "changed_definition").Emit();
  }
  for (const std::string& what : FindUnconverted(context.snapshot)) {
    row.Set("severity", Datum::Int(2));
    row.Text("problem", "the upgrade could not convert a definition in " + what);
    row.Text("action", "Drop the definition, and create it again.")
        .Text("kind", "changed_definition")
        .Emit();
  }
}

uint16_t MonitorTopicOf(const VirtualTable& table) {
  const monitor::Group group = monitor::FindTableSpec(table.name)->group;
  if (group == monitor::Group::kStatements) return kStatementHistoryTopic;
  return static_cast<uint16_t>(kFirstMonitorTopic << static_cast<int>(group));
}

std::optional<Relation> FindMonitorRelation(std::string_view name) {
  if (const VirtualTable* const table = FindVirtualTable(kStenoSchemaId, name))
    return DescriptorOf(*table);
  for (const ViewPtr& view : MonitorViews()) {
    if (view->name == name) return view;
  }
  return std::nullopt;
}

std::optional<Relation> FindMonitorView(DescriptorId id) {
  if (id < kFirstMonitorViewId || id >= kFirstMonitorViewId + MonitorViews().size())
    return std::nullopt;
  return MonitorViews()[id - kFirstMonitorViewId];
}

}  // namespace steno::sql
