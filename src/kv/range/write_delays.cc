#include "kv/range/write_delays.h"

#include <variant>

#include "kv/api/request_info.h"
#include "kv/range/leases/read_leases.h"

namespace steno::range {
namespace {

// After this wait, a range may have one large write in flight beyond the store's budget. Ranges
// that are busy or have lost their quorum could otherwise starve it.
constexpr int64_t kThrottledNsMax = 500'000'000;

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
  const int64_t now_ns = parts.NowNs();
  const bool starves =
      now_ns - pending->throttled_ns.value_or(now_ns) >= kThrottledNsMax && !has_large_write();
  // More large writes would turn a backlog into a write stall, which also stops the small ones.
  if (starves || !(budget->is_used_up() || parts.options.engine->HasBacklog())) {
    pending->charge.emplace(budget, cost);
    return false;
  }
  if (!pending->throttled_ns.has_value()) {
    pending->throttled_ns = now_ns;
    ++parts.stats.throttled_writes;
  }
  return true;
}

}  // namespace steno::range
