#include "sql/exec/search/nearest_searcher.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/exec/measured.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_source.h"
#include "sql/exec/search/cell_prober.h"
#include "sql/exec/search/vector_indexes.h"
#include "sql/plan/nearest_search.h"

namespace steno::sql {
namespace {

// A search may always fetch so many rows. Beyond, this part of the table costs as much as its scan.
constexpr double kFetchedRowsMin = 2048;
constexpr double kFetchedPartMax = 0.125;
constexpr size_t kFirstFetch = 32;
constexpr size_t kFetchMax = 256;

// How hard a search tries.
struct SearchEffort {
  double cells = 0;  // to probe without a filter
  float margin = 0;  // see vec::Estimator
};

double NumberSetting(const ExecContext& context, std::string_view name, double otherwise) {
  const auto text = context.session == nullptr ? std::nullopt : context.session->setting(name);
  double value = 0;
  return text.has_value() && absl::SimpleAtod(*text, &value) ? value : otherwise;
}

SearchEffort EffortOf(const VectorIndex& index, CellId cells, const ExecContext& context) {
  constexpr double kDefaultEfSearch = 40;
  const double usual = std::max(12.0, 1.5 * std::sqrt(cells));
  double factor = NumberSetting(context, "hnsw.ef_search", kDefaultEfSearch) / kDefaultEfSearch;
  if (MethodOf(index.descriptor()).name == kIvfflatMethod.name) {
    const double part = NumberSetting(context, "ivfflat.probes", 1) /
                        static_cast<double>(index.Option("lists", 100));
    // As in pgvector, probing all lists gives the exact answer.
    if (part >= 1) return {cells + 1.0, std::numeric_limits<float>::infinity()};
    factor = std::max(1.0, part * cells / usual);
  }
  return {usual * factor, static_cast<float>(std::min(1 + std::sqrt(factor), 4.0))};
}

// For EXPLAIN ANALYZE: see PlanActuals::parts.
void CountSearchWork(const ScanNode& scan, int64_t PlanActuals::Part::* counter, int64_t count,
                     ExecContext* context) {
  if (context->actuals != nullptr) context->actuals->parts[scan.nearest.get()].*counter += count;
}

// One attempt, at one read timestamp.
class NearestSearcher {
 public:
  enum class Outcome : uint8_t { kFound, kReadTimeMoved, kNeedsScan };

  NearestSearcher(const ScanNode* scan, const VectorIndex* index, const NeighborRequest* request,
                  ExecContext* context)
      : scan_(*scan),
        search_(*scan->nearest),
        index_(*index),
        request_(*request),
        wanted_(request->rows),
        keeps_ties_(search_.top->keys.size() > 1),
        context_(*context),
        source_(scan->table, scan->table->primary().id, scan->ordinals, context) {}
  NearestSearcher(const NearestSearcher&) = delete;
  ~NearestSearcher() { context_.memory.Release(charged_bytes_); }

  Task<SqlResult<Outcome>> Run() {
    kv::Txn* const txn = context_.TxnFor(*scan_.table);
    CO_ASSIGN_OR_RETURN(auto cells,
                        co_await VectorIndexes::Load(context_.vector_indexes, &index_, txn));
    if (!cells.has_value()) co_return Outcome::kNeedsScan;
    const kv::Timestamp read_at = txn->read_timestamp();
    effort_ = EffortOf(index_, cells->last(), context_);
    CellProber prober(&index_, *std::move(cells), request_.query, effort_.margin, &context_);
    for (size_t fetch = std::max(kFirstFetch, 2 * wanted_);;) {
      CO_RETURN_IF_ERROR(CheckCancel(context_));
      if (!Charge(prober.bytes())) co_return Outcome::kNeedsScan;
      if (const size_t missing = CellsMissing(prober); missing > 0) {
        const int64_t before = prober.entries();
        CO_RETURN_IF_ERROR(co_await prober.Probe(missing, WorstScore()));
        CountSearchWork(scan_, &PlanActuals::Part::rows, prober.entries() - before, &context_);
        // An entry that was moved in between could be missed.
        if (txn->read_timestamp() != read_at) co_return Outcome::kReadTimeMoved;
        continue;
      }
      auto candidates = prober.Take(std::min(fetch, kFetchMax), WorstScore());
      if (!candidates.empty()) {
        if (CostsTooMuch(prober)) co_return Outcome::kNeedsScan;
        CO_RETURN_IF_ERROR(co_await Fetch(std::move(candidates)));
        fetch = kFetchMax;
        continue;
      }
      const bool has_enough = best_.size() >= wanted_ || request_.has_radius();
      goal_ = has_enough ? CellsToConfirm() : 2 * prober.probed();
      if (prober.probed() >= std::min(goal_, prober.cells())) {
        co_return has_enough ? Outcome::kFound : Outcome::kNeedsScan;
      }
    }
  }

  std::vector<Neighbor> TakeNeighbors() {
    NoteRemoved(scan_, refused_, &context_);
    return std::move(best_);
  }

 private:
  bool Charge(int64_t of_prober) {
    int64_t bytes = of_prober + fetched_bytes_;
    for (const Neighbor& neighbor : best_) bytes += BytesOf(neighbor.row);
    if (bytes <= charged_bytes_) return true;
    return context_.memory.Charge(bytes - std::exchange(charged_bytes_, bytes)).has_value();
  }

  // The fewer rows pass the filter and the joins, the farther away the nearest of them are.
  double CellsForFilter() const {
    const double for_filter = 1 + static_cast<double>(refused_) / (passed_ + 1);
    const double for_joins = static_cast<double>(wanted_) / static_cast<double>(request_.limit);
    return effort_.cells * std::cbrt(for_filter * for_joins);
  }

  size_t CellsMissing(const CellProber& prober) const {
    // Nearly empty cells do not count as whole ones.
    const double entries_min = std::max(effort_.cells * static_cast<double>(index_.cell_size()) / 4,
                                        16 * static_cast<double>(wanted_));
    size_t goal = std::max(goal_, static_cast<size_t>(CellsForFilter()) + 1);
    if (prober.probed() >= goal && static_cast<double>(prober.entries()) < entries_min) {
      goal = prober.probed() + (prober.probed() + 1) / 2;
    }
    goal = std::min(goal, prober.cells());
    if (goal > prober.probed()) return goal - prober.probed();
    return prober.has_open_cells() ? 1 : 0;
  }

  // A result from one of the last cells suggests that there are more behind them.
  size_t CellsToConfirm() const {
    size_t farthest = 0;
    for (const Neighbor& one : best_) farthest = std::max(farthest, fetched_.at(one.key));
    return std::min(3 * farthest, static_cast<size_t>(4 * CellsForFilter()));
  }

  bool CostsTooMuch(const CellProber& prober) const {
    const double rows = static_cast<double>(prober.entries()) *
                        static_cast<double>(prober.cells()) / static_cast<double>(prober.probed());
    const auto wanted = static_cast<double>(wanted_);
    const double budget = std::max({kFetchedRowsMin, 8 * static_cast<double>(request_.limit),
                                    std::min(rows * kFetchedPartMax, search_.fetched_rows_max)});
    const auto fetched = static_cast<double>(fetched_.size());
    const bool is_hopeless = !request_.has_radius() &&
                             wanted * (1 + static_cast<double>(refused_) / (passed_ + 1)) > budget;
    return fetched > budget || is_hopeless;
  }

  // The highest score, in the terms of vec::Estimator, that can still get a row a place.
  double WorstScore() const {
    constexpr double kCosineRounding = 1e-6;
    const double distance = best_.size() < wanted_ ? request_.radius : best_[wanted_ - 1].distance;
    if (index_.metric() == vec::Metric::kL2) return distance * distance;
    return index_.metric() == vec::Metric::kCosine ? 2 * distance + kCosineRounding : distance;
  }

  Task<SqlStatus> Fetch(std::vector<CellProber::Candidate> candidates) {
    constexpr int64_t kBytesPerKey = 96;
    std::vector<kv::Key> keys;
    for (const CellProber::Candidate& candidate : candidates) {
      kv::Key key = index_.PrimaryKey(candidate.row_id);
      if (request_.skipped.contains(key)) continue;
      fetched_bytes_ += kBytesPerKey + std::ssize(key);
      // An old snapshot may show a row's entry from before it moved, beside the own new one.
      if (fetched_.emplace(key, candidate.rank).second) keys.push_back(std::move(key));
    }
    CountSearchWork(scan_, &PlanActuals::Part::removed_rows, std::ssize(keys), &context_);
    while (!keys.empty()) {
      CO_ASSIGN_OR_RETURN(RowSource::Found found, co_await source_.Get(keys, LockMode()));
      keys.erase(keys.begin(), keys.begin() + static_cast<std::ptrdiff_t>(found.keys_read));
      RowSource::Rows& rows = found.rows;
      for (size_t i = 0; i < rows.rows.size(); ++i) {
        CO_RETURN_IF_ERROR(Consider(std::move(rows.rows[i]), std::move(rows.keys[i])));
      }
    }
    std::ranges::stable_sort(best_, {}, &Neighbor::distance);
    size_t kept = std::min(wanted_, best_.size());
    while (keeps_ties_ && kept < best_.size() && best_[kept].distance == best_[kept - 1].distance) {
      ++kept;
    }
    best_.resize(kept);
    co_return SqlStatus();
  }

  SqlStatus Consider(Row row, kv::Key key) {
    if (search_.filter != nullptr) {
      ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*search_.filter, row, *context_.eval));
      if (passes.is_null() || !passes.as_bool()) {
        ++refused_;
        return {};
      }
    }
    ++passed_;
    ASSIGN_OR_RETURN(const Datum measured, EvaluateOn(*search_.distance, row, *context_.eval));
    if (measured.is_null()) return {};
    const double distance = measured.as_double();
    if (distance < request_.radius || (distance == request_.radius && request_.includes_radius)) {
      best_.push_back({distance, std::move(key), std::move(row)});
    }
    return {};
  }

  const ScanNode& scan_;
  const NearestSearch& search_;
  const VectorIndex& index_;
  const NeighborRequest& request_;
  const size_t wanted_;
  const bool keeps_ties_;  // for the sort's other keys
  ExecContext& context_;
  RowSource source_;
  SearchEffort effort_;
  size_t goal_ = 0;                    // cells to probe
  std::map<kv::Key, size_t> fetched_;  // with the ranks of their cells
  double passed_ = 0;
  int64_t refused_ = 0;
  std::vector<Neighbor> best_;  // by distance
  int64_t fetched_bytes_ = 0;
  int64_t charged_bytes_ = 0;
};

}  // namespace

Task<SqlResult<std::optional<std::vector<Neighbor>>>> FindNeighbors(const ScanNode* scan,
                                                                    const VectorIndex* index,
                                                                    const NeighborRequest* request,
                                                                    ExecContext* context) {
  constexpr int kAttemptsMax = 3;
  using enum NearestSearcher::Outcome;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    NearestSearcher searcher(scan, index, request, context);
    CO_ASSIGN_OR_RETURN(const NearestSearcher::Outcome outcome, co_await searcher.Run());
    if (outcome == kFound) co_return std::optional(searcher.TakeNeighbors());
    if (outcome == kNeedsScan) break;
  }
  co_return std::optional<std::vector<Neighbor>>();
}

}  // namespace steno::sql
