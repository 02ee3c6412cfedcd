#include "sql/session/run/statement_monitor.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/logging/entry.h"
#include "base/utf8.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/process_id.h"
#include "sql/activity/statement_samples.h"
#include "sql/audit/entry.h"
#include "sql/plan/explain.h"
#include "sql/redact/redact.h"
#include "sql/services/plan_cache.h"
#include "sql/types/datetime/epoch.h"

namespace steno::sql {
namespace {

// The statements that a subscription or the launcher of jobs generates would displace those of the
// clients. Unlike the launcher's sessions, that of a job's run begins with its tick.
bool KeepsHistory(const SessionState& state) {
  const SessionOptions& options = state.options();
  if (options.job.has_value()) return options.settings.contains("cron.scheduled_time");
  return options.subscription == SubscriptionWork::kNone;
}

std::string_view SqlstateOf(const SqlError* error) {
  return error == nullptr ? std::string_view() : std::string_view(error->sqlstate);
}

// The lowest value of log_statement that selects it.
LoggedStatements LogLevelOfStatement(const ast::Statement& tree, std::string_view tag) {
  if (tree.kind == ast::StatementKind::kExplain)
    return LogLevelOfStatement(*ast::As<ast::ExplainStatement>(tree).statement, "");
  const AuditClass of = ClassifyStatement(tree, tag).audit_class;
  if (of == AuditClass::kWrite) return LoggedStatements::kMod;
  const bool defines = of == AuditClass::kDdl || of == AuditClass::kRole;
  return defines ? LoggedStatements::kDdl : LoggedStatements::kAll;
}

}  // namespace

StatementCounts* StatementMonitor::CountsOf(PreparedStatement* statement) {
  const bool counted = services_.statement_stats != nullptr && statement != nullptr &&
                       statement->source != nullptr && statement->statement() != nullptr;
  if (!counted || IsConsoleSession(state_.options().process_id)) return nullptr;
  const DescriptorId user = state_.settings().user().id;
  StatementCountsPtr& counts = statement->counts;
  if (counts != nullptr && counts->user() == user && !counts->forgotten()) return counts.get();
  std::string_view text = *statement->source;
  const ParsedStatement& parsed = statement->parsed;
  if (statement->shared == nullptr && parsed.begin < parsed.end && parsed.end <= text.size()) {
    text = text.substr(parsed.begin, parsed.end - parsed.begin);
  }
  while (!text.empty() && (text.back() == ';' || text.back() == ' ' || text.back() == '\n')) {
    text.remove_suffix(1);
  }
  // Statistics drop all constants, but the value of a setting may be a word.
  using enum ast::StatementKind;
  const ast::StatementKind kind = statement->statement()->kind;
  std::string redacted;
  if (kind == kSet || kind == kAlterSetting || kind == kAlterSystem) {
    redacted = Redact(text).text;
    text = redacted;
  }
  counts = services_.statement_stats->Find(user, state_.database().id, text);
  if (!statement->cache_key.empty()) {
    services_.plan_cache->KeepCounts(statement->cache_key, counts);
  }
  return counts.get();
}

void StatementMonitor::CountRun(PreparedStatement* statement, int64_t began, int64_t ended,
                                int64_t rows) {
  StatementCounts* const counts = CountsOf(statement);
  if (counts == nullptr) return;
  counts->AddRun(began, ended - began, rows);
  if (statement->plan != nullptr) return;
  NoteIfDdl(services_.cluster_view->monitor(), *counts, began + kPostgresEpochUs);
}

void StatementMonitor::CountPointRead(PreparedStatement* statement, int64_t began, int64_t ended,
                                      int64_t rows) {
  if (!KeepsHistory(state_)) return CountRun(statement, began, ended, rows);
  StatementCounts* const counts = CountsOf(statement);
  if (counts == nullptr) return;
  const FinishedCall call{began, ended - began, rows};
  counts->AddRunAndCall(call);
  if (state_.txn().is_explicit()) AddToBlock(*statement, call);
}

void StatementMonitor::CountCall(PreparedStatement* statement, int64_t began, int64_t rows,
                                 const SqlError* error) {
  FlushHeldCall({});
  if (!KeepsHistory(state_) || CountsOf(statement) == nullptr) return;
  const FinishedCall call{began, state_.Now() - began, rows, SqlstateOf(error)};
  const Transaction::State txn = state_.txn().state();
  if (txn == Transaction::State::kImplicit && error == nullptr) {
    held_ = HeldCall{statement->counts, call};
    return;
  }
  statement->counts->AddCall(call);
  if (txn == Transaction::State::kExplicit || txn == Transaction::State::kFailed) {
    AddToBlock(*statement, call);
  }
}

void StatementMonitor::CountCommit(int64_t began, const SqlError* error) {
  if (!held_.has_value()) return;
  held_->call.micros += state_.Now() - began;
  FlushHeldCall(SqlstateOf(error));
}

void StatementMonitor::FlushHeldCall(std::string_view sqlstate) {
  if (!held_.has_value()) return;
  held_->call.sqlstate = sqlstate;
  held_->counts->AddCall(held_->call);
  held_.reset();
}

void StatementMonitor::AddToBlock(const PreparedStatement& statement, const FinishedCall& call) {
  if (!block_.has_value()) {
    const ast::Statement& tree = *statement.statement();
    if (!IsPlanned(tree) && tree.kind != ast::StatementKind::kExecute) return;
    block_ = Block{statement.counts, state_.txn().start_micros()};
  }
  block_->rows += call.rows;
  // In a failed block only ROLLBACK TO succeeds, and the other errors say nothing new.
  if (call.sqlstate.empty() || block_->sqlstate.empty()) block_->sqlstate = call.sqlstate;
}

void StatementMonitor::CountBlock(const SqlError* error) {
  if (!block_.has_value()) return;
  block_->first->AddTransaction(
      {block_->began_us, state_.Now() - block_->began_us, block_->rows,
       error != nullptr ? SqlstateOf(error) : std::string_view(block_->sqlstate)});
  block_.reset();
}

void StatementMonitor::CountRestart(PreparedStatement* statement) {
  StatementCounts* const counts = CountsOf(statement);
  if (counts == nullptr) return;
  counts->AddRestart();
  services_.statement_stats->NoteRestart();
}

void StatementMonitor::LogStatement(const StatementCall& call, std::string_view tag) {
  const LoggedStatements wanted = state_.settings().audit().in_server_log;
  if (wanted == LoggedStatements::kNone || call.tree() == nullptr) return;
  LoggedStatements level = LogLevelOfStatement(*call.tree(), tag);
  const ast::ExecuteStatement* const execute = ExecuteWithin(*call.tree());
  const PreparedPtr executed = execute == nullptr ? nullptr : statements_.Find(execute->name);
  const bool is_prepared = executed != nullptr && executed->statement() != nullptr;
  if (is_prepared) level = std::min(level, LogLevelOfStatement(*executed->statement(), ""));
  if (level > wanted || !LogEnabled(LogLevel::kInfo)) return;
  const SecretInputs inputs = is_prepared ? Redact(OwnTextOf(*executed)).inputs : SecretInputs();
  const std::string line = OnOneLine(
      Redact(OwnTextOf(*call.statement), {.executed = is_prepared ? &inputs : nullptr}).text);
  const SessionOptions& session = state_.options();
  const std::string& database = state_.database().name;
  LogEntry entry{.text = fmt::format("sql: running pid={} database={} statement={}",
                                     session.process_id, database, line),
                 .message = "sql: running",
                 .fields = ClientLogFields(session.user, database, session.process_id,
                                           session.client_address)};
  entry.fields.push_back({"statement", line});
  WriteLog(entry);
}

void StatementMonitor::NotePlan(const PlanPtr& plan, const kv::TxnCosts& before,
                                const kv::TxnCosts& after) {
  if (state_.settings().log_min_duration_ms() < 0) return;
  logged_plan_ = plan;
  logged_costs_.waited_ns = after.waited_ns - before.waited_ns;
  logged_costs_.locking_ns = after.locking_ns - before.locking_ns;
}

void StatementMonitor::LogIfSlow(const std::string& text, int64_t began) {
  const PlanPtr plan = std::exchange(logged_plan_, nullptr);
  constexpr size_t kTextBytesMax = 8192;
  constexpr size_t kParsedBytesMax = size_t{256} << 10;
  constexpr int64_t kMicrosPerMs = 1000;
  const int64_t limit_ms = state_.settings().log_min_duration_ms();
  if (limit_ms < 0) return;
  const int64_t micros = state_.Now() - began;
  if (micros < limit_ms * kMicrosPerMs || !LogEnabled(LogLevel::kInfo)) return;
  std::vector<std::string> lines;
  if (plan != nullptr) lines = Explain(*plan, ExplainOptions());
  for (std::string& step : lines) step = WithOwnNames(step, state_.types(), MarkerContext::kSql);
  // A view or an inlined function may pass a value of the text to a secret's place.
  const bool is_suspect = std::ranges::any_of(lines, MentionsSecret);
  const Redaction redaction =
      Redact(text, {.is_suspect = is_suspect, .bytes_max = kParsedBytesMax});
  const std::string steps =
      absl::StrJoin(RedactPlan(std::move(lines), redaction.has_secret), " | ");
  std::string line(utf8::Truncate(redaction.text, kTextBytesMax));
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  const SessionOptions& session = state_.options();
  const std::string& database = state_.database().name;
  const auto write = [&](LogEntry entry) {
    const std::vector<LogField> client =
        ClientLogFields(session.user, database, session.process_id, session.client_address);
    entry.fields.insert(entry.fields.begin(), client.begin(), client.end());
    WriteLog(entry);
  };
  const double duration_ms = static_cast<double>(micros) / kMicrosPerMs;
  write({.text = fmt::format("sql: statement duration_ms={:.3f} pid={} database={} statement={}",
                             duration_ms, session.process_id, database, line),
         .message = "sql: statement",
         .fields = {{"duration_ms", duration_ms}, {"statement", line}}});
  if (plan == nullptr) return;
  constexpr double kNsPerMs = 1e6;
  const double waited_ms = static_cast<double>(logged_costs_.waited_ns) / kNsPerMs;
  const double locks_ms = static_cast<double>(logged_costs_.locking_ns) / kNsPerMs;
  const std::string_view shown = utf8::Truncate(steps, kTextBytesMax);
  write({.text = fmt::format("sql: plan pid={} waited_ms={:.3f} of_it_for_locks_ms={:.3f} plan={}",
                             session.process_id, waited_ms, locks_ms, shown),
         .message = "sql: plan",
         .fields = {{"waited_ms", waited_ms}, {"of_it_for_locks_ms", locks_ms}, {"plan", shown}}});
}

}  // namespace steno::sql
