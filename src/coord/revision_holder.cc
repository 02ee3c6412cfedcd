#include "coord/revision_holder.h"

#include <algorithm>
#include <vector>

namespace steno::coord {
namespace {

constexpr char kClaimQuestion[] = {kPeerMessage, 'h', '\0'};
constexpr char kHasClaim[] = "h";
constexpr int64_t kClaimTimeoutNs = 300'000'000;

Task<void> AskForClaims(Peers* peers, Promise<bool> claimed) {
  const std::vector<PeerAnswer> answers = co_await peers->AskAll(kClaimQuestion);
  claimed.Set(
      std::ranges::any_of(answers, [](const PeerAnswer& one) { return one.text == kHasClaim; }));
}

}  // namespace

RevisionClaim RevisionHolder::Claim(int64_t duration_ns) {
  RevisionClaim claim = std::make_shared<int64_t>(clock_->MonotonicNs() + duration_ns);
  absl::MutexLock lock(&mu_);
  claim_ = claim;
  return claim;
}

Task<bool> RevisionHolder::IsAlive() {
  if (Answer() == kHasClaim) co_return true;
  if (peers_ == nullptr) co_return false;
  const Promise<bool> claimed;
  scope_->Start(executor_, AskForClaims(peers_, claimed));
  const TimerId timer = executor_->PostAfter(kClaimTimeoutNs, [claimed] { claimed.Set(false); });
  const bool is_alive = co_await claimed.GetFuture();
  executor_->CancelTimer(timer);
  co_return is_alive;
}

bool RevisionHolder::IsFor(std::string_view message) {
  return message == kClaimQuestion;
}

std::string RevisionHolder::Answer() const {
  absl::MutexLock lock(&mu_);
  const RevisionClaim claim = claim_.lock();
  return claim != nullptr && clock_->MonotonicNs() < *claim ? kHasClaim : "";
}

}  // namespace steno::coord
