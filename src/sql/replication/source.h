// The publisher that a subscription reads from: a seam, which net/pgclient implements with libpq.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

using SourceRows = std::vector<std::vector<std::optional<std::string>>>;

// Thread-compatible. After an error of class 08 it can only be destroyed, which closes it.
class SourceConnection {
 public:
  struct CopyData {
    std::optional<std::string> message;  // nullopt: none came in time, or the COPY has ended
    bool ended = false;
  };

  virtual ~SourceConnection() = default;
  // Returns the rows of the last statement, or none as soon as a COPY begins.
  virtual Task<SqlResult<SourceRows>> Query(std::string sql) = 0;
  // During a COPY: waits about `wait_us` at most.
  virtual Task<SqlResult<CopyData>> Receive(int64_t wait_us) = 0;
  virtual SqlStatus Send(std::string_view message) = 0;
};

struct SourceOptions {
  std::string connection;  // a URL or key=value string of libpq
  std::string application_name;
  bool replication = false;
  // Called while a method waits; an error ends the wait.
  std::function<SqlStatus()> check_cancel;
};

// Thread-safe.
class SourceConnector {
 public:
  virtual ~SourceConnector() = default;
  // 42601 for a malformed connection string.
  virtual SqlStatus Validate(const std::string& connection) const = 0;
  // The session prints values in a form that reads back exactly. 08006.
  virtual Task<SqlResult<std::unique_ptr<SourceConnection>>> Connect(SourceOptions options) = 0;
};

// Quote for any PostgreSQL, whatever its keywords and standard_conforming_strings are.
std::string QuotedName(std::string_view name);
std::string QuotedText(std::string_view text);
std::string QuotedTexts(const std::vector<std::string>& texts);  // separated by commas

}  // namespace steno::sql
