// RefreshWithLock: sends a transaction's earlier reads with a locking read, so that passing a newer
// version takes no second round trip while the lock is held (kv::BatchRequest::refreshes).
//
// The node makes the refreshes that the gateway would make next: the same requests, from the same
// time to the same time. Only their success counts. In every other case the view stays where it is,
// and the gateway refreshes as if it had sent none. Thread-compatible.
#pragma once

#include "kv/txn/read/deferred_refresh.h"

namespace steno::txn {

class RefreshWithLock {
 public:
  RefreshWithLock(TxnState* txn, ReadViews* views, const DeferredRefresh* deferred)
      : txn_(*txn), views_(*views), deferred_(*deferred) {}

  // Adds the view's reads if that may save a round trip.
  void AddTo(kv::BatchRequest* batch, const ReadView& view);
  // Takes the node's answer off the replies. Returns true if the refreshes have passed.
  bool TakeAnswer(const kv::BatchRequest& batch, kv::BatchResponse* response);
  // Refreshes what was not sent, and moves the view if that passes too.
  // REQUIRES: TakeAnswer has just returned true for a response at `ts`.
  Task<void> Move(ReadViewPtr view, kv::Timestamp ts);

 private:
  TxnState& txn_;
  ReadViews& views_;
  const DeferredRefresh& deferred_;
  int locking_reads_ = 0;
  bool has_passed_newer_ = false;
  bool has_too_many_reads_ = false;
  kv::RefreshRequest local_;  // the reads that the last AddTo has left to this node
};

}  // namespace steno::txn
