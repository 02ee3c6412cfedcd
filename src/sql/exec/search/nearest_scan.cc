#include "sql/exec/search/nearest_scan.h"

#include <cmath>
#include <utility>

#include "base/status_macros.h"
#include "sql/exec/charges.h"
#include "sql/exec/operators.h"
#include "sql/exec/search/distance_cutoff.h"
#include "sql/exec/search/nearest_searcher.h"
#include "sql/plan/actuals.h"
#include "sql/plan/nearest_search.h"

namespace steno::sql {
namespace {

// Each search reads its cells anew, so the searches are few.
constexpr size_t kSearchGrowth = 6;
constexpr size_t kSearchedRowsMax = 8192;

class NearestScanCursor : public Cursor {
 public:
  NearestScanCursor(const ScanNode& node, ExecContext* context)
      : node_(node), search_(*node.nearest), context_(context), found_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(opened_, true) && !Prepare()) OpenScan();
    if (scan_ == nullptr && found_.empty() && NeedsMore()) CO_RETURN_IF_ERROR(co_await Search());
    if (scan_ == nullptr) co_return found_.Pop(out);
    co_return co_await scan_->Next(out);
  }
  void WantTop(const TopRows& top) override { top_ = top; }
  void Sift(const RowSieve* sieve) override {
    sieve_ = sieve;
    if (scan_ != nullptr) scan_->Sift(sieve);
  }
  void Close() override {
    if (scan_ != nullptr) scan_->Close();
  }

 private:
  // Returns false if the ordinary scan has to answer. That also reports what is wrong with a query.
  bool Prepare() {
    const auto cutoff = context_->shared.distance_cutoffs.find(search_.top);
    if (cutoff == context_->shared.distance_cutoffs.end() ||
        node_.lock.strength != kv::LockStrength::kNone) {
      return false;
    }
    cutoff_ = cutoff->second;
    request_.limit = cutoff_->rows();
    if (search_.radius != nullptr) {
      const SqlResult<Datum> radius = EvaluateConstant(*search_.radius, *context_->eval);
      if (!radius.has_value() || radius->is_null() || !std::isfinite(radius->as_double())) {
        return false;
      }
      request_.radius = radius->as_double();
      request_.includes_radius = search_.includes_radius;
    }
    index_ = VectorIndex::Of(*node_.table, *node_.table->FindIndex(search_.index_id));
    const SqlResult<Datum> query = EvaluateConstant(*search_.query, *context_->eval);
    if (!index_.has_value() || !query.has_value() || query->is_null()) return false;
    std::optional<vec::Point> point = index_->PointOf(*query);
    if (!point.has_value() || !vec::IsMeasurable(*point)) return false;
    request_.query = *std::move(point);
    return true;
  }

  bool NeedsMore() const { return !reached_.has_value() || *reached_ < cutoff_->distance(); }

  Task<SqlStatus> Search() {
    request_.rows = request_.rows == 0 ? request_.limit : request_.rows * kSearchGrowth;
    if (cutoff_->distance() < request_.radius) {
      request_.radius = cutoff_->distance();
      request_.includes_radius = true;
    }
    charges_.GiveBackAll();
    std::optional<std::vector<Neighbor>> neighbors;
    if (request_.rows <= kSearchedRowsMax) {
      CO_ASSIGN_OR_RETURN(neighbors, co_await FindNeighbors(&node_, &*index_, &request_, context_));
    }
    if (!neighbors.has_value()) {
      OpenScan();
      co_return SqlStatus();
    }
    reached_ = neighbors->size() < request_.rows ? INFINITY : neighbors->back().distance;
    for (Neighbor& neighbor : *neighbors) {
      CO_RETURN_IF_ERROR(charges_.AddBeyond(BytesOf(neighbor.row)));
      request_.skipped.insert(std::move(neighbor.key));
      found_.Push(std::move(neighbor.row));
    }
    co_return SqlStatus();
  }

  void OpenScan() {
    if (context_->actuals != nullptr) ++context_->actuals->parts[&search_].loops;
    scan_ = MakeScan(node_, context_, request_.skipped.empty() ? nullptr : &request_.skipped);
    scan_->WantTop(top_);
    scan_->Sift(sieve_);
  }

  const ScanNode& node_;
  const NearestSearch& search_;
  ExecContext* const context_;
  Charges charges_{context_};
  TopRows top_;  // only if no join or filter lies between this and the sort
  const RowSieve* sieve_ = nullptr;
  bool opened_ = false;
  std::shared_ptr<const DistanceCutoff> cutoff_;
  std::optional<VectorIndex> index_;
  NeighborRequest request_;
  std::optional<double> reached_;  // the searches have found the rows up to this distance
  RowQueue found_;
  CursorPtr scan_;  // if set, it gives all other rows
};

}  // namespace

CursorPtr MakeNearestScan(const ScanNode& node, ExecContext* context) {
  return std::make_unique<NearestScanCursor>(node, context);
}

}  // namespace steno::sql
