// DomicileWatch: checks that rows never reach a node outside their regions. It reads the log
// entries and snapshots that arrive at each node, and what its engine holds, and trusts no
// descriptor. Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kv/raft/types.h"
#include "sim/cluster.h"
#include "sim/network.h"

namespace steno::sim {

class DomicileWatch {
 public:
  using Regions = std::vector<std::string>;

  // Both outlive it.
  DomicileWatch(SimNetwork* network, SimCluster* cluster,
                std::function<void(std::string)> on_violation)
      : network_(network), cluster_(cluster), on_violation_(std::move(on_violation)) {}
  ~DomicileWatch() { network_->Observe(nullptr); }
  DomicileWatch(const DomicileWatch&) = delete;
  DomicileWatch& operator=(const DomicileWatch&) = delete;

  // From now on, versions and intents in the tablespace's span must stay in `regions`.
  void Confine(kv::TablespaceId tablespace, Regions regions);
  // So must this text, under whichever key. It finds copies of rows, such as an operation log's.
  void ConfineText(std::string text, Regions regions);
  // Finds what a node has written itself.
  void LookAtEngines();

 private:
  // `medium`: "log entry" or "snapshot".
  struct Arrival {
    int node = 0;
    std::string_view medium;
  };

  void OnFrame(kv::NodeId to, std::string_view frame);
  void CheckEntry(const Arrival& arrival, const raft::Entry& entry);
  void CheckPut(const Arrival& arrival, storage::Cf cf, std::string_view engine_key);
  void CheckKey(const Arrival& arrival, kv::KeyView key);
  void CheckTexts(const Arrival& arrival, std::string_view bytes);
  void Judge(const Arrival& arrival, const Regions& regions, std::string_view what);
  void ReportOnce(std::string what);
  void ObserveNetwork();

  SimNetwork* const network_;
  SimCluster* const cluster_;
  const std::function<void(std::string)> on_violation_;
  std::map<kv::TablespaceId, Regions> tablespaces_;
  std::map<std::string, Regions> texts_;
  std::set<std::string> reported_;
};

}  // namespace steno::sim
