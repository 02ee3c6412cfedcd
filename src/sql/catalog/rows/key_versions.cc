#include "sql/catalog/rows/key_versions.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/status_macros.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/types/errors.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

// The version in ICU 72, which all builds of 0.5 have. An expression without a collated result
// notes only other versions, because 0.5 takes any note on it for an outdated one.
constexpr std::string_view kUnnotedRulesVersion = "153.120";

bool SortsByRules(const TableDescriptor& table, const ColumnDescriptor& column) {
  return IcuRulesOf(table.KeyTypeOf(column)) != Collation::kDefault;
}

// Whether an index's expression or predicate may compare texts by rules, or change their case by
// them. It errs towards yes.
bool MayComputeByRules(const TableDescriptor& table, const ColumnDescriptor& column) {
  if (!column.only_in_indexes()) return false;
  if (table.text_rules.sorts_by_language() || !ComparesBytes(table.text_rules.letters)) return true;
  const std::string text = column.default_expr.text();
  return text.find("-x-icu\"") != std::string::npos ||
         column.default_expr.Find(Reference::Kind::kCollation).has_value() ||
         std::ranges::any_of(table.columns, [&table](const ColumnDescriptor& source) {
           return !source.hidden && SortsByRules(table, source);
         });
}

bool HasKeyVersion(const TableDescriptor& table, const ColumnDescriptor& column) {
  return SortsByRules(table, column) || MayComputeByRules(table, column);
}

bool DecidesEntriesOf(const IndexDescriptor& index, uint32_t column_id) {
  return index.predicate_column == column_id ||
         std::ranges::count(index.columns, column_id, &IndexColumn::column_id) > 0;
}

// Null: there is none.
const ColumnDescriptor* OutdatedColumnOf(const TableDescriptor& table,
                                         const IndexDescriptor& index) {
  if (table.is_partitioned()) return nullptr;
  for (const ColumnDescriptor& column : table.columns) {
    if (column.collation_version.empty() && !column.only_in_indexes()) continue;
    if (!DecidesEntriesOf(index, column.id)) continue;
    if (column.collation_version != KeyVersionHere(table, column)) return &column;
  }
  return nullptr;
}

SqlStatus CheckKeysOfIndex(const TableDescriptor& table, const IndexDescriptor& index) {
  if (table.tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
      const auto attached = leaf.indexes.find(index.id);
      if (attached == leaf.indexes.end()) continue;
      RETURN_IF_ERROR(CheckKeysOfIndex(*leaf.table, *leaf.table->FindIndex(attached->second)));
    }
    return {};
  }
  const ColumnDescriptor* const old = OutdatedColumnOf(table, index);
  if (old == nullptr) return {};
  const auto shown = [](const std::string& version) {
    return version.empty() ? std::string(kUnnotedRulesVersion) : version;
  };
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "index \"" + index.name + "\" is sorted by version " +
                          shown(old->collation_version) + " of its collation's rules")
      .WithDetail("This node has version " + shown(KeyVersionHere(table, *old)) + ".")
      .WithHint("Once all nodes have the same version of ICU, run REINDEX on table \"" +
                table.name + "\", or ALTER DATABASE .. REFRESH COLLATION VERSION for all tables.");
}

}  // namespace

SqlStatus CheckTextRules(const TableDescriptor& table) {
  if (table.is_virtual || table.is_view || table.text_rules == CurrentTextRules()) return {};
  return errors::Make(
             sqlstate::kObjectNotInPrerequisiteState,
             "table \"" + table.name + "\" has another default collation than this session")
      .WithHint("Connect to the database again.");
}

std::string KeyVersionHere(const TableDescriptor& table, const ColumnDescriptor& column) {
  if (SortsByRules(table, column)) return CollationVersion(IcuRulesOf(table.KeyTypeOf(column)));
  if (!MayComputeByRules(table, column)) return {};
  const std::string version = CollationVersion(CollationOfLocale(0));
  return version == kUnnotedRulesVersion ? std::string() : version;
}

bool HasCurrentKeys(const TableDescriptor& table, const IndexDescriptor& index) {
  return CheckKeysOfIndex(table, index).has_value();
}

SqlStatus CheckCurrentKeys(const TableDescriptor& table, bool writes) {
  if (table.tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
      RETURN_IF_ERROR(CheckCurrentKeys(*leaf.table, writes));
    }
    return {};
  }
  for (const IndexDescriptor& index : table.indexes) {
    if (writes || index.primary) RETURN_IF_ERROR(CheckKeysOfIndex(table, index));
  }
  return {};
}

SqlStatus CheckCurrentIndex(const TableDescriptor& table, uint32_t index_id) {
  RETURN_IF_ERROR(CheckCurrentKeys(table, /*writes=*/false));
  const IndexDescriptor* const index = table.FindIndex(index_id);
  return index == nullptr ? SqlStatus() : CheckKeysOfIndex(table, *index);
}

void NoteKeyVersions(const TableDescriptor* stored, TableDescriptor* table) {
  // Whatever replaces an index's entries gives it a new id.
  const auto kept_version = [&](uint32_t column_id) -> const std::string* {
    const int ordinal = stored == nullptr ? -1 : stored->OrdinalOf(column_id);
    if (ordinal < 0 || table->is_partitioned()) return nullptr;
    const ColumnDescriptor& old = stored->columns[static_cast<size_t>(ordinal)];
    const bool remains = std::ranges::any_of(stored->indexes, [&](const IndexDescriptor& index) {
      return DecidesEntriesOf(index, column_id) && table->FindIndex(index.id) != nullptr;
    });
    return remains && HasKeyVersion(*stored, old) ? &old.collation_version : nullptr;
  };
  for (ColumnDescriptor& column : table->columns) {
    const std::string* const kept =
        HasKeyVersion(*table, column) ? kept_version(column.id) : nullptr;
    column.collation_version = kept != nullptr ? *kept : KeyVersionHere(*table, column);
  }
}

}  // namespace steno::sql
