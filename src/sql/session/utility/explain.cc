// EXPLAIN of statements that have a plan.
#include "sql/plan/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sql/session/state/statement_snapshot.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct Request {
  ExplainOptions options;
  bool analyze = false;
  std::optional<bool> summary;  // none: as ANALYZE
};

SqlResult<bool> IsOn(const ast::Option& option) {
  constexpr std::string_view kOn[] = {"", "on", "true", "1"};
  constexpr std::string_view kOff[] = {"off", "false", "0"};
  if (std::ranges::find(kOn, option.text) != std::end(kOn)) return true;
  if (std::ranges::find(kOff, option.text) != std::end(kOff)) return false;
  return errors::Make(sqlstate::kSyntaxError, option.name + " requires a Boolean value");
}

SqlResult<Request> ReadOptions(const std::vector<ast::Option>& given) {
  constexpr std::string_view kWithoutEffect[] = {"verbose", "settings", "buffers", "wal"};
  Request out{.options = {.shows_values = true}};
  std::string_view measured;  // an option that asks for a run
  for (const ast::Option& option : given) {
    if (option.name == "format") {
      constexpr std::string_view kFormats[] = {"text", "json", "yaml", "xml"};
      const auto* const format = std::ranges::find(kFormats, option.text);
      if (format == std::end(kFormats)) {
        return errors::InvalidParameterValue(
                   "unrecognized value for EXPLAIN option \"format\": \"" + option.text + "\"")
            .At(option.position);
      }
      out.options.format = static_cast<ExplainOptions::Format>(format - std::begin(kFormats));
      continue;
    }
    const bool known = option.name == "analyze" || option.name == "costs" ||
                       option.name == "timing" || option.name == "summary" ||
                       std::ranges::find(kWithoutEffect, option.name) != std::end(kWithoutEffect);
    if (option.name == "generic_plan" || option.name == "serialize" || option.name == "memory") {
      return errors::FeatureNotSupported("EXPLAIN option \"" + option.name + "\" is not supported")
          .At(option.position);
    }
    if (!known) {
      return errors::SyntaxError("unrecognized EXPLAIN option \"" + option.name + "\"",
                                 option.position);
    }
    ASSIGN_OR_RETURN(const bool on, IsOn(option));
    if (option.name == "analyze") out.analyze = on;
    if (option.name == "costs") out.options.costs = on;
    if (option.name == "timing") out.options.timing = on;
    if (option.name == "summary") out.summary = on;
    if (on && option.name == "wal") measured = "WAL";
    if (on && option.name == "timing") measured = "TIMING";
  }
  if (!measured.empty() && !out.analyze) {
    return errors::InvalidParameterValue("EXPLAIN option " + std::string(measured) +
                                         " requires ANALYZE");
  }
  return out;
}

// What the statement has asked the ranges; locks take as long as others hold them.
std::string DescribeCosts(const kv::TxnCosts& before, const kv::TxnCosts& after) {
  constexpr double kNsPerMs = 1e6;
  return fmt::format("Range Requests: {}  Time: {:.3f} ms  Locking: {:.3f} ms",
                     after.requests - before.requests,
                     static_cast<double>(after.waited_ns - before.waited_ns) / kNsPerMs,
                     static_cast<double>(after.locking_ns - before.locking_ns) / kNsPerMs);
}

// Runs the statement as it is, but gives its rows to nobody.
Task<SqlStatus> RunToMeasure(PlanPtr plan, const StatementCall* call, PlanActuals* actuals,
                             SessionState* state, Portals* portals, QueryRunner* queries) {
  CO_RETURN_IF_ERROR(co_await portals->FinishBefore(plan.get(), nullptr));
  const StatementSnapshot snapshot(&state->txn(), TakesSnapshot(*plan));
  auto execution = co_await queries->Open(plan, call->parameters, actuals);
  CO_RETURN_IF_ERROR(execution);
  Batch batch;
  for (;;) {
    SqlResult<bool> more = co_await (*execution)->Next(0, &batch);
    state->notices().SendWarnings(call->out);
    CO_RETURN_IF_ERROR(more);
    if (!*more) break;
  }
  co_return state->txn().ChargeBuffer();
}

}  // namespace

Task<SqlStatus> RunExplain(const ast::ExplainStatement* explain, const StatementCall* call,
                           SessionState* state, PreparedStatements* statements,
                           SessionPlanner* planner, Portals* portals, QueryRunner* queries,
                           Auditor* auditor) {
  CO_ASSIGN_OR_RETURN(Request request, ReadOptions(explain->options));
  const ast::Statement* explained = explain->statement.get();
  if (explained->kind == ast::StatementKind::kCreateTableAs) {
    explained = ast::As<ast::CreateTableAsStatement>(*explained).source.get();
  }
  const bool defines = explained != explain->statement.get() ||
                       explained->kind == ast::StatementKind::kDeclareCursor;
  if (defines && request.analyze) {
    co_return errors::FeatureNotSupported("EXPLAIN ANALYZE of this statement is not supported")
        .WithHint("Explain its query.");
  }
  StatementCall measured = *call;
  const auto now_ns = [state] { return state->services().db->Now().wall_us() * 1000; };
  const bool summary = request.summary.value_or(request.analyze);
  const int64_t began = now_ns();
  PlanPtr plan;
  if (explained->kind == ast::StatementKind::kExecute) {
    const auto* execute = &ast::As<ast::ExecuteStatement>(*explained);
    CO_ASSIGN_OR_RETURN(const PreparedPtr prepared, statements->Get(execute->name));
    SqlStatus made = co_await planner->EnsureCurrentPlan(prepared.get());
    CO_RETURN_IF_ERROR(made);
    plan = prepared->plan;
    CO_ASSIGN_OR_RETURN(measured.parameters, co_await planner->ArgumentsOf(execute, prepared));
    if (prepared->for_values.wanted()) {
      CO_ASSIGN_OR_RETURN(
          plan, co_await planner->MakePlan(prepared.get(), /*tells=*/false, &measured.parameters));
    }
  } else {
    CO_ASSIGN_OR_RETURN(plan, co_await planner->MakePlan(call->statement.get(), /*tells=*/true));
  }
  const int64_t planned = now_ns();
  if (summary) request.options.planning_ns = planned - began;
  PlanActuals actuals{.now_ns = now_ns, .parts = {}};
  const kv::TxnCosts before = state->txn().BeginKvIfNeeded()->costs();
  if (!request.analyze && auditor->enabled()) {
    CO_RETURN_IF_ERROR(co_await auditor->RecordPlan(plan.get(), &measured.parameters));
  }
  if (request.analyze) {
    SqlStatus status = co_await RunToMeasure(plan, &measured, &actuals, state, portals, queries);
    CO_RETURN_IF_ERROR(status);
    request.options.actuals = &actuals;
    if (summary) request.options.execution_ns = now_ns() - planned;
    const kv::TxnCosts after = state->txn().BeginKvIfNeeded()->costs();
    if (summary) {
      request.options.range_requests = after.requests - before.requests;
      request.options.range_ns = after.waited_ns - before.waited_ns;
      request.options.locking_ns = after.locking_ns - before.locking_ns;
    }
  }
  std::vector<std::vector<std::string>> rows;
  for (const std::string& line : Explain(*plan, request.options)) {
    rows.push_back({WithOwnNames(line, state->types(), MarkerContext::kSql)});
  }
  const bool text = request.options.format == ExplainOptions::Format::kText;
  if (request.analyze && summary && text) {
    rows.push_back({DescribeCosts(before, state->txn().BeginKvIfNeeded()->costs())});
  }
  co_return co_await SendTexts(call, std::move(rows));
}

}  // namespace steno::sql
