// AnchorChoice: picks the key at which a commit over several ranges has its record.
//
// It is the lowest of the written keys that survive most: by their goal, and then by their
// replication factor. But every intent repeats it, so a long one gives way to a shorter one of that
// rank. It stays a written key, because leaseholders latch the record through that write.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <utility>

#include "kv/txn/long_keys.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

class AnchorChoice {
 public:
  explicit AnchorChoice(const TxnContext* context) : context_(context) {}

  // Call it for the written keys in their order. They outlive this.
  void Offer(kv::KeyView key) {
    const Rank rank = RankOf(key);
    if (rank_ != Rank() && rank != rank_) mixes_factors_ = true;
    if (rank < rank_ || (rank == rank_ && key.size() >= LongBytesOf(key_))) return;
    rank_ = rank;
    key_ = key;
  }

  kv::KeyView key() const { return key_; }
  bool mixes_factors() const { return mixes_factors_; }

 private:
  // What a key's range survives. Without a goal its voters are as far apart as the nodes allow.
  enum class Survives : uint8_t { kNothing, kZone, kAsNodesAllow, kRegion };
  using Rank = std::pair<Survives, uint32_t>;

  Rank RankOf(kv::KeyView key) const {
    const uint32_t factor = context_->factor_of ? context_->factor_of(key) : 1;
    if (factor < 3) return {Survives::kNothing, factor};
    const PublishedGoals* const goals = context_->goals;
    const kv::Survive survive = goals == nullptr ? kv::Survive::kUnset : goals->SurviveOf(key);
    if (survive == kv::Survive::kUnset) return {Survives::kAsNodesAllow, factor};
    return {survive == kv::Survive::kZone ? Survives::kZone : Survives::kRegion, factor};
  }

  const TxnContext* const context_;
  kv::KeyView key_;
  Rank rank_ = {};  // factor 0: there is no key yet
  bool mixes_factors_ = false;
};

}  // namespace steno::txn
