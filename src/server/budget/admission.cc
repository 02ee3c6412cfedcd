#include "server/budget/admission.h"

#include <algorithm>
#include <variant>

namespace steno::server {
namespace {

constexpr int64_t kRateWindowMs = 200;
constexpr int64_t kNsPerMilli = 1'000'000;
// A request that took longer has mostly waited, for a lock or for a quorum.
constexpr int64_t kChargeMaxNs = 20 * kNsPerMilli;
constexpr int64_t kPauseMaxNs = 200 * kNsPerMilli;

}  // namespace

bool IsBackground(const kv::BatchRequest& batch) {
  if (batch.txn.background || batch.requests.empty()) return batch.txn.background;
  // A change stream reads little at a time, and its consumer waits.
  const auto* exported = std::get_if<kv::ExportRequest>(batch.requests.data());
  return exported != nullptr ? !exported->with_previous
                             : std::holds_alternative<kv::BulkWriteRequest>(batch.requests[0]);
}

bool Admission::IsBusy(int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  const int64_t window_ms = (now_ns - window_began_ns_) / kNsPerMilli;
  if (window_ms >= kRateWindowMs) {
    is_busy_ = foreground_.exchange(0) * 1000 / window_ms >= busy_rate_;
    window_began_ns_ = now_ns;
  }
  return is_busy_;
}

int64_t Admission::PauseNs(int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  const int64_t pause_ns = std::max<int64_t>(next_start_ns_ - now_ns, 0);
  paused_ns_ += pause_ns;
  return pause_ns;
}

void Admission::Charge(int64_t began_ns, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  const int64_t took_ns = std::min(now_ns - began_ns, kChargeMaxNs);
  next_start_ns_ = std::min(std::max(next_start_ns_, now_ns) + took_ns, now_ns + kPauseMaxNs);
}

}  // namespace steno::server
