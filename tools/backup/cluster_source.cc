#include "backup/cluster_source.h"

#include <algorithm>
#include <utility>

namespace steno::backup {
namespace {

constexpr int64_t kExportCallMsMax = 60'000;
constexpr int64_t kProbeCallMsMax = 2'000;

}  // namespace

ClusterSource::ClusterSource(const std::string& host, const rpc::StatusReport& report,
                             rpc::Certificates certificates, Remark on_remark)
    : cluster_(report.cluster_id),
      certificates_(std::move(certificates)),
      on_remark_(std::move(on_remark)),
      addresses_{host},
      client_(std::make_shared<rpc::AdminClient>(host, kExportCallMsMax, certificates_)) {
  for (const rpc::PeerReport& peer : report.peers) {
    if (!peer.address.rpc.empty()) addresses_.push_back(peer.address.rpc);
  }
}

absl::StatusOr<rpc::ExportAnswer> ClusterSource::Export(const rpc::ExportQuery& query) {
  Client client;
  {
    absl::MutexLock lock(&mu_);
    client = client_;
  }
  absl::StatusOr<rpc::ExportAnswer> answer = client->Export(query);
  if (!absl::IsUnavailable(answer.status()) && !absl::IsDeadlineExceeded(answer.status())) {
    return answer;
  }
  const Client other = Replace(client);
  return other == client ? answer : other->Export(query);
}

absl::StatusOr<kv::Timestamp> ClusterSource::RetentionHorizon(int64_t age_us) {
  absl::MutexLock lock(&mu_);
  return client_->RetentionHorizon(age_us);
}

ClusterSource::Client ClusterSource::Replace(const Client& failed) {
  absl::MutexLock lock(&mu_);
  if (client_ != failed) return client_;
  for (auto address = addresses_.begin(); address != addresses_.end(); ++address) {
    const auto report = rpc::AdminClient(*address, kProbeCallMsMax, certificates_).Status();
    // An advertised address may lead to another cluster from here.
    if (!report.ok() || report->cluster_id != cluster_ || !report->not_serving.empty()) continue;
    if (address == addresses_.begin()) break;
    on_remark_("the node at " + addresses_.front() + " has failed: going on through " + *address);
    client_ = std::make_shared<rpc::AdminClient>(*address, kExportCallMsMax, certificates_);
    std::iter_swap(addresses_.begin(), address);
    break;
  }
  return client_;
}

}  // namespace steno::backup
