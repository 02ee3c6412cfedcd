// ClusterSource: exports through one node of a cluster, and through another one if that fails.
// Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "net/rpc/rpc.h"

namespace steno::backup {

class ClusterSource {
 public:
  using Remark = std::function<void(const std::string&)>;

  // `report` is that of the node at `host`.
  ClusterSource(const std::string& host, const rpc::StatusReport& report,
                rpc::Certificates certificates, Remark on_remark);

  absl::StatusOr<rpc::ExportAnswer> Export(const rpc::ExportQuery& query) ABSL_LOCKS_EXCLUDED(mu_);
  // Asks the node that has answered last.
  absl::StatusOr<kv::Timestamp> RetentionHorizon(int64_t age_us) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  using Client = std::shared_ptr<rpc::AdminClient>;

  // Returns the client to use instead of `failed`, which is that one if no other node serves.
  Client Replace(const Client& failed) ABSL_LOCKS_EXCLUDED(mu_);

  const std::string cluster_;
  const rpc::Certificates certificates_;
  const Remark on_remark_;
  absl::Mutex mu_;
  std::vector<std::string> addresses_ ABSL_GUARDED_BY(mu_);  // that of `client_` first
  Client client_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::backup
