#include "console/logins.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "auth/verifier.h"

namespace steno::console {
namespace {

constexpr size_t kSecretBytes = 32;
constexpr int64_t kHourNs = 3'600'000'000'000;

std::string NewSecret() {
  return absl::BytesToHexString(auth::RandomBytes(kSecretBytes));
}

}  // namespace

std::string Logins::Begin(Login login, int64_t now_ns) {
  std::string id = NewSecret();
  absl::MutexLock lock(&mu_);
  std::erase_if(all_, [now_ns](const auto& entry) { return entry.second.ends_ns <= now_ns; });
  size_t count = 0;
  auto oldest = all_.end();
  for (auto it = all_.begin(); it != all_.end(); ++it) {
    if (it->second.user != login.user) continue;
    if (count++ == 0 || it->second.ends_ns < oldest->second.ends_ns) oldest = it;
  }
  if (count >= kLoginsPerRoleMax) all_.erase(oldest);
  login.id = id;
  login.token = NewSecret();
  login.ends_ns = now_ns + kHours * kHourNs;
  all_[id] = std::move(login);
  return id;
}

std::optional<Login> Logins::Find(std::string_view id, int64_t now_ns) const {
  absl::MutexLock lock(&mu_);
  const auto found = all_.find(id);
  if (found == all_.end() || found->second.ends_ns <= now_ns) return std::nullopt;
  return found->second;
}

void Logins::SetNotice(std::string_view id, Notice notice) {
  absl::MutexLock lock(&mu_);
  const auto found = all_.find(id);
  if (found != all_.end()) found->second.notice = std::move(notice);
}

void Logins::End(std::string_view id) {
  absl::MutexLock lock(&mu_);
  const auto found = all_.find(id);
  if (found != all_.end()) all_.erase(found);
}

std::set<std::pair<std::string, std::string>> Logins::Passwords(int64_t now_ns) const {
  std::set<std::pair<std::string, std::string>> passwords;
  absl::MutexLock lock(&mu_);
  for (const auto& [id, login] : all_) {
    if (login.ends_ns > now_ns && !login.verifier.empty()) {
      passwords.emplace(login.user, login.verifier);
    }
  }
  return passwords;
}

void Logins::EndAllWith(const std::string& verifier, const std::string& user) {
  absl::MutexLock lock(&mu_);
  std::erase_if(all_, [&](const auto& entry) {
    return entry.second.user == user && entry.second.verifier == verifier;
  });
}

std::string CookieOf(std::string_view header, std::string_view name) {
  while (!header.empty()) {
    const size_t end = std::min(header.find(';'), header.size());
    std::string_view cookie = header.substr(0, end);
    header.remove_prefix(std::min(end + 1, header.size()));
    cookie.remove_prefix(std::min(cookie.find_first_not_of(' '), cookie.size()));
    if (cookie.size() > name.size() && cookie.starts_with(name) && cookie[name.size()] == '=') {
      return std::string(cookie.substr(name.size() + 1));
    }
  }
  return "";
}

}  // namespace steno::console
