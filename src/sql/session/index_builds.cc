#include "sql/session/index_builds.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/log.h"
#include "kv/api/cluster_formats.h"

namespace steno::sql {
namespace {

constexpr int64_t kLookEveryNs = 10'000'000'000;
constexpr int64_t kLookForFormatEveryNs = 100'000'000;

// Returns early when an upgrade is finalized, because writers may wait for the builds that it adds.
Task<void> SleepUntilNextLook(const kv::ClusterSettings* settings) {
  const auto is_finalized = [settings] {
    return settings == nullptr || kv::HasFormat(*settings, kNewestFormat);
  };
  if (is_finalized()) co_await Sleep(kLookEveryNs);
  for (int64_t ns = 0; ns < kLookEveryNs && !is_finalized(); ns += kLookForFormatEveryNs) {
    co_await Sleep(kLookForFormatEveryNs);
  }
}

}  // namespace

Task<void> WatchIndexBuilds(kv::Db* db, const kv::ClusterSettings* settings,
                            std::function<bool()> is_migrating,
                            std::function<Task<void>(IndexBuild)> go_on) {
  for (;;) {
    co_await SleepUntilNextLook(settings);
    if (is_migrating != nullptr && is_migrating()) continue;
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "index builds", .read_only = true});
    SqlResult<std::vector<IndexBuild>> builds = co_await ReadIndexBuilds(txn.get());
    co_await txn->Rollback();
    // Without the range there is nothing to do either; the next look will tell.
    if (!builds.has_value()) continue;
    std::ranges::stable_sort(*builds, {}, &IndexBuild::seen_us);
    for (IndexBuild& build : *builds) {
      if (db->Now().wall_us() - build.seen_us < kIndexBuildSilentUs) continue;
      LOG_INFO("sql: goes on with an index that nobody builds any more index={} rows={}",
               build.index, build.rows_done);
      co_await go_on(std::move(build));
    }
  }
}

}  // namespace steno::sql
