// What is derived from a CatalogSnapshot once, for all sessions that share it.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "sql/catalog/catalog_view.h"

namespace steno::sql {

// Thread-safe.
class SnapshotMemo {
 public:
  // Returns null if there is nothing under the key.
  std::shared_ptr<const void> Find(const std::string& key) ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    const auto it = values_.find(key);
    return it == values_.end() ? nullptr : it->second;
  }
  void Keep(std::string key, std::shared_ptr<const void> value) ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    if (values_.size() == kValuesMax) values_.clear();
    values_.emplace(std::move(key), std::move(value));
  }

 private:
  // Keys name a database or a time zone, of which there can be many.
  static constexpr size_t kValuesMax = 64;

  absl::Mutex mu_;
  std::map<std::string, std::shared_ptr<const void>> values_ ABSL_GUARDED_BY(mu_);
};

// Returns what `make` has returned for the key and this snapshot, and calls it if necessary.
// The key must decide T, and all that `make` depends on beside the snapshot.
template <typename T, typename Make>
std::shared_ptr<const T> Memoized(const CatalogSnapshot& snapshot, std::string key, Make make) {
  if (snapshot.memo == nullptr) return make();
  if (auto known = snapshot.memo->Find(key)) return std::static_pointer_cast<const T>(known);
  std::shared_ptr<const T> made = make();
  snapshot.memo->Keep(std::move(key), made);
  return made;
}

}  // namespace steno::sql
