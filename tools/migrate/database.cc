#include "migrate/database.h"

#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"

namespace steno::migrate {
namespace {

using ConnectionValues = std::map<std::string, std::string>;

// Also frees `options`, which may be null.
void TakeOptions(PQconninfoOption* options, ConnectionValues* values) {
  for (const PQconninfoOption* one = options; one != nullptr && one->keyword != nullptr; ++one) {
    if (one->val != nullptr) (*values)[one->keyword] = one->val;
  }
  PQconninfoFree(options);
}

// Adds how the connection is secured, if the environment or a service file has chosen that.
void TakeSecurityOptions(PGconn* conn, bool with_password, ConnectionValues* values) {
  PQconninfoOption* const options = PQconninfo(conn);
  for (const PQconninfoOption* one = options; one != nullptr && one->keyword != nullptr; ++one) {
    const std::string name = one->keyword;
    const bool secures = name.starts_with("ssl") || name == "channel_binding" ||
                         name == "gssencmode" || name == "require_auth";
    if (!secures || one->val == nullptr || (name == "sslpassword" && !with_password)) continue;
    if (one->compiled == nullptr || std::string_view(one->val) != one->compiled) {
      (*values)[name] = one->val;
    }
  }
  PQconninfoFree(options);
}

std::string JoinOptions(const ConnectionValues& values) {
  std::string text;
  for (const auto& [name, value] : values) {
    if (value.empty()) continue;
    text += name + "='" + absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"'", "\\'"}}) + "' ";
  }
  return text;
}

}  // namespace

absl::Status Database::Open(const shell::ConnectionOptions& options) {
  options_ = options;
  return SetUp(connection_.Open(options));
}

absl::Status Database::SwitchTo(const std::string& database) {
  shell::ConnectionOptions options = options_;
  options.database = database;
  return SetUp(connection_.Open(options));
}

absl::Status Database::SetUp(const std::string& error_of_login) {
  if (!error_of_login.empty())
    return absl::UnavailableError(absl::StripAsciiWhitespace(error_of_login));
  return Run(
      "SET DateStyle = ISO; SET IntervalStyle = postgres; SET TimeZone = 'UTC'; "
      "SET extra_float_digits = 3; SET bytea_output = hex; SET statement_timeout = 0; "
      "SET row_security = off; SET client_min_messages = error");
}

absl::Status Database::ErrorOfResult(const PGresult* result) {
  const char* message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  if (message == nullptr) message = PQerrorMessage(connection_.raw());
  const absl::string_view text = absl::StripAsciiWhitespace(message);
  if (connection_.lost()) return absl::UnavailableError(text);
  const char* const field = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  const std::string_view state = field == nullptr ? "" : field;
  if (state == "40001" || state == "40P01") return absl::AbortedError(text);
  if (state == "42P01" || state == "42703" || state == "3F000") return absl::NotFoundError(text);
  if (state == "55P03") return absl::DeadlineExceededError(text);
  if (state == "42501") return absl::PermissionDeniedError(text);
  return state == "42710" ? absl::AlreadyExistsError(text) : absl::InvalidArgumentError(text);
}

absl::StatusOr<Rows> Database::Select(const std::string& sql) {
  const shell::Result result(PQexec(connection_.raw(), sql.c_str()));
  if (PQresultStatus(result.get()) == PGRES_FATAL_ERROR) return ErrorOfResult(result.get());
  Rows rows(PQntuples(result.get()));
  for (int row = 0; row < std::ssize(rows); ++row) {
    for (int column = 0; column < PQnfields(result.get()); ++column) {
      rows[row].emplace_back(PQgetvalue(result.get(), row, column));
    }
  }
  return rows;
}

absl::StatusOr<std::string> Database::Value(const std::string& sql) {
  ASSIGN_OR_RETURN(const Rows rows, Select(sql));
  return rows.empty() ? "" : rows[0][0];
}

absl::StatusOr<std::vector<std::string>> Database::Column(const std::string& sql) {
  ASSIGN_OR_RETURN(Rows rows, Select(sql));
  std::vector<std::string> values;
  values.reserve(rows.size());
  for (auto& row : rows) values.push_back(std::move(row[0]));
  return values;
}

absl::StatusOr<std::string> Database::InheritedPath() {
  ASSIGN_OR_RETURN(std::string path, Value("RESET search_path; SHOW search_path"));
  const std::string error = connection_.UseBuiltInPath();
  if (!error.empty()) return absl::UnavailableError(absl::StripAsciiWhitespace(error));
  return path;
}

absl::Status Database::CopyOut(const std::string& query,
                               const std::function<void(std::string_view)>& on_line) {
  RETURN_IF_ERROR(Run("COPY (" + query + ") TO STDOUT"));
  char* line = nullptr;
  for (int size = 0; (size = PQgetCopyData(connection_.raw(), &line, 0)) > 0; PQfreemem(line)) {
    on_line({line, static_cast<size_t>(size)});
  }
  const shell::Result end(PQgetResult(connection_.raw()));
  if (PQresultStatus(end.get()) != PGRES_COMMAND_OK) return ErrorOfResult(end.get());
  return absl::OkStatus();
}

std::string Database::ConnectionString(const std::string& url, bool with_password) {
  PGconn* const conn = connection_.raw();
  ConnectionValues values = {{"host", PQhost(conn)},
                             {"port", PQport(conn)},
                             {"user", PQuser(conn)},
                             {"dbname", PQdb(conn)}};
  TakeSecurityOptions(conn, with_password, &values);
  TakeOptions(PQconninfoParse(url.c_str(), nullptr), &values);
  values["password"] = with_password ? password() : "";
  return JoinOptions(values);
}

std::string Database::DumpConnectionString(const std::string& url) {
  // The later value of a keyword wins.
  const char* const options = PQoptions(connection_.raw());
  return ConnectionString(url, /*with_password=*/false) +
         JoinOptions({{"options", options == nullptr ? "" : options}});
}

std::string Database::PeerConnectionString() {
  ConnectionValues used;
  TakeOptions(PQconninfo(connection_.raw()), &used);
  ConnectionValues values = {{"password", password()}};
  for (const char* name : {"host", "hostaddr", "port", "user", "dbname"}) values[name] = used[name];
  TakeSecurityOptions(connection_.raw(), /*with_password=*/true, &values);
  return JoinOptions(values);
}

std::string Database::CurrentConnectionString(const std::string& more_options) {
  ConnectionValues values;
  TakeOptions(PQconninfo(connection_.raw()), &values);
  values.erase("password");
  values["options"] = connection_.tool_options() + " " + more_options;
  return JoinOptions(values);
}

}  // namespace steno::migrate
