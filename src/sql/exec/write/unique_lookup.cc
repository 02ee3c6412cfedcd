#include "sql/exec/write/unique_lookup.h"

#include <numeric>
#include <utility>
#include <vector>

#include "sql/types/errors.h"

namespace steno::sql {

SqlError DamagedRow() {
  return errors::DataCorrupted("a damaged row or index entry");
}

Task<SqlResult<std::optional<Row>>> LockRowByUniqueKey(kv::Txn* txn, const TableDescriptor* table,
                                                       const IndexDescriptor* index, kv::Key key) {
  const kv::GetOptions options{.lock = kv::LockStrength::kExclusive};
  // Whoever changes or deletes a row locks the row, and not its index entries.
  kv::GetOptions of_entry = options;
  of_entry.locks_only_absence = !index->primary;
  auto got = co_await txn->Get(key, of_entry);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<Row>();
  kv::Key primary = key;
  if (!index->primary) {
    const RowReader reader(table, index, {});
    if (!reader.PrimaryKey(key, *got->value, &primary)) co_return DamagedRow();
    got = co_await txn->Get(primary, options);
    if (!got.has_value()) co_return FromKvError(got.error());
    if (!got->value.has_value()) co_return DamagedRow();
  }
  std::vector<int> ordinals(table->columns.size());
  std::iota(ordinals.begin(), ordinals.end(), 0);
  Row row;
  const RowReader reader(table, &table->primary(), ordinals);
  if (!reader.Decode(primary, *got->value, &row)) co_return DamagedRow();
  co_return std::optional<Row>(std::move(row));
}

}  // namespace steno::sql
