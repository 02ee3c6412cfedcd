// Statements that do nothing here, or are refused.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// DROP .. IF EXISTS of what cannot exist here, as scripts begin with.
std::vector<SqlError> NoticesOfAbsent(const ast::UnsupportedStatement& drop) {
  std::string object = drop.feature.substr(std::string_view("DROP ").size());
  for (char& c : object) c = absl::ascii_tolower(c);
  if (object == "statistics") object += " object";
  const bool has_arguments = object == "aggregate" || object == "operator";
  std::vector<SqlError> notices;
  notices.reserve(drop.absent.size());
  for (const std::string& name : drop.absent) {
    notices.push_back(errors::Make(
        "00000", has_arguments ? fmt::format("{} {} does not exist, skipping", object, name)
                               : fmt::format("{} \"{}\" does not exist, skipping", object, name)));
  }
  return notices;
}

// Programs try these, and do without them if they get 42501, as PostgreSQL gives to other roles.
bool IsForSuperusers(std::string_view feature) {
  constexpr std::string_view kFeatures[] = {"ALTER FOREIGN DATA",
                                            "CREATE ACCESS METHOD",
                                            "CREATE FOREIGN DATA",
                                            "CREATE LANGUAGE",
                                            "CREATE OPERATOR CLASS",
                                            "CREATE OPERATOR FAMILY",
                                            "CREATE TEXT SEARCH PARSER",
                                            "CREATE TEXT SEARCH TEMPLATE",
                                            "CREATE TYPE",
                                            "LOAD"};
  return std::ranges::count(kFeatures, feature) > 0;
}

}  // namespace

Task<Outcome> RunUnsupported(const ast::UnsupportedStatement* statement, const StatementCall* call,
                             Notices* notices, Settings* settings) {
  const std::string& feature = statement->feature;
  if (!statement->absent.empty()) {
    for (const SqlError& notice : NoticesOfAbsent(*statement))
      notices->Send(call->out, "NOTICE", notice);
    call->out->OnComplete(feature);
    co_return ExecuteOutcome::kComplete;
  }
  // These only tune PostgreSQL's storage and planner.
  if (feature == "CLUSTER" || feature.ends_with(" STATISTICS")) {
    notices->Send(call->out, "NOTICE", errors::Make("00000", feature + " has no effect in Steno"));
    call->out->OnComplete(feature.starts_with("COMMENT")       ? "COMMENT"
                          : feature.starts_with("ALTER INDEX") ? "ALTER INDEX"
                                                               : feature);
    co_return ExecuteOutcome::kComplete;
  }
  if (IsForSuperusers(feature) && !settings->user().superuser) {
    co_return errors::InsufficientPrivilege("permission denied to run " + feature)
        .WithDetail("Only superusers may run it, and Steno does not support it.");
  }
  co_return errors::FeatureNotSupported(feature + " is not supported");
}

}  // namespace steno::sql
