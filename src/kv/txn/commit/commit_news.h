// CommitNews: announces this gateway's staged commits to their ranges (ADR 35).
//
// A range then reads the intents as versions (kv/range/intents/intent_table.h), so nobody waits for
// them to be resolved. It keeps that knowledge in memory, and asks again if it has lost it.
// Thread-safe.
#pragma once

#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "kv/txn/txn_context.h"
#include "runtime/task.h"

namespace steno::txn {

class CommitNews {
 public:
  // `context` outlives its background tasks, and is not used by the constructor.
  explicit CommitNews(const TxnContext* context) : context_(context) {}

 private:
  struct Entries;

 public:
  // A transaction from its commit until it is settled.
  class Item {
   public:
    // Announces the commit at `ts`, with intents in `spans`.
    Item(CommitNews* news, const kv::TxnId& txn, kv::Timestamp ts,
         const std::vector<kv::Span>& spans);
    ~Item();
    Item(const Item&) = delete;

   private:
    // It may go after the CommitNews, with a task that never came to its end.
    const std::shared_ptr<Entries> entries_;
    const kv::TxnId txn_;
  };

  // False: to hear of the commit does not help who waits; it has to be settled.
  bool OnMet(const kv::IntentMet& met);

 private:
  struct Entry {
    kv::Timestamp committed_at;
    std::vector<kv::Span> spans;
    bool is_announced = false;  // and no announcement is in flight
  };
  struct Entries {
    absl::Mutex mu;
    absl::flat_hash_map<kv::TxnId, Entry> by_txn ABSL_GUARDED_BY(mu);
  };

  Task<void> Announce(kv::TxnId txn, kv::Timestamp ts, std::vector<kv::Span> spans);

  const TxnContext* const context_;
  const std::shared_ptr<Entries> entries_ = std::make_shared<Entries>();
};

}  // namespace steno::txn
