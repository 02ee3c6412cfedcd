// InitVote: whether a new cluster may be made, so that no second one takes the first one's place.
//
// `steno init` may come again, by a script or a job, while a node is back without its disk and the
// others, which have the data, are restarting. A cluster that was made then would be empty, and
// would serve. So the node that is told to make one asks all that it is to join, itself included:
//
//   Ask(b, c, ...) ─► "I belong to cluster X"                  one is enough: there is a cluster
//                  ─► "to none; nobody else may make one now"  a majority is needed
//                  ─► "another node asked before you"          counts as no answer
//
// A promise ends by itself, so that a node that asked and died holds nobody up for long.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "net/rpc/rpc.h"

namespace steno::server {

// What one node has promised. Thread-safe.
class InitPromise {
 public:
  // Longer than it takes to make a store.
  static constexpr int64_t kHoldsNs = 60'000'000'000;

  // False while another node has the promise.
  bool Give(uint64_t asker, int64_t now_ns);
  void TakeBack(uint64_t asker);

 private:
  absl::Mutex mu_;
  uint64_t asker_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t until_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

// An address to join, and who answered there.
struct JoinAnswers {
  std::string address;
  size_t machines = 1;  // behind its name
  std::vector<rpc::InitAnswer> answers;
};

// The cluster that exists already; empty if a new one may be made. Unavailable if that cannot be
// told: too few nodes have answered. `nodes_min`: how many there are at least.
absl::StatusOr<std::string> FindCluster(const std::vector<JoinAnswers>& joined, size_t nodes_min);

// Asks everybody at `join` at once, by their names' addresses, in the name of `asker`. Blocks.
std::vector<JoinAnswers> AskForInit(const std::vector<std::string>& join,
                                    const rpc::Certificates& certificates, uint64_t asker);
// Gives the promises back, where no cluster was made.
void ReleaseInit(const std::vector<std::string>& join, const rpc::Certificates& certificates,
                 uint64_t asker);

}  // namespace steno::server
