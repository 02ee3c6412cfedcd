#include "sql/activity/statement_samples.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "base/statement_context.h"
#include "base/utf8.h"
#include "monitor/recorder.h"
#include "sql/activity/activity.h"
#include "sql/parser/constants.h"
#include "sql/plan/explain.h"
#include "sql/plan/index_hint.h"
#include "sql/redact/redact.h"
#include "sql/types/datetime/epoch.h"

namespace steno::sql {
namespace {

constexpr int64_t kMicrosInSecond = 1'000'000;
constexpr size_t kSampledQueryBytes = 1000;

// Skips blanks and the comments that ORMs put in front of statements.
std::string_view WithoutLeadingComments(std::string_view text) {
  for (;;) {
    while (!text.empty() && absl::ascii_isspace(static_cast<unsigned char>(text[0])))
      text.remove_prefix(1);
    const std::string_view close = text.starts_with("--")   ? "\n"
                                   : text.starts_with("/*") ? "*/"
                                                            : "";
    const size_t end = text.find(close);
    if (close.empty() || end == std::string_view::npos) return text;
    text.remove_prefix(end + close.size());
  }
}

}  // namespace

PlanSampler::PlanSampler(monitor::Monitor* monitor, StatementCounts* counts, const kv::Txn& txn,
                         int64_t now_us)
    : monitor_(monitor), counts_(counts), txn_(txn), began_us_(now_us) {
  if (monitor == nullptr || counts == nullptr) return;
  // The text is cut off if it is long; printing such a plan could take as long as running it.
  if (counts->query().size() + 16 >= kCountedTextBytesMax) return;
  if (!counts->TakeSampleTurn(now_us) || !monitor->recorder().TakePlanTurn()) return;
  costs_before_ = txn.costs();
  // Rows are counted without a clock, which would slow the statement down.
  actuals_ = std::make_unique<PlanActuals>(PlanActuals{.now_ns = [] { return int64_t{0}; }});
}

void PlanSampler::Finish(const PlannedStatement& plan, const OwnTypes& types, bool succeeded,
                         const std::optional<kv::Error>& error, kv::Db* db) try {
  constexpr size_t kPlanBytesMax = 8192;
  constexpr double kNsInMs = 1e6;
  if (monitor_ == nullptr || (succeeded && actuals_ == nullptr)) return;
  const int64_t unix_us = db->Now().wall_us();
  if (!succeeded) {
    if (error.has_value()) NoteConflict(monitor_, counts_, *error, unix_us);
    return;
  }
  const StatementInfo info = counts_->Get();
  const kv::TxnCosts costs = txn_.costs();
  monitor::PlanSample sample{
      .user = info.user_id,
      .database = info.database_id,
      .query_id = info.query_id,
      .query = std::string(utf8::Truncate(info.query, kSampledQueryBytes)),
      .duration_ms = static_cast<double>(unix_us - kPostgresEpochUs - began_us_) / 1000,
      .round_trips = costs.requests - costs_before_.requests,
      .waited_ms = static_cast<double>(costs.waited_ns - costs_before_.waited_ns) / kNsInMs,
      .locking_ms = static_cast<double>(costs.locking_ns - costs_before_.locking_ns) / kNsInMs};
  std::vector<std::string> lines = Explain(plan, {.timing = false, .actuals = actuals_.get()});
  for (std::string& line : lines) line = WithOwnNames(line, types, MarkerContext::kSql);
  for (const std::string& line : RedactPlan(std::move(lines), MentionsSecret(info.query))) {
    if (sample.plan.size() >= kPlanBytesMax) break;
    sample.plan += utf8::Truncate(line, kPlanBytesMax / 4);
    sample.plan += '\n';
  }
  for (const auto& [node, part] : actuals_->parts) {
    if (part.discards_most()) sample.rows_discarded += part.removed_rows;
  }
  if (sample.plan.find("Seq Scan") == std::string::npos) sample.rows_discarded = 0;
  if (const std::optional<IndexHint> hint = FindIndexHint(plan, *actuals_)) {
    sample.hinted_table = hint->table;
    sample.hinted_columns = hint->columns;
  }
  monitor_->recorder().Note(std::move(sample), unix_us / kMicrosInSecond);
} catch (const StatementFault&) {
  // The statement has succeeded, and must not fail because its plan could not be printed.
  return;
}

void NoteConflict(monitor::Monitor* monitor, const StatementCounts* counts, const kv::Error& error,
                  int64_t unix_us) {
  using Kind = kv::ErrorKind;
  const char* const reason = error.kind == Kind::kRetry              ? "serialization failure"
                             : error.kind == Kind::kOldView          ? "concurrent update"
                             : error.kind == Kind::kDeadlock         ? "deadlock"
                             : error.kind == Kind::kLockNotAvailable ? "lock not available"
                                                                     : nullptr;
  if (monitor == nullptr || reason == nullptr) return;
  monitor::Conflict conflict{.key = error.key, .reason = reason, .other_session = error.other};
  // A deadlock may have several others, and its message names them all.
  if (error.kind == Kind::kDeadlock) conflict.other_session = error.message;
  if (counts != nullptr) {
    conflict.query_id = counts->query_id();
    conflict.query = utf8::Truncate(counts->query(), kSampledQueryBytes);
  }
  monitor->recorder().Note(std::move(conflict), unix_us / kMicrosInSecond);
}

void NoteIfDdl(monitor::Monitor* monitor, const StatementCounts& counts, int64_t unix_us) {
  if (monitor == nullptr) return;
  const std::string_view text = WithoutLeadingComments(counts.query());
  const auto starts_with = [text](const char* words) {
    return absl::StartsWithIgnoreCase(absl::string_view(text.data(), text.size()), words);
  };
  const bool is_ddl = starts_with("create") || starts_with("alter") || starts_with("drop") ||
                      starts_with("truncate") || starts_with("reindex");
  if (!is_ddl || starts_with("create temp")) return;
  const std::string detail(utf8::Truncate(BeforeSecretRemarks(text), 200));
  monitor->recorder().Note(monitor::Event{unix_us / kMicrosInSecond, "ddl", detail});
}

}  // namespace steno::sql
