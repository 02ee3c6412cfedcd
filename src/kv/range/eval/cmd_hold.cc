// Hold: what gateways rely on of the schema stays as it is for a moment (quiet_keys.h).
#include <algorithm>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "kv/range/eval.h"

namespace steno::range {
namespace {

// What was changed so short ago is about to be changed again, as by migrations and tests: each of
// their changes would wait for the promises. Of names that were never there only gateways know how
// long they have been looked for in vain (kv/txn/read/guard_holds.h).
constexpr int64_t kSettledUs = 10'000'000;

absl::StatusOr<bool> HasSettled(const kv::Guard& guard, const EvalContext& context) {
  kv::Timestamp changed = guard.version;
  if (changed.empty()) {
    ASSIGN_OR_RETURN(const NewestVersions::Newest newest, NewestOf(guard.key, context));
    changed = newest.ts;
  }
  return changed.wall_us() + kSettledUs <= context.wall_us;
}

// Returns until when nothing is promised of what somebody wants to change. His next attempt comes
// after a search for the leaseholder, and perhaps after a validation at a later timestamp.
int64_t ChangeUntilNs(const EvalContext& context) {
  constexpr int64_t kNearbyNs = 1'000'000'000;
  constexpr int64_t kRoundTrips = 10;
  return context.now_ns + kNearbyNs + kRoundTrips * context.round_trip_ns;
}

bool Lasts(kv::Timestamp promise, const EvalContext& context) {
  return !promise.empty() && promise.wall_us() >= context.wall_us;
}

kv::Refusal StillQuiet() {
  return kv::Unavailable{"nodes rely on the schema as it is for another moment"};
}

}  // namespace

EvalResult EvalHold(const kv::HoldRequest& request, const EvalContext& context) {
  if (!context.may_promise) return kv::Reply(kv::HoldReply{});
  // This says nothing about the keys, so the gateway may ask for them again.
  if (auto refusal = WhyBelowThreshold(context.txn->read_ts, context)) return *std::move(refusal);
  const size_t keys_max = context.sizes.promised_keys;
  context.quiet->MakeRoom(keys_max, context.wall_us, context.now_ns);
  kv::HoldReply reply{.until = context.until};
  std::vector<kv::KeyView> kept;
  for (uint32_t i = 0; i < request.guards.size(); ++i) {
    const kv::Guard& guard = request.guards[i];
    ASSIGN_OR_RETURN(const Answer answer, EvalGuard(guard, context));
    ASSIGN_OR_RETURN(const bool has_settled, HasSettled(guard, context));
    if (std::holds_alternative<kv::Reply>(answer) && has_settled &&
        context.quiet->MayKeep(guard.key, keys_max, context.now_ns)) {
      kept.push_back(guard.key);
    } else if (request.from_afar) {
      reply.refused.push_back(i);
    } else {
      return kv::Reply(kv::HoldReply{});
    }
  }
  for (const kv::KeyView key : kept) context.quiet->Keep(key, context.until);
  return kv::Reply(std::move(reply));
}

kv::Timestamp QuietUntil(kv::KeyView key, const EvalContext& context) {
  if (context.quiet == nullptr || !kv::keys::MayBeLeased(key)) return {};
  return std::max(context.quiet_before, context.quiet->Until(key));
}

kv::Timestamp QuietUntil(const kv::Span& span, const EvalContext& context) {
  if (context.quiet == nullptr || !QuietKeys::Concerns(span)) return {};
  return std::max(context.quiet_before, context.quiet->Until(span));
}

// All of the change's keys get no more promises. If it waited for one after the other, the first
// could be promised again before the last is free.
std::optional<kv::Refusal> WhyQuiet(const std::vector<kv::Write>& writes,
                                    const EvalContext& context) {
  const auto is_quiet = [&context](const kv::Write& write) {
    return Lasts(QuietUntil(write.key, context), context);
  };
  if (std::ranges::none_of(writes, is_quiet)) return std::nullopt;
  for (const kv::Write& write : writes) {
    if (kv::keys::MayBeLeased(write.key)) context.quiet->Change(write.key, ChangeUntilNs(context));
  }
  return StillQuiet();
}

std::optional<kv::Refusal> WhyQuiet(const std::vector<kv::Span>& spans,
                                    const EvalContext& context) {
  const auto is_quiet = [&context](const kv::Span& span) {
    return Lasts(QuietUntil(span, context), context);
  };
  if (std::ranges::none_of(spans, is_quiet)) return std::nullopt;
  for (const kv::Span& span : spans) {
    if (!QuietKeys::Concerns(span)) continue;
    context.quiet->Change(span, context.now_ns, ChangeUntilNs(context));
  }
  return StillQuiet();
}

}  // namespace steno::range
