// Membership: which nodes the cluster has and where they are; how a new node gets its identity.
//
// Every node keeps an address book and exchanges it with the nodes in it, and with the addresses of
// --join, once a second; where a name of --join has several addresses, with each of them. Nodes of
// another cluster are left alone, whoever names them: this one looks on for its own. Of two entries
// for one node the one that started later wins, so a node that comes back under other addresses is
// found again. A node that meets an entry of its own former start with a later time, as its clock
// was set back, dates its own entry behind it. Peers that become known are reported. A node that is
// decommissioned stays in the book as such, so that nobody learns of it anew; one that speaks again
// after all is a member again, in the same way.
//
// After a restart it also calls the nodes that it knew before (peer_file.h).
//
// One thread of its own, as the calls block. Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "net/rpc/rpc.h"
#include "runtime/event.h"
#include "server/cluster/address_book.h"
#include "server/disk/peer_file.h"

namespace steno::server {

class Membership {
 public:
  static constexpr int64_t kIntervalMs = 1000;
  // In the first rounds, while nodes to join are missing: a cluster that forms soon has all its
  // replicas, and a node that is gone does not keep others busy.
  static constexpr int64_t kFormingIntervalMs = 100;
  static constexpr int kFormingRounds = 300;
  static constexpr int64_t kCallTimeoutMs = 1000;

  struct Callbacks {
    // A node joined, or moved. Not for this node itself.
    std::function<void(const rpc::NodeAddress&)> on_peer;
    // It was decommissioned.
    std::function<void(kv::NodeId)> on_forgotten;
    // This node was given an identity by a cluster. Called at most once, without identity.
    std::function<void(const rpc::Identity&)> on_joined;
    // This node must not join the cluster that it has found, for the given reason.
    std::function<void(const std::string&)> on_unfit;
  };

  Membership(std::vector<std::string> join, rpc::Certificates certificates, Callbacks callbacks);
  ~Membership();

  // Begins to call others. Before the identity is set the node asks to join.
  void Start();
  void Stop();
  // This node belongs to a cluster.
  void SetSelf(const std::string& cluster_id, rpc::NodeAddress self, PeerFile file);

  // An exchange that another node began. FailedPrecondition for another cluster's.
  absl::StatusOr<rpc::GossipReport> OnGossip(const rpc::GossipReport& theirs);
  // Without those that were decommissioned.
  std::map<kv::NodeId, rpc::NodeAddress> Known() const;
  // Forgets `node`, here and wherever this node's word gets to. REQUIRES: it is not this one.
  void Decommission(kv::NodeId node);
  // Nodes that are known, and names to join that no known node answered by. This node counts.
  uint32_t ExpectedNodes() const;

 private:
  // With an address, and what the log has been told of it.
  struct Trouble {
    int64_t since_ns = 0;
    bool logged = false;
    bool stranger = false;
  };

  // A connection that is kept between rounds.
  struct Line {
    std::unique_ptr<rpc::AdminClient> client;
    int64_t since_ns = 0;
  };

  void Loop();
  void LogAnswer(const std::string& address, const absl::Status& status);
  void TryJoin();
  void Gossip();
  void GossipWithFormerPeers(const std::set<std::string>& peers);
  // False if nobody of this cluster answers at `address`.
  bool GossipWith(const std::string& address);
  void Merge(const std::vector<rpc::NodeAddress>& addresses);
  rpc::GossipReport Report() const;

  const std::vector<std::string> join_;
  const rpc::Certificates certificates_;
  const Callbacks callbacks_;
  mutable absl::Mutex mu_;
  std::string cluster_id_ ABSL_GUARDED_BY(mu_);
  AddressBook book_ ABSL_GUARDED_BY(mu_);
  std::set<std::string> met_ ABSL_GUARDED_BY(mu_);  // of join_, by which a node was met
  std::map<std::string, Trouble> troubles_;         // by address; of thread_ alone
  std::map<std::string, Line> lines_;               // likewise
  // Set once, before cluster_id_. From then on these belong to thread_ too.
  std::optional<PeerFile> peer_file_;
  std::set<std::string> saved_;   // in that file
  std::set<std::string> former_;  // of those, the ones that this process has not heard of
  int rounds_with_peers_ = 0;
  Event stop_;
  std::thread thread_;
};

}  // namespace steno::server
