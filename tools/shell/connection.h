// A client's connection: libpq, with Ctrl-C.
//
// The SQL that a command writes itself resolves only built-in names, and does not depend on the
// settings of the database or the role (sql/settings/tool_settings.h). Otherwise the owner of a
// database could make root run her functions.
//
// While a statement runs, SIGINT sends a CancelRequest instead of ending the process. Not
// thread-safe; one a process, because a signal handler cannot tell two apart.
#pragma once

#include <libpq-fe.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "shell/table_printer.h"

namespace steno::shell {

struct ClearResult {
  void operator()(PGresult* result) const { PQclear(result); }
};
using Result = std::unique_ptr<PGresult, ClearResult>;

inline constexpr char kDefaultUrl[] = "postgresql://root@127.0.0.1:5433/defaultdb";
// `url`, or where it is empty $STENO_URL, else kDefaultUrl.
std::string UrlOrDefault(const std::string& url);
// Whether it is of libpq's form for URLs.
bool IsUrl(std::string_view text);
// Returns the value that `url` gives to a keyword of libpq.
std::optional<std::string> PartOfUrl(const std::string& url, std::string_view keyword);

// Where to connect: a URL or key=value string of libpq, and what replaces parts of it unless empty.
struct ConnectionOptions {
  std::string url;
  std::string host;
  std::string port;
  std::string user;
  std::string database;
  // With ca.crt, client.USER.crt and client.USER.key: encrypts, and checks the server's name.
  std::string certs_dir;
  std::string program = "steno sql";  // application_name, unless the URL has one
};

class Connection {
 public:
  enum class Use {
    kTool,  // the command writes all statements, so the whole session has the settings of tools
    kUser,  // the statements and settings are the user's, and only Select is protected
  };

  Connection() = default;
  explicit Connection(Use use) : use_(use) {}
  ~Connection();
  Connection(const Connection&) = delete;

  // Connects; the text of the error, or empty.
  std::string Open(const ConnectionOptions& options);
  // Connects anew, as before where `options` do not say otherwise. After an error the connection
  // is the one of before.
  std::string Reopen(ConnectionOptions options);
  // Tries to connect again as before, after the connection was lost.
  bool Reset();
  PGconn* raw() { return conn_; }
  bool lost() const { return PQstatus(conn_) != CONNECTION_OK; }
  std::string database() const;
  // What errors tell: \set VERBOSITY and SHOW_CONTEXT.
  void SetErrorDetail(std::string_view verbosity, std::string_view context);

  // Sends `sql` as one Query, and gives its results one by one, COPY states included: the caller
  // finishes a COPY before it returns from `on_result`.
  void Run(const std::string& sql, const std::function<void(const Result&)>& on_result);
  // Runs statements whose rows do not matter. Returns the error, or an empty string.
  std::string Execute(const std::string& sql);
  // Runs a query of the command's own: its table, or the error. With Use::kUser, names in the
  // result are printed as the user's search_path has them.
  bool Select(const std::string& sql, Table* table, std::string* error);
  // Looks up a name that the user has typed. `type` is regclass or another OID alias type.
  bool FindOid(std::string_view name, std::string_view type, std::string* oid, std::string* error);
  // Use::kTool: the bodies of users' functions need the search_path of the database and the role.
  // A statement that runs under it must qualify all names of its own. Both return as Execute does.
  std::string UseInheritedPath() { return Execute("RESET search_path"); }
  std::string UseBuiltInPath();
  // Use::kTool: libpq's `options` that give another program these settings, except the path.
  const std::string& tool_options() const { return tool_options_; }
  // 'text' for use within SQL.
  std::string Literal(std::string_view text);

 private:
  std::string ApplyToolSettings();
  bool Fetch(const std::string& sql, Table* table, std::string* error);
  bool SelectInUsersSession(const std::string& sql, Table* table, std::string* error);

  const Use use_ = Use::kTool;
  PGconn* conn_ = nullptr;
  std::string authorities_;     // the path in sslrootcert
  std::string client_options_;  // from the URL or PGOPTIONS
  std::string tool_options_;
};

// While one lives, SIGINT cancels what runs on `conn`; `fired()` says whether it did. It can nest.
class CancelOnInterrupt {
 public:
  explicit CancelOnInterrupt(PGconn* conn);
  ~CancelOnInterrupt();
  CancelOnInterrupt(const CancelOnInterrupt&) = delete;
  static bool fired();

 private:
  PGcancel* const outer_;
};

// The table of a result of rows.
Table TableOf(const PGresult* result);

}  // namespace steno::shell
