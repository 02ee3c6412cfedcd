#include "sql/exec/search/vector_writer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/catalog/catalog.h"
#include "sql/exec/operators.h"
#include "sql/exec/search/vector_indexes.h"

namespace steno::sql {
namespace {

// Between two looks at whether the statement is cancelled.
constexpr size_t kVectorsAtOnce = 64;

Task<SqlStatus> RemoveVectors(const VectorIndex* index, std::vector<std::string> ids,
                              kv::Txn* txn) {
  std::vector<kv::Key> keys;
  keys.reserve(ids.size());
  for (const std::string& id : ids) keys.push_back(index->RowKey(id));
  // The entry may have moved since the transaction's snapshot.
  const auto cells =
      co_await txn->MultiGet(keys, {.lock = kv::LockStrength::kExclusive, .newest = true});
  if (!cells.has_value()) co_return FromKvError(cells.error());
  for (size_t i = 0; i < ids.size(); ++i) {
    const std::optional<CellId> cell = VectorIndex::CellIn((*cells)[i].value);
    if (cell.has_value()) txn->Delete(index->CodeKey(*cell, ids[i]));
    // Also if it is absent: a build that is about to add the row must notice.
    txn->Delete(std::move(keys[i]));
  }
  co_return SqlStatus();
}

Task<SqlStatus> AddVectors(const VectorIndex* index, std::vector<const Row*> rows,
                           ExecContext* context) {
  VectorIndexes* const node = context->vector_indexes;
  CO_ASSIGN_OR_RETURN(const auto loaded, co_await VectorIndexes::Load(node, index, context->txn));
  const VectorCells cells = loaded.value_or(VectorCells());
  for (size_t first = 0; first < rows.size(); first += kVectorsAtOnce) {
    if (first > 0) CO_RETURN_IF_ERROR(CheckCancel(*context));
    VectorRows some;
    for (size_t i = first; i < std::min(first + kVectorsAtOnce, rows.size()); ++i) {
      some.Add(*index, *rows[i]);
    }
    std::vector<CellId> placed;
    for (IndexEntry& entry : some.Entries(*index, cells, &placed)) {
      context->txn->Put(std::move(entry.key), std::move(entry.value));
    }
    if (node != nullptr) node->NoteAdded(context->writers, *index, placed);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> WriteVectorEntries(const TableDescriptor* table, std::span<const Row> old_rows,
                                   std::span<const Row> new_rows, ExecContext* context) {
  for (const IndexDescriptor& descriptor : table->indexes) {
    const std::optional<VectorIndex> index = VectorIndex::Of(*table, descriptor);
    if (!index.has_value()) continue;
    // An expression that gives no vector now may have given one when the row was written.
    const auto ordinal = static_cast<size_t>(table->OrdinalOf(descriptor.columns[0].column_id));
    const bool is_computed = descriptor.partial() || table->columns[ordinal].only_in_indexes();
    std::vector<std::string> removed;
    std::vector<const Row*> added;
    for (size_t i = 0; i < std::max(old_rows.size(), new_rows.size()); ++i) {
      const std::string_view before = old_rows.empty() ? "" : index->ValueOf(old_rows[i]);
      const std::string_view after = new_rows.empty() ? "" : index->ValueOf(new_rows[i]);
      if (!before.empty() || (is_computed && !old_rows.empty())) {
        std::string id = index->RowIdOf(old_rows[i]);
        if (!new_rows.empty() && before == after && id == index->RowIdOf(new_rows[i])) continue;
        removed.push_back(std::move(id));
      }
      if (!after.empty()) added.push_back(&new_rows[i]);
    }
    if (!removed.empty()) {
      CO_RETURN_IF_ERROR(co_await RemoveVectors(&*index, std::move(removed), context->txn));
    }
    if (added.empty() || descriptor.state == ElementState::kDeleteOnly) continue;
    CO_RETURN_IF_ERROR(co_await AddVectors(&*index, std::move(added), context));
  }
  co_return SqlStatus();
}

void NoteBulkVectors(const TableDescriptor& table, size_t rows, ExecContext* context) {
  for (const IndexDescriptor& descriptor : table.indexes) {
    const std::optional<VectorIndex> index = VectorIndex::Of(table, descriptor);
    if (!index.has_value() || context->vector_indexes == nullptr) continue;
    context->vector_indexes->NoteAdded(context->writers, *index, std::vector(rows, kDefaultCell));
  }
}

}  // namespace steno::sql
