// SnapshotCache: shares decoded catalogs between the sessions of a node.
//
// Each reader scans the catalog in its own transaction, which decides what it may see. If the bytes
// equal those of a recent scan, it gets the same CatalogSnapshot, with the indexes and virtual rows
// that others have derived from it (snapshot_memo.h). Otherwise only the changed descriptors are
// decoded, and the databases without a change keep what was derived from them. Thread-safe.
#pragma once

#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/snapshot/cache_budget.h"

namespace steno::sql {

class SnapshotCache {
 public:
  // `memory` outlives it and its snapshots; null: there is no limit.
  explicit SnapshotCache(MemoryPool* memory) : budget_(memory) {}

  // `pages`: all records of privileges, comments and descriptors, in key order.
  SqlResult<std::shared_ptr<const CatalogSnapshot>> Get(std::vector<kv::ScanReply> pages,
                                                        InitialSettings settings)
      ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Entry;

  const CacheBudget budget_;
  absl::Mutex mu_;
  std::vector<std::shared_ptr<const Entry>> recent_ ABSL_GUARDED_BY(mu_);  // the latest first
};

}  // namespace steno::sql
