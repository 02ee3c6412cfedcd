// The page about jobs, backups, certificates and settings.
#include <algorithm>
#include <functional>

#include "console/format.h"
#include "console/pages.h"
#include "console/visit.h"

namespace steno::console {
namespace {

std::string FormatMinute(double unix_seconds) {
  return FormatTime("%Y-%m-%d %H:%M UTC", unix_seconds);
}

void AddBackups(const ClusterReport& cluster, Page* page) {
  double last_s = 0;
  double restorable_s = 0;
  for (const NodeReport& node : cluster.nodes) {
    last_s = std::max(last_s, node.Get("steno_backup_last_success_timestamp_seconds"));
    restorable_s = std::max(restorable_s, node.Get("steno_backup_restorable_timestamp_seconds"));
  }
  page->Heading("Backups");
  const char* const none = cluster.health.HasLostCatalog() ? "unknown" : "never";
  page->Paragraph("Last successful backup: " + (last_s > 0 ? FormatMinute(last_s) : none));
  if (restorable_s > 0) {
    page->Paragraph("Newest restorable time: " + FormatTime("%Y-%m-%d %H:%M:%S UTC", restorable_s));
  }
  page->Code(
      "steno start --backup-to=LOCATION [--backup-keep=30d]\n"
      "steno backup --to=LOCATION [--incremental]\n"
      "steno restore --from=LOCATION [--at=TIME] [--table=TABLE --as=NAME]");
}

Task<void> AddScheduledBackups(Visit* visit) {
  const Result status = co_await visit->Query(
      R"(SELECT node AS "Node", location AS "Location",
           CASE WHEN encrypted THEN 'yes' ELSE 'no' END AS "Encrypted",
           coalesce(error, CASE WHEN overdue THEN 'behind' ELSE 'on time' END) AS "State"
         FROM pg_steno.backup_status ORDER BY node)");
  AddSection("Scheduled backups", status, {"", "code"}, "No reachable node has --backup-to.",
             &visit->page());
  const Result runs = co_await visit->Query(
      R"(SELECT started AS "Started", kind AS "Kind", state AS "State", node AS "Node",
           ended - started AS "Duration", pg_size_pretty(nullif(bytes, 0)) AS "Size",
           message AS "Message" FROM pg_steno.backup_runs ORDER BY started DESC)");
  Page& page = visit->page();
  page.Heading("Recent backup runs");
  if (!CheckResult(runs, &page)) co_return;
  if (runs.rows.empty()) co_return page.Paragraph("The cluster has run no backup by itself.");
  std::vector<Row> rows = RowsOf(runs, {"", "", "state", "", "number", "number"});
  for (Row& row : rows) {
    if (row[2].text == "failed") row[2].kind = "state bad";
  }
  page.AddTable(runs.columns, rows);
}

void AddCertificates(const std::vector<NodeReport>& nodes, Page* page) {
  std::vector<Row> rows;
  rows.reserve(nodes.size());
  for (const NodeReport& node : nodes) {
    const double expiry_s = node.Get("steno_certificate_expiry_timestamp_seconds");
    const Cell none = {node.answers ? "none: --insecure" : "unknown", "state warn"};
    rows.push_back(
        {NodeCell(node.node), {node.address}, expiry_s > 0 ? Cell{FormatMinute(expiry_s)} : none});
  }
  page->Heading("Certificates");
  page->AddTable({"Node", "Address", "Expires"}, rows);
}

void AddWarnings(const std::vector<NodeReport>& nodes, Page* page) {
  std::vector<Row> rows;
  for (const NodeReport& node : nodes) {
    for (const std::string& line : node.warnings)
      rows.push_back({NodeCell(node.node), {line, "code"}});
  }
  page->Heading("Recent warnings");
  if (rows.empty()) return page->Paragraph("The reachable nodes have logged no warnings.");
  // A line starts with its time.
  std::ranges::stable_sort(rows, std::greater(), [](const Row& row) { return row[1].text; });
  page->AddTable({"Node", "Event"}, rows);
}

}  // namespace

Task<void> ShowOperations(Visit* visit) {
  Page& page = visit->page();
  if (visit->is_root()) page.Tabs({{"Download a debug bundle", "/debug/bundle"}}, "");
  if (const ClusterReport* const cluster = co_await visit->Cluster()) {
    if (visit->has_sql()) {
      const Result jobs = co_await visit->Query(
          R"(SELECT kind AS "Job", subject AS "Subject", concat_ws(' ', done, 'of ' || total, unit,
               '(' || 100 * done / total || '%)') AS "Progress",
               date_trunc('second', started) AS "Started" FROM pg_steno.jobs ORDER BY started)");
      AddSection("Running jobs", jobs, {"", "code", "number"}, "No jobs are running.", &page);
    }
    AddBackups(*cluster, &page);
    if (visit->has_sql()) co_await AddScheduledBackups(visit);
    AddCertificates(cluster->nodes, &page);
    AddWarnings(cluster->nodes, &page);
  }
  if (!visit->has_sql()) co_return;
  // Settings that any role can override are left out, as this session may have its own value.
  const Result settings = co_await visit->Query(
      R"(SELECT name AS "Setting", current_setting(name) AS "Value" FROM pg_settings
         WHERE (category = 'Cluster Settings' AND context <> 'user') OR name = 'steno.defaults'
         ORDER BY name)");
  AddSection("Cluster settings", settings, {"code"}, "No setting is visible.", &page);
  page.Code("ALTER SYSTEM SET steno.gc_ttl = '2min';");
}

}  // namespace steno::console
