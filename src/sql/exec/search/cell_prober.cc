#include "sql/exec/search/cell_prober.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "sql/exec/charges.h"
#include "sql/exec/search/vector_indexes.h"

namespace steno::sql {

CellProber::CellProber(const VectorIndex* index, VectorCells cells, vec::Point query, float margin,
                       ExecContext* context)
    : index_(*index),
      cells_(std::move(cells)),
      query_(std::move(query)),
      by_product_(index->metric() == vec::Metric::kNegativeProduct),
      margin_(margin),
      context_(*context),
      order_(cells_.Rank(query_, by_product_)) {}

int64_t CellProber::bytes() const {
  return static_cast<int64_t>(candidates_.capacity() * sizeof(Entry) + ids_.capacity());
}

// A cell that is waiting for its split should not cost another round.
double CellProber::PagesPerCell() const {
  constexpr size_t kUsualKeyBytes = 24;
  const auto bytes = static_cast<double>(vec::CodeBytes(query_.size()) + kUsualKeyBytes);
  return 2 * static_cast<double>(index_.cell_size()) *
         std::max(1.0 / kScanPageRows, bytes / kScanPageBytes);
}

Task<SqlStatus> CellProber::Probe(size_t count, double worst) {
  constexpr size_t kCellsMax = 192;
  constexpr double kPagesMax = 12;
  count = std::clamp(count, open_.size(), kCellsMax);
  double page_count = std::min(std::ceil(static_cast<double>(count) * PagesPerCell()), kPagesMax);
  // Like every scan, it gets one page without asking.
  Charges reply(&context_);
  if (!reply.Add(static_cast<int64_t>(page_count - 1) * kScanPageBytes).has_value()) {
    reply.GiveBackAll();
    page_count = 1;
  }
  count = std::min(count, static_cast<size_t>(std::ceil(page_count / PagesPerCell())));
  for (size_t rank = probed_ + open_.size(); rank < std::min(probed_ + count, cells()); ++rank) {
    const CellId cell = rank == 0 ? kDefaultCell : order_.At(rank - 1);
    open_.push_back({cell, static_cast<uint32_t>(rank),
                     vec::Estimator(query_, cells_.centroid(cell), by_product_, margin_),
                     index_.CellSpan(cell)});
  }
  std::vector<kv::Span> spans;
  spans.reserve(open_.size());
  for (const OpenCell& cell : open_) spans.push_back(cell.rest);
  kv::Txn* const txn = context_.TxnFor(index_.table());
  const kv::ScanOptions options{.pages = static_cast<uint8_t>(page_count),
                                .snapshot = context_.ReadSnapshot()};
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
    candidates_.push_back({bound, cell->rank, ids_.size(), id.size()});
    ids_.append(id);
  }
  cell->entries += std::ssize(page.rows);
  entries_ += std::ssize(page.rows);
  return {};
}

// Writers report cells sooner. A build leaves some a little too large, which is not worth a split.
void CellProber::Close(const OpenCell& cell) const {
  const int64_t allowed = cell.id == kDefaultCell && cells_.last() > 0 ? 0 : 2 * index_.cell_size();
  if (cell.entries <= allowed || context_.vector_indexes == nullptr) return;
  context_.vector_indexes->NoteCrowded(index_, cell.id, cell.entries);
}

std::vector<CellProber::Candidate> CellProber::Take(size_t count, double worst) {
  std::erase_if(candidates_, [worst](const Entry& entry) { return entry.bound > worst; });
  const auto end =
      candidates_.begin() + static_cast<std::ptrdiff_t>(std::min(count, candidates_.size()));
  std::partial_sort(candidates_.begin(), end, candidates_.end());
  std::vector<Candidate> taken;
  for (const Entry& best : std::span(candidates_.begin(), end)) {
    taken.push_back({ids_.substr(best.id_offset, best.id_size), best.rank});
  }
  candidates_.erase(candidates_.begin(), end);
  return taken;
}

}  // namespace steno::sql
