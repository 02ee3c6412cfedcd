// The pages that consist of tables.
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "console/format.h"
#include "console/visit.h"

namespace steno::console {
namespace {

std::string Time(double seconds) {
  return seconds <= 0 ? "never" : FormatTime("%Y-%m-%d %H:%MZ", seconds);
}

std::string Number(double value) {
  return fmt::format("{:.0f}", value);
}

void AddJobs(const Result& jobs, Page* page) {
  page->Heading("Running jobs");
  if (jobs.error.empty() && jobs.rows.empty()) return page->Paragraph("No jobs are running.");
  AddResult(jobs, {"", "code", "number", ""}, page);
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

Task<bool> Console::MayMonitor(Visit* visit) {
  bool allowed = visit->login.user == "root";
  if (!allowed && visit->queries != nullptr) {
    const Result result =
        co_await visit->queries->Run("SELECT pg_has_role('pg_read_all_stats', 'USAGE')");
    allowed = result.Get(0, 0) == "t";
  }
  if (!allowed) visit->page->Paragraph("Node status is visible only to members of pg_monitor.");
  co_return allowed;
}

// Nothing for who may not see it.
Task<std::vector<NodeReport>> Console::AskNodes(Visit* visit) {
  if (co_await MayMonitor(visit)) co_return co_await options_.ask_nodes();
  co_return std::vector<NodeReport>();
}

Task<void> Console::ShowPlan(Visit* visit, int64_t query) {
  Page& page = *visit->page;
  std::string where = fmt::format("WHERE queryid = {}", query);
  if (uint32_t database = 0; absl::SimpleAtoi(FieldOf(visit->request.query, "dbid"), &database)) {
    where += fmt::format(" AND dbid = {}", database);
  }
  const Result text =
      co_await visit->queries->Run("SELECT query FROM pg_stat_statements " + where + " LIMIT 1");
  page.Code(text.Get(0, 0));
  const Result run = co_await visit->queries->Run(
      "SELECT plan, time, node, round(duration_ms::numeric, 2), round_trips, "
      "round(waited_ms::numeric, 2), "
      "round(locking_ms::numeric, 2) FROM steno.plans " +
      where + " ORDER BY time DESC LIMIT 1");
  if (!run.error.empty()) co_return page.Paragraph(run.error, "bad");
  if (run.rows.empty()) {
    co_return page.Paragraph(
        "There is no sample of this statement: it has no plan, or has not run lately.");
  }
  page.Heading("The plan that ran");
  page.Code(run.Get(0, 0));
  Row row = {{.text = run.Get(0, 1)}};
  for (size_t column = 2; column < run.columns.size(); ++column)
    row.push_back(Figure(run.Get(0, column)));
  page.AddTable({"Sampled", "Node", "Duration ms", "Round trips", "Waiting for ranges ms",
                 "Of that for locks ms"},
                {row});
  page.Paragraph("A write is buffered until the commit, whose round trips are not counted here.");
}

Task<void> Console::ShowStatements(Visit* visit) {
  Page& page = *visit->page;
  if (int64_t query = 0; absl::SimpleAtoi(FieldOf(visit->request.query, "plan"), &query)) {
    co_return co_await ShowPlan(visit, query);
  }
  std::string order = FieldOf(visit->request.query, "order");
  if (order != "mean_exec_time" && order != "calls" && order != "restarts")
    order = "total_exec_time";
  const std::string filter = FieldOf(visit->request.query, "filter");
  const std::string address = "/statements?filter=" + EscapeUrl(filter) + "&order=";
  page.Links({{"by total time", address + "total_exec_time"},
              {"by mean time", address + "mean_exec_time"},
              {"by calls", address + "calls"},
              {"by retries", address + "restarts"}},
             address + order);
  page.FilterForm("/statements", filter, order);
  const Result result = co_await visit->queries->Run(fmt::format(
      "SELECT query, calls, rows, restarts, round(total_exec_time::numeric, 1), "
      "round(mean_exec_time::numeric, 2), round(max_exec_time::numeric, 1), "
      "pg_get_userbyid(userid), datname, queryid, dbid FROM pg_stat_statements s LEFT JOIN "
      "pg_database d "
      "ON d.oid = s.dbid WHERE queryid IS NOT NULL AND strpos(lower(query), lower(E'{}')) > 0 "
      "ORDER BY {} DESC LIMIT 50",
      absl::StrReplaceAll(filter, {{"\\", "\\\\"}, {"'", "''"}}), order));
  if (!result.error.empty()) co_return page.Paragraph(result.error, "bad");
  for (const std::string& notice : result.notices) page.Paragraph(notice, "bad");
  std::vector<Row> rows;
  for (size_t i = 0; i < result.rows.size(); ++i) {
    Row& row = rows.emplace_back();
    row.push_back(
        {.text = result.Get(i, 0),
         .kind = "code",
         .link = "/statements?plan=" + EscapeUrl(result.Get(i, 9)) + "&dbid=" + result.Get(i, 10)});
    for (size_t column = 1; column <= 6; ++column) row.push_back(Figure(result.Get(i, column)));
    for (const size_t column : {7, 8}) row.push_back({.text = result.Get(i, column)});
  }
  page.AddTable({"Statement", "Calls", "Rows", "Retries", "Total ms", "Mean ms", "Max ms", "Role",
                 "Database"},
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
      "date_trunc('second', clock_timestamp() - coalesce(xact_start, state_change)), query, "
      "(SELECT ' on ' || min(w.key) FROM steno.lock_waits w WHERE w.pid = a.pid) "
      "FROM pg_stat_activity a WHERE pid <> pg_backend_pid() "
      "ORDER BY cardinality(pg_blocking_pids(pid)) DESC, state = 'active' DESC, xact_start");
  if (!result.error.empty()) co_return page.Paragraph(result.error, "bad");
  for (const std::string& notice : result.notices) page.Paragraph(notice, "bad");
  if (result.rows.empty()) co_return page.Paragraph("There are no other sessions.");
  std::vector<Row> rows;
  for (size_t i = 0; i < result.rows.size(); ++i) {
    Row& row = rows.emplace_back();
    row.push_back(Figure(result.Get(i, 0)));
    const std::string blockers = result.Get(i, 7);
    row.push_back(
        {.text = blockers.empty() ? result.Get(i, 6) : "session " + blockers + result.Get(i, 10),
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
    if (!node.answers) continue;
    rows.push_back({Figure(std::to_string(node.node)),
                    {.text = node.address},
                    Figure(FormatBytes(node.Get("steno_engine_sst_bytes"))),
                    Figure(FormatBytes(node.Get("steno_disk_free_bytes"))),
                    Figure(FormatBytes(node.Get("steno_disk_size_bytes"))),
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
    AddJobs(co_await visit->queries->Run("SELECT kind AS \"Job\", subject AS \"Subject\", "
                                         "concat_ws(' ', done, 'of ' || total, unit, "
                                         "'(' || 100 * done / total || '%)') AS \"Progress\", "
                                         "date_trunc('second', started) AS \"Started\" "
                                         "FROM steno.jobs ORDER BY started"),
            &page);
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
  if (visit->login.user == "root") page.Links({{"Download a debug bundle", "/debug/bundle"}}, "");
  page.Heading("Cluster settings");
  AddResult(co_await visit->queries->Run(
                "SELECT name AS \"Setting\", current_setting(name) AS \"Value\" FROM pg_settings "
                "WHERE (name LIKE 'steno.%' AND context <> 'user') OR name = "
                "'log_min_duration_statement' ORDER BY name"),
            {"code", ""}, &page);
  page.Code("ALTER SYSTEM SET steno.gc_ttl = '2min';");
}

}  // namespace steno::console
