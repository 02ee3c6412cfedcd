#include "sql/session/retry/retry_policy.h"

#include <algorithm>

#include "kv/api/limits.h"

namespace steno::sql {
namespace {

bool MayRetryStatement(const RetryFacts& facts) {
  if (!facts.can_undo_statement || facts.statement_results_sent) return false;
  if (facts.failure == FailureKind::kStalePlan) return facts.statement_retries < kReplansMax;
  return facts.failure == FailureKind::kChangedRows && facts.statement_retries < kRowRetriesMax;
}

bool MayRestart(const RetryFacts& facts) {
  if (facts.interrupted || facts.irreversible || facts.has_savepoints) return false;
  return facts.coverage >= (facts.phase == RetryPhase::kCommit ? LogCoverage::kTransaction
                                                               : LogCoverage::kKvTransaction);
}

}  // namespace

RetryDecision DecideRetry(const RetryFacts& facts) {
  if (facts.failure == FailureKind::kOther) return RetryDecision::kReport;
  if (MayRetryStatement(facts)) return RetryDecision::kRetryStatement;
  if (!MayRestart(facts) || facts.statement_results_sent) return RetryDecision::kReport;
  if (facts.log_is_answered) {
    return facts.replays < kReplaysMax ? RetryDecision::kReplay : RetryDecision::kReport;
  }
  const bool retries = !facts.results_sent && facts.transaction_retries < kTxnRetriesMax;
  return retries ? RetryDecision::kRetryTransaction : RetryDecision::kReport;
}

int64_t BackoffBoundNs(int retries) {
  constexpr int64_t kFirstNs = 500'000;
  constexpr int64_t kMaxNs = 50'000'000;
  return std::min(kMaxNs, kFirstNs << std::min(retries, 16));
}

}  // namespace steno::sql
