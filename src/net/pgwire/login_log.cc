#include "net/pgwire/login_log.h"

#include <string>

#include "absl/strings/escaping.h"
#include "base/logging/entry.h"
#include "base/utf8.h"

namespace steno::pgwire {
namespace {

// Anybody can send names, and must not fill the log with long ones.
std::string_view LoggedName(std::string_view name) {
  constexpr size_t kNameBytesMax = 64;
  return name.substr(0, kNameBytesMax);
}

// Any role can raise a permission error with a message of its choice.
std::string_view LoggedReason(std::string_view reason) {
  constexpr size_t kReasonBytesMax = 1024;
  return utf8::Truncate(reason, kReasonBytesMax);
}

LogEntry EntryOfLogin(LogLevel level, std::string_view message, const Login& login) {
  const std::string_view user = LoggedName(login.user);
  return {
      .level = level,
      .text =
          fmt::format("{} user={} peer={}", message, absl::CEscape(std::string(user)), login.peer),
      .message = message,
      .fields = ClientLogFields(user, LoggedName(login.database), login.process_id, login.peer)};
}

}  // namespace

void LogLogin(const Login& login, bool insecure) {
  const bool is_refused = !login.why_not.empty();
  const bool only_audits = insecure && !is_refused;
  if (only_audits && !HasAuditFile()) return;
  LogEntry entry = is_refused ? EntryOfLogin(LogLevel::kWarn, "pgwire: login refused", login)
                              : EntryOfLogin(LogLevel::kInfo, "pgwire: login", login);
  entry.text += fmt::format(" method={}", login.method);
  entry.fields.push_back({"method", login.method});
  if (!is_refused && !login.identity.empty()) {
    entry.text += fmt::format(" identity=\"{}\"", absl::CEscape(login.identity));
    entry.fields.push_back({"identity", login.identity});
  }
  if (is_refused) {
    const std::string_view reason = LoggedReason(login.why_not);
    entry.text += fmt::format(" reason={}", reason);
    entry.fields.push_back({"detail", reason});
  }
  only_audits ? WriteAudit(entry) : WriteLogAndAudit(entry);
}

void LogRefusedSession(const Login& login, std::string_view sqlstate, bool insecure) {
  LogEntry entry = EntryOfLogin(LogLevel::kInfo, "pgwire: session refused", login);
  entry.text += fmt::format(" method={} sqlstate={}", login.method, sqlstate);
  entry.fields.push_back({"method", login.method});
  entry.fields.push_back({"state_code", sqlstate});
  insecure ? WriteAudit(entry) : WriteLogAndAudit(entry);
}

void LogDenial(const Login& login, std::string_view error) {
  LogEntry entry = EntryOfLogin(LogLevel::kInfo, "pgwire: refused", login);
  const std::string_view reason = LoggedReason(error);
  entry.text += fmt::format(" error=\"{}\"", absl::CEscape(std::string(reason)));
  entry.fields.push_back({"detail", reason});
  WriteLogAndAudit(entry);
}

}  // namespace steno::pgwire
