// Runs testdata/*.td, in input mode, each block over a program made up here:
//   commands | settings | page | markdown | bash | zsh | fish
#include "manual/manual.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "testing/datadriven.h"

namespace steno::manual {
namespace {

struct Values {
  std::string store;
  std::string level = "info";
  std::string shell;
  std::vector<std::string> commands;
  int64_t seconds = 3;
  bool quiet = false;
};

std::unique_ptr<CLI::App> MakeProgram(Values* values) {
  auto app = std::make_unique<CLI::App>("A program", "steno");
  CLI::App* run = app->add_subcommand("run", "Run; it's [quick]: mostly");
  run->add_option("--store", values->store, "Directory of the data")
      ->type_name("DIR")
      ->required()
      ->envname("STENO_STORE");
  run->add_option("--level", values->level, "How much to say")
      ->check(CLI::IsMember(std::vector<std::string>{"info", "error"}))
      ->envname("STENO_LEVEL")
      ->capture_default_str();
  run->add_option("--wait", values->seconds, "How long, in seconds")
      ->check(CLI::Range(0, 60))
      ->capture_default_str();
  run->add_option("-c,--command", values->commands, ".Run C:\\x; may be repeated")
      ->expected(1)
      ->take_all();
  run->add_flag("--quiet", values->quiet, "Say nothing")->envname("STENO_QUIET");
  run->add_option("--secret", values->store, "Not for everybody")->group("");
  CLI::App* node = app->add_subcommand("node", "The nodes");
  node->add_subcommand("ls", "List them");
  CLI::App* backup = app->add_subcommand("backup", "Take a backup");
  backup->add_option("--to", values->store, "Where to write it");
  backup->add_subcommand("ls", "List backups");
  CLI::App* completion = app->add_subcommand("completion", "A script for a shell");
  completion->add_option("SHELL", values->shell, "The shell")
      ->check(CLI::IsMember(std::vector<std::string>{"bash", "fish"}));
  return app;
}

std::string List(const Command& program) {
  std::string out;
  for (const Command* command : program.All()) {
    absl::StrAppend(&out, command->name, ": ", command->summary, "\n");
    for (const std::vector<Flag>* flags : {&command->arguments, &command->flags}) {
      for (const Flag& flag : *flags) {
        absl::StrAppend(&out, "  ", absl::StrJoin(flag.names, ","), " ", flag.value, " = ",
                        flag.fallback, flag.required ? " required" : "",
                        flag.repeated ? " repeated" : "", "\n");
      }
    }
  }
  return out;
}

std::string Print(const datadriven::Command& command) {
  Values values;
  const Command program = Describe(*MakeProgram(&values));
  if (command.name == "commands") return List(program);
  if (command.name == "settings") return Settings(program.commands[0]);
  if (command.name == "markdown") return Markdown(program);
  if (command.name == "bash") return BashCompletion(program);
  if (command.name == "zsh") return ZshCompletion(program);
  if (command.name == "fish") return FishCompletion(program);
  if (command.name == "page") {
    return ManPage(program, {.version = "steno 1.2.3",
                             .date = "2001-02-03",
                             .description = "First.\n\nSecond.",
                             .sections = {{"exit status", "0\tGood.\n1\tBad."}}});
  }
  return command.Unknown();
}

class ManualRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }
  std::string Run(const datadriven::Command& command) override { return Print(command); }
};
STENO_REGISTER_DATA_TESTS(Manual, "testdata", ManualRunner);

TEST(UnknownVariables, AreThoseThatNoCommandTakes) {
  Values values;
  const char* const environment[] = {"HOME=/", "STENO_STORE=d", "STENO_STORES=e", "STENOGRAPH=f",
                                     nullptr};
  EXPECT_EQ(UnknownVariables(Describe(*MakeProgram(&values)), "STENO_", environment),
            std::vector<std::string>{"STENO_STORES"});
}

}  // namespace
}  // namespace steno::manual
