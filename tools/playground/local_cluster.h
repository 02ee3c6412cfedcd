// LocalCluster: the demo's nodes, as child processes on loopback with temporary stores. Nodes are
// known by their ids in the cluster. Functions that start a node must be called on the main thread,
// because the kernel ends a node together with the thread that started it.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "playground/network.h"

namespace steno::playground {

// A temporary directory that a helper process removes when this process ends, however it does.
// Create it before any thread.
class ScratchDirectory {
 public:
  ScratchDirectory();
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  // Empty if it could not be created.
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  int lifeline_ = -1;
  pid_t janitor_ = 0;
};

struct DemoNode {
  uint32_t id = 0;
  uint16_t rpc_port = 0;
  uint16_t proxy_port = 0;
  uint16_t sql_port = 0;
  uint16_t http_port = 0;
  pid_t process = 0;  // 0: it is not running
  bool isolated = false;
  std::string_view region;  // of kRegions, or empty

  bool usable() const { return id != 0 && process != 0 && !isolated; }
  std::string SqlUrl() const;
};

class LocalCluster {
 public:
  // With `usual_ports`, nodes take 5433, 8080 and the ports after them, where those are free.
  LocalCluster(std::string directory, bool usual_ports, int planned_nodes);
  ~LocalCluster();

  // Sets --defaults of the first node. Call it before Add.
  void set_defaults(const std::string& defaults) { defaults_ = defaults; }
  // Puts the nodes into the regions of geography.h. Call it before Add.
  void UseRegions() { has_regions_ = true; }
  void SetDelayed(bool delayed) { network_.SetDelayed(delayed); }
  // The first node creates the cluster. Returns once the node serves SQL.
  absl::StatusOr<DemoNode> Add();
  // Faster than one by one, but the nodes get their ids in any order. Not for the first node.
  absl::Status AddTogether(int count);
  // Returns once every range has as many replicas as it can have.
  absl::Status WaitUntilReplicated() const;
  // Kills them at the same moment. Fails if none of them is running.
  absl::Status Kill(const std::vector<uint32_t>& ids);
  absl::Status Restart(const std::vector<uint32_t>& ids);
  absl::Status SetIsolated(uint32_t id, bool isolated);

  // Thread-safe.
  std::vector<DemoNode> nodes() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  // Nodes are numbered from 1 in the order in which they were added.
  absl::StatusOr<int> NumberOf(uint32_t id) const;
  DemoNode Get(int number) const { return nodes()[static_cast<size_t>(number - 1)]; }
  void Set(int number, const DemoNode& node) ABSL_LOCKS_EXCLUDED(mu_);
  std::string LogOf(int number) const;
  // Gives a new node its ports, and returns its number.
  absl::StatusOr<int> Prepare();
  std::string LocalityOf(int number) const;
  absl::Status Spawn(int number);
  absl::Status WaitUntilServing(int number);

  const std::string directory_;
  const bool usual_ports_;
  const int planned_nodes_;
  std::string defaults_ = "steno";
  bool has_regions_ = false;
  Network network_;
  mutable absl::Mutex mu_;
  std::vector<DemoNode> nodes_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::playground
