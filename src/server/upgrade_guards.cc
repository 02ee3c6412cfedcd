#include "server/upgrade_guards.h"

#include <cstdint>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/keys.h"
#include "kv/api/versions.h"

namespace steno::server {
namespace {

// A store pays this once for each peer whose machine is down, and a busy peer must not be missed.
constexpr int64_t kAskReleaseMsMax = 5'000;

constexpr char kWaysToUpgrade[] =
    "Either take a backup, stop all nodes and start them with this release; or, without downtime, "
    "run release 0.5 on every node, run `steno cluster finalize` of 0.5, and then upgrade one node "
    "at a time";

bool RunsEarlierRelease(const rpc::StatusReport& report) {
  return !kv::HasFormat(report.newest_format, ClusterFormat::kNinth);
}

// Earlier releases have no call that returns a setting, so this reads its key as a backup does.
absl::StatusOr<int64_t> ExportClusterFormat(rpc::AdminClient* peer) {
  const kv::Key key = kv::keys::Setting(kv::kFormat.name);
  const auto answer = peer->Export({.span = {key, key + '\0'}, .after = {}, .upto = {}});
  if (absl::IsUnimplemented(answer.status())) return kv::kFormat.default_value;
  RETURN_IF_ERROR(answer.status());
  kv::VersionReader versions(answer->page.versions);
  kv::KeyVersion newest;
  int64_t format = kv::kFormat.default_value;
  const bool is_set = versions.Next(&newest) && newest.value.has_value();
  if (versions.damaged() || (is_set && !absl::SimpleAtoi(std::string(*newest.value), &format))) {
    return absl::DataLossError("the cluster's format is unreadable");
  }
  return format;
}

}  // namespace

absl::Status CheckNoEarlierRelease(const std::string& cluster_id, std::set<std::string> peers,
                                   const rpc::Certificates& certificates) {
  std::vector<std::string> unasked(peers.begin(), peers.end());
  while (!unasked.empty()) {
    const auto report = rpc::AdminClient(unasked.back(), kAskReleaseMsMax, certificates).Status();
    unasked.pop_back();
    if (!report.ok() || report->cluster_id != cluster_id) continue;
    if (RunsEarlierRelease(*report)) {
      return absl::InvalidArgumentError(
          absl::StrCat("this store has not reached cluster format 8, and node ",
                       report->self.node.value(), " at ", report->self.rpc, " still runs release ",
                       report->version, ". The store is unchanged. ", kWaysToUpgrade));
    }
    for (const rpc::PeerReport& peer : report->peers) {
      const std::string& address = peer.address.rpc;
      if (!address.empty() && peers.insert(address).second) unasked.push_back(address);
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> WhyNotJoin(rpc::AdminClient* peer) {
  ASSIGN_OR_RETURN(const rpc::StatusReport report, peer->Status());
  // A node of this release has passed one of these two checks itself.
  if (!RunsEarlierRelease(report)) return std::string();
  ASSIGN_OR_RETURN(const int64_t format, ExportClusterFormat(peer));
  if (kv::HasFormat(format, kOldestServedFormat)) return std::string();
  return absl::StrCat("the cluster of node ", report.self.node.value(), " at ", report.self.rpc,
                      " has format ", format, ", and this release joins only from format 8 on. ",
                      "Upgrade the cluster first. ", kWaysToUpgrade);
}

}  // namespace steno::server
