// What the statement history adds to a point read: the difference between the two cases.
// Budget: 2 % of the read's CPU time, which bench/peers/compare --scenarios=select prints.
#include <benchmark/benchmark.h>

#include "sql/services/statement_stats.h"

namespace steno::sql {
namespace {

void CountPointRead(benchmark::State& state) {
  const bool keeps_history = state.range(0) != 0;
  StatementCounts counts(StatementInfo{});
  for (int64_t i = 0; state.KeepRunning(); ++i) {
    const FinishedCall call{.began_us = i, .micros = 10 + (i % 90), .rows = 1};
    if (keeps_history) {
      counts.AddRunAndCall(call);
    } else {
      counts.AddRun(call.began_us, call.micros, call.rows);
    }
  }
}
BENCHMARK(CountPointRead)->ArgName("history")->Arg(0)->Arg(1);

}  // namespace
}  // namespace steno::sql
