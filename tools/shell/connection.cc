#include "shell/connection.h"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "net/tls/credentials.h"
#include "shell/checked_connect.h"
#include "sql/settings/tool_settings.h"

namespace steno::shell {
namespace {

// Written by the main thread, read by the signal handler.
PGcancel* volatile g_cancel = nullptr;
volatile sig_atomic_t g_fired = 0;

void OnInterrupt(int) {
  g_fired = 1;
  char error[256];
  if (g_cancel != nullptr) PQcancel(g_cancel, error, sizeof error);  // safe in signal handlers
}

void PrintNotice(void*, const char* message) {
  std::fputs(message, stderr);
}

bool IsNumber(Oid type) {
  switch (type) {
    case 20:    // int8
    case 21:    // int2
    case 23:    // int4
    case 26:    // oid
    case 28:    // xid
    case 29:    // cid
    case 700:   // float4
    case 701:   // float8
    case 790:   // money
    case 1700:  // numeric
      return true;
    default:
      return false;
  }
}

std::string ClientOptionsOf(const std::string& url) {
  const char* const from_environment = std::getenv("PGOPTIONS");
  return PartOfUrl(url, "options").value_or(from_environment == nullptr ? "" : from_environment);
}

std::string AuthoritiesOf(const ConnectionOptions& options) {
  if (!options.certs_dir.empty()) return tls::FilesOfNode(options.certs_dir).authorities;
  const char* const from_environment = std::getenv("PGSSLROOTCERT");
  return PartOfUrl(options.url, "sslrootcert")
      .value_or(from_environment == nullptr ? "" : from_environment);
}

// Returns the directory if `certificate` is the file that --certs-dir takes for the role, or "".
std::string CertsDirOf(const std::string& certificate, const std::string& role) {
  const std::string dir = certificate.substr(0, certificate.rfind('/'));
  return tls::FilesOfClient(dir, role).certificate == certificate ? dir : "";
}

std::string AsKeyword(std::string_view keyword, const std::string& value) {
  return fmt::format("{}='{}' ", keyword,
                     absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"'", "\\'"}}));
}

std::string AsOption(const sql::ToolSetting& setting) {
  return fmt::format("-c {}={} ", setting.name, setting.value);
}

std::string AsStatement(const sql::ToolSetting& setting) {
  return fmt::format("SET {} = '{}';", setting.name, setting.value);
}

// PostgreSQL has it since version 14.
constexpr char kIdleSessionTimeout[] = "idle_session_timeout";
constexpr int kIdleSessionTimeoutVersion = 140000;

// PgBouncer refuses all options.
bool RefusesToolOptions(const char* error) {
  return absl::StrContains(error, "unsupported startup") ||
         absl::StrContains(error, kIdleSessionTimeout) ||
         absl::StrContains(error, std::string(sql::kNoTransactionTimeout.name));
}

// The client's own options come last, so that they win.
std::string ToolOptionsWith(const std::string& client_options) {
  std::string options = AsOption(sql::kRunAsOwner);
  for (const sql::ToolSetting& setting : sql::kToolSettings) options += AsOption(setting);
  return options + client_options;
}

}  // namespace

std::string UrlOrDefault(const std::string& url) {
  if (!url.empty()) return url;
  const char* const set = std::getenv("STENO_URL");
  return set == nullptr || *set == '\0' ? kDefaultUrl : set;
}

bool IsUrl(std::string_view text) {
  return text.starts_with("postgresql://") || text.starts_with("postgres://");
}

std::optional<std::string> PartOfUrl(const std::string& url, std::string_view keyword) {
  std::optional<std::string> value;
  PQconninfoOption* const parts = PQconninfoParse(url.c_str(), nullptr);
  for (const PQconninfoOption* one = parts; one != nullptr && one->keyword != nullptr; ++one) {
    if (one->keyword == keyword && one->val != nullptr) value = one->val;
  }
  PQconninfoFree(parts);
  return value;
}

Connection::~Connection() {
  PQfinish(conn_);
}

// Who connects by the options.
std::string UserOf(const ConnectionOptions& options) {
  return options.user.empty() ? PartOfUrl(options.url, "user").value_or("root") : options.user;
}

std::string Connection::Open(const ConnectionOptions& options) {
  // The later value of a keyword wins, and a URL in the first dbname is taken apart.
  std::vector<const char*> keywords = {"dbname", "fallback_application_name", "client_encoding"};
  std::vector<const char*> values = {options.url.c_str(), options.program.c_str(), "UTF8"};
  const std::pair<const char*, const std::string*> parts[] = {{"host", &options.host},
                                                              {"port", &options.port},
                                                              {"user", &options.user},
                                                              {"dbname", &options.database}};
  for (const auto& [keyword, value] : parts) {
    if (value->empty()) continue;
    keywords.push_back(keyword);
    values.push_back(value->c_str());
  }
  const tls::Files files = tls::FilesOfClient(options.certs_dir, UserOf(options));
  const std::pair<const char*, std::string> secured[] = {{"sslmode", "verify-full"},
                                                         {"sslrootcert", files.authorities},
                                                         {"sslcert", files.certificate},
                                                         {"sslkey", files.key}};
  for (const auto& [keyword, value] : secured) {
    if (options.certs_dir.empty()) break;
    keywords.push_back(keyword);
    values.push_back(value.c_str());
  }
  // Sent at the start, so that no inherited timeout can end the session before it is replaced.
  client_options_ = ClientOptionsOf(options.url);
  tool_options_ = ToolOptionsWith(client_options_);
  // The last one that the server accepts is used.
  std::vector<std::string> attempts;
  if (use_ == Use::kTool) {
    attempts = {tool_options_, AsOption(sql::kNoTransactionTimeout) + tool_options_};
  }
  std::string error;
  const auto connect = [&] {
    for (;; attempts.pop_back()) {
      std::vector<const char*> names = keywords;
      std::vector<const char*> texts = values;
      if (!attempts.empty()) {
        names.push_back("options");
        texts.push_back(attempts.back().c_str());
      }
      names.push_back(nullptr);
      texts.push_back(nullptr);
      PGconn* const tried =
          ConnectChecked(names.data(), texts.data(), AuthoritiesOf(options), &error);
      if (attempts.empty() || !RefusesToolOptions(PQerrorMessage(tried))) return tried;
      PQfinish(tried);
    }
  };
  PGconn* conn = connect();
  if (PQstatus(conn) != CONNECTION_OK && PQconnectionNeedsPassword(conn) != 0 &&
      isatty(STDIN_FILENO) != 0) {
    const std::string prompt = std::string("Password for user ") + PQuser(conn) + ": ";
    keywords.push_back("password");
    values.push_back(getpass(prompt.c_str()));
    PQfinish(conn);
    conn = connect();
  }
  if (PQstatus(conn) != CONNECTION_OK) {
    if (error.empty()) error = PQerrorMessage(conn);
    PQfinish(conn);
    return error.empty() ? "cannot connect\n" : error;
  }
  PQsetNoticeProcessor(conn, &PrintNotice, nullptr);
  PQfinish(conn_);
  conn_ = conn;
  authorities_ = AuthoritiesOf(options);
  return ApplyToolSettings();
}

// Repeats the options of the start, which a connection pooler may have dropped.
std::string Connection::ApplyToolSettings() {
  if (use_ != Use::kTool) return {};
  const auto is_clients = [this](std::string_view name) {
    return absl::StrContains(absl::AsciiStrToLower(client_options_),
                             absl::AsciiStrToLower(fmt::format("{}=", name)));
  };
  std::string statements = AsStatement(sql::kBuiltInNamesOnly);
  for (const sql::ToolSetting& setting : sql::kToolSettings) {
    const bool is_known =
        setting.name != kIdleSessionTimeout || PQserverVersion(conn_) >= kIdleSessionTimeoutVersion;
    if (is_known && !is_clients(setting.name)) statements += AsStatement(setting);
  }
  Table role;
  std::string error;
  if (!Fetch(statements + "SHOW role", &role, &error)) return error;
  // Only if needed, because SET ROLE reads the catalog, which fails without a quorum.
  if (role.rows[0][0] != "none" && !is_clients("role")) error = Execute("SET ROLE NONE");
  if (!error.empty()) return error;
  tool_options_ = ToolOptionsWith(client_options_);
  for (const sql::ToolSetting& setting : {sql::kNoTransactionTimeout, sql::kAllRelationKinds}) {
    if (is_clients(setting.name)) continue;
    const Result result(PQexec(conn_, AsStatement(setting).c_str()));
    if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) {
      tool_options_.insert(0, AsOption(setting));
      continue;
    }
    constexpr std::string_view kUnknownSetting = "42704";
    const char* const state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
    if (state == nullptr || state != kUnknownSetting) return PQerrorMessage(conn_);
  }
  return {};
}

std::string Connection::UseBuiltInPath() {
  return Execute(AsStatement(sql::kBuiltInNamesOnly));
}

std::string Connection::Reopen(ConnectionOptions options) {
  if (!options.url.empty()) return Open(options);
  const auto stays = [](const std::string& given, const char* current) {
    return given.empty() || (current != nullptr && given == current);
  };
  // Another server could ask for the password in clear text.
  const bool keeps_password = stays(options.user, PQuser(conn_)) &&
                              stays(options.host, PQhost(conn_)) &&
                              stays(options.port, PQport(conn_));
  // What is in use, so that a URL from the command line need not be kept.
  PQconninfoOption* const used = PQconninfo(conn_);
  for (const PQconninfoOption* one = used; one != nullptr && one->keyword != nullptr; ++one) {
    const std::string_view keyword = one->keyword;
    // The address belongs to the host.
    if (one->val == nullptr || (keyword == "hostaddr" && !options.host.empty())) continue;
    if (keyword == "password" && !keeps_password) continue;
    options.url += AsKeyword(keyword, one->val);
  }
  PQconninfoFree(used);
  // Another role shows its own certificate, or none if it has no file.
  const std::string dir = CertsDirOf(PartOfUrl(options.url, "sslcert").value_or(""), PQuser(conn_));
  if (!dir.empty() && !stays(options.user, PQuser(conn_))) {
    const tls::Files files = tls::FilesOfClient(dir, options.user);
    options.url += AsKeyword("sslcert", files.certificate) + AsKeyword("sslkey", files.key);
  }
  return Open(options);
}

void Connection::SetErrorDetail(std::string_view verbosity, std::string_view context) {
  PQsetErrorVerbosity(conn_, verbosity == "terse"      ? PQERRORS_TERSE
                             : verbosity == "verbose"  ? PQERRORS_VERBOSE
                             : verbosity == "sqlstate" ? PQERRORS_SQLSTATE
                                                       : PQERRORS_DEFAULT);
  PQsetErrorContextVisibility(conn_, context == "never"    ? PQSHOW_CONTEXT_NEVER
                                     : context == "always" ? PQSHOW_CONTEXT_ALWAYS
                                                           : PQSHOW_CONTEXT_ERRORS);
}

bool Connection::Reset() {
  ResetChecked(conn_, authorities_);
  return !lost() && ApplyToolSettings().empty();
}

std::string Connection::database() const {
  const char* name = PQdb(conn_);
  return name == nullptr ? "" : name;
}

void Connection::Run(const std::string& sql, const std::function<void(const Result&)>& on_result) {
  const CancelOnInterrupt cancel(conn_);
  if (PQsendQuery(conn_, sql.c_str()) == 0) {
    on_result(Result(PQmakeEmptyPGresult(conn_, PGRES_FATAL_ERROR)));
    return;
  }
  while (const Result result{PQgetResult(conn_)}) {
    on_result(result);
    if (!lost()) continue;
    // Lost while `on_result` sent rows, say: nothing more comes that would tell.
    if (PQresultStatus(result.get()) != PGRES_FATAL_ERROR) {
      on_result(Result(PQmakeEmptyPGresult(conn_, PGRES_FATAL_ERROR)));
    }
    return;
  }
}

// Returns the rows of the last statement that has any.
bool Connection::Fetch(const std::string& sql, Table* table, std::string* error) {
  bool ok = true;
  Run(sql, [&](const Result& result) {
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_TUPLES_OK) {
      *table = TableOf(result.get());
    } else if (status != PGRES_COMMAND_OK) {
      *error = PQresultErrorMessage(result.get());
      ok = false;
    }
  });
  return ok;
}

std::string Connection::Execute(const std::string& sql) {
  Table ignored;
  std::string error;
  if (Fetch(sql, &ignored, &error)) return {};
  return error.empty() ? "the statement has failed\n" : error;
}

bool Connection::Select(const std::string& sql, Table* table, std::string* error) {
  return use_ == Use::kTool ? Fetch(sql, table, error) : SelectInUsersSession(sql, table, error);
}

// A cursor separates the two steps: DECLARE resolves the query's names under the empty path, and
// FETCH prints those of the result under the user's.
bool Connection::SelectInUsersSession(const std::string& sql, Table* table, std::string* error) {
  Table path;
  if (!Fetch("SHOW search_path", &path, error)) return false;
  const bool in_block = PQtransactionStatus(conn_) != PQTRANS_IDLE;
  const char* const begin = in_block ? "SAVEPOINT steno_shell" : "BEGIN";
  const char* const undo = in_block ? "ROLLBACK TO steno_shell; RELEASE steno_shell" : "ROLLBACK";
  Table rows;
  const bool ok = Fetch(
      fmt::format("{}; SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = 0; "
                  "SET LOCAL steno.max_staleness = 0; SET LOCAL search_path = '';\n"
                  "DECLARE steno_shell NO SCROLL CURSOR FOR {};\n"
                  "SELECT pg_catalog.set_config('search_path', {}, true); "
                  "FETCH ALL FROM steno_shell; CLOSE steno_shell; {}",
                  begin, sql, Literal(path.rows[0][0].value_or("")), in_block ? undo : "COMMIT"),
      &rows, error);
  if (ok) *table = std::move(rows);
  if (PQtransactionStatus(conn_) == PQTRANS_INERROR) *error += Execute(undo);
  return ok;
}

bool Connection::FindOid(std::string_view name, std::string_view type, std::string* oid,
                         std::string* error) {
  Table found;
  const std::string sql =
      fmt::format("SELECT {}::pg_catalog.{}::pg_catalog.oid", Literal(name), type);
  if (!Fetch(sql, &found, error)) return false;
  *oid = found.rows[0][0].value_or("0");
  return true;
}

std::string Connection::Literal(std::string_view text) {
  char* quoted = PQescapeLiteral(conn_, text.data(), text.size());
  std::string out = quoted == nullptr ? "NULL" : quoted;
  PQfreemem(quoted);
  return out;
}

CancelOnInterrupt::CancelOnInterrupt(PGconn* conn) : outer_(g_cancel) {
  g_fired = 0;
  g_cancel = PQgetCancel(conn);
  struct sigaction action{};
  action.sa_handler = &OnInterrupt;
  action.sa_flags = SA_RESTART;
  sigaction(SIGINT, &action, nullptr);
}

CancelOnInterrupt::~CancelOnInterrupt() {
  if (outer_ == nullptr) signal(SIGINT, SIG_DFL);
  PGcancel* const cancel = g_cancel;
  g_cancel = outer_;
  PQfreeCancel(cancel);
}

bool CancelOnInterrupt::fired() {
  return g_fired != 0;
}

Table TableOf(const PGresult* result) {
  Table table;
  const int columns = PQnfields(result);
  for (int i = 0; i < columns; ++i) {
    table.columns.push_back(
        {.name = PQfname(result, i), .right_aligned = IsNumber(PQftype(result, i))});
  }
  for (int row = 0; row < PQntuples(result); ++row) {
    auto& values = table.rows.emplace_back();
    for (int i = 0; i < columns; ++i) {
      if (PQgetisnull(result, row, i) != 0) {
        values.emplace_back(std::nullopt);
      } else {
        values.emplace_back(std::string(PQgetvalue(result, row, i),
                                        static_cast<size_t>(PQgetlength(result, row, i))));
      }
    }
  }
  return table;
}

}  // namespace steno::shell
