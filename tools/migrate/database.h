// One end of a migration.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "shell/connection.h"

namespace steno::migrate {

using Rows = std::vector<std::vector<std::string>>;  // NULL is ""

// Independent of the order of the rows.
struct TableChecksum {
  int64_t rows = 0;
  uint64_t sum = 0;
  friend bool operator==(const TableChecksum&, const TableChecksum&) = default;
};

class Database {
 public:
  // Also makes both ends print values alike, and names with their schemas.
  absl::Status Open(const shell::ConnectionOptions& options);

  // Errors: Aborted if the transaction can be retried, AlreadyExists for a duplicate object, and
  // Unavailable if the connection is lost.
  absl::StatusOr<Rows> Select(const std::string& sql);
  absl::Status Run(const std::string& sql) { return Select(sql).status(); }
  // Returns the first value, or "" if there is no row.
  absl::StatusOr<std::string> Value(const std::string& sql);
  // Returns the first value of each row.
  absl::StatusOr<std::vector<std::string>> Column(const std::string& sql);
  absl::StatusOr<TableChecksum> Checksum(const std::string& query);
  std::string Literal(const std::string& text) { return connection_.Literal(text); }

  // Returns a connection string for `url` that needs nothing from this process's environment.
  std::string ConnectionString(const std::string& url, bool with_password);
  // Returns all options of this connection but its password, for a program on this machine.
  std::string CurrentConnectionString();
  std::string password() { return PQpass(connection_.raw()); }

 private:
  absl::Status ErrorOfResult(const PGresult* result);

  shell::Connection connection_;
};

}  // namespace steno::migrate
