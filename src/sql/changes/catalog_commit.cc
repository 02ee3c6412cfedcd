#include "sql/changes/catalog_commit.h"

#include <map>
#include <set>

namespace steno::sql {

CatalogCommit PlanCatalogCommit(const StreamCatalog& before, const StreamCatalog& after) {
  std::map<DescriptorId, const TableDescriptor*> earlier;
  for (const TablePtr& table : before.snapshot().tables) earlier[table->id] = table.get();
  const auto is_truncated = [&](const StreamTable& table) {
    const auto found = earlier.find(table.stored->id);
    return found != earlier.end() && found->second->truncations != table.stored->truncations;
  };
  // A TRUNCATE message empties the whole published table, with all its partitions.
  std::set<DescriptorId> emptied;
  CatalogCommit plan;
  for (const StreamTable& table : after.tables()) {
    if (is_truncated(table) && (table.actions & Publication::kTruncate) != 0 &&
        emptied.insert(table.published->id).second) {
      plan.truncated.push_back(&table);
    }
  }
  std::map<DescriptorId, uint32_t> primary_indexes;
  for (const StreamTable& table : after.tables()) {
    primary_indexes[table.stored->id] = table.stored->primary().id;
    const bool filled = !earlier.contains(table.stored->id) || is_truncated(table) ||
                        emptied.contains(table.published->id);
    (filled ? plan.filled : plan.kept).push_back(&table);
  }
  for (const StreamTable& table : before.tables()) {
    const auto found = primary_indexes.find(table.stored->id);
    const bool stays =
        found != primary_indexes.end() && found->second == table.stored->primary().id;
    if (!stays && !emptied.contains(table.published->id)) plan.replaced.push_back(&table);
  }
  return plan;
}

}  // namespace steno::sql
