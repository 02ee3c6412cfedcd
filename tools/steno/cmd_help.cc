// steno help, steno completion: what the commands take, for people, man and shells.
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "manual/manual.h"
#include "steno/command.h"
#include "steno/version.h"

namespace steno::tool {
namespace {

constexpr char kDescription[] =
    "Steno is a PostgreSQL-compatible distributed SQL database. A cluster consists of nodes, each "
    "a process started by `steno start`. Clients can connect to any node.\n"
    "\n"
    "A flag can also be set by an environment variable if its entry names one. --help describes "
    "the flags of one command.";

const std::vector<std::pair<std::string, std::string>>& Sections() {
  static const std::vector<std::pair<std::string, std::string>> sections = {
      {"exit status",
       "0\tSuccess.\n"
       "1\tThe command failed, or a SQL script could not be read.\n"
       "2\tInvalid command line, or no connection to the server.\n"
       "3\tA statement in a script failed.\n"
       "4\tA node exited because its disk failed or hung.\n"
       "5\tA node exited because it was decommissioned."},
      {"files",
       "/etc/steno/steno.env\tConfiguration of the node that steno.service runs.\n"
       "/var/lib/steno\tData directory of that node."},
      {"see also", "psql(1), systemctl(1)"},
  };
  return sections;
}

struct HelpFlags {
  std::vector<std::string> words;
  std::string format = "text";
};

// The command that the words name, below `app`; null, after saying so, if there is none.
CLI::App* Find(CLI::App* app, const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    const std::vector<CLI::App*> found =
        app->get_subcommands([&](CLI::App* command) { return command->check_name(word); });
    if (found.empty()) {
      std::fprintf(stderr, "steno: unknown command \"%s\"; steno --help lists them\n",
                   absl::StrJoin(words, " ").c_str());
      return nullptr;
    }
    app = found[0];
  }
  return app;
}

int Help(CLI::App* app, const HelpFlags& flags) {
  CLI::App* command = Find(app, flags.words);
  if (command == nullptr) return kExitUsage;
  std::string text;
  if (flags.format == "settings") {
    text = manual::Settings(manual::Describe(*command));
  } else if (flags.format == "markdown") {
    text = manual::Markdown(manual::Describe(*app));
  } else if (flags.format == "man") {
    text =
        manual::ManPage(manual::Describe(*app), {.version = std::string("steno ") + kVersionNumber,
                                                 .date = kCommitDate,
                                                 .description = kDescription,
                                                 .sections = Sections()});
  } else {
    // App::help() would tell of the command that was parsed, which is this one.
    std::string name = "steno";
    for (const std::string& word : flags.words) name += " " + word;
    text = app->get_formatter()->make_help(command, name, CLI::AppFormatMode::Normal);
  }
  std::fputs(text.c_str(), stdout);
  return 0;
}

int Complete(const CLI::App& app, const std::string& shell) {
  const manual::Command program = manual::Describe(app);
  const std::string script = shell == "bash"  ? manual::BashCompletion(program)
                             : shell == "zsh" ? manual::ZshCompletion(program)
                                              : manual::FishCompletion(program);
  std::fputs(script.c_str(), stdout);
  return 0;
}

}  // namespace

void AddHelpCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand("help", "Show help for a command");
  auto flags = std::make_shared<HelpFlags>();
  command->add_option("COMMAND", flags->words, "Command name, such as `start` or `node ls`");
  command
      ->add_option(
          "--format", flags->format,
          "Output format: plain text, all commands as a man page or in Markdown, or an example "
          "environment file")
      ->check(CLI::IsMember(std::vector<std::string>{"text", "man", "markdown", "settings"}))
      ->capture_default_str();
  command->callback([&app, flags, exit_code] { *exit_code = Help(&app, *flags); });
}

void AddCompletionCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand("completion", "Print a shell completion script");
  auto shell = std::make_shared<std::string>();
  command->add_option("SHELL", *shell, "Shell to print the script for")
      ->required()
      ->check(CLI::IsMember(std::vector<std::string>{"bash", "zsh", "fish"}));
  command->callback([&app, shell, exit_code] { *exit_code = Complete(app, *shell); });
}

}  // namespace steno::tool
