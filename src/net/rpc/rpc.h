// Administration over gRPC. No other module includes gRPC.
//
//   RpcServer     listens: answers Admin calls through AdminHandlers, and passes on the connections
//                 of net/link, which arrive at the same port
//   AdminClient   the calling side of Admin, for `steno init`, `steno node` and joining
//
// With certificates both sides show one. A node's says that it is one, not where it is, so that
// addresses may change; a client's may call Admin if it is root's.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "auth/certificate.h"
#include "kv/api/types.h"
#include "kv/api/versions.h"

namespace steno {
class AsioExecutor;
}
namespace steno::tls {
class Credentials;
}
namespace steno::tcp {
class Socket;
}

namespace steno::rpc {

// Files by which nodes and administrators know each other (net/tls/issue.h makes such ones), in
// PEM: whom to trust, and what to show. Empty: nobody is asked, and nothing is encrypted. What
// replaces them counts for the next connection.
struct Certificates {
  std::string authorities;
  std::string certificate;
  std::string key;
  // In a node, which must have it to serve: returns the reader of these files for all ports.
  std::function<tls::Credentials*()> credentials = nullptr;
  bool empty() const { return certificate.empty(); }
};
using auth::kAdministrator;

struct NodeAddress {
  kv::NodeId node;
  std::string rpc;
  std::string sql;
  std::string http;
  int64_t started_at_us = 0;
  bool decommissioned = false;  // dated after its start, so that it counts until it starts again
};

struct Identity {
  std::string cluster_id;
  kv::NodeId node;
};

struct InitOptions {
  // A cluster that exists already is no error.
  bool if_needed = false;
  // Nodes that there are at least, where the list to join does not tell.
  uint32_t nodes = 0;
  // The verifier of root's password (auth/verifier.h); empty: it has none.
  std::string root_verifier;
  // The first value of steno.postgres_version; 0: its default.
  uint32_t postgres_version = 0;
  // Begin with steno.defaults = postgres. A `postgres_version` that is set goes over it.
  bool postgres_defaults = false;
  // The locale of the first databases; empty: C.UTF-8.
  std::string locale = {};
};
struct InitResult {
  Identity identity;  // without a node where it has yet to join the cluster that exists
  bool existed = false;
};
// The answer of a node that was asked to let another one make a cluster.
struct InitAnswer {
  uint64_t instance = 0;  // its life, as one node may have several addresses
  std::string cluster_id;
  bool allowed = false;
};

struct PeerReport {
  NodeAddress address;
  bool alive = false;
  int64_t clock_offset_us = 0;
  int64_t rtt_us = 0;
  std::string locality = {};  // empty: none, or not known
};
struct RangeReport {
  uint64_t range_id = 0;
  std::string descriptor;
  bool leader = false;
  bool serves = false;
  uint64_t term = 0;
  uint64_t commit = 0;
  uint64_t applied = 0;
  uint64_t log_bytes = 0;
  kv::NodeId leader_node;
  uint32_t voters = 0;  // learners do not count
  // The leader's to tell, else 0: voters that are up to date, and that there should be.
  uint32_t voters_current = 0;
  uint32_t voters_wanted = 0;
  std::vector<kv::NodeId> nodes;        // with a replica
  std::string encoded_descriptor = {};  // empty while it waits for a snapshot
  uint64_t last_index = 0;
};
struct StatusReport {
  std::string cluster_id;
  NodeAddress self;
  std::string version;
  std::string not_serving;
  std::vector<PeerReport> peers;
  std::vector<RangeReport> ranges;
  int64_t sessions = 0;
  uint32_t expected_nodes = 0;  // known or to be joined, this one included
  std::string locality;
  bool has_read_settings = false;
  std::vector<kv::NodeId> decommissioning;
  std::vector<std::string> warnings;
  int64_t newest_format = 0;  // that it reads; 0 from release 0.5 and earlier
};
// One step of `steno debug recover`; see rpc.proto.
struct RecoverStep {
  kv::RangeId commit_range = {};
  std::vector<std::string> adopt = {};
  std::vector<kv::NodeId> lost_nodes = {};
};
struct GossipReport {
  std::string cluster_id;
  std::vector<NodeAddress> known;
};

struct ExportQuery {
  kv::Span span;
  kv::Timestamp after;  // empty: from the beginning
  kv::Timestamp upto;   // empty: the called node chooses the present
};
struct ExportAnswer {
  kv::Timestamp upto;
  // Where the node has chosen `upto`: all that is ever written up to this time is there by now.
  // Empty: it is not known.
  kv::Timestamp settled;
  kv::ExportPage page;
};

// What the server does with Admin calls. Each calls `done` once, from any thread.
struct AdminHandlers {
  template <typename T>
  using Done = std::function<void(absl::StatusOr<T>)>;
  std::function<void(InitOptions, Done<InitResult>)> init;
  std::function<void(uint64_t asker, bool release, Done<InitAnswer>)> allow_init;
  std::function<void(Done<Identity>)> join;
  std::function<void(GossipReport, Done<GossipReport>)> gossip;
  std::function<void(Done<StatusReport>)> status;
  std::function<void(kv::NodeId, bool cancel, std::function<void(absl::Status)>)> decommission;
  std::function<void(RecoverStep, std::function<void(absl::Status)>)> recover;
  std::function<void(std::vector<kv::Key>, Done<std::vector<std::string>>)> name_keys;
  std::function<void(ExportQuery, Done<ExportAnswer>)> export_page;
  std::function<void(int64_t age_us, Done<kv::Timestamp>)> retention_horizon;
  // `last`: the versions are those of the catalog and the settings. Answers with remarks.
  std::function<void(std::string versions, bool last, uint64_t client,
                     Done<std::vector<std::string>>)>
      restore;
};

class RpcServer {
 public:
  // Takes a connection of which nothing is read yet, and which is no gRPC's.
  using TakeSocket = std::function<void(std::shared_ptr<tcp::Socket>)>;

  // Listens on `address`, see net/tcp/address.h; port 0: any. Unavailable: the port is in use.
  // `executor` has one thread, which no statement runs on, and outlives the server. Without
  // `take_other` gRPC gets all connections.
  static absl::StatusOr<std::unique_ptr<RpcServer>> Start(const std::string& address,
                                                          AsioExecutor* executor,
                                                          const Certificates& certificates,
                                                          AdminHandlers handlers,
                                                          TakeSocket take_other = {});
  ~RpcServer();
  int port() const;
  void Stop();

 private:
  struct Rep;
  explicit RpcServer(std::unique_ptr<Rep> rep);
  std::unique_ptr<Rep> rep_;
};

// Blocking calls with a time limit. Unavailable: nobody answers at the address.
class AdminClient {
 public:
  AdminClient(const std::string& address, int64_t timeout_ms,
              const Certificates& certificates = {});
  ~AdminClient();
  absl::StatusOr<InitResult> Init(const InitOptions& options = {});
  // `asker`: the life of the node that is to make a cluster. `release`: it will not.
  absl::StatusOr<InitAnswer> AllowInit(uint64_t asker, bool release);
  absl::StatusOr<Identity> Join();
  absl::StatusOr<GossipReport> Gossip(const GossipReport& known);
  absl::StatusOr<StatusReport> Status();
  absl::Status Decommission(kv::NodeId node, bool cancel = false);
  absl::Status Recover(const RecoverStep& step);
  absl::StatusOr<std::vector<std::string>> NameKeys(const std::vector<kv::Key>& keys);
  absl::StatusOr<ExportAnswer> Export(const ExportQuery& query);
  // See kv::Db::RetentionHorizon.
  absl::StatusOr<kv::Timestamp> RetentionHorizon(int64_t age_us);
  // Appends the remarks for the user to `remarks`, unless that is null.
  absl::Status Restore(std::string versions, bool last,
                       std::vector<std::string>* remarks = nullptr);

 private:
  struct Rep;
  std::unique_ptr<Rep> rep_;
};

}  // namespace steno::rpc
