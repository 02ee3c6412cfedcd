#include "console/problem_metric.h"

namespace steno::console {

std::vector<Problem> ProblemsIn(const Result& result) {
  if (!result.error.empty()) {
    return {
        {"workload_unknown", Severity::kWarning, "The workload cannot be examined", result.error}};
  }
  std::vector<Problem> problems;
  problems.reserve(result.rows.size());
  for (size_t i = 0; i < result.rows.size(); ++i) {
    const auto severity =
        static_cast<Severity>(static_cast<int>(monitor::NumberIn(result.Get(i, 0))));
    problems.push_back(
        {result.Get(i, 4), severity, result.Get(i, 1), result.Get(i, 2), result.Get(i, 3)});
  }
  return problems;
}

ProblemMetric::ProblemMetric(metrics::Registry* registry) : registry_(*registry) {
  // So that a cluster without problems has the metric too.
  absl::MutexLock lock(&mu_);
  GaugeOf({"range_without_quorum", Severity::kCritical});
}

metrics::Gauge* ProblemMetric::GaugeOf(const Key& key) {
  metrics::Gauge*& gauge = gauges_[key];
  if (gauge != nullptr) return gauge;
  const char* const severity = key.second == Severity::kCritical  ? "critical"
                               : key.second == Severity::kWarning ? "warning"
                                                                  : "hint";
  gauge = registry_.AddGauge("steno_problems",
                             "Rows of steno.problems, for the whole cluster; aggregate with max.",
                             {{"kind", key.first}, {"severity", severity}});
  return gauge;
}

void ProblemMetric::SetReported(std::vector<Problem> problems) {
  absl::MutexLock lock(&mu_);
  reported_ = std::move(problems);
  Publish();
}

void ProblemMetric::SetQueried(std::vector<Problem> problems) {
  absl::MutexLock lock(&mu_);
  for (const Problem& reported : reported_) {
    std::erase_if(problems, [&](const Problem& one) { return one.kind == reported.kind; });
  }
  queried_ = std::move(problems);
  Publish();
}

void ProblemMetric::Publish() {
  std::map<Key, int64_t> counts;
  for (const auto& [key, gauge] : gauges_) counts[key] = 0;
  for (const Problem& problem : reported_) ++counts[{problem.kind, problem.severity}];
  for (const Problem& problem : queried_) ++counts[{problem.kind, problem.severity}];
  for (const auto& [key, count] : counts) GaugeOf(key)->Set(count);
}

}  // namespace steno::console
