// CommitNews: who has to hear of this gateway's commits over several ranges before they are settled
// (ranged_commit.h).
//
//   transaction: stages ─────► has committed ─────► settled
//                  ▲               │
//   its intent is ─┴─ waited for ──┴──► CommittedRequest, to that range
//
// With it a range looks past the intent (range/intent_table.h), and whoever waits goes on: after
// one round of consensus, not after three. Nothing is sent for intents that nobody meets.
// Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/cluster_features.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

class CommitNews {
 public:
  // All pointers outlive the tasks in `scope`.
  CommitNews(Router* router, Executor* executor, TaskScope* scope,
             const kv::ClusterFeatures* features)
      : router_(router), executor_(executor), scope_(scope), features_(features) {}

 private:
  struct Entries;

 public:
  // A transaction from before it stages until it is settled, or has failed.
  class Item {
   public:
    Item(CommitNews* news, const kv::TxnId& txn);
    ~Item();
    Item(const Item&) = delete;
    // It has committed at `ts`, with intents in `spans`.
    void Committed(kv::Timestamp ts, const std::vector<kv::Span>& spans);

   private:
    CommitNews* const news_;
    // It may go after the CommitNews, with a task that never came to its end.
    const std::shared_ptr<Entries> entries_;
    const kv::TxnId txn_;
  };

  // False: to hear of the commit does not help who waits; it has to be settled.
  bool OnMet(const kv::IntentMet& met);

 private:
  struct Entry {
    kv::Timestamp committed_at;  // empty: it stages
    std::vector<kv::Span> spans;
    std::vector<kv::Key> met;  // while it stages; one that is empty stands for all
  };
  struct Entries {
    absl::Mutex mu;
    absl::flat_hash_map<kv::TxnId, Entry> by_txn ABSL_GUARDED_BY(mu);
  };

  // Where `keys` are among what the entry has committed.
  static std::vector<kv::Span> SpansOf(const Entry& entry, std::vector<kv::Key> keys);
  void Tell(const kv::TxnId& txn, kv::Timestamp ts, std::vector<kv::Span> spans);

  Router* const router_;
  Executor* const executor_;
  TaskScope* const scope_;
  const kv::ClusterFeatures* const features_;
  const std::shared_ptr<Entries> entries_ = std::make_shared<Entries>();
};

}  // namespace steno::txn
