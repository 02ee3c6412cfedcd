// pg_stat_database, pg_stat_user_tables, pg_stat_statements, ...: what the nodes have counted.
#include <cmath>

#include "monitor/statements/cluster_history.h"
#include "sql/catalog/access/session_role.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/server_view.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

void FillDatabaseStats(const VirtualContext& context, RowMaker& row) {
  const ServerView& server = context.server;
  for (const DatabaseDescriptor& database : context.snapshot.databases) {
    int64_t sessions = 0;
    for (const BackendInfo& backend : server.backends) {
      if (backend.database_id == database.id) ++sessions;
    }
    const auto found = server.databases.find(database.id);
    const DatabaseActivity counted =
        found == server.databases.end() ? DatabaseActivity() : found->second;
    row.Int("datid", database.id)
        .Text("datname", database.name)
        .Int("numbackends", sessions)
        .Int("xact_commit", static_cast<int64_t>(counted.commits))
        .Int("xact_rollback", static_cast<int64_t>(counted.rollbacks))
        // PostgreSQL's blocks: tools add them up, and cannot add NULL.
        .Int("blks_read", 0)
        .Int("blks_hit", 0)
        .Emit();
  }
}

// Whether the reader may see what concerns the role alone.
class StatisticsReader {
 public:
  explicit StatisticsReader(const VirtualContext& context)
      : roles_(*context.snapshot.roles), self_(roles_.Find(context.session.user_id())) {}
  bool Sees(DescriptorId role) const {
    return self_ != nullptr &&
           (roles_.Inherits(self_->id, kReadAllStatsRole) || roles_.Inherits(self_->id, role));
  }

 private:
  const Roles& roles_;
  const RoleDescriptor* const self_;
};

void FillEncryption(const VirtualContext& context, RowMaker& row) {
  const StatisticsReader reader(context);
  for (const BackendInfo& b : context.server.backends) {
    row.Int("pid", b.process_id);
    if (reader.Sees(RoleIdOf(b.user, *context.snapshot.roles))) {
      row.Bool("ssl", !b.tls_version.empty());
      if (!b.tls_version.empty()) {
        row.Text("version", b.tls_version).Text("cipher", b.tls_cipher).Int("bits", b.tls_bits);
      }
      if (!b.certificate_of.empty()) row.Text("client_dn", "/CN=" + b.certificate_of);
    }
    row.Emit();
  }
}

void FillTableStats(const VirtualContext& context, RowMaker& row) {
  const ServerView& server = context.server;
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_virtual) return;
    const auto found = server.tables.find(table.id);
    const TableActivity counted = found == server.tables.end() ? TableActivity() : found->second;
    row.Int("relid", table.id)
        .Text("schemaname", SchemaName(context.snapshot, table.schema_id))
        .Text("relname", table.name)
        .Int("n_tup_ins", static_cast<int64_t>(counted.inserted))
        .Int("n_tup_upd", static_cast<int64_t>(counted.updated))
        .Int("n_tup_del", static_cast<int64_t>(counted.deleted))
        .Int("n_mod_since_analyze", static_cast<int64_t>(counted.changed_since_analyze))
        .Int("n_live_tup", std::llround(std::max(counted.rows, 0.0)))
        .Emit();
  });
}

void FillIndexStats(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_virtual) return;
    for (const IndexDescriptor& index : table.indexes) {
      if (!IsShown(table, index)) continue;
      row.Int("relid", table.id)
          .Int("indexrelid", index.oid)
          .Text("schemaname", SchemaName(context.snapshot, table.schema_id))
          .Text("relname", table.name)
          .Text("indexrelname", index.name)
          .Emit();
    }
  });
}

// Which tables there are; their blocks are not counted.
void FillTableBlocks(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_virtual) return;
    row.Int("relid", table.id)
        .Text("schemaname", SchemaName(context.snapshot, table.schema_id))
        .Text("relname", table.name)
        .Emit();
  });
}

void FillStatements(const VirtualContext& context, RowMaker& row) {
  const StatisticsReader reader(context);
  const auto number = [&row](std::string_view column, double value) {
    row.Set(column, Datum::Double(value));
  };
  for (const StatementInfo& s : context.server.statements) {
    row.Int("userid", s.user_id).Int("dbid", s.database_id).Bool("toplevel", true);
    const bool seen = reader.Sees(s.user_id);
    if (seen) row.Int("queryid", s.query_id);
    row.Text("query", seen ? std::string_view(s.query) : "<insufficient privilege>");
    const double calls = std::max(static_cast<double>(s.calls), 1.0);
    const double mean = s.total_ms / calls;
    number("total_exec_time", s.total_ms);
    number("min_exec_time", s.min_ms);
    number("max_exec_time", s.max_ms);
    number("mean_exec_time", mean);
    number("stddev_exec_time", std::sqrt(std::max(s.squares / calls - mean * mean, 0.0)));
    row.Int("calls", static_cast<int64_t>(s.calls))
        .Int("rows", static_cast<int64_t>(s.rows))
        .Int("restarts", static_cast<int64_t>(s.restarts))
        .Emit();
  }
}

// Returns an object such as {"23": 2, "57": 1}.
Datum ErrorClassesOf(const monitor::Tally& tally) {
  std::string members;
  for (const auto& [error_class, count] : tally.errors) {
    members += (members.empty() ? "\"" : ", \"") + error_class + "\": " + std::to_string(count);
  }
  SqlResult<Datum> object = TextIn(Type{TypeId::kJsonb}, "{" + members + "}");
  return object.has_value() ? *std::move(object) : Datum::Null();
}

void FillTally(const monitor::Tally& tally, RowMaker& row) {
  const auto ms = [](uint64_t micros) { return Datum::Double(static_cast<double>(micros) / 1000); };
  row.Int("calls", static_cast<int64_t>(tally.calls))
      .Int("rows", static_cast<int64_t>(tally.rows))
      .Int("restarts", static_cast<int64_t>(tally.restarts))
      .Int("errors", static_cast<int64_t>(tally.ErrorCount()))
      .Set("error_classes", ErrorClassesOf(tally))
      .Set("total_exec_time", ms(tally.total_us))
      .Set("min_exec_time", ms(tally.min_us))
      .Set("max_exec_time", ms(tally.max_us))
      .Set("mean_exec_time", Datum::Double(tally.MeanMs()))
      .Set("p50_ms", Datum::Double(tally.QuantileMs(0.5)))
      .Set("p99_ms", Datum::Double(tally.QuantileMs(0.99)));
}

template <bool kOfTransactions>
void FillStatementHistory(const VirtualContext& context, RowMaker& row) {
  const auto& history = context.server.statement_history;
  if (history == nullptr) return;
  const StatisticsReader reader(context);
  history->ForEachBucket([&](const monitor::StatementBucket& bucket) {
    for (const auto& [key, entry] : bucket.tallies.entries()) {
      if (key.is_transaction != kOfTransactions) continue;
      row.Int("bucket_start_time", (bucket.start_s - kPostgresEpochUnixSeconds) * 1'000'000)
          .Int("interval_s", bucket.interval_s);
      if (key.is_rest()) {
        row.Text("query", "<other>");
      } else {
        row.Int("userid", key.user).Int("dbid", key.database);
        const bool seen = reader.Sees(key.user);
        if (seen) row.Int("queryid", key.query_id);
        row.Text("query", seen ? std::string_view(entry.text) : "<insufficient privilege>");
      }
      FillTally(entry.tally, row);
      row.Emit();
    }
  });
}

// Monitoring tools expect one row in each. There is no background writer or WAL archive to count.
void FillBackgroundWriter(const VirtualContext& context, RowMaker& row) {
  for (const char* const none :
       {"checkpoints_timed", "checkpoints_req", "buffers_checkpoint", "buffers_clean",
        "maxwritten_clean", "buffers_backend", "buffers_backend_fsync", "buffers_alloc"}) {
    row.Int(none, 0);
  }
  row.Set("checkpoint_write_time", Datum::Double(0))
      .Set("checkpoint_sync_time", Datum::Double(0))
      .Int("stats_reset", context.session.server_start_time())
      .Emit();
}

void FillArchiver(const VirtualContext& context, RowMaker& row) {
  row.Int("archived_count", 0)
      .Int("failed_count", 0)
      .Int("stats_reset", context.session.server_start_time())
      .Emit();
}

constexpr NamedFiller kStatisticsFillers[] = {
    {"pg_catalog", "pg_stat_database", FillDatabaseStats},
    {"pg_catalog", "pg_stat_ssl", FillEncryption},
    {"pg_catalog", "pg_stat_bgwriter", FillBackgroundWriter},
    {"pg_catalog", "pg_stat_archiver", FillArchiver},
    {"pg_catalog", "pg_stat_all_tables", FillTableStats},
    {"pg_catalog", "pg_stat_user_tables", FillTableStats},
    {"pg_catalog", "pg_stat_all_indexes", FillIndexStats},
    {"pg_catalog", "pg_stat_user_indexes", FillIndexStats},
    {"pg_catalog", "pg_statio_all_indexes", FillIndexStats},
    {"pg_catalog", "pg_statio_user_indexes", FillIndexStats},
    {"pg_catalog", "pg_statio_all_tables", FillTableBlocks},
    {"pg_catalog", "pg_statio_user_tables", FillTableBlocks},
    {"pg_catalog", "pg_stat_statements", FillStatements},
    {"steno", "statement_history", FillStatementHistory<false>},
    {"steno", "transaction_history", FillStatementHistory<true>},
};

}  // namespace

std::span<const NamedFiller> StatisticsFillers() {
  return kStatisticsFillers;
}

}  // namespace steno::sql
