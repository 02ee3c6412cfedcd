// UseLease: exclusive use of a slot, a subscription or a job by one process in the cluster.
//
// The holder renews it; others may take it over once it has expired. Slots and subscriptions store
// it inside their own records, and sql/services/job_lease.h in a record of its own.
#pragma once

#include <cstdint>

#include "sql/catalog/record_bytes.h"

namespace steno::sql {

// How long a UseLease lasts, and how often its holder renews it.
inline constexpr int64_t kUseLeaseUs = 6'000'000;
inline constexpr int64_t kRenewEveryNs = 1'000'000'000;

struct UseLease {
  uint64_t token = 0;  // 0: free
  int32_t process_id = 0;
  int64_t expires_us = 0;

  bool IsHeld(int64_t now_us) const { return token != 0 && now_us < expires_us; }
};

inline void WriteUseLease(RecordWriter& w, const UseLease& lease) {
  w.SignedVarint(static_cast<int64_t>(lease.token));
  w.SignedVarint(lease.process_id);
  w.SignedVarint(lease.expires_us);
}

inline UseLease ReadUseLease(RecordReader& r) {
  return {static_cast<uint64_t>(r.Signed()), static_cast<int32_t>(r.Signed()), r.Signed()};
}

}  // namespace steno::sql
