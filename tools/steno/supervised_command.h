// SupervisedCommand: runs a command so that everything it starts can be ended.
//
//   this process ── socket ──► supervisor ──► command ──► its descendants
//
// A process group is not enough: `timeout` and shells with job control make their own, and at a
// terminal the command has to stay in ours. The supervisor adopts orphans, so they all remain its
// descendants. It kills them when the socket closes, which includes the death of this process.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>

namespace steno::tool {

class SupervisedCommand {
 public:
  SupervisedCommand() = default;
  SupervisedCommand(const SupervisedCommand&) = delete;
  ~SupervisedCommand() { Kill(); }

  // `exec` runs in the command's process and does not return. On failure, errno has the reason.
  bool Start(const std::function<void()>& exec, bool own_group);
  // Signals the command and its descendants.
  void Signal(int signal) const;
  // Sends SIGTERM. Descendants that outlive the command are killed.
  void Terminate() const;
  // Kills them all, unless the command has already exited, and waits for that.
  void Kill();
  // Returns the command's status, as a shell reports it, once it has exited.
  std::optional<int> Poll();

 private:
  pid_t supervisor_ = -1;
  int socket_ = -1;
};

}  // namespace steno::tool
