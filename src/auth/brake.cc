#include "auth/brake.h"

#include <algorithm>

namespace steno::auth {
namespace {

constexpr int64_t kFirstNs = 100'000'000;
constexpr int64_t kPauseNsMax = 5'000'000'000;
// Clients give up, and so does the time for a handshake.
constexpr int64_t kWaitNsMax = 8'000'000'000;
constexpr int64_t kForgetNs = 3'600'000'000'000;
constexpr int kDoublingsMax = 16;

}  // namespace

std::optional<int64_t> Brake::Enter(std::string_view who, int64_t now_ns) {
  const auto found = entries_.find(who);
  if (found == entries_.end()) return 0;
  Entry& entry = found->second;
  if (now_ns - entry.failed_ns > kForgetNs) {
    entries_.erase(found);
    return 0;
  }
  const int64_t pause =
      std::min(kPauseNsMax, kFirstNs << std::min(entry.failures - 1, kDoublingsMax));
  const int64_t at = std::max(now_ns, entry.free_ns) + pause;
  if (at - now_ns > kWaitNsMax) return std::nullopt;
  entry.free_ns = at;
  return at - now_ns;
}

void Brake::Fail(std::string_view who, int64_t now_ns) {
  if (!entries_.contains(who)) MakeRoom(now_ns);
  Entry& entry = entries_[std::string(who)];
  if (entry.failures++ == 0) entry.episode = ++episodes_;
  entry.failed_ns = now_ns;
}

void Brake::Succeed(std::string_view who) {
  if (const auto found = entries_.find(who); found != entries_.end()) entries_.erase(found);
}

uint64_t Brake::Episode(std::string_view who) const {
  const auto found = entries_.find(who);
  return found == entries_.end() ? 0 : found->second.episode;
}

void Brake::MakeRoom(int64_t now_ns) {
  if (entries_.size() < entries_max_) return;
  std::erase_if(entries_,
                [&](const auto& one) { return now_ns - one.second.failed_ns > kForgetNs; });
  if (entries_.size() < entries_max_) return;
  entries_.erase(
      std::ranges::min_element(entries_, {}, [](const auto& one) { return one.second.failed_ns; }));
}

}  // namespace steno::auth
