#include "backup/changed_meanings.h"

#include <fmt/format.h>

#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "base/cluster_format.h"
#include "sql/catalog/upgrade/pattern_users.h"
#include "sql/parser/parser.h"

namespace steno::backup {
namespace {

bool FollowsOldRules(const std::string& format) {
  int64_t number = 0;
  return !absl::SimpleAtoi(format, &number) || number < static_cast<int64_t>(ClusterFormat::kNinth);
}

}  // namespace

absl::Status CheckMeaningsStay(const sql::CatalogSnapshot& catalog, const RestoreFormats& formats,
                               const std::function<bool(const sql::Relation&)>& is_restored) {
  const bool rules_differ = FollowsOldRules(formats.backup) != FollowsOldRules(formats.target);
  std::vector<sql::Relation> all;
  if (rules_differ) {
    sql::ForEachRelationList(
        catalog, [&all](const auto& list) { all.insert(all.end(), list.begin(), list.end()); });
  }
  const sql::PatternUsers users(all);
  std::vector<std::string> changes;
  for (const sql::TablePtr& table : catalog.tables) {
    if (!is_restored(table)) continue;
    for (const sql::ColumnDescriptor& column : table->columns) {
      if (!column.computed || column.hidden || column.is_virtual) continue;
      if (column.has_old_patterns ||
          (rules_differ && users.ChangeOf(column.default_expr) != sql::PatternChange::kNone)) {
        changes.push_back(fmt::format("generated column {} of {} may get other values",
                                      sql::QuoteIdentifier(column.name),
                                      sql::QuoteIdentifier(table->name)));
      }
    }
  }
  if (changes.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(fmt::format(
      "releases 0.5 and 0.6 evaluate some of the backup's definitions differently:\n  {}\n"
      "Restore the whole backup to keep the stored values, or pass --accept-changed-results",
      absl::StrJoin(changes, "\n  ")));
}

}  // namespace steno::backup
