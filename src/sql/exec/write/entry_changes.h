// Which keys an update of rows deletes and puts. Pure. Internal to this directory.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

inline bool Writable(const IndexDescriptor& index) {
  return index.state != ElementState::kDeleteOnly;
}

inline bool IsOpen(const IndexDescriptor& index) {
  return index.unique && index.state == ElementState::kWriteOnly;
}

// An entry of a unique index that is being filled, where another row may have its key.
struct OpenEntry {
  kv::Key key;
  std::string value;
  size_t row;
  const IndexDescriptor* index;
  bool stays;
};

struct EntryChanges {
  std::vector<kv::Key> removed;
  std::vector<OpenEntry> open;  // removed too, unless another row has the key
  std::vector<std::pair<kv::Key, std::string>> puts;
  bool moves_unique_keys = false;
};

// 55000 if a row needs a new entry in a stale index that has a constraint, where its conflicts
// could be missed. `old_rows` are what the rows replace; empty for new rows.
SqlStatus CheckNoStaleKeys(const TableDescriptor& table, std::span<const Row> old_rows,
                           std::span<const Row> new_rows);

// `new_rows[i]` replaces `old_rows[i]`.
EntryChanges EntryChangesOf(const TableDescriptor& table, std::span<const Row> old_rows,
                            std::span<const Row> new_rows, RowVersion version);

}  // namespace steno::sql
