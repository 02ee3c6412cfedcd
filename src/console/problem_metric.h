// ProblemMetric: exports the cluster's problems as steno_problems, which the alerts read.
// Thread-safe.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/metrics.h"
#include "console/problems.h"
#include "console/queries.h"

namespace steno::console {

inline constexpr char kProblemsQuery[] =
    "SELECT severity, problem, action, page, kind FROM pg_steno.problems ORDER BY 1";
// Omits the nodes' critical problems: they would outlast an election until the next query, which is
// long enough for an alert.
inline constexpr char kSqlProblemsQuery[] =
    "SELECT severity, problem, action, page, kind FROM pg_steno.workload_problems UNION ALL "
    "SELECT severity, problem, action, page, kind FROM pg_steno.node_problems WHERE severity > 1";
// Returns the rows of either query. If it has failed, that is the one problem.
std::vector<Problem> ProblemsIn(const Result& result);

class ProblemMetric {
 public:
  // `registry` outlives it.
  explicit ProblemMetric(metrics::Registry* registry);

  // Replaces the problems that FindProblems has found, which needs no quorum.
  void SetReported(std::vector<Problem> problems) ABSL_LOCKS_EXCLUDED(mu_);
  // Replaces those of kSqlProblemsQuery, which runs less often. Reported kinds count once.
  void SetQueried(std::vector<Problem> problems) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  using Key = std::pair<std::string, Severity>;

  metrics::Gauge* GaugeOf(const Key& key) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Publish() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  metrics::Registry& registry_;
  absl::Mutex mu_;
  std::vector<Problem> reported_ ABSL_GUARDED_BY(mu_);
  std::vector<Problem> queried_ ABSL_GUARDED_BY(mu_);
  std::map<Key, metrics::Gauge*> gauges_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::console
