// ScanPrefetcher: a transaction that can fetch the next pages of a scan while its reader works on
// the current ones.
#pragma once

#include <utility>
#include <vector>

#include "kv/api/txn.h"

namespace steno::kv {

class ScanPrefetcher {
 public:
  // Announces a Scan or MultiScan with exactly these arguments. It does not wait or fail, and
  // changes no result: the spans count as read only once that call has come.
  virtual void PrefetchScan(std::vector<Span> spans, ScanOptions options) = 0;

 protected:
  ~ScanPrefetcher() = default;
};

// Has no effect if `txn` is not a ScanPrefetcher.
inline void PrefetchScan(Txn* txn, std::vector<Span> spans, ScanOptions options) {
  auto* const prefetcher = dynamic_cast<ScanPrefetcher*>(txn);
  if (prefetcher != nullptr) prefetcher->PrefetchScan(std::move(spans), std::move(options));
}

}  // namespace steno::kv
