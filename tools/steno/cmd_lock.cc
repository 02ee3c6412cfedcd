// steno lock, steno elect: run a command while this process holds a lock of the cluster.
//
//   lock ─► COMMAND, fenced by the lock's token        every third of the time to live: renewed
//             │ ends: its status is ours                     │ not renewed in time, or lost:
//             ▼                                              ▼
//           unlock                                     SIGTERM, and SIGKILL before others hold it
//
// The time is counted from when the last good renewal was sent, by the clock that goes on while a
// machine sleeps. A process that was stopped finds that its time is over before it does anything
// else; what its command writes until then the server refuses, by the fence.
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "runtime/clock.h"
#include "shell/connection.h"
#include "steno/child_arguments.h"
#include "steno/command.h"
#include "steno/duration.h"
#include "steno/sql_address.h"
#include "steno/supervised_command.h"

namespace steno::tool {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;
constexpr int64_t kTtlMsMin = 1000;
constexpr int kLookEveryMs = 50;

struct LockFlags {
  shell::ConnectionOptions connection;
  std::string name;
  std::string value;
  int64_t ttl_ms = 10'000;
  int64_t wait_ms = -1;  // as long as it takes
  std::vector<std::string> command;
};

volatile sig_atomic_t g_signal = 0;
volatile sig_atomic_t g_shares_group = 0;
void PassOn(int signal, siginfo_t* info, void* /*context*/) {
  // The terminal sends Ctrl-C to the whole group.
  if (signal == SIGINT && info->si_code == SI_KERNEL && g_shares_group != 0) return;
  g_signal = signal;
}

void CatchSignalsForCommand(bool shares_group) {
  g_shares_group = shares_group ? 1 : 0;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction action{};
    sigaction(signal, nullptr, &action);
    if (signal == SIGHUP && action.sa_handler == SIG_IGN) continue;  // under nohup
    action.sa_sigaction = &PassOn;
    action.sa_flags = SA_SIGINFO;
    sigaction(signal, &action, nullptr);
  }
}

// The statement that takes the lock, and renews it.
std::string TakeSql(const LockFlags& flags, shell::Connection* connection) {
  const std::string name = connection->Literal(flags.name);
  const std::string ttl = absl::StrCat("ttl => '", flags.ttl_ms, " ms'");
  const std::string wait =
      flags.wait_ms < 0 ? "" : absl::StrCat(", wait => '", flags.wait_ms, " ms'");
  if (flags.value.empty()) return absl::StrCat("SELECT steno.lock(", name, ", ", ttl, wait, ")");
  return absl::StrCat("SELECT steno.campaign(", name, ", ", connection->Literal(flags.value), ", ",
                      ttl, wait, ")");
}

// The token; empty where no time was left to wait. False: *error says why.
bool Take(const std::string& sql, shell::Connection* connection, std::string* token,
          std::string* error) {
  shell::Table table;
  if (!connection->Select(sql, &table, error)) return false;
  const bool given = !table.rows.empty() && !table.rows[0].empty();
  *token = given ? table.rows[0][0].value_or("") : "";
  return true;
}

// As the setting steno.fence takes it, whatever is in the name.
std::string FenceName(const std::string& name) {
  const bool plain = name.find(',') == std::string::npos && !name.starts_with('"') &&
                     !name.starts_with(' ') && !name.ends_with(' ');
  return plain ? name : absl::StrCat("\"", absl::StrReplaceAll(name, {{"\"", "\"\""}}), "\"");
}

// Runs in the child.
[[noreturn]] void Exec(const LockFlags& flags, const std::string& token) {
  // Who runs under another lock already stays held to that, too.
  const char* const outer = getenv("STENO_FENCE");
  std::string fence = outer == nullptr ? "" : absl::StrCat(outer, ",");
  absl::StrAppend(&fence, FenceName(flags.name), ":", token);
  setenv("STENO_FENCE", fence.c_str(), 1);
  setenv("STENO_TOKEN", token.c_str(), 1);
  // libpq takes blanks for the end of an option, unless they are escaped.
  std::string options = getenv("PGOPTIONS") == nullptr ? "" : getenv("PGOPTIONS");
  if (!options.empty()) options += " ";
  options += "-c steno.fence=";
  for (const char c : fence) {
    if (c == '\\' || absl::ascii_isspace(c)) options += '\\';
    options += c;
  }
  setenv("PGOPTIONS", options.c_str(), 1);
  std::vector<char*> arguments;
  for (const std::string& word : flags.command)
    arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  execvp(arguments[0], arguments.data());
  std::fprintf(stderr, "steno: cannot run %s\n", arguments[0]);
  _exit(kExitNoCommand);
}

// Renews the lock without waiting for the server, which may be gone.
class Renewal {
 public:
  Renewal(shell::Connection* connection, std::string sql, int64_t ttl_ms, int64_t sent_ns)
      : connection_(*connection),
        sql_(std::move(sql)),
        ttl_ns_(ttl_ms * kNsPerMs),
        good_ns_(sent_ns) {}

  // Sends and receives what is due. False: the lock is lost.
  bool Go(int64_t now_ns) {
    PGconn* const conn = connection_.raw();
    if (!sent_ns_.has_value()) {
      if (PQconsumeInput(conn) == 0) return false;
      if (now_ns - good_ns_ < ttl_ns_ / 3) return true;
      if (PQsendQuery(conn, sql_.c_str()) == 0) return false;
      sent_ns_ = now_ns;
    }
    if (PQconsumeInput(conn) == 0) return false;
    bool good = true;
    while (PQisBusy(conn) == 0) {
      const shell::Result result{PQgetResult(conn)};
      if (result == nullptr) {
        if (good) good_ns_ = *sent_ns_;
        sent_ns_.reset();
        break;
      }
      good = good && PQresultStatus(result.get()) == PGRES_TUPLES_OK;
      if (!good) std::fputs(PQresultErrorMessage(result.get()), stderr);
    }
    return good;
  }
  // Sends the statement that releases the lock, and waits at most until the lock expires.
  void Release(const std::string& sql) {
    if (AwaitIdle() && PQsendQuery(connection_.raw(), sql.c_str()) != 0) AwaitIdle();
  }
  bool is_connected() const { return PQstatus(connection_.raw()) == CONNECTION_OK; }
  int64_t ends_ns() const { return good_ns_ + ttl_ns_; }

 private:
  bool AwaitIdle() {
    PGconn* const conn = connection_.raw();
    const SystemClock clock;
    while (clock.MonotonicNs() < ends_ns() && PQconsumeInput(conn) != 0) {
      while (PQisBusy(conn) == 0) {
        const shell::Result result{PQgetResult(conn)};
        if (result == nullptr) return true;
      }
      pollfd socket{.fd = PQsocket(conn), .events = POLLIN, .revents = 0};
      poll(&socket, 1, kLookEveryMs);
    }
    return false;
  }

  shell::Connection& connection_;
  const std::string sql_;
  const int64_t ttl_ns_;
  int64_t good_ns_;                 // when the last one was sent that was answered well
  std::optional<int64_t> sent_ns_;  // of the one that is under way
};

// Makes the lock last for its time to live even if the session ends, as when its node stops.
// Returns false if the statement fails.
bool KeepBeyondSession(shell::Connection* connection) {
  shell::Table table;
  std::string error;
  return connection->Select("SELECT set_config('steno.keep_locks', 'on', false)", &table, &error);
}

// Waits until the command ends or has to be killed. Returns nothing if the lock was lost.
std::optional<int> Watch(SupervisedCommand* command, Renewal* renewal, bool outlasts_session) {
  const SystemClock clock;
  // What is left of its time is for ending in peace.
  constexpr int64_t kPeace = 4;
  const int64_t ttl_ns = renewal->ends_ns() - clock.MonotonicNs();
  bool lost = false;
  for (;;) {
    const int64_t now_ns = clock.MonotonicNs();
    // Before anything else: this process may have been stopped.
    if (now_ns >= renewal->ends_ns()) return std::nullopt;
    if (const std::optional<int> status = command->Poll()) return lost ? std::nullopt : status;
    if (const int signal = std::exchange(g_signal, 0); signal != 0) command->Signal(signal);
    const bool late = now_ns >= renewal->ends_ns() - ttl_ns / kPeace;
    if (!lost && (!renewal->Go(now_ns) || late)) {
      lost = true;
      std::fprintf(stderr, "steno: the lock is lost, the command is to end\n");
      if (!outlasts_session && !renewal->is_connected()) return std::nullopt;
      command->Terminate();
    }
    poll(nullptr, 0, kLookEveryMs);
  }
}

int Hold(LockFlags flags) {
  flags.connection.url = shell::UrlOrDefault(flags.connection.url);
  shell::Connection connection;
  if (const std::string error = connection.Open(flags.connection); !error.empty()) {
    std::fprintf(stderr, "steno: %s", error.c_str());
    return kExitUsage;
  }
  const SystemClock clock;
  std::string token;
  std::string error;
  if (!Take(TakeSql(flags, &connection), &connection, &token, &error)) {
    std::fputs(error.c_str(), stderr);
    return kExitFailed;
  }
  if (token.empty()) {
    std::fprintf(stderr, "steno: somebody else holds %s\n", flags.name.c_str());
    return kExitNotHeld;
  }
  // It has waited: its time begins with a renewal of which the start is known.
  const int64_t sent_ns = clock.MonotonicNs();
  const std::string renew = TakeSql(flags, &connection);
  if (!Take(renew, &connection, &token, &error)) {
    std::fputs(error.c_str(), stderr);
    return kExitNotHeld;
  }
  const bool outlasts_session = KeepBeyondSession(&connection);
  // Only one process group can read from a terminal.
  const bool shares_group = isatty(STDIN_FILENO) != 0;
  CatchSignalsForCommand(shares_group);
  const std::string name = connection.Literal(flags.name);
  SupervisedCommand command;
  if (!command.Start([&] { Exec(flags, token); }, /*own_group=*/!shares_group)) {
    std::perror("steno: cannot start the command");
    return kExitFailed;
  }
  Renewal renewal(&connection, renew, flags.ttl_ms, sent_ns);
  const std::optional<int> status = Watch(&command, &renewal, outlasts_session);
  command.Kill();
  renewal.Release(absl::StrCat("SELECT steno.unlock(", name, ")"));
  return status.value_or(kExitNotHeld);
}

void AddLockFlags(CLI::App* command, LockFlags* flags) {
  AddSqlAddress(command, &flags->connection);
  AddDuration(
      command, "ttl", &flags->ttl_ms,
      "Time to live: how long the lock lasts if this process hangs or is partitioned (at least 1s)")
      ->default_str("10s");
  AddDuration(command, "wait", &flags->wait_ms,
              "How long to wait for the lock (default: no limit)");
  AddChildArguments(command, &flags->command, "Command to run, after --")->required();
}

int Run(const LockFlags& flags) {
  if (flags.ttl_ms >= kTtlMsMin) return Hold(flags);
  std::fprintf(stderr, "steno: --ttl is one second at least\n");
  return kExitUsage;
}

}  // namespace

void AddLockCommands(CLI::App& app, int* exit_code) {
  auto lock = std::make_shared<LockFlags>();
  CLI::App* command = app.add_subcommand("lock", "Run a command while holding a distributed lock");
  command->add_option("name", lock->name, "Lock name")->required();
  AddLockFlags(command, lock.get());
  command->callback([lock, exit_code] { *exit_code = Run(*lock); });

  auto elect = std::make_shared<LockFlags>();
  command = app.add_subcommand("elect", "Wait to be elected leader, then run a command");
  command->add_option("name", elect->name, "Election name")->required();
  command->add_option("value", elect->value, "Value to publish while leading, such as a host name")
      ->required();
  AddLockFlags(command, elect.get());
  command->callback([elect, exit_code] { *exit_code = Run(*elect); });
}

}  // namespace steno::tool
