// OpenCommits: large transactions whose commits are under way at this gateway. These take longer
// than others wait for an intent before they settle it, and stage their record last; so whoever
// meets an intent of one asks here first. Thread-safe.
#pragma once

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_set.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"

namespace steno::txn {

class OpenCommits {
 public:
  // The commit is under way while this lives.
  class Mark {
   public:
    Mark(OpenCommits* commits, const kv::TxnId& txn) : commits_(*commits), txn_(txn) {
      absl::MutexLock lock(&commits_.mu_);
      commits_.txns_.insert(txn_);
    }
    Mark(const Mark&) = delete;
    ~Mark() {
      absl::MutexLock lock(&commits_.mu_);
      commits_.txns_.erase(txn_);
    }

   private:
    OpenCommits& commits_;
    const kv::TxnId txn_;
  };

  bool Has(const kv::TxnId& txn) const {
    absl::MutexLock lock(&mu_);
    return txns_.contains(txn);
  }

 private:
  mutable absl::Mutex mu_;
  absl::flat_hash_set<kv::TxnId> txns_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
