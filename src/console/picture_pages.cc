// The pages with pictures. All but Keys work without a quorum, when they are needed most.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "console/format.h"
#include "console/pictures.h"
#include "console/visit.h"

namespace steno::console {
namespace {

constexpr int64_t kRecentS = 600;

// A statement would wait until its timeout.
bool IsSqlDown(const std::vector<NodeReport>& nodes) {
  return std::ranges::none_of(nodes,
                              [](const NodeReport& node) { return node.State() == "serving"; });
}

void AddProblems(std::vector<monitor::TextRow> problems, Page* page) {
  page->Heading("Problems");
  if (problems.empty()) return page->Paragraph("No problems detected.", "good");
  std::ranges::stable_sort(problems, {}, [](const monitor::TextRow& row) { return row[0]; });
  std::vector<Row> rows;
  rows.reserve(problems.size());
  for (const monitor::TextRow& problem : problems) {
    const Cell severity = problem[0] == "1"   ? Cell{"critical", "bad"}
                          : problem[0] == "2" ? Cell{"warning", "warn"}
                                              : Cell{"hint"};
    rows.push_back({severity,
                    {.text = problem[1], .kind = "prose", .link = problem[3]},
                    {problem[2], "advice"}});
  }
  page->AddTable({"Severity", "Problem", "What to do"}, rows);
}

void AddNodes(const std::vector<monitor::TextRow>& nodes, Page* page) {
  const auto bytes = [](const std::string& cell) {
    return Figure(cell.empty() ? "" : FormatBytes(monitor::NumberIn(cell)));
  };
  std::vector<Row> rows;
  rows.reserve(nodes.size());
  for (const monitor::TextRow& node : nodes) {
    rows.push_back(
        {Figure(node[0]),
         {node[1]},
         {node[3], node[3] == "serving" ? "good" : "bad"},
         {node[4]},
         {node[5].empty() ? "" : FormatTime("%Y-%m-%d %H:%MZ", monitor::NumberIn(node[5])),
          "short"},
         Figure(node[6]),
         Figure(node[7]),
         Figure(node[8]),
         bytes(node[9]),
         bytes(node[10])});
  }
  page->Heading("Nodes");
  page->AddTable({"Node", "Address", "State", "Version", "Started", "Connections", "Replicas",
                  "Leaders", "Memory", "Disk free"},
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
                    {event[1], event[1] == "node down" ? "bad short" : "short"},
                    {event[2], "prose"},
                    {fmt::format("{}", fmt::join(nodes, ", "))}});
  }
  page->AddTable({"Time (UTC)", "Event", "Detail", "On node"}, rows);
}

// `load` has a label, whether it is a key, a time and a number of requests in each row.
std::vector<HeatRow> BusiestRows(const Result& load) {
  constexpr size_t kRowsMax = 40;
  std::vector<HeatRow> rows;
  for (size_t i = 0; i < load.rows.size(); ++i) {
    if (rows.empty() || rows.back().label != load.Get(i, 0)) {
      rows.push_back({.label = load.Get(i, 0), .is_key = load.Get(i, 1) == "t"});
    }
    rows.back().requests[std::llround(monitor::NumberIn(load.Get(i, 2)))] +=
        monitor::NumberIn(load.Get(i, 3));
  }
  std::multimap<double, size_t, std::greater<>> by_total;
  for (size_t i = 0; i < rows.size(); ++i) {
    double total = 0;
    for (const auto& [time_s, requests] : rows[i].requests) total += requests;
    by_total.emplace(total, i);
  }
  std::set<size_t> kept;
  for (auto it = by_total.begin(); it != by_total.end() && kept.size() < kRowsMax; ++it)
    kept.insert(it->second);
  std::vector<HeatRow> busiest;
  busiest.reserve(kept.size());
  for (const size_t i : kept) busiest.push_back(std::move(rows[i]));
  return busiest;
}

void AddSection(std::string_view heading, const Result& result,
                const std::vector<std::string>& kinds, Page* page) {
  page->Heading(heading);
  if (result.error.empty() && result.rows.empty()) return page->Paragraph("None.");
  AddResult(result, kinds, page);
}

}  // namespace

Task<void> Console::ShowOverview(Visit* visit) {
  Page& page = *visit->page;
  const std::vector<NodeReport> nodes = co_await AskNodes(visit);
  if (nodes.empty()) co_return;
  page.AutoRefresh(visit->request.path, visit->request.query);
  const std::vector<std::string> names = {"metrics", "events"};
  monitor::Tables tables = co_await options_.monitor->Read(names, kRecentS);
  AddNodeTables(nodes, NowS(), &tables);
  std::vector<monitor::TextRow>& problems = tables["node_problems"];
  if (visit->queries != nullptr && !IsSqlDown(nodes)) {
    const Result more =
        co_await visit->queries->Run("TABLE steno.workload_problems", /*rows_max=*/20);
    if (!more.error.empty())
      problems.push_back({"2", "The workload cannot be examined: " + more.error, "", ""});
    for (size_t i = 0; i < more.rows.size(); ++i) {
      problems.push_back({more.Get(i, 0), more.Get(i, 1), more.Get(i, 2), more.Get(i, 3)});
    }
  }
  AddProblems(std::move(problems), &page);
  page.Heading("The last ten minutes");
  constexpr monitor::Series kSeries[] = {monitor::kStatementRate, monitor::kP99Ms,
                                         monitor::kCpuCores};
  page.Add(DrawCharts(kSeries, tables["metrics"], tables["events"], {NowS() - kRecentS, NowS()}));
  AddNodes(tables["nodes"], &page);
}

Task<void> Console::ShowCharts(Visit* visit) {
  constexpr std::pair<const char*, int64_t> kWindows[] = {{"10 minutes", kRecentS},
                                                          {"hour", 3600},
                                                          {"6 hours", 21'600},
                                                          {"day", 86'400},
                                                          {"week", 604'800}};
  Page& page = *visit->page;
  if (!co_await MayMonitor(visit)) co_return;
  page.AutoRefresh(visit->request.path, visit->request.query);
  int64_t window_s = kRecentS;
  std::vector<std::pair<std::string, std::string>> links;
  for (const auto& [label, seconds] : kWindows) {
    if (FieldOf(visit->request.query, "window") == std::to_string(seconds)) window_s = seconds;
    links.emplace_back(label, fmt::format("/charts?window={}", seconds));
  }
  page.Links(links, fmt::format("/charts?window={}", window_s));
  const std::vector<std::string> names = {"metrics", "events"};
  monitor::Tables tables = co_await options_.monitor->Read(names, window_s);
  std::vector<monitor::Series> all(monitor::kSeriesCount);
  for (size_t i = 0; i < all.size(); ++i) all[i] = static_cast<monitor::Series>(i);
  page.Add(DrawCharts(all, tables["metrics"], tables["events"], {NowS() - window_s, NowS()}));
  page.Paragraph("Each node keeps its own history, so that of an unreachable node is missing.");
  AddEvents(tables["events"], NowS() - window_s, &page);
}

Task<void> Console::ShowMap(Visit* visit) {
  constexpr size_t kRangesNamed = 5000;
  Page& page = *visit->page;
  const std::vector<NodeReport> nodes = co_await AskNodes(visit);
  if (nodes.empty()) co_return;
  page.AutoRefresh(visit->request.path, visit->request.query);
  const std::vector<std::string> wanted = {"replicas", "events"};
  monitor::Tables tables = co_await options_.monitor->Read(wanted, 0);
  std::map<std::string, std::string> names;
  if (visit->queries != nullptr && !IsSqlDown(nodes)) {
    const Result ranges = co_await visit->queries->Run(
        "SELECT DISTINCT range_id, 'the range from ' || key FROM steno.replicas", kRangesNamed);
    for (size_t i = 0; i < ranges.rows.size(); ++i) names[ranges.Get(i, 0)] = ranges.Get(i, 1);
  }
  page.Paragraph("Each box is a replica of the range with that number.");
  page.Add(DrawClusterMap(nodes, tables["replicas"], names));
  std::erase_if(tables["events"], [](const monitor::TextRow& event) { return event[2] == "ddl"; });
  AddEvents(tables["events"], NowS() - kRecentS, &page);
}

Task<void> Console::ShowKeys(Visit* visit) {
  constexpr size_t kCellsMax = 20'000;
  Page& page = *visit->page;
  if (!co_await MayMonitor(visit)) co_return;
  page.AutoRefresh(visit->request.path, visit->request.query);
  const Result load = co_await visit->queries->Run(
      "SELECT concat(database, key, CASE WHEN NOT hot THEN ' r' || range_id END), hot, "
      "extract(epoch FROM time), sum(requests) FROM steno.key_load "
      "WHERE time > now() - interval '10 min' AND table_name IS NOT NULL GROUP BY 1, 2, 3 ORDER BY "
      "1",
      kCellsMax);
  if (!load.error.empty()) co_return page.Paragraph(load.error, "bad");
  page.Heading("Requests by index and range");
  page.Paragraph(load.rows.empty()
                     ? "No table has been used in the last ten minutes."
                     : "Hot keys have rows of their own, in red. The figures are sampled.");
  if (!load.rows.empty()) page.Add(DrawHeatMap(BusiestRows(load), {NowS() - kRecentS, NowS()}));
  AddSection("Hot keys in the last minute",
             co_await visit->queries->Run(
                 "SELECT key AS \"Key\", database AS \"Database\", round(sum(requests) / 60, 1) AS "
                 "\"Requests/s\", "
                 "round(sum(writes) / 60, 1) AS \"Writes/s\" FROM steno.key_load WHERE hot AND "
                 "table_name IS NOT NULL "
                 "AND time > now() - interval '1 min' GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 10"),
             {"prose", "", "number", "number"}, &page);
  AddSection(
      "Waiting for a lock now",
      co_await visit->queries->Run(
          "SELECT w.key AS \"Key\", w.pid AS \"Session\", a.query AS \"Waiting statement\", "
          "w.blocked_by AS \"Held by\", b.state AS \"Its state\", b.query AS \"Its statement\" "
          "FROM steno.lock_waits w LEFT JOIN pg_stat_activity a ON a.pid = w.pid "
          "LEFT JOIN pg_stat_activity b ON b.pid = w.blocked_by ORDER BY 1, 2 LIMIT 50"),
      {"", "number", "code", "number", "", "code"}, &page);
  AddSection(
      "Recent conflicts",
      co_await visit->queries->Run(
          "SELECT key AS \"Key\", query AS \"Statement that lost\", sum(conflicts) AS \"Times\", "
          "max(reason) AS \"Reason\", max(other_session) AS \"Against\", max(time)::time AS "
          "\"Last\" "
          "FROM steno.conflicts GROUP BY database, key, query ORDER BY 3 DESC LIMIT 30"),
      {"", "code", "number"}, &page);
}

}  // namespace steno::console
