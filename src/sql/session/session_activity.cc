// What others see of a session: pg_stat_activity, and the log of slow statements.
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "base/utf8.h"
#include "sql/activity/cluster_view.h"
#include "sql/activity/statement_samples.h"
#include "sql/plan/explain.h"
#include "sql/session/known_statements.h"
#include "sql/session/routine_runner.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::string_view StateOf(TransactionStatus status) {
  switch (status) {
    case TransactionStatus::kIdle:
      return "idle";
    case TransactionStatus::kInTransaction:
      return "idle in transaction";
    case TransactionStatus::kFailed:
      return "idle in transaction (aborted)";
  }
  return "idle";
}

}  // namespace

BackendInfo DescribeSession(const SessionOptions& options, const DatabaseDescriptor& database,
                            int64_t now) {
  BackendInfo info;
  info.process_id = options.process_id;
  info.database_id = database.id;
  info.database = database.name;
  info.user = options.user;
  const auto name = options.settings.find("application_name");
  if (name != options.settings.end()) info.application_name = name->second;
  // 127.0.0.1:5433, or [::1]:5433
  std::string_view address = options.client_address;
  const size_t colon = address.rfind(':');
  if (colon != std::string_view::npos &&
      absl::SimpleAtoi(std::string(address.substr(colon + 1)), &info.client_port)) {
    address = address.substr(0, colon);
  }
  if (address.starts_with('[') && address.ends_with(']')) {
    address = address.substr(1, address.size() - 2);
  }
  info.client_address = address;
  info.tls_version = options.encryption.version;
  info.tls_cipher = options.encryption.cipher;
  info.tls_bits = options.encryption.bits;
  info.certificate_of = options.encryption.certificate_of;
  info.backend_start = now;
  info.state_change = now;
  return info;
}

FunctionHost::Client SessionImpl::client() const {
  BackendInfo info = activity_->Describe();
  return {std::move(info.client_address), info.client_port, std::move(info.query)};
}

int SessionImpl::trigger_depth() const {
  return routines_->trigger_depth();
}

void SessionImpl::BeginMessage(std::shared_ptr<const std::string> text) {
  activity_->Begin(std::move(text), clock_time());
}

Task<void> SessionImpl::EndMessage() {
  // The statement may have failed before it began to run.
  quick_.interrupted = Interrupt::Reason::kNone;
  // A failed transaction keeps its locks only where it may go on from a savepoint.
  const bool over =
      txn_.state() == Transaction::State::kIdle || (txn_.failed() && txn_.savepoints() == 0);
  if (over) co_await locks_.EndTransaction();
  locks_.ForgetCalls();
  tables_->EndMessage();
  if (txn_.state() == Transaction::State::kIdle) co_await coordination_.CatchUp();
  warnings_.clear();
  const TransactionStatus now = status();
  activity_->End(StateOf(now), now == TransactionStatus::kIdle ? 0 : txn_.start_micros(),
                 clock_time(), txn_.ended());
}

void SessionImpl::ShowWantedLock(bool waits) {
  if (!waits) return activity_->SetWantedLock(std::nullopt);
  const auto& [lock, shared] = locks_.wanted();
  activity_->SetWantedLock(ServerLock{.process_id = options_.process_id,
                                      .database_id = lock.database,
                                      .class_id = lock.class_id,
                                      .object_id = lock.object_id,
                                      .object_part = lock.object_part,
                                      .shared = shared,
                                      .granted = false});
}

StatementCounts* SessionImpl::CountsOf(PreparedStatement* statement) {
  const bool counted = services_->statement_stats != nullptr && statement != nullptr &&
                       statement->source != nullptr && statement->statement() != nullptr;
  if (!counted) return nullptr;
  const DescriptorId user = settings_.user().id;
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
  counts = services_->statement_stats->Find(user, database_.id, text);
  if (!statement->known_by.empty()) {
    services_->known_statements->KeepCounts(statement->known_by, counts);
  }
  return counts.get();
}

void SessionImpl::CountRun(PreparedStatement* statement, bool well) {
  if (!well && txn_.CanRestart()) return CountRestart(statement);
  StatementCounts* const counts = well ? CountsOf(statement) : nullptr;
  if (counts == nullptr) return;
  counts->AddRun(statement_micros_, clock_time() - statement_micros_, statement_rows_);
  if (statement->plan != nullptr) return;
  NoteIfDdl(services_->cluster_view->monitor(), *counts, statement_micros_ + kPostgresEpochUs);
}

void SessionImpl::CountRestart(PreparedStatement* statement) {
  StatementCounts* const counts = CountsOf(statement);
  if (counts == nullptr) return;
  counts->AddRestart();
  services_->statement_stats->NoteRestart();
}

// One for each row would fill memory, and nobody reads that many.
void SessionImpl::Warn(SqlError warning) {
  constexpr size_t kWarningsMax = 100;
  if (warnings_.size() < kWarningsMax) {
    warnings_.push_back(std::move(warning));
  } else {
    ++warnings_left_out_;
  }
}

void SessionImpl::GiveWarnings(ResultBuffer* out) {
  const size_t left_out = std::exchange(warnings_left_out_, 0);
  if (left_out > 0) {
    warnings_.push_back(
        errors::Make("00000", fmt::format("notices that are not shown: {}", left_out)));
  }
  for (const SqlError& warning : std::exchange(warnings_, {})) {
    // Class 00 is no warning's.
    Notice(out, warning.sqlstate.starts_with("00") ? "NOTICE" : "WARNING", warning);
  }
}

void SessionImpl::LogIfSlow(const std::string& text, int64_t began) {
  const PlanPtr plan = std::exchange(logged_plan_, nullptr);
  constexpr size_t kTextBytesMax = 8192;
  constexpr int64_t kMicrosPerMs = 1000;
  const int64_t limit_ms = settings_.log_min_duration_ms();
  if (limit_ms < 0) return;
  const int64_t micros = clock_time() - began;
  if (micros < limit_ms * kMicrosPerMs) return;
  std::string line(BeforePassword(utf8::Truncate(text, kTextBytesMax)));
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  LOG_INFO("sql: statement duration_ms={:.3f} pid={} database={} statement={}",
           static_cast<double>(micros) / kMicrosPerMs, options_.process_id, database_.name, line);
  if (plan == nullptr) return;
  std::string steps;
  for (const std::string& step : Explain(*plan, ExplainOptions())) {
    steps += (steps.empty() ? "" : " | ") + WithOwnNames(step, types_, MarkerContext::kSql);
  }
  constexpr double kNsPerMs = 1e6;
  LOG_INFO("sql: plan pid={} waited_ms={:.3f} of_it_for_locks_ms={:.3f} plan={}",
           options_.process_id, static_cast<double>(logged_costs_.waited_ns) / kNsPerMs,
           static_cast<double>(logged_costs_.locking_ns) / kNsPerMs,
           utf8::Truncate(steps, kTextBytesMax));
}

std::vector<std::pair<std::string, std::string>> SessionImpl::TakeChangedSettings() {
  auto changed = settings_.TakeChanged();
  for (const auto& [name, value] : changed) {
    if (name == "application_name") activity_->SetApplicationName(value);
  }
  return changed;
}

}  // namespace steno::sql
