// The pages about tables, and about the streams that leave and enter them.
#include <fmt/format.h>

#include <map>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "console/format.h"
#include "console/pages.h"
#include "console/visit.h"

namespace steno::console {
namespace {

Result WithBytes(Result result, const std::vector<size_t>& columns) {
  for (auto& row : result.rows) {
    for (const size_t column : columns) {
      if (row[column].has_value()) row[column] = FormatBytes(monitor::NumberIn(*row[column]));
    }
  }
  return result;
}

constexpr size_t kTablesPerPage = 200;

// Returns a subquery with the figures of the tables `c` that meet the condition, each with its
// partitions. An estimate of 0 rows only means that a table has not been analyzed yet.
std::string TablesWithFigures(std::string_view condition) {
  return fmt::format(
      R"((WITH RECURSIVE tree (top, part) AS (
             SELECT c.oid, c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
             WHERE relkind IN ('r', 'm', 'p') AND {}
             UNION ALL SELECT top, inhrelid FROM tree JOIN pg_inherits ON inhparent = part)
           SELECT top, nullif(sum(n_live_tup) FILTER (WHERE relkind <> 'p'), 0) AS live,
             sum(pg_table_size(part::regclass)) AS size,
             sum(pg_indexes_size(part::regclass)) AS indexes,
             sum(n_tup_ins) AS inserted, sum(n_tup_upd) AS updated, sum(n_tup_del) AS deleted
           FROM tree JOIN pg_class p ON p.oid = part
             LEFT JOIN pg_stat_user_tables s ON s.relid = part GROUP BY top) f
         JOIN pg_class c ON c.oid = top JOIN pg_namespace n ON n.oid = relnamespace)",
      condition);
}

Task<void> AddTableList(std::string heading, std::string condition, Visit* visit) {
  Page& page = visit->page();
  uint32_t skipped = 0;
  if (!absl::SimpleAtoi(visit->Field("skip"), &skipped)) skipped = 0;
  const Result tables = co_await visit->Query(
      fmt::format(
          "SELECT c.relname, nspname, pg_get_userbyid(relowner), coalesce(live::text, '–'), "
          "size, indexes, c.oid FROM {} ORDER BY size + indexes DESC, 2, 1 OFFSET {}",
          TablesWithFigures(condition), skipped),
      kTablesPerPage);
  page.Heading(heading);
  if (!CheckResult(tables, &page)) co_return;
  if (tables.rows.empty()) co_return page.Paragraph("There are none.");
  const std::string address = "/data?database=" + EscapeUrl(visit->Database());
  std::vector<Row> rows =
      RowsOf(WithBytes(tables, {4, 5}), {"prose", "", "", "number", "number", "number"});
  for (Row& row : rows) {
    row[0].link = fmt::format("{}&table={}", address, row.back().text);
    row.pop_back();
  }
  page.AddTable({"Table", "Schema", "Owner", "Rows", "Size", "Indexes"}, rows);
  if (!tables.is_cut) co_return;
  page.Tabs({{"Next tables", fmt::format("{}&table={}&skip={}", address,
                                         EscapeUrl(visit->Field("table")), skipped + rows.size())}},
            "");
}

// Adds each range's state to the result of SHOW RANGES, if the role may monitor.
Task<void> AddRanges(Visit* visit, std::string statement) {
  Page& page = visit->page();
  const Result ranges = co_await visit->Query(std::move(statement));
  page.Heading("Ranges");
  if (!CheckResult(ranges, &page)) co_return;
  page.Paragraph("Data is divided into ranges by key. A range's leaseholder serves it.");
  const ClusterReport* cluster = nullptr;
  if (co_await visit->MayMonitor()) cluster = co_await visit->Cluster();
  std::map<std::string, health::RangeState> states;
  std::vector<std::string> columns = {"Range", "From", "To", "Size", "Leaseholder", "On nodes"};
  if (cluster != nullptr) {
    columns.emplace_back("State");
    for (const health::RangeHealth& range : cluster->health.ranges)
      states[std::to_string(range.descriptor.id.value())] = range.state;
  }
  std::vector<Row> rows = RowsOf(WithBytes(ranges, {3}), {"", "code", "code", "number"});
  for (Row& row : rows) {
    if (uint32_t node = 0; absl::SimpleAtoi(row[4].text, &node)) row[4] = NodeCell(node);
    row[5].text = absl::StrReplaceAll(row[5].text, {{"{", ""}, {"}", ""}, {",", ", "}});
    const auto state = states.try_emplace(row[0].text, health::RangeState::kUnknown).first;
    if (cluster != nullptr) row.push_back(RangeStateCell(state->second));
  }
  page.AddTable(columns, rows);
}

Task<void> AddTableDefinition(Visit* visit, uint32_t table) {
  const Result columns = co_await visit->Query(fmt::format(
      R"(SELECT attname AS "Column", format_type(atttypid, atttypmod) AS "Type",
           CASE WHEN attnotnull THEN 'not null' END AS "Nullable",
           CASE WHEN attgenerated <> '' THEN 'generated as ' ELSE '' END
             || pg_get_expr(adbin, adrelid) AS "Default"
         FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
         WHERE attrelid = {} AND attnum > 0 AND NOT attisdropped ORDER BY attnum)",
      table));
  AddSection("Columns", columns, {"", "code", "", "code"}, "It has no columns.", &visit->page());
  const Result indexes = co_await visit->Query(fmt::format(
      R"(SELECT relname AS "Index", pg_get_indexdef(indexrelid) AS "Definition",
           pg_relation_size(indexrelid::regclass) AS "Size"
         FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = {}
         ORDER BY NOT indisprimary, relname)",
      table));
  AddSection("Indexes", WithBytes(indexes, {2}), {"", "code", "number"}, "It has no indexes.",
             &visit->page());
  const Result hints = co_await visit->Query(
      fmt::format("SELECT DISTINCT statement FROM pg_steno.index_hints WHERE relid = {} "
                  "AND statement <> '' AND time > now() - interval '10 min' ORDER BY 1",
                  table));
  if (!CheckResult(hints, &visit->page()) || hints.rows.empty()) co_return;
  visit->page().Heading("Suggested indexes");
  visit->page().Paragraph("Recent statements read the whole table and discarded most rows.");
  for (size_t i = 0; i < hints.rows.size(); ++i) visit->page().Code(hints.Get(i, 0));
}

Task<void> ShowTable(Visit* visit, uint32_t table) {
  Page& page = visit->page();
  const Result facts = co_await visit->Query(fmt::format(
      R"(SELECT format('%I.%I', nspname, c.relname), c.relname, relkind, live, size, indexes,
           inserted + updated + deleted,
           inserted || ' inserted, ' || updated || ' updated, ' || deleted || ' deleted'
         FROM {})",
      TablesWithFigures(fmt::format("c.oid = {}", table))));
  if (!CheckResult(facts, &page)) co_return;
  if (facts.rows.empty()) co_return page.Paragraph("The table does not exist.", "bad");
  page.set_title("Table " + facts.Get(0, 1));
  const auto number = [&facts](size_t column, std::string (*format)(double)) {
    return facts.Get(0, column).empty() ? "–" : format(monitor::NumberIn(facts.Get(0, column)));
  };
  page.Tiles({{"Rows", number(3, FormatQuantity), "", "estimated"},
              {"Size", number(4, FormatBytes), "", "of one replica"},
              {"Indexes", number(5, FormatBytes), "", "of one replica"},
              {"Rows written", number(6, FormatQuantity), "", facts.Get(0, 7)}});
  if (facts.Get(0, 2) == "p") {
    co_await AddTableList(
        "Partitions",
        fmt::format("c.oid IN (SELECT inhrelid FROM pg_inherits WHERE inhparent = {})", table),
        visit);
  }
  co_await AddTableDefinition(visit, table);
  co_await AddRanges(visit, "SHOW RANGES FROM TABLE " + facts.Get(0, 0));
}

Cell StreamStateCell(const std::string& state) {
  if (state == "lost" || state == "failing") return {state, "state bad"};
  if (state == "stalled" || state == "unknown") return {state, "state warn"};
  return {state, state == "streaming" ? "state good" : "state"};
}

Task<void> AddSubscriptionsOf(Visit* visit, std::string database) {
  Page& page = visit->page();
  page.Heading("Database " + database);
  const Result result = co_await visit->QueryIn(std::move(database),
                                                R"(SELECT name AS "Subscription", state AS "State",
           array_to_string(subpublications, ', ') AS "Publications",
           copied_tables || ' of ' || tables AS "Tables copied", copied_rows AS "Rows copied",
           extract(epoch FROM clock_timestamp() - last_msg_receipt_time) AS "Last message ago",
           missing_rows AS "Rows not found", error AS "Error"
         FROM steno.subscription_status() JOIN pg_subscription s ON s.subname = name
           AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())
           LEFT JOIN pg_stat_subscription ON subid = s.oid
         ORDER BY state <> 'failing', name)");
  if (!CheckResult(result, &page)) co_return;
  std::vector<Row> rows =
      RowsOf(result, {"", "", "", "number", "number", "number", "number", "bad prose"});
  for (Row& row : rows) {
    row[1] = StreamStateCell(row[1].text);
    row[5] = DurationCell(row[5].text);
  }
  page.AddTable(result.columns, rows);
}

Task<Result> DatabasesWithSubscriptions(Visit* visit) {
  return visit->Query(
      "SELECT DISTINCT datname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid "
      "ORDER BY 1");
}

}  // namespace

Task<void> ShowData(Visit* visit) {
  if (!visit->has_sql()) co_return;
  if (uint32_t table = 0; absl::SimpleAtoi(visit->Field("table"), &table))
    co_return co_await ShowTable(visit, table);
  const Result databases = co_await visit->Query(
      "SELECT datname FROM pg_database WHERE NOT datistemplate ORDER BY datname");
  if (!CheckResult(databases, &visit->page())) co_return;
  std::vector<std::pair<std::string, std::string>> links;
  links.reserve(databases.rows.size());
  for (size_t i = 0; i < databases.rows.size(); ++i)
    links.emplace_back(databases.Get(i, 0), "/data?database=" + EscapeUrl(databases.Get(i, 0)));
  visit->page().Tabs(links, "/data?database=" + EscapeUrl(visit->Database()));
  co_await AddTableList(
      "Largest tables",
      "NOT relispartition AND nspname NOT IN ('pg_catalog', 'information_schema')", visit);
  if (co_await visit->MayMonitor()) co_await AddRanges(visit, "SHOW RANGES");
}

Task<void> ShowSlots(Visit* visit) {
  Page& page = visit->page();
  if (!visit->has_sql()) co_return;
  visit->AutoRefresh();
  const Result slots = co_await visit->Query(
      R"(SELECT slot_name AS "Slot", s.state AS "State", database AS "Database", plugin AS "Plugin",
           extract(epoch FROM lag) AS "Behind by", extract(epoch FROM lost_in) AS "Lost in",
           concat_ws(' ', 'session ' || s.pid, nullif(application_name, ''), client_addr)
             AS "Consumer"
         FROM pg_steno.slots s LEFT JOIN pg_stat_activity a ON a.pid = s.pid
         ORDER BY lag DESC, 1)");
  page.Heading("Replication slots");
  if (!CheckResult(slots, &page)) co_return;
  if (slots.rows.empty()) {
    page.Paragraph("There are no slots. A slot streams a database's changes to a consumer:");
    co_return page.Code("SELECT pg_create_logical_replication_slot('feed', 'pgoutput');");
  }
  page.Paragraph(
      "A slot retains the changes that its consumer has not confirmed, and is lost when it is "
      "further behind than steno.slot_retention.");
  std::vector<Row> rows = RowsOf(slots, {"", "", "", "", "number", "number"});
  for (Row& row : rows) {
    row[1] = StreamStateCell(row[1].text);
    for (const size_t column : {4, 5}) row[column] = DurationCell(row[column].text);
  }
  page.AddTable(slots.columns, rows);
  const auto has = [&rows](std::string_view state) {
    return std::ranges::any_of(rows, [state](const Row& row) { return row[1].text == state; });
  };
  if (has("stalled")) {
    page.Paragraph("The consumer of a stalled slot confirms nothing. Check it, and restart it.",
                   "warn");
  }
  if (has("lost")) {
    page.Paragraph(
        "The changes of a lost slot are gone. Drop it with pg_drop_replication_slot(), "
        "and give its consumer a new slot and a new copy of the tables.",
        "bad");
  }
}

Task<std::vector<Problem>> FindFailingSubscriptions(Visit* visit) {
  std::vector<Problem> problems;
  const Result databases = co_await DatabasesWithSubscriptions(visit);
  for (size_t i = 0; i < databases.rows.size(); ++i) {
    const std::string database = databases.Get(i, 0);
    const Result failing =
        co_await visit->QueryIn(database,
                                "SELECT name, error, state FROM steno.subscription_status() "
                                "WHERE state = 'failing' OR state = 'disabled' AND error <> ''");
    for (size_t row = 0; row < failing.rows.size(); ++row) {
      problems.push_back({"subscription_failing", Severity::kWarning,
                          fmt::format("Subscription {} in database {} is {}", failing.Get(row, 0),
                                      database, failing.Get(row, 2)),
                          "Its error: " + failing.Get(row, 1), kSubscriptionsPage});
    }
  }
  co_return problems;
}

Task<void> ShowSubscriptions(Visit* visit) {
  Page& page = visit->page();
  if (!visit->has_sql()) co_return;
  visit->AutoRefresh();
  const Result databases = co_await DatabasesWithSubscriptions(visit);
  if (!CheckResult(databases, &page)) co_return;
  for (size_t i = 0; i < databases.rows.size(); ++i)
    co_await AddSubscriptionsOf(visit, databases.Get(i, 0));
  if (!databases.rows.empty()) co_return;
  page.Heading("Subscriptions");
  page.Paragraph("There are no subscriptions. One applies the changes of another server here:");
  page.Code("CREATE SUBSCRIPTION shop CONNECTION 'host=pg dbname=shop' PUBLICATION shop;");
}

}  // namespace steno::console
