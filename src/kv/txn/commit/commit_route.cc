#include "kv/txn/commit/commit_route.h"

namespace steno::txn {

CommitRoute ChooseRoute(const CommitFacts& facts) {
  if (facts.was_forwarded) return CommitRoute::kForwarded;
  if (!facts.has_writes) return CommitRoute::kReadOnly;
  if (facts.is_large) return CommitRoute::kLarge;
  if (!facts.one_range_refused) return CommitRoute::kOneRange;
  if (!facts.writes_span_ranges) return CommitRoute::kExact;
  return facts.mixes_factors ? CommitRoute::kRecordLast : CommitRoute::kStaged;
}

std::string_view RouteName(CommitRoute route) {
  switch (route) {
    case CommitRoute::kReadOnly:
      return "read-only";
    case CommitRoute::kOneRange:
      return "one range";
    case CommitRoute::kExact:
      return "exact";
    case CommitRoute::kStaged:
      return "staged";
    case CommitRoute::kRecordLast:
      return "record last";
    case CommitRoute::kLarge:
      return "large";
    case CommitRoute::kForwarded:
      return "forwarded";
  }
  return "";
}

}  // namespace steno::txn
