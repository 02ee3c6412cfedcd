// Txn: one transaction, as SQL drives it. Db: where transactions come from.
//
//   std::unique_ptr<Txn> txn = db->Begin({.label = "psql (pid 7)"});
//   CO_ASSIGN_OR_RETURN(GetResult row, co_await txn->Get(key, {.lock = LockStrength::kExclusive}));
//   txn->Put(key, value);                           // buffered here, seen by this txn's own reads
//   CO_ASSIGN_OR_RETURN(Timestamp at, co_await txn->Commit());
//
// Reads see the state as of one read timestamp plus the transaction's own writes. When that
// timestamp must move (a newer version met by a locking read, an uncertain value) the coordinator
// refreshes what was read so far and goes on by itself; only if something that was read has changed
// does an operation fail with kRetry, and then the whole transaction has failed.
//
// Isolation says what has to stand until the commit: under SERIALIZABLE all that was read, at the
// weaker levels what was locked, what constraints rest on, and guards. Under READ COMMITTED each
// statement has a View of its own, and an operation that would fail with kRetry fails with kOldView
// instead: the statement can be run again in a new view, and the locks that it has stay.
//
// Writes are buffered until Commit. Locks are taken by locking reads: a statement that will write a
// row reads it with LockStrength::kExclusive first (also a row that must be absent), so that
// transactions queue up instead of failing each other at commit.
//
// After an error of kind kRetry, kSnapshotTooOld, kDeadlock, kAmbiguous, kUnavailable or kTooLarge
// the transaction can only be rolled back. kLockNotAvailable, kDuplicateKey, kGuardFailed and
// kOutOfMemory leave it usable.
//
// Thread-compatible: one operation at a time. Destroying a Txn that is neither committed nor rolled
// back releases its locks in the background.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/memory_pool.h"
#include "kv/api/access.h"
#include "kv/api/changes.h"
#include "kv/api/columns.h"
#include "kv/api/error.h"
#include "kv/api/reservations.h"
#include "kv/api/sorted_rows.h"
#include "kv/api/types.h"
#include "runtime/task.h"

namespace steno::kv {

enum class Isolation : uint8_t { kSerializable, kRepeatableRead, kReadCommitted };

// Opaque; valid until rolled back past or released.
using SavepointToken = uint64_t;

struct GetOptions {
  LockStrength lock = LockStrength::kNone;
  WaitPolicy wait = WaitPolicy::kBlock;
  // The caller relies on it that the key has a value, not on which: others may change the value
  // until the commit, and only who deletes it fails the transaction. Without effect on what is
  // locked, and where there is no value. With kKeyShare it checks a foreign key: the weaker
  // levels lock the key, so that a deletion waits, and SERIALIZABLE leaves that to the commit. All
  // levels do if the key's tablespace has `local_reads = fresh`.
  bool only_presence = false;
  // For a constraint, which concerns what is there now, whatever the view shows. Under SERIALIZABLE
  // these are the same. Without a lock, it reads at the time of the constraints' other reads.
  bool newest = false;
  // Keeps the lock even beyond kTxnLocksMax.
  bool always_locks = false;
  // MultiGet may report the keys as absent without asking or locking. If one is present or locked,
  // the commit then fails with kRetry. REQUIRES: the caller writes the keys, and commits next.
  bool assume_absent = false;
  // The caller has locked the keys' table against writers. MultiGet then omits `lock` if the commit
  // would notice every change of the keys since the view's time, and otherwise takes it.
  bool table_is_locked = false;
  // Only those who create these keys take their locks. So a key that has a value can change or go
  // while it is locked, and counts as read without a lock.
  bool locks_only_absence = false;
  // If set, the read ignores the transaction's own writes since this savepoint, except for bulk
  // writes. REQUIRES: the keys belong to tables.
  SavepointToken snapshot = 0;
  // The caller looks only at these columns of the values, so others may change the rest. Without
  // effect on locking reads, and at the weaker levels.
  ColumnMask columns = kAllColumns;
  // If positive, MultiGet may skip keys once its values have this size, but never all of them.
  int64_t bytes_max = 0;
  // If positive, MultiGet tries the keys in their order until it has so many. After a skip it may
  // stop early. It has no results for the keys that it has not tried.
  // REQUIRES: `wait` is kSkip, and there is no byte limit.
  uint32_t locks_max = 0;
  // Other transactions will read these keys of the catalog again. A gateway that is far from their
  // range keeps them under schema leases, and answers by itself. Without effect on locking reads.
  bool recurs = false;
};

struct GetResult {
  std::optional<std::string> value;
  // When the value was written; zero for the transaction's own unwritten writes and for absence.
  Timestamp version;
  bool skipped = false;
};

struct ScanOptions {
  bool reverse = false;
  int64_t max_rows = 0;  // of this page; 0: the server's page size
  bool newest = false;   // as in GetOptions; what was read has to stand until the commit
  // Bytes that SQL on the serving node may run over the rows, to return less (ScanReply::computed).
  // Any page may come back as plain rows. REQUIRES: max_rows is 0.
  std::shared_ptr<const std::string> program = nullptr;
  // Run it even for a single span that this node serves.
  bool runs_program_locally = false;
  // The spans of a MultiScan share so many pages.
  uint8_t pages = 1;
  // The caller will lock every row of the page with this strength, waiting if it has to. The scan
  // may take the locks that are free, which saves that call its round trip.
  LockStrength will_lock = LockStrength::kNone;
  SavepointToken snapshot = 0;  // as in GetOptions
};

// A page: rows in scan order, own writes merged in. Continue with the span cut at `resume`
// (forward: start = *resume; reverse: end = *resume) until there is none.
struct ScanPage {
  ScanReply rows;
  std::optional<Key> resume;
};

// The arguments of a Get or MultiGet without locks if it has `keys`, else of a Scan or MultiScan.
struct ExpectedRead {
  std::vector<Key> keys = {};
  GetOptions get = {};
  std::vector<Span> spans = {};
  ScanOptions scan = {};
};
// Holds what was read for Txn::Expect.
class Expectation {
 public:
  virtual ~Expectation() = default;
};
using ExpectationPtr = std::shared_ptr<Expectation>;

// Names a read of a transaction; 0: none.
using ReadId = uint64_t;

// What the reader of a page or of several keys has looked at: that alone has to stand until the
// commit.
struct UsedPart {
  // A scan was looked at to its end, where it found nothing more. Otherwise up to `last`,
  // the last row that was looked at, in the scan's order; none: no row was.
  bool to_end = true;
  std::optional<Key> last;
  // Rows before that, or keys of a MultiGet, that decided nothing: the answer is a right one
  // whatever becomes of them.
  std::vector<Key> unused;
};

class Db;

// What Commit waits for, so that transactions that begin later, on any node, are ordered after it.
enum class RealTimeOrder : uint8_t {
  kNone,      // for a transaction whose end no client observes
  kOfWrites,  // its own writes
  kOfAll,     // also the writes that it has read
};

struct TxnOptions {
  // Names the transaction to people: application name and session. Seen in other sessions' errors.
  std::string label;
  bool read_only = false;
  Isolation isolation = Isolation::kSerializable;
  // If set, the transaction reads the state at exactly this time, from any replica that has closed
  // it. Writes and locks fail with kReadOnly. Guards are checked against the versions of that time.
  Timestamp as_of = {};
  // A step of a long job, which yields to other transactions.
  bool background = false;
  // A client's transaction whose reads yield to other transactions for as long as it has no locks.
  bool low_priority = false;
  // See Guard::IfChanged. Returns whether reads may go on with the version of `key` at `snapshot`.
  Task<bool> (*may_keep_version)(Db* db, Key key, Timestamp snapshot) = nullptr;
  // Pays for the copies of long keys that its locks and its commit hold; kOutOfMemory if it cannot.
  // Outlives the transaction. Null: no limit.
  MemoryPool* memory = nullptr;
  // Its client's last attempt has failed, so a long read waits for distant clocks too.
  bool follows_failure = false;
  RealTimeOrder order = RealTimeOrder::kOfWrites;
};

// One state of the map that a transaction reads.
class View {
 public:
  virtual ~View() = default;
};
using ViewPtr = std::shared_ptr<View>;

enum class ViewTime : uint8_t {
  // The view moves past uncertain versions as it meets them, and fails if its reads have changed.
  kMovable,
  // For a transaction that only reads. Before its next read the view moves past all that is
  // uncertain, which costs a round trip to all nodes, so no write makes it fail later. It stays
  // movable if a node does not answer, or if something that it has read has changed.
  kFixedIfPossible,
  // Others read at the view's present time. If it has to move on, a read of rows that have changed
  // since fails with kRetry. REQUIRES: the level is not READ COMMITTED.
  kExported,
};

// The locks that a transaction had at some moment.
class LockMark {
 public:
  virtual ~LockMark() = default;
};
using LockMarkPtr = std::shared_ptr<const LockMark>;
// Returns the modes in which the table with that lock key was in use at a mark. A table is locked
// only once somebody else wants it, so the time of the request does not tell.
using TableModesInUse = std::function<LockSet(KeyView)>;

using CommitStep = std::function<Task<KvResult<bool>>()>;

// What a transaction has cost so far.
struct TxnCosts {
  int64_t requests = 0;    // sent to ranges, each to one
  int64_t waited_ns = 0;   // for their answers
  int64_t locking_ns = 0;  // of these, for the answers to those that ask for locks
  // It may have locks or reservations, so its time can also be a cost to others.
  bool may_block_others = false;
};

// No method has a default, so that a wrapper cannot forget to forward one.
class Txn {
 public:
  virtual ~Txn() = default;

  virtual Task<KvResult<GetResult>> Get(Key key, GetOptions options) = 0;
  // A Get without a lock that is answered before it returns, or not at all (nullopt): where others
  // have to be waited for or another node asked, or anything is out of the ordinary. Gives whether
  // the key has a value, which goes to *value. `guards` are proven with it, as if added before.
  // `columns`: as in GetOptions.
  virtual std::optional<bool> TryGet(KeyView key, ColumnMask columns, std::span<const Guard> guards,
                                     std::string* value) = 0;
  // The keys' values in the order of `keys`, in as few rounds as possible.
  virtual Task<KvResult<std::vector<GetResult>>> MultiGet(std::vector<Key> keys,
                                                          GetOptions options) = 0;
  virtual Task<KvResult<ScanPage>> Scan(Span span, ScanOptions options) = 0;
  // The first page of each span, in as few rounds as possible. The more spans, the smaller the
  // pages; `options.max_rows` is for each. Their ReadIds follow each other.
  virtual Task<KvResult<std::vector<ScanPage>>> MultiScan(std::vector<Span> spans,
                                                          ScanOptions options) = 0;
  // Announces a Scan or MultiScan with exactly these arguments. It does not wait or fail, and
  // changes no result: the spans count as read only once that call has come.
  virtual void PrefetchScan(std::vector<Span> spans, ScanOptions options) = 0;
  // The same for reads that are to share the round trip of the next read, as far as the node has
  // memory to spare. They are forgotten with the result, which may be null.
  virtual ExpectationPtr Expect(std::vector<ExpectedRead> reads) = 0;
  // Whether the key's leaseholder is believed to be up, and in this node's region. No I/O.
  virtual bool IsNear(KeyView key) const = 0;

  // Whether another node serves the key, and the transaction has done nothing that rules out
  // ForwardUpdate. No I/O.
  virtual bool MayForwardUpdate(KeyView key) const = 0;
  // Asks that node to lock the key, to compute a new value with `program`, and to commit the
  // transaction with that one write (ADR 17). Returns the new value if it has; only Commit may
  // follow then. Otherwise nothing was written, and the caller updates the key itself.
  // REQUIRES: MayForwardUpdate(key). Like a commit, it must be awaited to its end.
  virtual Task<KvResult<std::optional<std::string>>> ForwardUpdate(Key key,
                                                                   std::string program) = 0;

  // Cuts the span where the first ranges are believed to end, into at most `parts` pieces. No I/O.
  virtual std::vector<Span> CutAtRanges(Span span, size_t parts) const = 0;

  // Says how the next operations reserve, and wait for reservations (ADR 26).
  virtual void SetWaitRules(const WaitRules& rules) = 0;
  // While set, the caller shows no client what it reads, but only computes writes from it. If a
  // failover has lost a lock, that may then be reported by a later read or by the commit.
  virtual void HideReads(bool hidden) = 0;

  // What is read from now on is what has committed until now. Only READ COMMITTED has more than one
  // view; otherwise this returns the same one.
  // With kFixedIfPossible, `only_in` may list the rows that the statement reads. If their home is
  // this node's region, the view then moves past what is uncertain there, and asks no other region.
  virtual ViewPtr BeginView(ViewTime time, std::span<const Span> only_in = {}) = 0;
  // Goes back to a view that BeginView has given, for a reader that has begun in it.
  virtual void UseView(ViewPtr view) = 0;

  // The Scan or MultiGet that ended last; of a MultiScan its last page.
  virtual ReadId last_read() const = 0;
  // Tells how much of a read was used, when its reader is done with it: at most once a read. All of
  // it counts as used where nobody tells, or where too many reads have come since. No I/O.
  virtual void Use(ReadId read, UsedPart part) = 0;

  // Makes the next read (and the commit) prove that the guarded versions are the newest. A failure
  // is kGuardFailed, with the key, on that read.
  virtual void AddGuard(Guard guard) = 0;
  // What was done so far rests on the guards that are still to be proven: one of them that fails is
  // kReliedGuardFailed from now on. Where it is kGuardFailed, those added since are dropped.
  virtual void RelyOnGuards() = 0;

  virtual void Put(Key key, std::string value) = 0;
  virtual void Delete(Key key) = 0;
  // Bytes buffered; past kTxnBufferBytesMax the next operation fails with kTooLarge.
  virtual int64_t buffered_bytes() const = 0;
  virtual bool HasBufferedWriteIn(const Span& span) const = 0;
  // What the transaction will write there if it commits now, by key.
  virtual std::vector<Write> BufferedWritesIn(const Span& span) const = 0;

  // See BulkWriteRequest: at once, not undone by Rollback, only into keys nobody else can reach.
  // The rows may still be on their way when it returns: what becomes of them the next call tells,
  // which may have none.
  virtual Task<KvResult<bool>> BulkWrite(SortedRows rows, bool must_be_absent) = 0;
  // See ClearSpanRequest.
  virtual Task<KvResult<bool>> ClearSpan(Span span) = 0;

  // For who has locked a table: what is read from now on is what has committed until now, unless
  // something has changed that was read before: SERIALIZABLE then fails with kRetry, and REPEATABLE
  // READ keeps its snapshot. At the weaker levels the commit fails if others have written to `kept`
  // from now on. REQUIRES: `kept` is of the table's rows, or empty.
  virtual Task<KvResult<bool>> CatchUp(Span kept) = 0;
  // For a schema change. At the weaker levels its commit validates what it has read of the catalog,
  // and what it reads of `rows` in the current view.
  virtual void ValidateReadsIn(Span rows) = 0;
  // Makes the operation under way fail with kLockNotAvailable if it is waiting for a lock now.
  // One that waits for a reservation goes on.
  // Thread-safe; whoever calls it keeps the transaction alive until it is done.
  virtual Task<void> StopWaiting() = 0;
  // Locks the key beside the operation that may be under way, if nobody has it in a way that is in
  // the way. Thread-safe; whoever calls it keeps the transaction alive until it is done.
  virtual Task<void> LockBeside(Key key, LockStrength lock) = 0;

  // Moves past everything that is uncertain, and returns the read timestamp. Plain reads stay at
  // that time from then on, so a historical transaction at it sees the same state.
  virtual Task<KvResult<Timestamp>> FixReadTime() = 0;

  virtual SavepointToken CreateSavepoint() = 0;
  // Undoes the writes since the savepoint, which stays. Locks stay too.
  virtual void RollbackTo(SavepointToken savepoint) = 0;
  virtual void Release(SavepointToken savepoint) = 0;
  virtual LockMarkPtr MarkLocks() = 0;
  // Releases the locks that were taken since, in the background.
  // REQUIRES: the writes since then are rolled back.
  virtual void ReleaseLocksSince(const LockMark& mark, const TableModesInUse& tables) = 0;

  // Makes a Commit with writes run `step` before it can take effect, but after the long part of a
  // large commit. If the step fails, so does the commit. REQUIRES: the step's own transactions do
  // not touch the keys that this one writes.
  virtual void SetLastStep(CommitStep step) = 0;
  // Exactly one of these ends it. Commit gives its timestamp (where read-only: the read timestamp).
  // Rollback may come, on any thread, during an operation whose result nobody takes any more.
  virtual Task<KvResult<Timestamp>> Commit() = 0;
  virtual Task<void> Rollback() = 0;

  virtual Timestamp read_timestamp() const = 0;
  virtual const TxnId& id() const = 0;
  virtual TxnCosts costs() const = 0;
  // True once any read has given data to the caller: a retry could change what it saw.
  virtual bool has_read() const = 0;
};

// Thread-safe.
class Db {
 public:
  virtual ~Db() = default;
  virtual std::unique_ptr<Txn> Begin(TxnOptions options) = 0;
  // Txn::TryGet of a transaction that does nothing else.
  virtual std::optional<bool> TryGet(KeyView /*key*/, std::span<const Guard> /*guards*/,
                                     std::string* /*value*/) {
    return std::nullopt;
  }
  // The same if another node serves the key: asks it once, and waits for its answer. The arguments
  // outlive the task.
  virtual Task<std::optional<bool>> Fetch(KeyView /*key*/, std::span<const Guard> /*guards*/,
                                          std::string* /*value*/) {
    co_return std::nullopt;
  }
  // Returns the first of `count` ids of the named kind that no other caller ever gets. It is not
  // transactional, and raises the commit floor.
  virtual Task<KvResult<int64_t>> AllocateIds(std::string counter, int64_t count) = 0;
  // Every later commit of this node that writes gets a timestamp of at least `ts`. Call it before
  // using a number that was reserved at `ts`, so that no snapshot has a row without its counter.
  virtual void RaiseCommitFloor(Timestamp ts) = 0;
  // The ranges that hold keys of `span`, in order of their keys.
  virtual Task<KvResult<std::vector<RangeInfo>>> Ranges(Span span) = 0;
  // Makes `key` the first one of a range; nothing changes where it is that already. REQUIRES: it is
  // a key of a table, as all that is below these stays in one range.
  virtual Task<KvResult<bool>> SplitAt(Key key) = 0;
  // This node's hybrid time.
  virtual Timestamp Now() = 0;
  // What now() is made of: the hybrid time, unless it stands still as the clock was set back.
  virtual int64_t TimeOfDayUs() { return Now().wall_us(); }
  // Returns a timestamp since which the cluster has served for at least `age_us`, or an empty one
  // if none is known. Downtime and clock steps do not count. Whatever is deleted for its age must
  // be older than this: a difference of timestamps is no measure of elapsed time.
  virtual Timestamp RetentionHorizon(int64_t age_us) = 0;

  // Returns a page of the changes to `span` in (after, upto]; see changes.h. Fails with
  // kSnapshotTooOld if versions above `after` were collected (see keys::ProtectedTime) or cleared.
  // REQUIRES: `after` is not empty, and `upto` is not ahead of Now.
  virtual Task<KvResult<ChangePage>> Changes(Span /*span*/, Timestamp /*after*/,
                                             Timestamp /*upto*/) {
    co_return Error{.message = "this store has no history"};
  }
  // Returns the newest time, at most `max_staleness_us` ago, that this node's replicas can serve.
  virtual Timestamp StaleReadTime(int64_t /*max_staleness_us*/) { return Now(); }
  // Returns once every transaction that begins later, on any node, gets a timestamp above `ts`.
  virtual Task<void> AwaitClocksPast(Timestamp /*ts*/) { co_return; }
  // Starts that wait for the present time, so that it overlaps with a commit.
  virtual void AnnounceClock() {}
};

}  // namespace steno::kv
