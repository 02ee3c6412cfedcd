// ReservationTable: the spans of one range that transactions have reserved, and who waits for them
// (ADR 20). Only reservations wait here: reads, locks and commits never look at this table.
//
// Requests for overlapping spans are granted in the order of arrival. A waiter goes on without a
// reservation when its patience ends, or when the holder in turn waits for it. Pure.
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <utility>
#include <vector>

#include "kv/concurrency/request.h"

namespace steno::concurrency {

class ReservationTable {
 public:
  // Each event looks at all pairs of claims. Further requests go on without a reservation.
  static constexpr size_t kClaimsMax = 256;
  // Returns the waits for locks that lead from a transaction to others.
  using LockWaits = std::function<std::vector<kv::LockWait>(const TxnId&)>;

  struct Woken {
    RequestId id;
    bool saw_write = false;  // so the wait has prevented a conflict
  };

  explicit ReservationTable(LockWaits lock_waits) : lock_waits_(std::move(lock_waits)) {}

  // Returns false if the request has to wait. One of the calls below then returns it.
  bool Reserve(RequestId id, const TxnId& txn, const kv::ReserveRequest& request, int64_t now_ns);
  // These return the requests whose wait is over.
  std::vector<Woken> Release(const TxnId& txn, int64_t now_ns);
  std::vector<Woken> Tick(int64_t now_ns);
  std::vector<Woken> Clear();
  // Tells the waiters of a commit's writes.
  void NoteWrites(const std::vector<kv::Write>& writes);

  bool empty() const { return holders_.empty() && waiters_.empty(); }

 private:
  struct Claim {
    RequestId request;
    TxnId txn;
    std::vector<Span> spans;
    int64_t hold_ns = 0;
    int64_t until_ns = 0;  // the end of its patience, and then of its reservation
    bool saw_write = false;
    Woken woken() const { return {request, saw_write}; }
  };
  using Claims = std::list<Claim>;

  static bool Conflict(const Claim& a, const Claim& b);
  bool IsBlocked(Claims::const_iterator waiter, int64_t now_ns) const;
  bool ClosesCycle(const Claim& waiter) const;
  void Grant(Claims::iterator waiter, int64_t now_ns);
  void GrantFree(int64_t now_ns, std::vector<Woken>* resumed);

  const LockWaits lock_waits_;
  Claims holders_;
  Claims waiters_;  // in the order of arrival
};

}  // namespace steno::concurrency
