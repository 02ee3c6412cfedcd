// Queries: SQL for pages, by the rights of who is logged in. Values come as text.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "console/logins.h"
#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::console {

class RuleGuard;

struct Result {
  std::vector<std::string> columns;
  std::vector<std::vector<std::optional<std::string>>> rows;
  std::string error;                 // empty: it went well
  std::vector<std::string> notices;  // warnings, too
  // "" for NULL, and for what is not there.
  std::string Get(size_t row, size_t column) const;
};

class Queries {
 public:
  explicit Queries(std::unique_ptr<sql::Session> session) : session_(std::move(session)) {}

  // A page is for people: rows beyond `rows_max` are cut off.
  Task<Result> Run(std::string sql, size_t rows_max = 500);
  Task<void> Close() { return session_->Close(); }
  // Ends what runs; nothing runs after it. Thread-safe, until Close.
  void Cancel();

 private:
  const std::unique_ptr<sql::Session> session_;
  std::atomic<bool> cancelled_ = false;
};

// The console's own sessions, which end early when the node stops. Thread-safe.
class QuerySessions {
 public:
  // Both outlive it.
  QuerySessions(sql::SessionFactory* sessions, RuleGuard* guard)
      : sessions_(sessions), guard_(guard) {}

  // Fails if the login rules do not allow the database. The caller must pass the result to Close.
  Task<sql::SqlResult<std::unique_ptr<Queries>>> Open(const Login* login, std::string database,
                                                      std::string peer);
  // The same for the console's own queries, to which no rule applies.
  Task<sql::SqlResult<std::unique_ptr<Queries>>> OpenAsRoot(std::string database,
                                                            std::string peer) {
    return OpenAs("root", std::move(database), std::move(peer));
  }
  Task<void> Close(std::unique_ptr<Queries> queries);
  // Also cancels the sessions that are opened later.
  void CancelAll() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  Task<sql::SqlResult<std::unique_ptr<Queries>>> OpenAs(std::string user, std::string database,
                                                        std::string peer);
  void Register(Queries* queries) ABSL_LOCKS_EXCLUDED(mu_);
  void Unregister(Queries* queries) ABSL_LOCKS_EXCLUDED(mu_);

  sql::SessionFactory* const sessions_;
  RuleGuard* const guard_;
  std::atomic<uint32_t> next_number_ = 0;
  absl::Mutex mu_;
  std::set<Queries*> open_ ABSL_GUARDED_BY(mu_);
  bool cancelled_ ABSL_GUARDED_BY(mu_) = false;
};

// `text` as a string literal of SQL, whatever the session's settings.
std::string SqlLiteral(const std::string& text);

}  // namespace steno::console
