// The page Statements, and the page of one statement. Both show the statement history.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "console/charts.h"
#include "console/format.h"
#include "console/pages.h"
#include "console/statement_summary.h"
#include "console/visit.h"
#include "monitor/statements/rings.h"

namespace steno::console {
namespace {

using monitor::StatementEntry;
using monitor::StatementKey;
using monitor::Tally;
using Links = std::vector<std::pair<std::string, std::string>>;

struct StatementOrder {
  const char* label;
  const char* field;
  double (*measure)(const Tally&);
};
constexpr StatementOrder kStatementOrders[] = {
    {"Total time", "total_exec_time",
     [](const Tally& t) { return static_cast<double>(t.total_us); }},
    {"Mean time", "mean_exec_time", [](const Tally& t) { return t.MeanMs(); }},
    {"p99", "p99_ms", [](const Tally& t) { return t.QuantileMs(0.99); }},
    {"Calls", "calls", [](const Tally& t) { return static_cast<double>(t.calls); }},
    {"Errors", "errors", [](const Tally& t) { return static_cast<double>(t.ErrorCount()); }},
    {"Retries", "restarts", [](const Tally& t) { return static_cast<double>(t.restarts); }},
};
constexpr std::pair<const char*, int64_t> kStatementWindows[] = {
    {"10 minutes", 600}, {"Hour", 3600}, {"6 hours", 21'600}, {"Day", 86'400}, {"Week", 604'800}};

// What the address asks for.
struct StatementChoice {
  int64_t window_s = 3600;
  bool transactions = false;
  const StatementOrder* order = kStatementOrders;
  std::string filter;
  std::optional<int64_t> query_id;  // for the page of one statement
  std::optional<uint32_t> database;
  std::optional<uint32_t> role;

  explicit StatementChoice(const Visit& visit)
      : transactions(visit.Field("of") == "transactions"), filter(visit.Field("filter")) {
    for (const auto& [label, seconds] : kStatementWindows) {
      if (visit.Field("window") == std::to_string(seconds)) window_s = seconds;
    }
    for (const StatementOrder& one : kStatementOrders) {
      if (visit.Field("order") == one.field) order = &one;
    }
    if (int64_t id = 0; absl::SimpleAtoi(visit.Field("plan"), &id)) query_id = id;
    if (uint32_t id = 0; absl::SimpleAtoi(visit.Field("dbid"), &id)) database = id;
    if (uint32_t id = 0; absl::SimpleAtoi(visit.Field("userid"), &id)) role = id;
  }

  // Without the filter.
  Links Fields() const {
    Links fields;
    if (query_id.has_value()) fields.emplace_back("plan", std::to_string(*query_id));
    if (database.has_value()) fields.emplace_back("dbid", std::to_string(*database));
    if (role.has_value()) fields.emplace_back("userid", std::to_string(*role));
    fields.emplace_back("window", std::to_string(window_s));
    fields.emplace_back("of", transactions ? "transactions" : "statements");
    fields.emplace_back("order", order->field);
    return fields;
  }

  std::string Address() const {
    std::string address = "/statements?";
    for (const auto& [name, value] : Fields()) address += fmt::format("{}={}&", name, value);
    return address + "filter=" + EscapeUrl(filter);
  }

  bool Matches(const StatementKey& key, const StatementEntry& entry) const {
    return key.is_transaction == transactions && query_id.value_or(key.query_id) == key.query_id &&
           database.value_or(key.database) == key.database && role.value_or(key.user) == key.user &&
           absl::AsciiStrToLower(entry.text).find(absl::AsciiStrToLower(filter)) !=
               std::string::npos;
  }
};

void AddStatementTabs(const StatementChoice& chosen, Page* page) {
  Links windows;
  StatementChoice other = chosen;
  for (const auto& [label, seconds] : kStatementWindows) {
    other.window_s = seconds;
    windows.emplace_back(label, other.Address());
  }
  page->Tabs(windows, chosen.Address());
  Links kinds;
  other = chosen;
  for (const bool transactions : {false, true}) {
    other.transactions = transactions;
    kinds.emplace_back(transactions ? "Transactions" : "Single statements", other.Address());
  }
  page->Tabs(kinds, chosen.Address());
  if (chosen.query_id.has_value()) return;
  Links orders;
  other = chosen;
  for (const StatementOrder& order : kStatementOrders) {
    other.order = &order;
    orders.emplace_back(order.label, other.Address());
  }
  page->Tabs(orders, chosen.Address());
  page->FilterForm("/statements", chosen.filter, chosen.Fields());
}

using NamesById = std::map<uint32_t, std::string>;

// `sql` returns an id and a name. Without a quorum there are none.
Task<NamesById> ReadNames(Visit* visit, std::string sql) {
  constexpr size_t kNamesMax = 100'000;
  NamesById names;
  if (!visit->has_sql()) co_return names;
  const Result result = co_await visit->Query(std::move(sql), kNamesMax);
  CheckResult(result, &visit->page());
  for (size_t i = 0; i < result.rows.size(); ++i) {
    if (uint32_t id = 0; absl::SimpleAtoi(result.Get(i, 0), &id)) names[id] = result.Get(i, 1);
  }
  co_return names;
}

std::string NameOrId(const NamesById& names, uint32_t id) {
  const auto found = names.find(id);
  return found != names.end() ? found->second : fmt::format("OID {}", id);
}

// Returns the history that the role may see, with the privileges of pg_stat_statements, and adds
// its totals and trend to the page. Returns nullopt if it cannot be read.
Task<std::optional<StatementSummary>> ShowTrend(Visit* visit, const StatementChoice* chosen) {
  Page& page = visit->page();
  const bool sees_all = co_await visit->MayMonitor();
  NamesById own_roles;
  if (!sees_all) {
    own_roles = co_await ReadNames(
        visit, "SELECT oid, rolname FROM pg_roles WHERE pg_has_role(oid, 'USAGE')");
  }
  const int64_t now_s = visit->NowS();
  const monitor::BucketSpan span = monitor::BucketsOfWindow(now_s, chosen->window_s);
  const auto history = co_await visit->ReadStatements(span);
  if (history == nullptr) {
    page.Paragraph("This time range does not fit in --sql-memory now.", "bad");
    co_return std::nullopt;
  }
  for (const uint32_t node : history->absent()) {
    std::string text = monitor::DescribeAbsence(node) + ".";
    text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
    page.Paragraph(text, "warn");
  }
  const StatementFilter is_shown = [&](const StatementKey& key, const StatementEntry& entry) {
    return (sees_all || own_roles.contains(key.user)) && chosen->Matches(key, entry);
  };
  StatementSummary summary = SummarizeStatements(*history, is_shown, now_s);
  const Tally& total = summary.total;
  if (total.calls == 0) co_return summary;
  const auto count = [](uint64_t number) { return FormatQuantity(static_cast<double>(number)); };
  page.Tiles({{chosen->transactions ? "Transactions" : "Calls", count(total.calls), "",
               FormatTime("since %b %d %H:%M UTC", static_cast<double>(span.start_s))},
              {"Mean time", FormatMilliseconds(total.MeanMs()), "ms"},
              {"p99", FormatMilliseconds(total.QuantileMs(0.99)), "ms",
               "longest " + FormatMilliseconds(total.QuantileMs(1)) + " ms"},
              {"Errors", count(total.ErrorCount()), "",
               chosen->transactions ? "" : "retries: " + count(total.restarts),
               total.errors.empty() ? "" : "warn"}});
  const std::string per = span.interval_s == monitor::kFineBucketS ? " per 5 minutes" : " per hour";
  page.AddBetweenCards(DrawBarCharts({{"Calls" + per, summary.calls, /*is_count=*/true},
                                      {"p99 latency, ms", summary.p99_ms, /*is_count=*/false},
                                      {"Errors" + per, summary.errors, /*is_count=*/true}},
                                     {span.start_s, now_s}));
  co_return summary;
}

Task<void> ListStatements(Visit* visit, const StatementChoice* chosen,
                          const StatementSummary* summary) {
  constexpr size_t kListedMax = 50;
  std::multimap<double, const monitor::StatementTallies::Entries::value_type*, std::greater<>>
      ranked;
  for (const auto& statement : summary->statements.entries()) {
    ranked.emplace(chosen->order->measure(statement.second.tally), &statement);
  }
  const NamesById roles = co_await ReadNames(visit, "SELECT oid, rolname FROM pg_roles");
  const NamesById databases = co_await ReadNames(visit, "SELECT oid, datname FROM pg_database");
  std::vector<Row> rows;
  for (auto it = ranked.begin(); it != ranked.end() && rows.size() < kListedMax; ++it) {
    const auto& [key, entry] = *it->second;
    const Tally& tally = entry.tally;
    StatementChoice details = *chosen;
    details.query_id = key.query_id;
    details.database = key.database;
    details.role = key.user;
    details.filter.clear();
    rows.push_back(
        {key.is_rest() ? Cell{"All others"} : Cell{entry.text, "code", details.Address()},
         Figure(std::to_string(tally.calls)),
         Figure(std::to_string(tally.rows)),
         {std::to_string(tally.ErrorCount()), tally.errors.empty() ? "number" : "number bad"},
         Figure(chosen->transactions ? "–" : std::to_string(tally.restarts)),
         Figure(FormatMilliseconds(static_cast<double>(tally.total_us) / 1000)),
         Figure(FormatMilliseconds(tally.MeanMs())),
         Figure(FormatMilliseconds(tally.QuantileMs(0.99))),
         {key.is_rest() ? "" : NameOrId(roles, key.user)},
         {key.is_rest() ? "" : NameOrId(databases, key.database)}});
  }
  Page& page = visit->page();
  page.Heading(chosen->transactions ? "Transaction blocks, by their first query" : "Statements");
  if (rows.empty()) co_return page.Paragraph("None has run in this time.");
  if (rows.size() < ranked.size()) NoteCut(rows.size(), &page);
  page.AddTable({"Statement", "Calls", "Rows", "Errors", "Retries", "Total ms", "Mean ms", "p99 ms",
                 "Role", "Database"},
                rows);
}

void AddErrorClasses(const Tally& total, Page* page) {
  if (total.errors.empty()) return;
  std::vector<Row> rows;
  rows.reserve(total.errors.size());
  for (const auto& [error_class, count] : total.errors) {
    rows.push_back({{error_class, "code"}, Figure(std::to_string(count))});
  }
  page->Heading("Errors");
  page->AddTable({"SQLSTATE class", "Times"}, rows);
}

// `where` selects the statement in the views.
Task<void> AddSampledPlan(Visit* visit, std::string where) {
  Page& page = visit->page();
  // Only of the plan that is shown below, because another node may remember an outdated one.
  const Result hint =
      co_await visit->Query("SELECT min(statement) FROM pg_steno.index_hints " + where +
                            " AND time >= (SELECT max(time) FROM pg_steno.plans " + where + ")");
  if (CheckResult(hint, &page) && !hint.Get(0, 0).empty()) {
    page.Heading("Suggested index");
    page.Paragraph("The statement reads a whole table and discards most of its rows.");
    page.Code(hint.Get(0, 0));
  }
  const Result run = co_await visit->Query(
      "SELECT plan, date_trunc('second', time), node, round(duration_ms::numeric, 2), round_trips, "
      "round(waited_ms::numeric, 2), round(locking_ms::numeric, 2) FROM pg_steno.plans " +
      where + " ORDER BY time DESC LIMIT 1");
  page.Heading("The plan that ran");
  if (!CheckResult(run, &page)) co_return;
  if (run.rows.empty()) {
    co_return page.Paragraph(
        "There is no sample of this statement: it has no plan, or no recent run has succeeded.");
  }
  page.Code(run.Get(0, 0));
  Row row = {{run.Get(0, 1), "short"}};
  for (size_t column = 2; column < run.columns.size(); ++column)
    row.push_back(Figure(run.Get(0, column)));
  page.AddTable({"Sampled", "Node", "Duration ms", "Round trips", "Waiting for ranges ms",
                 "Of that for locks ms"},
                {row});
  page.Paragraph("A write is buffered until the commit, whose round trips are not counted here.");
}

Task<void> ShowOneStatement(Visit* visit, const StatementChoice* chosen,
                            const StatementSummary* summary) {
  Page& page = visit->page();
  page.set_title("Statement");
  std::string where = fmt::format("WHERE queryid = {}", *chosen->query_id);
  if (chosen->database.has_value()) where += fmt::format(" AND dbid = {}", *chosen->database);
  // The history has only the start of a long text, and only the costliest statements.
  std::string text;
  if (visit->has_sql()) {
    const Result known =
        co_await visit->Query("SELECT min(query) FROM pg_stat_statements " + where);
    if (CheckResult(known, &page)) text = known.Get(0, 0);
  }
  const auto& entries = summary->statements.entries();
  if (text.empty() && !entries.empty()) text = entries.begin()->second.text;
  if (text.empty()) co_return page.Paragraph("This statement has not run lately.");
  page.Heading("Text");
  page.Code(text);
  const NamesById roles = co_await ReadNames(visit, "SELECT oid, rolname FROM pg_roles");
  const NamesById databases = co_await ReadNames(visit, "SELECT oid, datname FROM pg_database");
  page.Paragraph(fmt::format(
      "Run by {} in {}.", chosen->role.has_value() ? NameOrId(roles, *chosen->role) : "any role",
      chosen->database.has_value() ? NameOrId(databases, *chosen->database) : "any database"));
  if (entries.empty()) page.Paragraph("The history has no entry for it in this time.");
  AddErrorClasses(summary->total, &page);
  if (visit->has_sql()) co_await AddSampledPlan(visit, std::move(where));
}

}  // namespace

Task<void> ShowStatements(Visit* visit) {
  if (!visit->has_sql() && !visit->is_root()) co_return;
  const StatementChoice chosen(*visit);
  AddStatementTabs(chosen, &visit->page());
  const std::optional<StatementSummary> summary = co_await ShowTrend(visit, &chosen);
  if (!summary.has_value()) co_return;
  if (chosen.query_id.has_value()) co_return co_await ShowOneStatement(visit, &chosen, &*summary);
  co_await ListStatements(visit, &chosen, &*summary);
}

}  // namespace steno::console
