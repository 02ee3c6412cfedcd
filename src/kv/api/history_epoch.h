// The history epoch is the time of the last `steno debug recover`. Recovery may discard committed
// writes without leaving a deletion, so a copy made before the epoch cannot be brought up to date
// by reading the changes since then.
#pragma once

#include <cstdint>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/txn.h"

namespace steno::kv {

inline Key HistoryEpochKey() {
  return keys::Setting("history_epoch");
}

// Returns an empty timestamp if the cluster was never recovered.
inline Task<KvResult<Timestamp>> ReadHistoryEpoch(Txn* txn) {
  CO_ASSIGN_OR_RETURN(const GetResult read, co_await txn->Get(HistoryEpochKey(), {}));
  uint64_t epoch = 0;
  if (read.value.has_value() && !absl::SimpleAtoi(*read.value, &epoch)) {
    co_return Error{.kind = ErrorKind::kInternal, .message = "the history epoch is corrupt"};
  }
  co_return Timestamp(epoch);
}

}  // namespace steno::kv
