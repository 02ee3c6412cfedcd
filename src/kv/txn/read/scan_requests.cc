#include "kv/txn/read/scan_requests.h"

#include <algorithm>

#include "kv/api/limits.h"
#include "kv/api/local_reads.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

std::vector<kv::Request> ScanRequests(std::vector<kv::Span>* spans, kv::ScanOptions* options) {
  const auto count = static_cast<int64_t>(spans->size());
  int64_t max_bytes = 0;
  if (count > 1 && options->program == nullptr) {
    const int64_t fair = std::max<int64_t>(options->pages * kScanPageRows / count, 1);
    options->max_rows = options->max_rows > 0 ? std::min(options->max_rows, fair) : fair;
    max_bytes = std::max<int64_t>(options->pages * kScanPageBytes / count, 1);
  }
  std::vector<kv::Request> requests;
  requests.reserve(spans->size());
  for (kv::Span& span : *spans) {
    if (span.point()) span.end = span.start + '\0';
    requests.emplace_back(kv::ScanRequest{.span = span,
                                          .reverse = options->reverse,
                                          .max_rows = options->max_rows,
                                          .max_bytes = max_bytes});
  }
  return requests;
}

std::string ProgramToSend(const TxnContext& context, const std::vector<kv::Span>& spans,
                          const kv::ScanOptions& options) {
  if (options.program == nullptr) return {};
  if (options.runs_program_locally || spans.size() != 1) return *options.program;
  RangeCache& ranges = context.router->ranges();
  const kv::Key& start = spans[0].start;
  const bool is_local = ranges.FindServedBy(context.node, start).has_value() ||
                        (context.local != nullptr &&
                         context.local->Borrows(ranges.RangeOf(start), start, /*is_first=*/true) ==
                             kv::Borrowed::kRange);
  return is_local ? std::string() : *options.program;
}

bool IsLongPage(const kv::ScanReply& page) {
  constexpr size_t kManyRows = 1000;
  return page.resume.has_value() && (page.rows.size() >= kManyRows || !page.computed.empty());
}

}  // namespace steno::txn
