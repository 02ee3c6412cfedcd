#include "kv/range/eval/prefetch.h"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/limits.h"
#include "kv/mvcc/mvcc.h"

namespace steno::range {
namespace {

// One batch leaves threads for others.
constexpr size_t kPrefetchThreadsMax = 4;

// An error is met again, and reported, when the request is evaluated.
void WarmCache(const storage::Reader& reader, const kv::Request& request, kv::Timestamp ts) {
  if (const auto* get = std::get_if<kv::GetRequest>(&request)) {
    mvcc::Get(reader, get->key, {.ts = kv::Timestamp::Max()}).IgnoreError();
  } else if (const auto* scan = std::get_if<kv::ScanRequest>(&request)) {
    mvcc::ScanOptions options;
    options.ts = ts;
    options.reverse = scan->reverse;
    options.max_rows = scan->max_rows > 0 ? std::min(scan->max_rows, kScanPageRows) : kScanPageRows;
    options.max_bytes = scan->max_bytes > 0 ? scan->max_bytes : kScanPageBytes;
    mvcc::Scan(reader, scan->span, options).IgnoreError();
  } else if (const auto* page = std::get_if<kv::ExportRequest>(&request)) {
    mvcc::Export(reader, page->span, {.after = page->after, .upto = ts}).IgnoreError();
  }
}

}  // namespace

bool AvoidsDisk(const ReplicaParts& parts) {
  return parts.options.prefetch == PrefetchMode::kOnSlowDisk &&
         parts.options.engine->ReadsAreSlow();
}

void Prefetch(const ReplicaParts& parts, const kv::BatchRequest& batch, size_t first, Work then) {
  struct Join {
    size_t missing;
    Work then;
  };
  const size_t count = batch.requests.size() - first;
  const size_t threads = std::min(count, kPrefetchThreadsMax);
  const auto join = std::make_shared<Join>(Join{threads, std::move(then)});
  for (size_t i = 0; i < threads; ++i) {
    // A copy, since the request may be answered meanwhile.
    const size_t begin = first + count * i / threads;
    const auto part =
        std::span(batch.requests).subspan(begin, first + count * (i + 1) / threads - begin);
    Work read = [engine = parts.options.engine, ts = batch.txn.read_ts,
                 requests = std::vector(part.begin(), part.end())] {
      for (const kv::Request& request : requests) WarmCache(*engine, request, ts);
    };
    parts.host().RunRead(std::move(read), [join] {
      if (--join->missing == 0) join->then();
    });
  }
}

}  // namespace steno::range
