// The commands about the connection, help, and the end.
#include <fmt/format.h>
#include <unistd.h>

#include <iterator>
#include <utility>

#include "shell/commands.h"
#include "shell/session.h"
#include "shell/sql_help.h"

namespace steno::shell {
namespace {

// \c [DATABASE|URL [USER [HOST [PORT]]]]: what is missing, or `-`, stays.
bool Connect(const CommandCall& call) {
  ConnectionOptions options;
  std::string* const parts[] = {&options.database, &options.user, &options.host, &options.port};
  for (size_t i = 0; i < std::size(parts); ++i) {
    const std::string argument = call.command.Argument(i);
    if (argument != "-") *parts[i] = argument;
  }
  if (options.database.find("://") != std::string::npos) {
    options.url = std::exchange(options.database, {});
  }
  Connection& connection = call.session->connection();
  const std::string error = connection.Reopen(options);
  if (!error.empty()) {
    // The rest of a script is meant for the other database or role.
    call.session->StopScripts();
    return call.session->Fail(error + "Previous connection kept");
  }
  call.session->Remark(fmt::format("You are now connected to database \"{}\" as user \"{}\".",
                                   connection.database(), PQuser(connection.raw())));
  return true;
}

bool TellConnection(const CommandCall& call) {
  PGconn* const conn = call.session->connection().raw();
  call.session->output().Write(
      fmt::format("You are connected to database \"{}\" as user \"{}\" on host \"{}\" at port "
                  "\"{}\".\n",
                  call.session->connection().database(), PQuser(conn), PQhost(conn), PQport(conn)));
  return true;
}

bool ShowSqlHelp(const CommandCall& call) {
  const std::string help = SqlHelp(call.command.rest);
  if (!help.empty()) {
    call.session->Show(help);
    return true;
  }
  return call.session->Fail(
      fmt::format("No help available for \"{}\".\nTry \\h with no arguments to see available help.",
                  call.command.rest));
}

bool ShowCommandHelp(const CommandCall& call) {
  call.session->Show(CommandHelp() + call.session->extra_command().help);
  return true;
}

// Sends a SCRAM verifier, so that the password reaches neither the server nor the history.
bool ChangePassword(const CommandCall& call) {
  Connection& connection = call.session->connection();
  const std::string role = call.command.Argument(0);
  Table found;
  std::string error;
  const std::string name = role.empty() ? "current_user" : connection.Literal(role) + "::regrole";
  if (!connection.Select(
          fmt::format("SELECT rolname, quote_ident(rolname) FROM pg_catalog.pg_roles "
                      "WHERE {} = {}",
                      role.empty() ? "rolname" : "oid", name),
          &found, &error) ||
      found.rows.empty()) {
    return call.session->Fail(error.empty() ? "\\password: the role does not exist" : error);
  }
  const std::string user = found.rows[0][0].value_or("");
  const auto ask = [](const std::string& prompt) {
    const char* const typed = getpass(prompt.c_str());
    return std::string(typed == nullptr ? "" : typed);
  };
  const std::string password = ask(fmt::format("Enter new password for user \"{}\": ", user));
  if (password != ask("Enter it again: ")) return call.session->Fail("Passwords didn't match.");
  if (password.empty()) return call.session->Fail("\\password: the password is empty");
  char* const verifier =
      PQencryptPasswordConn(connection.raw(), password.c_str(), user.c_str(), "scram-sha-256");
  if (verifier == nullptr) return call.session->Fail(PQerrorMessage(connection.raw()));
  const std::string sql = fmt::format("ALTER ROLE {} PASSWORD {}", found.rows[0][1].value_or(""),
                                      connection.Literal(verifier));
  PQfreemem(verifier);
  connection.Run(sql, [&](const Result& result) { error += PQresultErrorMessage(result.get()); });
  return error.empty() || call.session->Fail(error);
}

bool ShowLastError(const CommandCall& call) {
  const std::string& error = call.session->last_error();
  call.session->output().Write(error.empty() ? "There is no previous error.\n" : error);
  return true;
}

bool Quit(const CommandCall& call) {
  call.session->Quit();
  return true;
}

// pg_dump brackets a dump with these, so that a server cannot smuggle commands into it.
bool Restrict(const CommandCall& call) {
  if (call.command.rest.empty()) return call.session->Fail("\\restrict: missing required argument");
  call.session->set_restrict_key(call.command.rest);
  return true;
}

bool Unrestrict(const CommandCall& call) {
  const std::string& key = call.session->restrict_key();
  if (key.empty()) return call.session->Fail("\\unrestrict: not currently in restricted mode");
  if (key != call.command.rest) return call.session->Fail("\\unrestrict: wrong key");
  call.session->set_restrict_key("");
  return true;
}

constexpr CommandEntry kGeneralCommands[] = {
    {"c connect", "\\c [DATABASE|URL [USER]]", "connect again", Connect},
    {"conninfo", "\\conninfo", "this connection", TellConnection},
    {"password", "\\password [ROLE]", "change a password without showing it", ChangePassword},
    {"errverbose", "\\errverbose", "show the last error with all its fields", ShowLastError},
    {"restrict", "\\restrict KEY", "refuse backslash commands until \\unrestrict", Restrict},
    {"unrestrict", "\\unrestrict KEY", "allow them again", Unrestrict},
    {"h", "\\h [STATEMENT]", "what SQL there is", ShowSqlHelp},
    {"? help", "\\?", "this", ShowCommandHelp},
    {"q quit", "\\q", "leave", Quit},
};

}  // namespace

std::span<const CommandEntry> GeneralCommands() {
  return kGeneralCommands;
}

}  // namespace steno::shell
