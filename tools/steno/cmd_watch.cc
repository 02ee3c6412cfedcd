// steno watch: runs a command for each change of the keys below a prefix, or prints the changes.
//
// What the command reads is a line for each key that a revision has changed:
//
//   put <TAB> key <TAB> value          delete <TAB> key
//
// Bytes are as encode(.., 'escape') has them, and ends of lines and tabs are \n, \r and \t.
//
// The place that was reached is a revision. With --state it is kept in a file, once the command has
// ended well, so that nothing is missed between two runs.
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "shell/connection.h"
#include "steno/child_arguments.h"
#include "steno/command.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

struct WatchFlags {
  shell::ConnectionOptions connection;
  std::string prefix;
  int64_t after = -1;  // from now on
  std::string state;
  std::vector<std::string> command;
};

// Runs the command with the text as its input. Its status.
int RunWith(const std::vector<std::string>& command, const std::string& revision,
            const std::string& text) {
  int input[2];
  if (pipe(input) != 0) return kExitFailed;
  const pid_t child = fork();
  if (child < 0) return kExitFailed;
  if (child == 0) {
    dup2(input[0], STDIN_FILENO);
    close(input[0]);
    close(input[1]);
    signal(SIGPIPE, SIG_DFL);
    setenv("STENO_REVISION", revision.c_str(), 1);
    std::vector<char*> arguments;
    for (const std::string& word : command) arguments.push_back(const_cast<char*>(word.c_str()));
    arguments.push_back(nullptr);
    execvp(arguments[0], arguments.data());
    std::fprintf(stderr, "steno: cannot run %s\n", arguments[0]);
    _exit(kExitNoCommand);
  }
  close(input[0]);
  // A command that does not read all is right, too.
  for (size_t at = 0; at < text.size();) {
    const ssize_t written = write(input[1], text.data() + at, text.size() - at);
    if (written <= 0) break;
    at += static_cast<size_t>(written);
  }
  close(input[1]);
  int status = 0;
  if (waitpid(child, &status, 0) != child) return kExitFailed;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kExitFailed;
}

// Without what would begin a field or a line; encode() has doubled its backslashes.
std::string InLine(const std::string& text) {
  return absl::StrReplaceAll(text, {{"\n", "\\n"}, {"\r", "\\r"}, {"\t", "\\t"}});
}

// Whole or not at all.
bool Keep(const std::string& path, const std::string& revision) {
  if (path.empty()) return true;
  const std::string draft = path + ".new";
  {
    std::ofstream file(draft, std::ios::trunc);
    file << revision << "\n";
    if (!file.flush()) return false;
  }
  std::error_code error;
  std::filesystem::rename(draft, path, error);
  return !error;
}

class Watcher {
 public:
  explicit Watcher(WatchFlags flags) : flags_(std::move(flags)) {}

  int Run() {
    signal(SIGPIPE, SIG_IGN);
    flags_.connection.url = shell::UrlOrDefault(flags_.connection.url);
    if (const std::string error = connection_.Open(flags_.connection); !error.empty()) {
      std::fprintf(stderr, "steno: %s", error.c_str());
      return kExitUsage;
    }
    // A file that cannot be read must not pass for a first run, which would skip changes.
    if (std::error_code error; std::filesystem::exists(flags_.state, error) || error) {
      std::ifstream file(flags_.state);
      std::string place;
      std::getline(file, place);
      if (!absl::SimpleAtoi(place, &flags_.after) || flags_.after < 0) {
        std::fprintf(stderr, "steno: %s holds no place, or cannot be read\n", flags_.state.c_str());
        return kExitUsage;
      }
    }
    after_ = flags_.after;
    shell::Table table;
    for (;;) {
      // Where nothing comes, the place moves on up to there: the history is kept for a day.
      int64_t now = 0;
      if (!Ask("SELECT steno.revision()", &table)) return kExitFailed;
      if (!absl::SimpleAtoi(table.rows[0][0].value_or(""), &now)) return kExitFailed;
      // Kept before anything is told, so that the next run begins here if the command fails.
      if (after_ < 0 && !Reach(now)) return kExitFailed;
      const std::string sql = absl::StrCat(
          "SELECT revision, op, encode(key, 'escape'), encode(value, 'escape') "
          "FROM steno.watch(",
          connection_.Literal(flags_.prefix), ", ", after_, ", '30 s')");
      if (!Ask(sql, &table)) return kExitFailed;
      if (const int status = Tell(table); status != 0) return status;
      if (table.rows.empty() && !Reach(std::max(after_, now))) return kExitFailed;
    }
  }

 private:
  bool Ask(const std::string& sql, shell::Table* table) {
    std::string error;
    *table = shell::Table();
    if (connection_.Select(sql, table, &error)) return true;
    // Another node, or the same again, goes on from where this one was.
    const bool again = connection_.lost() && connection_.Reset();
    if (again && connection_.Select(sql, table, &error)) return true;
    std::fputs(error.c_str(), stderr);
    return false;
  }

  // Revision by revision.
  int Tell(const shell::Table& table) {
    for (size_t i = 0; i < table.rows.size();) {
      const std::string revision = table.rows[i][0].value_or("");
      std::string text;
      for (; i < table.rows.size() && table.rows[i][0] == revision; ++i) {
        const auto& row = table.rows[i];
        absl::StrAppend(&text, row[1].value_or(""), "\t", InLine(row[2].value_or("")));
        if (row[3].has_value()) absl::StrAppend(&text, "\t", InLine(*row[3]));
        text += "\n";
      }
      int status = 0;
      if (flags_.command.empty()) {
        if (std::fputs(text.c_str(), stdout) == EOF || std::fflush(stdout) != 0) {
          std::perror("steno: cannot write to standard output");
          return kExitFailed;
        }
      } else {
        status = RunWith(flags_.command, revision, text);
      }
      if (status != 0) return status;
      int64_t reached = 0;
      if (!absl::SimpleAtoi(revision, &reached) || !Reach(reached)) return kExitFailed;
    }
    return 0;
  }

  // False: the place cannot be kept.
  bool Reach(int64_t revision) {
    after_ = revision;
    if (Keep(flags_.state, absl::StrCat(revision))) return true;
    std::fprintf(stderr, "steno: cannot write %s\n", flags_.state.c_str());
    return false;
  }

  WatchFlags flags_;
  shell::Connection connection_;
  int64_t after_ = 0;  // the revision behind which it goes on; negative: now
};

}  // namespace

void AddWatchCommand(CLI::App& app, int* exit_code) {
  auto flags = std::make_shared<WatchFlags>();
  CLI::App* command =
      app.add_subcommand("watch", "Watch keys with a prefix, and run a command on each change");
  command->add_option("prefix", flags->prefix, "Key prefix to watch")->required();
  AddSqlAddress(command, &flags->connection);
  command->add_option("--after", flags->after,
                      "Start after this revision (default: the current one)");
  command
      ->add_option("--state", flags->state,
                   "Save the last processed revision in this file, and resume from it")
      ->type_name("FILE");
  AddChildArguments(command, &flags->command,
                    "Command to run for each revision, after -- (default: print the changes)");
  command->callback([flags, exit_code] { *exit_code = Watcher(*flags).Run(); });
}

}  // namespace steno::tool
