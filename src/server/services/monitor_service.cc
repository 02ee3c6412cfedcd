#include "server/services/monitor_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/log.h"
#include "base/recent_log.h"
#include "console/problems.h"
#include "kv/api/defaults.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "login/rule_files.h"
#include "monitor/changes.h"
#include "monitor/redact.h"
#include "server/disk/ring_file.h"
#include "server/node.h"
#include "server/services/backup_scheduler.h"
#include "server/services/health_service.h"
#include "sql/activity/cluster_view.h"
#include "sql/session/state/services.h"

namespace steno::server {
namespace {

using monitor::TextRow;

void NoteAccess(monitor::Monitor* monitor, monitor::KeyAccess access, kv::KeyView start,
                uint32_t weight) {
  static const auto* const first_user_key =
      new kv::Key(kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start);
  if (start < *first_user_key) return;
  access.index = kv::keys::IndexPrefixOf(start);
  if (access.index == kv::keys::IndexPrefix(kv::keys::TableKeyIdOf(start), 0))
    return;  // the table's statistics
  monitor->recorder().Note(access, weight);
}

std::string ReplicaList(const range::RangeDescriptor& descriptor) {
  std::vector<std::string> names;
  names.reserve(descriptor.replicas.size());
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    names.push_back(fmt::format("n{}{}", replica.node.value(),
                                replica.non_voter ? "(non-voter)"
                                : replica.learner ? "(learner)"
                                                  : ""));
  }
  return fmt::format("{}", fmt::join(names, " "));
}

void AddRangeRows(const std::string& name, const std::string& node, const store::RangeStatus& range,
                  std::vector<TextRow>* rows) {
  using std::to_string;
  const std::string id = to_string(range.range.value());
  if (name == "commits" && range.leader) rows->push_back({id, to_string(range.commit)});
  if (name == "range_states") {
    rows->push_back({node, id, ReplicaList(range.descriptor), to_string(range.leader_node.value()),
                     fmt::to_string(range.serves), to_string(range.term), to_string(range.commit),
                     to_string(range.applied), to_string(range.last_index),
                     to_string(range.log_bytes), to_string(range.pending_requests)});
  }
  if (name != "replicas" || (!range.leader && range.leader_node.valid())) return;
  for (const range::ReplicaDescriptor& replica : range.descriptor.replicas) {
    const std::string on = to_string(replica.node.value());
    const char* const role = range.leader && on == node ? "leaseholder"
                             : replica.non_voter        ? "non-voter"
                             : replica.learner          ? "learner"
                                                        : "voter";
    rows->push_back({id, on, role, fmt::to_string(range.leader), range.descriptor.span.start});
  }
}

// Every replica without a leader reports its range. A leader's report replaces those.
void RemoveRepeatedReplicas(std::vector<TextRow>* rows) {
  std::map<std::string, bool> led;
  for (const TextRow& row : *rows) led[row[0]] |= row[3] == "true";
  std::erase_if(*rows, [&](const TextRow& row) { return led[row[0]] && row[3] != "true"; });
  const auto place = [](const TextRow& row) {
    return std::pair(monitor::NumberIn(row[0]), monitor::NumberIn(row[1]));
  };
  std::ranges::sort(*rows, {}, place);
  rows->erase(std::ranges::unique(*rows, {}, place).begin(), rows->end());
}

std::vector<TextRow> LockWaitRows(const std::string& node,
                                  const std::vector<kv::LockClaim>& claims) {
  std::map<uint64_t, kv::KeyView> keys;
  for (const kv::LockClaim& claim : claims) keys[Checksum(claim.key)] = claim.key;
  std::vector<TextRow> rows;
  for (const sql::ServerLock& lock : sql::LocksFrom(claims)) {
    if (lock.blockers.empty()) continue;
    const kv::Key key =
        lock.row == 0 ? kv::keys::TableSpan(kv::keys::InDefaultTablespace(lock.relation)).start
                      : kv::Key(keys[lock.row]);
    rows.push_back({node, std::to_string(lock.process_id), std::to_string(lock.blockers[0]), key});
  }
  return rows;
}

// The entries that leaders have committed and this node's replicas have not applied.
int64_t LagOf(const std::vector<store::RangeStatus>& ranges, const std::vector<TextRow>& commits) {
  std::map<double, double> by_range;
  for (const TextRow& row : commits)
    by_range[monitor::NumberIn(row[0])] = monitor::NumberIn(row[1]);
  double lag = 0;
  for (const store::RangeStatus& range : ranges) {
    lag += std::max(0.0, by_range[static_cast<double>(range.range.value())] -
                             static_cast<double>(range.applied));
  }
  return static_cast<int64_t>(lag);
}

}  // namespace

void SampleKeys(monitor::Monitor* monitor, const kv::BatchRequest& request) {
  const uint32_t weight = monitor == nullptr ? 0 : monitor->recorder().SampleWeight();
  if (weight == 0) return;
  int keys_left = 32;
  kv::RangeId range = request.range;
  const auto note = [&](kv::KeyView start, kv::KeyView end, bool writes) {
    if (keys_left-- <= 0) return;
    const kv::KeyView key = end.empty() ? start : kv::KeyView();
    NoteAccess(monitor, {.range = range.value(), .key = key, .writes = writes}, start, weight);
  };
  if (kv::IsForwardedUpdate(request))
    note(std::get<kv::GetRequest>(request.requests[0]).key, {}, true);
  for (const kv::Request& one : request.requests) {
    if (!request.ranges.empty()) range = request.ranges[&one - request.requests.data()];
    const kv::RequestInfo& info = kv::InfoOf(one);
    if (const auto* const commit = std::get_if<kv::CommitRequest>(&one)) {
      // Its reads were counted when they happened.
      for (const kv::Write& write : commit->writes) note(write.key, {}, true);
    } else if (const auto* const stage = std::get_if<kv::StageRequest>(&one)) {
      for (const kv::Write& write : stage->writes) note(write.key, {}, true);
    } else if (!info.settles) {
      kv::VisitSpans(one, [&](kv::KeyView start, kv::KeyView end) { note(start, end, false); });
    }
  }
}

void SampleKey(monitor::Monitor* monitor, kv::RangeId range, kv::KeyView key) {
  const uint32_t weight = monitor == nullptr ? 0 : monitor->recorder().SampleWeight();
  if (weight > 0) NoteAccess(monitor, {.range = range.value(), .key = key}, key, weight);
}

MonitorService::MonitorService(const ServerOptions& options, const Clock* clock,
                               metrics::Registry* registry, const login::RuleFiles* login_rules,
                               Survey survey)
    : options_(options),
      path_(options.store_dir + "/HISTORY"),
      clock_(*clock),
      registry_(registry),
      login_rules_(*login_rules),
      survey_(std::move(survey)),
      statements_(options.store_dir, clock),
      lag_(registry->AddGauge("steno_replication_lag_entries",
                              "Raft entries that leaders on other nodes have committed and this "
                              "node has not applied.")),
      disk_fill_(registry->AddGauge("steno_disk_fill_bytes_per_second",
                                    "How fast free disk space has been falling steadily.")),
      history_(ReadRingFile(path_, 0, monitor::kHistoryFileBytes)) {
  registry
      ->AddGauge("steno_disk_reserve_bytes",
                 "--disk-reserve: with less free space, writes are rejected.")
      ->Set(options.disk_reserve_mb << 20);
  registry
      ->AddGauge("steno_backup_max_age_seconds", "--backup-max-age: an older backup is a problem.")
      ->Set(options.backup_max_age_s);
}

void MonitorService::Attach(Node* node) {
  statements_.Attach(node->sql_services().statement_stats);
  node_.store(node);
}

void MonitorService::Record(std::vector<monitor::Event> events) {
  monitor::Reading reading = monitor::ParseReading(registry_->PrometheusText());
  reading.time_s = NowS();
  reading.monotonic_s = static_cast<double>(clock_.MonotonicNs()) / metrics::kNanosecondsPerSecond;
  absl::MutexLock lock(&mu_);
  std::vector<monitor::FileWrite> writes = history_.Add(reading);
  for (monitor::Event& event : recorder_.EndInterval(reading.time_s))
    events.push_back(std::move(event));
  for (monitor::Event& event : events) writes.push_back(history_.Add(std::move(event)));
  disk_fill_->Set(static_cast<int64_t>(history_.DiskFillBytesPerS(reading.time_s)));
  writer_.Run(
      [this, writes = std::move(writes)] {
        const int error = WriteRingFile(path_, writes);
        if (!std::exchange(write_failed_, error != 0) && error != 0) {
          LOG_WARN("monitor: the metrics history cannot be written errno={}", error);
        }
      },
      [] {});
}

Task<void> MonitorService::Run() {
  constexpr int64_t kIntervalUs = monitor::kSampleEveryS * 1'000'000;
  constexpr int64_t kSlackUs = 20'000;
  constexpr int64_t kSettleNs = 3'000'000'000;
  constexpr int64_t kPeersSampledNs = 1'000'000'000;
  const std::vector<std::string> commits = {"commits"};
  Node* const node = node_.load();
  Record({{NowS(), "start", fmt::format("node {} started", node->access().node())}});
  // Peers count as unreachable until they have answered once, which is no event.
  co_await Sleep(kSettleNs);
  for (monitor::ClusterState before;;) {
    monitor::Tables leaders;
    co_await AskOthers(&commits, 0, &leaders);
    const std::vector<store::RangeStatus> ranges = co_await RangeStatusesOf(node);
    lag_->Set(LagOf(ranges, leaders["commits"]));
    monitor::ClusterState state;
    for (const store::RangeStatus& range : ranges) {
      if (range.descriptor.replicas.empty()) continue;
      state.ranges[range.range.value()] = {range.leader, range.term, range.descriptor.span.end,
                                           ReplicaList(range.descriptor)};
    }
    for (const auto& [peer, status] : node->messenger().Peers())
      state.peers_alive[peer.value()] = status.alive;
    Record(monitor::FindChanges(before, state, NowS()));
    before = std::move(state);
    // All nodes sample at the same times.
    co_await Sleep(kPeersSampledNs);
    co_await CopyPeerHistories();
    co_await Sleep((kIntervalUs - clock_.WallUs() % kIntervalUs + kSlackUs) * 1000);
  }
}

Task<void> MonitorService::CopyPeerHistories() {
  const auto peers = node_.load()->messenger().Peers();
  const bool has_gap = std::ranges::any_of(peers, [this](const auto& peer) {
    return peer.second.alive && !copied_peers_.contains(peer.first.value());
  });
  const std::vector<std::string> names = {has_gap ? "metrics" : "latest_metrics"};
  monitor::Tables tables;
  std::set<uint32_t> answered = co_await AskOthers(&names, /*window_s=*/0, &tables);
  if (!has_gap) {
    // An answer without rows leaves a gap, as no answer does.
    std::set<std::string> sampled;
    for (const TextRow& row : tables[names[0]]) sampled.insert(row.empty() ? "" : row[0]);
    std::erase_if(answered, [&](uint32_t id) {
      return !copied_peers_.contains(id) || !sampled.contains(std::to_string(id));
    });
  }
  copied_peers_ = std::move(answered);
  StorePeerSamples(tables[names[0]]);
}

void MonitorService::StorePeerSamples(const std::vector<TextRow>& rows) {
  absl::MutexLock lock(&mu_);
  peer_histories_.Add(rows, NowS());
}

void MonitorService::AddSamplesOfLostPeers(int64_t window_s, std::vector<TextRow>* rows) {
  absl::MutexLock lock(&mu_);
  peer_histories_.Complete(NowS(), window_s, rows);
}

std::vector<TextRow> MonitorService::Settings(const std::string& node) const {
  std::vector<TextRow> rows;
  const auto add = [&](std::string_view name, const auto& value) {
    rows.push_back({node, std::string(name), fmt::format("{}", value)});
  };
  for (const kv::ClusterSetting* setting : kv::kClusterSettings) {
    add(setting->name,
        kv::SettingText(*setting, node_.load()->cluster_settings()) + std::string(setting->unit));
  }
  add("--listen", options_.listen);
  add("--sql", options_.sql);
  add("--http", options_.http);
  add("--etcd", options_.etcd);
  add("--advertise", options_.advertise);
  add("--join", fmt::format("{}", fmt::join(options_.join, ",")));
  add("--insecure", options_.insecure);
  add("--hba-file", options_.hba_file);
  add("--ident-file", options_.ident_file);
  add("--max-offset", options_.max_offset_ms);
  add("--memory", options_.memory_mb);
  add("--cache", options_.cache_mb);
  add("--sql-memory", options_.sql_memory_mb);
  add("--disk-reserve", options_.disk_reserve_mb);
  add("--drain-timeout", options_.drain_timeout_ms);
  add("--drain-wait", options_.drain_wait_s);
  add("--replace-after", options_.replace_after_s);
  add("--threads", options_.worker_threads);
  return rows;
}

std::vector<TextRow> MonitorService::RecordedRows(const std::string& name, const std::string& node,
                                                  int64_t window_s) {
  if (name == "settings") return Settings(node);
  if (name == "files") {
    return {{node, "log.txt", monitor::RedactLog(LogTail())},
            {node, "metrics.txt", registry_->PrometheusText()}};
  }
  absl::MutexLock lock(&mu_);
  if (name == "metrics") return history_.Metrics(node, NowS(), window_s);
  if (name == "latest_metrics") return history_.LatestMetrics(node, NowS());
  std::vector<TextRow> rows = name == "events" ? history_.Events(node) : std::vector<TextRow>();
  for (TextRow& row : recorder_.Rows(name, node)) rows.push_back(std::move(row));
  return rows;
}

Task<monitor::Tables> MonitorService::ReadHere(std::vector<std::string> names, int64_t window_s) {
  constexpr int64_t kClaimsMax = 2000;
  monitor::Tables tables;
  Node* const node = node_.load();
  if (node == nullptr) co_return tables;
  const std::string id = std::to_string(node->access().node());
  for (const std::string& name : names) {
    std::vector<TextRow>& rows = tables[name];
    if (name == "replicas" || name == "range_states" || name == "commits") {
      const std::vector<store::RangeStatus> ranges = co_await RangeStatusesOf(node);
      for (const store::RangeStatus& range : ranges) AddRangeRows(name, id, range, &rows);
    } else if (name == "lock_waits") {
      rows = LockWaitRows(id, co_await node->access().LockClaims(kClaimsMax));
    } else if (name == "backup_status") {
      const BackupScheduler* const scheduler = node->backups().scheduler();
      if (scheduler != nullptr) rows = scheduler->StatusRows();
    } else {
      rows = RecordedRows(name, id, window_s);
    }
  }
  co_return tables;
}

Task<std::set<uint32_t>> MonitorService::AskOthers(const std::vector<std::string>* names,
                                                   int64_t window_s, monitor::Tables* tables) {
  Node* const node = node_.load();
  std::set<uint32_t> answered;
  if (node == nullptr) co_return answered;
  ByteWriter question;
  question.U8(static_cast<uint8_t>(monitor::kMonitorQuestion));
  question.SignedVarint(window_s);
  for (const std::string& name : *names) question.String(name);
  const auto answers = co_await node->access().AskOthers(question.Take());
  // A node of an earlier release has no rows. The table "nodes" shows which nodes are silent.
  for (const sql::ClusterAccess::Answer& answer : answers) {
    if (monitor::DecodeTables(answer.text.value_or(""), tables)) answered.insert(answer.node);
  }
  co_return answered;
}

monitor::Tables MonitorService::LoginViews() {
  return login_rules_.Views();
}

Task<std::shared_ptr<const monitor::StatementHistory>> MonitorService::ReadStatements(
    std::vector<monitor::BucketSpan> spans) {
  Node* const node = node_.load();
  if (node == nullptr) co_return std::make_shared<const monitor::StatementHistory>(nullptr);
  co_return co_await statements_.Read(node, std::move(spans));
}

Task<std::string> MonitorService::Answer(std::string question) {
  if (question.starts_with(monitor::kStatementHistoryQuestion)) {
    co_return co_await statements_.Answer(std::move(question));
  }
  ByteReader in(std::string_view(question).substr(1));
  int64_t window_s = 0;
  std::vector<std::string> names;
  if (!in.SignedVarint(&window_s)) co_return "";
  for (std::string_view name; in.String(&name);) names.emplace_back(name);
  co_return monitor::EncodeTables(co_await ReadHere(std::move(names), window_s));
}

Task<monitor::Tables> MonitorService::Read(std::vector<std::string> names, int64_t window_s) {
  monitor::Tables tables = co_await ReadHere(names, window_s);
  co_await AskOthers(&names, window_s, &tables);
  RemoveRepeatedReplicas(&tables["replicas"]);
  // Every node has a copy of the same runs.
  if (Node* const node = node_.load(); node != nullptr && tables.contains("backup_runs")) {
    const BackupScheduler* const scheduler = node->backups().scheduler();
    if (scheduler != nullptr) tables["backup_runs"] = scheduler->RunRows();
  }
  if (tables.contains("metrics")) AddSamplesOfLostPeers(window_s, &tables["metrics"]);
  if (tables.contains("nodes") || tables.contains("node_problems") || tables.contains("ranges")) {
    const console::ClusterReport cluster = co_await survey_();
    console::AddHealthTables(cluster, NowS(), &tables);
  }
  co_return tables;
}

rpc::AdminHandlers::Done<rpc::ExportAnswer> MonitorService::TrackBackup(
    const rpc::ExportQuery& query, rpc::AdminHandlers::Done<rpc::ExportAnswer> done) {
  if (query.span.start == kv::keys::kGlobalMax) {
    recorder_.EndJob("backup", NowS());
    return done;
  }
  return [this, done = std::move(done)](absl::StatusOr<rpc::ExportAnswer> answer) {
    if (answer.ok()) recorder_.NoteJob("backup", std::ssize(answer->page.versions), NowS());
    done(std::move(answer));
  };
}

MonitorService::RestoreDone MonitorService::TrackRestore(size_t bytes, bool last,
                                                         RestoreDone done) {
  return [this, bytes, last, done = std::move(done)](const absl::Status& status) {
    if (status.ok()) recorder_.NoteJob("restore", static_cast<int64_t>(bytes), NowS());
    if (status.ok() && last) recorder_.EndJob("restore", NowS());
    done(status);
  };
}

}  // namespace steno::server
