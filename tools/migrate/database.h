// One end of a migration.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "shell/connection.h"

namespace steno::migrate {

using Rows = std::vector<std::vector<std::string>>;  // NULL is ""

class Database {
 public:
  // Also makes both ends print values alike, and names with their schemas.
  absl::Status Open(const shell::ConnectionOptions& options);
  // Replaces the session by one in another database. If the login fails, the session stays.
  absl::Status SwitchTo(const std::string& database);

  // Errors: Aborted if the transaction can be retried, AlreadyExists for a duplicate object,
  // NotFound for a missing schema, table or column, PermissionDenied, DeadlineExceeded after
  // lock_timeout, and Unavailable if the connection is lost.
  absl::StatusOr<Rows> Select(const std::string& sql);
  absl::Status Run(const std::string& sql) { return Select(sql).status(); }
  // Returns the first value, or "" if there is no row.
  absl::StatusOr<std::string> Value(const std::string& sql);
  // Returns the first value of each row.
  absl::StatusOr<std::vector<std::string>> Column(const std::string& sql);
  // Passes each row of the query to `on_line`, in COPY's text format.
  absl::Status CopyOut(const std::string& query,
                       const std::function<void(std::string_view)>& on_line);
  std::string Literal(const std::string& text) { return connection_.Literal(text); }

  // Returns a connection string for `url` that needs nothing from this process's environment.
  std::string ConnectionString(const std::string& url, bool with_password);
  // Returns the same without the password, and with the settings that this session began with.
  std::string DumpConnectionString(const std::string& url);
  // Returns all options of this connection but its password, for a program on this machine.
  // The program gets the settings of tools, and then `more_options`.
  std::string CurrentConnectionString(const std::string& more_options = "");
  // Returns the hosts, the role, the database and the security of this connection, for a server.
  std::string PeerConnectionString();
  // Returns the search_path of the database and the role.
  absl::StatusOr<std::string> InheritedPath();
  int version() { return PQserverVersion(connection_.raw()); }
  std::string password() { return PQpass(connection_.raw()); }

 private:
  absl::Status SetUp(const std::string& error_of_login);
  absl::Status ErrorOfResult(const PGresult* result);

  shell::Connection connection_;
  shell::ConnectionOptions options_;
};

}  // namespace steno::migrate
