// ToRefusal: a visitor that translates the concurrency manager's refusals to those of kv/api.
#pragma once

#include "kv/api/messages.h"
#include "kv/concurrency/concurrency_manager.h"

namespace steno::range {

struct ToRefusal {
  kv::NodeId leader;
  bool is_stalled;  // then the missing quorum is the cause of an overload
  kv::Refusal operator()(const kv::LockConflict& r) const { return r; }
  kv::Refusal operator()(const kv::Deadlock& r) const { return r; }
  kv::Refusal operator()(const kv::TxnAborted& r) const { return r; }
  kv::Refusal operator()(const concurrency::LeaseLost&) const { return kv::NotLeaseholder{leader}; }
  kv::Refusal operator()(const concurrency::Overloaded& r) const {
    return kv::Unavailable{r.reason, /*overloaded=*/!is_stalled};
  }
};

}  // namespace steno::range
