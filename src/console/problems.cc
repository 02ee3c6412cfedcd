#include "console/problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "console/format.h"

namespace steno::console {
namespace {

using health::RangeHealth;
using health::RangeState;

constexpr double kSecondsPerDay = 86'400;

double PartOf(const NodeReport& node, std::string_view part, std::string_view whole) {
  const double all = node.Get(whole);
  return all > 0 ? node.Get(part) / all : 0;
}

double HighestOf(const std::vector<NodeReport>& nodes, std::string_view metric) {
  double highest = 0;
  for (const NodeReport& node : nodes) highest = std::max(highest, node.Get(metric));
  return highest;
}

// Returns the words for an expiry within `days`, or an empty string.
std::string DescribeExpiry(double expiry_s, int64_t now_s, int days) {
  const double left_s = expiry_s - static_cast<double>(now_s);
  if (expiry_s <= 0 || left_s >= days * kSecondsPerDay) return "";
  return left_s < 0 ? "has expired" : "expires in " + FormatDuration(left_s);
}

void FindUnavailableRanges(const ClusterReport& cluster, std::vector<Problem>* out) {
  const health::ClusterHealth& health = cluster.health;
  const size_t electing = health.Count(RangeState::kNoLeaseholder);
  if (const size_t lost = health.CountUnavailable() - electing; lost > 0) {
    out->push_back({"range_without_quorum", Severity::kCritical,
                    FormatSubject(lost, "range") + " unavailable: no quorum",
                    "Bring a failed node back. If they are lost for good, restore a backup or "
                    "run: steno debug recover",
                    "/map"});
  }
  if (electing > 0) {
    out->push_back({"range_without_leaseholder", Severity::kCritical,
                    FormatSubject(electing, "range") + " unavailable: no leaseholder",
                    "An election takes about a second. If this lasts, check the network between "
                    "the nodes, their clocks and their disks",
                    "/map"});
  }
  if (health.CountUnknown() > 0) {
    out->push_back({"range_unknown", Severity::kWarning,
                    "The state of " + FormatCount(health.CountUnknown(), "range") + " is unknown",
                    "A node is too slow to report. To ask each node directly: steno node status",
                    "/map"});
  }
}

// A replica on a node that is down is part of that node's problem.
void FindMissingReplicas(const health::ClusterHealth& health, std::vector<Problem>* out) {
  size_t missing = 0;
  for (const RangeHealth& range : health.ranges) {
    const uint32_t explained = range.voters_current + range.voters_down;
    if (range.state == RangeState::kUnderReplicated && range.voters_wanted > explained)
      missing += range.voters_wanted - explained;
  }
  if (missing > 0) {
    out->push_back({"replica_missing", Severity::kWarning,
                    FormatSubject(missing, "replica") + " missing or behind",
                    "Replicas are copied and catch up by themselves if there are enough nodes. "
                    "Until then, a failure could make data unavailable",
                    "/map"});
  }
  if (const size_t count = health.Count(RangeState::kTooFewNodes); count > 0) {
    out->push_back({"too_few_nodes", Severity::kWarning,
                    "The cluster has too few nodes for " + FormatCount(count, "range"),
                    "Add nodes, or lower the table's num_replicas", "/map"});
  }
  if (const size_t count = health.CountPoorlySpread(); count > 0) {
    out->push_back(
        {"poorly_spread", Severity::kWarning,
         "Losing one location would make " + FormatCount(count, "range") + " unavailable",
         "Replicas spread by themselves if the other locations have disk space. To see the "
         "location: steno node status",
         "/map"});
  }
}

void AddPlacementProblems(const ClusterReport& cluster, std::vector<Problem>* out) {
  for (auto& [what, remedy] : health::FindPlacementProblems(cluster.health, cluster.tablespaces)) {
    out->push_back(
        {"placement_violated", Severity::kWarning, "The " + what, std::move(remedy), "/map"});
  }
}

// A non-voter is not missed for a quorum, and needs no spare node.
bool NeedsReplicaOn(const RangeHealth& range, uint32_t node) {
  const range::ReplicaDescriptor* const replica = range.descriptor.FindNode(kv::NodeId(node));
  return replica != nullptr && !replica->non_voter;
}

bool LacksRunningNodes(const RangeHealth& range, const ClusterReport& cluster) {
  return range.NodesNeeded() > std::ranges::count_if(cluster.nodes, [&](const NodeReport& node) {
           return node.answers && range.descriptor.goal.Allows(kv::RegionOf(node.locality));
         });
}

std::string RemedyForUnreachable(uint32_t node, const ClusterReport& cluster) {
  size_t weakened = 0;
  bool needs_node = false;
  for (const RangeHealth& range : cluster.health.ranges) {
    if (!NeedsReplicaOn(range, node)) continue;
    // Decommissioning needs a quorum.
    if (range.state == RangeState::kNoQuorum)
      return "Check its machine and its log, and restart it";
    if (range.state == RangeState::kUnderReplicated) ++weakened;
    needs_node = needs_node || LacksRunningNodes(range, cluster);
  }
  return fmt::format(
      "{}Check its machine and its log. If it is permanently lost{}: steno node decommission {}",
      weakened == 0 ? "" : FormatSubject(weakened, "range") + " short of a replica. ",
      needs_node ? ", add a node and then run" : "", node);
}

void FindDiskProblem(const Disk& disk, std::vector<Problem>* out) {
  const double usable = disk.free_bytes - disk.reserve_bytes;
  const double used = disk.size_bytes - disk.free_bytes;
  Problem problem{.kind = "disk_low",
                  .what = "The disk of " + NameNodes(disk.nodes),
                  .remedy = "Enlarge the disk, or free space with DROP or TRUNCATE",
                  .page = AddressOfNode(disk.nodes[0]),
                  .nodes = disk.nodes};
  if (disk.data_bytes < used / 10) {
    problem.remedy = fmt::format(
        "Steno's data is only {} of the {} in use. Look for other files on the disk, or enlarge it",
        FormatBytes(disk.data_bytes), FormatBytes(used));
  }
  if (disk.is_full()) {
    problem.kind = "disk_full";
    problem.severity = Severity::kCritical;
    problem.what += " is full, so writes are rejected there";
    problem.remedy =
        fmt::format("Only {} are free, and --disk-reserve is {}. {}", FormatBytes(disk.free_bytes),
                    FormatBytes(disk.reserve_bytes), problem.remedy);
  } else if (disk.is_filling()) {
    problem.what += fmt::format(" is filling at {}/s, and will be full in {}",
                                FormatBytes(disk.fill_bytes_per_s),
                                FormatDuration(usable / disk.fill_bytes_per_s));
  } else if (disk.is_low()) {
    problem.what += fmt::format(" has {:.0f}% left", 100 * (1 - disk.used_part()));
  } else {
    return;
  }
  out->push_back(std::move(problem));
}

// Whether another problem is the reason why the node does not serve.
bool IsOutageExplained(const NodeReport& node, const health::ClusterHealth& health) {
  return std::ranges::any_of(DisksOf({node}), &Disk::is_full) ||
         node.not_serving == kCertificateHasExpired ||
         (health.CountUnavailable() > 0 && node.not_serving.starts_with("no leader is known"));
}

// `add` takes a kind, a severity, what is wrong with the node, and the remedy.
void FindCertificateProblems(const NodeReport& node, int64_t now_s, const auto& add) {
  if (node.Get("steno_certificate_file_unusable") > 0) {
    add("certificate_unusable", Severity::kWarning,
        "cannot use a file in its certificate directory",
        "Its log names the file. Fix it before the node restarts");
  }
  constexpr int kCertificateDays = 14;
  const double expiry_s = node.Get("steno_certificate_expiry_timestamp_seconds");
  const std::string expiry = DescribeExpiry(expiry_s, now_s, kCertificateDays);
  if (!expiry.empty()) {
    add("certificate_expiry",
        expiry_s < static_cast<double>(now_s) ? Severity::kCritical : Severity::kWarning,
        "has a certificate that " + expiry,
        "Create a new one with steno cert create-node; the node reloads it without a restart");
  }
}

void FindNodeProblems(const NodeReport& node, const ClusterReport& cluster, int64_t now_s,
                      std::vector<Problem>* out) {
  const std::string name = fmt::format("Node {} ({})", node.node,
                                       node.address.empty() ? "address unknown" : node.address);
  const auto add = [&](const char* kind, Severity severity, const std::string& what,
                       std::string remedy) {
    out->push_back({kind,
                    severity,
                    name + " " + what,
                    std::move(remedy),
                    AddressOfNode(node.node),
                    {node.node}});
  };
  if (!node.answers)
    return add("node_unreachable", Severity::kCritical, "is unreachable",
               RemedyForUnreachable(node.node, cluster));
  if (node.Get("steno_store_damaged") > 0) {
    add("store_damaged", Severity::kCritical, "has corrupt data on its disk",
        "It is rebuilt from the other replicas. Replace the disk if this happens again");
  } else if (!node.serves() && !IsOutageExplained(node, cluster.health)) {
    add("node_not_serving", Severity::kCritical, "is not serving SQL: " + node.not_serving,
        "It recovers automatically once the cause is resolved");
  }
  constexpr double kMemoryPart = 0.9;
  if (PartOf(node, "steno_process_resident_bytes", "steno_memory_limit_bytes") > kMemoryPart) {
    add("memory", Severity::kWarning, "uses more than 90% of its memory",
        "Lower --cache or --sql-memory, or add memory");
  }
  constexpr double kClientsPart = 0.8;
  if (PartOf(node, "steno_sql_connections", "steno_sql_connections_max") > kClientsPart) {
    add("connections", Severity::kWarning, "is close to its connection limit",
        "Use a connection pool");
  }
  if (PartOf(node, "steno_clock_offset_seconds", "steno_clock_offset_max_seconds") > 0.5) {
    add("clock_offset", Severity::kWarning,
        fmt::format("has a clock offset of {:.3f} s", node.Get("steno_clock_offset_seconds")),
        "Fix time synchronization before the node stops serving");
  }
  if (node.Get("steno_store_disk_slow") > 0) {
    add("disk_slow", Severity::kWarning, "has a slow disk",
        "Check the disk, and what else uses it");
  }
  if (const double peers = node.Get("steno_peers_lossy"); peers > 0) {
    add("link_lossy", Severity::kWarning,
        fmt::format("has a lossy or congested link to node {:.0f}{}",
                    node.Get("steno_peers_lossy_first_id"), peers > 1 ? " and others" : ""),
        "Check the network and the load at both ends. To see all such links: steno node status");
  }
  if (node.Get("steno_peers_relayed") > 0) {
    add("link_relayed", Severity::kWarning, "reaches another node only through a third one",
        "Its log names the peer. Repair the network between the two");
  }
  if (node.Get("steno_peers_lost_entries") > 0) {
    add("peer_lost_writes", Severity::kWarning,
        "has noticed that another node lost writes after acknowledging them",
        "Its log names the peer. The writes were sent again, but that disk ignores fsync or is an "
        "older copy. Replace the peer: with one more failure, such a disk can lose committed data");
  }
  FindCertificateProblems(node, now_s, add);
}

void FindLoginRuleProblems(const std::vector<NodeReport>& nodes, std::vector<Problem>* out) {
  std::map<double, std::vector<uint32_t>> by_checksum;
  for (const NodeReport& node : nodes) {
    if (!node.answers) continue;
    by_checksum[node.Get("steno_login_rules_checksum")].push_back(node.node);
    const auto add = [&](const char* kind, std::string_view what, const char* remedy) {
      out->push_back({kind,
                      Severity::kWarning,
                      fmt::format("Node {} {}", node.node, what),
                      remedy,
                      AddressOfNode(node.node),
                      {node.node}});
    };
    if (node.Get("steno_login_rules_invalid") > 0) {
      add("login_rules_invalid",
          "has an invalid --hba-file or --ident-file, and uses the previous version",
          "Its log names the line. Fix it before the node restarts");
    }
    if (node.Get("steno_login_key_sources_failing") > 0) {
      add("token_keys_failing", "cannot read the keys of a token issuer",
          "Its log says why. Logins by token fail once the cached keys expire");
    }
  }
  if (by_checksum.size() < 2) return;
  std::vector<std::string> groups;
  groups.reserve(by_checksum.size());
  for (const auto& [checksum, ids] : by_checksum) {
    groups.push_back(fmt::format("{} on node{} {}", checksum == 0 ? "none" : "one version",
                                 ids.size() > 1 ? "s" : "", fmt::join(ids, ", ")));
  }
  out->push_back({"login_rules_differ", Severity::kWarning,
                  fmt::format("The nodes have different login rules: {}", fmt::join(groups, "; ")),
                  "Give every node the same --hba-file and --ident-file"});
}

void FindClockLead(const std::vector<NodeReport>& nodes, std::vector<Problem>* out) {
  if (const double lead_s = HighestOf(nodes, "steno_clock_lead_seconds"); lead_s >= 1) {
    out->push_back({"clock_lead", lead_s > 60 ? Severity::kCritical : Severity::kWarning,
                    fmt::format("Timestamps lead the clocks by {:.0f} s", lead_s),
                    "Check that the clocks are correct. The lead shrinks by itself. Until it ends, "
                    "schedules run that much earlier, and "
                    "you must add it to a date for AS OF SYSTEM TIME or a restore"});
  }
}

void FindSecurityProblems(const std::vector<NodeReport>& nodes, int64_t now_s,
                          std::vector<Problem>* out) {
  const auto earliest = [&nodes](std::string_view metric) {
    double time_s = 0;
    for (const NodeReport& node : nodes) {
      if (node.Get(metric) > 0 && (time_s == 0 || node.Get(metric) < time_s))
        time_s = node.Get(metric);
    }
    return time_s;
  };
  std::string expiry =
      DescribeExpiry(earliest("steno_ca_certificate_expiry_timestamp_seconds"), now_s, 60);
  if (!expiry.empty()) {
    out->push_back({"ca_expiry", Severity::kWarning, "The CA certificate " + expiry,
                    "Add a new CA to every ca.crt, then reissue all certificates"});
  }
  expiry = DescribeExpiry(earliest("steno_client_certificate_expiry_timestamp_seconds"), now_s, 14);
  if (!expiry.empty()) {
    out->push_back({"client_certificate_expiry", Severity::kWarning,
                    "A client certificate " + expiry,
                    "The recent warnings name its role. Renew it with steno cert create-client",
                    "/operations"});
  }
  constexpr double kSecondsPerHour = 3600;
  const double locked_s = HighestOf(nodes, "steno_unconfined_lock_timestamp_seconds");
  if (HighestOf(nodes, "steno_etcd_enabled") > 0 &&
      static_cast<double>(now_s) - locked_s < kSecondsPerHour) {
    out->push_back(
        {"unconfined_lock", Severity::kWarning,
         "Within the last hour, a role without access to steno.kv has added an etcd key by taking "
         "a lock",
         "If etcd clients trust keys that do not begin with a slash, confine lock names: "
         "ALTER ROLE ALL SET steno.lock_prefix = 'locks/'"});
  }
  if (earliest("steno_open_to_all") > 0) {
    out->push_back(
        {"insecure", Severity::kWarning,
         "The cluster runs with --insecure: anyone who can reach it can read and change all data",
         "Restrict its ports to a trusted network, or enable TLS with --certs-dir"});
  }
}

void FindBackupProblems(const ClusterReport& cluster, int64_t now_s, std::vector<Problem>* out) {
  const std::vector<NodeReport>& nodes = cluster.nodes;
  const bool overdue = HighestOf(nodes, "steno_backup_overdue_seconds") > 0;
  if (overdue || HighestOf(nodes, "steno_backup_failing") > 0) {
    out->push_back(
        {overdue ? "backup_behind" : "backup_failing", Severity::kWarning,
         overdue ? "Scheduled backups have fallen behind" : "Scheduled backups report an error",
         "To see why: SELECT * FROM steno.backup_status;", "/operations"});
    return;
  }
  const double backup = HighestOf(nodes, "steno_backup_last_success_timestamp_seconds");
  // A node that has started without a quorum has not read the time of the last backup.
  if (backup == 0 && cluster.health.HasLostCatalog()) return;
  const double max_age_s = HighestOf(nodes, "steno_backup_max_age_seconds");
  const auto is_too_old = [&](double time_s) {
    return max_age_s > 0 && time_s > 0 && static_cast<double>(now_s) - time_s > max_age_s;
  };
  if (backup == 0) {
    const bool is_due = std::ranges::any_of(nodes, [&](const NodeReport& node) {
      return is_too_old(node.Get("steno_process_start_time_seconds"));
    });
    out->push_back({"no_backup", is_due ? Severity::kWarning : Severity::kHint,
                    "No backup has been taken",
                    "Start the nodes with --backup-to=LOCATION, or run steno backup --to=LOCATION",
                    "/operations"});
  } else if (is_too_old(backup)) {
    out->push_back({"backup_old", Severity::kWarning,
                    "The last backup is older than " + FormatDuration(max_age_s),
                    "Check the scheduled job that runs steno backup, or raise --backup-max-age",
                    "/operations"});
  }
}

void FindMaintenanceProblems(const std::vector<NodeReport>& nodes, std::vector<Problem>* out) {
  if (const double failing = HighestOf(nodes, "steno_subscriptions_failing"); failing > 0) {
    out->push_back({"subscription_failing", Severity::kWarning,
                    FormatSubject(static_cast<size_t>(failing), "subscription") + " failing",
                    "To see the error in its database: SELECT * FROM steno.subscription_status();",
                    kSubscriptionsPage});
  }
  if (const double failing = HighestOf(nodes, "steno_cron_jobs_failing"); failing > 0) {
    out->push_back({"job_failing", Severity::kWarning,
                    FormatSubject(static_cast<size_t>(failing), "scheduled job") + " failing",
                    "A run has failed, or a tick is overdue. To see why: "
                    "SELECT * FROM cron.job_run_details WHERE status <> 'succeeded';"});
  }
  if (HighestOf(nodes, "steno_cron_paused") > 0) {
    out->push_back({"jobs_paused", Severity::kWarning, "Scheduled jobs are turned off",
                    "Review cron.job, then run ALTER SYSTEM SET cron.launch_active_jobs = on;"});
  }
  std::set<std::string> versions;
  for (const NodeReport& node : nodes) {
    if (!node.version.empty()) versions.insert(node.version);
  }
  if (versions.size() > 1) {
    out->push_back({"versions_differ", Severity::kHint, "Nodes run different versions",
                    "Finish the rolling upgrade, one node at a time", "/nodes"});
  }
}

void FindUnretriedFailures(const std::vector<NodeReport>& nodes, std::vector<Problem>* out) {
  constexpr int64_t kFailuresMin = 3;
  std::map<std::pair<std::string, std::string>, int64_t> failures;
  for (const NodeReport& node : nodes) {
    for (const Unretried& one : node.unretried) {
      failures[{one.application, one.remedy}] += one.last_hour;
    }
  }
  for (const auto& [who, count] : failures) {
    if (count < kFailuresMin) continue;
    out->push_back(
        {"failures_not_retried", Severity::kWarning,
         fmt::format("{} seems not to retry after error 40001: {} times in the last hour",
                     who.first, count),
         "It may lose data. Make it retry, or run this and let it reconnect: " + who.second});
  }
}

// An array as SQL reads it, ordered by node.
std::string NodeArrayText(std::vector<kv::NodeId> nodes) {
  std::ranges::sort(nodes);
  std::vector<uint32_t> ids;
  ids.reserve(nodes.size());
  for (const kv::NodeId node : nodes) ids.push_back(node.value());
  return fmt::format("{{{}}}", fmt::join(ids, ","));
}

// Likewise.
std::string RegionArrayText(std::vector<kv::NodeId> nodes, const kv::NodeLocations& locations) {
  std::ranges::sort(nodes);
  std::vector<std::string> elements;
  elements.reserve(nodes.size());
  for (const kv::NodeId node : nodes) {
    const std::string region = absl::StrReplaceAll(std::string(locations.RegionOfNode(node)),
                                                   {{"\\", "\\\\"}, {"\"", "\\\""}});
    elements.push_back(region.empty() ? "NULL" : '"' + region + '"');
  }
  return fmt::format("{{{}}}", fmt::join(elements, ","));
}

void AddRangeRows(const health::ClusterHealth& health, std::vector<monitor::TextRow>* rows) {
  using std::to_string;
  for (const RangeHealth& range : health.ranges) {
    const kv::RangeInfo info = range.descriptor.Info(range.leaseholder);
    rows->push_back({to_string(range.descriptor.id.value()), std::string(NameOf(range.state)),
                     range.leaseholder.valid() ? to_string(range.leaseholder.value()) : "",
                     to_string(range.voters_current), to_string(range.voters_wanted),
                     /*tablespace=*/"", NodeArrayText(info.replicas),
                     RegionArrayText(info.replicas, health.locations),
                     NodeArrayText(info.non_voters),
                     range.violation.has_value() ? range.violation->ToString() : "",
                     range.descriptor.span.start});
  }
  for (const kv::Span& span : health.uncovered) {
    monitor::TextRow& row = rows->emplace_back(monitor::FindTableSpec("ranges")->cells());
    row[1] = health.complete ? "no replica" : "unknown";
    row.back() = span.start;
  }
}

}  // namespace

std::string NameNodes(std::vector<uint32_t> nodes) {
  const uint32_t last = nodes.back();
  nodes.pop_back();
  return nodes.empty() ? fmt::format("node {}", last)
                       : fmt::format("nodes {} and {}", fmt::join(nodes, ", "), last);
}

std::string DescribeOutage(const NodeReport& node, const ClusterReport& cluster) {
  std::string since = fmt::format("down for {}{}", node.was_heard ? "" : "at least ",
                                  FormatDuration(node.unreachable_s));
  bool has_replicas = false;
  for (const RangeHealth& range : cluster.health.ranges) {
    if (!NeedsReplicaOn(range, node.node)) continue;
    has_replicas = true;
    if (range.state == RangeState::kNoQuorum) return since + "\nreplacing it needs a quorum";
    if (LacksRunningNodes(range, cluster)) return since + "\nno spare node to replace it";
  }
  if (!has_replicas) return since;
  if (cluster.replace_after_s <= 0) return since + "\nautomatic replacement is off";
  const double left_s = cluster.replace_after_s - node.unreachable_s;
  return since + (left_s > 0 ? "\nreplicas are replaced in " + FormatDuration(left_s)
                             : "\nreplicas are being replaced");
}

std::string AddressOfNode(uint32_t node) {
  return fmt::format("/nodes?node={}", node);
}

std::vector<Problem> FindProblems(const ClusterReport& cluster, int64_t now_s) {
  std::vector<Problem> problems;
  FindUnavailableRanges(cluster, &problems);
  for (const NodeReport& node : cluster.nodes) FindNodeProblems(node, cluster, now_s, &problems);
  for (const Disk& disk : DisksOf(cluster.nodes)) FindDiskProblem(disk, &problems);
  FindMissingReplicas(cluster.health, &problems);
  AddPlacementProblems(cluster, &problems);
  FindUnretriedFailures(cluster.nodes, &problems);
  FindSecurityProblems(cluster.nodes, now_s, &problems);
  FindClockLead(cluster.nodes, &problems);
  FindLoginRuleProblems(cluster.nodes, &problems);
  FindMaintenanceProblems(cluster.nodes, &problems);
  FindBackupProblems(cluster, now_s, &problems);
  std::ranges::stable_sort(problems, {}, &Problem::severity);
  return problems;
}

void AddHealthTables(const ClusterReport& cluster, int64_t now_s, monitor::Tables* tables) {
  for (const NodeReport& node : cluster.nodes) {
    monitor::TextRow row = {std::to_string(node.node), node.address, node.locality, node.State(),
                            node.version};
    for (const char* metric :
         {"steno_process_start_time_seconds", "steno_sql_connections", "steno_range_replicas",
          "steno_ranges_led", "steno_process_resident_bytes", "steno_disk_free_bytes"}) {
      const std::optional<double> value = node.Find(metric);
      row.push_back(value.has_value() ? fmt::format("{:.0f}", *value) : "");
    }
    row.push_back(node.inter_node_address);
    (*tables)["nodes"].push_back(std::move(row));
  }
  for (const Problem& problem : FindProblems(cluster, now_s)) {
    (*tables)["node_problems"].push_back({std::to_string(static_cast<int>(problem.severity)),
                                          problem.what, problem.remedy, problem.page,
                                          problem.kind});
  }
  AddRangeRows(cluster.health, &(*tables)["ranges"]);
}

}  // namespace steno::console
