// The pg_stat_get_* functions behind pg_stat_all_tables, pg_stat_all_indexes and pg_stat_database.
#include <algorithm>
#include <cmath>

#include "sql/expr/function_lists.h"
#include "sql/expr/server_view.h"

namespace steno::sql {
namespace {

using enum TypeId;

template <typename Activity>
Activity ActivityOfObject(const std::map<uint32_t, Activity>& all, const Datum& oid) {
  const auto found = all.find(static_cast<uint32_t>(oid.as_int()));
  return found == all.end() ? Activity() : found->second;
}

template <uint64_t TableActivity::* kCounter>
Datum TableCounter(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  return Datum::Int(static_cast<int64_t>(ActivityOfObject(server->tables, f.arg(0)).*kCounter));
}

Datum LiveTuples(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  return Datum::Int(std::llround(std::max(ActivityOfObject(server->tables, f.arg(0)).rows, 0.0)));
}

template <uint64_t DatabaseActivity::* kCounter>
Datum DatabaseCounter(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  return Datum::Int(static_cast<int64_t>(ActivityOfObject(server->databases, f.arg(0)).*kCounter));
}

Datum BackendsOfDatabase(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  const auto database = static_cast<uint32_t>(f.arg(0).as_int());
  return Datum::Int(std::ranges::count(server->backends, database, &BackendInfo::database_id));
}

// PostgreSQL returns these for an object without statistics, and tools add the numbers up.
Datum NotCounted(CallFrame& f) {
  return f.call->function->result == kInt8 ? Datum::Int(0) : Datum::Null();
}

}  // namespace

void AddStatisticsFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, TypeId result, Kernel kernel, ServerTopics topics) {
    FunctionDef def = Fn(name, {kOid}, result, kernel, Volatility::kStable);
    def.server_topics = topics;
    def.added_in = ClusterFormat::kNinth;
    out->push_back(std::move(def));
  };
  add("pg_stat_get_live_tuples", kInt8, LiveTuples, kTablesTopic);
  add("pg_stat_get_tuples_inserted", kInt8, TableCounter<&TableActivity::inserted>, kTablesTopic);
  add("pg_stat_get_tuples_updated", kInt8, TableCounter<&TableActivity::updated>, kTablesTopic);
  add("pg_stat_get_tuples_deleted", kInt8, TableCounter<&TableActivity::deleted>, kTablesTopic);
  add("pg_stat_get_mod_since_analyze", kInt8, TableCounter<&TableActivity::changed_since_analyze>,
      kTablesTopic);
  add("pg_stat_get_db_numbackends", kInt4, BackendsOfDatabase, kSessionsTopic);
  add("pg_stat_get_db_xact_commit", kInt8, DatabaseCounter<&DatabaseActivity::commits>,
      kSessionsTopic);
  add("pg_stat_get_db_xact_rollback", kInt8, DatabaseCounter<&DatabaseActivity::rollbacks>,
      kSessionsTopic);
  for (const std::string_view name : {"pg_stat_get_numscans",
                                      "pg_stat_get_tuples_returned",
                                      "pg_stat_get_tuples_fetched",
                                      "pg_stat_get_tuples_hot_updated",
                                      "pg_stat_get_tuples_newpage_updated",
                                      "pg_stat_get_dead_tuples",
                                      "pg_stat_get_ins_since_vacuum",
                                      "pg_stat_get_blocks_fetched",
                                      "pg_stat_get_blocks_hit",
                                      "pg_stat_get_vacuum_count",
                                      "pg_stat_get_autovacuum_count",
                                      "pg_stat_get_analyze_count",
                                      "pg_stat_get_autoanalyze_count",
                                      "pg_stat_get_db_blocks_fetched",
                                      "pg_stat_get_db_blocks_hit",
                                      "pg_stat_get_db_tuples_returned",
                                      "pg_stat_get_db_tuples_fetched",
                                      "pg_stat_get_db_tuples_inserted",
                                      "pg_stat_get_db_tuples_updated",
                                      "pg_stat_get_db_tuples_deleted",
                                      "pg_stat_get_db_conflict_all",
                                      "pg_stat_get_db_temp_files",
                                      "pg_stat_get_db_temp_bytes",
                                      "pg_stat_get_db_deadlocks"})
    add(name, kInt8, NotCounted, 0);
  for (const std::string_view name :
       {"pg_stat_get_lastscan", "pg_stat_get_last_vacuum_time", "pg_stat_get_last_autovacuum_time",
        "pg_stat_get_last_analyze_time", "pg_stat_get_last_autoanalyze_time",
        "pg_stat_get_db_stat_reset_time"})
    add(name, kTimestampTz, NotCounted, 0);
}

}  // namespace steno::sql
