#include "console/visit.h"

#include <utility>

#include "console/format.h"
#include "console/problems.h"

namespace steno::console {

Task<void> Visit::Begin() {
  // Root needs no SQL to see the cluster's state, and should not wait for a quorum to time out.
  if (is_root()) cluster_ = co_await options_.survey();
  if (is_root() && cluster_->health.HasLostCatalog()) {
    co_return page_.Paragraph(
        "No statement can run, because the first range has no quorum. Overview, Nodes, Map, "
        "Charts and Statements show what the nodes report.",
        "bad");
  }
  auto opened = co_await sessions_.Open(&login_, Database(), request_.peer);
  if (!opened.has_value()) co_return page_.Paragraph(opened.error().message, "bad");
  queries_ = *std::move(opened);
}

Task<void> Visit::End() {
  if (has_sql()) co_await sessions_.Close(std::move(queries_));
}

std::string Visit::Database() const {
  const std::string database = Field("database");
  return database.empty() ? login_.database : database;
}

Task<Result> Visit::Query(std::string sql, size_t rows_max) {
  return queries_->Run(std::move(sql), rows_max);
}

Task<Result> Visit::QueryIn(std::string database, std::string sql) {
  Result result;
  auto opened = co_await sessions_.Open(&login_, std::move(database), request_.peer);
  if (opened.has_value()) {
    result = co_await (*opened)->Run(std::move(sql));
    co_await sessions_.Close(*std::move(opened));
  } else {
    result.error = opened.error().message;
  }
  co_return result;
}

Task<bool> Visit::MayMonitor() {
  if (is_root() || !has_sql()) co_return is_root();
  const Result result = co_await Query("SELECT pg_has_role('pg_read_all_stats', 'USAGE')");
  co_return CheckResult(result, &page_) && result.Get(0, 0) == "t";
}

Task<const ClusterReport*> Visit::Cluster() {
  if (!co_await MayMonitor()) {
    page_.Paragraph(has_sql()
                        ? "Node status is visible only to members of pg_monitor."
                        : "Your privileges cannot be read now. Root can see the node status.");
    co_return nullptr;
  }
  if (!cluster_.has_value()) cluster_ = co_await options_.survey();
  co_return &*cluster_;
}

Task<void> Visit::NoteUnreachableNodes(std::string what) {
  if (!cluster_.has_value()) cluster_ = co_await options_.survey();
  std::vector<uint32_t> nodes;
  for (const NodeReport& node : cluster_->nodes) {
    if (!node.answers) nodes.push_back(node.node);
  }
  if (nodes.empty()) co_return;
  page_.Paragraph("This page lacks the " + what + " of " + NameNodes(nodes) + ", which " +
                      (nodes.size() == 1 ? "is" : "are") + " unreachable.",
                  "warn");
}

Task<monitor::Tables> Visit::ReadHistory(int64_t window_s) {
  return options_.monitor->Read({"metrics", "events"}, window_s);
}

Task<std::shared_ptr<const monitor::StatementHistory>> Visit::ReadStatements(
    monitor::BucketSpan span) {
  return options_.monitor->ReadStatements({span});
}

void NoteCut(size_t shown, Page* page) {
  page->Paragraph("This list ends after " + FormatCount(shown, "row") + ". There are more.",
                  "warn");
}

bool CheckResult(const Result& result, Page* page) {
  for (const std::string& notice : result.notices) page->Paragraph(notice, "warn");
  if (result.is_cut) NoteCut(result.rows.size(), page);
  if (!result.error.empty()) page->Paragraph(result.error, "bad");
  return result.error.empty();
}

std::vector<Row> RowsOf(const Result& result, const std::vector<std::string>& kinds) {
  std::vector<Row> rows;
  for (const auto& values : result.rows) {
    Row& row = rows.emplace_back();
    for (size_t i = 0; i < values.size(); ++i) {
      row.push_back({.text = values[i].value_or(""), .kind = i < kinds.size() ? kinds[i] : ""});
    }
  }
  return rows;
}

void AddSection(std::string_view heading, const Result& result,
                const std::vector<std::string>& kinds, std::string_view if_empty, Page* page) {
  page->Heading(heading);
  if (!CheckResult(result, page)) return;
  if (result.rows.empty()) return page->Paragraph(if_empty);
  page->AddTable(result.columns, RowsOf(result, kinds));
}

Cell DurationCell(const std::string& seconds) {
  return {.text = seconds.empty() ? "" : FormatDuration(monitor::NumberIn(seconds)),
          .kind = "number short"};
}

Cell NodeCell(uint32_t node) {
  return {.text = "Node " + std::to_string(node), .kind = "short", .link = AddressOfNode(node)};
}

Cell RangeStateCell(health::RangeState state) {
  const char* const kind = state <= health::RangeState::kNoLeaseholder ? "state bad"
                           : state == health::RangeState::kHealthy     ? "state good"
                                                                       : "state warn";
  return {.text = std::string(NameOf(state)), .kind = kind};
}

}  // namespace steno::console
