#include "sql/exec/search/vector_indexes.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/catalog/temporary.h"

namespace steno::sql {
namespace {

// Lets reports gather, as each round opens a session.
constexpr int64_t kTendAfterNs = 50'000'000;
constexpr int64_t kForgetUnusedNs = 300'000'000'000;

}  // namespace

Task<SqlResult<std::optional<VectorCells>>> VectorIndexes::Load(VectorIndexes* node,
                                                                const VectorIndex* index,
                                                                kv::Txn* txn) {
  if (node == nullptr) co_return co_await VectorCells::TryLoad(index, VectorCells(), txn, nullptr);
  const Id id(index->table().id, index->descriptor().id);
  VectorCells known;
  {
    absl::MutexLock lock(&node->mu_);
    known = node->Use(id).cells;
  }
  CO_ASSIGN_OR_RETURN(auto cells, co_await VectorCells::TryLoad(index, known, txn, node->memory_));
  if (cells.has_value() && cells->last() > 0 && !cells->SharesListWith(known)) {
    node->Remember(id, *cells);
  }
  co_return cells;
}

VectorIndexes::Known& VectorIndexes::Use(Id id) {
  if (!std::exchange(expires_, true)) scope_->Spawn(executor_, Expire());
  Known& known = known_[id];
  known.last_use = ++uses_;
  return known;
}

void VectorIndexes::Remember(Id id, VectorCells cells) {
  absl::MutexLock lock(&mu_);
  Use(id).cells = std::move(cells);
  int64_t bytes = 0;
  for (const auto& [other, known] : known_) bytes += known.cells.bytes();
  while (bytes > VectorCells::BytesMax(memory_)) {
    const auto oldest =
        std::ranges::min_element(known_, {}, [](const auto& one) { return one.second.last_use; });
    bytes -= oldest->second.cells.bytes();
    known_.erase(oldest);
  }
}

void VectorIndexes::NoteAdded(const OpenWriters* writers, const VectorIndex& index,
                              std::span<const CellId> cells) {
  if (IsTemporary(index.table().id)) return;
  absl::MutexLock lock(&mu_);
  Added& added = added_[writers][{index.table().id, index.descriptor().id}];
  added.database = index.table().database_id;
  added.cell_size = index.cell_size();
  for (const CellId cell : cells) ++added.rows[cell];
  has_added_ = true;
}

void VectorIndexes::EndTransaction(const OpenWriters* writers) {
  if (!has_added_) return;
  absl::MutexLock lock(&mu_);
  const auto ended = added_.extract(writers);
  has_added_ = !added_.empty();
  if (ended.empty()) return;
  for (const auto& [id, added] : ended.mapped()) {
    Known& known = Use(id);
    for (const auto& [cell, rows] : added.rows) {
      Watch& watch = known.watches[cell];
      watch.added += rows;
      // Other nodes add rows too, so only counting the cell's entries can tell.
      if (watch.added < std::max(added.cell_size / 4, watch.stuck)) continue;
      watch.added = 0;
      Report(added.database, id, cell);
    }
  }
}

void VectorIndexes::NoteCrowded(const VectorIndex& index, CellId cell, int64_t entries) {
  if (IsTemporary(index.table().id) || !index.table().as_of.empty()) return;
  const Id id(index.table().id, index.descriptor().id);
  absl::MutexLock lock(&mu_);
  if (entries >= 2 * Use(id).watches[cell].stuck) Report(index.table().database_id, id, cell);
}

void VectorIndexes::NoteTended(const CrowdedCells& of, CellId cell, int64_t stuck_entries) {
  absl::MutexLock lock(&mu_);
  Use({of.table, of.index_id}).watches[cell].stuck = stuck_entries;
}

void VectorIndexes::Report(DescriptorId database, Id id, CellId cell) {
  const CrowdedCells none{database, id.first, id.second};
  crowded_.try_emplace(id, none).first->second.cells.insert(cell);
  if (!std::exchange(tends_, true)) scope_->Spawn(executor_, TendAll());
}

// Indexes take turns.
std::optional<CrowdedCells> VectorIndexes::TakeCrowded() {
  absl::MutexLock lock(&mu_);
  tends_ = !crowded_.empty();
  if (!tends_) return std::nullopt;
  auto next = crowded_.upper_bound(last_tended_);
  if (next == crowded_.end()) next = crowded_.begin();
  last_tended_ = next->first;
  return std::move(crowded_.extract(next).mapped());
}

Task<void> VectorIndexes::TendAll() {
  for (;;) {
    co_await Sleep(kTendAfterNs);
    std::optional<CrowdedCells> next = TakeCrowded();
    if (!next.has_value()) co_return;
    co_await tend_(*std::move(next));
  }
}

// Returns whether anything is left.
bool VectorIndexes::ForgetUnused(uint64_t* since) {
  absl::MutexLock lock(&mu_);
  std::erase_if(known_, [since](const auto& one) { return one.second.last_use <= *since; });
  *since = uses_;
  expires_ = !known_.empty();
  return expires_;
}

Task<void> VectorIndexes::Expire() {
  for (uint64_t since = 0;;) {
    co_await Sleep(kForgetUnusedNs);
    if (!ForgetUnused(&since)) co_return;
  }
}

}  // namespace steno::sql
