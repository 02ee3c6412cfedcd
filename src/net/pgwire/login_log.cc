#include "net/pgwire/login_log.h"

#include <string>

#include "absl/strings/escaping.h"
#include "base/logging/entry.h"

namespace steno::pgwire {
namespace {

// Anybody can send names, and must not fill the log with long ones.
std::string_view LoggedName(std::string_view name) {
  constexpr size_t kNameBytesMax = 64;
  return name.substr(0, kNameBytesMax);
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
    entry.text += " reason=" + login.why_not;
    entry.fields.push_back({"detail", login.why_not});
  }
  only_audits ? WriteAudit(entry) : WriteLogAndAudit(entry);
}

void LogDenial(const Login& login, std::string_view error) {
  LogEntry entry = EntryOfLogin(LogLevel::kInfo, "pgwire: refused", login);
  entry.text += fmt::format(" error=\"{}\"", absl::CEscape(std::string(error)));
  entry.fields.push_back({"detail", error});
  WriteLogAndAudit(entry);
}

}  // namespace steno::pgwire
