#include "sql/cron/command_runner.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "base/utf8.h"

namespace steno::sql::cron {
namespace {

constexpr char kCanceled[] = "job canceled";
constexpr size_t kMessageBytesMax = 8192;

// Keeps only what pg_cron reports of the last statement: its number of rows, or else its tag.
class SummarySink final : public TextSink {
 public:
  void OnColumns(const std::vector<ResultColumn>&) override { count_ = 0; }
  Task<bool> OnRows(const Batch& batch) override {
    count_ = count_.value_or(0) + batch.rows();
    co_return true;
  }
  void OnComplete(std::string_view completed) override {
    tag = count_.has_value() ? fmt::format("{} row{}", *count_, count_ == 1u ? "" : "s")
                             : std::string(completed);
    count_.reset();
  }
  void OnCopyOut(const CopyDescription&) override { copies_out = true; }

  bool copies_out = false;

 private:
  std::optional<size_t> count_;
};

RunResult FailureOf(const SqlError& error) {
  std::string text = "ERROR:  " + error.message + "\n";
  if (!error.detail.empty()) text += "DETAIL:  " + error.detail + "\n";
  if (!error.hint.empty()) text += "HINT:  " + error.hint + "\n";
  if (!error.context.empty()) text += "CONTEXT:  " + error.context + "\n";
  return {.message = std::string(utf8::Truncate(text, kMessageBytesMax))};
}

}  // namespace

Task<RunResult> CommandRunner::Run(SessionFactory* sessions, SessionOptions options,
                                   ClaimedRun run) {
  options.user = run.role_name;
  options.database = run.database_name;
  options.settings = {{"application_name", "pg_cron"}, {"cron.scheduled_time", run.tick}};
  options.terminate = [this] { Stop(); };
  const auto opened = co_await sessions->Open(std::move(options));
  if (!opened.has_value()) co_return FailureOf(opened.error());
  Session* const session = opened->get();
  RunResult result{.message = kCanceled};
  if (Attach(session)) {
    SummarySink sink;
    const SqlStatus status = co_await session->Query(std::move(run.command), &sink);
    if (status.has_value() && session->status() == TransactionStatus::kIdle) {
      result = {.succeeded = true, .message = sink.tag};
    } else if (status.has_value()) {
      result.message = "the command has left a transaction open, which was rolled back";
    } else if (sink.copies_out) {
      result.message = "COPY not supported";
    } else if (!stopped()) {
      result = FailureOf(status.error());
    }
  }
  Attach(nullptr);
  co_await session->Close();
  co_return result;
}

bool CommandRunner::Attach(Session* session) {
  absl::MutexLock lock(&mu_);
  session_ = session;
  return !stopped_;
}

void CommandRunner::Stop() {
  absl::MutexLock lock(&mu_);
  stopped_ = true;
  if (session_ != nullptr) session_->Cancel();
}

bool CommandRunner::stopped() const {
  absl::MutexLock lock(&mu_);
  return stopped_;
}

}  // namespace steno::sql::cron
