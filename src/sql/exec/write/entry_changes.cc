#include "sql/exec/write/entry_changes.h"

#include <algorithm>

#include "sql/catalog/rows/inverted_index.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus CheckNoStaleKeys(const TableDescriptor& table, std::span<const Row> old_rows,
                           std::span<const Row> new_rows) {
  for (const IndexDescriptor& index : table.indexes) {
    if (!index.stale) continue;
    const bool excludes =
        std::ranges::count(table.constraints, index.id, &ConstraintDescriptor::index_id) > 0;
    if (!index.unique && !excludes) continue;
    for (size_t i = 0; i < new_rows.size(); ++i) {
      if (!HasEntry(table, index, new_rows[i])) continue;
      const bool stays = !old_rows.empty() && HasEntry(table, index, old_rows[i]) &&
                         IndexEntryOf(table, index, old_rows[i]).key ==
                             IndexEntryOf(table, index, new_rows[i]).key;
      if (stays) continue;
      return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                          "index \"" + index.name + "\" takes no new keys until it is rebuilt")
          .WithDetail("An upgrade has changed the results of its regular expression.")
          .WithHint("Try again later. If steno.jobs shows no build, follow steno.problems.");
    }
  }
  return {};
}

EntryChanges EntryChangesOf(const TableDescriptor& table, std::span<const Row> old_rows,
                            std::span<const Row> new_rows, RowVersion version) {
  EntryChanges changes;
  auto& [removed, open, puts, unique_keys_change] = changes;
  for (size_t i = 0; i < new_rows.size(); ++i) {
    kv::Key old_key = PrimaryKeyOf(table, old_rows[i]);
    kv::Key new_key = PrimaryKeyOf(table, new_rows[i]);
    bool key_changed = old_key != new_key;
    if (key_changed) removed.push_back(std::move(old_key));
    puts.emplace_back(std::move(new_key), PrimaryValueOf(table, new_rows[i], version));
    for (const IndexDescriptor& index : table.indexes) {
      if (index.inverted) ReplaceInverted(table, index, old_rows[i], new_rows[i], &removed, &puts);
      if (index.primary || index.inverted) continue;
      const bool had = HasEntry(table, index, old_rows[i]);
      const bool has = HasEntry(table, index, new_rows[i]);
      IndexEntry old_entry;
      if (had) old_entry = IndexEntryOf(table, index, old_rows[i]);
      IndexEntry new_entry;
      if (has) new_entry = IndexEntryOf(table, index, new_rows[i]);
      const bool stays = old_entry.key == new_entry.key;
      if (stays && old_entry.value == new_entry.value) continue;
      if (had && old_entry.must_be_unique && IsOpen(index)) {
        open.push_back({old_entry.key, std::move(old_entry.value), i, &index, stays});
      } else if (had && !stays) {
        removed.push_back(old_entry.key);
      }
      if (!stays) {
        key_changed = key_changed || new_entry.must_be_unique;
      }
      if (!has || !Writable(index)) continue;
      puts.emplace_back(std::move(new_entry.key), std::move(new_entry.value));
    }
    unique_keys_change = unique_keys_change || key_changed;
  }
  return changes;
}

}  // namespace steno::sql
