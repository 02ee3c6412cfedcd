// The five pages.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "console/visit.h"

namespace steno::console {
namespace {

std::string Bytes(double bytes) {
  constexpr double kStep = 1024;
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
  size_t unit = 0;
  for (; bytes >= kStep && unit + 1 < std::size(kUnits); ++unit) bytes /= kStep;
  return fmt::format("{:.{}f} {}", bytes, unit == 0 || bytes >= 100 ? 0 : 1, kUnits[unit]);
}

std::string Time(double seconds) {
  if (seconds <= 0) return "never";
  return absl::FormatTime("%Y-%m-%d %H:%MZ", absl::FromUnixSeconds(static_cast<int64_t>(seconds)),
                          absl::UTCTimeZone());
}

std::string Number(double value) {
  return fmt::format("{:.0f}", value);
}

Cell Figure(std::string text) {
  return {.text = std::move(text), .kind = "number"};
}

// What EXPLAIN takes.
bool HasPlan(std::string_view sql) {
  for (const char* verb : {"select", "insert", "update", "delete", "with", "values", "merge"}) {
    if (absl::StartsWithIgnoreCase(absl::string_view(sql.data(), sql.size()), verb)) return true;
  }
  return false;
}

}  // namespace

void AddResult(const Result& result, const std::vector<std::string>& kinds, Page* page) {
  for (const std::string& notice : result.notices) page->Paragraph(notice, "bad");
  if (!result.error.empty()) return page->Paragraph(result.error, "bad");
  std::vector<Row> rows;
  for (const auto& values : result.rows) {
    Row& row = rows.emplace_back();
    for (size_t i = 0; i < values.size(); ++i) {
      row.push_back({.text = values[i].value_or(""), .kind = i < kinds.size() ? kinds[i] : ""});
    }
  }
  page->AddTable(result.columns, rows);
}

// Nothing for who may not see it.
Task<std::vector<NodeReport>> Console::AskNodes(Visit* visit) {
  bool allowed = visit->login.user == "root";
  if (!allowed && visit->queries != nullptr) {
    const Result result =
        co_await visit->queries->Run("SELECT pg_has_role('pg_read_all_stats', 'USAGE')");
    allowed = result.Get(0, 0) == "t";
  }
  if (allowed) co_return co_await options_.ask_nodes();
  visit->page->Paragraph("Node status is visible only to members of pg_monitor.");
  co_return std::vector<NodeReport>();
}

Task<void> Console::ShowOverview(Visit* visit) {
  Page& page = *visit->page;
  const std::vector<NodeReport> nodes = co_await AskNodes(visit);
  if (nodes.empty()) co_return;
  const std::vector<Problem> problems = FindProblems(nodes, options_.clock->WallUs() / 1'000'000);
  page.Heading("Problems");
  if (problems.empty()) page.Paragraph("No problems detected.", "good");
  std::vector<Row> rows;
  rows.reserve(problems.size());
  for (const Problem& problem : problems) {
    rows.push_back({{.text = problem.what, .kind = "bad"}, {.text = problem.remedy}});
  }
  if (!rows.empty()) page.AddTable({"Problem", "Suggested action"}, rows);
  page.Heading("Nodes");
  rows.clear();
  for (const NodeReport& node : nodes) {
    const bool good = node.answers && node.not_serving.empty();
    rows.push_back(
        {Figure(std::to_string(node.node)),
         {.text = node.address},
         {.text = good           ? "serving"
                  : node.answers ? node.not_serving
                                 : "unreachable",
          .kind = good ? "good" : "bad"},
         {.text = node.version},
         {.text = node.answers ? Time(node.Get("steno_process_start_time_seconds")) : ""},
         Figure(Number(node.Get("steno_sql_connections"))),
         Figure(Number(node.Get("steno_range_replicas"))),
         Figure(Number(node.Get("steno_ranges_led"))),
         Figure(Bytes(node.Get("steno_process_resident_bytes"))),
         Figure(Bytes(node.Get("steno_disk_free_bytes")))});
  }
  page.AddTable({"Node", "Address", "State", "Version", "Started", "Connections", "Replicas",
                 "Leaders", "Memory", "Disk free"},
                rows);
}

Task<void> Console::ShowStatements(Visit* visit) {
  Page& page = *visit->page;
  int64_t query = 0;
  if (absl::SimpleAtoi(FieldOf(visit->request.query, "plan"), &query)) {
    const Result text = co_await visit->queries->Run(
        fmt::format("SELECT query FROM pg_stat_statements WHERE queryid = {} LIMIT 1", query));
    const std::string sql = text.Get(0, 0);
    page.Code(sql);
    if (!HasPlan(sql)) co_return page.Paragraph("This statement has no query plan.");
    const Result plan = co_await visit->queries->Explain(sql);
    if (!plan.error.empty()) co_return page.Paragraph(plan.error, "bad");
    std::string lines;
    for (size_t i = 0; i < plan.rows.size(); ++i) lines += plan.Get(i, 0) + "\n";
    page.Heading("Plan");
    co_return page.Code(lines);
  }
  const std::vector<std::pair<std::string, std::string>> orders = {
      {"by total time", "/statements"},
      {"by mean time", "/statements?order=mean_exec_time"},
      {"by calls", "/statements?order=calls"},
      {"by retries", "/statements?order=restarts"}};
  std::string order = FieldOf(visit->request.query, "order");
  if (order != "mean_exec_time" && order != "calls" && order != "restarts") order.clear();
  page.Links(orders, order.empty() ? "/statements" : "/statements?order=" + order);
  const Result result = co_await visit->queries->Run(fmt::format(
      "SELECT query, calls, rows, restarts, round(total_exec_time::numeric, 1), "
      "round(mean_exec_time::numeric, 2), round(max_exec_time::numeric, 1), "
      "pg_get_userbyid(userid), queryid, datname FROM pg_stat_statements s LEFT JOIN pg_database d "
      "ON d.oid = s.dbid WHERE queryid IS NOT NULL ORDER BY {} DESC LIMIT 50",
      order.empty() ? "total_exec_time" : order));
  if (!result.error.empty()) co_return page.Paragraph(result.error, "bad");
  for (const std::string& notice : result.notices) page.Paragraph(notice, "bad");
  std::vector<Row> rows;
  for (size_t i = 0; i < result.rows.size(); ++i) {
    Row& row = rows.emplace_back();
    const std::string id = result.Get(i, 8);
    row.push_back({.text = result.Get(i, 0),
                   .kind = "code",
                   .link = id.empty() ? ""
                                      : "/statements?plan=" + EscapeUrl(id) +
                                            "&database=" + EscapeUrl(result.Get(i, 9))});
    for (size_t column = 1; column <= 6; ++column) row.push_back(Figure(result.Get(i, column)));
    row.push_back({.text = result.Get(i, 7)});
  }
  page.AddTable({"Statement", "Calls", "Rows", "Retries", "Total ms", "Mean ms", "Max ms", "Role"},
                rows);
}

Task<void> Console::ShowSessions(Visit* visit) {
  Page& page = *visit->page;
  if (visit->request.posts) {
    int32_t process = 0;
    const std::string action = FieldOf(visit->request.body, "action");
    const bool known = action == "cancel" || action == "terminate";
    if (known && absl::SimpleAtoi(FieldOf(visit->request.body, "subject"), &process)) {
      const Result done =
          co_await visit->queries->Run(fmt::format("SELECT pg_{}_backend({})", action, process));
      for (const std::string& notice : done.notices) page.Paragraph(notice, "bad");
      if (!done.error.empty()) page.Paragraph(done.error, "bad");
      if (done.Get(0, 0) == "t") {
        page.Paragraph(fmt::format("Session {} was asked to {}.", process,
                                   action == "cancel" ? "cancel its statement" : "disconnect"),
                       "good");
      }
    }
  }
  const Result result = co_await visit->queries->Run(
      "SELECT pid, usename, datname, application_name, client_addr, state, "
      "coalesce(wait_event_type || ': ' || wait_event, ''), "
      "array_to_string(pg_blocking_pids(pid), ', '), "
      "date_trunc('second', clock_timestamp() - coalesce(xact_start, state_change)), query "
      "FROM pg_stat_activity WHERE pid <> pg_backend_pid() "
      "ORDER BY cardinality(pg_blocking_pids(pid)) DESC, state = 'active' DESC, xact_start");
  if (!result.error.empty()) co_return page.Paragraph(result.error, "bad");
  for (const std::string& notice : result.notices) page.Paragraph(notice, "bad");
  if (result.rows.empty()) co_return page.Paragraph("There are no other sessions.");
  std::vector<Row> rows;
  for (size_t i = 0; i < result.rows.size(); ++i) {
    Row& row = rows.emplace_back();
    row.push_back(Figure(result.Get(i, 0)));
    const std::string blockers = result.Get(i, 7);
    row.push_back({.text = blockers.empty() ? result.Get(i, 6) : "session " + blockers,
                   .kind = blockers.empty() ? "" : "bad"});
    row.push_back({.text = result.Get(i, 9), .kind = "code"});
    for (const size_t column : {5, 8, 1, 2, 3, 4}) row.push_back({.text = result.Get(i, column)});
    row.push_back({.text = "",
                   .actions = {{"Cancel", "cancel"}, {"Disconnect", "terminate"}},
                   .subject = result.Get(i, 0)});
  }
  page.AddTable({"Session", "Waiting for", "Current or last statement", "State", "Duration", "Role",
                 "Database", "Application", "Address", ""},
                rows, "/sessions");
}

Task<void> Console::ShowData(Visit* visit) {
  Page& page = *visit->page;
  const Result databases =
      co_await visit->queries->Run("SELECT datname FROM pg_database ORDER BY datname");
  std::vector<std::pair<std::string, std::string>> links;
  for (size_t i = 0; i < databases.rows.size(); ++i) {
    const std::string name = databases.Get(i, 0);
    links.emplace_back(name, "/data?database=" + EscapeUrl(name));
  }
  std::string current = FieldOf(visit->request.query, "database");
  if (current.empty()) current = visit->login.database;
  page.Links(links, "/data?database=" + EscapeUrl(current));
  page.Heading("Tables");
  const Result tables = co_await visit->queries->Run(
      "SELECT n.nspname AS \"Schema\", c.relname AS \"Table\", pg_get_userbyid(c.relowner) AS "
      "\"Owner\", s.n_live_tup AS \"Rows\", pg_size_pretty(pg_table_size(c.oid::regclass)) AS "
      "\"Size\", pg_size_pretty(pg_indexes_size(c.oid::regclass)) AS \"Indexes\" FROM pg_class c "
      "JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_stat_user_tables s "
      "ON s.relid = c.oid WHERE c.relkind IN ('r', 'm') AND n.nspname NOT IN ('pg_catalog', "
      "'information_schema') ORDER BY pg_total_relation_size(c.oid::regclass) DESC, 1, 2 LIMIT "
      "200");
  AddResult(tables, {"", "", "", "number", "number", "number"}, &page);
  page.Heading("Ranges");
  page.Paragraph(
      "Data is divided into ranges by key. Each range is replicated on several nodes, and its "
      "leaseholder serves its reads and writes.");
  AddResult(co_await visit->queries->Run("SHOW RANGES"),
            {"number", "code", "code", "number", "number", ""}, &page);
  const std::vector<NodeReport> nodes = co_await AskNodes(visit);
  if (nodes.empty()) co_return;
  page.Heading("Disks");
  std::vector<Row> rows;
  rows.reserve(nodes.size());
  for (const NodeReport& node : nodes) {
    rows.push_back({Figure(std::to_string(node.node)),
                    {.text = node.address},
                    Figure(Bytes(node.Get("steno_engine_sst_bytes"))),
                    Figure(Bytes(node.Get("steno_disk_free_bytes"))),
                    Figure(Bytes(node.Get("steno_disk_size_bytes"))),
                    Figure(Number(node.Get("steno_gc_garbage_versions")))});
  }
  page.AddTable({"Node", "Address", "Data", "Free", "Capacity", "Dead row versions"}, rows);
}

Task<void> Console::ShowOperations(Visit* visit) {
  Page& page = *visit->page;
  const std::vector<NodeReport> nodes = co_await AskNodes(visit);
  if (!nodes.empty()) {
    double backup = 0;
    std::vector<Row> certificates;
    std::vector<Row> events;
    for (const NodeReport& node : nodes) {
      backup = std::max(backup, node.Get("steno_backup_last_success_timestamp_seconds"));
      const double expiry = node.Get("steno_certificate_expiry_timestamp_seconds");
      certificates.push_back({Figure(std::to_string(node.node)),
                              {.text = node.address},
                              {.text = expiry > 0     ? Time(expiry)
                                       : node.answers ? "none: --insecure"
                                                      : "",
                               .kind = expiry > 0 ? "" : "bad"}});
      for (const std::string& line : node.warnings) {
        events.push_back({Figure(std::to_string(node.node)), {.text = line, .kind = "code"}});
      }
    }
    page.Heading("Backups");
    page.Paragraph("Last successful backup: " + Time(backup));
    page.Code(
        "steno backup --to=DIRECTORY [--incremental]\nsteno restore --from=DIRECTORY "
        "[--at=TIME] [--table=TABLE --as=NAME]");
    page.Heading("Certificates");
    page.AddTable({"Node", "Address", "Expires"}, certificates);
    page.Heading("Recent warnings");
    if (events.empty()) page.Paragraph("No warnings since the nodes started.", "good");
    std::ranges::stable_sort(events, std::greater(),
                             [](const Row& row) { return row[1].text.substr(0, 24); });
    if (!events.empty()) page.AddTable({"Node", "Event"}, events);
  }
  page.Heading("Cluster settings");
  AddResult(co_await visit->queries->Run(
                "SELECT name AS \"Setting\", current_setting(name) AS \"Value\" FROM pg_settings "
                "WHERE (name LIKE 'steno.%' AND context <> 'user') OR name = "
                "'log_min_duration_statement' ORDER BY name"),
            {"code", ""}, &page);
  page.Code("ALTER SYSTEM SET steno.gc_ttl = '2min';");
}

}  // namespace steno::console
