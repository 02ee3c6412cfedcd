#include "sql/changes/catalog_commit.h"

#include <map>
#include <set>

namespace steno::sql {

CatalogCommit PlanCatalogCommit(const StreamCatalog& before, const StreamCatalog& after) {
  std::map<DescriptorId, const TableDescriptor*> earlier;
  for (const TablePtr& table : before.snapshot().tables) earlier[table->id] = table.get();
  const auto is_new = [&](const StreamTable& table) { return !earlier.contains(table.stored->id); };
  const auto truncations = [&](const StreamTable& table) -> uint32_t {
    return is_new(table) ? 0 : table.stored->truncations - earlier[table.stored->id]->truncations;
  };
  const auto is_logged = [&](const StreamTable& table) {
    return ComesFromLog(*table.stored, before, &after);
  };
  CatalogCommit plan;
  std::map<DescriptorId, uint32_t> primary_indexes;
  std::set<DescriptorId> keeps_rows;  // published tables
  for (const StreamTable& table : after.tables()) {
    if (is_logged(table)) continue;
    primary_indexes[table.stored->id] = table.stored->primary().id;
    const bool filled = is_new(table) || truncations(table) != 0;
    (filled ? plan.filled : plan.kept).push_back(&table);
    if (!filled) keeps_rows.insert(table.published->id);
  }
  // A TRUNCATE message empties the whole published table, with all its partitions.
  std::set<DescriptorId> emptied;  // published tables
  std::set<DescriptorId> deleted;  // stored tables
  for (const StreamTable& table : after.tables()) {
    if (truncations(table) == 0 || is_logged(table)) continue;
    const bool publishes_truncate = (table.actions & Publication::kTruncate) != 0;
    const bool only_rewritten = truncations(table) % kTruncationsOfRewrite == 0;
    if (publishes_truncate && !keeps_rows.contains(table.published->id)) {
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
    const bool deletes = deleted.contains(table.stored->id) && table.Publishes(RowOp::kDelete);
    (deletes ? plan.deleted : plan.replaced).push_back(&table);
  }
  return plan;
}

}  // namespace steno::sql
