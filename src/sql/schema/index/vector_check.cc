#include "sql/schema/index/vector_check.h"

#include <map>
#include <set>
#include <utility>

#include "sql/schema/statements.h"

namespace steno::sql {

Task<SqlResult<std::vector<kv::GetResult>>> VectorCheck::Get(std::vector<kv::Key> keys, bool lock) {
  if (keys.empty()) co_return std::vector<kv::GetResult>();
  kv::GetOptions options;
  // Locking fails if they have changed since they were read, at every isolation level.
  if (lock) options.lock = kv::LockStrength::kExclusive;
  auto got = co_await context_.txn->MultiGet(std::move(keys), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return *std::move(got);
}

void VectorCheck::Report(Damage::Kind kind, std::string_view row_id) {
  const TableDescriptor& table = index_.table();
  std::string example = "an unreadable entry";
  Row row;
  const RowReader reader(&table, &table.primary(), AllOrdinals(table));
  if (!row_id.empty() && reader.Decode(index_.PrimaryKey(row_id), "", &row)) {
    const KeyDescription key = DescribeKey(table, table.primary(), row);
    example = "(" + key.columns + ")=(" + key.values + ")";
  }
  damage_.push_back({kind, index_.descriptor().name, std::move(example), {}});
}

Task<SqlResult<std::vector<std::optional<CellId>>>> VectorCheck::Verify(const VectorRows* rows) {
  std::vector<kv::Key> keys;
  keys.reserve(rows->ids.size());
  for (const std::string& id : rows->ids) keys.push_back(index_.RowKey(id));
  CO_ASSIGN_OR_RETURN(const auto named, co_await Get(keys, /*lock=*/false));
  std::vector<std::optional<CellId>> cells;
  for (size_t i = 0; i < keys.size(); ++i) {
    cells.push_back(VectorIndex::CellIn(named[i].value));
    keys[i] = index_.CodeKey(cells[i].value_or(kDefaultCell), rows->ids[i]);
  }
  CO_ASSIGN_OR_RETURN(const auto codes, co_await Get(std::move(keys), /*lock=*/false));
  // Last, because the read timestamp may have moved on to more cells.
  CO_ASSIGN_OR_RETURN(cells_,
                      co_await VectorCells::Load(&index_, cells_, context_.txn, context_.memory));
  for (size_t i = 0; i < cells.size(); ++i) {
    std::optional<CellId>& cell = cells[i];
    if (cell.has_value() &&
        (*cell > cells_.last() ||
         codes[i].value != vec::Encode(rows->points[i], cells_.centroid(*cell)))) {
      cell.reset();
    }
  }
  co_return cells;
}

Task<SqlStatus> VectorCheck::FindStray(const kv::ScanReply* page) {
  using Kind = VectorIndex::ParsedKey::Kind;
  const TableDescriptor& table = index_.table();
  std::vector<kv::Key> keys;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    const std::string_view id = index_.Parse(page->key(i)).row_id;
    if (!id.empty()) keys.push_back(index_.PrimaryKey(id));
  }
  CO_ASSIGN_OR_RETURN(const auto stored, co_await Get(keys, /*lock=*/false));
  const RowReader reader(&table, &table.primary(), AllOrdinals(table));
  // An unreadable row is reported by itself; its entries may be all that is left of it.
  std::set<kv::Key> unreadable;
  std::vector<Row> rows;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!stored[i].value.has_value()) continue;
    if (reader.Decode(keys[i], *stored[i].value, &rows.emplace_back())) continue;
    rows.pop_back();
    unreadable.insert(keys[i]);
  }
  IndexExpressions expressions(&table, &context_);
  CO_RETURN_IF_ERROR(co_await expressions.Compute(rows));
  VectorRows vectors;
  for (const Row& row : rows) vectors.Add(index_, row);
  CO_ASSIGN_OR_RETURN(const auto cells, co_await Verify(&vectors));
  std::map<std::string_view, std::optional<CellId>> cell_of;
  for (size_t i = 0; i < cells.size(); ++i) cell_of[vectors.ids[i]] = cells[i];
  std::vector<kv::Key> stray;
  std::vector<kv::Key> relied_on;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    const VectorIndex::ParsedKey key = index_.Parse(page->key(i));
    const std::optional<CellId> cell = cell_of[key.row_id];
    const bool is_right = key.kind == Kind::kCode ? cell == key.cell : cell.has_value();
    if (is_right || key.kind == Kind::kOfCells) continue;
    if (unreadable.contains(index_.PrimaryKey(key.row_id))) continue;
    Report(Damage::Kind::kStrayEntry, key.row_id);
    stray.emplace_back(page->key(i));
    relied_on.insert(relied_on.end(), {index_.RowKey(key.row_id), index_.PrimaryKey(key.row_id)});
  }
  if (!repairs_) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await Get(std::move(relied_on), /*lock=*/true));
  for (kv::Key& key : stray) context_.txn->Delete(std::move(key));
  co_return SqlStatus();
}

Task<SqlStatus> VectorCheck::FindMissing(const std::vector<Row>* rows) {
  VectorRows vectors;
  for (const Row& row : *rows) vectors.Add(index_, row);
  CO_ASSIGN_OR_RETURN(const auto cells, co_await Verify(&vectors));
  VectorRows missing;
  std::vector<kv::Key> relied_on;
  for (size_t i = 0; i < cells.size(); ++i) {
    if (cells[i].has_value()) continue;
    const std::string& id = missing.ids.emplace_back(vectors.ids[i]);
    missing.points.push_back(std::move(vectors.points[i]));
    Report(Damage::Kind::kMissingEntry, id);
    relied_on.insert(relied_on.end(), {index_.RowKey(id), index_.PrimaryKey(id)});
  }
  if (!repairs_) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await Get(std::move(relied_on), /*lock=*/true));
  for (IndexEntry& entry : missing.Entries(index_, cells_)) {
    context_.txn->Put(std::move(entry.key), std::move(entry.value));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
