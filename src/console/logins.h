// Logins: who is logged in to the console of this node, by a cookie that only the browser has.
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno::console {

// The outcome of a form, for the page that follows it.
struct Notice {
  std::string text;
  bool is_failure = false;
};

struct Login {
  std::string user;
  std::string database;  // that pages are about where they name none
  // What the password was checked with, so that the login ends with that; empty: nobody asked.
  std::string verifier;
  std::string token = {};  // what this user's forms carry, and nobody else knows
  int64_t ends_ns = 0;
  std::string bearer = {};  // the JWT that it was made with, in place of a password
  std::string id = {};      // in its cookie
  Notice notice = {};
};

class Logins {
 public:
  static constexpr int64_t kHours = 8;
  // Beyond it, the role's oldest login ends. No role can end those of another.
  static constexpr size_t kLoginsPerRoleMax = 100;

  // Gives what names it from now on. Sets what has a default.
  std::string Begin(Login login, int64_t now_ns) ABSL_LOCKS_EXCLUDED(mu_);
  std::optional<Login> Find(std::string_view id, int64_t now_ns) const ABSL_LOCKS_EXCLUDED(mu_);
  void SetNotice(std::string_view id, Notice notice) ABSL_LOCKS_EXCLUDED(mu_);
  void End(std::string_view id) ABSL_LOCKS_EXCLUDED(mu_);
  // The roles and verifiers of the logins that were made with a password.
  std::set<std::pair<std::string, std::string>> Passwords(int64_t now_ns) const
      ABSL_LOCKS_EXCLUDED(mu_);
  void EndAllWith(const std::string& verifier, const std::string& user) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  mutable absl::Mutex mu_;
  std::map<std::string, Login, std::less<>> all_ ABSL_GUARDED_BY(mu_);
};

// The value of the cookie of that name; empty: there is none.
std::string CookieOf(std::string_view header, std::string_view name);

}  // namespace steno::console
