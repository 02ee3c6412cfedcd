#include "sql/exec/partition_probes.h"

#include <algorithm>
#include <utility>

#include "kv/api/limits.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/exec/batch_size.h"
#include "sql/exec/paced.h"
#include "sql/plan/actuals.h"
#include "sql/plan/partition_pruning.h"
#include "sql/plan/scan_spans.h"

namespace steno::sql {
namespace {

// The first read has so many. Later ones have more if each probe finds few rows.
constexpr size_t kProbesPerReadMin = 128;
// What the rows behind the index entries of one read may take.
constexpr int64_t kProbedBytesMax = 4 << 20;

}  // namespace

PartitionProbes::PartitionProbes(const LookupJoinNode& node, ExecContext* context)
    : node_(node),
      plan_(*node.partitions),
      context_(context),
      probes_per_read_(kProbesPerReadMin) {}

RowSource& PartitionProbes::SourceOf(size_t leaf) {
  const PartitionLookups::Leaf& lookup = plan_.leaves[leaf];
  return sources_.try_emplace(leaf, lookup.table, lookup.index_id, lookup.ordinals, context_)
      .first->second;
}

SqlStatus PartitionProbes::AddProbes(const PartitionLookups::Level& level, const Row& input,
                                     size_t row) {
  EvalContext& eval = *context_->eval;
  if (!level.table->is_partitioned()) {
    const PartitionLookups::Leaf& leaf = plan_.leaves[level.leaf];
    ASSIGN_OR_RETURN(std::optional<kv::Span> span,
                     SpanOfRange(*leaf.table, leaf.index_id, leaf.range, input, eval));
    if (span.has_value()) probes_.push_back({row, level.leaf, *std::move(span)});
    return {};
  }
  std::vector<bool>& selected = selected_[&level];
  if (selected.empty()) {
    ASSIGN_OR_RETURN(selected, SelectPartitions(*level.table, level.selector.get(), eval));
  }
  std::vector<bool> of_row;
  if (const ScanNode* const by = level.row_selector.get()) {
    ASSIGN_OR_RETURN(const std::optional<kv::Span> span,
                     SpanOfRange(*by->table, by->index_id, by->ranges[0], input, eval));
    if (!span.has_value()) return {};
    of_row = PartitionsIn(*level.table, std::span(&*span, 1));
  }
  for (const PartitionLookups::Level& child : level.children) {
    if (!selected[child.place] || (!of_row.empty() && !of_row[child.place])) continue;
    RETURN_IF_ERROR(AddProbes(child, input, row));
  }
  return {};
}

SqlResult<size_t> PartitionProbes::List(const Batch& input, size_t begin) {
  probes_.clear();
  next_ = read_end_ = 0;
  rest_.reset();
  const size_t most = LookupsPerRead(*context_, probes_per_read_);
  size_t end = begin;
  for (size_t before = 0; end < input.rows(); ++end) {
    // The next row probably has as many probes as the last one.
    if (end > begin && (2 * probes_.size()) - before > most) break;
    before = probes_.size();
    RETURN_IF_ERROR(AddProbes(plan_.root, input.GetRow(end), end));
  }
  return end;
}

Task<SqlStatus> PartitionProbes::ReadProbes() {
  if (context_->low_priority) co_await context_->host->Pace();
  shares_.clear();
  read_end_ = std::min(probes_.size(), next_ + LookupsPerRead(*context_, probes_per_read_));
  std::map<std::pair<kv::Key, kv::Key>, size_t> known;  // equal spans are read once
  for (size_t i = next_; i < read_end_; ++i) {
    Probe& probe = probes_[i];
    std::vector<kv::Span>& of_leaf = shares_[probe.leaf].spans;
    const auto [it, is_new] =
        known.emplace(std::pair(probe.span.start, probe.span.end), of_leaf.size());
    if (is_new) of_leaf.push_back(std::move(probe.span));
    probe.page = it->second;
  }
  std::vector<kv::Span> spans;
  bool filters = node_.residual != nullptr;
  for (const auto& [leaf, share] : shares_) {
    spans.insert(spans.end(), share.spans.begin(), share.spans.end());
    filters = filters || plan_.leaves[leaf].filter != nullptr;
    if (context_->actuals == nullptr) continue;
    context_->actuals->parts[&plan_.leaves[leaf].range].loops += std::ssize(share.spans);
  }
  lookups_ += std::ssize(spans);
  const bool needs_one = node_.type == JoinType::kSemi || node_.type == JoinType::kAnti;
  const kv::ScanOptions options{.max_rows = needs_one && !filters ? 1 : 0,
                                .snapshot = context_->ReadSnapshot()};
  auto read = co_await context_->TxnFor(*node_.table)->MultiScan(std::move(spans), options);
  if (!read.has_value()) co_return FromKvError(read.error());
  size_t at = 0;
  size_t most_rows = 0;
  int64_t bytes = 0;
  for (auto& [leaf, share] : shares_) {
    for (const kv::Span& span : share.spans) {
      kv::ScanPage& entries = (*read)[at++];
      most_rows = std::max(most_rows, entries.rows.rows.size());
      RowSource::Page& page = share.pages.emplace_back();
      if (entries.resume.has_value()) page.rest = kv::Span{*std::move(entries.resume), span.end};
      CO_ASSIGN_OR_RETURN(page.rows, SourceOf(leaf).Adopt(std::move(entries.rows), 0));
    }
    bytes += BytesOf(share.pages);
  }
  // The spans share one page, but each returns a row, however large.
  probes_per_read_ =
      std::max(kProbesPerReadMin, static_cast<size_t>(kScanPageRows) / ((2 * most_rows) + 1));
  probes_per_read_ = std::min(probes_per_read_, RowsPerBatch(at, bytes));
  co_return co_await FetchRows();
}

Task<SqlStatus> PartitionProbes::FetchRows() {
  std::vector<kv::ExpectedRead> reads;
  for (const auto& [leaf, share] : shares_) {
    if (!SourceOf(leaf).direct()) SourceOf(leaf).ListFetch(share.pages, &reads);
  }
  kv::ExpectationPtr expected;
  if (reads.size() > 1 && !IsPaced(*context_)) {
    expected = context_->TxnFor(*node_.table)->Expect(std::move(reads));
  }
  int64_t bytes_left = kProbedBytesMax;
  for (auto& [leaf, share] : shares_) {
    RowSource& source = SourceOf(leaf);
    if (!source.direct()) {
      const int64_t before = source.fetched_bytes();
      CO_RETURN_IF_ERROR(
          co_await source.Fetch(&share.pages, &share.spans, /*reverse=*/false, bytes_left));
      bytes_left -= source.fetched_bytes() - before;
    }
    for (RowSource::Page& page : share.pages) NamePartition(leaf, &page);
  }
  co_return SqlStatus();
}

void PartitionProbes::NamePartition(size_t leaf, RowSource::Page* page) const {
  if (plan_.tableoid < 0) return;
  for (Row& row : page->rows.rows) {
    row[static_cast<size_t>(plan_.tableoid)] = Datum::Int(plan_.leaves[leaf].table->id);
  }
}

Task<SqlResult<std::optional<PartitionProbes::Page>>> PartitionProbes::NextPage(size_t row) {
  if (rest_.has_value() && probes_[next_ - 1].row == row) {
    const size_t leaf = probes_[next_ - 1].leaf;
    CO_ASSIGN_OR_RETURN(later_page_,
                        co_await SourceOf(leaf).Scan(*std::move(rest_), /*reverse=*/false, 0));
    rest_ = std::move(later_page_.rest);
    NamePartition(leaf, &later_page_);
    co_return std::optional(Page{&later_page_.rows.rows, &plan_.leaves[leaf]});
  }
  rest_.reset();
  // A semi or anti join leaves a row at its first match.
  while (next_ < probes_.size() && probes_[next_].row < row) ++next_;
  if (next_ == probes_.size() || probes_[next_].row > row) co_return std::optional<Page>();
  if (next_ >= read_end_) CO_RETURN_IF_ERROR(co_await ReadProbes());
  const Probe& probe = probes_[next_++];
  const RowSource::Page& page = shares_.at(probe.leaf).pages[probe.page];
  rest_ = page.rest;
  co_return std::optional(Page{&page.rows.rows, &plan_.leaves[probe.leaf]});
}

}  // namespace steno::sql
