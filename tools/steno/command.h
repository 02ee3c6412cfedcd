// What the subcommands share: each adds itself to the command line and, when chosen, leaves its
// exit code in *exit_code. Every flag can also come from the environment, as STENO_<FLAG>.
#pragma once

#include <cstdint>
#include <string>

#include <CLI/CLI.hpp>

#include "net/rpc/rpc.h"

namespace steno::tool {

// Exit codes: 0 success, 1 a failed command, 2 wrong use of the command line.
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;
// Commands that run others: they have no lock, or have lost it; there is no such command.
inline constexpr int kExitNotHeld = 75;
inline constexpr int kExitNoCommand = 127;

// The connection flags of commands that administer a node. sql_address.h has the same for SQL.
struct HostFlags {
  std::string host = "127.0.0.1:26257";
  std::string certs_dir;
  bool insecure = false;
  std::string port = {};
  std::string url = {};
  // Set by Resolve: the host that the flags have named, and its port if that is the SQL port.
  std::string named_host = {};
  std::string named_sql_port = {};
  void AddTo(CLI::App* command);
  // Makes `host` the node's inter-node address, whichever of its addresses the flags name. Returns
  // 0, or an exit code after saying why.
  int Resolve();
  // 0, or kExitUsage after saying why (no address, neither certificates nor --insecure).
  int Check() const;
  // Files of root, or else of the node whose directory it is; empty with --insecure.
  rpc::Certificates certificates() const;
};

// The name of a flag's environment variable: "max-offset" -> "STENO_MAX_OFFSET".
std::string EnvironmentName(const std::string& flag);
// Adds an option that its environment variable can set too, with its default shown in --help.
template <typename T>
CLI::Option* AddFlag(CLI::App* command, const std::string& name, T& value,
                     const std::string& help) {
  return command->add_option("--" + name, value, help)
      ->envname(EnvironmentName(name))
      ->capture_default_str();
}
inline CLI::Option* AddSwitch(CLI::App* command, const std::string& name, bool& value,
                              const std::string& help) {
  return command->add_flag("--" + name, value, help)->envname(EnvironmentName(name));
}
// Adds --defaults, whose value is "steno" or "postgres".
void AddDefaultsFlag(CLI::App* command, std::string& defaults);
// --locale, for the commands that create a cluster.
void AddLocaleFlag(CLI::App* command, std::string& locale);
// Whether the option of `command` was given as a flag, and not by its environment variable.
bool IsOnCommandLine(const CLI::App* command, const CLI::Option* option);
// Makes the flag --insecure override the variable of --certs-dir, and the reverse.
// REQUIRES: `command` has both options.
void PreferSecurityFlagsToVariables(CLI::App* command);

void AddStartCommands(CLI::App& app, int* exit_code);
void AddInitCommand(CLI::App& app, int* exit_code);
void AddSqlCommand(CLI::App& app, int* exit_code);
void AddImportCommand(CLI::App& app, int* exit_code);
void AddMigrateCommand(CLI::App& app, int* exit_code);
void AddBackupCommands(CLI::App& app, int* exit_code);
void AddCheckCommand(CLI::App& app, int* exit_code);
void AddWorkloadCommand(CLI::App& app, int* exit_code);
void AddNodeCommand(CLI::App& app, int* exit_code);
void AddClusterCommand(CLI::App& app, int* exit_code);
void AddDebugCommand(CLI::App& app, int* exit_code);
void AddDebugBundleCommand(CLI::App& debug, int* exit_code);
void AddDebugRecoverCommand(CLI::App& debug, int* exit_code);
void AddDemoCommand(CLI::App& app, int* exit_code);
void AddSimCommand(CLI::App& app, int* exit_code);
void AddCertCommand(CLI::App& app, int* exit_code);
void AddLockCommands(CLI::App& app, int* exit_code);
void AddWatchCommand(CLI::App& app, int* exit_code);
void AddVersionCommand(CLI::App& app, int* exit_code);
// Both read the flags of all commands from `app` when they run.
void AddHelpCommand(CLI::App& app, int* exit_code);
void AddCompletionCommand(CLI::App& app, int* exit_code);

}  // namespace steno::tool
