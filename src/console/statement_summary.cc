#include "console/statement_summary.h"

#include <algorithm>

namespace steno::console {

StatementSummary SummarizeStatements(const monitor::StatementHistory& history,
                                     const StatementFilter& is_shown, int64_t now_s) {
  StatementSummary summary;
  history.ForEachBucket([&](const monitor::StatementBucket& bucket) {
    monitor::Tally sum;
    for (const auto& [key, entry] : bucket.tallies.entries()) {
      if (!is_shown(key, entry)) continue;
      summary.statements.Add(key, entry.text, entry.tally);
      sum.Add(entry.tally);
    }
    summary.total.Add(sum);
    if (sum.calls == 0) return;
    const int64_t length_s = std::clamp<int64_t>(now_s - bucket.start_s, 1, bucket.interval_s);
    const int64_t end_s = bucket.start_s + length_s;
    summary.calls.push_back({end_s, length_s, static_cast<double>(sum.calls)});
    summary.p99_ms.push_back({end_s, length_s, sum.QuantileMs(0.99)});
    summary.errors.push_back({end_s, length_s, static_cast<double>(sum.ErrorCount())});
  });
  return summary;
}

}  // namespace steno::console
