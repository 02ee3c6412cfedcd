#include "sql/session/index_builds.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/log.h"
#include "kv/api/cluster_formats.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/services/cluster_format.h"

namespace steno::sql {
namespace {

constexpr int64_t kLookEveryNs = 10'000'000'000;

// A restore can bring unfilled indexes at any time, but reading the whole catalog is not cheap.
constexpr int kLooksPerCatalogRead = 60;

Task<SqlStatus> ScheduleUnfilled(kv::Db* db, Catalog* catalog) {
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "index builds", .read_only = true});
  const auto snapshot = co_await catalog->LoadSnapshot(reader.get());
  co_await reader->Rollback();
  CO_RETURN_IF_ERROR(snapshot);
  for (const TablePtr& table : (*snapshot)->tables) {
    const auto unfilled = [&](const IndexDescriptor& i) { return IsUnfilledInverted(*table, i); };
    if (std::ranges::none_of(table->indexes, unfilled)) continue;
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "index builds"});
    const SqlResult<bool> scheduled = co_await ScheduleInvertedBuilds(txn.get(), table->id);
    if (!scheduled.has_value()) co_await txn->Rollback();
    CO_RETURN_IF_ERROR(scheduled);
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) co_return FromKvError(committed.error());
    catalog->ForgetAll(db->Now());
  }
  co_return SqlStatus();
}

}  // namespace

Task<void> WatchIndexBuilds(kv::Db* db, Catalog* catalog, const kv::ClusterSettings* settings,
                            std::function<Task<void>(IndexBuild)> go_on) {
  for (int looks_left = 0;;) {
    co_await Sleep(kLookEveryNs);
    if (IsKnownToHaveFormat(settings, kv::ClusterFormat::kPlacement) && --looks_left < 0) {
      // After a failure the next look tries again.
      const SqlStatus scheduled = co_await ScheduleUnfilled(db, catalog);
      if (scheduled.has_value()) looks_left = kLooksPerCatalogRead;
    }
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
