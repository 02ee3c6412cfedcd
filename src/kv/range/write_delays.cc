#include "kv/range/write_delays.h"

#include <algorithm>
#include <variant>

#include "kv/api/commit_expiry.h"
#include "kv/api/request_info.h"
#include "kv/range/leases/read_leases.h"

namespace steno::range {
namespace {

// After this wait, a range may have one large write in flight beyond the store's budget. Ranges
// that are busy or have lost their quorum could otherwise starve it.
constexpr int64_t kThrottledNsMax = 500'000'000;

// A write at an exact timestamp fails if that timestamp is closed while it waits. Its next attempt
// would fail in the same way, so the wait counts from the commit's first attempt.
int64_t WaitedNs(const ReplicaParts& parts, const PendingRequest& pending) {
  const int64_t now_ns = parts.NowNs();
  const int64_t own_ns = now_ns - pending.throttled_ns.value_or(now_ns);
  kv::Timestamp expires_at;
  if (const auto* stage = std::get_if<kv::StageRequest>(&pending.first())) {
    expires_at = stage->owner.expires_at;
  } else if (const auto* commit = std::get_if<kv::CommitRequest>(&pending.first())) {
    if (commit->exact) expires_at = commit->expires_at;
  }
  if (expires_at.empty()) return own_ns;
  const int64_t began_us = expires_at.wall_us() - kv::kCommitExpiryUs;
  return std::max(own_ns, 1000 * (parts.clock().Latest().wall_us() - began_us));
}

}  // namespace

bool WaitsForReadLeases(const ReplicaParts& parts, const PendingRequest& pending) {
  if (kv::InfoOf(pending.first()).writes) {
    return !parts.lease.read_leases().RecallFor(pending.request);
  }
  // A write is likely to follow, and the recall need not delay it.
  const auto* get = std::get_if<kv::GetRequest>(&pending.first());
  const kv::LockStrength lock = get != nullptr ? get->lock : kv::LockStrength::kNone;
  if (lock == kv::LockStrength::kExclusive || lock == kv::LockStrength::kKeyExclusive) {
    parts.lease.read_leases().RecallFor(pending.request);
  }
  return false;
}

bool WaitsForBudget(const ReplicaParts& parts, PendingRequest* pending,
                    absl::FunctionRef<bool()> has_large_write) {
  const std::shared_ptr<ProposalBudget>& budget = parts.options.proposal_budget;
  const uint64_t cost = budget == nullptr ? 0 : budget->CostOf(pending->first());
  if (cost == 0) return false;
  const bool starves = WaitedNs(parts, *pending) >= kThrottledNsMax && !has_large_write();
  // More large writes would turn a backlog into a write stall, which also stops the small ones.
  if (starves || !(budget->is_used_up() || parts.options.engine->HasBacklog())) {
    pending->charge.emplace(budget, cost);
    return false;
  }
  if (!pending->throttled_ns.has_value()) {
    pending->throttled_ns = parts.NowNs();
    ++parts.stats.throttled_writes;
  }
  return true;
}

}  // namespace steno::range
