#include "auth/brake.h"

#include <algorithm>
#include <functional>

namespace steno::auth {
namespace {

constexpr int64_t kFirstNs = 100'000'000;
constexpr int64_t kPauseNsMax = 5'000'000'000;
// Clients with the right password wait this long too, even if nobody is in the queue.
constexpr int64_t kAloneNsMax = 1'000'000'000;
constexpr int64_t kBetweenTurnsNs = 100'000'000;
constexpr int64_t kForgetNs = 3'600'000'000'000;
constexpr int kDoublingsMax = 16;

}  // namespace

Brake::Pause Brake::Enter(std::string_view who, int64_t now_ns) {
  const auto found = entries_.find(who);
  if (found == entries_.end()) return {};
  Entry& entry = found->second;
  if (now_ns - entry.failed_ns > kForgetNs) entry.failures = 0;
  if (entry.failures == 0) return {};
  const int64_t pause = std::min(kPauseNsMax, kFirstNs << (entry.failures - 1));
  const int64_t wait = std::clamp(entry.turn_ns + kBetweenTurnsNs - now_ns,
                                  std::min(pause, kAloneNsMax), kPauseNsMax);
  entry.turn_ns = now_ns + wait;
  return {wait, std::max<int64_t>(pause - wait, 0)};
}

bool Brake::HasSucceededSince(std::string_view who, int64_t since_ns) const {
  const auto found = known_.find(who);
  return found != known_.end() && found->second.succeeded_ns > since_ns;
}

bool Brake::TryCheck(std::string_view who, std::string_view verifier, int64_t now_ns) {
  if (const auto known = known_.find(who); known != known_.end()) {
    int64_t& paid_ns = known->second.paid_ns;
    paid_ns = std::max(paid_ns, now_ns);
    if (paid_ns - now_ns > (kKnownAllowance - 1) * kBetweenTurnsNs) return false;
    paid_ns += kBetweenTurnsNs;
    return true;
  }
  Entry& entry = EntryOf(who);
  const size_t hash = std::hash<std::string_view>()(verifier);
  if (entry.verifier != hash || entry.paid_ns < now_ns) entry.paid_ns = now_ns;
  entry.verifier = hash;
  if (entry.paid_ns - now_ns > (kAllowance - 1) * kPauseNsMax) return false;
  entry.paid_ns += kPauseNsMax;
  return true;
}

void Brake::Fail(std::string_view who, int64_t now_ns) {
  Entry& entry = EntryOf(who);
  entry.failures = std::min(entry.failures + 1, kDoublingsMax + 1);
  entry.failed_ns = now_ns;
}

void Brake::Succeed(std::string_view who, int64_t now_ns) {
  if (const auto found = entries_.find(who); found != entries_.end()) entries_.erase(found);
  Known& known = known_[std::string(who)];
  known.succeeded_ns = now_ns;
  // Only its own check is free, or the logins of an application would renew a guesser's allowance.
  known.paid_ns -= kBetweenTurnsNs;
  if (known_.size() <= entries_max_) return;
  known_.erase(std::ranges::min_element(known_, {},
                                        [](const auto& one) { return one.second.succeeded_ns; }));
}

Brake::Entry& Brake::EntryOf(std::string_view who) {
  if (entries_.size() >= entries_max_ && !entries_.contains(who)) {
    // Failures under other names must not push out the entry of a guesser.
    entries_.erase(std::ranges::min_element(entries_, {}, [](const auto& one) {
      return std::max(one.second.failed_ns, one.second.paid_ns);
    }));
  }
  return entries_[std::string(who)];
}

}  // namespace steno::auth
