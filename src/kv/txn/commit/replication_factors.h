// ReplicationFactors: the spans that do not have the default number of replicas.
//
// The planner publishes them under one key, and each gateway reads that with the cluster settings.
// A commit uses them to place its record (ranged_commit.h). An outdated copy never affects whether
// a commit is atomic, only which ranges it depends on.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"

namespace steno::txn {

// By first key: the span's end, and its factor.
using FactorSpans = std::map<kv::Key, std::pair<kv::Key, uint32_t>, std::less<>>;

kv::Key ReplicationFactorsKey();
// Returns an empty string if there are no spans.
std::string EncodeFactors(const FactorSpans& spans);

// Thread-safe.
class ReplicationFactors {
 public:
  explicit ReplicationFactors(uint32_t default_factor) : default_factor_(default_factor) {}

  // Takes the result of EncodeFactors. Returns false, and changes nothing, if it is corrupt.
  bool Update(std::string_view encoded);
  uint32_t Of(kv::KeyView key) const;

 private:
  const uint32_t default_factor_;
  mutable absl::Mutex mu_;
  FactorSpans spans_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
