// AnchorChoice: picks the key at which a commit over several ranges has its record.
//
// It is the lowest of the written keys with the highest replication factor. But every intent
// repeats it, so a long one gives way to a shorter one with that factor. It stays a written key,
// because leaseholders latch the record through that write. Thread-compatible.
#pragma once

#include <cstdint>

#include "kv/txn/long_keys.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

class AnchorChoice {
 public:
  explicit AnchorChoice(const TxnContext* context) : context_(context) {}

  // Call it for the written keys in their order. They outlive this.
  void Offer(kv::KeyView key) {
    const uint32_t factor = context_->factor_of ? context_->factor_of(key) : 1;
    if (factor_ != 0 && factor != factor_) mixes_factors_ = true;
    if (factor < factor_ || (factor == factor_ && key.size() >= LongBytesOf(key_))) return;
    factor_ = factor;
    key_ = key;
  }

  kv::KeyView key() const { return key_; }
  bool mixes_factors() const { return mixes_factors_; }

 private:
  const TxnContext* const context_;
  kv::KeyView key_;
  uint32_t factor_ = 0;  // 0: there is no key yet
  bool mixes_factors_ = false;
};

}  // namespace steno::txn
