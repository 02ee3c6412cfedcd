// The commands that work on the statement that is typed: \g and its kin, \e, \watch, \p, \r.
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <charconv>
#include <cmath>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "absl/cleanup/cleanup.h"
#include "shell/commands.h"
#include "shell/session.h"

namespace steno::shell {
namespace {

// What is typed, which is used up; else what was sent last, as psql does.
std::string TakeStatement(const CommandCall& call) {
  const bool typed = !call.splitter->pending().empty();
  const std::string pending = call.splitter->TakePending();
  return typed ? pending : call.session->last_sql();
}

// \g [(SETTING=VALUE ...)] [FILE|'|COMMAND']: for this statement alone.
bool Go(const CommandCall& call) {
  ShellSession* const session = call.session;
  const std::string sql = TakeStatement(call);
  if (sql.empty()) return true;
  const PrintSettings settings = session->print();
  bool ok = true;
  if (call.command.name == "gx") SetPrint("expanded", "on", &session->print());
  std::string target = call.command.rest;
  if (target.starts_with('(')) {
    const size_t end = std::min(target.find(')'), target.size());
    const std::string options = target.substr(1, end - 1);
    target.erase(0, std::min(target.find_first_not_of(' ', end + 1), target.size()));
    for (const std::string& option : ParseBackslash("g " + options).arguments) {
      const size_t equals = option.find('=');
      const auto value = equals == std::string::npos
                             ? std::nullopt
                             : std::optional<std::string>(option.substr(equals + 1));
      const Answer answer = SetPrint(option.substr(0, equals), value, &session->print());
      if (!answer.ok) ok = session->Fail(answer.text);
    }
  }
  const auto lookup = [session](std::string_view name) { return session->variables().Find(name); };
  if (!target.starts_with('|')) {
    const BackslashCommand file = ParseBackslash("g " + target, lookup, /*evaluated=*/1);
    if (!file.error.empty()) ok = session->Fail(file.error);
    target = file.Argument(0);
  }
  if (ok) ok = target.empty() ? session->RunSql(sql) : session->RunSqlInto(sql, target);
  session->print() = settings;
  return ok;
}

bool RunCells(const CommandCall& call) {
  const std::string sql = TakeStatement(call);
  std::vector<std::string> statements;
  const bool ok = call.session->RunSql(sql, [&](const PGresult* result) {
    for (const auto& row : TableOf(result).rows) {
      for (const auto& cell : row) {
        if (cell.has_value()) statements.push_back(*cell);
      }
    }
    return true;
  });
  if (!ok) return false;
  bool all = true;
  for (const std::string& statement : statements) {
    all = call.session->RunSql(statement) && all;
    call.session->set_last_sql(sql);
    const bool stops = !all && call.session->variables().IsOn("ON_ERROR_STOP");
    if (stops || CancelOnInterrupt::fired()) return false;
  }
  return all;
}

bool SetFromRow(const CommandCall& call) {
  const std::string prefix = call.command.Argument(0);
  return call.session->RunSql(TakeStatement(call), [&](const PGresult* result) {
    const Table table = TableOf(result);
    if (table.rows.size() != 1) {
      return call.session->Fail(table.rows.empty() ? "no rows returned for \\gset"
                                                   : "more than one row returned for \\gset");
    }
    for (size_t i = 0; i < table.columns.size(); ++i) {
      const std::string name = prefix + table.columns[i].name;
      const auto& value = table.rows[0][i];
      if (!value.has_value()) {
        call.session->variables().Unset(name);
        continue;
      }
      const std::string error = call.session->variables().Set(name, value);
      if (!error.empty()) return call.session->Fail(error);
    }
    return true;
  });
}

// Tells the columns without running the statement.
bool DescribeResult(const CommandCall& call) {
  PGconn* const conn = call.session->connection().raw();
  const std::string sql = TakeStatement(call);
  const absl::Cleanup remembers = [&] { call.session->set_last_sql(sql); };
  Result result(PQprepare(conn, "", sql.c_str(), 0, nullptr));
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) {
    result.reset(PQdescribePrepared(conn, ""));
  }
  if (PQresultStatus(result.get()) != PGRES_COMMAND_OK) {
    return call.session->Fail(PQresultErrorMessage(result.get()));
  }
  std::string columns;
  for (int i = 0; i < PQnfields(result.get()); ++i) {
    columns += fmt::format("{}({}, {}, {}, {})", i == 0 ? "" : ", ", i,
                           call.session->connection().Literal(PQfname(result.get(), i)),
                           PQftype(result.get(), i), PQfmod(result.get(), i));
  }
  if (columns.empty()) {
    call.session->Remark("The command has no result, or the result has no columns.");
    return true;
  }
  return call.session->RunSql(fmt::format(
      "SELECT name AS \"Column\", pg_catalog.format_type(type::pg_catalog.oid, modifier) AS "
      "\"Type\" FROM (VALUES {}) AS c (i, name, type, modifier) ORDER BY i",
      columns));
}

// False: interrupted.
bool Sleep(PGconn* conn, double seconds) {
  const CancelOnInterrupt interrupt(conn);
  poll(nullptr, 0, static_cast<int>(std::lround(seconds * 1000)));
  return !CancelOnInterrupt::fired();
}

bool Watch(const CommandCall& call) {
  constexpr double kSecondsMin = 0.1;
  constexpr double kSecondsMax = 86400;
  ShellSession* const session = call.session;
  double seconds = 2;
  const std::string argument = call.command.Argument(0);
  if (!argument.empty()) {
    const char* const end = argument.data() + argument.size();
    const auto [at, error] = std::from_chars(argument.data(), end, seconds);
    if (error != std::errc() || at != end || seconds < kSecondsMin || seconds > kSecondsMax) {
      return session->Fail(
          fmt::format("\\watch: expected seconds, {} at least, not \"{}\"", kSecondsMin, argument));
    }
  }
  const std::string sql = TakeStatement(call);
  if (sql.empty()) return session->Fail("\\watch cannot be used with an empty query");
  for (;;) {
    const std::time_t time = std::time(nullptr);
    session->output().Write(
        fmt::format("{:%a %b %e %H:%M:%S %Y} (every {}s)\n\n", fmt::localtime(time), seconds));
    const bool ok = session->RunSql(sql, [session](const PGresult* result) {
      // A pager would stop here.
      session->output().Write(PrintTable(TableOf(result), session->print().table));
      return true;
    });
    if (CancelOnInterrupt::fired()) return true;
    if (!ok || session->lost()) return false;
    if (!Sleep(session->connection().raw(), seconds)) return true;
  }
}

std::string EditorCommand() {
  for (const char* name : {"PSQL_EDITOR", "EDITOR", "VISUAL"}) {
    const char* const command = std::getenv(name);
    if (command != nullptr && *command != '\0') return command;
  }
  return "vi";
}

// Changes when the file is saved. A missing file has a value of its own.
std::pair<std::filesystem::file_time_type, uintmax_t> FileVersion(const std::string& path) {
  std::error_code missing;
  return {std::filesystem::last_write_time(path, missing),
          std::filesystem::file_size(path, missing)};
}

enum class IfUnsaved { kKeep, kDiscard };

// \e [FILE]: edits FILE, or the statement in a file that goes. What comes back is read as if it was
// typed, so that it runs if it ends with a semicolon.
bool EditFile(const CommandCall& call, std::string path, const std::string& statement,
              IfUnsaved if_unsaved) {
  const bool temporary = path.empty();
  if (temporary) {
    const char* const directory = std::getenv("TMPDIR");
    path = fmt::format("{}/steno.edit.XXXXXX.sql", directory == nullptr ? "/tmp" : directory);
    constexpr int kSuffixBytes = 4;
    const int file = mkstemps(path.data(), kSuffixBytes);
    if (file < 0) return call.session->Fail(fmt::format("{}: cannot be written", path));
    close(file);
    std::ofstream(path) << statement << "\n";
    // A quick editor could save within the resolution of the file's time.
    std::error_code error;
    std::filesystem::last_write_time(path, FileVersion(path).first - std::chrono::seconds(2),
                                     error);
    if (error) return call.session->Fail(fmt::format("{}: {}", path, error.message()));
  }
  const auto version = FileVersion(path);
  std::string quoted = path;
  for (size_t at = 0; (at = quoted.find('\'', at)) != std::string::npos; at += 4) {
    quoted.replace(at, 1, "'\\''");
  }
  const int status = std::system(fmt::format("{} '{}'", EditorCommand(), quoted).c_str());
  std::ifstream file(path);
  std::string text(std::istreambuf_iterator<char>(file), {});
  const bool saved = FileVersion(path) != version;
  if (temporary) unlink(path.c_str());
  if (status != 0) return call.session->Fail(fmt::format("\\e: \"{}\" failed", EditorCommand()));
  while (text.ends_with('\n')) text.pop_back();
  if (!temporary) call.splitter->TakePending();
  if (!saved && if_unsaved == IfUnsaved::kDiscard) return true;
  if (call.session->interactive()) call.session->Remark(text);
  call.splitter->Insert(text);
  return true;
}

bool Edit(const CommandCall& call) {
  const std::string path = call.command.Argument(0);
  const bool is_typed = path.empty() && call.splitter->has_pending();
  return EditFile(call, path, path.empty() ? TakeStatement(call) : "",
                  is_typed ? IfUnsaved::kKeep : IfUnsaved::kDiscard);
}

bool PrintPending(const CommandCall& call) {
  const std::string& sql = call.splitter->pending();
  const std::string& shown = sql.empty() ? call.session->last_sql() : sql;
  Output().Write(shown.empty() ? "Query buffer is empty.\n" : shown + "\n");
  return true;
}

bool Forget(const CommandCall& call) {
  call.splitter->TakePending();
  call.session->Remark("Query buffer reset (cleared).");
  return true;
}

constexpr CommandEntry kStatementCommands[] = {
    {"g", "\\g [(SETTING=VALUE)] [FILE]",
     "send what is typed, or the last again; FILE may be |COMMAND", Go},
    {"gx", "\\gx", "the same, expanded", Go},
    {"gexec", "\\gexec", "the same, and run each value that comes back", RunCells},
    {"gset", "\\gset [PREFIX]", "the same, and keep the row's values in variables", SetFromRow},
    {"gdesc", "\\gdesc", "tell the columns, and do not run it", DescribeResult},
    {"watch", "\\watch [SECONDS]", "the same, again and again until Ctrl-C", Watch},
    {"e edit", "\\e [FILE]", "edit what is typed, or a file, with $EDITOR", Edit},
    {"p print", "\\p", "show what is typed", PrintPending},
    {"r reset", "\\r", "forget it", Forget},
};

}  // namespace

bool EditStatement(const CommandCall& call, const std::string& text) {
  call.splitter->TakePending();
  return EditFile(call, "", text, IfUnsaved::kKeep);
}

std::span<const CommandEntry> StatementCommands() {
  return kStatementCommands;
}

}  // namespace steno::shell
