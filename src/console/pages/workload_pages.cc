// The pages about what clients do.
#include <fmt/format.h>

#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "console/format.h"
#include "console/pages.h"
#include "console/pictures.h"
#include "console/visit.h"
#include "sql/activity/process_id.h"

namespace steno::console {
namespace {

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

enum SessionColumn : uint8_t {
  kSessionPid,
  kSessionRole,
  kSessionDatabase,
  kSessionApplication,
  kSessionAddress,
  kSessionState,
  kSessionWait,
  kSessionBlockers,
  kSessionSeconds,
  kSessionQuery,
  kSessionKey,
};

// Returns the number of sessions that wait for each one, by its process id.
std::map<std::string, size_t> CountWaiters(const Result& sessions) {
  std::map<std::string, size_t> waiters;
  for (size_t i = 0; i < sessions.rows.size(); ++i) {
    const std::vector<std::string> blockers =
        absl::StrSplit(sessions.Get(i, kSessionBlockers), ", ", absl::SkipEmpty());
    for (const std::string& blocker : blockers) ++waiters[blocker];
  }
  return waiters;
}

Row SessionRow(const Result& sessions, size_t row, size_t waiters) {
  const auto get = [&](SessionColumn column) { return sessions.Get(row, column); };
  const std::string state = get(kSessionState);
  Cell buttons{.text = "", .kind = "short", .subject = get(kSessionPid)};
  // An idle session has no statement to cancel, and keeps its locks.
  if (!state.starts_with("idle")) buttons.actions.emplace_back("Cancel", "cancel");
  buttons.actions.emplace_back("Disconnect", "terminate");
  return {{get(kSessionPid)},
          std::move(buttons),
          waiters == 0 ? Cell{""} : Cell{FormatCount(waiters, "session"), "bad short"},
          NodeCell(static_cast<uint32_t>(monitor::NumberIn(get(kSessionPid))) >> sql::kSessionBits),
          {state, state == "active"              ? "state good"
                  : state.starts_with("idle in") ? "state warn"
                                                 : "state"},
          DurationCell(get(kSessionSeconds)),
          {get(kSessionQuery), "code"},
          get(kSessionBlockers).empty()
              ? Cell{get(kSessionWait)}
              : Cell{"session " + get(kSessionBlockers) + get(kSessionKey), "bad prose"},
          {get(kSessionRole)},
          {fmt::format("{}\n{} {}", get(kSessionDatabase), get(kSessionApplication),
                       get(kSessionAddress)),
           "lines"}};
}

}  // namespace

Task<Notice> SignalSession(Visit* visit) {
  int32_t process = 0;
  const std::string action = FieldOf(visit->request().body, "action");
  const bool known = action == "cancel" || action == "terminate";
  if (!known || !absl::SimpleAtoi(FieldOf(visit->request().body, "subject"), &process))
    co_return Notice{"The form names no session or no known action.", true};
  if (!visit->has_sql()) co_return Notice{"No session was signalled.", true};
  const Result done =
      co_await visit->Query(fmt::format("SELECT pg_{}_backend({})", action, process));
  if (!done.error.empty()) co_return Notice{done.error, true};
  if (done.Get(0, 0) != "t")
    co_return Notice{fmt::format("Session {} was not found.", process), true};
  co_return Notice{fmt::format("Session {} was asked to {}.", process,
                               action == "cancel" ? "cancel its statement" : "disconnect")};
}

Task<void> ShowSessions(Visit* visit) {
  constexpr size_t kSessionsShown = 500;
  Page& page = visit->page();
  if (!visit->has_sql()) co_return;
  co_await visit->NoteUnreachableNodes("sessions");
  const Result result = co_await visit->Query(
      "SELECT a.pid, usename, datname, application_name, client_addr, state, "
      "CASE WHEN wait_event = 'SyncRep' THEN 'replication' WHEN wait_event_type <> 'Client' "
      "THEN wait_event_type || ': ' || wait_event END, "
      "array_to_string(pg_blocking_pids(a.pid), ', '), "
      "extract(epoch FROM clock_timestamp() - coalesce(xact_start, state_change)), query, "
      "' on ' || w.key FROM pg_stat_activity a LEFT JOIN "
      "(SELECT pid, min(key) AS key FROM pg_steno.lock_waits GROUP BY 1) w ON w.pid = a.pid "
      "WHERE a.pid <> pg_backend_pid() ORDER BY state = 'active' DESC, xact_start",
      /*rows_max=*/SIZE_MAX);
  if (!CheckResult(result, &page)) co_return;
  if (result.rows.empty()) co_return page.Paragraph("There are no other sessions.");
  std::map<std::string, size_t> waiters = CountWaiters(result);
  // First those that block and do not wait themselves: ending one of them frees the others.
  std::multimap<std::tuple<bool, size_t, bool>, size_t, std::greater<>> ranked;
  for (size_t i = 0; i < result.rows.size(); ++i) {
    const size_t count = waiters[result.Get(i, kSessionPid)];
    const bool waits = !result.Get(i, kSessionBlockers).empty();
    ranked.emplace(std::tuple(count > 0 && !waits, count, waits), i);
  }
  std::vector<Row> rows;
  for (auto it = ranked.begin(); it != ranked.end() && rows.size() < kSessionsShown; ++it)
    rows.push_back(SessionRow(result, it->second, std::get<1>(it->first)));
  if (rows.size() < ranked.size()) NoteCut(rows.size(), &page);
  page.AddTable({"Session", "", "Blocks", "Node", "State", "Duration", "Current or last statement",
                 "Waiting for", "Role", "Database and client"},
                rows, "/sessions");
}

Task<void> ShowKeys(Visit* visit) {
  constexpr size_t kCellsMax = 20'000;
  constexpr int64_t kWindowS = 600;
  Page& page = visit->page();
  if (!visit->has_sql() || co_await visit->Cluster() == nullptr) co_return;
  visit->AutoRefresh();
  co_await visit->NoteUnreachableNodes("requests and conflicts");
  const Result load = co_await visit->Query(
      "SELECT concat(database, key, CASE WHEN NOT hot THEN ' r' || range_id END), hot, "
      "extract(epoch FROM time), sum(requests) FROM pg_steno.key_load "
      "WHERE time > now() - interval '10 min' AND table_name IS NOT NULL GROUP BY 1, 2, 3 ORDER BY "
      "1",
      kCellsMax);
  if (!CheckResult(load, &page)) co_return;
  page.Heading("Requests by index and range");
  page.Paragraph(load.rows.empty()
                     ? "No table has been used in the last ten minutes."
                     : "Hot keys have rows of their own, in red. The figures are sampled.");
  if (!load.rows.empty())
    page.Add(DrawHeatMap(BusiestRows(load), {visit->NowS() - kWindowS, visit->NowS()}));
  AddSection("Hot keys in the last minute",
             co_await visit->Query(
                 "SELECT key AS \"Key\", database AS \"Database\", round(sum(requests) / 60, 1) AS "
                 "\"Requests/s\", "
                 "round(sum(writes) / 60, 1) AS \"Writes/s\" FROM pg_steno.key_load WHERE hot AND "
                 "table_name IS NOT NULL "
                 "AND time > now() - interval '1 min' GROUP BY 1, 2 HAVING sum(requests) >= 60 "
                 "ORDER BY 3 DESC",
                 /*rows_max=*/10),
             {"code", "", "number", "number"}, "No key is hot.", &page);
  AddSection(
      "Waiting for a lock now",
      co_await visit->Query(
          R"(SELECT coalesce(w.key, a.wait_event) AS "Key", coalesce(w.pid, a.pid) AS "Session",
               a.query AS "Waiting statement", coalesce(w.blocked_by, a.blocker) AS "Held by",
               b.state AS "Its state", b.query AS "Its statement"
             FROM pg_steno.lock_waits w FULL JOIN
               (SELECT pid, query, wait_event, (pg_blocking_pids(pid))[1] AS blocker
                FROM pg_stat_activity) a ON a.pid = w.pid
               LEFT JOIN pg_stat_activity b ON b.pid = coalesce(w.blocked_by, a.blocker)
             WHERE coalesce(w.blocked_by, a.blocker) IS NOT NULL ORDER BY 1, 2)",
          /*rows_max=*/50),
      {"code", "number", "code", "number", "", "code"}, "No session is waiting.", &page);
  AddSection(
      "Recent conflicts",
      co_await visit->Query(
          "SELECT key AS \"Key\", query AS \"Statement that lost\", sum(conflicts) AS \"Times\", "
          "max(reason) AS \"Reason\", max(other_session) AS \"Against\", max(time)::time AS "
          "\"Last\" "
          "FROM pg_steno.conflicts GROUP BY database, key, query ORDER BY 3 DESC, max(time) DESC",
          /*rows_max=*/30),
      {"code", "code", "number"}, "There were no conflicts.", &page);
}

}  // namespace steno::console
