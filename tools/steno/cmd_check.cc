// steno check: runs CHECK on the server, and prints what it has found.
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "shell/connection.h"
#include "steno/command.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

struct CheckFlags {
  shell::ConnectionOptions connection;
  std::string table;
  bool quiet = false;
};

void PrintCheckProgress(void* /*unused*/, const PGresult* notice) {
  std::fprintf(stderr, "%s\n", PQresultErrorField(notice, PG_DIAG_MESSAGE_PRIMARY));
}

// CHECK calls the functions of indexes, and --table names a table as the database's users do.
enum class CheckPath { kBuiltIn, kInherited };

// Returns false after printing the error.
bool AskServer(const shell::ConnectionOptions& options, CheckPath path, const std::string& sql,
               shell::Table* answer) {
  shell::Connection connection;
  std::string error = connection.Open(options);
  if (error.empty() && path == CheckPath::kInherited) error = connection.UseInheritedPath();
  if (error.empty()) {
    PQsetNoticeReceiver(connection.raw(), &PrintCheckProgress, nullptr);
    if (connection.Select(sql, answer, &error)) return true;
  }
  std::fprintf(stderr, "steno: %s", error.c_str());
  return false;
}

// Returns false after printing the error.
bool FindDatabasesToCheck(const CheckFlags& flags, std::vector<std::string>* databases) {
  const bool only_one = !flags.table.empty() || !flags.connection.database.empty();
  shell::Table names;
  const bool answered = AskServer(
      flags.connection, CheckPath::kBuiltIn,
      only_one ? "SELECT current_database()"
               : "SELECT datname FROM pg_database WHERE NOT datistemplate OR (datallowconn "
                 "AND has_database_privilege(datname::text, 'CONNECT')) ORDER BY datname",
      &names);
  for (const auto& row : names.rows) databases->push_back(row[0].value_or(""));
  return answered;
}

int RunCheck(CheckFlags flags) {
  flags.connection.url = shell::UrlOrDefault(flags.connection.url);
  flags.connection.program = "steno check";
  std::vector<std::string> databases;
  if (!FindDatabasesToCheck(flags, &databases)) return kExitUsage;
  const std::string sql = std::string(flags.quiet ? "CHECK " : "CHECK (VERBOSE) ") +
                          (flags.table.empty() ? "DATABASE" : "TABLE " + flags.table);
  size_t problems = 0;
  bool complete = true;
  for (const std::string& database : databases) {
    if (!flags.quiet) std::fprintf(stderr, "checking database %s\n", database.c_str());
    flags.connection.database = database;
    shell::Table findings;
    complete = AskServer(flags.connection, CheckPath::kInherited, sql, &findings) && complete;
    for (const auto& row : findings.rows) {
      const auto text = [&](size_t column) { return row[column].value_or(""); };
      std::printf("database %s, table %s, %s: %s\n  found:  %s, for example %s\n  repair: %s\n",
                  database.c_str(), text(0).c_str(), text(1).c_str(), text(2).c_str(),
                  text(3).c_str(), text(4).c_str(), text(5).c_str());
    }
    problems += findings.rows.size();
  }
  if (!complete) std::puts("The check is incomplete.");
  if (problems > 0) {
    std::printf("Problems found: %zu. Repair them as shown, then run the check again.\n", problems);
    return kExitFailed;
  }
  if (complete) std::puts("No damage found.");
  return complete ? 0 : kExitUsage;
}

}  // namespace

void AddCheckCommand(CLI::App& app, int* exit_code) {
  auto flags = std::make_shared<CheckFlags>();
  CLI::App* command = app.add_subcommand(
      "check", "Compare indexes, unique keys and foreign keys with the rows, online");
  AddSqlAddress(command, &flags->connection);
  command->add_option("--table", flags->table, "Check only this table, named as in SQL");
  command->add_flag("-q,--quiet", flags->quiet, "Do not report progress");
  command->footer(
      "Checks every database unless --database or --table is given.\n"
      "Exit status: 0 no damage, 1 damage found, 2 the check could not be completed.");
  command->callback([flags, exit_code] { *exit_code = RunCheck(*flags); });
}

}  // namespace steno::tool
