#include "sql/session/run/retry_reporter.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/utf8.h"
#include "sql/activity/retry_watch.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {
namespace {

Task<void> LogUnretried(RetryWatch* watch, kv::Db* db) {
  constexpr int64_t kPauseNs = 1'000'000'000;
  for (bool goes_on = true; goes_on;) {
    co_await Sleep(kPauseNs);
    std::vector<RetryWatch::Suspect> suspects;
    goes_on = watch->Expire(db->Now().wall_us(), &suspects);
    for (const auto& [application, last_hour, totals] : suspects) {
      LOG_WARN(
          "sql: an application seems not to retry after 40001, and may lose data database={} "
          "role={} application={} failures={} at_commit={} not_retried={} remedy={}",
          application.database, application.role, application.name, totals.failures,
          totals.failures_at_commit, totals.unretried, ReadCommittedCommand(application.database));
    }
  }
}

// Clients choose these names, and they end up in lines of the log.
std::string AsShortLine(std::string name) {
  constexpr size_t kBytesMax = 63;
  name = std::string(utf8::Truncate(name, kBytesMax));
  std::ranges::replace_if(name, [](char c) { return static_cast<uint8_t>(c) < ' '; }, ' ');
  return name;
}

}  // namespace

Application RetryReporter::CurrentApplication() const {
  return {AsShortLine(state_.database().name), AsShortLine(state_.options().user),
          AsShortLine(state_.settings().Show("application_name").value_or(""))};
}

void RetryReporter::Begin() {
  const Transaction& txn = state_.txn();
  if (txn.answered().data_statements == 0) is_retry_ = false;
  is_read_committed_ = txn.state() != Transaction::State::kIdle &&
                       state_.settings().isolation() == kv::Isolation::kReadCommitted;
}

void RetryReporter::Succeed() {
  RetryWatch* const watch = state_.services().retry_watch;
  if (is_retry_ || watch == nullptr || !watch->awaits_retries()) return;
  is_retry_ = watch->NoteTransaction(CurrentApplication(), state_.tables().shape());
}

void RetryReporter::Fail(bool at_commit, SqlError* error) {
  const SessionServices& services = state_.services();
  if (error->sqlstate != sqlstate::kSerializationFailure || services.retry_watch == nullptr) return;
  // An attempt that fails again is a retry too.
  Succeed();
  const TxnShape shape = std::exchange(state_.tables().shape(), {});
  const bool has_ended = state_.txn().state() == Transaction::State::kIdle;
  if (is_read_committed_ || (!has_ended && state_.txn().looks_again())) return;
  if (!error->hint.empty()) {
    error->hint +=
        " For an application that does not retry: " + ReadCommittedCommand(state_.database().name);
  }
  const int64_t now_us = services.db->Now().wall_us();
  if (services.retry_watch->NoteFailure(CurrentApplication(), shape, at_commit, now_us)) {
    services.scope->Spawn(services.executor, LogUnretried(services.retry_watch, services.db));
  }
}

}  // namespace steno::sql
