// Keys: the keys that SQL, etcd's API and the shell share, with revisions, leases and a history.
//
//   Run(txn) ─┐                     one KV transaction:
//   Run(txn) ─┼─► Combiner ───────► lock the last revision; read what they want; evaluate each at a
//   Append  ──┘                     revision of its own; write keys, history and the last revision
//
// The last revision is a record that each change reads and writes. So revisions have no gaps, their
// order is that of the commits, and a read that names its revision has seen all up to it. It costs
// the nodes a queue, which is short: a node's changes queue up once for all of them, and the record
// is locked from the end of the queue to the commit alone. SQL transactions take it as they commit
// (Finish). Where its lock is lost with a leader, the commit finds that the record has changed.
//
// While nobody else changes keys, a node knows what it has changed itself (known_keys.h): most
// changes then read nothing but that record.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/synchronization/mutex.h"
#include "coord/combiner.h"
#include "coord/evaluate.h"
#include "coord/known_keys.h"
#include "coord/page_counts.h"
#include "coord/relay/made_changes.h"
#include "coord/revision_holder.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::coord {

class Hub;

inline constexpr int64_t kAllRows = std::numeric_limits<int64_t>::max();

class Keys {
 public:
  // Gets the answer on any thread, and must not wait.
  using Done = absl::AnyInvocable<void(KeysResult<TxnAnswer>)>;

  // All outlive it; what it has begun ends with `scope`. `memory` may be null.
  Keys(kv::Db* db, Hub* hub, RevisionHolder* holder, Executor* executor, TaskScope* scope,
       MemoryPool* memory);

  Task<KeysResult<TxnAnswer>> Run(TxnOp txn);
  // The same for many at once, and for another process, which may ask what has become of it.
  // REQUIRES: Writes(txn), and Check() finds nothing wrong with it.
  void Submit(TxnOp txn, Done done, Origin origin = {});
  // What the changes of this message have come to that were made, by their places; from then on no
  // other node makes any of them, or of messages before it.
  Task<KeysResult<AnswersByPlace>> CloseMessage(uint64_t process, uint64_t message);
  // As of an older revision.
  Task<KeysResult<TxnAnswer>> ReadAt(RangeOp range);
  // Deletes the lease with all keys that go with it; where `due_us` is given: if its time is over
  // by then. False: it stays, or was gone.
  Task<KeysResult<bool>> EndLease(int64_t lease, std::optional<int64_t> due_us);
  // The same with many, in as few changes as possible.
  Task<KeysResult<bool>> EndLeases(std::vector<int64_t> leases, int64_t due_us);
  // The position of the new entry, which is the last one's.
  Task<KeysResult<int64_t>> Append(std::string log, std::string payload);

  Task<KeysResult<Revisions>> Last();
  // The same for many at once: they share a read that begins after this call.
  using LastDone = absl::AnyInvocable<void(const KeysResult<Revisions>&)>;
  void SubmitLast(LastDone done) { askers_.Add(std::move(done)); }
  // For a transaction that is to change keys as it commits: whether others who do so now will soon
  // have done, which this waits for. False: one of them has ended, and the range has yet to notice.
  Task<bool> WillHaveTurn() ABSL_LOCKS_EXCLUDED(mu_);
  // One has found the lock free: nobody who has ended is in the way any more.
  void NoteTurn() { no_turns_until_us_.store(0); }
  // Follows LockRevisions, and makes others wait for the commit. Null if the lock is bypassed.
  RevisionClaim ClaimTurn(int64_t duration_ns);

  struct Page {
    std::vector<Event> events;
    // What they replaced, where that was asked for and is still known.
    std::vector<std::optional<KeyRecord>> previous;
    int64_t upto = 0;  // the next page begins after this revision
  };
  struct HistoryQuery {
    KeyRange range;
    int64_t after = 0;
    int64_t max = 1000;  // a revision stays whole, so there may be more
    bool wants_previous = false;
    int64_t upto = 0;  // 0: the last
    // Also what was compacted a moment ago, and is there still.
    bool is_quick = false;
  };
  // Changes behind a revision, in order. kCompacted where not all of them are there any more;
  // kTooLarge if a revision does not fit into memory.
  Task<KeysResult<Page>> History(HistoryQuery query);
  // Forgets what was before the revision, in the background.
  Task<KeysResult<bool>> Compact(int64_t revision);
  // Removes what compactions have left behind, and what is older than a day.
  Task<void> Sweep();

 private:
  struct LeaseEnd {
    int64_t lease = 0;
    std::optional<int64_t> due_us;
    // The latest deadline with which it ends.
    int64_t until_us() const { return due_us.value_or(std::numeric_limits<int64_t>::max()); }
  };
  struct Order {
    std::variant<TxnOp, LeaseEnd, LogRecord> what;
    Done done;
    Origin origin = {};
  };
  using Orders = std::vector<Order>;
  // What is known of the leases that are to end; `leases` has those that do.
  struct Ending {
    std::map<int64_t, LeaseRecord> leases;
    std::set<int64_t> damaged;
  };
  struct Round;

  Task<KeysResult<TxnAnswer>> Ask(std::variant<TxnOp, LeaseEnd, LogRecord> what);
  Task<int64_t> Work(Orders* orders);
  Task<int64_t> TellLast(std::vector<LastDone>* askers);
  // One attempt for all; the error is that of the commit.
  Task<kv::KvResult<bool>> Try(Orders* orders);
  // As LockRevisions, but where the lock belongs to a node that has ended nobody waits for it: a
  // commit finds out by itself that another one was first.
  Task<kv::KvResult<Revisions>> TakeTurn(std::shared_ptr<kv::Txn> txn, kv::Timestamp* version);
  // Rolls the transaction back, unless *decided, where the one who has the turn does not come to an
  // end.
  Task<void> EndWait(std::shared_ptr<kv::Txn> waiting, std::shared_ptr<std::atomic<bool>> decided);
  // Finds out for all who wait in WillHaveTurn.
  Task<void> TryTurn();
  // Finds what the orders need, and loads it.
  static Task<kv::KvResult<bool>> FindEnding(kv::Txn* txn, const Orders* orders, Ending* ending,
                                             Wanted* wanted);
  // What it knows of itself need not be read.
  void TakeKnown(Wanted* wanted, KeyState* state);
  void ForgetKnown() {
    known_.Clear();
    made_.clear();
  }
  // made_changes.cc: what was made before for those whom the orders come from.
  Task<kv::KvResult<bool>> LoadMade(kv::Txn* txn, const Orders* orders);
  // Evaluates it, unless that was done before.
  KeysResult<TxnAnswer> EvaluateOnce(const Order& order, Round* round);
  void WriteMade(const Round& round);
  struct Closing {
    uint64_t process = 0;
    uint64_t message = 0;
    Promise<KeysResult<AnswersByPlace>> closed = {};
  };
  Task<int64_t> Close(std::vector<Closing>* closings);
  Task<KeysResult<MadeChanges>> CloseUpTo(uint64_t process, uint64_t message);
  Task<kv::KvResult<MadeChanges>> TryClose(uint64_t process, uint64_t message);
  static KeysResult<TxnAnswer> Evaluate(const Order& order, Round* round);
  static KeysResult<TxnAnswer> EvaluateEnd(const LeaseEnd& end, Round* round);
  Task<KeysResult<TxnAnswer>> Read(TxnOp txn);
  // Returns nothing unless `op` asks for a page that continues an earlier one.
  Task<kv::KvResult<std::optional<TxnAnswer>>> ReadNextPage(kv::Txn* reader, const RangeOp* op,
                                                            int64_t revision);
  // history.cc: up to `last` what was compacted is gone, and is going up to `compacted`.
  Task<KeysResult<Revisions>> Swept();
  // Removes what compactions have left; the last revision before a time; 0: none.
  Task<KeysResult<int64_t>> SweepCompacted(Revisions revisions);
  Task<KeysResult<int64_t>> FindAged(Revisions revisions, int64_t before_us);
  Task<KeysResult<bool>> DropNotifications(int64_t before_us);
  Task<KeysResult<bool>> DropMade(int64_t before_us);

  kv::Db* const db_;
  Hub* const hub_;
  RevisionHolder* const holder_;
  Executor* const executor_;
  TaskScope* const scope_;
  MemoryPool* const memory_;
  std::atomic<int64_t> no_turns_until_us_ = 0;  // by the clock of the database
  PageCounts pages_;
  absl::Mutex mu_;
  std::vector<Promise<bool>> want_turn_ ABSL_GUARDED_BY(mu_);
  // Only Work uses these, one at a time.
  KnownKeys known_;
  std::map<uint64_t, MadeChanges> made_;  // by process
  kv::Timestamp known_at_;  // the version of the revisions as of which these are right

  Combiner<Order> combiner_;
  Combiner<Closing> closings_;
  Combiner<LastDone> askers_;
};

// --- For who writes keys in a transaction of its own ---

KeysError FromKvError(const kv::Error& error);
Task<kv::KvResult<Revisions>> ReadRevisions(kv::Txn* txn);
// With the lock, so that nobody else changes keys until the transaction ends; as they are now,
// whatever it has read before.
// `version`: when they were written, if it is given.
Task<kv::KvResult<Revisions>> LockRevisions(kv::Txn* txn, kv::Timestamp* version = nullptr);
// Waits for Keys::WillHaveTurn, which others share. Returns nullopt if the caller has given up.
using AwaitTurn = absl::AnyInvocable<Task<std::optional<bool>>(Task<bool>)>;
// As LockRevisions, but where the lock belongs to a node that has ended nobody waits for it.
Task<kv::KvResult<Revisions>> LockRevisions(Keys* keys, kv::Txn* txn, AwaitTurn await = nullptr);
// Reads the rows a few MiB at a time, and calls `visit` with the index and the value of each, in
// order, until it returns false.
using RowVisitor = std::function<bool(size_t, const std::optional<std::string>&)>;
Task<kv::KvResult<bool>> GetEach(kv::Txn* txn, const std::vector<kv::Key>* rows, RowVisitor visit);
// Reads what is wanted. A record that is damaged is only noted in the state.
Task<kv::KvResult<bool>> Load(kv::Txn* txn, const Wanted* wanted, KeyState* state);
// Calls `visit` for each record of a range that is not a single key, or for the first `max`.
Task<kv::KvResult<bool>> ScanKeys(kv::Txn* txn, const KeyRange* range, KeyState* state,
                                  std::function<void(KeyRecord)> visit, int64_t max = kAllRows);
// A restore brings keys without their history. Buffers what the changes replace of such keys, for
// reads at a revision and for watches. REQUIRES: `txn` validates the record of the revisions.
Task<kv::KvResult<bool>> KeepReplaced(kv::Db* db, const std::vector<KeyChange>* changes,
                                      int64_t compacted, kv::Txn* txn);
// Buffers the change, its history, and what its lease has of it.
void Write(const KeyChange& change, int64_t revision, int64_t now_us, kv::Txn* txn);

}  // namespace steno::coord
