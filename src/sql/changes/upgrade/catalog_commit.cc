#include "sql/changes/upgrade/catalog_commit.h"

#include <algorithm>
#include <map>
#include <set>

#include "sql/catalog/objects/tablespaces.h"

namespace steno::sql {
namespace {

using TablesById = std::map<DescriptorId, const TableDescriptor*>;

// Returns what the commit has added to the table's counter; 0 for a new table.
uint32_t TruncationsSince(const TablesById& earlier, const TableDescriptor& table) {
  const auto found = earlier.find(table.id);
  return found == earlier.end() ? 0 : table.truncations - found->second->truncations;
}

bool RemovesRows(uint32_t truncations) {
  return truncations != 0 && truncations != kTruncationsOfLoad;
}

// A partitioned table's TRUNCATE is in the log even if its partitions' rows are not.
std::set<DescriptorId> RootsEmptiedByLog(const TablesById& earlier, const StreamCatalog& before,
                                         const StreamCatalog& after) {
  std::set<DescriptorId> roots;
  for (const TablePtr& root : after.snapshot().tables) {
    if (!root->is_partitioned() || !RemovesRows(TruncationsSince(earlier, *root))) continue;
    const StreamTable* const partition = before.FindPublished(root->id);
    if (partition == nullptr || (partition->actions & Publication::kTruncate) == 0) continue;
    if (partition->published->streamed && root->streamed) roots.insert(root->id);
  }
  return roots;
}

bool HasRegions(kv::TablespaceId id, const StreamCatalog& catalog) {
  const Tablespace* const tablespace = TablespaceIn(catalog.snapshot(), id);
  return id != kv::kDefaultTablespace && tablespace != nullptr && !tablespace->goal.regions.empty();
}

// A transaction cannot unpublish a table with regions after changing it (CheckStillStreamed). So
// any changes were made when the table was no longer published.
bool IsUnpublishedBeforeChanges(const TableDescriptor& table, const StreamCatalog& before,
                                const StreamCatalog& after) {
  return after.FindStored(table.id) == nullptr && HasRegions(table.tablespace, before) &&
         HasRegions(table.tablespace, after) &&
         std::ranges::count(after.snapshot().tables, table.id, &TableDescriptor::id) > 0;
}

}  // namespace

CatalogCommit PlanCatalogCommit(const StreamCatalog& before, const StreamCatalog& after) {
  TablesById earlier;
  for (const TablePtr& table : before.snapshot().tables) earlier[table->id] = table.get();
  const auto truncations = [&](const StreamTable& table) {
    return TruncationsSince(earlier, *table.stored);
  };
  const auto is_logged = [&](const StreamTable& table) {
    return ComesFromLog(*table.stored, before, &after);
  };
  CatalogCommit plan;
  std::map<DescriptorId, uint32_t> primary_indexes;
  std::set<DescriptorId> keeps_rows;  // published tables
  for (const StreamTable& table : after.tables()) {
    if (is_logged(table)) {
      // The log lacks the TRUNCATE of a root that is not streamed yet.
      const TableDescriptor& root = *table.published;
      if (root.streamed || TruncationsSince(earlier, root) == 0) keeps_rows.insert(root.id);
      continue;
    }
    primary_indexes[table.stored->id] = table.stored->primary().id;
    const bool filled = !earlier.contains(table.stored->id) || truncations(table) != 0;
    (filled ? plan.filled : plan.kept).push_back(&table);
    if (!filled) keeps_rows.insert(table.published->id);
  }
  // A TRUNCATE message empties the whole published table, also of the rows of former partitions.
  std::set<DescriptorId> emptied = RootsEmptiedByLog(earlier, before, after);  // published tables
  std::set<DescriptorId> deleted;                                              // stored tables
  for (const StreamTable& table : after.tables()) {
    if (!RemovesRows(truncations(table)) || is_logged(table)) continue;
    const bool publishes_truncate = (table.actions & Publication::kTruncate) != 0;
    const bool only_rewritten = truncations(table) % kTruncationsOfRewrite == 0;
    const bool is_whole = only_rewritten || TruncationsSince(earlier, *table.published) != 0;
    if (publishes_truncate && is_whole && !keeps_rows.contains(table.published->id)) {
      if (emptied.insert(table.published->id).second) plan.truncated.push_back(&table);
    } else if (publishes_truncate || (only_rewritten && table.Publishes(RowOp::kInsert))) {
      deleted.insert(table.stored->id);
    }
  }
  for (const StreamTable& table : before.tables()) {
    const auto found = primary_indexes.find(table.stored->id);
    const bool stays =
        found != primary_indexes.end() && found->second == table.stored->primary().id;
    if (stays || is_logged(table) || emptied.contains(table.published->id)) continue;
    if (IsUnpublishedBeforeChanges(*table.stored, before, after)) continue;
    const bool deletes = deleted.contains(table.stored->id) && table.Publishes(RowOp::kDelete);
    (deletes ? plan.deleted : plan.replaced).push_back(&table);
  }
  return plan;
}

}  // namespace steno::sql
