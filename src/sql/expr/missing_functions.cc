#include "sql/expr/missing_functions.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"

namespace steno::sql {
namespace {

// The names in pg_proc of PostgreSQL, in order of bytes, without those that are there and those
// that only PostgreSQL itself calls.
constexpr char kNames[] = R"(
aclinsert aclremove bit bool bpchar char cidr cursor_to_xml cursor_to_xmlschema database_to_xml
database_to_xml_and_xmlschema database_to_xmlschema date first_value float4 float8
has_foreign_data_wrapper_privilege has_server_privilege int2 int4 int8 interval json_populate_record
json_populate_recordset jsonb_populate_record jsonb_populate_recordset lag last_value lead lo_export
lo_import money mxid_age name nth_value ntile numeric oid path pg_available_extension_versions
pg_backup_start pg_backup_stop pg_config pg_control_init pg_control_recovery
pg_copy_physical_replication_slot pg_create_physical_replication_slot pg_create_restore_point
pg_current_logfile pg_cursor pg_database_collation_actual_version
pg_event_trigger_table_rewrite_oid
pg_event_trigger_table_rewrite_reason pg_extension_config_dump pg_extension_update_paths
pg_filenode_relation pg_get_backend_memory_contexts pg_get_catalog_foreign_keys
pg_get_multixact_members pg_get_replication_slots pg_get_shmem_allocations pg_get_statisticsobjdef
pg_get_statisticsobjdef_expressions pg_get_wait_events pg_get_wal_replay_pause_state
pg_get_wal_resource_managers pg_hba_file_rules pg_ident_file_mappings pg_import_system_collations
pg_indexam_progress_phasename pg_is_wal_replay_paused pg_jit_available pg_last_committed_xact
pg_lock_status pg_log_backend_memory_contexts pg_ls_archive_statusdir pg_ls_dir pg_ls_logdir
pg_ls_logicalmapdir pg_ls_logicalsnapdir pg_ls_replslotdir pg_ls_tmpdir pg_ls_waldir
pg_mcv_list_items pg_nextoid pg_notification_queue_usage pg_prepared_statement pg_prepared_xact
pg_promote pg_read_binary_file pg_read_file pg_relation_filepath pg_reload_conf
pg_replication_origin_advance pg_replication_origin_create pg_replication_origin_drop
pg_replication_origin_oid pg_replication_origin_progress pg_replication_origin_session_is_setup
pg_replication_origin_session_progress pg_replication_origin_session_reset
pg_replication_origin_session_setup pg_replication_origin_xact_reset
pg_replication_origin_xact_setup pg_rotate_logfile pg_safe_snapshot_blocking_pids
pg_settings_get_flags pg_show_all_file_settings pg_show_all_settings
pg_show_replication_origin_status pg_stat_clear_snapshot pg_stat_file pg_stat_force_next_flush
pg_stat_have_stats pg_stat_reset pg_stat_reset_backend_stats pg_stat_reset_replication_slot
pg_stat_reset_shared pg_stat_reset_single_function_counters pg_stat_reset_single_table_counters
pg_stat_reset_slru pg_stat_reset_subscription_stats pg_stat_statements_info pg_switch_wal
pg_timezone_abbrevs pg_wal_replay_pause pg_wal_replay_resume pg_walfile_name pg_walfile_name_offset
pg_xact_commit_timestamp pg_xact_commit_timestamp_origin pg_xact_status query_to_xml
query_to_xml_and_xmlschema query_to_xmlschema regclass row_number schema_to_xml
schema_to_xml_and_xmlschema schema_to_xmlschema table_to_xml table_to_xml_and_xmlschema
table_to_xmlschema text time timetz to_ascii txid_status varbit varchar xid xml xml_is_well_formed
xml_is_well_formed_content xml_is_well_formed_document xmlagg xmlcomment xmlexists xmlvalidate xpath
xpath_exists
)";

const std::vector<std::string>& Names() {
  static const auto* const names = [] {
    std::vector<std::string> split =
        absl::StrSplit(kNames, absl::ByAnyChar(" \n"), absl::SkipEmpty());
    return new std::vector<std::string>(std::move(split));
  }();
  return *names;
}

}  // namespace

MissingCallers CallersOfMissing(std::string_view name) {
  constexpr std::string_view kOfMonitors[] = {"pg_current_logfile",
                                              "pg_get_backend_memory_contexts",
                                              "pg_get_shmem_allocations",
                                              "pg_ls_archive_statusdir",
                                              "pg_ls_logdir",
                                              "pg_ls_logicalmapdir",
                                              "pg_ls_logicalsnapdir",
                                              "pg_ls_replslotdir",
                                              "pg_ls_tmpdir",
                                              "pg_ls_waldir"};
  constexpr std::string_view kOfSuperusers[] = {"lo_export",
                                                "lo_import",
                                                "pg_backup_start",
                                                "pg_backup_stop",
                                                "pg_config",
                                                "pg_create_restore_point",
                                                "pg_hba_file_rules",
                                                "pg_ident_file_mappings",
                                                "pg_import_system_collations",
                                                "pg_log_backend_memory_contexts",
                                                "pg_ls_dir",
                                                "pg_nextoid",
                                                "pg_promote",
                                                "pg_read_binary_file",
                                                "pg_read_file",
                                                "pg_reload_conf",
                                                "pg_rotate_logfile",
                                                "pg_show_all_file_settings",
                                                "pg_show_replication_origin_status",
                                                "pg_stat_file",
                                                "pg_stat_have_stats",
                                                "pg_switch_wal",
                                                "pg_wal_replay_pause",
                                                "pg_wal_replay_resume"};
  if (!IsMissingFunction(name)) return MissingCallers::kAll;
  if (std::ranges::count(kOfMonitors, name) > 0) return MissingCallers::kMonitors;
  if (name.ends_with("_physical_replication_slot")) return MissingCallers::kReplicators;
  const bool is_privileged = std::ranges::count(kOfSuperusers, name) > 0 ||
                             name.starts_with("pg_stat_reset") ||
                             name.starts_with("pg_replication_origin_");
  return is_privileged ? MissingCallers::kSuperusers : MissingCallers::kAll;
}

bool IsMissingFunction(std::string_view name) {
  return std::binary_search(Names().begin(), Names().end(), name);
}

}  // namespace steno::sql
