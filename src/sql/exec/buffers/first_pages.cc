#include "sql/exec/buffers/first_pages.h"

#include <algorithm>

#include "sql/exec/batch_size.h"
#include "sql/exec/operators.h"
#include "sql/exec/paced.h"
#include "sql/plan/read_ordinals.h"
#include "sql/plan/scan_spans.h"

namespace steno::sql {
namespace {

// Returns how many rows a LimitNode or TopNNode takes, those skipped included; none if they are
// many or unknown. The node itself reports an error.
template <typename Node>
std::optional<int64_t> RowsTakenBy(const Node& node, ExecContext* context) {
  const auto limit = EvaluateCount(node.limit, context, /*is_limit=*/true);
  const auto offset = EvaluateCount(node.offset, context, /*is_limit=*/false);
  if (!limit.has_value() || !offset.has_value() || !limit->has_value()) return std::nullopt;
  const int64_t skipped = offset->value_or(0);
  if (**limit == 0 || **limit > kBatchRows || skipped > kBatchRows) return std::nullopt;
  return **limit + skipped;
}

// Whether the nodes that have the rows may compute the aggregate, without a scan's cursor.
bool AggregatesScan(const PhysicalNode& node) {
  const PhysicalNode* below = node.inputs[0].get();
  while (below->kind == PhysicalKind::kProject || below->kind == PhysicalKind::kFilter) {
    below = below->inputs[0].get();
  }
  return below->kind == PhysicalKind::kScan;
}

}  // namespace

std::shared_ptr<FirstPages> FirstPages::Of(const ApplyNode& apply, ExecContext* context) {
  auto pages = std::make_shared<FirstPages>(context);
  pages->AddScans(*apply.inputs[1], RowsThatDecide(apply.mode));
  for (const auto& [scan, unused] : pages->scans_) context->shared.first_pages[scan] = pages;
  return pages->scans_.empty() ? nullptr : pages;
}

std::optional<RowSource::Page> FirstPages::Take(const ScanNode& scan,
                                                const std::vector<kv::Span>& spans,
                                                const ExecContext& context) {
  const auto found = context.shared.first_pages.find(&scan);
  if (found == context.shared.first_pages.end() || spans.size() != 1) return std::nullopt;
  const std::shared_ptr<FirstPages> all = found->second.lock();
  if (all == nullptr) return std::nullopt;
  for (auto& [node, own] : all->scans_) {
    if (node != &scan) continue;
    auto page = own.pages.extract({spans[0].start, spans[0].end});
    if (!page.empty()) return std::move(page.mapped());
  }
  return std::nullopt;
}

void FirstPages::AddScans(const PhysicalNode& node, int64_t rows) {
  switch (node.kind) {
    case PhysicalKind::kScan:
      return AddScan(As<ScanNode>(node), rows);
    case PhysicalKind::kProject:
    case PhysicalKind::kFilter:
      break;
    case PhysicalKind::kAppend:
      // Which partitions are read depends on the row.
      if (As<AppendNode>(node).table != nullptr) return;
      break;
    case PhysicalKind::kLimit:
      rows = RowsTakenBy(As<LimitNode>(node), context_).value_or(0);
      if (rows == 0) return;
      break;
    case PhysicalKind::kTopN:
      rows = RowsTakenBy(As<TopNNode>(node), context_).value_or(0);
      if (rows == 0) return;
      // One more row shows that the sorted keys have changed.
      rows = As<TopNNode>(node).sorted_keys > 0 ? rows + 1 : 0;
      break;
    case PhysicalKind::kAggregate:
      if (AggregatesScan(node)) return;
      [[fallthrough]];
    case PhysicalKind::kSort:
      rows = 0;
      break;
    default:
      return;
  }
  for (const PhysicalPtr& input : node.inputs) AddScans(*input, rows);
}

void FirstPages::AddScan(const ScanNode& scan, int64_t rows) {
  constexpr int64_t kFilteredRows = 16;
  // Each of the scans may hold a page.
  constexpr size_t kScansMax = 8;
  const bool has_one_span = scan.ranges.size() == 1 && scan.array_column < 0;
  // A long scan has many requests anyway, and is better pushed down.
  const bool is_short = rows > 0 || scan.rows < kBatchRows;
  if (!ReadsRangesOnly(scan) || !has_one_span || !is_short || scans_.size() == kScansMax) return;
  auto source = std::make_unique<RowSource>(scan.table, scan.index_id, OrdinalsRead(scan), context_,
                                            scan.reader);
  // As the scan's cursor does.
  if (source->direct()) source->LeaveEncoded();
  if (rows > 0 && scan.filter != nullptr) rows += kFilteredRows;
  scans_.emplace_back(&scan, OfScan{.source = std::move(source), .page_rows = rows});
}

size_t FirstPages::rows_max() const {
  return LookupsPerRead(*context_, spans_max_);
}

void FirstPages::List() {
  for (auto& [scan, own] : scans_) {
    SqlResult<std::vector<kv::Span>> spans = SpansOf(*scan, *context_->eval);
    // The scan reports an error, if the row gets that far.
    if (!spans.has_value() || spans->size() != 1) continue;
    own.listed.emplace(std::move(spans->front().start), std::move(spans->front().end));
  }
}

Task<SqlStatus> FirstPages::Read() {
  spans_max_ = kSpansMax;
  for (auto& [scan, own] : scans_) {
    own.pages.clear();
    const std::set<Bounds> listed = std::exchange(own.listed, {});
    if (listed.size() < 2) continue;
    std::vector<kv::Span> spans;
    spans.reserve(listed.size());
    for (const auto& [start, end] : listed) spans.push_back({start, end});
    SqlResult<std::vector<RowSource::Page>> pages =
        co_await own.source->Scan(std::move(spans), scan->reverse, own.page_rows);
    CO_RETURN_IF_ERROR(pages);
    // Each span returns a row, however large.
    spans_max_ = std::min(spans_max_, RowsPerBatch(pages->size(), BytesOf(*pages)));
    auto page = pages->begin();
    for (const Bounds& bounds : listed) own.pages.emplace(bounds, std::move(*page++));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
