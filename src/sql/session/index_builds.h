// Goes on with the indexes whose builders have ended in the middle (schema/online_index.h). Every
// node looks now and then; whoever takes a record up first has it.
#pragma once

#include <functional>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/schema/index/online_index.h"

namespace steno::sql {

// Never ends. `go_on` builds, one at a time, but not while `is_migrating`, which may be empty.
// `db` and `settings`, which may be null, outlive the task.
Task<void> WatchIndexBuilds(kv::Db* db, const kv::ClusterSettings* settings,
                            std::function<bool()> is_migrating,
                            std::function<Task<void>(IndexBuild)> go_on);

}  // namespace steno::sql
