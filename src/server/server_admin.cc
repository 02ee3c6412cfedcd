// Administration half of Server: Admin calls and probes.
#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/recent_log.h"
#include "base/status_macros.h"
#include "console/console.h"
#include "kv/api/id_counters.h"
#include "kv/storage/store_identity.h"
#include "login/proxies.h"
#include "net/tcp/address.h"
#include "net/tls/credentials.h"
#include "server/budget/machine_budget.h"
#include "server/cluster/node_operations.h"
#include "server/file_budget.h"
#include "server/membership.h"
#include "server/server_impl.h"
#include "server/services/health_service.h"
#include "server/services/key_naming.h"
#include "server/services/monitor_service.h"
#include "server/threads.h"

namespace steno::server {
namespace {

constexpr int64_t kRecoveryNsMax = 600'000'000'000;

// The first node is 1, so what the counter gives out begins above it.
Task<void> AllocateNodeId(kv::Db* db, std::string cluster_id,
                          rpc::AdminHandlers::Done<rpc::Identity> done) {
  kv::KvResult<int64_t> id = co_await db->AllocateIds(kv::kNodeIds.name, 1);
  if (!id.has_value()) {
    done(absl::UnavailableError(absl::StrCat("no node id can be given now: ", id.error().message)));
    co_return;
  }
  done(rpc::Identity{std::move(cluster_id), kv::NodeId(static_cast<uint32_t>(*id + 1))});
}

// Clients that verify it cannot connect. The node's own work, such as backups, goes on.
absl::Status UnlessExpired(tls::Credentials* credentials, const Clock& clock, absl::Status health) {
  if (credentials == nullptr || credentials->ExpiresAtS() >= clock.WallUs() / 1'000'000)
    return health;
  return absl::UnavailableError(console::kCertificateHasExpired);
}

rpc::RangeReport ToReport(const store::RangeStatus& status) {
  rpc::RangeReport report{.range_id = status.range.value(),
                          .descriptor = status.descriptor.replicas.empty()
                                            ? "waiting for a snapshot"
                                            : status.descriptor.ToString(),
                          .leader = status.leader,
                          .serves = status.serves,
                          .term = status.term,
                          .commit = status.commit,
                          .applied = status.applied,
                          .log_bytes = status.log_bytes,
                          .leader_node = status.leader_node,
                          .voters = status.voters,
                          .voters_current = status.voters_current,
                          .voters_wanted = status.voters_wanted,
                          .nodes = {},
                          .last_index = status.last_index};
  if (!status.descriptor.replicas.empty()) report.encoded_descriptor = status.descriptor.Encode();
  for (const range::ReplicaDescriptor& replica : status.descriptor.replicas) {
    report.nodes.push_back(replica.node);
  }
  return report;
}

}  // namespace

rpc::AdminHandlers Server::Impl::MakeAdminHandlers() {
  rpc::AdminHandlers handlers;
  // Not on gRPC's thread: it asks others, and itself, and waits for the disk.
  handlers.init = [this](rpc::InitOptions options, auto done) {
    threads_->background->Run([this, options, done] { done(Init(options)); }, [] {});
  };
  handlers.allow_init = [this](uint64_t asker, bool release, auto done) {
    done(AllowInit(asker, release));
  };
  handlers.join = [this](auto done) { HandleJoin(std::move(done)); };
  handlers.gossip = [this](rpc::GossipReport theirs, auto done) {
    done(membership_->OnGossip(theirs));
  };
  handlers.status = [this](auto done) { HandleStatus(std::move(done)); };
  handlers.decommission = [this](kv::NodeId node, bool cancel, auto done) {
    HandleDecommission(node, cancel, std::move(done));
  };
  handlers.recover = [this](rpc::RecoverStep step, auto done) {
    HandleRecover(std::move(step), std::move(done));
  };
  handlers.name_keys = [this](std::vector<kv::Key> keys, auto done) {
    HandleNameKeys(std::move(keys), std::move(done));
  };
  handlers.export_page = [this](rpc::ExportQuery query, auto done) {
    HandleExport(std::move(query), std::move(done));
  };
  handlers.retention_horizon = [this](int64_t age_us, auto done) {
    absl::MutexLock lock(&mu_);
    if (node_ == nullptr)
      return done(absl::UnavailableError("this node belongs to no cluster yet"));
    done(node_->db()->RetentionHorizon(age_us));
  };
  handlers.restore = [this](std::string versions, bool last, uint64_t client, auto done) {
    HandleRestore(std::move(versions), last, client, std::move(done));
  };
  return handlers;
}

namespace {

Task<void> ExportPage(BackupService* backups, rpc::ExportQuery query,
                      rpc::AdminHandlers::Done<rpc::ExportAnswer> done) {
  done(co_await backups->Export(std::move(query)));
}

Task<void> NameKeys(const storage::Reader* store, std::vector<kv::Key> keys,
                    rpc::AdminHandlers::Done<std::vector<std::string>> done) {
  done(NameKeysLocally(*store, keys));
  co_return;
}

Task<void> RestoreVersions(BackupService* backups, std::string versions, bool last, uint64_t client,
                           std::shared_ptr<std::vector<std::string>> remarks,
                           std::function<void(absl::Status)> done) {
  done(co_await backups->Restore(std::move(versions), last, client, remarks.get()));
}

}  // namespace

void Server::Impl::HandleExport(rpc::ExportQuery query,
                                rpc::AdminHandlers::Done<rpc::ExportAnswer> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  done = monitor_->TrackBackup(query, std::move(done));
  tasks_.Spawn(executor_.get(), ExportPage(&node_->backups(), std::move(query), std::move(done)));
}

void Server::Impl::HandleRestore(std::string versions, bool last, uint64_t client,
                                 rpc::AdminHandlers::Done<std::vector<std::string>> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  auto remarks = std::make_shared<std::vector<std::string>>();
  auto answer = monitor_->TrackRestore(
      versions.size(), last, [remarks, done = std::move(done)](const absl::Status& status) {
        status.ok() ? done(*remarks) : done(status);
      });
  tasks_.Spawn(executor_.get(), RestoreVersions(&node_->backups(), std::move(versions), last,
                                                client, std::move(remarks), std::move(answer)));
}

void Server::Impl::HandleNameKeys(std::vector<kv::Key> keys,
                                  rpc::AdminHandlers::Done<std::vector<std::string>> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  tasks_.Spawn(executor_.get(), NameKeys(store_.engine.get(), std::move(keys), std::move(done)));
}

void Server::Impl::HandleJoin(rpc::AdminHandlers::Done<rpc::Identity> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  tasks_.Spawn(executor_.get(), AllocateNodeId(node_->db(), identity_.cluster_id, std::move(done)));
}

void Server::Impl::HandleRecover(rpc::RecoverStep step, std::function<void(absl::Status)> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  auto forget = [this](kv::NodeId node) { membership_->Decommission(node); };
  tasks_.Spawn(executor_.get(), RunRecoverStep(node_.get(), {options_.store_dir}, std::move(step),
                                               forget, std::move(done)));
}

void Server::Impl::HandleDecommission(kv::NodeId node, bool cancel,
                                      std::function<void(absl::Status)> done) {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return done(absl::UnavailableError("this node belongs to no cluster yet"));
  tasks_.Spawn(executor_.get(), SetDecommissioning(node_.get(), node, cancel, std::move(done)));
}

std::string Server::Impl::StoreFault() {
  if (node_ == nullptr) return "";
  if (node_->store().state().damaged) return "data is lost on its disk, see its log";
  if (const absl::Status clock = node_->CheckClockBound(); !clock.ok()) {
    return std::string(clock.message());
  }
  // Writes to open files still succeed then.
  const auto identity = storage::ReadStoreIdentity(storage::PosixFileSystem(), options_.store_dir);
  if (identity.ok() && !identity->has_value()) return "its store has been deleted or moved";
  const std::optional<DiskSize> disk = DiskOf(options_.store_dir);
  const bool is_full = disk.has_value() && disk->free_bytes < options_.disk_reserve_mb << 20;
  return is_full ? "its disk is full and takes no writes" : "";
}

void Server::Impl::HandleStatus(rpc::AdminHandlers::Done<rpc::StatusReport> done) {
  rpc::StatusReport report;
  report.version = kVersion;
  report.newest_format = kv::kFormat.highest;
  absl::MutexLock lock(&mu_);
  if (!started_) return done(absl::UnavailableError("the node is starting"));
  report.cluster_id = identity_.cluster_id;
  report.self = {.node = identity_.node, .rpc = advertised_.rpc, .http = advertised_.http};
  if (node_ == nullptr) {
    report.not_serving = "waiting to be initialized or to join a cluster";
    return done(std::move(report));
  }
  report.not_serving = StoreFault();
  if (report.not_serving.empty()) report.not_serving = std::string(node_->CheckHealth().message());
  const store::NodeState state = node_->store().state();
  if (state.disk_slow) report.warnings.emplace_back("has a slow disk");
  for (const kv::NodeId peer : state.lossy_peers) {
    report.warnings.push_back(absl::StrCat("has a lossy or congested link to node ", peer.value()));
  }
  report.locality = options_.locality;
  report.has_read_settings = node_->cluster_settings().known();
  const kv::NodeRecords records = node_->registry().records().value_or(kv::NodeRecords());
  for (const auto& [id, record] : records) {
    if (record.status == kv::NodeStatus::kDecommissioning) report.decommissioning.push_back(id);
  }
  report.sessions = sql_server_->connections();
  report.expected_nodes = membership_->ExpectedNodes();
  const std::map<kv::NodeId, rpc::NodeAddress> known = membership_->Known();
  if (const auto self = known.find(identity_.node); self != known.end()) {
    report.self = self->second;
  }
  const auto samples = node_->clock_monitor().Samples();
  for (const auto& [peer, alive] : LivenessOfMembers(node_.get())) {
    rpc::PeerReport& out = report.peers.emplace_back();
    const auto address = known.find(peer);
    if (address != known.end()) out.address = address->second;
    out.address.node = peer;
    out.alive = alive;
    if (records.contains(peer)) out.locality = records.at(peer).locality;
    if (const auto sample = samples.find(peer); sample != samples.end()) {
      out.clock_offset_us = sample->second.offset_us;
      out.rtt_us = sample->second.rtt_us;
    }
  }
  node_->store().Status(
      [report = std::move(report), done = std::move(done)](std::vector<store::RangeStatus> ranges) {
        rpc::StatusReport full = report;
        for (const store::RangeStatus& range : ranges) full.ranges.push_back(ToReport(range));
        done(std::move(full));
      });
}

absl::Status Server::Impl::CheckHealth() {
  absl::MutexLock lock(&mu_);
  if (draining_) return absl::UnavailableError("the node is shutting down");
  if (!started_) return absl::UnavailableError("the node is starting");
  if (node_ == nullptr) {
    return absl::UnavailableError("waiting to be initialized or to join a cluster");
  }
  return node_->CheckHealth();
}

// Who restarts nodes one by one waits for this one's data, but not for ever: what is missing may
// have nothing to do with this node. Later it says what CheckHealth does.
absl::Status Server::Impl::CheckReady() {
  RETURN_IF_ERROR(CheckHealth());
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return absl::OkStatus();
  RETURN_IF_ERROR(node_->CheckClockBound());
  if (recovered_) return absl::OkStatus();
  absl::Status recovered = node_->CheckRecovered();
  // Only after a start: where /ready is a probe, one wrong clock must not take all nodes out.
  recovered.Update(node_->CheckPeerClocks());
  recovered_ = recovered.ok() || clock_.MonotonicNs() - started_ns_ > kRecoveryNsMax;
  return recovered_ ? absl::OkStatus() : recovered;
}

std::string Server::Impl::Describe() {
  std::string not_serving;
  {
    absl::MutexLock lock(&mu_);
    not_serving = StoreFault();
  }
  if (not_serving.empty()) {
    not_serving = std::string(UnlessExpired(credentials_.get(), clock_, CheckHealth()).message());
  }
  std::string metrics = metrics_.PrometheusText();
  for (const auto& [application, remedy, last_hour] : sessions_.Totals().unretried) {
    metrics += console::UnretriedLine({application, remedy, last_hour});
  }
  return console::EncodeReport(not_serving, metrics, RecentWarnings());
}

namespace {

void NoteOutages(Node* node, const ServerOptions& options, const Clock& clock,
                 console::ClusterReport* cluster) {
  const int64_t setting_ms = node->cluster_settings().Get(kv::kReplaceAfter);
  cluster->replace_after_s = setting_ms == kv::kReplaceAfter.default_value
                                 ? static_cast<double>(options.replace_after_s)
                                 : static_cast<double>(setting_ms) / 1000;
  const auto self =
      std::ranges::find(cluster->nodes, node->access().node(), &console::NodeReport::node);
  if (self == cluster->nodes.end()) return;
  const double up_s =
      static_cast<double>(clock.WallUs()) / 1e6 - self->Get("steno_process_start_time_seconds");
  auto peers = node->messenger().Peers();
  for (console::NodeReport& report : cluster->nodes) {
    if (report.answers) continue;
    const int64_t heard_ns = peers[kv::NodeId(report.node)].last_heard_ns;
    report.was_heard = heard_ns != 0;
    report.unreachable_s =
        report.was_heard ? static_cast<double>(clock.MonotonicNs() - heard_ns) / 1e9 : up_s;
  }
}

}  // namespace

Task<console::ClusterReport> Server::Impl::Survey() {
  Node* node;
  std::vector<console::NodeReport> reports(1);
  {
    absl::MutexLock lock(&mu_);
    node = node_.get();
    reports[0].node = identity_.node.value();
  }
  console::DecodeReport(Describe(), reports.data());
  if (node != nullptr) {
    std::string question = kDescribeQuestion;
    const auto answers = co_await node->access().AskOthers(std::move(question));
    for (const sql::ClusterAccess::Answer& answer : answers) {
      console::NodeReport& report = reports.emplace_back();
      report.node = answer.node;
      if (answer.text.has_value()) console::DecodeReport(*answer.text, &report);
    }
    for (const auto& [member, alive] : LivenessOfMembers(node)) {
      if (std::ranges::count(reports, member.value(), &console::NodeReport::node) > 0) continue;
      reports.emplace_back().node = member.value();
    }
  }
  const std::map<kv::NodeId, rpc::NodeAddress> known = membership_->Known();
  const kv::NodeRecords records =
      node == nullptr ? kv::NodeRecords() : node->registry().records().value_or(kv::NodeRecords());
  for (console::NodeReport& report : reports) {
    const auto record = records.find(kv::NodeId(report.node));
    if (record != records.end()) {
      report.locality = record->second.locality;
      report.is_decommissioning = record->second.status == kv::NodeStatus::kDecommissioning;
    }
    const auto address = known.find(kv::NodeId(report.node));
    if (address == known.end()) continue;
    report.address = address->second.sql;
    report.inter_node_address = address->second.rpc;
  }
  std::ranges::sort(reports, {}, &console::NodeReport::node);
  health::ClusterHealth health = co_await AssessCluster(node);
  console::ClusterReport cluster{std::move(reports), std::move(health)};
  if (node == nullptr) co_return cluster;
  NoteOutages(node, options_, clock_, &cluster);
  cluster.tablespaces = co_await NameTablespaces(node, &cluster.health);
  co_return cluster;
}

// A name that others let lead here would make their pages this node's, for a browser.
bool Server::Impl::IsOwnHost(const std::string& host) const {
  const bool is_address =
      host.starts_with('[') || host.find_first_not_of("0123456789.") == std::string::npos;
  if ((is_address && !host.empty()) || host == "localhost" || host == MachineName()) return true;
  if (credentials_ != nullptr && credentials_->IsFor(host)) return true;
  const auto advertised = tcp::ParseHostPort(advertised_.http);
  return advertised.ok() && advertised->host == host;
}

absl::Status Server::Impl::StartHttp() {
  ASSIGN_OR_RETURN(tcp::IsProxy is_proxy, login::ParseProxies(options_.http_proxies));
  AddMetrics();
  http_server_ = std::make_unique<http::Server>(
      http::ServerOptions{.host = ports_.http.host,
                          .port = ports_.http.port,
                          .connections_max = files_->http_connections,
                          .credentials = credentials_.get(),
                          .page_executor = executor_.get(),
                          .is_proxy = std::move(is_proxy)},
      &threads_->probes);
  http_server_->Handle("/health", [this](std::string_view query) {
    // Nodes that share a certificate would fail together, also for clients that do not verify it.
    tls::Credentials* const checked = query == "ignore=certificate" ? nullptr : credentials_.get();
    return http::HealthHandler([&] { return UnlessExpired(checked, clock_, CheckHealth()); })(
        query);
  });
  http_server_->Handle("/ready", http::HealthHandler([this] {
                         return UnlessExpired(credentials_.get(), clock_, CheckReady());
                       }));
  http_server_->Handle("/livez", http::HealthHandler([] { return absl::OkStatus(); }));
  http_server_->Handle("/metrics", http::MetricsHandler(&metrics_));
  console_ = std::make_unique<console::Console>(console::ConsoleOptions{
      .sessions = &sessions_,
      .clock = &clock_,
      .registry = &metrics_,
      .authenticator = authenticator_.get(),
      .insecure = options_.insecure,
      .is_own_host = [this](const std::string& host) { return IsOwnHost(host); },
      .survey = [this] { return Survey(); },
      .find_root_locally = [this]() -> std::optional<sql::LoginSecret> {
        absl::MutexLock lock(&mu_);
        if (store_.engine == nullptr) return std::nullopt;
        return FindRootLocally(*store_.engine, *store_.log, sessions_.confirmed_root(),
                               clock_.WallUs());
      },
      .monitor = monitor_.get()});
  http_server_->HandlePages(
      [this](http::Request request) { return console_->Answer(std::move(request)); });
  RETURN_IF_ERROR(http_server_->Start());
  ports_.http.port = http_server_->port();
  return absl::OkStatus();
}

}  // namespace steno::server
