// What the Statements page shows of the statement history: the totals of each statement in a time
// range, and their trend. Pure.
#pragma once

#include <cstdint>
#include <functional>

#include "console/timeline.h"
#include "monitor/statements/cluster_history.h"

namespace steno::console {

struct StatementSummary {
  monitor::StatementTallies statements;
  monitor::Tally total;
  // A point for each bucket with calls. The open bucket ends now.
  Curve calls;
  Curve p99_ms;
  Curve errors;
};

using StatementFilter =
    std::function<bool(const monitor::StatementKey&, const monitor::StatementEntry&)>;

StatementSummary SummarizeStatements(const monitor::StatementHistory& history,
                                     const StatementFilter& is_shown, int64_t now_s);

}  // namespace steno::console
