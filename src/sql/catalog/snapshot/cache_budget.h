// CacheBudget: the part of --sql-memory that a node's cached catalogs may keep. What does not fit
// is not cached, and is computed again by the next query that needs it. Thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <utility>

#include "base/memory_pool.h"

namespace steno::sql {

class CacheBudget {
 public:
  // Gives its bytes back when it is destroyed.
  class Charge {
   public:
    Charge(std::shared_ptr<MemoryPool> quota, MemoryPool* node)
        : quota_(std::move(quota)), of_quota_(quota_.get()), of_node_(node) {}
    bool Add(int64_t bytes) { return of_quota_.Add(bytes) && of_node_.Add(bytes); }

   private:
    const std::shared_ptr<MemoryPool> quota_;
    MemoryShare of_quota_;
    MemoryShare of_node_;
  };

  // `node` outlives all charges; null: there is no limit.
  explicit CacheBudget(MemoryPool* node)
      : node_(node),
        quota_(std::make_shared<MemoryPool>(
            (node == nullptr ? std::numeric_limits<int64_t>::max() : node->limit_bytes()) /
            kPartOfPool)) {}

  // Returns null if the bytes do not fit.
  std::unique_ptr<Charge> TryCharge(int64_t bytes) const {
    auto charge = std::make_unique<Charge>(quota_, node_);
    return charge->Add(bytes) ? std::move(charge) : nullptr;
  }
  bool is_half_used() const { return quota_->used_bytes() > quota_->limit_bytes() / 2; }

 private:
  static constexpr int64_t kPartOfPool = 3;

  MemoryPool* node_;
  std::shared_ptr<MemoryPool> quota_;
};

}  // namespace steno::sql
