#include "sim/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <map>
#include <optional>

#include "absl/strings/str_join.h"
#include "base/allocation_meter.h"
#include "base/log_options.h"
#include "base/memory_pool.h"
#include "kv/api/cluster_formats.h"
#include "sim/clients.h"
#include "sim/convergence.h"
#include "sim/health_check.h"
#include "sim/nemesis.h"
#include "sim/regions/region_checks.h"
#include "sim/upgrade.h"
#include "sim/workload.h"

namespace steno::sim {
namespace {

// Faults behind kSwizzle are drawn last, so that a new one changes no other draw of a seed.
constexpr size_t kFaultsDrawnFirst = static_cast<size_t>(Fault::kSwizzle) + 1;
// And this one behind the sizes of the store.
constexpr auto kFaultDrawnLate = static_cast<size_t>(Fault::kSplit);

constexpr int64_t kSetupNs = 60 * kNsPerSecond;
// Each tablespace waits for its moves, and the tables' commits cross regions.
constexpr int64_t kSetupInRegionsNs = 240 * kNsPerSecond;
// A change of tablespaces has up to six statements of 15 s, and a lease waits before it goes home.
constexpr int64_t kGoalsNs = 90 * kNsPerSecond;
// The safety phase ends then, even if operations are left.
constexpr int64_t kSafetyNs = 120 * kNsPerSecond;
// "Bounded waits" in docs/guarantees.md.
constexpr int64_t kRequestBoundNs = 30 * kNsPerSecond;
constexpr int64_t kSlowReplicaNs = 60 * kNsPerSecond;

// What a seed draws before anything runs.
struct Drawn {
  std::vector<std::string> workloads;
  std::set<Fault> faults;
  std::vector<std::string> fault_names;
  std::optional<int> ops;  // in place of SimOptions::ops
  int keys = 0;
  int clients = 0;
  int64_t think_max_ms = 0;
  int borders = 0;  // between rows, when the faults begin
  int64_t reply_bytes_max = INT64_MAX;
  // The upgrade is finalized once only so many operations are left to begin.
  std::optional<int> finalize_at_ops_left;
  bool checks_health = false;
  // The faults are held after the safety phase has lasted this long.
  std::optional<int64_t> hold_after_ns;
  RegionRoundTripsUs round_trips_us = {};
  ClusterOptions cluster;
};

bool Chosen(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

bool Streams(const Drawn& drawn) {
  return std::ranges::any_of(
      drawn.workloads, [](const std::string& name) { return name.starts_with("sql_stream"); });
}

bool Schedules(const Drawn& drawn) {
  return Chosen(drawn.workloads, "sql_cron");
}

// The workloads have a few dozen rows. Each threshold is shrunk to that size in half of the runs,
// so that its large path meets both the large and the ordinary paths of the others.
void ShrinkThresholds(Rng* rng, ClusterOptions* cluster) {
  const auto shrink = [rng]<typename T>(T* threshold, int64_t min, int64_t max) {
    if (rng->Chance(1, 2)) *threshold = static_cast<T>(rng->Between(min, max));
  };
  txn::Thresholds& txn = cluster->thresholds;
  shrink(&txn.memory_bytes, 100, 4'000);
  shrink(&txn.point_intents, 1, 16);
  shrink(&txn.command_keys, 2, 48);
  shrink(&txn.command_bytes, 200, 4'000);
  shrink(&txn.chunk_keys, 1, 8);
  shrink(&txn.record_spans, 1, 4);
  txn.unsettled_keys = std::min(txn.unsettled_keys, txn.point_intents);
  shrink(&txn.batch_keys, 1, 8);
  shrink(&txn.read_spans, 2, 8);
  shrink(&txn.locks, 1, 24);
  shrink(&txn.present_keys, 0, 8);
  range::RequestSizes& sizes = cluster->tuning.sizes;
  shrink(&sizes.scan_rows, 2, 32);
  shrink(&sizes.resolve_keys, 1, 8);
  shrink(&sizes.remove_keys, 1, 8);
  shrink(&cluster->tuning.newest_versions_bytes, 1 << 10, 32 << 10);
  shrink(&cluster->statement_memory_bytes, 1 << 20, 2 << 20);
}

// Draws from a generator of its own, so that the rest of the seed's run is drawn as without it.
void ShrinkSchemaLeases(uint64_t seed, ClusterOptions* cluster) {
  Rng rng(~seed);
  txn::Thresholds& txn = cluster->thresholds;
  if (rng.Chance(1, 3)) txn.leased_keys = static_cast<size_t>(rng.Between(2, 12));
  if (rng.Chance(1, 2)) txn.lease_batch_keys = static_cast<size_t>(rng.Between(1, 4));
  if (rng.Chance(1, 3)) txn.leased_value_bytes = static_cast<size_t>(rng.Between(0, 400));
  if (rng.Chance(1, 3)) txn.lease_in_use_ns = rng.Between(200, 8'000) * kNsPerMs;
  if (rng.Chance(1, 4)) {
    cluster->tuning.sizes.promised_keys = static_cast<uint64_t>(rng.Between(2, 12));
  }
}

// The faults behind kLose, and the shape of the cluster.
void DrawPlacement(const SimOptions& options, Rng* rng, Drawn* drawn) {
  ClusterOptions& cluster = drawn->cluster;
  cluster.tuning.quiesce_after_ns =
      rng->Chance(1, 2) ? kNsPerSecond : rng->Between(50, 300) * kNsPerMs;
  const bool all_faults = Chosen(options.faults, "all");
  for (auto i = static_cast<size_t>(Fault::kJoin); i <= static_cast<size_t>(Fault::kCorrupt); ++i) {
    const bool lucky = rng->Chance(1, i == static_cast<size_t>(Fault::kCorrupt) ? 8 : 3);
    if (!(all_faults ? lucky : Chosen(options.faults, FaultNames()[i]))) continue;
    drawn->faults.insert(static_cast<Fault>(i));
    drawn->fault_names.push_back(FaultNames()[i]);
  }
  const auto has = [drawn](Fault fault) { return drawn->faults.contains(fault); };
  if (has(Fault::kDecommission) || has(Fault::kZone))
    cluster.nodes = static_cast<int>(rng->Between(3, 6));
  if (has(Fault::kZone)) cluster.zones = 3;
  if (has(Fault::kMerge)) {
    drawn->borders = static_cast<int>(rng->Between(2, 6));
    cluster.merge_after_ms = rng->Between(0, 2'000);
  }
  if (has(Fault::kCorrupt)) cluster.audit_interval_ms = rng->Between(2, 10) * 1'000;
}

// The seed's remainder decides these, so that the seeds that tests pin keep their runs.
void DrawLimitsAndJobs(const SimOptions& options, uint64_t seed, Rng* rng, Drawn* drawn) {
  constexpr uint64_t kKinds = 7;
  ClusterOptions& cluster = drawn->cluster;
  if (Chosen(options.workloads, "all") && seed % 5 == 2)
    drawn->workloads.emplace_back("sql_columns");
  if (Chosen(options.workloads, "all") && seed % 5 == 3) drawn->workloads.emplace_back("sql_queue");
  const std::string& full_disk = FaultNames()[static_cast<size_t>(Fault::kFullDisk)];
  cluster.disks_fill =
      Chosen(options.faults, "all") ? seed % kKinds == 3 : Chosen(options.faults, full_disk);
  if (cluster.disks_fill) {
    drawn->faults.insert(Fault::kFullDisk);
    drawn->fault_names.push_back(full_disk);
  }
  cluster.runs_all_jobs = seed % kKinds == 4 || Streams(*drawn) || Schedules(*drawn);
  if (seed % kKinds == 5) cluster.tuning.raft_buffer_bytes = uint64_t{256} << (seed % 4);
  if (seed % 3 == 0) cluster.dropped_rows.recorded_load_bytes = seed % 2 == 0 ? 0 : 200;
  if (seed % 3 == 1) cluster.tuning.sizes.intent_value_bytes = 0;
  if (seed % kKinds != 1) return;
  // A frame must hold the largest row.
  cluster.tuning.sizes.page_bytes =
      Streams(*drawn) ? rng->Between(1'024, 4'096) : rng->Between(64, 512);
  drawn->reply_bytes_max = kPagesPerFrame * cluster.tuning.sizes.page_bytes;
}

// Three seeds in four stay in one region, where the same time holds far more transactions.
RegionRoundTripsUs DrawDistances(uint64_t seed, Rng* rng) {
  constexpr int64_t kFarthestUs = 100'000;
  RegionRoundTripsUs round_trips_us = {};
  if (seed % 4 != 0) return round_trips_us;
  for (int64_t& us : round_trips_us)
    us = seed % 8 == 0 ? kFarthestUs : rng->Between(0, kFarthestUs);
  return round_trips_us;
}

// Three seeds in eleven begin at the previous release's format. Three in four of those finalize.
void DrawUpgrade(const SimOptions& options, uint64_t seed, Rng* rng, Drawn* drawn) {
  if (!Chosen(options.faults, "all") || seed % 11 >= 3) return;
  drawn->cluster.format = static_cast<int64_t>(kOldestServedFormat);
  if (rng->Chance(1, 4)) return;
  drawn->finalize_at_ops_left = static_cast<int>(rng->Between(options.ops / 4, options.ops));
}

void DrawLongFaults(const SimOptions& options, uint64_t seed, Drawn* drawn) {
  const auto draws = [&](Fault fault, uint64_t remainder) {
    const std::string& name = FaultNames()[static_cast<size_t>(fault)];
    if (!(Chosen(options.faults, "all") ? seed % 7 == remainder : Chosen(options.faults, name)))
      return false;
    drawn->fault_names.push_back(name);
    return drawn->faults.insert(fault).second;
  };
  draws(Fault::kDelay, 2);
  draws(Fault::kStep, 1);
  // Real-time order assumes that news travels no faster than pings.
  const auto has = [drawn](Fault fault) { return drawn->faults.contains(fault); };
  if (draws(Fault::kOffset, 3) && Chosen(options.workloads, "all") && seed % 4 != 0 &&
      !options.regions && !has(Fault::kWeather) && !has(Fault::kSwizzle) && !has(Fault::kDelay)) {
    std::erase(drawn->workloads, "append_strict");
    drawn->workloads.emplace_back("append_ordered");
  }
  for (const Fault fault : {Fault::kLink, Fault::kAhead}) {
    // One read may hang on a disk for a minute while others are served.
    if (draws(fault, 6)) drawn->checks_health = !has(Fault::kStallDisk);
  }
}

// Four in five of the seeds with distances, unless the faults or workloads are named.
bool HasRegions(const SimOptions& options, uint64_t seed) {
  const auto is_chosen = [&options](const std::string& name) {
    return Chosen(options.faults, name);
  };
  const auto needs_them = [](const std::string& name) { return name.starts_with("sql_regions"); };
  if (options.regions || std::ranges::any_of(options.workloads, needs_them) ||
      std::any_of(FaultNames().begin() + static_cast<int64_t>(Fault::kRegion), FaultNames().end(),
                  is_chosen)) {
    return true;
  }
  return is_chosen("all") && Chosen(options.workloads, "all") && seed % 4 == 0 && seed % 20 != 0;
}

// It comes last, and overrides the shape of the cluster.
void DrawRegionsAndTheirFaults(const SimOptions& options, uint64_t seed, Rng* rng, Drawn* drawn) {
  // Four nodes are enough for `regions`, five for five voters, and seven for a home of three zones.
  constexpr std::array kNodes = {4, 4, 4, 5, 5, 5, 6, 7, 7, 9};
  ClusterOptions& cluster = drawn->cluster;
  cluster.regions = true;
  cluster.nodes = kNodes.at(rng->Below(kNodes.size()));
  cluster.zones = 0;
  cluster.format = kv::kFormat.highest;
  cluster.tuning.home_stable_ns = rng->Between(0, 8'000) * kNsPerMs;
  drawn->finalize_at_ops_left.reset();
  if (seed % 4 != 0) {
    for (int64_t& us : drawn->round_trips_us) us = rng->Between(2'000, 60'000);
  }
  if (Chosen(options.workloads, "all")) {
    drawn->workloads.emplace_back("sql_regions");
    // Each node makes every second of the run dearer.
    drawn->ops = (options.ops + 1) / 2;
  }
  drawn->faults.erase(Fault::kZone);
  std::erase(drawn->fault_names, FaultNames()[static_cast<size_t>(Fault::kZone)]);
  for (auto i = static_cast<size_t>(Fault::kRegion); i < FaultNames().size(); ++i) {
    const bool lucky = rng->Chance(2, 3);
    if (!(Chosen(options.faults, "all") ? lucky : Chosen(options.faults, FaultNames()[i])))
      continue;
    drawn->faults.insert(static_cast<Fault>(i));
    drawn->fault_names.push_back(FaultNames()[i]);
  }
}

// Whether a third node is sure to be there that can relay.
bool SurvivesBrokenLink(const Drawn& drawn) {
  const auto has = [&drawn](Fault fault) { return drawn.faults.contains(fault); };
  return has(Fault::kLink) && !has(Fault::kLose) && !has(Fault::kDecommission) &&
         !has(Fault::kZone) && !has(Fault::kRegion);
}

Drawn Draw(const SimOptions& options, uint64_t seed, Rng rng) {
  Drawn drawn;
  const bool all_workloads = Chosen(options.workloads, "all");
  for (const std::string& name : WorkloadNames()) {
    // A few, so that each gets enough of the operations.
    const bool lucky = rng.Chance(3, 10);
    if (all_workloads ? lucky : Chosen(options.workloads, name)) drawn.workloads.push_back(name);
  }
  for (const std::string& name : SpecialWorkloadNames()) {
    if (Chosen(options.workloads, name)) drawn.workloads.push_back(name);
  }
  if (drawn.workloads.empty()) {
    drawn.workloads.push_back(WorkloadNames()[rng.Below(WorkloadNames().size())]);
  }
  const bool all_faults = Chosen(options.faults, "all");
  const auto draw_fault = [&](size_t i) {
    const bool lucky = rng.Chance(1, 2);
    if (!(all_faults ? lucky : Chosen(options.faults, FaultNames()[i]))) return;
    drawn.faults.insert(static_cast<Fault>(i));
    drawn.fault_names.push_back(FaultNames()[i]);
  };
  for (size_t i = 0; i < kFaultsDrawnFirst; ++i) draw_fault(i);
  drawn.keys = static_cast<int>(rng.Between(4, 10));
  drawn.clients = static_cast<int>(rng.Between(2, 8));
  drawn.think_max_ms = rng.Between(20, 800);
  drawn.cluster.tuning.keep_log_bytes = static_cast<uint64_t>(rng.Between(1, 16) << 10);
  drawn.cluster.tuning.flush_log_bytes = static_cast<uint64_t>(rng.Between(1, 32) << 10);
  drawn.cluster.tuning.evaluation_steps = rng.Between(1, 8);
  drawn.cluster.dropped_rows = {.delay_ns = rng.Between(0, 2'000) * kNsPerMs,
                                .collect_every_ns = rng.Between(200, 5'000) * kNsPerMs};
  drawn.cluster.tuning.apply_here_bytes_max = static_cast<uint64_t>(rng.Between(0, 1'000));
  drawn.cluster.print_sql = options.trace;
  drawn.cluster.segment_bytes = static_cast<uint64_t>(rng.Between(4, 64) << 10);
  for (size_t i = kFaultsDrawnFirst; i < kFaultDrawnLate; ++i) draw_fault(i);
  drawn.cluster.tuning.keep_log_bytes_max = static_cast<uint64_t>(rng.Between(1, 8) << 10);
  drawn.cluster.tuning.keep_live_log_bytes_max =
      drawn.cluster.tuning.keep_log_bytes_max * static_cast<uint64_t>(rng.Between(1, 3));
  drawn.cluster.gc_ttl_ms = rng.Between(1, 2'000);
  drawn.cluster.tuning.gc.piece_versions = rng.Between(5, 50);
  drawn.cluster.tuning.gc.piece_keys = rng.Between(5, 50);
  draw_fault(kFaultDrawnLate);
  if (drawn.faults.contains(Fault::kSplit)) drawn.borders = static_cast<int>(rng.Between(0, 4));
  drawn.cluster.tuning.sst_bytes_min = static_cast<uint64_t>(rng.Between(0, 600));
  draw_fault(static_cast<size_t>(Fault::kLose));
  drawn.cluster.replace_after_ns = rng.Between(4, 10) * kNsPerSecond;
  ShrinkThresholds(&rng, &drawn.cluster);
  ShrinkSchemaLeases(seed, &drawn.cluster);
  DrawPlacement(options, &rng, &drawn);
  drawn.cluster.mixes_factors = seed % 5 == 4;
  if (rng.Chance(1, 6)) drawn.cluster.tuning.prefetch = range::PrefetchMode::kAlways;
  if (rng.Chance(2, 3)) {
    drawn.cluster.tuning.read_lease_quiet_ns = rng.Between(0, 20) * kNsPerMs;
    drawn.cluster.tuning.read_lease_reads_min = rng.Between(1, 3);
  }
  if (drawn.cluster.tuning.read_lease_reads_min <= 2) drawn.cluster.tuning.busy_rate = 1;
  drawn.cluster.closed_lag_ms = rng.Between(kv::kClosedTimestampLag.lowest, 1'000);
  drawn.cluster.tuning.shards = static_cast<size_t>(rng.Between(1, 4));
  if (rng.Chance(1, 4)) {
    drawn.cluster.thresholds.load_commit_bytes = rng.Between(1, 400);
    drawn.cluster.thresholds.load_range_bytes = rng.Between(200, 1'000);
  }
  DrawLimitsAndJobs(options, seed, &rng, &drawn);
  drawn.round_trips_us = DrawDistances(seed, &rng);
  DrawUpgrade(options, seed, &rng, &drawn);
  DrawLongFaults(options, seed, &drawn);
  if (Chosen(drawn.workloads, "sql_table_lock")) drawn.cluster.large_change_rows = 1;
  if (options.hold_faults) drawn.hold_after_ns = rng.Between(2'000, 20'000) * kNsPerMs;
  if (HasRegions(options, seed)) DrawRegionsAndTheirFaults(options, seed, &rng, &drawn);
  return drawn;
}

std::string ReplayLine(const SimOptions& options, uint64_t seed) {
  return fmt::format(
      "replay: steno sim --seed={} --ops={} --faults={} --workload={}{}{}", seed, options.ops,
      absl::StrJoin(options.faults, ","), absl::StrJoin(options.workloads, ","),
      options.hold_faults ? " --hold-faults" : "", options.regions ? " --regions" : "");
}

// The transactions of sql_replace take turns at a whole table, and each can be slow. So their waits
// count from the end of the last one.
void RestartTableQueue(const std::vector<Clients::Request>& open,
                       std::map<Clients::Request, int64_t>* first_seen_ns) {
  const auto takes_turns = [](const auto& seen) { return seen.first.workload == "sql_replace"; };
  const auto has_ended = [&](const auto& seen) {
    return takes_turns(seen) && std::ranges::none_of(open, [&](const Clients::Request& request) {
             return request.client == seen.first.client && request.op == seen.first.op;
           });
  };
  if (std::ranges::any_of(*first_seen_ns, has_ended)) std::erase_if(*first_seen_ns, takes_turns);
}

// A failed CHECK ends the process: the replay line is ready before it happens.
char replay_on_abort[512];
void PrintReplay(int) {
  std::fputs(replay_on_abort, stderr);
  std::signal(SIGABRT, SIG_DFL);
}

class Run {
 public:
  Run(const SimOptions& options, uint64_t seed, const Drawn& drawn, Rng rng)
      : drawn_(drawn),
        network_(&scheduler_, rng.Fork()),
        cluster_(&scheduler_, &network_, drawn.cluster, rng.Fork(),
                 [this](std::string what) { Violation(std::move(what)); }),
        nemesis_(&scheduler_, &network_, &cluster_,
                 {.faults = drawn.faults,
                  .round_trip_max_us = std::ranges::max(drawn.round_trips_us),
                  .tablespaces = &tablespaces_},
                 rng.Fork(), options.trace),
        clients_(&scheduler_, &cluster_,
                 {.clients = drawn.clients,
                  .ops = drawn.ops.value_or(options.ops),
                  .think_max_ms = drawn.think_max_ms},
                 rng.Fork()),
        upgrade_(&scheduler_, &cluster_),
        regions_(&scheduler_, &network_, &cluster_,
                 [this](std::string what) { Violation(std::move(what)); }),
        tablespaces_(&cluster_, &regions_.watch(), rng.Fork(),
                     [this](std::string what) { Violation(std::move(what)); }) {
    network_.SetDistances(drawn.round_trips_us);
    network_.LimitReplies(drawn.reply_bytes_max,
                          [this](std::string what) { Violation(std::move(what)); });
    for (const std::string& name : drawn.workloads) {
      workloads_.push_back(
          MakeWorkload(name, drawn.keys, [this](std::string what) { Violation(std::move(what)); }));
      clients_.AddWorkload(workloads_.back().get());
    }
  }

  // Clients and workloads hear of crashes, and are gone before the cluster is.
  ~Run() { cluster_.CrashAll(); }

  SimReport Execute() {
    nemesis_.SetOffsets();
    cluster_.Start();
    if (Setup() && SafetyPhase() && HoldFaults() && Recover()) Judge();
    SimReport report;
    cluster_.CollectStats();
    report.violations = violations_;
    report.trace_hash = scheduler_.trace_hash();
    report.events = scheduler_.events();
    report.virtual_ns = scheduler_.now_ns();
    report.recovery_ns = recovery_ns_;
    report.counters = cluster_.counters();
    ++report.counters[fmt::format("runs that begin at format {}", drawn_.cluster.format)];
    if (drawn_.cluster.regions) ++report.counters["runs with regions"];
    for (const auto& workload : workloads_) {
      for (const auto& [name, count] : workload->counters()) report.counters[name] += count;
    }
    for (const int n : cluster_.members()) {
      if (!cluster_.running(n)) continue;
      report.counters["ranges placed for loads"] += cluster_.node(n).placement_stats().loads_placed;
    }
    AddNetworkCounters(&report.counters);
    return report;
  }

 private:
  void Violation(std::string what) {
    violations_.push_back(fmt::format(
        "at {:.6f} s: {}", static_cast<double>(scheduler_.now_ns()) / kNsPerSecond, what));
  }

  bool SetupRegions(Convergence* convergence, int64_t deadline_ns) {
    regions_.Start();
    if (convergence->WaitForReplicas(deadline_ns) && tablespaces_.Setup(convergence, deadline_ns)) {
      return true;
    }
    Violation("the tablespaces could not be set up:" + convergence->DescribeReplicas());
    return false;
  }

  bool Setup() {
    Convergence convergence(&scheduler_, &cluster_);
    const bool has_regions = drawn_.cluster.regions;
    const int64_t deadline_ns = scheduler_.now_ns() + (has_regions ? kSetupInRegionsNs : kSetupNs);
    if (has_regions && !SetupRegions(&convergence, deadline_ns)) return false;
    for (const auto& workload : workloads_) {
      if (has_regions &&
          !tablespaces_.ChooseDefaultFor(workload->name(), &convergence, deadline_ns)) {
        return false;
      }
      auto setup = [w = workload.get()](Gateway gateway) { return w->Setup(gateway); };
      if (!convergence.RunUntilTrue(0, setup, deadline_ns)) {
        Violation(fmt::format("{} could not be set up", workload->name()));
      }
    }
    if (!nemesis_.SplitBetweenRows(drawn_.borders, &convergence, deadline_ns)) {
      Violation("the rows could not be put into several ranges");
    }
    // Faults begin with a full set of replicas, or now and then without. They may never be idle,
    // because the log of a replication slot is maintained once per steno.gc_ttl.
    if (drawn_.keys % 4 != 0 && !convergence.WaitForReplicas(deadline_ns) &&
        !convergence.HasAllReplicas()) {
      Violation("the replicas were not made:" + convergence.DescribeReplicas());
    }
    return violations_.empty();
  }

  bool SafetyPhase() {
    const int64_t end_ns = scheduler_.now_ns() + drawn_.hold_after_ns.value_or(kSafetyNs);
    clients_.Start();
    nemesis_.Start();
    while (!clients_.all_begun() && scheduler_.now_ns() < end_ns && violations_.empty()) {
      scheduler_.RunNext();
      CheckOneServes();
      if (drawn_.checks_health) {
        for (std::string& what : health_.Look()) Violation(std::move(what));
      }
      if (clients_.ops_left() <= drawn_.finalize_at_ops_left.value_or(-1)) upgrade_.TryToFinalize();
    }
    return violations_.empty();
  }

  // New operations begin for a while, so that requests meet both fresh and settled faults.
  bool HoldFaults() {
    static constexpr int64_t kNewOperationsNs = 15 * kNsPerSecond;
    if (!drawn_.hold_after_ns.has_value()) return true;
    nemesis_.Hold();
    const int64_t bound_ns =
        kRequestBoundNs + (drawn_.faults.contains(Fault::kStallDisk) ? kSlowReplicaNs : 0);
    const int64_t stop_ns = scheduler_.now_ns() + kNewOperationsNs;
    std::map<Clients::Request, int64_t> first_seen_ns;
    while (violations_.empty()) {
      const int64_t now_ns = scheduler_.now_ns();
      const std::vector<Clients::Request> open = clients_.OpenRequests();
      if (now_ns >= stop_ns) clients_.Stop();
      if (clients_.all_begun() && open.empty()) break;
      RestartTableQueue(open, &first_seen_ns);
      for (const Clients::Request& request : open) {
        const int64_t waited_ns = now_ns - first_seen_ns.emplace(request, now_ns).first->second;
        if (waited_ns > 0) ++cluster_.counters()["seconds waited under held faults"];
        if (waited_ns <= bound_ns) continue;
        Violation(fmt::format("{}: client {} has had no answer from n{} for {} s", request.workload,
                              request.client, request.node + 1, waited_ns / kNsPerSecond));
      }
      // If all nodes are down, there is no other event.
      scheduler_.After(kNsPerSecond, kWorld, [] {});
      while (scheduler_.now_ns() < now_ns + kNsPerSecond) scheduler_.RunNext();
    }
    return violations_.empty();
  }

  // Looks now and then whether two nodes believe that they may serve the same key.
  void CheckOneServes() {
    static constexpr int64_t kLookNs = 100 * kNsPerMs;
    if (scheduler_.now_ns() < next_look_ns_) return;
    next_look_ns_ = scheduler_.now_ns() + kLookNs;
    std::multimap<kv::Key, kv::Key> served;
    for (int n = 0; n < cluster_.size(); ++n) {
      for (const store::RangeStatus& status : cluster_.Statuses(n)) {
        if (status.serves) served.emplace(status.descriptor.span.start, status.descriptor.span.end);
      }
    }
    kv::Key served_to;
    for (const auto& [start, end] : served) {
      if (start < served_to) {
        Violation(fmt::format("two nodes serve the keys from {} on", kv::Printable(start)));
      }
      served_to = std::max(served_to, end);
    }
  }

  bool Recover() {
    nemesis_.StopAll();
    clients_.Stop();
    Convergence convergence(&scheduler_, &cluster_);
    const int64_t begin_ns = scheduler_.now_ns();
    if (SurvivesBrokenLink(drawn_)) nemesis_.BreakLink();
    for (std::string& what : convergence.WriteEverywhere()) Violation(std::move(what));
    network_.MendAll();
    recovery_ns_ = scheduler_.now_ns() - begin_ns;
    const auto is_of_clocks = [](Fault one) { return one == Fault::kAhead || one == Fault::kStep; };
    if (recovery_ns_ > 15 * kNsPerSecond && std::ranges::all_of(drawn_.faults, is_of_clocks)) {
      Violation("the nodes did not serve within 15 s after their clocks were corrected");
    }
    // Transactions that queue for a lock end one at a time, and each replay takes about 20 round
    // trips.
    constexpr int64_t kQueueRoundTrips = 300;
    const int64_t queue_ns = kQueueRoundTrips * std::ranges::max(drawn_.round_trips_us) * 1000;
    if (violations_.empty() && !clients_.WaitUntilIdle(begin_ns + kRecoveryNs + queue_ns)) {
      Violation("an operation neither ended nor failed after all faults were over");
    }
    while (tablespaces_.is_busy() && violations_.empty()) {
      if (scheduler_.now_ns() > begin_ns + kRecoveryNs + kGoalsNs) {
        Violation("a change of tablespaces has outlasted its statement_timeout");
      }
      scheduler_.RunNext();
    }
    return violations_.empty();
  }

  void Judge() {
    Convergence convergence(&scheduler_, &cluster_);
    // Reading a stream to its end and dropping its log takes hundreds of sequential round trips.
    const int64_t read_ns = kRecoveryNs + 600 * std::ranges::max(drawn_.round_trips_us) * 1000;
    for (const auto& workload : workloads_) {
      auto read = [w = workload.get()](Gateway gateway) { return w->ReadFinal(gateway); };
      if (!convergence.RunUntilTrue(convergence.first(), read, scheduler_.now_ns() + read_ns)) {
        Violation(fmt::format("{}: the last state cannot be read{}", workload->name(),
                              convergence.DescribeReplicas()));
        return;  // the read may still be running in the session that the other checks use
      }
      for (std::string& what : workload->Check()) Violation(std::move(what));
    }
    for (std::string& what : convergence.CheckTables()) Violation(std::move(what));
    for (std::string& what : convergence.WaitForDroppedRows()) Violation(std::move(what));
    for (std::string& what : convergence.WaitForPlacement()) Violation(std::move(what));
    if (drawn_.cluster.regions) {
      const int64_t deadline_ns = scheduler_.now_ns() + kGoalsNs;
      for (std::string& what : regions_.WaitForGoals(deadline_ns)) Violation(std::move(what));
    }
    for (std::string& what : convergence.WaitForMap()) Violation(std::move(what));
    for (std::string& what : convergence.WaitForCommits()) Violation(std::move(what));
    for (std::string& what : convergence.CompareReplicas()) Violation(std::move(what));
    if (!drawn_.cluster.runs_all_jobs) return;
    for (std::string& what : convergence.CheckBackgroundJobs()) Violation(std::move(what));
  }

  void AddNetworkCounters(Counters* counters) const {
    const NetworkCounters& network = network_.counters();
    (*counters)["frames delivered"] += network.delivered;
    (*counters)["frames lost"] += network.lost;
    (*counters)["frames cut off"] += network.cut;
    (*counters)["frames repeated"] += network.repeated;
    (*counters)["frames overtaken"] += network.overtaken;
    (*counters)["connections lost"] += network.connections_lost;
    (*counters)["frames held up"] += network.held;
  }

  const Drawn& drawn_;
  std::vector<std::string> violations_;
  int64_t recovery_ns_ = 0;
  int64_t next_look_ns_ = 0;
  std::vector<std::unique_ptr<Workload>> workloads_;
  SimScheduler scheduler_;
  SimNetwork network_;
  SimCluster cluster_;
  Nemesis nemesis_;
  Clients clients_;
  Upgrade upgrade_;
  RegionChecks regions_;
  TablespaceOperator tablespaces_;
  HealthCheck health_{&scheduler_, &cluster_};
};

std::string WhyBadNames(const SimOptions& options) {
  for (const std::string& name : options.faults) {
    if (name != "all" && name != "none" && !Chosen(FaultNames(), name)) {
      return fmt::format("no fault is named {}: all, none, {}", name,
                         absl::StrJoin(FaultNames(), ", "));
    }
  }
  for (const std::string& name : options.workloads) {
    if (name != "all" && !Chosen(WorkloadNames(), name) && !Chosen(SpecialWorkloadNames(), name)) {
      return fmt::format("no workload is named {}: all, {}, {}", name,
                         absl::StrJoin(WorkloadNames(), ", "),
                         absl::StrJoin(SpecialWorkloadNames(), ", "));
    }
  }
  return "";
}

void PrintCounters(const Counters& counters) {
  for (const auto& [name, count] : counters) {
    std::printf("%12llu  %s\n", static_cast<unsigned long long>(count), name.c_str());
  }
}

}  // namespace

SimReport RunSeed(const SimOptions& options, uint64_t seed) {
  // What a statement allocates depends on the process, for example on which caches are warm, so it
  // must not decide a run. This meter has no limit, and keeps statements from starting their own.
  MemoryPool unlimited(INT64_MAX / 4);
  const AllocationMeter meter(&unlimited, [] { return int64_t{0}; });
  Rng rng(seed);
  const Drawn drawn = Draw(options, seed, rng.Fork());
  if (options.print) {
    std::printf("seed %llu: workloads %s, %d keys, %d clients, think up to %lld ms, faults %s\n",
                static_cast<unsigned long long>(seed), absl::StrJoin(drawn.workloads, ",").c_str(),
                drawn.keys, drawn.clients, static_cast<long long>(drawn.think_max_ms),
                drawn.fault_names.empty() ? "none" : absl::StrJoin(drawn.fault_names, ",").c_str());
    if (drawn.round_trips_us != RegionRoundTripsUs()) {
      std::printf("  round trips of %s us\n", absl::StrJoin(drawn.round_trips_us, ", ").c_str());
    }
    if (drawn.cluster.regions) std::printf("  %d nodes in three regions\n", drawn.cluster.nodes);
    std::fflush(stdout);
  }
  const std::string replay = ReplayLine(options, seed) + "\n";
  std::strncpy(replay_on_abort, replay.c_str(), sizeof(replay_on_abort) - 1);
  std::signal(SIGABRT, PrintReplay);
  Run run(options, seed, drawn, rng.Fork());
  SimReport report = run.Execute();
  std::signal(SIGABRT, SIG_DFL);
  return report;
}

int RunSim(const SimOptions& options, Counters* counted) {
  if (const std::string why = WhyBadNames(options); !why.empty()) {
    std::fprintf(stderr, "steno: %s\n", why.c_str());
    return 2;
  }
  InitLog({.level = options.trace ? LogLevel::kInfo : LogLevel::kOff});
  Counters total;
  int64_t slowest_ns = 0;
  int64_t virtual_ns = 0;
  for (int i = 0; i < options.seeds; ++i) {
    const uint64_t seed = options.seed + static_cast<uint64_t>(i);
    const SimReport report = RunSeed(options, seed);
    for (const auto& [name, count] : report.counters) total[name] += count;
    slowest_ns = std::max(slowest_ns, report.recovery_ns);
    virtual_ns += report.virtual_ns;
    if (options.print) {
      std::printf("  %llu events, %.1f s, recovered after %.1f s, trace %016llx\n",
                  static_cast<unsigned long long>(report.events),
                  static_cast<double>(report.virtual_ns) / kNsPerSecond,
                  static_cast<double>(report.recovery_ns) / kNsPerSecond,
                  static_cast<unsigned long long>(report.trace_hash));
    }
    if (report.violations.empty()) continue;
    for (const std::string& violation : report.violations) {
      std::printf("VIOLATION %s\n", violation.c_str());
    }
    std::printf("%s\n", ReplayLine(options, seed).c_str());
    return 1;
  }
  std::printf("%d runs, nothing violated; %.0f s simulated, slowest recovery %.1f s\n",
              options.seeds, static_cast<double>(virtual_ns) / kNsPerSecond,
              static_cast<double>(slowest_ns) / kNsPerSecond);
  if (options.print) PrintCounters(total);
  if (counted != nullptr) *counted = std::move(total);
  return 0;
}

}  // namespace steno::sim
