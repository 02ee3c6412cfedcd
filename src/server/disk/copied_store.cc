#include "server/disk/copied_store.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace steno::server {
namespace {

// Every start waits for it if a peer's machine is down. But a call with its TCP, TLS and HTTP/2
// handshakes takes five round trips, which may be to another region.
constexpr int64_t kTwinTimeoutMs = 1'000;

}  // namespace

absl::Status CheckNotRunning(const rpc::Identity& self, const std::vector<std::string>& join,
                             const rpc::Certificates& certificates) {
  const auto ask = [&](const std::string& address) {
    return rpc::AdminClient(address, kTwinTimeoutMs, certificates).Status();
  };
  for (const std::string& address : join) {
    absl::StatusOr<rpc::StatusReport> report = ask(address);
    if (!report.ok() || report->cluster_id != self.cluster_id) continue;
    const auto peer = std::ranges::find(report->peers, self.node,
                                        [](const rpc::PeerReport& p) { return p.address.node; });
    if (peer != report->peers.end() && peer->alive) report = ask(std::string(peer->address.rpc));
    if (!report.ok() || report->cluster_id != self.cluster_id || report->self.node != self.node)
      break;
    return absl::InvalidArgumentError(absl::StrCat(
        "node ", self.node.value(), " is already running at ", report->self.rpc,
        ", so this store is a copy of its store. To add a node, start it with an empty directory"));
  }
  return absl::OkStatus();
}

}  // namespace steno::server
