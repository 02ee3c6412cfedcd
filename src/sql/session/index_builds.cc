#include "sql/session/index_builds.h"

#include <memory>
#include <utility>
#include <vector>

#include "base/log.h"

namespace steno::sql {
namespace {

constexpr int64_t kLookEveryNs = 10'000'000'000;

}  // namespace

Task<void> WatchIndexBuilds(kv::Db* db, std::function<bool()> is_migrating,
                            std::function<Task<void>(IndexBuild)> go_on) {
  for (;;) {
    co_await Sleep(kLookEveryNs);
    if (is_migrating != nullptr && is_migrating()) continue;
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "index builds", .read_only = true});
    SqlResult<std::vector<IndexBuild>> builds = co_await ReadIndexBuilds(txn.get());
    co_await txn->Rollback();
    // Without the range there is nothing to do either; the next look will tell.
    if (!builds.has_value()) continue;
    for (IndexBuild& build : *builds) {
      if (db->Now().wall_us() - build.seen_us < kIndexBuildSilentUs) continue;
      LOG_INFO("sql: goes on with an index that nobody builds any more index={} rows={}",
               build.index, build.rows_done);
      co_await go_on(std::move(build));
    }
  }
}

}  // namespace steno::sql
