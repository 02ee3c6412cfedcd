#include "kv/api/txn_retries.h"

#include <algorithm>
#include <cstdint>

namespace steno::kv {

bool IsConflict(ErrorKind kind) {
  return kind == ErrorKind::kRetry || kind == ErrorKind::kDeadlock ||
         kind == ErrorKind::kSnapshotTooOld;
}

Task<bool> TxnRetries::After(ErrorKind failure) {
  constexpr int64_t kStepNs = 1'000'000;
  constexpr int kStepsMax = 20;
  const bool may =
      IsConflict(failure) || (failure == ErrorKind::kAmbiguous && options_.repeats_ambiguous);
  if (!may || retries_ >= options_.retries_max) co_return false;
  if (retries_ > 0) co_await Sleep(kStepNs * std::min(retries_, kStepsMax));
  ++retries_;
  co_return true;
}

}  // namespace steno::kv
