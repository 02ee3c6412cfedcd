#include "sql/schema/table/table_options.h"

#include <algorithm>
#include <string_view>

#include "base/status_macros.h"
#include "sql/catalog/foreign_key_switch.h"
#include "sql/catalog/num_replicas.h"
#include "sql/schema/access/privileges.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Dumps and migrations have these, so they give no warning.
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
  if (name == kNumReplicas) return true;
  if (name.starts_with(kToast)) name.remove_prefix(kToast.size());
  return std::ranges::count(kPostgresTableOptions, name) > 0;
}

}  // namespace

Task<SqlStatus> SetTableOptions(const std::vector<ast::Option>* options, TableDescriptor* table,
                                SchemaContext* context) {
  for (const ast::Option& option : *options) {
    CO_RETURN_IF_ERROR(CheckTableOption(option.name, option.text));
    ResetTableOption(option.name, table);
    if (std::pair(option.name, option.text) == ForeignKeysOffOption()) {
      CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
      table->enforces_foreign_keys = !roles->IsSuperuser(context->scope.user);
      if (table->enforces_foreign_keys) context->notice("WARNING", ForeignKeysStayOn());
      continue;
    }
    if (!IsKnownTableOption(option.name)) {
      context->notice("WARNING",
                      errors::Make("01000", "unrecognized parameter \"" + option.name + "\"")
                          .WithDetail("It is stored, but has no effect."));
    }
    if (option.name == kNumReplicas && table->is_partitioned()) {
      context->notice("WARNING",
                      errors::Make("01000", "num_replicas has no effect on a partitioned table")
                          .WithHint("Set it on each partition."));
    }
    table->options.emplace_back(option.name, option.text);
  }
  co_return SqlStatus();
}

void WarnOfIndexOptions(const std::vector<ast::Option>& options, SchemaContext* context) {
  if (std::ranges::count(options, kNumReplicas, &ast::Option::name) == 0) return;
  context->notice("WARNING", errors::Make("01000", "num_replicas has no effect on an index")
                                 .WithHint("Set it on the table, which includes its indexes."));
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
