// The requests of Txn::MultiScan.
#pragma once

#include <algorithm>
#include <vector>

#include "base/limits.h"
#include "kv/api/messages.h"
#include "kv/api/txn.h"

namespace steno::txn {

// Returns one request per span, for pages that together are as large as one. Gives point spans an
// end, and sets `options->max_rows` to the limit of each page.
inline std::vector<kv::Request> ScanRequests(std::vector<kv::Span>* spans,
                                             kv::ScanOptions* options) {
  const auto count = static_cast<int64_t>(spans->size());
  int64_t max_bytes = 0;
  if (count > 1) {
    const int64_t fair = std::max<int64_t>(kScanPageRows / count, 1);
    options->max_rows = options->max_rows > 0 ? std::min(options->max_rows, fair) : fair;
    max_bytes = std::max<int64_t>(kScanPageBytes / count, 1);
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

}  // namespace steno::txn
