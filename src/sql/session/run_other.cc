// Statements that do nothing here, or are refused.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "sql/session/session_impl.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError Refused(const ast::Statement& statement) {
  using Kind = ast::StatementKind;
  const auto refuse = [](std::string what) {
    return errors::FeatureNotSupported(std::move(what) + " is not supported");
  };
  switch (statement.kind) {
    case Kind::kTransaction:
      return errors::Make("55000", "prepared transactions are disabled")
          .WithHint("Set max_prepared_transactions to a nonzero value.");
    case Kind::kUnsupported:
      return refuse(ast::As<ast::UnsupportedStatement>(statement).feature);
    default:
      return refuse("this statement");
  }
}

// DROP .. IF EXISTS of what cannot exist here, as scripts begin with.
std::vector<SqlError> NoticesOfAbsent(const ast::UnsupportedStatement& drop) {
  std::string object = drop.feature.substr(std::string_view("DROP ").size());
  for (char& c : object) c = absl::ascii_tolower(c);
  if (object == "statistics") object += " object";
  const bool has_arguments = object == "aggregate" || object == "operator";
  std::vector<SqlError> notices;
  for (const std::string& name : drop.absent) {
    notices.push_back(errors::Make(
        "00000", has_arguments ? fmt::format("{} {} does not exist, skipping", object, name)
                               : fmt::format("{} \"{}\" does not exist, skipping", object, name)));
  }
  return notices;
}

}  // namespace

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunOther(const StatementCall* run) {
  using Kind = ast::StatementKind;
  const ast::Statement& statement = *run->statement->statement();
  switch (statement.kind) {
    case Kind::kDeallocate:
      co_await run->out->PassThrough();
      co_return RunDeallocate(run);
    case Kind::kCloseCursor:
      co_await run->out->PassThrough();
      co_return RunCloseCursor(run);
    case Kind::kListen:
    case Kind::kUnlisten:
    case Kind::kNotify:
      co_return co_await RunNotify(run);
    default:
      break;
  }
  if (statement.kind == Kind::kUnsupported) {
    const auto& unsupported = ast::As<ast::UnsupportedStatement>(statement);
    if (!unsupported.absent.empty()) {
      for (const SqlError& notice : NoticesOfAbsent(unsupported))
        Notice(run->out, "NOTICE", notice);
      run->out->OnComplete(unsupported.feature);
      co_return ExecuteOutcome::kComplete;
    }
    // These only tune PostgreSQL's storage and planner.
    if (unsupported.feature == "CLUSTER" || unsupported.feature.ends_with(" STATISTICS")) {
      Notice(run->out, "NOTICE",
             errors::Make("00000", unsupported.feature + " has no effect in Steno"));
      const bool comment = unsupported.feature.starts_with("COMMENT");
      run->out->OnComplete(comment ? "COMMENT" : unsupported.feature);
      co_return ExecuteOutcome::kComplete;
    }
  }
  co_return Refused(statement);
}

}  // namespace steno::sql
