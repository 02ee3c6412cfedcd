#include "kv/range/eval/column_conflicts.h"

#include <string>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "kv/mvcc/mvcc.h"

namespace steno::range {
namespace {

// A row with more new versions counts as changed, so that one key cannot hold up the strand.
constexpr int kComparedVersionsMax = 1024;

kv::ColumnMask ColumnsChanged(std::optional<std::string_view> before,
                              std::optional<std::string_view> after, const EvalContext& context) {
  if (!before.has_value() || !after.has_value() || context.compare_columns == nullptr) {
    return kv::kAllColumns;
  }
  return context.compare_columns(*before, *after);
}

bool HasNoVersionSince(const kv::Span& point, kv::Timestamp ts, const EvalContext& context) {
  const NewestVersions::Newest* const known = context.cache->points().Find(point.start);
  return known != nullptr ? known->ts <= ts : IsQuietSince(point, ts, context);
}

absl::StatusOr<kv::GetReply> ReadReplaced(kv::KeyView key, const EvalContext& context) {
  ASSIGN_OR_RETURN(std::optional<kv::GetReply> staged, ReadCommittedIntent(key, context));
  if (staged.has_value()) return *std::move(staged);
  const NewestVersions::Newest* const known = context.cache->points().Find(key);
  if (known != nullptr && known->Answers()) return kv::GetReply{known->value, known->ts};
  return ReadNewest(key, context);
}

}  // namespace

absl::StatusOr<std::optional<kv::RefreshFailed>> FindColumnChange(const kv::ColumnRead& read,
                                                                  kv::Timestamp from,
                                                                  kv::Timestamp to,
                                                                  const EvalContext& context,
                                                                  int64_t* steps) {
  --*steps;
  const kv::Span point = kv::Span::Point(read.key);
  const IntentTable& intents = context.state->intents();
  // The oldest version above `from` so far. It has yet to be compared with its predecessor.
  std::optional<kv::GetReply> newer;
  if (const auto intent = intents.FindOther(context.txn->id, point, from, to)) {
    // The intent of a span does not say what it writes.
    if (intents.has_spans()) return kv::RefreshFailed{read.key, intent->second};
    ASSIGN_OR_RETURN(auto value, ReadIntentValue(read.key, *intents.Find(read.key), context));
    newer = kv::GetReply{std::move(value), intent->second};
  } else if (HasNoVersionSince(point, from, context)) {
    return std::nullopt;
  }
  int versions = 0;
  const auto compare = [&](kv::Timestamp ts, std::optional<std::string_view> value) {
    if (++versions > kComparedVersionsMax) return false;
    if (newer.has_value() && (ColumnsChanged(value, newer->value, context) & read.columns) != 0) {
      return false;
    }
    newer.reset();
    if (ts > from) newer = kv::GetReply{std::optional<std::string>(value), ts};
    return ts > from;
  };
  RETURN_IF_ERROR(mvcc::VisitVersions(*context.reader, read.key, to, compare));
  *steps -= versions;
  // If the versions have run out, the key had no value before.
  if (newer.has_value()) return kv::RefreshFailed{read.key, newer->version};
  return std::nullopt;
}

absl::StatusOr<kv::ColumnMask> ColumnsChangedBy(const kv::Write& write,
                                                const EvalContext& context) {
  ASSIGN_OR_RETURN(const kv::GetReply replaced, ReadReplaced(write.key, context));
  return ColumnsChanged(replaced.value, write.value, context);
}

absl::StatusOr<kv::Timestamp> MaxReadAgainst(const kv::Write& write, kv::Timestamp wanted,
                                             const EvalContext& context) {
  const auto max_read = [&](kv::ColumnMask changed) {
    return context.timestamps->GetMaxRead(write.key, changed, context.txn->id);
  };
  const kv::Timestamp of_any_column = max_read(kv::kAllColumns);
  if (of_any_column < wanted || of_any_column == max_read(0)) return of_any_column;
  ASSIGN_OR_RETURN(const kv::ColumnMask changed, ColumnsChangedBy(write, context));
  return max_read(changed);
}

}  // namespace steno::range
