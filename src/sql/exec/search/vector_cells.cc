#include "sql/exec/search/vector_cells.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "sql/catalog/catalog.h"
#include "sql/exec/memory_account.h"

namespace steno::sql {
namespace {

constexpr uint8_t kCellsVersion = 1;

int64_t BytesPerCentroid(size_t width) {
  constexpr size_t kOverhead = 128;
  return static_cast<int64_t>(width * sizeof(float) + kOverhead);
}

std::string EncodeCellsHead(size_t count, uint64_t digest) {
  ByteWriter out;
  out.U8(kCellsVersion);
  out.U32(static_cast<uint32_t>(count));
  out.U64(digest);
  return out.Take();
}

}  // namespace

Task<SqlResult<std::vector<kv::GetResult>>> GetUnvalidated(kv::Txn* txn,
                                                           std::vector<kv::Key> keys) {
  auto got = co_await txn->MultiGet(keys, {});
  if (!got.has_value()) co_return FromKvError(got.error());
  txn->Use(txn->last_read(), {.to_end = false, .last = {}, .unused = std::move(keys)});
  co_return *std::move(got);
}

Task<SqlResult<std::vector<kv::ScanPage>>> ScanUnvalidated(kv::Txn* txn,
                                                           std::vector<kv::Span> spans,
                                                           kv::ScanOptions options) {
  auto pages = co_await txn->MultiScan(std::move(spans), std::move(options));
  if (!pages.has_value()) co_return FromKvError(pages.error());
  const kv::ReadId last = txn->last_read();
  for (size_t behind = pages->size(); last != 0 && behind > 0; --behind) {
    txn->Use(last + 1 - behind, {.to_end = false, .last = {}, .unused = {}});
  }
  co_return *std::move(pages);
}

Task<SqlResult<kv::ScanReply>> NextPageUnvalidated(kv::Txn* txn, std::optional<kv::Span>* rest,
                                                   int64_t max_rows) {
  std::vector<kv::Span> spans = {**rest};
  const kv::ScanOptions options{.max_rows = max_rows};
  CO_ASSIGN_OR_RETURN(auto pages, co_await ScanUnvalidated(txn, std::move(spans), options));
  if (pages[0].resume.has_value() && *pages[0].resume < (*rest)->end) {
    (*rest)->start = *std::move(pages[0].resume);
  } else {
    rest->reset();
  }
  co_return std::move(pages[0].rows);
}

CellId CellRanking::At(size_t rank) {
  constexpr size_t kFirstSorted = 256;
  if (rank >= sorted_) {
    const auto is_better = [](const Scored& a, const Scored& b) {
      return a.score != b.score ? a.score < b.score : a.cell < b.cell;
    };
    const auto begin = cells_.begin() + static_cast<std::ptrdiff_t>(sorted_);
    sorted_ = std::min(std::max(4 * rank, kFirstSorted), cells_.size());
    const auto end = cells_.begin() + static_cast<std::ptrdiff_t>(sorted_);
    std::nth_element(begin, end, cells_.end(), is_better);
    std::sort(begin, end, is_better);
  }
  return cells_[rank].cell;
}

Task<SqlResult<std::optional<VectorCells>>> VectorCells::TryLoad(const VectorIndex* index,
                                                                 VectorCells known, kv::Txn* txn,
                                                                 MemoryPool* memory) {
  std::vector<kv::Key> keys = {index->HeadKey()};
  CO_ASSIGN_OR_RETURN(const auto got, co_await GetUnvalidated(txn, std::move(keys)));
  const std::optional<std::string>& head = got[0].value;
  if (!head.has_value()) co_return std::optional(VectorCells());
  ByteReader in(*head);
  uint8_t version = 0;
  CellId last = 0;
  if (!in.U8(&version) || version != kCellsVersion || !in.U32(&last)) co_return index->Damaged();
  if (last > VectorCells().Room(*index, memory)) co_return std::optional<VectorCells>();
  // What is known may be of another index with the same keys, such as a temporary one.
  std::vector<VectorCells> starts = {std::move(known), VectorCells()};
  for (VectorCells& cells : starts) {
    if (cells.count_ != last) cells.finder_ = nullptr;
    cells.count_ = std::min(cells.count_, last);
    if (cells.count_ < last) {
      CO_ASSIGN_OR_RETURN(const bool fits, co_await cells.Extend(index, last, txn, memory));
      if (!fits) co_return std::optional<VectorCells>();
    }
    if (cells.Head() == head) co_return std::optional(std::move(cells));
  }
  co_return index->Damaged();
}

Task<SqlResult<VectorCells>> VectorCells::Load(const VectorIndex* index, VectorCells known,
                                               kv::Txn* txn, MemoryPool* memory) {
  CO_ASSIGN_OR_RETURN(auto cells, co_await TryLoad(index, std::move(known), txn, memory));
  if (!cells.has_value()) co_return NodeOutOfMemory(memory == nullptr ? 0 : memory->limit_bytes());
  co_return *std::move(cells);
}

Task<SqlResult<bool>> VectorCells::Extend(const VectorIndex* index, CellId last, kv::Txn* txn,
                                          MemoryPool* memory) {
  auto list = count_ == 0 ? std::make_shared<List>() : std::make_shared<List>(*list_);
  list->owners.resize(count_);
  list->points.resize(count_);
  list_ = list;
  std::optional<kv::Span> rest =
      kv::Span{index->CentroidKey(count_ + 1), index->CentroidKey(last + 1)};
  while (rest.has_value()) {
    CO_ASSIGN_OR_RETURN(const kv::ScanReply page, co_await NextPageUnvalidated(txn, &rest));
    for (size_t i = 0; i < page.rows.size(); ++i) {
      const std::string_view bytes = page.value(i);
      if (bytes.size() != index->width() * sizeof(float)) co_return index->Damaged();
      auto centroid = std::make_shared<Centroid>(memory);
      if (!centroid->memory.Add(BytesPerCentroid(index->width()))) co_return false;
      centroid->point.resize(index->width());
      std::memcpy(centroid->point.data(), bytes.data(), bytes.size());
      centroid->digest = Checksum(bytes, digest());
      list->points.push_back(centroid->point.data());
      list->owners.push_back(std::move(centroid));
      ++count_;
    }
  }
  co_return true;
}

int64_t VectorCells::BytesMax(const MemoryPool* memory) {
  return (memory == nullptr ? kStatementMemoryBytesMax : memory->limit_bytes()) / 4;
}

size_t VectorCells::Room(const VectorIndex& index, const MemoryPool* memory) const {
  const int64_t most = BytesMax(memory) / BytesPerCentroid(index.width());
  return static_cast<size_t>(std::max<int64_t>(most - count_, 0));
}

std::span<const float* const> VectorCells::centroids() const {
  if (count_ == 0) return {};
  return std::span(list_->points).first(count_);
}

int64_t VectorCells::bytes() const {
  return count_ == 0 ? 0 : count_ * BytesPerCentroid(list_->owners[0]->point.size());
}

std::optional<std::string> VectorCells::Head() const {
  if (count_ == 0) return std::nullopt;
  return EncodeCellsHead(count_, digest());
}

VectorCells VectorCells::ForManyPoints() const {
  VectorCells cells = *this;
  if (finder_ != nullptr || count_ == 0) return cells;
  cells.finder_ =
      std::make_shared<vec::CentroidFinder>(centroids(), list_->owners[0]->point.size());
  return cells;
}

std::vector<CellId> VectorCells::Place(std::span<const vec::Point> points) const {
  if (count_ == 0 || points.empty()) return std::vector(points.size(), kDefaultCell);
  const vec::PointRefs refs = vec::RefsOf(points);
  std::vector<CellId> cells = finder_ != nullptr
                                  ? finder_->Find(refs)
                                  : vec::NearestCentroids(refs, centroids(), points[0].size());
  for (size_t i = 0; i < cells.size(); ++i) {
    cells[i] = vec::IsMeasurable(points[i]) ? cells[i] + 1 : kDefaultCell;
  }
  return cells;
}

CellRanking VectorCells::Rank(const vec::Point& query, bool by_product) const {
  const vec::Kernels& kernels = vec::FastestKernels();
  std::vector<float> scores(count_);
  if (by_product) {
    std::ranges::transform(centroids(), scores.begin(), [&](const float* point) {
      return -kernels.floats.product(query.data(), point, query.size());
    });
  } else {
    kernels.squared_l2_to_each(query.data(), centroids(), query.size(), scores.data());
  }
  std::vector<CellRanking::Scored> scored(count_);
  for (CellId i = 0; i < count_; ++i) scored[i] = {scores[i], i + 1};
  return CellRanking(std::move(scored));
}

std::vector<IndexEntry> VectorCells::KeysToAdd(const VectorIndex& index,
                                               std::span<const vec::Point> added) const {
  std::vector<IndexEntry> keys;
  CellId cell = count_;
  uint64_t all = digest();
  for (const vec::Point& point : added) {
    std::string bytes(reinterpret_cast<const char*>(point.data()), point.size() * sizeof(float));
    all = Checksum(bytes, all);
    keys.push_back({index.CentroidKey(++cell), std::move(bytes)});
  }
  if (!added.empty()) keys.push_back({index.HeadKey(), EncodeCellsHead(cell, all)});
  return keys;
}

Task<SqlResult<bool>> VectorCells::Add(const VectorIndex* index, std::span<const vec::Point> added,
                                       kv::Txn* txn) const {
  const auto head = co_await txn->Get(index->HeadKey(), {.lock = kv::LockStrength::kExclusive});
  if (!head.has_value()) co_return FromKvError(head.error());
  if (head->value != Head()) co_return false;
  for (IndexEntry& entry : KeysToAdd(*index, added)) {
    txn->Put(std::move(entry.key), std::move(entry.value));
  }
  co_return true;
}

void VectorRows::Add(const VectorIndex& index, std::span<const Datum> row) {
  std::optional<vec::Point> point = index.PointOf(row);
  if (!point.has_value()) return;
  ids.push_back(index.RowIdOf(row));
  points.push_back(*std::move(point));
}

std::vector<IndexEntry> VectorRows::Entries(const VectorIndex& index, const VectorCells& cells,
                                            std::vector<CellId>* placed) const {
  std::vector<CellId> places = cells.Place(points);
  std::vector<IndexEntry> entries;
  for (size_t i = 0; i < places.size(); ++i) {
    index.AddEntries(ids[i], points[i], places[i], cells.centroid(places[i]), &entries);
  }
  if (placed != nullptr) *placed = std::move(places);
  return entries;
}

}  // namespace steno::sql
