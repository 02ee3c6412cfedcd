#include "sql/settings/ignored_settings.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "sql/catalog/plan_methods.h"
#include "sql/settings/audit_settings.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr std::string_view kEffectiveSettings[] = {"application_name",
                                                   "bytea_output",
                                                   "check_function_bodies",
                                                   "client_encoding",
                                                   "client_min_messages",
                                                   "createrole_self_grant",
                                                   "DateStyle",
                                                   "default_tablespace",
                                                   "default_text_search_config",
                                                   "default_transaction_isolation",
                                                   "default_transaction_read_only",
                                                   "default_with_oids",
                                                   "event_triggers",
                                                   "extra_float_digits",
                                                   "hnsw.ef_search",
                                                   "idle_in_transaction_session_timeout",
                                                   "idle_session_timeout",
                                                   "IntervalStyle",
                                                   "ivfflat.probes",
                                                   "lo_compat_privileges",
                                                   "lock_timeout",
                                                   "log_min_duration_statement",
                                                   "log_statement",
                                                   "restrict_nonsystem_relation_kind",
                                                   "role",
                                                   "row_security",
                                                   "search_path",
                                                   "session_authorization",
                                                   "session_replication_role",
                                                   "standard_conforming_strings",
                                                   "statement_timeout",
                                                   "TimeZone",
                                                   "transaction_isolation",
                                                   "transaction_read_only",
                                                   "transaction_timeout"};

// Features that Steno does not have, so that "off" and 0 are what it does.
constexpr std::string_view kAbsentFeatures[] = {"enable_async_append",
                                                "enable_bitmapscan",
                                                "enable_gathermerge",
                                                "enable_incremental_sort",
                                                "enable_parallel_append",
                                                "enable_parallel_hash",
                                                "enable_partition_pruning",
                                                "enable_tidscan",
                                                "escape_string_warning",
                                                "geqo",
                                                "jit",
                                                "jit_expressions",
                                                "jit_tuple_deforming",
                                                "max_parallel_maintenance_workers",
                                                "max_parallel_workers",
                                                "max_parallel_workers_per_gather",
                                                "synchronize_seqscans",
                                                "update_process_title"};

// The settings that may be ignored, because they change no result and no access. A final "*" stands
// for any ending. All others are refused, unless their value describes what Steno does.
constexpr std::string_view kIgnorableSettings[] = {
    // Plans
    "constraint_exclusion", "cpu_*", "cursor_tuple_fraction", "default_statistics_target",
    "effective_*", "enable_*", "force_parallel_mode", "from_collapse_limit", "geqo*", "gin_*",
    "hnsw.*", "ivfflat.*", "jit*", "join_collapse_limit", "max_parallel_*", "min_parallel_*",
    "parallel_*", "plan_cache_mode", "random_page_cost", "recursive_worktable_factor",
    "seq_page_cost", "synchronize_seqscans",
    // Memory, files and waits
    "backend_flush_after", "client_connection_check_interval", "commit_delay", "commit_siblings",
    "deadlock_timeout", "default_toast_compression", "default_transaction_deferrable",
    "file_copy_method", "hash_mem_multiplier", "io_combine_limit", "logical_decoding_work_mem",
    "maintenance_*", "max_stack_depth", "post_auth_delay", "synchronous_commit", "tcp_*", "temp_*",
    "transaction_deferrable", "vacuum_*", "wal_*", "work_mem",
    // Logs, messages and statistics
    "backtrace_functions", "compute_query_id", "debug_*", "escape_string_warning",
    "icu_validation_level", "lc_messages", "log_*", "md5_password_warnings",
    "stats_fetch_consistency", "trace_*", "track_*", "update_process_title",
    // For what Steno refuses anyway
    "allow_system_table_mods", "dynamic_library_path", "extension_*", "ignore_*",
    "password_encryption", "xmlbinary", "xmloption", "zero_damaged_pages",
    // pg_dump sets it. Names then mean the same, with fewer quotes.
    "quote_all_identifiers"};

bool IsIgnorable(std::string_view name) {
  return std::ranges::any_of(kIgnorableSettings, [name](std::string_view pattern) {
    return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1))
                                  : name == pattern;
  });
}

bool HasEffect(const SettingDefinition& setting) {
  return setting.cluster != nullptr || setting.name.starts_with("steno.") ||
         IsAuditSetting(setting.name) || std::ranges::count(kEffectiveSettings, setting.name) > 0;
}

// Whether the locale formats the category `name` as Steno does. "" is the server's own locale.
bool IsBuiltInLocale(std::string_view name, std::string_view value) {
  const std::string_view locale = value.substr(0, value.find('.'));
  if (value.empty() || locale == "C" || locale == "POSIX") return true;
  // Even en_US changes the currency symbol of to_char().
  if (name == "lc_monetary") return false;
  if (locale == "en_US" || locale == "en-US" || locale == "English_United States") return true;
  return (name == "lc_messages" || name == "lc_time") && locale.starts_with("en_");
}

bool DescribesSteno(const SettingDefinition& setting, const std::string& value) {
  const std::string& name = setting.name;
  const SqlResult<std::string> standard = CanonicalSetting(setting, setting.default_value);
  if (standard.has_value() && *standard == value) return true;
  if (std::ranges::count(kAbsentFeatures, name) > 0) return value == "off" || value == "0";
  if (name.starts_with("lc_")) return IsBuiltInLocale(name, value);
  // A search of vectors always goes on until it has enough rows, and sorts them.
  if (name.ends_with(".iterative_scan")) return true;
  // A commit always waits for a majority, and is visible on every node.
  if (name == "synchronous_commit") return value != "off";
  if (name == "backslash_quote") return value != "off";
  if (name == "temp_tablespaces") return value == "pg_default";
  if (name == "timezone_abbreviations") return absl::AsciiStrToLower(value) == "default";
  // No tablespace has a directory, so pg_dumpall sets it.
  return name == "allow_in_place_tablespaces";
}

// These settings are not declared, so they take any text.
bool PlpgsqlHonors(std::string_view name, std::string_view value) {
  const std::string word = absl::AsciiStrToLower(std::string(value));
  if (name == "plpgsql.variable_conflict") {
    return word == "error" || word == "use_column" || word == "use_variable";
  }
  const std::optional<bool> on = ParseBoolSetting(value);
  if (name == "plpgsql.check_asserts") return on.has_value();
  return word == "none" || on == false;
}

SqlError NoEffect(std::string_view name) {
  return errors::Make("01000", "parameter \"" + std::string(name) + "\" has no effect in Steno");
}

}  // namespace

std::optional<SqlError> WarningIfIgnored(std::string_view name, std::string_view value) {
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting == nullptr && name.starts_with("plpgsql.") && !PlpgsqlHonors(name, value)) {
    return NoEffect(name);
  }
  if (setting == nullptr || HasEffect(*setting)) return std::nullopt;
  const SqlResult<std::string> canonical = CanonicalSetting(*setting, value);
  if (!canonical.has_value() || DescribesSteno(*setting, *canonical)) return std::nullopt;
  if (const PlanMethodSetting* const planner = FindPlanMethodSetting(setting->name)) {
    if (*canonical == planner->discouraging_value) return std::nullopt;
    return NoEffect(setting->name)
        .WithDetail("Only the value " + std::string(planner->discouraging_value) +
                    " changes plans.");
  }
  return NoEffect(setting->name);
}

SqlStatus CheckIgnorable(std::string_view name, std::string_view value) {
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (name == "plpgsql.extra_errors" && !PlpgsqlHonors(name, value))
    return errors::FeatureNotSupported("plpgsql.extra_errors is not supported");
  if (setting == nullptr || HasEffect(*setting) || IsIgnorable(setting->name)) return {};
  // No session can change the others.
  using enum SettingDefinition::Context;
  if (setting->context != kUser && setting->context != kSuperuser) return {};
  ASSIGN_OR_RETURN(const std::string canonical, CanonicalSetting(*setting, value));
  if (DescribesSteno(*setting, canonical)) return {};
  return errors::FeatureNotSupported(setting->name + " = " + canonical + " is not supported")
      .WithHint("Keep the default value of this parameter.");
}

}  // namespace steno::sql
