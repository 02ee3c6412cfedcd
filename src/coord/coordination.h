// Coordination: what a node has of it: the keys, their leases, locks over them, and what goes on in
// the background while any of it is used. One a node. Thread-safe.
//
//   sql/session ─┐                      ┌─ Locks ─► Leases ─┐
//   net/etcd ────┴──► Coordination ─────┼─► Relay ──────────┼─► Keys ─► kv::Db
//                                       ├─ Hub ◄────────────┘     │
//                                       └─ Feed ◄── history ──────┘
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>

#include "coord/directory.h"
#include "coord/feed.h"
#include "coord/hub.h"
#include "coord/keys.h"
#include "coord/leases.h"
#include "coord/locks.h"
#include "coord/notifications.h"
#include "coord/outbox.h"
#include "coord/relay/relay.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::coord {

struct Coordination {
  // All outlive it. `self` is a number that no other process has; `peers` and `memory` may be
  // null. Leases are renewed on `renewals`, if given. To be destroyed the way a TaskScope is.
  Coordination(kv::Db* db_in, const Clock* clock, Executor* executor_in, uint64_t self,
               Peers* peers = nullptr, MemoryPool* memory = nullptr, Executor* renewals = nullptr)
      : db(db_in),
        executor(executor_in),
        renewal_executor(renewals != nullptr ? renewals : executor),
        directory(peers),
        hub(db, clock, executor, &scope, peers),
        holder(clock, executor, &scope, peers),
        keys(db, &hub, &holder, executor, &scope, memory),
        relay(
            db, &hub, peers, clock, self, executor, &scope,
            [this](TxnOp txn, Keys::Done done, Origin origin) {
              keys.Submit(std::move(txn), std::move(done), origin);
            },
            [this, self](uint64_t message) { return keys.CloseMessage(self, message); }),
        leases(db, &keys, clock, self, renewal_executor, &scope),
        locks(db, &keys, &leases, executor, &scope),
        feed(&keys, &hub, executor, &scope),
        notifications(db, &hub, executor, &scope),
        outbox(db, &keys, &hub) {}

  // Begins to keep leases and to clear what is old.
  void Start();

  // Has a change of keys made where it costs least. REQUIRES: Writes(txn).
  void Submit(TxnOp txn, Keys::Done done);
  // What another node gets that has asked or told something. Calls `reply` once, on any thread.
  void Answer(std::string_view message, std::function<void(std::string)> reply);

  kv::Db* const db;
  Executor* const executor;
  Executor* const renewal_executor;
  Directory directory;
  TaskScope scope;
  Hub hub;
  RevisionHolder holder;
  Keys keys;
  Relay relay;
  Leases leases;
  Locks locks;
  Feed feed;
  Notifications notifications;
  Outbox outbox;
  // When a role without access to the keys last took a lock whose name it could choose freely.
  std::atomic<int64_t> unconfined_lock_at_us = 0;
};

}  // namespace steno::coord
