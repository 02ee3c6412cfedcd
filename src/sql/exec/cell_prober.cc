#include "sql/exec/cell_prober.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "sql/exec/vector_indexes.h"

namespace steno::sql {

CellProber::CellProber(const VectorIndex* index, VectorCells cells, vec::Point query, float margin,
                       ExecContext* context)
    : index_(*index),
      cells_(std::move(cells)),
      query_(std::move(query)),
      by_product_(index->metric() == vec::Metric::kNegativeProduct),
      margin_(margin),
      context_(*context),
      order_(cells_.Rank(query_, by_product_)) {
  order_.insert(order_.begin(), kDefaultCell);
}

int64_t CellProber::bytes() const {
  return static_cast<int64_t>(heap_.capacity() * sizeof(Entry) + ids_.capacity());
}

Task<SqlStatus> CellProber::Probe(size_t count, double worst) {
  // The spans of a read share one page.
  const auto at_once =
      static_cast<size_t>(std::clamp<int64_t>(kScanPageRows / index_.cell_size(), 1, /*hi=*/128));
  const size_t end = std::min(probed_ + std::min(count, at_once), order_.size());
  for (size_t rank = probed_ + open_.size(); rank < end; ++rank) {
    const CellId cell = order_[rank];
    open_.push_back({static_cast<uint32_t>(rank),
                     vec::Estimator(query_, cells_.centroid(cell), by_product_, margin_),
                     index_.CellSpan(cell)});
  }
  std::vector<kv::Span> spans;
  spans.reserve(open_.size());
  for (const OpenCell& cell : open_) spans.push_back(cell.rest);
  kv::Txn* const txn = context_.TxnFor(index_.table());
  const kv::ScanOptions options{.snapshot = context_.ReadSnapshot()};
  CO_ASSIGN_OR_RETURN(auto pages, co_await ScanUnvalidated(txn, std::move(spans), options));
  std::vector<OpenCell> unfinished;
  for (size_t i = 0; i < pages.size(); ++i) {
    CO_RETURN_IF_ERROR(AddPage(pages[i].rows, worst, &open_[i]));
    if (pages[i].resume.has_value() && *pages[i].resume < open_[i].rest.end) {
      open_[i].rest.start = *std::move(pages[i].resume);
      unfinished.push_back(std::move(open_[i]));
    } else {
      Close(open_[i]);
      ++probed_;
    }
  }
  open_ = std::move(unfinished);
  co_return SqlStatus();
}

SqlStatus CellProber::AddPage(const kv::ScanReply& page, double worst, OpenCell* cell) {
  const size_t code_bytes = vec::CodeBytes(query_.size());
  const size_t prefix_size = index_.CodeKey(kDefaultCell, "").size();
  for (size_t i = 0; i < page.rows.size(); ++i) {
    if (page.value(i).size() != code_bytes) return index_.Damaged();
    const float bound = cell->estimator.LowerBound(page.value(i));
    if (bound > worst) continue;
    const std::string_view id = page.key(i).substr(prefix_size);
    heap_.push_back({bound, cell->rank, ids_.size(), id.size()});
    std::push_heap(heap_.begin(), heap_.end());
    ids_.append(id);
  }
  cell->entries += std::ssize(page.rows);
  entries_ += std::ssize(page.rows);
  return {};
}

void CellProber::Close(const OpenCell& cell) const {
  const CellId id = order_[cell.rank];
  const int64_t allowed = id == kDefaultCell && cells_.last() > 0 ? 0 : index_.cell_size();
  if (cell.entries <= allowed || context_.vector_indexes == nullptr) return;
  context_.vector_indexes->NoteCrowded(index_, id, cell.entries);
}

std::vector<CellProber::Candidate> CellProber::Take(size_t count, double worst) {
  std::vector<Candidate> taken;
  while (taken.size() < count && !heap_.empty() && heap_.front().bound <= worst) {
    std::pop_heap(heap_.begin(), heap_.end());
    taken.push_back({ids_.substr(heap_.back().id_offset, heap_.back().id_size), heap_.back().rank});
    heap_.pop_back();
  }
  return taken;
}

}  // namespace steno::sql
