#include "kv/txn/read/guard_holds.h"

#include <optional>
#include <variant>

#include "kv/api/keys.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {

void GuardHolds::Take(kv::Timestamp read_ts, std::vector<kv::Guard>* guards, KnownGuards* known) {
  if (guards->empty() || router_->ranges().has_one()) return;
  // What was changed before the transaction began may stand as little above its time.
  const kv::Timestamp needed = read_ts.Plus(clock_->max_offset_us());
  const int64_t now_ns = clock_->clock().MonotonicNs();
  const int64_t wall_us = clock_->clock().WallUs();
  std::vector<kv::Guard> wanted;
  std::vector<kv::Guard> absent;
  {
    absl::MutexLock lock(&mu_);
    if (holds_.size() > kKeysMax) holds_.clear();
    std::vector<kv::Guard> others;
    for (kv::Guard& guard : *guards) {
      if (!guard.key.starts_with(kv::keys::kCatalogPrefix)) {
        others.push_back(std::move(guard));
        continue;
      }
      Hold& hold = holds_[guard.key];
      hold.used_ns = now_ns;
      const bool holds = hold.version == guard.version && needed <= hold.until;
      const bool lasts = holds && needed.Plus(kAheadUs) <= hold.until;
      const bool settled = guard.version.empty() || guard.version.wall_us() + kSettledUs <= wall_us;
      if (!lasts && now_ns >= hold.ask_again_ns && settled) {
        hold.ask_again_ns = now_ns + kAskNs;
        (guard.version.empty() ? absent : wanted).push_back(guard);
      }
      // Whoever reads from before the version has to move above it first, as the range will say.
      if (holds && guard.version <= read_ts) {
        known->Add(guard, hold.until);
      } else {
        others.push_back(std::move(guard));
      }
    }
    *guards = std::move(others);
  }
  if (!wanted.empty()) scope_->Spawn(executor_, Ask(std::move(wanted)));
  if (!absent.empty()) scope_->Spawn(executor_, Ask(std::move(absent)));
}

Task<void> GuardHolds::Ask(std::vector<kv::Guard> guards) {
  const std::optional<kv::Reply> reply =
      co_await router_->Ask(kNoTxn, clock_->Now(), kv::HoldRequest{guards});
  const auto* hold = reply.has_value() ? std::get_if<kv::HoldReply>(&*reply) : nullptr;
  {
    absl::MutexLock lock(&mu_);
    if (hold == nullptr || hold->until.empty()) {
      // One changed key would spoil every renewal. The others return when statements ask for them.
      for (const kv::Guard& guard : guards) renewed_.erase(guard.key);
      co_return;
    }
    for (const kv::Guard& guard : guards) {
      Hold& known = holds_[guard.key];
      // A late answer may be about an older version.
      if (hold->until <= known.until) continue;
      known.version = guard.version;
      known.until = hold->until;
      if (renewed_.size() < kRenewedMax) renewed_.insert(guard.key);
    }
    if (std::exchange(is_renewing_, true)) co_return;
  }
  scope_->Spawn(executor_, Renew());
}

Task<void> GuardHolds::Renew() {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    const kv::Timestamp wanted = clock_->Now().Plus(clock_->max_offset_us() + kRenewAheadUs);
    const int64_t now_ns = clock_->clock().MonotonicNs();
    std::vector<kv::Guard> due;
    {
      absl::MutexLock lock(&mu_);
      for (auto key = renewed_.begin(); key != renewed_.end();) {
        const auto hold = holds_.find(*key);
        if (hold == holds_.end() || now_ns - hold->second.used_ns > kInUseNs) {
          key = renewed_.erase(key);
          continue;
        }
        if (hold->second.until < wanted) due.push_back({*key, hold->second.version});
        ++key;
      }
      if (renewed_.empty()) {
        is_renewing_ = false;
        co_return;
      }
    }
    if (!due.empty()) co_await Ask(std::move(due));
  }
}

}  // namespace steno::txn
