// FileBudget: how many files a server may have open, and who may have how many of them.
//
// A process that has used up its files cannot open those of its own store any more, and a store
// that cannot write ends its node. So clients get what the rest leaves, and connections beyond that
// are refused like those beyond any other limit.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "kv/storage/rocks_engine.h"
#include "net/tcp/limits.h"

namespace steno::server {

struct FileBudget {
  int tables = storage::RocksEngine::kFilesMax;
  int http_connections = kHttpConnectionsMax;
  int handshakes = kHandshakesMax;  // connections that are no sessions yet
  // The Raft log, connections between nodes, what libraries open.
  int others = 256;
  int connections = kConnectionsMax;
  int etcd_connections = 0;    // where clients of etcd are served
  int queued_connections = 0;  // SQL clients that wait for their handshake get what is left

  // What is not for clients.
  int64_t OfServer() const { return int64_t{tables} + http_connections + handshakes + others; }

  // Shares out `files`: everything above, with as many clients as are left, of which those of etcd
  // get half at most. Where these would be fewer than kConnectionsMin, the server gets along with
  // less itself, as the nodes of a demo do.
  // FailedPrecondition if that is not enough either.
  static absl::StatusOr<FileBudget> For(int64_t files, bool serves_etcd = false,
                                        int connections_max = kConnectionsMax);
};

inline constexpr int kConnectionsMin = 16;
// Each of them carries any number of calls.
inline constexpr int kEtcdConnectionsMax = 10'000;
// A server with little to share out opens tables again that it had to close.
inline constexpr FileBudget kSmallFileBudget = {
    .tables = 96, .http_connections = 16, .handshakes = 16, .others = 96};

// Raises what the process may have open to what it is allowed to raise it to; how many that is.
int64_t RaiseFileLimit();

}  // namespace steno::server
