// BulkSender: sends the writes that do not wait for a transaction's commit. Thread-compatible.
#pragma once

#include "kv/txn/lock/txn_locks.h"

namespace steno::txn {

class BulkSender {
 public:
  BulkSender(TxnState* txn, ReadViews* views, TxnLocks* locks)
      : context_(txn->context()), txn_(*txn), views_(*views), locks_(*locks) {}

  // The last chunk may be on its way still when it returns: whatever could notice waits for that,
  // and has its error.
  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent);
  Task<kv::KvResult<bool>> ClearSpan(kv::Span span);
  // Call it before the commit. Waits for the last chunk, and checks the backup fence.
  Task<kv::KvResult<bool>> FinishBulkWrites();

 private:
  Task<kv::KvResult<bool>> SendAlone(kv::Request request);
  Task<kv::KvResult<bool>> SendChunk(kv::BulkWriteRequest chunk);

  const TxnContext* const context_;
  TxnState& txn_;
  ReadViews& views_;
  TxnLocks& locks_;
};

}  // namespace steno::txn
