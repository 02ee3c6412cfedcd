// ReservationTable: what transactions have reserved in one range, and who waits (ADR 26).
//
//   exclusive read   waits for exclusive reservations, and for the row locks that it has met
//   lock             waits for exclusive reservations
//   write            waits for all reservations whose columns it changes
//   shared read      waits only for a write that waits
//
// Reads and locks keep their order of arrival. Every wait ends by going on: at its deadline, or at
// once if it closes a cycle. A reservation that was passed or not granted stays as a void entry,
// which holds back nobody, but tells a write whose reads it changes.
//
// Pure. Thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "kv/concurrency/interval_tree.h"
#include "kv/concurrency/request.h"

namespace steno::concurrency {

// What the table counts. The first four are ReservationTable::Kind, and the last four kv::WaitKind.
inline constexpr std::array<std::string_view, 11> kReservationEvents = {"shared read waits",
                                                                        "exclusive read waits",
                                                                        "lock waits",
                                                                        "write waits",
                                                                        "deadlines",
                                                                        "idle holders",
                                                                        "waits stopped",
                                                                        "cycles at a locker",
                                                                        "cycles in a queue",
                                                                        "cycles at a write",
                                                                        "cycles at a reservation"};
using ReservationCounts = std::array<uint64_t, kReservationEvents.size()>;

class ReservationTable {
 public:
  // Beyond these, requests go on without waiting, and reads without a reservation.
  static constexpr size_t kWaitersMax = 256;
  static constexpr size_t kEntriesOfTxnMax = 256;
  static constexpr size_t kEntriesMax = 1 << 16;
  // How often the gateway of a holder is asked whether it has ended, if nobody waits for it.
  static constexpr int64_t kPollNs = 500'000'000;
  // Returns the waits for locks that lead from a transaction to others.
  using LockWaits = std::function<std::vector<kv::LockWait>(const TxnId&)>;

  enum class Kind : uint8_t { kSharedRead, kExclusiveRead, kLock, kWrite };
  struct Item {
    Span span;
    kv::ColumnMask columns = kv::kAllColumns;  // that are read, or changed
  };
  struct Claim {
    RequestId id;
    TxnId txn;
    Kind kind = Kind::kSharedRead;
    std::vector<Item> items;  // not empty
    int64_t until_ns = 0;     // the end of its patience
    // For an exclusive read: who holds or awaits exclusive row locks in its items.
    std::vector<TxnId> lockers = {};
  };
  struct Outcome {
    RequestId id;
    kv::Queued queued;
    bool txn_ended = false;
  };
  struct Exam {
    RequestId id;  // none: nobody waits
    kv::WaitExam question;
  };

  explicit ReservationTable(LockWaits lock_waits) : lock_waits_(std::move(lock_waits)) {}
  ReservationTable(const ReservationTable&) = delete;

  // Returns nothing if the request has to wait. TakeWoken then returns it later.
  std::optional<Outcome> Admit(Claim claim, int64_t now_ns);
  // Whether Admit would make it wait, cycles aside.
  bool WouldWait(const Claim& claim) const;
  // Returns the columns of the key that others have entries for.
  kv::ColumnMask ColumnsReserved(const TxnId& txn, KeyView key) const;

  // The transaction has ended here, or its intents keep others out from now on.
  void Release(const TxnId& txn, int64_t now_ns);
  // Its requests go on at once.
  void StopWaiting(const TxnId& txn, int64_t now_ns);
  // Tells the waiters of a commit's writes.
  void NoteWrites(const std::vector<kv::Write>& writes);
  // Call it when a request begins to wait in the lock table.
  void BreakCycles(int64_t now_ns);
  void Tick(int64_t now_ns);
  // Forgets all reservations, and wakes all waiters.
  void Clear();

  // Returns the questions that are due. A waiter has one at a time.
  std::vector<Exam> TakeExams(int64_t now_ns);
  void OnVerdict(RequestId id, const kv::WaitVerdict& verdict, int64_t now_ns);
  // Returns the waits of all kinds that lead from the transaction to others.
  std::vector<kv::LockWait> WaitsFrom(const TxnId& txn) const;

  bool has_woken() const { return !woken_.empty(); }
  // REQUIRES: has_woken().
  Outcome TakeWoken();
  bool has_waiters() const { return !waiters_.empty(); }
  bool empty() const { return holders_.empty() && waiters_.empty(); }
  const ReservationCounts& counts() const { return counts_; }

 private:
  // A single key is kept as the span up to its successor.
  struct Entry : IntervalNode {
    TxnId txn;
    Key start;
    Key end;
    kv::ColumnMask columns = 0;
    bool is_exclusive = false;
    bool is_void = false;
  };
  struct Holder {
    std::list<Entry> entries;
    int64_t due_ns = 0;  // when to poll its gateway
  };
  struct Waiter : Claim {
    bool saw_write = false;
    bool skips_queue = false;
    bool has_waited = false;
    std::optional<int64_t> examined_ns = std::nullopt;
    bool is_being_examined = false;
  };
  using Waiters = std::list<Waiter>;
  struct Edge {
    TxnId waiter;
    TxnId blocker;
    kv::WaitKind kind = kv::WaitKind::kForLock;
    RequestId request;
  };
  enum class End : uint8_t { kFree, kDeadline, kEarly };

  // Calls visit(entry) for the entries of others that conflict with the claim, void ones too.
  template <typename Visit>
  void VisitConflicts(const Claim& claim, Visit visit) const;
  bool IsCovered(const Claim& claim) const;
  // `place`: the waiters before it have come earlier.
  std::vector<Edge> EdgesOf(const Claim& claim, Waiters::const_iterator place,
                            bool skips_queue) const;
  std::vector<Edge> EdgesFrom(const TxnId& txn) const;
  bool FindCycle(const TxnId& txn, std::map<TxnId, bool>* on_path, std::vector<Edge>* path) const;
  void GiveWay(const Edge& edge, int64_t now_ns);
  // Returns false if there is no room.
  bool AddEntries(const Claim& claim, bool is_void, int64_t now_ns);
  Outcome Conclude(const Claim& claim, bool is_free, int64_t now_ns);
  void Wake(Waiters::iterator waiter, End end, int64_t now_ns);
  void WakeFree(int64_t now_ns);
  // Nobody waits for the transaction any more.
  void Drop(const TxnId& txn);

  const LockWaits lock_waits_;
  std::map<TxnId, Holder> holders_;
  IntervalTree tree_;  // of their entries
  size_t entries_ = 0;
  uint64_t next_number_ = 0;
  Waiters waiters_;  // in the order of arrival
  std::deque<Outcome> woken_;
  ReservationCounts counts_ = {};
};

}  // namespace steno::concurrency
