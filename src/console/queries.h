// Queries: SQL for pages, by the rights of who is logged in. Values come as text.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "console/logins.h"
#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::console {

class LoginGuard;

struct Result {
  std::vector<std::string> columns;
  std::vector<std::vector<std::optional<std::string>>> rows;
  std::string error;                 // empty: it went well
  std::vector<std::string> notices;  // warnings, too
  bool is_cut = false;               // there were more rows
  // "" for NULL, and for what is not there.
  std::string Get(size_t row, size_t column) const;
};

class Queries {
 public:
  Queries(std::unique_ptr<sql::Session> session, uint32_t number)
      : session_(std::move(session)), number_(number) {}

  // The part of its process id that counts the sessions of the node.
  uint32_t number() const { return number_; }

  // A page is for people: rows beyond `rows_max` are cut off.
  Task<Result> Run(std::string sql, size_t rows_max = 500);
  Task<void> Close() { return session_->Close(); }
  // Ends what runs; nothing runs after it. Thread-safe, until Close.
  void Cancel();

 private:
  const std::unique_ptr<sql::Session> session_;
  const uint32_t number_;
  std::atomic<bool> cancelled_ = false;
};

// The console's own sessions, which end early when the node stops. pg_terminate_backend() ends one
// with its login. Thread-safe.
class QuerySessions {
 public:
  // All outlive it.
  QuerySessions(sql::SessionFactory* sessions, LoginGuard* guard, Logins* logins)
      : sessions_(sessions), guard_(guard), logins_(logins) {}

  // Fails if the login rules do not allow the database. The caller must pass the result to Close.
  Task<sql::SqlResult<std::unique_ptr<Queries>>> Open(const Login* login, std::string database,
                                                      std::string peer);
  // The same for the console's own queries, to which no rule applies.
  Task<sql::SqlResult<std::unique_ptr<Queries>>> OpenAsRoot(std::string database, std::string peer);
  Task<void> Close(std::unique_ptr<Queries> queries);
  // Also cancels the sessions that are opened later.
  void CancelAll() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Entry {
    Queries* queries = nullptr;  // null while it opens or closes
    bool is_terminated = false;
  };

  Task<sql::SqlResult<std::unique_ptr<Queries>>> OpenWith(sql::SessionOptions options,
                                                          std::string login_id);
  // Returns a session number that is not in use, if there is one.
  std::optional<uint32_t> Reserve() ABSL_LOCKS_EXCLUDED(mu_);
  void Release(uint32_t number) ABSL_LOCKS_EXCLUDED(mu_);
  // `queries` may be null.
  void Register(uint32_t number, Queries* queries) ABSL_LOCKS_EXCLUDED(mu_);
  void Terminate(uint32_t number) ABSL_LOCKS_EXCLUDED(mu_);

  sql::SessionFactory* const sessions_;
  LoginGuard* const guard_;
  Logins* const logins_;
  absl::Mutex mu_;
  uint32_t next_number_ ABSL_GUARDED_BY(mu_) = 0;
  std::map<uint32_t, Entry> open_ ABSL_GUARDED_BY(mu_);
  bool cancelled_ ABSL_GUARDED_BY(mu_) = false;
};

// `text` as a string literal of SQL, whatever the session's settings.
std::string SqlLiteral(const std::string& text);

}  // namespace steno::console
