#include "server/cluster/load_requests.h"

#include "runtime/executor.h"

namespace steno::server {
namespace {

// A gateway that has not repeated its request for this long has stopped waiting.
constexpr int64_t kLoadWaitsNs = 1'000'000'000;
// By then the reports show what was loaded.
constexpr int64_t kLoadReportedNs = 60'000'000'000;

}  // namespace

void LoadRequests::Expire(int64_t now_ns) {
  std::erase_if(requests_, [now_ns](const auto& request) {
    return now_ns - request.second.asked_ns > kLoadReportedNs;
  });
}

bool LoadRequests::Ask(const kv::Key& start, int64_t bytes, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  Expire(now_ns);
  const auto [request, is_new] = requests_.try_emplace(start);
  request->second.bytes = bytes;
  request->second.asked_ns = now_ns;
  if (is_new) wake_.Set(true);
  return request->second.placed;
}

cluster::ExpectedLoads LoadRequests::Current(int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  Expire(now_ns);
  cluster::ExpectedLoads loads;
  for (const auto& [start, request] : requests_) {
    loads[start] = {.bytes = request.bytes,
                    .waits = !request.placed && now_ns - request.asked_ns < kLoadWaitsNs};
  }
  return loads;
}

void LoadRequests::OnPlaced(const std::vector<kv::Key>& starts) {
  absl::MutexLock lock(&mu_);
  for (const kv::Key& start : starts) {
    if (const auto it = requests_.find(start); it != requests_.end()) it->second.placed = true;
  }
}

Task<void> LoadRequests::Pause(int64_t pause_ns) {
  Executor* const executor = co_await CurrentExecutor{};
  Promise<bool> wake;
  {
    absl::MutexLock lock(&mu_);
    wake = wake_;
  }
  const TimerId timer = executor->PostAfter(pause_ns, [wake] { wake.Set(false); });
  co_await wake.GetFuture();
  executor->CancelTimer(timer);
  absl::MutexLock lock(&mu_);
  wake_ = {};
}

}  // namespace steno::server
