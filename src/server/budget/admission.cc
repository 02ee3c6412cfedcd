#include "server/budget/admission.h"

#include <algorithm>
#include <variant>

namespace steno::server {
namespace {

constexpr int64_t kRateWindowMs = 200;
constexpr int64_t kNsPerMilli = 1'000'000;
// A request that took longer has mostly waited, for a lock or for a quorum.
constexpr int64_t kChargeMaxNs = 20 * kNsPerMilli;
// A smaller debt is not worth a timer, and is carried over.
constexpr int64_t kPauseMinNs = kNsPerMilli / 2;
// Jobs that resumed together would form one long slice.
constexpr int64_t kBetweenTurnsNs = kNsPerMilli;
// A slice costs twice its length, and once more for each step of queueing, up to five times.
constexpr int64_t kCostMin = 2;
constexpr int64_t kCostMax = 5;
constexpr int64_t kQueueingStepNs = 200'000;
// One stall of the machine must not decide the average.
constexpr int64_t kQueueingSampleMaxNs = 5 * kNsPerMilli;
constexpr int64_t kQueueingSamples = 16;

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
  if (paid_at_ns_ - now_ns < kPauseMinNs) return 0;
  last_turn_ns_ =
      std::min(std::max(paid_at_ns_, last_turn_ns_ + kBetweenTurnsNs), now_ns + kPauseMaxNs);
  paused_ns_ += last_turn_ns_ - now_ns;
  return last_turn_ns_ - now_ns;
}

void Admission::NoteQueueing(int64_t late_ns) {
  absl::MutexLock lock(&mu_);
  const int64_t sample_ns = std::clamp<int64_t>(late_ns, 0, kQueueingSampleMaxNs);
  queueing_ns_ += (sample_ns - queueing_ns_) / kQueueingSamples;
}

void Admission::ChargeRequest(int64_t took_ns, int64_t now_ns) {
  Charge(std::min(took_ns, kChargeMaxNs), /*lanes=*/1, now_ns);
}

void Admission::ChargeComputing(int64_t took_ns, int64_t now_ns) {
  Charge(took_ns, lanes_, now_ns);
}

void Admission::Charge(int64_t took_ns, int64_t lanes, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  const int64_t cost = std::min(kCostMin + (queueing_ns_ / kQueueingStepNs), kCostMax);
  const int64_t from_ns = std::max(paid_at_ns_, now_ns - took_ns);
  paid_at_ns_ = std::min(from_ns + (took_ns * cost / lanes), now_ns + kPauseMaxNs);
}

}  // namespace steno::server
