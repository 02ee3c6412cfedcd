// What one plan costs with 100,000 ranges: on 99 balanced nodes, and after ten more have joined.
// Budget: 100 ms.
#include <benchmark/benchmark.h>

#include "absl/strings/str_cat.h"
#include "kv/cluster/model_test_util.h"

namespace steno::cluster {
namespace {

void PlanForManyRanges(benchmark::State& state) {
  ClusterModel model;
  for (int n = 0; n < 99 + state.range(0); ++n) model.AddNode(absl::StrCat("zone=", n % 3));
  for (uint32_t r = 0; r < 100'000; ++r) {
    model.AddRange({r % 33 * 3 + 1, (r + r / 33) % 33 * 3 + 2, (r + 2 * (r / 33)) % 33 * 3 + 3});
  }
  const PlannerInput input = model.Input();
  while (state.KeepRunning()) {
    state.counters["orders"] = static_cast<double>(MakePlan(input).orders.size());
  }
}
BENCHMARK(PlanForManyRanges)->Arg(0)->Arg(10)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace steno::cluster
