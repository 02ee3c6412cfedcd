#include "sql/schema/table/table_options.h"

#include <algorithm>
#include <string_view>

#include "base/status_macros.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/num_replicas.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Dumps and migrations have these. They change no result.
constexpr std::string_view kPostgresTableOptions[] = {"autovacuum_analyze_scale_factor",
                                                      "autovacuum_analyze_threshold",
                                                      "autovacuum_enabled",
                                                      "autovacuum_freeze_max_age",
                                                      "autovacuum_freeze_min_age",
                                                      "autovacuum_freeze_table_age",
                                                      "autovacuum_multixact_freeze_max_age",
                                                      "autovacuum_multixact_freeze_min_age",
                                                      "autovacuum_multixact_freeze_table_age",
                                                      "autovacuum_vacuum_cost_delay",
                                                      "autovacuum_vacuum_cost_limit",
                                                      "autovacuum_vacuum_insert_scale_factor",
                                                      "autovacuum_vacuum_insert_threshold",
                                                      "autovacuum_vacuum_max_threshold",
                                                      "autovacuum_vacuum_scale_factor",
                                                      "autovacuum_vacuum_threshold",
                                                      "fillfactor",
                                                      "log_autovacuum_min_duration",
                                                      "oids",
                                                      "parallel_workers",
                                                      "toast_tuple_target",
                                                      "user_catalog_table",
                                                      "vacuum_index_cleanup",
                                                      "vacuum_max_eager_freeze_failure_rate",
                                                      "vacuum_truncate"};

bool IsKnownTableOption(std::string_view name) {
  constexpr std::string_view kToast = "toast.";
  if (name == kNumReplicas || name == ForeignKeysOffOption().first) return true;
  if (name.starts_with(kToast)) name.remove_prefix(kToast.size());
  return std::ranges::count(kPostgresTableOptions, name) > 0;
}

// The options of PostgreSQL's index methods, and of vector indexes, which check their own.
constexpr std::string_view kKnownIndexOptions[] = {
    "autosummarize",   "buffering",  "cell_size",       "deduplicate_items",
    "ef_construction", "fastupdate", "fillfactor",      "gin_pending_list_limit",
    "lists",           "m",          "pages_per_range", "vacuum_cleanup_index_scale_factor"};

SqlError UnrecognizedOption(const std::string& name) {
  return errors::InvalidParameterValue("unrecognized parameter \"" + name + "\"");
}

SqlStatus CheckOptionApplies(const std::string& name, const TableDescriptor& table) {
  if (!IsKnownTableOption(name)) return UnrecognizedOption(name);
  if (name != kNumReplicas || !table.is_partitioned()) return {};
  return errors::FeatureNotSupported("num_replicas is not supported on a partitioned table")
      .WithHint("Set it on each partition.");
}

}  // namespace

Task<SqlStatus> SetTableOptions(const std::vector<ast::Option>* options, TableDescriptor* table,
                                SchemaContext* context) {
  for (const ast::Option& option : *options) {
    CO_RETURN_IF_ERROR(CheckTableOption(option.name, option.text));
    ResetTableOption(option.name, table);
    if (std::pair(option.name, option.text) == ForeignKeysOffOption()) {
      // As DISABLE TRIGGER ALL, it concerns only the keys that exist. A dump adds them later.
      if (!TakesPartInForeignKey(*table)) continue;
      CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
      table->enforces_foreign_keys = !roles->IsSuperuser(context->scope.user);
      if (table->enforces_foreign_keys) context->notice("WARNING", ForeignKeysStayOn());
      continue;
    }
    if (const SqlStatus applies = CheckOptionApplies(option.name, *table); !applies.has_value()) {
      // Earlier releases stored any option, and a restore must accept their backups.
      if (!context->scope.run_as_owner) co_return applies;
      context->notice("WARNING", applies.error());
    }
    table->options.emplace_back(option.name, option.text);
  }
  co_return SqlStatus();
}

SqlStatus CheckIndexOptions(const std::vector<ast::Option>& options) {
  for (const ast::Option& option : options) {
    if (std::ranges::count(kKnownIndexOptions, option.name) > 0) continue;
    if (option.name != kNumReplicas) return UnrecognizedOption(option.name);
    return UnrecognizedOption(option.name)
        .WithHint("Set it on the table, which includes its indexes.");
  }
  return {};
}

void KeepIndexOptions(const std::vector<ast::Option>& options, ClusterFormat format,
                      IndexDescriptor* index) {
  if (format < ClusterFormat::kNinth || IsVectorMethod(MethodOf(*index).name)) return;
  for (const ast::Option& option : options) {
    std::erase_if(index->options, [&](const auto& kept) { return kept.first == option.name; });
    index->options.emplace_back(option.name, option.text.empty() ? "true" : option.text);
  }
}

SqlError ForeignKeysStayOn() {
  return errors::Make("01000", "foreign keys are still checked")
      .WithHint("Only a superuser can disable them.");
}

void ResetTableOption(const std::string& name, TableDescriptor* table) {
  std::erase_if(table->options, [&](const auto& option) { return option.first == name; });
  if (name == ForeignKeysOffOption().first) table->enforces_foreign_keys = true;
}

}  // namespace steno::sql
