// Hold: what gateways rely on of the schema stays as it is for a moment (quiet_keys.h).
#include <algorithm>
#include <utility>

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

}  // namespace

EvalResult EvalHold(const kv::HoldRequest& request, const EvalContext& context) {
  bool settled = true;
  for (const kv::Guard& guard : request.guards) {
    ASSIGN_OR_RETURN(const Answer answer, EvalGuard(guard, context));
    if (std::holds_alternative<kv::Refusal>(answer)) return answer;
    ASSIGN_OR_RETURN(const bool has_settled, HasSettled(guard, context));
    settled = settled && has_settled;
  }
  const bool kept = settled && context.quiet != nullptr &&
                    context.quiet->Keep(request.guards, context.until, context.now_ns);
  return kv::Reply(kv::HoldReply{kept ? context.until : kv::Timestamp()});
}

kv::Timestamp QuietUntil(kv::KeyView key, const EvalContext& context) {
  if (context.quiet == nullptr || !QuietKeys::MayKeep(key)) return {};
  return std::max(context.quiet_before, context.quiet->Until(key));
}

std::optional<kv::Refusal> WhyQuiet(kv::KeyView key, const EvalContext& context) {
  const kv::Timestamp until = QuietUntil(key, context);
  if (until.empty() || until.wall_us() < context.wall_us) return std::nullopt;
  context.quiet->Change(key, context.now_ns);
  return kv::Unavailable{"nodes rely on the schema as it is for another moment"};
}

std::optional<kv::Refusal> WhyQuiet(const std::vector<kv::Write>& writes,
                                    const EvalContext& context) {
  for (const kv::Write& write : writes) {
    if (auto refusal = WhyQuiet(write.key, context)) return refusal;
  }
  return std::nullopt;
}

}  // namespace steno::range
