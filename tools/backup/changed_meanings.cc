#include "backup/changed_meanings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "base/cluster_format.h"
#include "sql/catalog/references.h"
#include "sql/catalog/upgrade/hidden_names.h"
#include "sql/catalog/upgrade/pattern_users.h"
#include "sql/parser/parser.h"
#include "sql/types/text/collation_names.h"

namespace steno::backup {
namespace {

bool FollowsOldRules(const std::string& format) {
  int64_t number = 0;
  return !absl::SimpleAtoi(format, &number) || number < static_cast<int64_t>(ClusterFormat::kNinth);
}

// `text` is in lower case.
bool FoldsLetters(std::string_view text) {
  static constexpr std::string_view kFolding[] = {"lower", "upper", "initcap", "ilike"};
  return std::ranges::any_of(kFolding, [text](auto name) { return sql::HasName(text, name); });
}

bool HasCollationC(const sql::CatalogSnapshot& catalog, const sql::ColumnDescriptor& column) {
  if (column.hidden) return false;
  const auto is_it = [&column](const sql::NamedCollation& known) {
    return known.oid == column.collation && known.rules == sql::kCCollation;
  };
  const sql::CollationDescriptor* const own = sql::FindOwnCollation(catalog, column.collation);
  return column.collation == sql::kCCollationOid ||
         std::ranges::any_of(sql::NamedCollations(), is_it) ||
         (own != nullptr && own->rules == sql::kCCollation);
}

// Stored text of release 0.5 does not see the "C" of a column, but a new definition does.
class FoldedColumnFinder : public sql::ReferenceVisitor {
 public:
  // `table` is the one that is visited, or null.
  FoldedColumnFinder(const sql::CatalogSnapshot* catalog, const sql::TableDescriptor* table)
      : catalog_(*catalog), table_(table) {}

  void VisitSql(const sql::ReferenceOwner&, sql::StoredSql* stored) override {
    const std::string text = absl::AsciiStrToLower(stored->bytes());
    if (table_ == nullptr || !FoldsLetters(text)) return;
    for (const sql::ColumnDescriptor& column : table_->columns) {
      if (sql::HasName(text, absl::AsciiStrToLower(column.name))) Note(column);
    }
  }
  void VisitQuery(const sql::ReferenceOwner&, sql::StoredQuery* query) override {
    if (!FoldsLetters(absl::AsciiStrToLower(query->text.bytes()))) return;
    for (const sql::StoredQuery::Use& use : query->uses) {
      const auto used = std::ranges::find(catalog_.tables, use.relation, &sql::TableDescriptor::id);
      if (used == catalog_.tables.end()) continue;
      for (const sql::ColumnDescriptor& column : (*used)->columns) {
        if (std::ranges::count(use.column_ids, column.id) > 0) Note(column);
      }
    }
  }

  const std::set<std::string>& columns() const { return columns_; }

 private:
  void Note(const sql::ColumnDescriptor& column) {
    if (HasCollationC(catalog_, column)) columns_.insert(sql::QuoteIdentifier(column.name));
  }

  const sql::CatalogSnapshot& catalog_;
  const sql::TableDescriptor* const table_;
  std::set<std::string> columns_;
};

void AddFoldedColumns(const sql::CatalogSnapshot& catalog, const sql::Relation& relation,
                      const std::string& name, std::vector<std::string>* changes) {
  FoldedColumnFinder finder(&catalog, sql::AsTable(relation).get());
  sql::VisitReferences(relation, &finder);
  for (sql::Policy policy : catalog.AccessOf(sql::IdOf(relation)).policies) {
    sql::VisitReferences(&policy, &finder);
  }
  for (const std::string& column : finder.columns()) {
    changes->push_back(fmt::format(
        "{} would change the case of only ASCII letters in column {}, which has collation \"C\"",
        sql::QuoteIdentifier(name), column));
  }
}

}  // namespace

absl::Status CheckMeaningsStay(const sql::CatalogSnapshot& catalog, const RestoreFormats& formats,
                               const std::function<bool(const sql::Relation&)>& is_restored) {
  const bool is_old = FollowsOldRules(formats.backup);
  const bool rules_differ = is_old != FollowsOldRules(formats.target);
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
    if (is_old && rules_differ) AddFoldedColumns(catalog, table, table->name, &changes);
  }
  for (const sql::ViewPtr& view : catalog.views) {
    if (is_old && rules_differ && is_restored(view)) {
      AddFoldedColumns(catalog, view, view->name, &changes);
    }
  }
  if (changes.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(fmt::format(
      "releases 0.5 and 0.6 evaluate some of the backup's definitions differently:\n  {}\n"
      "Restore the whole backup to keep the stored values, or pass --accept-changed-results",
      absl::StrJoin(changes, "\n  ")));
}

}  // namespace steno::backup
