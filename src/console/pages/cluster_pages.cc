// The pages about the cluster's nodes and ranges.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "console/charts.h"
#include "console/format.h"
#include "console/headlines.h"
#include "console/pages.h"
#include "console/pictures.h"
#include "console/problem_metric.h"
#include "console/problems.h"
#include "console/region_tables.h"
#include "console/visit.h"

namespace steno::console {
namespace {

constexpr int64_t kRecentS = 600;

// Returns steno.problems, or without SQL the part of it that the nodes report.
Task<std::vector<Problem>> ReadProblems(Visit* visit, const ClusterReport* cluster) {
  constexpr size_t kProblemsMax = 50;
  std::vector<Problem> problems = FindProblems(*cluster, visit->NowS());
  if (!visit->has_sql()) co_return problems;
  const Result view = co_await visit->Query(kProblemsQuery, kProblemsMax);
  if (view.error.empty() && CheckResult(view, &visit->page())) problems.clear();
  for (Problem& problem : ProblemsIn(view)) problems.push_back(std::move(problem));
  // The nodes report only how many subscriptions fail.
  const auto counted = std::ranges::find(problems, kSubscriptionsPage, &Problem::page);
  if (counted != problems.end()) {
    const std::vector<Problem> named = co_await FindFailingSubscriptions(visit);
    if (!named.empty()) problems.insert(problems.erase(counted), named.begin(), named.end());
  }
  std::ranges::stable_sort(problems, {}, &Problem::severity);
  co_return problems;
}

void AddNodeTable(const std::vector<NodeReport>& nodes, const ClusterReport& cluster, int64_t now_s,
                  Page* page) {
  std::vector<std::string> columns = {"Node",   "State",       "Address",  "Version",
                                      "Uptime", "Connections", "Replicas", "Leases",
                                      "Memory", "Data",        "Disk free"};
  const bool has_localities =
      std::ranges::any_of(nodes, [](const NodeReport& node) { return !node.locality.empty(); });
  if (has_localities) columns.emplace_back("Locality");
  std::vector<Row> rows;
  rows.reserve(nodes.size());
  for (const NodeReport& node : nodes) {
    const auto known = [&node](const std::string& text) { return node.answers ? text : "–"; };
    const auto count = [&](std::string_view metric) {
      const std::optional<double> value = node.Find(metric);
      return Figure(value.has_value() ? fmt::format("{:.0f}", *value) : "–");
    };
    const auto bytes = [&](std::string_view metric) {
      const std::optional<double> value = node.Find(metric);
      return Figure(value.has_value() ? FormatBytes(*value) : "–");
    };
    const double up_s = static_cast<double>(now_s) - node.Get("steno_process_start_time_seconds");
    rows.push_back({NodeCell(node.node),
                    {node.State(), !node.serves()            ? "state bad"
                                   : node.is_decommissioning ? "state warn"
                                                             : "state good"},
                    {node.address.empty() ? "unknown" : node.address, "short"},
                    {known(node.version), "short"},
                    node.answers ? Cell{FormatDuration(up_s), "short"}
                                 : Cell{DescribeOutage(node, cluster), "lines"},
                    count("steno_sql_connections"),
                    count("steno_range_replicas"),
                    count("steno_ranges_led"),
                    bytes("steno_process_resident_bytes"),
                    Figure(known(FormatBytes(node.DataBytes()))),
                    bytes("steno_disk_free_bytes")});
    if (has_localities) rows.back().push_back({node.locality});
  }
  page->AddTable(columns, rows);
}

void AddDiskTable(const std::vector<Disk>& disks, Page* page) {
  std::vector<Row> rows;
  rows.reserve(disks.size());
  for (const Disk& disk : disks) {
    const Cell state = disk.is_full()      ? Cell{"full", "state bad"}
                       : disk.is_filling() ? Cell{"filling", "state warn"}
                       : disk.is_low()     ? Cell{"low", "state warn"}
                                           : Cell{"enough space", "state good"};
    rows.push_back({{fmt::format("{}", fmt::join(disk.nodes, ", "))},
                    state,
                    Figure(fmt::format("{:.0f}%", 100 * disk.used_part())),
                    Figure(FormatBytes(disk.data_bytes)),
                    Figure(FormatBytes(disk.free_bytes)),
                    Figure(FormatBytes(disk.size_bytes)),
                    Figure(FormatBytes(disk.fill_bytes_per_s) + "/s")});
  }
  page->Heading("Disks");
  page->AddTable({"Of nodes", "State", "Used", "Steno's data", "Free", "Capacity", "Filling at"},
                 rows);
}

// The newest first; what several nodes report at the same time is shown once.
void AddEvents(const std::vector<monitor::TextRow>& events, int64_t from_s, Page* page) {
  constexpr size_t kEventsMax = 100;
  std::map<monitor::TextRow, std::set<std::string>, std::greater<>> reporters;
  for (const monitor::TextRow& event : events) {
    if (monitor::NumberIn(event[1]) >= static_cast<double>(from_s))
      reporters[{event[1], event[2], event[3]}].insert(event[0]);
  }
  page->Heading("Events");
  if (reporters.empty()) return page->Paragraph("There were no events in this time.");
  std::vector<Row> rows;
  for (const auto& [event, nodes] : reporters) {
    if (rows.size() == kEventsMax) break;
    rows.push_back({{FormatTime("%b %d %H:%M:%S", monitor::NumberIn(event[0])), "short"},
                    {event[1], event[1] == "node down" ? "state bad" : "short"},
                    {event[2], "prose"},
                    {fmt::format("{}", fmt::join(nodes, ", "))}});
  }
  if (rows.size() < reporters.size()) NoteCut(rows.size(), page);
  page->AddTable({"Time (UTC)", "Event", "Detail", "On node"}, rows);
}

std::vector<monitor::Series> AllSeries() {
  std::vector<monitor::Series> all(monitor::kSeriesCount);
  for (size_t i = 0; i < all.size(); ++i) all[i] = static_cast<monitor::Series>(i);
  return all;
}

// Offers the windows as tabs, and returns the chosen one. `address` ends where a field may follow.
int64_t ChooseWindow(Visit* visit, const std::string& address) {
  constexpr std::pair<const char*, int64_t> kWindows[] = {{"10 minutes", kRecentS},
                                                          {"Hour", 3600},
                                                          {"6 hours", 21'600},
                                                          {"Day", 86'400},
                                                          {"Week", 604'800}};
  int64_t window_s = kRecentS;
  std::vector<std::pair<std::string, std::string>> links;
  for (const auto& [label, seconds] : kWindows) {
    if (visit->Field("window") == std::to_string(seconds)) window_s = seconds;
    links.emplace_back(label, fmt::format("{}window={}", address, seconds));
  }
  visit->page().Tabs(links, fmt::format("{}window={}", address, window_s));
  return window_s;
}

Task<void> ShowNode(Visit* visit, const ClusterReport* cluster, const NodeReport* node) {
  Page& page = visit->page();
  const std::string id = std::to_string(node->node);
  const std::string address = AddressOfNode(node->node);
  const int64_t now_s = visit->NowS();
  page.set_title("Node " + id);
  const int64_t window_s = ChooseWindow(visit, address + "&");
  monitor::Tables tables = co_await visit->ReadHistory(window_s);
  std::erase_if(tables["metrics"], [&](const monitor::TextRow& row) { return row[0] != id; });
  // Only the others can report that it went down.
  std::erase_if(tables["events"], [&](const monitor::TextRow& row) {
    return row[2].starts_with("node ") ? !row[3].starts_with("node " + id + " ") : row[0] != id;
  });
  const Timeline timeline(tables["metrics"], {now_s - window_s, now_s});
  if (node->answers) page.Tiles(NodeHeadlines(*node, timeline, now_s));
  std::vector<Problem> problems = FindProblems(*cluster, now_s);
  std::erase_if(problems, [&](const Problem& problem) {
    return std::ranges::count(problem.nodes, node->node) == 0;
  });
  if (!problems.empty()) page.Add(DrawProblems(problems));
  page.Heading("Process");
  AddNodeTable({*node}, *cluster, now_s, &page);
  page.AddBetweenCards(DrawCharts(AllSeries(), timeline, tables["events"]));
  AddEvents(tables["events"], now_s - window_s, &page);
  if (node->warnings.empty()) co_return;
  page.Heading("Recent warnings");
  page.Code(fmt::format("{}", fmt::join(node->warnings, "\n")));
}

struct RangeNames {
  std::map<std::string, std::string> by_id;  // the first key
  std::vector<std::string> uncovered;
};

Task<RangeNames> NameRanges(Visit* visit) {
  constexpr size_t kRangesNamed = 5000;
  RangeNames names;
  if (!visit->has_sql()) co_return names;
  const Result ranges = co_await visit->Query(
      "SELECT range_id, key FROM pg_steno.ranges ORDER BY state = 'healthy', range_id",
      kRangesNamed);
  // Names are optional, so a cut needs no remark.
  if (!ranges.is_cut) CheckResult(ranges, &visit->page());
  for (size_t i = 0; i < ranges.rows.size(); ++i) {
    if (ranges.Get(i, 0).empty()) names.uncovered.push_back(ranges.Get(i, 1));
    names.by_id[ranges.Get(i, 0)] = ranges.Get(i, 1);
  }
  co_return names;
}

void AddUnhealthyRanges(const health::ClusterHealth& health, RangeNames* names, Page* page) {
  constexpr size_t kListedMax = 50;
  std::vector<Row> rows;
  // The names come from a later look at the cluster.
  if (names->uncovered.size() != health.uncovered.size())
    names->uncovered.assign(health.uncovered.size(), "");
  rows.reserve(names->uncovered.size());
  for (const std::string& key : names->uncovered) {
    const Cell state =
        health.complete ? Cell{"no running replica", "state bad"} : Cell{"unknown", "state warn"};
    rows.push_back({{"–"}, state, {key, "code"}, {"–"}, {"–"}});
  }
  std::multimap<health::RangeState, const health::RangeHealth*> worst_first;
  for (const health::RangeHealth& range : health.ranges) {
    if (range.state != health::RangeState::kHealthy) worst_first.emplace(range.state, &range);
  }
  const size_t total = rows.size() + worst_first.size();
  for (const auto& [state, range] : worst_first) {
    if (rows.size() >= kListedMax) break;
    const std::string id = std::to_string(range->descriptor.id.value());
    std::set<uint32_t> nodes;
    for (const auto& replica : range->descriptor.replicas) nodes.insert(replica.node.value());
    rows.push_back({{id},
                    RangeStateCell(state),
                    {names->by_id[id], "code"},
                    {fmt::format("{} of {}", range->voters_current, range->voters_wanted)},
                    {fmt::format("{}", fmt::join(nodes, ", "))}});
  }
  if (rows.empty()) return;
  page->Heading(FormatSubject(total, "range") + " not healthy");
  if (rows.size() < total) NoteCut(rows.size(), page);
  page->AddTable({"Range", "State", "First key", "Live replicas", "On nodes"}, rows);
}

}  // namespace

Task<void> ShowOverview(Visit* visit) {
  Page& page = visit->page();
  const ClusterReport* const cluster = co_await visit->Cluster();
  if (cluster == nullptr) co_return;
  visit->AutoRefresh();
  const int64_t now_s = visit->NowS();
  monitor::Tables tables = co_await visit->ReadHistory(kRecentS);
  const Timeline timeline(tables["metrics"], {now_s - kRecentS, now_s});
  page.Tiles(ClusterHeadlines(*cluster, timeline));
  page.Heading("Problems");
  const std::vector<Problem> problems = co_await ReadProblems(visit, cluster);
  if (problems.empty()) page.Paragraph("No problems detected.", "good");
  if (!problems.empty()) page.Add(DrawProblems(problems));
  constexpr monitor::Series kSeries[] = {monitor::kStatementRate, monitor::kP99Ms,
                                         monitor::kCpuCores};
  page.AddBetweenCards(DrawCharts(kSeries, timeline, tables["events"]));
  page.Heading("Nodes");
  AddNodeTable(cluster->nodes, *cluster, now_s, &page);
}

Task<void> ShowNodes(Visit* visit) {
  Page& page = visit->page();
  const ClusterReport* const cluster = co_await visit->Cluster();
  if (cluster == nullptr) co_return;
  visit->AutoRefresh();
  const std::string wanted = visit->Field("node");
  for (const NodeReport& node : cluster->nodes) {
    if (std::to_string(node.node) == wanted) co_return co_await ShowNode(visit, cluster, &node);
  }
  if (!wanted.empty()) page.Paragraph("The cluster has no node " + wanted + ".", "bad");
  page.Heading(FormatCount(cluster->nodes.size(), "node"));
  AddNodeTable(cluster->nodes, *cluster, visit->NowS(), &page);
  AddRegionTable(*cluster, &page);
  AddDiskTable(DisksOf(cluster->nodes), &page);
}

Task<void> ShowMap(Visit* visit) {
  Page& page = visit->page();
  const ClusterReport* const cluster = co_await visit->Cluster();
  if (cluster == nullptr) co_return;
  visit->AutoRefresh();
  RangeNames names = co_await NameRanges(visit);
  AddTablespaceTable(*cluster, &page);
  page.Heading("Replicas");
  page.Paragraph("Each box is a replica of the range with that number.");
  page.Add(DrawClusterMap(*cluster, names.by_id));
  AddUnhealthyRanges(cluster->health, &names, &page);
  monitor::Tables tables = co_await visit->ReadHistory(kRecentS);
  std::erase_if(tables["events"], [](const monitor::TextRow& event) { return event[2] == "ddl"; });
  AddEvents(tables["events"], visit->NowS() - kRecentS, &page);
}

Task<void> ShowCharts(Visit* visit) {
  Page& page = visit->page();
  if (co_await visit->Cluster() == nullptr) co_return;
  visit->AutoRefresh();
  const int64_t window_s = ChooseWindow(visit, "/charts?");
  const int64_t now_s = visit->NowS();
  monitor::Tables tables = co_await visit->ReadHistory(window_s);
  const Timeline timeline(tables["metrics"], {now_s - window_s, now_s});
  page.AddBetweenCards(DrawCharts(AllSeries(), timeline, tables["events"]));
  AddEvents(tables["events"], now_s - window_s, &page);
}

}  // namespace steno::console
