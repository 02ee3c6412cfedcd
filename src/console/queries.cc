#include "console/queries.h"

#include <utility>

#include "absl/strings/str_replace.h"
#include "console/login_guard.h"
#include "sql/activity/process_id.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::console {
namespace {

class Collector final : public sql::ResultSink {
 public:
  Collector(const sql::Session* session, size_t rows_max, Result* result)
      : session_(*session), rows_max_(rows_max), result_(*result) {}

  void OnColumns(const std::vector<sql::ResultColumn>& columns) override {
    result_.columns.clear();
    for (const sql::ResultColumn& column : columns) result_.columns.push_back(column.name);
  }
  Task<bool> OnRows(const sql::Batch& batch) override {
    if (result_.rows.size() + batch.rows() > rows_max_) result_.is_cut = true;
    for (size_t row = 0; row < batch.rows() && result_.rows.size() < rows_max_; ++row) {
      auto& out = result_.rows.emplace_back();
      for (size_t column = 0; column < batch.columns(); ++column) {
        const sql::Datum& value = batch.Get(column, row);
        if (value.is_null()) {
          out.emplace_back();
          continue;
        }
        auto text = sql::TextOut(batch.column(column).type(), value, session_.format_settings());
        out.emplace_back(text.has_value() ? *std::move(text) : text.error().message);
      }
    }
    co_return true;
  }
  void OnComplete(std::string_view) override {}
  void OnEmptyQuery() override {}
  void OnNotice(std::string_view, const sql::SqlError& notice) override {
    result_.notices.push_back(notice.message);
  }
  void OnCopyIn(const sql::CopyDescription&) override {}
  Task<sql::CopyInput> ReadCopyInput() override {
    co_return sql::CopyInput{sql::CopyInput::Kind::kDisconnected, {}};
  }
  void OnCopyOut(const sql::CopyDescription&) override {}
  Task<bool> OnCopyRows(sql::CopyRows) override { co_return false; }
  void OnCopyOutDone() override {}

 private:
  const sql::Session& session_;
  const size_t rows_max_;
  Result& result_;
};

}  // namespace

std::string Result::Get(size_t row, size_t column) const {
  return row < rows.size() && column < rows[row].size() ? rows[row][column].value_or("") : "";
}

Task<sql::SqlResult<std::unique_ptr<Queries>>> QuerySessions::Open(const Login* login,
                                                                   std::string database,
                                                                   std::string peer) {
  // The rules must see the database that the session would default to.
  if (database.empty()) database = login->user;
  const login::Decision decision = co_await guard_->Check(login, peer, database);
  if (decision.denial.has_value()) co_return decision.denial->error;
  sql::SessionOptions options{
      .user = login->user, .database = std::move(database), .client_address = std::move(peer)};
  options.system_user = login::SystemUserOf(decision, {login->user, options.client_address});
  co_return co_await OpenWith(std::move(options), login->id);
}

Task<sql::SqlResult<std::unique_ptr<Queries>>> QuerySessions::OpenAsRoot(std::string database,
                                                                         std::string peer) {
  sql::SessionOptions options{
      .user = "root", .database = std::move(database), .client_address = std::move(peer)};
  // The logs record what people do. These queries would appear there as root's, every minute.
  options.settings = {
      {"pgaudit.log", "none"}, {"log_statement", "none"}, {"log_min_duration_statement", "-1"}};
  return OpenWith(std::move(options), "");
}

Task<sql::SqlResult<std::unique_ptr<Queries>>> QuerySessions::OpenWith(sql::SessionOptions options,
                                                                       std::string login_id) {
  const std::optional<uint32_t> reserved = Reserve();
  if (!reserved.has_value()) {
    co_return sql::errors::Make(sql::sqlstate::kTooManyConnections, "too many console sessions");
  }
  const uint32_t number = *reserved;
  for (const auto& [name, value] : sql::kToolSettings) options.settings.emplace(name, value);
  for (const auto& [name, value] :
       {sql::kNoTransactionTimeout, sql::kBuiltInNamesOnly, sql::kRunAsOwner}) {
    options.settings.emplace(name, value);
  }
  options.settings["application_name"] = "steno console";
  // A page that takes longer helps nobody.
  options.settings["statement_timeout"] = "5s";
  options.process_id = static_cast<int32_t>(sessions_->ProcessIdBase() | number);
  options.terminate = [this, number, login_id] {
    logins_->End(login_id);
    Terminate(number);
  };
  auto session = co_await sessions_->Open(std::move(options));
  if (!session.has_value()) {
    Release(number);
    co_return session.error();
  }
  auto queries = std::make_unique<Queries>(*std::move(session), number);
  Register(number, queries.get());
  co_return std::move(queries);
}

Task<void> QuerySessions::Close(std::unique_ptr<Queries> queries) {
  const uint32_t number = queries->number();
  Register(number, nullptr);
  co_await queries->Close();
  queries.reset();
  Release(number);
}

std::optional<uint32_t> QuerySessions::Reserve() {
  constexpr uint32_t kOwnSessions = sql::kFirstWorkerSession - sql::kClientSessionsMax - 1;
  absl::MutexLock lock(&mu_);
  while (open_.size() < kOwnSessions) {
    const uint32_t number = sql::kClientSessionsMax + 1 + next_number_++ % kOwnSessions;
    if (open_.emplace(number, Entry()).second) return number;
  }
  return std::nullopt;
}

void QuerySessions::Release(uint32_t number) {
  absl::MutexLock lock(&mu_);
  open_.erase(number);
}

void QuerySessions::Register(uint32_t number, Queries* queries) {
  absl::MutexLock lock(&mu_);
  Entry& entry = open_.at(number);
  entry.queries = queries;
  if (queries != nullptr && (cancelled_ || entry.is_terminated)) queries->Cancel();
}

void QuerySessions::Terminate(uint32_t number) {
  absl::MutexLock lock(&mu_);
  const auto found = open_.find(number);
  if (found == open_.end()) return;
  found->second.is_terminated = true;
  if (found->second.queries != nullptr) found->second.queries->Cancel();
}

void QuerySessions::CancelAll() {
  absl::MutexLock lock(&mu_);
  cancelled_ = true;
  for (const auto& [number, entry] : open_) {
    if (entry.queries != nullptr) entry.queries->Cancel();
  }
}

std::string SqlLiteral(const std::string& text) {
  return "E'" + absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"'", "''"}}) + "'";
}

void Queries::Cancel() {
  cancelled_.store(true);
  session_->Cancel();
}

Task<Result> Queries::Run(std::string sql, size_t rows_max) {
  Result result;
  if (cancelled_.load()) {
    result.error = "the session was terminated";
    co_return result;
  }
  Collector collector(session_.get(), rows_max, &result);
  const sql::SqlStatus status = co_await session_->Query(std::move(sql), &collector);
  if (!status.has_value()) result.error = status.error().message;
  co_return result;
}

}  // namespace steno::console
