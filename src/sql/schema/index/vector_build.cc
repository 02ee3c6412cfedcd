#include "sql/schema/index/vector_build.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/sorted_rows.h"
#include "sql/schema/index/index_expressions.h"
#include "sql/schema/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kSampleBytesMax = 192 << 20;
// Fewer sampled points would make poor centroids. Cells that turn out too large are split later.
constexpr size_t kPointsPerCentroidMin = 8;
constexpr int64_t kTrainingStepUs = 1'000'000;

Task<SqlStatus> SendVectorKeys(kv::RowSorter* keys, kv::Txn* txn) {
  std::optional<kv::Key> duplicate;
  kv::SortedRows sorted = keys->Sort(&duplicate);
  if (duplicate.has_value()) co_return errors::Internal("two rows have the same index entry");
  const auto written = co_await txn->BulkWrite(std::move(sorted), /*must_be_absent=*/true);
  co_return written.has_value() ? SqlStatus() : FromKvError(written.error());
}

// Adds the entries, and sends them once they fill a chunk.
Task<SqlStatus> AddVectorKeys(std::vector<IndexEntry> entries, kv::RowSorter* keys, kv::Txn* txn) {
  for (const IndexEntry& entry : entries) {
    keys->Add(entry.key, entry.value);
    if (keys->bytes() < kv::kRowsBytes / 2) continue;
    CO_RETURN_IF_ERROR(co_await SendVectorKeys(keys, txn));
  }
  co_return SqlStatus();
}

// Sends the rest, and waits for all.
Task<SqlStatus> FinishVectorKeys(kv::RowSorter* keys, kv::Txn* txn) {
  if (!keys->empty()) CO_RETURN_IF_ERROR(co_await SendVectorKeys(keys, txn));
  co_return co_await SendVectorKeys(keys, txn);
}

using VectorVisitor = std::function<Task<SqlStatus>(VectorRows)>;

Task<SqlStatus> VisitVectors(std::vector<Row> rows, const VectorIndex* index,
                             IndexExpressions* expressions, SchemaContext* context,
                             const VectorVisitor* visit) {
  constexpr size_t kRowsAtOnce = 256;
  for (Row& row : rows) row.resize(index->table().columns.size());
  CO_RETURN_IF_ERROR(co_await expressions->Compute(rows));
  for (size_t first = 0; first < rows.size(); first += kRowsAtOnce) {
    CO_RETURN_IF_ERROR(context->host->CheckCancel());
    VectorRows some;
    for (size_t i = first; i < std::min(first + kRowsAtOnce, rows.size()); ++i) {
      some.Add(*index, rows[i]);
    }
    CO_RETURN_IF_ERROR(co_await (*visit)(std::move(some)));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ForEachVectorPage(const TableDescriptor* from, const VectorIndex* index,
                                  SchemaContext* context, VectorVisitor visit) {
  IndexExpressions expressions(&index->table(), context);
  std::function<Task<SqlStatus>(std::vector<Row>)> visit_page = [&](std::vector<Row> rows) {
    return VisitVectors(std::move(rows), index, &expressions, context, &visit);
  };
  co_return co_await ForEachPage(from, context, std::move(visit_page));
}

Task<SqlStatus> AddToSample(VectorRows rows, CellTrainer* trainer) {
  for (vec::Point& point : rows.points) trainer->Add(std::move(point));
  co_return SqlStatus();
}

Task<SqlStatus> WriteFirstCells(const TableDescriptor* from, const VectorIndex* index,
                                SchemaContext* context) {
  CellTrainer trainer(context->memory);
  VectorVisitor sample = [&](VectorRows rows) { return AddToSample(std::move(rows), &trainer); };
  CO_RETURN_IF_ERROR(co_await ForEachVectorPage(from, index, context, std::move(sample)));
  CO_RETURN_IF_ERROR(co_await trainer.Train(index, VectorCells(), context));
  kv::RowSorter keys;
  std::vector<IndexEntry> entries = VectorCells().KeysToAdd(*index, trainer.centroids());
  CO_RETURN_IF_ERROR(co_await AddVectorKeys(std::move(entries), &keys, context->txn));
  co_return co_await FinishVectorKeys(&keys, context->txn);
}

}  // namespace

void CellTrainer::Add(vec::Point point) {
  constexpr size_t kOverhead = 64;
  if (!vec::IsMeasurable(point)) return;
  const auto bytes =
      static_cast<int64_t>((sample_.size() + 1) * (point.size() * sizeof(float) + kOverhead));
  const bool has_all = seen_++ == std::ssize(sample_);
  if (has_all && bytes <= std::min(kSampleBytesMax, VectorCells::BytesMax(pool_)) &&
      memory_.Resize(bytes)) {
    sample_.push_back(std::move(point));
  } else if (const uint64_t place = rng_.Below(static_cast<uint64_t>(seen_));
             place < sample_.size()) {
    sample_[place] = std::move(point);
  }
}

bool CellTrainer::Step(const VectorIndex& index, const VectorCells& cells) {
  const size_t room = std::min(cells.Room(index, pool_), most_);
  if (seen_ <= index.cell_size() || sample_.empty() || room == 0) return true;
  if (!clustering_.has_value()) {
    // Cells start half full.
    auto wanted = static_cast<size_t>(2 * seen_ / index.cell_size());
    if (seen_ > std::ssize(sample_)) {
      wanted = std::min(wanted, sample_.size() / kPointsPerCentroidMin + 2);
    }
    clustering_.emplace(vec::RefsOf(sample_), index.width(), std::min(wanted, room));
  }
  if (!clustering_->done()) clustering_->Step();
  if (!clustering_->done()) return false;
  centroids_ = clustering_->centroids();
  centroids_.resize(std::min(centroids_.size(), room));
  return true;
}

Task<SqlStatus> CellTrainer::Train(const VectorIndex* index, VectorCells cells,
                                   SchemaContext* context) {
  while (!Step(*index, cells)) {
    CO_RETURN_IF_ERROR(context->host->CheckCancel());
    co_await Yield();
  }
  co_return SqlStatus();
}

Task<SqlStatus> FillVectorIndex(const TableDescriptor* from, const VectorIndex* index,
                                SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await WriteFirstCells(from, index, context));
  CO_ASSIGN_OR_RETURN(
      const VectorCells stored,
      co_await VectorCells::Load(index, VectorCells(), context->txn, context->memory));
  const VectorCells cells = stored.ForManyPoints();
  kv::RowSorter keys;
  std::function<Task<SqlStatus>(VectorRows)> add = [&](const VectorRows& rows) {
    return AddVectorKeys(rows.Entries(*index, cells), &keys, context->txn);
  };
  CO_RETURN_IF_ERROR(co_await ForEachVectorPage(from, index, context, std::move(add)));
  co_return co_await FinishVectorKeys(&keys, context->txn);
}

Task<SqlResult<bool>> OnlineVectorBuild::Train(const VectorIndex* index) {
  if (std::exchange(index_id_, index->descriptor().id) != index->descriptor().id) {
    trainer_.emplace(context_.memory);
    unsampled_ = kv::keys::IndexSpan(index->table().key_id(), index->table().primary().id);
  }
  CO_ASSIGN_OR_RETURN(cells_,
                      co_await VectorCells::Load(index, cells_, context_.txn, context_.memory));
  if (cells_.last() > 0) trainer_.reset();
  const int64_t until_us = context_.db->Now().wall_us() + kTrainingStepUs;
  while (trainer_.has_value() && context_.db->Now().wall_us() < until_us) {
    CO_RETURN_IF_ERROR(context_.host->CheckCancel());
    if (unsampled_.has_value()) {
      CO_RETURN_IF_ERROR(co_await SamplePage(index));
    } else if (!trainer_->Step(*index, cells_)) {
      co_await Yield();
    } else if (trainer_->centroids().empty()) {
      trainer_.reset();
    } else {
      // The next step finds these cells, or those of another builder.
      CO_RETURN_IF_ERROR(co_await cells_.Add(index, trainer_->centroids(), context_.txn));
      break;
    }
  }
  co_return !trainer_.has_value();
}

Task<SqlStatus> OnlineVectorBuild::SamplePage(const VectorIndex* index) {
  const TableDescriptor& table = index->table();
  CO_ASSIGN_OR_RETURN(const kv::ScanReply page,
                      co_await NextPageUnvalidated(context_.txn, &unsampled_));
  const RowReader reader(&table, &table.primary(), AllOrdinals(table));
  std::vector<Row> rows(page.rows.size());
  for (size_t i = 0; i < rows.size(); ++i) {
    if (reader.Decode(page.key(i), page.value(i), &rows[i])) continue;
    co_return errors::DataCorrupted("a row of table \"" + table.name + "\" cannot be read");
  }
  IndexExpressions expressions(&table, &context_);
  CO_RETURN_IF_ERROR(co_await expressions.Compute(rows));
  for (const Row& row : rows) {
    if (std::optional<vec::Point> point = index->PointOf(row)) trainer_->Add(*std::move(point));
  }
  co_return SqlStatus();
}

Task<SqlStatus> OnlineVectorBuild::Add(const VectorIndex* index, const std::vector<Row>* rows) {
  VectorRows all;
  for (const Row& row : *rows) all.Add(*index, row);
  if (all.ids.empty()) co_return SqlStatus();
  cells_ = cells_.ForManyPoints();
  // Before the locks, which keep writers waiting.
  std::vector<IndexEntry> entries = all.Entries(*index, cells_);
  std::vector<kv::Key> keys;
  keys.reserve(all.ids.size());
  for (const std::string& id : all.ids) keys.push_back(index->RowKey(id));
  const auto known =
      co_await context_.txn->MultiGet(std::move(keys), {.lock = kv::LockStrength::kExclusive});
  if (!known.has_value()) co_return FromKvError(known.error());
  for (size_t i = 0; i < entries.size(); ++i) {
    if ((*known)[i / 2].value.has_value()) continue;
    context_.txn->Put(std::move(entries[i].key), std::move(entries[i].value));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
