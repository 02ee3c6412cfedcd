// Queries: SQL for pages, by the rights of who is logged in. Values come as text.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::console {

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
  // A session of `user` in `database`. Outlived by `sessions`. To be closed.
  static Task<sql::SqlResult<std::unique_ptr<Queries>>> Open(sql::SessionFactory* sessions,
                                                             std::string user, std::string database,
                                                             int32_t process_id, std::string peer);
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

}  // namespace steno::console
