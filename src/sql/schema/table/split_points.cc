#include "sql/schema/table/split_points.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "kv/api/kept_boundaries.h"
#include "kv/api/keys.h"
#include "sql/catalog/temporary.h"

namespace steno::sql {
namespace {

bool KeepsKeyEncoding(const TableDescriptor& before, const IndexDescriptor& old_index,
                      const TableDescriptor& after, const IndexDescriptor& index) {
  const auto type_in = [](const TableDescriptor& table, const IndexColumn& part) {
    return table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))].type;
  };
  return old_index.columns == index.columns &&
         std::ranges::all_of(index.columns, [&](const IndexColumn& part) {
           return type_in(before, part) == type_in(after, part);
         });
}

}  // namespace

Task<SqlStatus> KeepSplitPoints(const TableDescriptor* before, const TableDescriptor* after,
                                SchemaContext* context) {
  if (IsTemporary(after->id)) co_return SqlStatus();
  std::vector<std::pair<kv::Key, kv::Key>> prefixes;
  for (const IndexDescriptor& index : after->indexes) {
    const auto old_index = std::ranges::find(before->indexes, index.oid, &IndexDescriptor::oid);
    if (old_index == before->indexes.end()) continue;
    if (!KeepsKeyEncoding(*before, *old_index, *after, index)) continue;
    prefixes.emplace_back(kv::keys::IndexPrefix(before->key_id(), old_index->id),
                          kv::keys::IndexPrefix(after->key_id(), index.id));
  }
  const auto copied =
      co_await kv::CopyKeptBoundaries(context->db, context->txn, std::move(prefixes));
  if (!copied.has_value()) co_return FromKvError(copied.error());
  co_return SqlStatus();
}

}  // namespace steno::sql
