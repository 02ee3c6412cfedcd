// What is derived from one database of a CatalogSnapshot, once for all sessions. Later snapshots
// share it until DDL changes that database.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/snapshot/cache_budget.h"

namespace steno::sql {

// Thread-safe.
class SnapshotMemo {
 public:
  explicit SnapshotMemo(CacheBudget budget) : budget_(std::move(budget)) {}

  // Returns null if there is nothing under the key.
  std::shared_ptr<const void> Find(const std::string& key) ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    const auto it = values_.find(key);
    return it == values_.end() ? nullptr : it->second.value;
  }
  // Does nothing if the budget lacks `bytes`.
  void Keep(std::string key, std::shared_ptr<const void> value, int64_t bytes)
      ABSL_LOCKS_EXCLUDED(mu_) {
    std::unique_ptr<CacheBudget::Charge> charge = budget_.TryCharge(bytes);
    if (charge == nullptr) return;
    absl::MutexLock lock(&mu_);
    if (values_.size() == kValuesMax) values_.clear();
    values_.emplace(std::move(key), Kept{std::move(value), std::move(charge)});
  }

 private:
  struct Kept {
    std::shared_ptr<const void> value;
    std::unique_ptr<CacheBudget::Charge> charge;
  };
  // Keys may name a time zone, of which there are many.
  static constexpr size_t kValuesMax = 64;

  const CacheBudget budget_;
  absl::Mutex mu_;
  std::map<std::string, Kept> values_ ABSL_GUARDED_BY(mu_);
};

// Returns what `make` has returned for the key and this state of the database, and calls it if
// necessary. The key must decide T, and all that `make` depends on beside that state.
template <typename T, typename Make>
std::shared_ptr<const T> Memoized(const CatalogSnapshot& snapshot, DescriptorId database,
                                  std::string key, Make make) {
  const auto memo = snapshot.memos.find(database);
  if (memo == snapshot.memos.end()) return make();
  if (auto known = memo->second->Find(key)) return std::static_pointer_cast<const T>(known);
  std::shared_ptr<const T> made = make();
  memo->second->Keep(std::move(key), made, made->bytes());
  return made;
}

}  // namespace steno::sql
