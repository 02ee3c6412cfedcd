// Outbox: the notifications of a large transaction get their revisions after it has committed.
//
// A transaction that takes a revision holds up all changes of keys until it has committed, which
// can take a large one many seconds. So that one takes none:
//
//   the transaction   writes its notifications as batches under its id
//   its last step     writes an announcement, in a transaction of its own
//   Drain             gives each batch a revision, in the order of the announcements
//
// Readers of a batch wait for the commit, but they learn of the batch only when the long part of
// that is over. Every transaction that notifies drains first, so notifications stay in the order
// of the commits. The sender drains after its commit, and all nodes do so in case it has crashed.
// Thread-safe.
#pragma once

#include "coord/hub.h"
#include "coord/keys.h"

namespace steno::coord {

class Outbox {
 public:
  // All outlive it.
  Outbox(kv::Db* db, Keys* keys, Hub* hub) : db_(db), keys_(keys), hub_(hub) {}

  // Moves the notifications of `txn` to the outbox and returns true, if it is large and needs a
  // revision only for them. Finish must not be called then.
  bool TakeOver(kv::Txn* txn);
  // Places the notifications of all transactions that have committed.
  Task<kv::KvResult<bool>> Drain();

 private:
  Task<kv::KvResult<bool>> PlaceAll(kv::Key announcement);
  // Returns false if no batch is left.
  Task<kv::KvResult<bool>> PlaceNext(kv::Key announcement);

  kv::Db* const db_;
  Keys* const keys_;
  Hub* const hub_;
};

}  // namespace steno::coord
