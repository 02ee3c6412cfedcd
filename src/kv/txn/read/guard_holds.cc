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
  if (hold == nullptr || hold->until.empty()) co_return;
  absl::MutexLock lock(&mu_);
  for (const kv::Guard& guard : guards) {
    Hold& known = holds_[guard.key];
    // A late answer may be about an older version.
    if (hold->until <= known.until) continue;
    known.version = guard.version;
    known.until = hold->until;
  }
}

}  // namespace steno::txn
