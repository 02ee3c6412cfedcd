// The half of Server that Prometheus sees.
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "base/logging/entry.h"
#include "net/tls/credentials.h"
#include "net/tls/inspect.h"
#include "server/budget/machine_budget.h"
#include "server/disk/spill_directory.h"
#include "server/file_budget.h"
#include "server/server_impl.h"
#include "server/services/backup_scheduler.h"
#include "server/services/health_service.h"
#include "server/services/workers.h"

namespace steno::server {
namespace {

// The second number of the file, in pages.
int64_t ResidentBytes() {
  std::ifstream file("/proc/self/statm");
  int64_t size = 0;
  int64_t resident = 0;
  return file >> size >> resident ? resident * sysconf(_SC_PAGESIZE) : 0;
}

double CpuSeconds() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

int64_t OpenFiles() {
  std::error_code error;
  std::filesystem::directory_iterator files("/proc/self/fd", error);
  // The directory itself is open while it is read.
  return error ? 0 : std::distance(begin(files), end(files)) - 1;
}

void AddBackupMetrics(metrics::Registry* registry, const std::function<BackupStatus()>& status) {
  registry->AddCallback(
      "steno_backup_restorable_timestamp_seconds",
      "With --backup-to: the newest time that the scheduled backups restore; 0: none.",
      [status] { return static_cast<double>(status().restorable_us) / 1e6; });
  registry->AddCallback(
      "steno_backup_overdue_seconds",
      "With --backup-to: for how long two scheduled backups in a row have been missing.",
      [status] { return static_cast<double>(status().overdue_us) / 1e6; });
  registry->AddCallback("steno_backup_failing",
                        "With --backup-to: 1 if steno.backup_status shows an error for this node.",
                        [status] { return status().error.empty() ? 0.0 : 1.0; });
}

}  // namespace

// Everything is read when it is scraped: nothing is counted twice, and an idle node does nothing.
void Server::Impl::AddMetrics() {
  const auto engine = [this](uint64_t storage::EngineStats::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      return store_.engine == nullptr ? 0 : static_cast<double>(store_.engine->Stats().*field);
    };
  };
  const auto log = [this](uint64_t storage::RaftLogStats::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      return store_.log == nullptr ? 0 : static_cast<double>(store_.log->Stats().*field);
    };
  };
  using storage::EngineStats;
  using storage::RaftLogStats;
  AddClusterMetrics();
  AddJobMetrics();
  AddProcessMetrics();
  AddGcMetrics();
  AddStallMetrics();
  AddSessionMetrics();
  AddReplicationMetrics();
  metrics_.AddCallback(
      "steno_sql_memory_bytes", "The part of --sql-memory that is in use.", [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->statement_memory().used_bytes());
      });
  metrics_.AddCallback("steno_sql_spilled_bytes", "Bytes that statements have spilled to disk.",
                       [this]() -> double {
                         absl::MutexLock lock(&mu_);
                         return spill_ == nullptr ? 0 : static_cast<double>(spill_->used_bytes());
                       });
  metrics_.AddCounterCallback("steno_raft_log_writes_total", "Writes to the Raft log.",
                              log(&RaftLogStats::writes));
  metrics_.AddCounterCallback("steno_raft_log_syncs_total", "fdatasyncs of the Raft log.",
                              log(&RaftLogStats::syncs));
  metrics_.AddCounterCallback("steno_raft_log_written_bytes_total",
                              "Bytes written to the Raft log.", log(&RaftLogStats::written_bytes));
  metrics_.AddCallback("steno_clock_offset_seconds",
                       "The largest difference to the clock of a peer, as last measured.",
                       [this]() -> double { return ClockOffsetSeconds(); });
  metrics_.AddCallback(
      "steno_clock_offset_max_seconds", "--max-offset: the largest allowed clock offset.",
      [this]() -> double { return static_cast<double>(options_.max_offset_ms) / 1e3; });
  metrics_.AddCallback("steno_engine_memtable_bytes", "Memory of the engine's memtables.",
                       engine(&EngineStats::memtable_bytes));
  metrics_.AddCallback("steno_engine_sst_bytes", "Bytes of the engine's files.",
                       engine(&EngineStats::sst_bytes));
  metrics_.AddCallback("steno_engine_pending_compaction_bytes", "Compaction debt of the engine.",
                       engine(&EngineStats::pending_compaction_bytes));
  metrics_.AddCounterCallback("steno_engine_skipped_keys_total",
                              "Deleted or overwritten engine keys that scans have skipped.",
                              engine(&EngineStats::skipped_keys));
  metrics_.AddCounterCallback("steno_engine_iterators_total",
                              "Iterators of the engine: one for nearly every read that is not "
                              "answered from memory.",
                              engine(&EngineStats::iterators));
}

void Server::Impl::AddStallMetrics() {
  metrics_.AddCallback(
      "steno_closed_timestamp_age_seconds",
      "How far the node's closed timestamp is behind its clock; 0 until it has closed one.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->store().ClosedAgeUs()) / 1e6;
      });
  metrics_.AddCounterCallback(
      "steno_engine_write_stall_seconds_total",
      "Time that writes have waited for flushes and compactions.", [this]() -> double {
        absl::MutexLock lock(&mu_);
        if (store_.engine == nullptr) return 0;
        return static_cast<double>(store_.engine->Stats().stall_micros) / 1e6;
      });
  metrics_.AddCallback(
      "steno_store_longest_delay_seconds",
      "The longest that a Raft tick has waited for other work in the last one to two minutes.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->store().longest_delay_ns()) / 1e9;
      });
}

void Server::Impl::AddSessionMetrics() {
  const auto total = [this](uint64_t sql::SessionTotals::* field) {
    return [this, field]() -> double { return static_cast<double>(sessions_.Totals().*field); };
  };
  using sql::SessionTotals;
  metrics_.AddCounterCallback(
      "steno_audit_file_failures_total",
      "Entries that went to the main log because --audit-file could not be written.",
      []() -> double { return static_cast<double>(AuditFileFailures()); });
  metrics_.AddCounterCallback(
      "steno_sql_quick_writes_total",
      "Statements that locked, updated or inserted one row on the fast path.", [this]() -> double {
        absl::MutexLock lock(&mu_);
        if (node_ == nullptr) return 0;
        return static_cast<double>(node_->sql_services().statement_stats->quick_writes());
      });
  metrics_.AddCounterCallback("steno_txn_commits_total", "SQL transactions that committed.",
                              total(&SessionTotals::commits));
  metrics_.AddCounterCallback("steno_txn_rollbacks_total", "SQL transactions that rolled back.",
                              total(&SessionTotals::rollbacks));
  metrics_.AddCounterCallback("steno_txn_restarts_total",
                              "Automatic retries of statements and transactions after a conflict.",
                              total(&SessionTotals::restarts));
  metrics_.AddCounterCallback("steno_txn_serialization_failures_total",
                              "Errors 40001 that clients got above READ COMMITTED.",
                              total(&SessionTotals::serialization_failures));
  metrics_.AddCounterCallback("steno_txn_serialization_failures_at_commit_total",
                              "The part of these errors that came at the commit.",
                              total(&SessionTotals::serialization_failures_at_commit));
  metrics_.AddCounterCallback("steno_txn_unretried_failures_total",
                              "Errors 40001 that no retry has followed on this node within 10 s.",
                              total(&SessionTotals::unretried_failures));
  metrics_.AddCallback(
      "steno_backup_last_success_timestamp_seconds",
      "The time that the newest finished backup holds; 0: none.", [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->backups().last_s());
      });
}

void Server::Impl::AddReplicationMetrics() {
  using sql::ReplicationGauges;
  const auto gauge = [this](std::atomic<int64_t> ReplicationGauges::* field, double unit = 1) {
    return [this, field, unit]() -> double {
      absl::MutexLock lock(&mu_);
      if (node_ == nullptr || node_->workers() == nullptr) return 0;
      return static_cast<double>((node_->workers()->replication().gauges().*field).load()) / unit;
    };
  };
  metrics_.AddCallback("steno_slot_lag_seconds",
                       "The age of the oldest confirmed position of a replication slot.",
                       gauge(&ReplicationGauges::slot_lag_us, 1e6));
  metrics_.AddCallback("steno_slot_retention_seconds",
                       "steno.slot_retention: the lag at which a slot is lost.",
                       gauge(&ReplicationGauges::slot_retention_us, 1e6));
  metrics_.AddCallback("steno_slots_lost", "Replication slots that are lost and not yet dropped.",
                       gauge(&ReplicationGauges::lost_slots));
  metrics_.AddCallback("steno_subscriptions_failing", "Subscriptions that an error is blocking.",
                       gauge(&ReplicationGauges::failing_subscriptions));
  using sql::cron::LauncherGauges;
  const auto of_jobs = [this](std::atomic<int64_t> LauncherGauges::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      if (node_ == nullptr || node_->workers() == nullptr) return 0;
      return static_cast<double>((node_->workers()->cron().gauges().*field).load());
    };
  };
  metrics_.AddCallback("steno_cron_jobs_running", "Scheduled jobs that this node is running.",
                       of_jobs(&LauncherGauges::running));
  metrics_.AddCallback(
      "steno_cron_jobs_failing",
      "Active scheduled jobs whose last run has failed or whose tick is over a minute late, on the "
      "node that runs jobs.",
      of_jobs(&LauncherGauges::failing));
  metrics_.AddCallback("steno_cron_paused", "1 if pg_cron is installed, but may not run jobs.",
                       of_jobs(&LauncherGauges::paused));
}

void Server::Impl::AddGcMetrics() {
  const auto gc = [this](uint64_t store::GcStats::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      return node_ == nullptr ? 0 : static_cast<double>(node_->store().gc_stats().*field);
    };
  };
  using store::GcStats;
  metrics_.AddCallback("steno_gc_garbage_versions",
                       "Upper bound of the row versions that await garbage collection.",
                       gc(&GcStats::garbage_versions));
  metrics_.AddCounterCallback("steno_gc_collected_versions_total",
                              "Row versions that this node has collected.",
                              gc(&GcStats::collected_versions));
  metrics_.AddCounterCallback("steno_gc_collected_bytes_total",
                              "Bytes that this node has collected.", gc(&GcStats::collected_bytes));
}

void Server::Impl::AddJobMetrics() {
  AddBackupMetrics(&metrics_, [this] {
    absl::MutexLock lock(&mu_);
    const BackupScheduler* scheduler = node_ == nullptr ? nullptr : node_->backups().scheduler();
    return scheduler == nullptr ? BackupStatus() : scheduler->Status();
  });
  metrics_.AddCounterCallback(
      "steno_pushdown_pages_total", "Pages of scans that were filtered or aggregated here.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->front().pushed_down_pages());
      });
  metrics_.AddCounterCallback(
      "steno_forwarded_updates_total", "Updates by key that other nodes have sent here to run.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->front().forwarded_updates());
      });
  metrics_.AddCounterCallback(
      "steno_gateway_quorums_total",
      "Commits at other nodes that took one round trip, because this node's replica completed the "
      "quorum.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->remote_commits().completed());
      });
  metrics_.AddCounterCallback(
      "steno_engine_pause_seconds_total",
      "Time that flushes and compactions have waited for transactions.", [this]() -> double {
        absl::MutexLock lock(&mu_);
        if (store_.engine == nullptr) return 0;
        return static_cast<double>(store_.engine->Stats().yield_micros) / 1e6;
      });
  metrics_.AddCounterCallback(
      "steno_background_pause_seconds_total", "Time that long jobs have waited for transactions.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0
                                : static_cast<double>(node_->front().admission().paused_ns()) / 1e9;
      });
}

namespace {

struct NodeGauge {
  const char* name;
  const char* help;
  double (*read)(Node& node);
};

constexpr NodeGauge kProblemGauges[] = {
    {"steno_store_damaged", "1 if data is lost on the node's disk, and not yet replaced.",
     [](Node& node) { return node.store().state().damaged ? 1.0 : 0.0; }},
    {"steno_store_disk_slow", "1 if most recent writes of the Raft log have taken over 200 ms.",
     [](Node& node) { return node.store().state().disk_slow ? 1.0 : 0.0; }},
    {"steno_peers_lossy", "Running peers whose answers to pings are often late or lost.",
     [](Node& node) { return static_cast<double>(node.store().state().lossy_peers.size()); }},
    {"steno_peers_lossy_first_id", "The lowest node id among steno_peers_lossy, or 0.",
     [](Node& node) {
       const std::vector<kv::NodeId> peers = node.store().state().lossy_peers;
       return peers.empty() ? 0.0 : static_cast<double>(peers[0].value());
     }},
    {"steno_peers_relayed", "Peers that the node reaches only through a third node.",
     [](Node& node) { return static_cast<double>(node.relayed_peers()); }},
    {"steno_peers_lost_entries",
     "Running peers that have lost Raft entries after acknowledging them to this node.",
     [](Node& node) { return static_cast<double>(node.store().CountPeersWithLostEntries()); }},
    {"steno_clock_lead_seconds",
     "By how much timestamps lead the clock, because that was set back.",
     [](Node& node) { return static_cast<double>(node.clock().clock().LeadUs()) / 1e6; }},
    {"steno_unconfined_lock_timestamp_seconds",
     "When a role without access to steno.kv last took a lock without steno.lock_prefix.",
     [](Node& node) {
       return static_cast<double>(node.coordination().unconfined_lock_at_us) / 1e6;
     }},
};

}  // namespace

// What an operator is to be told of.
void Server::Impl::AddClusterMetrics() {
  const auto ranges = [this](uint32_t store::RangeCounts::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      return node_ == nullptr ? 0 : node_->store().range_counts().*field;
    };
  };
  using store::RangeCounts;
  metrics_.AddCallback("steno_serving", "1 if the node can serve.",
                       [this]() -> double { return CheckHealth().ok() ? 1 : 0; });
  metrics_.AddCallback("steno_etcd_enabled", "1 if the node serves the etcd API.",
                       [this]() -> double { return options_.etcd.empty() ? 0 : 1; });
  for (const NodeGauge& gauge : kProblemGauges) {
    metrics_.AddCallback(gauge.name, gauge.help, [this, read = gauge.read]() -> double {
      absl::MutexLock lock(&mu_);
      return node_ == nullptr ? 0 : read(*node_);
    });
  }
  metrics_.AddCallback("steno_range_replicas", "Ranges of which the node has a replica.",
                       ranges(&RangeCounts::replicas));
  metrics_.AddCallback("steno_ranges_led", "Ranges that the node leads.",
                       ranges(&RangeCounts::led));
  metrics_.AddCallback(
      "steno_range_replicas_missing",
      "Replicas that are lost, unreachable or behind, of ranges that the node leads.",
      ranges(&RangeCounts::voters_missing));
  metrics_.AddCallback("steno_range_replicas_quiescent",
                       "Replicas of idle ranges, which cost no work.",
                       ranges(&RangeCounts::quiescent));
  metrics_.AddCounterCallback(
      "steno_follower_reads_total", "Requests that replicas here have served without the lease.",
      [this]() -> double {
        absl::MutexLock lock(&mu_);
        return node_ == nullptr ? 0 : static_cast<double>(node_->store().follower_reads());
      });
  const auto planner = [this](std::atomic<uint64_t> PlacementStats::* field) {
    return [this, field]() -> double {
      absl::MutexLock lock(&mu_);
      return node_ == nullptr ? 0 : static_cast<double>(node_->placement_stats().*field);
    };
  };
  metrics_.AddCounterCallback("steno_planner_orders_total",
                              "Orders that the planner has given while it ran on this node.",
                              planner(&PlacementStats::orders));
  metrics_.AddCallback("steno_planner_changes_in_flight",
                       "Moves and merges in progress, if the planner runs on this node.",
                       planner(&PlacementStats::in_flight));
  metrics_.AddCounterCallback("steno_audits_total", "Ranges whose replicas were compared.",
                              planner(&PlacementStats::audits));
  metrics_.AddCounterCallback("steno_audit_differences_total",
                              "Audits that found replicas with different data.",
                              planner(&PlacementStats::audit_differences));
  metrics_.AddCallback("steno_nodes_silent", "Nodes of the cluster that do not answer this one.",
                       [this]() -> double {
                         absl::MutexLock lock(&mu_);
                         if (node_ == nullptr) return 0;
                         const auto peers = LivenessOfMembers(node_.get());
                         return static_cast<double>(std::ranges::count_if(
                             peers, [](const auto& peer) { return !peer.second; }));
                       });
}

void Server::Impl::AddProcessMetrics() {
  metrics_.AddCallback("steno_build_info", "1; the version is in the label.",
                       []() -> double { return 1; }, {{"version", kVersion}});
  metrics_.AddCallback(
      "steno_process_start_time_seconds", "When the node started.",
      [at_us = clock_.WallUs()]() -> double { return static_cast<double>(at_us) / 1e6; });
  metrics_.AddCallback("steno_process_resident_bytes", "Memory of the process.",
                       []() -> double { return static_cast<double>(ResidentBytes()); });
  metrics_.AddCallback("steno_memory_limit_bytes",
                       "The value of --memory, or the memory of the machine or control group.",
                       [bytes = memory_.total]() -> double { return static_cast<double>(bytes); });
  metrics_.AddCallback("steno_open_files", "Files and connections that are open.",
                       []() -> double { return static_cast<double>(OpenFiles()); });
  metrics_.AddCallback("steno_open_files_max", "The limit on open files and connections.",
                       []() -> double { return static_cast<double>(RaiseFileLimit()); });
  metrics_.AddCallback(
      "steno_certificate_expiry_timestamp_seconds",
      "When the node's certificate expires; 0: it has none.", [this]() -> double {
        return credentials_ == nullptr ? 0 : static_cast<double>(credentials_->ExpiresAtS());
      });
  metrics_.AddCallback(
      "steno_ca_certificate_expiry_timestamp_seconds",
      "When the CA of the node's certificate expires; 0 without TLS.", [this]() -> double {
        return credentials_ == nullptr ? 0
                                       : static_cast<double>(credentials_->AuthorityExpiresAtS());
      });
  metrics_.AddCallback("steno_certificate_file_unusable",
                       "1 if a certificate file cannot be used, so that its previous version is.",
                       [this]() -> double {
                         return credentials_ != nullptr && credentials_->HasUnusableFile() ? 1 : 0;
                       });
  metrics_.AddCallback(
      "steno_client_certificate_expiry_timestamp_seconds",
      "The earliest expiry of a client certificate used in the past week; 0 if there is none.",
      [this]() -> double {
        return static_cast<double>(tls::EarliestClientExpiry(clock_.WallUs() / 1'000'000));
      });
  metrics_.AddCounterCallback("steno_process_cpu_seconds_total", "CPU time of the process.",
                              CpuSeconds);
  metrics_.AddCallback(
      "steno_open_to_all",
      "1 if whoever reaches the node can read and change all data: --insecure, off "
      "loopback.",
      [this]() -> double { return IsOpenToAll() ? 1 : 0; });
  const auto disk = [this](int64_t DiskSize::* field) {
    return [this, field] {
      return static_cast<double>(DiskOf(options_.store_dir).value_or(DiskSize()).*field);
    };
  };
  metrics_.AddCallback("steno_disk_free_bytes", "Space left on the disk of the store.",
                       disk(&DiskSize::free_bytes));
  metrics_.AddCallback("steno_disk_size_bytes",
                       "Size of the disk of the store, without the blocks reserved for root.",
                       disk(&DiskSize::bytes));
}

double Server::Impl::ClockOffsetSeconds() {
  absl::MutexLock lock(&mu_);
  if (node_ == nullptr) return 0;
  int64_t most_us = 0;
  const std::map<kv::NodeId, bool> members = LivenessOfMembers(node_.get());
  for (const auto& [peer, sample] : node_->clock_monitor().Samples()) {
    // The last sample of a peer that is gone would stay for ever.
    if (!members.contains(peer) || !members.at(peer)) continue;
    most_us = std::max(most_us, std::abs(sample.offset_us));
  }
  return static_cast<double>(most_us) / 1e6;
}

}  // namespace steno::server
