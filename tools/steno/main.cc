// steno: a distributed SQL database in one program.
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <regex>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/synchronization/mutex.h"
#include "manual/manual.h"
#include "steno/command.h"
#include "steno/version.h"

#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define STENO_LARGE_FRAMES 1
#endif
#endif
#ifndef STENO_LARGE_FRAMES
#define STENO_LARGE_FRAMES 0
#endif

// The stack of each thread. Statements are recursed into as deep as kNestingMax allows, which
// takes up to 8 MiB, and several times as much under a sanitizer. What a thread gets by default
// depends on the shell: 2 MiB where `ulimit -s` is unlimited. Only what is used takes memory.
static constexpr size_t kThreadStackBytes = size_t{STENO_LARGE_FRAMES ? 64 : 16} << 20;

static void SetThreadStacks() {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kThreadStackBytes);
  if (pthread_setattr_default_np(&attributes) != 0) {
    std::fprintf(stderr, "steno: threads keep their small stacks\n");
  }
  pthread_attr_destroy(&attributes);
}

// A socket or file would otherwise get the number of a closed standard stream, and its output.
// Reads still fail, so that a closed input does not pass for an empty one.
static bool ReserveStandardStreams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (fcntl(stream, F_GETFD) < 0 && open("/dev/null", O_WRONLY) < 0) return false;
  }
  return true;
}

static bool IsCommand(CLI::App& app, const std::string& word) {
  return !app.get_subcommands([&](CLI::App* command) { return command->check_name(word); }).empty();
}

// CLI11 reads and checks the environment variables of all commands, so a value that one command
// refuses would stop every other, even if a flag overrides it. It skips the commands that have a
// parse_complete_callback, so each has one until it appears on the command line.
static void ReadVariablesOfGivenCommandsOnly(CLI::App* parent) {
  for (CLI::App* command : parent->get_subcommands([](CLI::App*) { return true; })) {
    command->parse_complete_callback([] {});
    command->preparse_callback([command](size_t) { command->parse_complete_callback(nullptr); });
    ReadVariablesOfGivenCommandsOnly(command);
  }
}

// Returns the option that a word such as --name=value or -xvalue names, or nullptr.
static const CLI::Option* OptionNamedBy(const CLI::App& command, const std::string& word) {
  if (!word.starts_with('-')) return nullptr;
  return command.get_option_no_throw(word.substr(0, word.starts_with("--") ? word.find('=') : 2));
}

// CLI11 takes the word after --name= as the value, so a script's unset variable would make the next
// word vanish. It takes a switch such as --insecure= for true.
static void ResolveEmptyValues(CLI::App* command, std::vector<std::string>* words) {
  for (size_t i = 0; i < words->size() && (*words)[i] != "--"; ++i) {
    const std::string word = (*words)[i];
    if (IsCommand(*command, word)) command = command->get_subcommand(word);
    if (!word.starts_with("--") || word.find('=') != word.size() - 1) continue;
    if (OptionNamedBy(*command, word) == nullptr) continue;
    if (word != "--locality=" && word != "--field-separator=")
      throw CLI::ValidationError(word, "the value is missing");
    words->emplace(words->begin() + static_cast<std::ptrdiff_t>(i) + 1);
  }
}

// Whether a variable that is no flag is known to be meant for another program.
static bool IsForOtherProgram(const std::string& name) {
  static const std::regex kOthers(
      // The shell reads the first. steno lock and steno watch set the others for their commands.
      "STENO_(URL|FENCE|TOKEN|REVISION)|"
      // Kubernetes describes each service of the namespace.
      "\\w+_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_TCP(_ADDR|_PORT|_PROTO)?)|"
      // The project's tests read these, and their nodes inherit them.
      "STENO_((OLD_)?BINARY|SHORT_TESTS|CLIENTS_URL|POSTGRES_18|"
      "(JSON|PATTERN|RANGE|ROUND_TRIP|STREAM|SUBQUERY|TIDY|VECTOR|ZONE)_\\w+)");
  const char* const value = std::getenv(name.c_str());
  const bool is_service =
      name.ends_with("_PORT") && value != nullptr && std::string_view(value).starts_with("tcp://");
  return is_service || std::regex_match(name, kOthers);
}

// With a misspelt variable, backups would not be encrypted, or a node would have no login rules.
static void RefuseUnknownVariables(const CLI::App& app) {
  std::vector<std::string> unknown =
      steno::manual::UnknownVariables(steno::manual::Describe(app), "STENO_", environ);
  std::erase_if(unknown, IsForOtherProgram);
  if (unknown.empty()) return;
  throw CLI::ValidationError("steno: no flag has the environment variable " +
                             absl::StrJoin(unknown, " or ") + "; correct or unset it");
}

static bool IsSetButEmpty(const std::string& variable) {
  const char* const value = variable.empty() ? nullptr : std::getenv(variable.c_str());
  return value != nullptr && *value == '\0';
}

// Whether an empty value means something else than leaving the option out, or is harmless.
static bool MayBeEmpty(const CLI::App& command, const CLI::Option& option) {
  constexpr std::string_view kNames[] = {"command",  "field-separator", "prefix", "value",
                                         "locality", "region",          "etcd"};
  const std::string& name = option.get_single_name();
  if (name != "certs-dir") return std::ranges::count(kNames, name) > 0;
  const CLI::Option* const insecure = command.get_option_no_throw("--insecure");
  return insecure != nullptr && insecure->count() > 0;
}

// A script's unset variable must not select a default: another server, the latest time, no rules.
static void RefuseEmptyValues(const CLI::App& command) {
  for (const CLI::Option* const option : command.get_options()) {
    if (MayBeEmpty(command, *option)) continue;
    if (steno::tool::IsOnCommandLine(&command, option)) {
      if (std::ranges::count(option->results(), "") == 0) continue;
      throw CLI::ValidationError(option->get_name(), "the value is empty");
    }
    const std::string variable = option->check_lname("url") ? "STENO_URL" : option->get_envname();
    if (IsSetButEmpty(variable)) {
      throw CLI::ValidationError("steno: " + variable + " is empty; set or unset it");
    }
  }
}

static void CheckArguments(const CLI::App& app) {
  bool uses_cluster = false;
  for (const CLI::App* command = &app; !command->get_subcommands().empty();) {
    command = command->get_subcommands().front();
    RefuseEmptyValues(*command);
    uses_cluster = uses_cluster || command->get_option_no_throw("--certs-dir") != nullptr;
  }
  if (uses_cluster) RefuseUnknownVariables(app);
}

int main(int argc, char** argv) {
  if (!ReserveStandardStreams()) {
    std::perror("steno: /dev/null");
    return steno::tool::kExitFailed;
  }
  SetThreadStacks();
  // An ignored SIGCHLD is inherited, and would discard the exit status of every child process.
  std::signal(SIGCHLD, SIG_DFL);
  // Debian builds Abseil with its search for lock cycles, which costs time at every lock and ends
  // the process for a cycle that may never be taken. The thread sanitizer looks for them instead.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  CLI::App app("A PostgreSQL-compatible distributed SQL database", "steno");
  app.set_version_flag("--version", steno::tool::VersionLine());
  app.require_subcommand(1);
  app.failure_message(CLI::FailureMessage::simple);
  int exit_code = 0;
  steno::tool::AddStartCommands(app, &exit_code);
  steno::tool::AddInitCommand(app, &exit_code);
  steno::tool::AddSqlCommand(app, &exit_code);
  steno::tool::AddImportCommand(app, &exit_code);
  steno::tool::AddMigrateCommand(app, &exit_code);
  steno::tool::AddBackupCommands(app, &exit_code);
  steno::tool::AddCheckCommand(app, &exit_code);
  steno::tool::AddWorkloadCommand(app, &exit_code);
  steno::tool::AddNodeCommand(app, &exit_code);
  steno::tool::AddClusterCommand(app, &exit_code);
  steno::tool::AddDebugCommand(app, &exit_code);
  steno::tool::AddDemoCommand(app, &exit_code);
  steno::tool::AddSimCommand(app, &exit_code);
  steno::tool::AddCertCommand(app, &exit_code);
  steno::tool::AddLockCommands(app, &exit_code);
  steno::tool::AddWatchCommand(app, &exit_code);
  steno::tool::AddVersionCommand(app, &exit_code);
  steno::tool::AddHelpCommand(app, &exit_code);
  steno::tool::AddCompletionCommand(app, &exit_code);
  ReadVariablesOfGivenCommandsOnly(&app);
  // CLI11 calls this before it runs the command.
  app.parse_complete_callback([&app] { CheckArguments(app); });
  if (argc > 1 && argv[1][0] != '-' && !IsCommand(app, argv[1])) {
    std::fprintf(stderr, "steno: unknown command \"%s\"; steno --help lists them\n", argv[1]);
    return steno::tool::kExitUsage;
  }
  try {
    std::vector<std::string> words(argv + 1, argv + argc);
    ResolveEmptyValues(&app, &words);
    std::ranges::reverse(words);  // CLI11 reads them from the back
    app.parse(words);
  } catch (const CLI::ParseError& error) {
    // A flag that is missing may be the one that was misspelt: name the latter.
    const std::vector<std::string> unknown = app.remaining(/*recurse=*/true);
    if (error.get_name() == "RequiredError" && !unknown.empty()) {
      std::fprintf(stderr, "steno: unknown argument %s; --help lists what there is\n",
                   unknown[0].c_str());
      return steno::tool::kExitUsage;
    }
    const int code = app.exit(error);
    return code == 0 ? 0 : steno::tool::kExitUsage;
  }
  return exit_code;
}
