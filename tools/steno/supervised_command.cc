#include "steno/supervised_command.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

// Any other message to the supervisor is a signal's number.
constexpr int kTerminateMessage = 0;

struct ListedProcess {
  pid_t id = 0;
  pid_t group = 0;
  bool is_zombie = false;
};

// Empty if /proc is missing, or shows the ids of another namespace.
std::multimap<pid_t, ListedProcess> ProcessesByParent() {
  namespace fs = std::filesystem;
  std::multimap<pid_t, ListedProcess> processes;
  std::error_code error;
  if (fs::read_symlink("/proc/self", error) != std::to_string(getpid())) return processes;
  for (fs::directory_iterator it("/proc", error), end; it != end; it.increment(error)) {
    ListedProcess process;
    if (!absl::SimpleAtoi(it->path().filename().string(), &process.id)) continue;
    std::string stat;
    std::getline(std::ifstream(it->path() / "stat"), stat, '\0');
    std::istringstream fields(stat.substr(stat.rfind(')') + 1));
    char state = 0;
    pid_t parent = 0;
    if (!(fields >> state >> parent >> process.group)) continue;
    process.is_zombie = state == 'Z';
    processes.emplace(parent, process);
  }
  return processes;
}

// Signals `target`, as kill() takes it, and all other descendants of this process, each once.
// Returns whether any descendant was still running and could be signalled.
bool SignalDescendants(pid_t target, int signal) {
  std::multimap<pid_t, ListedProcess> processes = ProcessesByParent();
  kill(target, signal);
  bool any = false;
  std::vector<pid_t> parents = {getpid()};
  for (size_t i = 0; i < parents.size(); ++i) {
    while (const auto found = processes.extract(parents[i])) {
      const ListedProcess& child = found.mapped();
      const bool is_target = child.id == target || child.group == -target;
      if (kill(child.id, is_target ? 0 : signal) == 0 && !child.is_zombie) any = true;
      parents.push_back(child.id);
    }
  }
  return any;
}

int ShellStatus(int status) {
  constexpr int kSignalled = 128;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kSignalled + WTERMSIG(status);
}

// Reaps adopted processes. The command stays a zombie, so that its id is not reused.
bool HasCommandExited(pid_t command) {
  for (;;) {
    siginfo_t info{};
    if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == 0) return false;
    if (info.si_pid == command) return true;
    waitpid(info.si_pid, nullptr, 0);
  }
}

// Runs until the command exits or the socket closes. Returns whether to kill what is left.
bool ForwardSignals(int socket, int signals, pid_t command, pid_t target) {
  bool terminates = false;
  while (!HasCommandExited(command)) {
    std::array<pollfd, 2> ready = {{{socket, POLLIN, 0}, {signals, POLLIN, 0}}};
    poll(ready.data(), ready.size(), -1);
    signalfd_siginfo received{};
    if (ready[1].revents != 0 && read(signals, &received, sizeof received) < 0) return true;
    if (ready[0].revents == 0) continue;
    int message = 0;
    if (read(socket, &message, sizeof message) <= 0) return true;
    terminates = terminates || message == kTerminateMessage;
    SignalDescendants(target, message == kTerminateMessage ? SIGTERM : message);
  }
  return terminates;
}

int SuperviseCommand(int socket, const std::function<void()>& exec, bool own_group) {
  sigset_t all;
  sigset_t inherited;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &inherited);
  const int signals = signalfd(-1, &all, SFD_CLOEXEC);
  const pid_t command = signals >= 0 && prctl(PR_SET_CHILD_SUBREAPER, 1) == 0 ? fork() : -1;
  if (command < 0) {
    std::perror("steno: cannot supervise the command");
    return kExitFailed;
  }
  // Both processes do this, because either may run first.
  if (own_group) setpgid(command, command);
  if (command == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    pthread_sigmask(SIG_SETMASK, &inherited, nullptr);
    exec();
  }
  // The supervisor has to survive a SIGKILL for its parent's group.
  setpgid(0, 0);
  const pid_t target = own_group ? -command : command;
  if (ForwardSignals(socket, signals, command, target)) {
    // A process may have forked since it was listed.
    constexpr int kListAgainMs = 5;
    while (SignalDescendants(target, SIGKILL)) poll(nullptr, 0, kListAgainMs);
  }
  int status = 0;
  return waitpid(command, &status, 0) == command ? ShellStatus(status) : kExitFailed;
}

}  // namespace

bool SupervisedCommand::Start(const std::function<void()>& exec, bool own_group) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return false;
  socket_ = ends[0];
  supervisor_ = fork();
  close(ends[supervisor_ == 0 ? 0 : 1]);
  if (supervisor_ == 0) _exit(SuperviseCommand(ends[1], exec, own_group));
  return supervisor_ > 0;
}

void SupervisedCommand::Signal(int signal) const {
  // This fails only if the supervisor has exited, which Poll reports.
  send(socket_, &signal, sizeof signal, MSG_NOSIGNAL);
}

void SupervisedCommand::Terminate() const {
  Signal(kTerminateMessage);
}

void SupervisedCommand::Kill() {
  if (socket_ >= 0) close(std::exchange(socket_, -1));
  while (supervisor_ > 0 && waitpid(supervisor_, nullptr, 0) < 0 && errno == EINTR) continue;
  supervisor_ = -1;
}

std::optional<int> SupervisedCommand::Poll() {
  int status = 0;
  if (supervisor_ < 0 || waitpid(supervisor_, &status, WNOHANG) != supervisor_) return std::nullopt;
  supervisor_ = -1;
  return ShellStatus(status);
}

}  // namespace steno::tool
