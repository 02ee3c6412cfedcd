#include "server/file_budget.h"

#include <sys/resource.h>

#include <algorithm>
#include <limits>

#include "absl/strings/str_cat.h"
#include "net/tcp/limits.h"

namespace steno::server {

int64_t RaiseFileLimit() {
  rlimit limit;
  // Without an answer the least that systems give.
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 1024;
  const rlimit raised{.rlim_cur = limit.rlim_max, .rlim_max = limit.rlim_max};
  if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit.rlim_cur = limit.rlim_max;
  constexpr auto kMost = static_cast<rlim_t>(std::numeric_limits<int64_t>::max());
  return static_cast<int64_t>(std::min(limit.rlim_cur, kMost));
}

absl::StatusOr<FileBudget> FileBudget::For(int64_t files, bool serves_etcd, int connections_max) {
  const int clients_min = serves_etcd ? 2 * kConnectionsMin : kConnectionsMin;
  for (FileBudget budget : {FileBudget(), kSmallFileBudget}) {
    int64_t left = files - budget.OfServer();
    if (left < clients_min) continue;
    if (serves_etcd) {
      budget.etcd_connections = static_cast<int>(std::min<int64_t>(left / 2, kEtcdConnectionsMax));
      left -= budget.etcd_connections;
    }
    budget.connections = static_cast<int>(std::min<int64_t>(left, connections_max));
    budget.queued_connections =
        static_cast<int>(std::min<int64_t>(left - budget.connections, kQueuedConnectionsMax));
    return budget;
  }
  return absl::FailedPreconditionError(
      absl::StrCat("a server may have only ", files, " files open here, and needs ",
                   kSmallFileBudget.OfServer() + clients_min, " at least, ",
                   FileBudget().OfServer() + kConnectionsMax, " for ", kConnectionsMax,
                   " clients: raise the limit (ulimit -n, LimitNOFILE)"));
}

}  // namespace steno::server
