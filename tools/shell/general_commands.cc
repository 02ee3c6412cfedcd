// The commands about the connection, help, and the end.
#include <fmt/format.h>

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
  if (!error.empty()) return call.session->Fail(error + "Previous connection kept");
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
  call.session->Show(CommandHelp());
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
