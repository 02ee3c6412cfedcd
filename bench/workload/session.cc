#include "workload/session.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/cord.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "workload/interrupt.h"

namespace steno::workload {
namespace {

constexpr char kStateUrl[] = "steno/sqlstate";

int64_t NowMs() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

absl::StatusCode CodeOf(std::string_view state) {
  if (state == "40001" || state == "40P01") return absl::StatusCode::kAborted;
  // 40003: nobody knows whether a COMMIT took effect, as after a lost connection.
  const bool away = state.starts_with("08") || state.starts_with("57P") || state == "40003";
  return away ? absl::StatusCode::kUnavailable : absl::StatusCode::kInternal;
}

// A part of the address, from the URL unless a flag has replaced it.
std::string PartOf(const shell::ConnectionOptions& options, const std::string& replaced,
                   std::string_view keyword) {
  if (!replaced.empty()) return replaced;
  std::string value;
  PQconninfoOption* const parts = PQconninfoParse(options.url.c_str(), nullptr);
  for (const PQconninfoOption* one = parts; one != nullptr && one->keyword != nullptr; ++one) {
    if (one->keyword == keyword && one->val != nullptr) value = one->val;
  }
  PQconninfoFree(parts);
  return value;
}

void IgnoreNotice(void*, const PGresult*) {}

}  // namespace

void Patience::EndAfter(std::chrono::milliseconds rest) {
  end_ms_ = NowMs() + rest.count();
}

bool Patience::ended() const {
  return NowMs() >= end_ms_;
}

std::string Turned(std::string_view list, int places) {
  std::vector<std::string> parts = absl::StrSplit(std::string(list), ',');
  const auto first = static_cast<size_t>(places) % parts.size();
  std::rotate(parts.begin(), parts.begin() + static_cast<std::ptrdiff_t>(first), parts.end());
  return absl::StrJoin(parts, ",");
}

std::string SqlState(const absl::Status& status) {
  const auto state = status.GetPayload(kStateUrl);
  return state.has_value() ? std::string(*state) : std::string();
}

std::string Explain(const absl::Status& status) {
  const std::string state = SqlState(status);
  return state.empty() ? std::string(status.message())
                       : fmt::format("{} ({})", std::string(status.message()), state);
}

int64_t Rows::Int(int row, int column) const {
  const std::string_view text = Text(row, column);
  int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

absl::Status Session::Connect() {
  shell::ConnectionOptions options = options_.connection;
  options.host = Turned(PartOf(options, options.host, "host"), options_.place);
  options.port = Turned(PartOf(options, options.port, "port"), options_.place);
  prepared_.clear();
  connection_ = std::make_unique<shell::Connection>(shell::Connection::Use::kUser);
  const std::string error = connection_->Open(options);
  if (!error.empty()) {
    connection_.reset();
    return absl::UnavailableError(absl::StripTrailingAsciiWhitespace(error));
  }
  PQsetNoticeReceiver(connection_->raw(), &IgnoreNotice, nullptr);
  return options_.settings.empty() ? absl::OkStatus() : Run(options_.settings).status();
}

absl::Status Session::Lost() const {
  const absl::string_view text = PQerrorMessage(connection_->raw());
  return absl::UnavailableError(text.empty() ? "the connection is lost"
                                             : absl::StripTrailingAsciiWhitespace(text));
}

absl::Status Session::ErrorOf(const PGresult* result) const {
  const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  if (state == nullptr) return Lost();
  std::string text = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  if (const char* const detail = PQresultErrorField(result, PG_DIAG_MESSAGE_DETAIL)) {
    text += fmt::format(": {}", detail);
  }
  absl::Status status(CodeOf(state), text);
  status.SetPayload(kStateUrl, absl::Cord(state));
  return status;
}

absl::Status Session::Await() {
  PGconn* const conn = connection_->raw();
  while (PQisBusy(conn) != 0) {
    pollfd ready{.fd = PQsocket(conn), .events = POLLIN, .revents = 0};
    if (poll(&ready, 1, /*timeout=*/100) > 0 && PQconsumeInput(conn) == 0) return Lost();
    const bool interrupted = options_.ends_on_interrupt && Interrupted();
    if (!interrupted && (options_.patience == nullptr || !options_.patience->ended())) continue;
    if (interrupted) {
      PGcancel* const cancel = PQgetCancel(conn);
      std::array<char, 256> error{};
      PQcancel(cancel, error.data(), error.size());
      PQfreeCancel(cancel);
    }
    // The answer would be taken for the next statement's.
    connection_.reset();
    return absl::CancelledError(interrupted ? "interrupted" : "the server does not answer");
  }
  return absl::OkStatus();
}

absl::StatusOr<Rows> Session::Take() {
  absl::Status status;
  shell::Result last;
  for (;;) {
    RETURN_IF_ERROR(Await());
    shell::Result result(PQgetResult(connection_->raw()));
    if (result == nullptr) break;
    const ExecStatusType kind = PQresultStatus(result.get());
    if (kind == PGRES_FATAL_ERROR || kind == PGRES_BAD_RESPONSE) {
      if (status.ok()) status = ErrorOf(result.get());
      if (connection_->lost()) break;
    }
    last = std::move(result);
    if (kind == PGRES_COPY_IN) break;
  }
  RETURN_IF_ERROR(status);
  if (last == nullptr) return Lost();
  return Rows(std::move(last));
}

absl::StatusOr<Rows> Session::Run(std::string_view sql) {
  if (connection_ == nullptr) return absl::UnavailableError("there is no connection");
  if (PQsendQuery(connection_->raw(), std::string(sql).c_str()) == 0) return Lost();
  return Take();
}

absl::StatusOr<Rows> Session::Query(std::string_view sql, Values values) {
  if (connection_ == nullptr) return absl::UnavailableError("there is no connection");
  PGconn* const conn = connection_->raw();
  auto known = prepared_.find(sql);
  if (known == prepared_.end()) {
    const std::string name = fmt::format("s{}", prepared_.size());
    if (PQsendPrepare(conn, name.c_str(), std::string(sql).c_str(), 0, nullptr) == 0) return Lost();
    RETURN_IF_ERROR(Take().status());
    known = prepared_.emplace(sql, name).first;
  }
  constexpr size_t kValuesMax = 32;
  std::array<const char*, kValuesMax> texts{};
  CHECK_LE(values.size(), kValuesMax);
  size_t count = 0;
  for (const Value& value : values) {
    texts[count++] = value.is_null() ? nullptr : value.text().c_str();
  }
  if (PQsendQueryPrepared(conn, known->second.c_str(), static_cast<int>(count), texts.data(),
                          nullptr, nullptr, /*resultFormat=*/0) == 0) {
    return Lost();
  }
  return Take();
}

absl::Status Session::Transact(absl::FunctionRef<absl::Status()> body) {
  RETURN_IF_ERROR(Run("BEGIN").status());
  RETURN_IF_ERROR(body());
  return Run("COMMIT").status();
}

absl::Status Session::Rollback() {
  if (connection_ == nullptr || PQtransactionStatus(connection_->raw()) == PQTRANS_IDLE) {
    return absl::OkStatus();
  }
  return Run("ROLLBACK").status();
}

absl::Status Session::CopyIn(std::string_view table, std::string_view rows) {
  RETURN_IF_ERROR(Run(fmt::format("COPY {} FROM STDIN", table)).status());
  constexpr size_t kPieceBytes = 1 << 20;
  PGconn* const conn = connection_->raw();
  for (size_t at = 0; at < rows.size(); at += kPieceBytes) {
    const std::string_view piece = rows.substr(at, kPieceBytes);
    if (PQputCopyData(conn, piece.data(), static_cast<int>(piece.size())) != 1) return Lost();
  }
  if (PQputCopyEnd(conn, nullptr) != 1) return Lost();
  return Take().status();
}

}  // namespace steno::workload
