#include "sql/schema/index/vector_upkeep.h"

#include <algorithm>
#include <utility>

#include "sql/schema/index/index_expressions.h"
#include "sql/schema/index/vector_build.h"
#include "sql/schema/own_transaction.h"
#include "sql/schema/statements.h"

namespace steno::sql {
namespace {

constexpr int64_t kEntriesPerMove = 256;
// Until the entries have moved, searches find them only if the old cell ranks among the first.
// The default cell needs no such limit, because every search reads it.
constexpr size_t kCentroidsPerSplit = 4;
// After a split, so many cells around each of the first new centroids give up entries to them.
constexpr size_t kNeighborCells = 8;
constexpr size_t kCentroidsWithNeighbors = 4;
constexpr float kNeighborMargin = 1;

// Returns the centroids that would get points of the sample, or none if they would not divide it.
std::vector<vec::Point> UsefulCentroids(const CellTrainer& trainer, const float* own) {
  if (trainer.centroids().empty() || own == nullptr) return trainer.centroids();
  vec::PointRefs rivals = vec::RefsOf(trainer.centroids());
  rivals.insert(rivals.begin(), own);
  const std::vector<uint32_t> nearest =
      vec::NearestCentroids(vec::RefsOf(trainer.sample()), rivals, trainer.sample()[0].size());
  const std::set<uint32_t> chosen(nearest.begin(), nearest.end());
  std::vector<vec::Point> useful;
  for (const uint32_t rival : chosen) {
    if (rival > 0 && chosen.size() > 1) useful.push_back(trainer.centroids()[rival - 1]);
  }
  return useful;
}

class CellKeeper {
 public:
  CellKeeper(CrowdedCells crowded, VectorIndexes* node, SchemaContext* context)
      : crowded_(std::move(crowded)), node_(node), context_(*context) {}

  Task<SqlStatus> AddAllCells() {
    CO_RETURN_IF_ERROR(co_await InStep(nullptr));
    for (CellId cell = 0; cell <= cells_.last(); ++cell) crowded_.cells.insert(cell);
    co_return SqlStatus();
  }

  Task<SqlStatus> Run() {
    while (!crowded_.cells.empty() && !is_gone_) {
      const CellId cell = crowded_.cells.extract(crowded_.cells.begin()).value();
      CO_ASSIGN_OR_RETURN(int64_t excess, co_await CountIfCrowded(cell));
      if (excess > 0) {
        CO_RETURN_IF_ERROR(co_await Split(cell));
        CO_ASSIGN_OR_RETURN(excess, co_await CountIfCrowded(cell));
      }
      if (node_ != nullptr) node_->NoteTended(crowded_, cell, excess);
    }
    co_return SqlStatus();
  }

 private:
  // What a step of Move has done.
  struct Moved {
    std::optional<kv::Span> rest;
    std::vector<vec::Point> staying;
    std::set<CellId> targets;
  };

  // Runs `work` in a transaction, with the index and its cells as they are then.
  Task<SqlStatus> InStep(SchemaStep work) {
    SchemaStep step = [&] { return ReloadAndRun(&work); };
    co_return co_await CommitAtLast(std::move(step), {}, &context_);
  }

  Task<SqlStatus> ReloadAndRun(const SchemaStep* work) {
    CO_RETURN_IF_ERROR(co_await Reload());
    if (is_gone_ || !*work) co_return SqlStatus();
    co_return co_await (*work)();
  }

  Task<SqlStatus> Reload() {
    CO_ASSIGN_OR_RETURN(auto read, co_await Catalog::ReadDescriptor(context_.txn, crowded_.table,
                                                                    /*lock=*/false));
    auto* const table = read.has_value() ? std::get_if<TableDescriptor>(&*read) : nullptr;
    const IndexDescriptor* index = table == nullptr ? nullptr : table->FindIndex(crowded_.index_id);
    is_gone_ = index == nullptr || index->state != ElementState::kPublic ||
               !VectorIndex::Of(*table, *index).has_value();
    if (is_gone_) co_return SqlStatus();
    table_ = std::move(*table);
    index_ = VectorIndex::Of(table_, *table_.FindIndex(crowded_.index_id));
    if (node_ != nullptr) {
      CO_ASSIGN_OR_RETURN(const auto cached,
                          co_await VectorIndexes::Load(node_, &*index_, context_.txn));
      if (cached.has_value()) {
        cells_ = *cached;
        co_return SqlStatus();
      }
    }
    CO_ASSIGN_OR_RETURN(
        cells_, co_await VectorCells::Load(&*index_, cells_, context_.txn, context_.memory));
    co_return SqlStatus();
  }

  // Returns 0 if the cell may have that many entries.
  Task<SqlResult<int64_t>> CountIfCrowded(CellId cell) {
    int64_t excess = 0;
    SchemaStep count = [&] { return CountExcess(cell, &excess); };
    CO_RETURN_IF_ERROR(co_await InStep(std::move(count)));
    co_return is_gone_ ? 0 : excess;
  }

  Task<SqlStatus> CountExcess(CellId cell, int64_t* excess) {
    int64_t entries = 0;
    for (std::optional<kv::Span> rest = index_->CellSpan(cell); rest.has_value();) {
      CO_ASSIGN_OR_RETURN(const auto page, co_await NextPageUnvalidated(context_.txn, &rest));
      entries += std::ssize(page.rows);
    }
    const int64_t allowed = cell == kDefaultCell && cells_.last() > 0 ? 0 : index_->cell_size();
    *excess = entries > allowed && cell <= cells_.last() ? entries : 0;
    co_return SqlStatus();
  }

  // Returns the centroids that it has tried to add.
  Task<SqlResult<std::vector<vec::Point>>> AddCellsFor(CellId cell) {
    CellTrainer trainer(context_.memory, cell == kDefaultCell ? SIZE_MAX : kCentroidsPerSplit);
    CO_RETURN_IF_ERROR(co_await Move(cell, {}, &trainer));
    CO_RETURN_IF_ERROR(co_await trainer.Train(&*index_, cells_, &context_));
    const std::vector<vec::Point> added = UsefulCentroids(trainer, cells_.centroid(cell));
    const CellId last_seen = cells_.last();
    SchemaStep add = [&] { return AddUnlessSplit(cell, last_seen, &trainer, &added); };
    if (!added.empty()) CO_RETURN_IF_ERROR(co_await InStep(std::move(add)));
    co_return added;
  }

  // Another node may have split the same cell since `last_seen` was the last one.
  Task<SqlStatus> AddUnlessSplit(CellId cell, CellId last_seen, const CellTrainer* trainer,
                                 const std::vector<vec::Point>* added) {
    if (cells_.last() > last_seen) {
      const int64_t staying = std::ranges::count(cells_.Place(trainer->sample()), cell);
      if (4 * staying < 3 * std::ssize(trainer->sample())) co_return SqlStatus();
    }
    CO_RETURN_IF_ERROR(co_await cells_.Add(&*index_, *added, context_.txn));
    co_return SqlStatus();
  }

  Task<SqlStatus> Split(CellId cell) {
    const VectorCells before = cells_;
    CO_ASSIGN_OR_RETURN(const std::vector<vec::Point> added, co_await AddCellsFor(cell));
    if (added.empty()) co_return SqlStatus();
    crowded_.cells.insert(cell);
    CO_RETURN_IF_ERROR(co_await Move(cell, {}, nullptr));
    std::set<CellId> neighbors;
    for (size_t i = 0; i < std::min(added.size(), kCentroidsWithNeighbors); ++i) {
      CellRanking ranked = before.Rank(added[i], /*by_product=*/false);
      for (size_t j = 0; j < std::min(ranked.size(), kNeighborCells); ++j) {
        if (ranked.At(j) != cell) neighbors.insert(ranked.At(j));
      }
    }
    for (const CellId neighbor : neighbors) {
      CO_RETURN_IF_ERROR(co_await Move(neighbor, added, nullptr));
    }
    co_return SqlStatus();
  }

  // Moves the cell's entries to their nearest cells. If there are `rivals`, it looks only at those
  // that may be nearer to one of them. `trainer`, which may be null, gets the points that belong.
  Task<SqlStatus> Move(CellId cell, std::span<const vec::Point> rivals, CellTrainer* trainer) {
    std::vector<vec::Estimator> estimators;
    for (const vec::Point& rival : rivals) {
      estimators.emplace_back(rival, cells_.centroid(cell), false, kNeighborMargin);
    }
    for (std::optional<kv::Span> rest = index_->CellSpan(cell); rest.has_value() && !is_gone_;) {
      Moved moved;
      SchemaStep step = [&] {
        moved = {.rest = rest, .staying = {}, .targets = {}};
        return MovePage(cell, estimators, &moved);
      };
      CO_RETURN_IF_ERROR(co_await InStep(std::move(step)));
      rest = std::move(moved.rest);
      crowded_.cells.merge(moved.targets);
      if (trainer == nullptr) continue;
      for (vec::Point& point : moved.staying) trainer->Add(std::move(point));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> MovePage(CellId cell, std::span<const vec::Estimator> rivals, Moved* moved) {
    kv::Txn* const txn = context_.txn;
    CO_ASSIGN_OR_RETURN(const auto page,
                        co_await NextPageUnvalidated(txn, &moved->rest, kEntriesPerMove));
    std::vector<kv::Key> keys;
    for (size_t i = 0; i < page.rows.size(); ++i) {
      const std::string_view code = page.value(i);
      if (code.size() != vec::CodeBytes(index_->width())) co_return index_->Damaged();
      const auto is_nearer = [code](const vec::Estimator& rival) {
        return rival.LowerBound(code) < vec::SquaredRadius(code);
      };
      if (!rivals.empty() && std::ranges::none_of(rivals, is_nearer)) continue;
      keys.push_back(index_->PrimaryKey(index_->Parse(page.key(i)).row_id));
    }
    const kv::Timestamp read_at = txn->read_timestamp();
    CO_ASSIGN_OR_RETURN(VectorRows rows, co_await ReadVectors(std::move(keys)));
    const std::vector<CellId> places = cells_.Place(rows.points);
    std::vector<size_t> leaving;
    std::vector<kv::Key> row_keys;
    for (size_t i = 0; i < places.size(); ++i) {
      if (places[i] == cell) {
        moved->staying.push_back(std::move(rows.points[i]));
      } else {
        leaving.push_back(i);
        row_keys.push_back(index_->RowKey(rows.ids[i]));
      }
    }
    if (leaving.empty()) co_return SqlStatus();
    const auto locked = co_await txn->MultiGet(
        std::move(row_keys), {.lock = kv::LockStrength::kExclusive, .wait = kv::WaitPolicy::kSkip});
    if (!locked.has_value()) co_return FromKvError(locked.error());
    std::vector<IndexEntry> entries;
    for (size_t k = 0; k < leaving.size(); ++k) {
      // Every change of a vector writes this key, so an old version vouches for what was read.
      const kv::GetResult& now = (*locked)[k];
      if (now.skipped || now.version > read_at || VectorIndex::CellIn(now.value) != cell) continue;
      const size_t i = leaving[k];
      txn->Delete(index_->CodeKey(cell, rows.ids[i]));
      index_->AddEntries(rows.ids[i], rows.points[i], places[i], cells_.centroid(places[i]),
                         &entries);
      moved->targets.insert(places[i]);
    }
    for (IndexEntry& entry : entries) txn->Put(std::move(entry.key), std::move(entry.value));
    co_return SqlStatus();
  }

  // Leaves out rows that are gone or unreadable.
  Task<SqlResult<VectorRows>> ReadVectors(std::vector<kv::Key> keys) {
    VectorRows vectors;
    if (keys.empty()) co_return vectors;
    CO_ASSIGN_OR_RETURN(const auto stored, co_await GetUnvalidated(context_.txn, keys));
    const RowReader reader(&table_, &table_.primary(), AllOrdinals(table_));
    std::vector<Row> rows;
    for (size_t i = 0; i < keys.size(); ++i) {
      Row row;
      const std::optional<std::string>& value = stored[i].value;
      if (value.has_value() && reader.Decode(keys[i], *value, &row)) rows.push_back(std::move(row));
    }
    IndexExpressions expressions(&table_, &context_);
    CO_RETURN_IF_ERROR(co_await expressions.Compute(rows));
    for (const Row& row : rows) vectors.Add(*index_, row);
    co_return vectors;
  }

  CrowdedCells crowded_;  // those that are left to look at
  VectorIndexes* const node_;
  SchemaContext& context_;
  bool is_gone_ = false;
  // As the last step found them.
  TableDescriptor table_;
  std::optional<VectorIndex> index_;
  VectorCells cells_;
};

}  // namespace

Task<SqlStatus> TendCells(CrowdedCells crowded, VectorIndexes* node, SchemaContext* context) {
  CellKeeper keeper(std::move(crowded), node, context);
  co_return co_await keeper.Run();
}

Task<SqlStatus> TendAllCells(const TableDescriptor* table, DescriptorId index,
                             SchemaContext* context) {
  for (const IndexDescriptor& one : table->indexes) {
    if ((index != 0 && index != one.oid) || !VectorIndex::Of(*table, one).has_value()) continue;
    CellKeeper keeper({table->database_id, table->id, one.id}, nullptr, context);
    CO_RETURN_IF_ERROR(co_await keeper.AddAllCells());
    CO_RETURN_IF_ERROR(co_await keeper.Run());
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
