// Visit: what a page needs to answer one request of a logged-in role. Internal to the module.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "console/console.h"
#include "console/html.h"
#include "console/queries.h"
#include "monitor/statements/rings.h"

namespace steno::console {

class Visit {
 public:
  // All arguments outlive it.
  Visit(const ConsoleOptions* options, QuerySessions* sessions, const http::Request* request,
        const Login* login, Page* page)
      : options_(*options),
        sessions_(*sessions),
        request_(*request),
        login_(*login),
        page_(*page) {}

  // Opens and closes the session. If it cannot be opened, the page says why.
  Task<void> Begin();
  Task<void> End();

  const http::Request& request() const { return request_; }
  Page& page() { return page_; }
  bool is_root() const { return login_.user == "root"; }
  int64_t NowS() const { return options_.clock->WallUs() / 1'000'000; }
  // A field of the query string.
  std::string Field(std::string_view name) const { return FieldOf(request_.query, name); }
  std::string Database() const;
  void AutoRefresh() { page_.AutoRefresh(request_.path, request_.query); }

  bool has_sql() const { return queries_ != nullptr; }
  // These run as the role. REQUIRES: has_sql().
  Task<Result> Query(std::string sql, size_t rows_max = 500);
  Task<Result> QueryIn(std::string database, std::string sql);

  // Whether the role is a member of pg_read_all_stats.
  Task<bool> MayMonitor();
  // Returns null if the role may not monitor, and then the page says so.
  Task<const ClusterReport*> Cluster();
  // If nodes are unreachable, says on the page that it lacks their `what`.
  Task<void> NoteUnreachableNodes(std::string what);
  // REQUIRES: the role may monitor.
  Task<monitor::Tables> ReadHistory(int64_t window_s);
  // Returns the statements of all roles: the caller decides which of them the role may see.
  Task<std::shared_ptr<const monitor::StatementHistory>> ReadStatements(monitor::BucketSpan span);

 private:
  const ConsoleOptions& options_;
  QuerySessions& sessions_;
  const http::Request& request_;
  const Login& login_;
  Page& page_;
  std::unique_ptr<Queries> queries_;
  std::optional<ClusterReport> cluster_;
};

void NoteCut(size_t shown, Page* page);
// Shows the result's notices and error, and whether it is cut. Returns whether it has succeeded.
bool CheckResult(const Result& result, Page* page);
// `kinds`: of the columns' cells.
std::vector<Row> RowsOf(const Result& result, const std::vector<std::string>& kinds);
// Adds the result as a table under a heading, or the text `if_empty`.
void AddSection(std::string_view heading, const Result& result,
                const std::vector<std::string>& kinds, std::string_view if_empty, Page* page);

inline Cell Figure(std::string text) {
  return {.text = std::move(text), .kind = "number"};
}
// `seconds` is a number, or empty.
Cell DurationCell(const std::string& seconds);
Cell NodeCell(uint32_t node);
Cell RangeStateCell(health::RangeState state);

}  // namespace steno::console
