// What a gateway asks a range, and what the range answers. Nothing here knows of rows, types or
// consensus: SQL stands on one side, replicas on the other.
//
//   BatchRequest ──► leaseholder ──► BatchResponse
//     header: whose transaction, at which time, up to which uncertainty, expecting what
//     requests: evaluated in order, all or none           reply per request | one Refusal
//
// Reads see the newest version at or below header.txn.read_ts. A version above it, but not above
// the uncertainty limit, may have been acknowledged before the transaction began, on a node whose
// clock is ahead: the range does not guess, it answers ReadUncertain (or, where nothing was read
// yet and the header allows it, moves read_ts up itself and says so in the response).
//
// Writes reach a range in one CommitRequest: it carries every write of the transaction and every
// span that it read. The range picks a commit timestamp above newer versions and above every read
// that was served (the timestamp cache), makes sure that nothing changed in the read spans up to
// it, and proposes all of it as one Raft command. A transaction commits once: the command leaves a
// record of the transaction id, so that a CommitRequest that is sent again answers as the first.
//
// A transaction that has read elsewhere, too, names the commit timestamp itself (`exact`), and one
// that writes in several ranges stages its writes first: kv/txn/commit/ranged_commit.h has the
// protocol. What belongs to it carries the transaction's id, and the timestamp that is tried as
// header.txn.read_ts, whoever sends it: a gateway that ends may leave its commit to others.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "kv/api/access.h"
#include "kv/api/columns.h"
#include "kv/api/gap_lock.h"
#include "kv/api/reservations.h"
#include "kv/api/sorted_rows.h"
#include "kv/api/types.h"
#include "kv/api/versions.h"

namespace steno::kv {

// TxnMeta::uncertainty_limit of a read at a chosen time in the past, where nothing is uncertain.
inline constexpr Timestamp kHistorical = Timestamp(1);

struct TxnMeta {
  bool is_historical() const { return uncertainty_limit == kHistorical; }

  TxnId id;
  Timestamp read_ts;
  // Values in (read_ts, uncertainty_limit] may be older than the transaction's begin.
  Timestamp uncertainty_limit;
  // Nothing has been read yet, so the range may move read_ts up instead of refusing.
  bool can_forward_read_ts = false;
  // Who holds what, for people: "pgbench (pid 71)". Not interpreted.
  std::string label;
  // Part of a long job, which yields to transactions (server/budget/admission.h).
  bool background = false;
  // If a locking read meets a newer version, the range may move read_ts just above it instead of
  // refusing. The gateway then refreshes its earlier reads.
  bool can_pass_newer = false;
};

struct GetRequest {
  Key key;
  LockStrength lock = LockStrength::kNone;
  WaitPolicy wait = WaitPolicy::kBlock;
  // What the reader relies on; the reply has the whole value.
  ColumnMask columns = kAllColumns;
  GapWish gap = {};  // only in the first request of a batch
};

struct ScanRequest {
  Span span;
  bool reverse = false;
  int64_t max_rows = 0;   // 0: kScanPageRows
  int64_t max_bytes = 0;  // 0: kScanPageBytes
};

// Versions for a backup: those written after `after` and up to the header's read_ts; where `after`
// is empty, the values that are seen then. Alone in its batch.
struct ExportRequest {
  Span span;
  Timestamp after;
  // Each changed key also gets its newest version at or below `after` (changes.h).
  bool with_previous = false;
};

// Keys whose newest versions have to stand until the commit: what a transaction of a weaker
// isolation level has locked, and what it knows of the schema.
struct HeldKeys {
  std::vector<Guard> keys;
  // Under READ COMMITTED: when the first of them was locked. The range had the same lease since,
  // so that nobody else has had its locks meanwhile.
  Timestamp since = {};
};

// Nothing was written in `spans` after `from`, up to and including the header's read_ts.
struct RefreshRequest {
  std::vector<Span> spans;
  Timestamp from;
  HeldKeys held = {};
  // These keys may have newer versions, if the columns are the same.
  std::vector<ColumnRead> column_reads = {};
};

// Alone in its batch.
struct CommitRequest {
  std::vector<Write> writes;  // at most one a key
  std::vector<Span> reads;
  // The range refuses to begin this commit later than that: bounds how long the record of a
  // committed transaction must be kept to recognise a repeated request.
  Timestamp expires_at;
  // Keys that must have a value, whatever it is: what foreign keys refer to.
  std::vector<Key> present = {};
  // Commits at header.txn.read_ts or not at all (NoPlace): what the transaction has read, here and
  // in other ranges, was proven up to there. It lists no reads then.
  bool exact = false;
  // Commits at or below it, or not at all (NoPlace): up to there what it rests on is known to hold
  // (HoldRequest). Empty: at any time.
  Timestamp latest = {};
  HeldKeys held = {};
  // Refuse with TxnAborted if a RecordRequest at the first written key has aborted the transaction.
  // Not sent: the node that serves a forwarded update or a node batch sets it.
  bool abortable = false;
  std::vector<ColumnRead> column_reads = {};  // as in RefreshRequest
  // Commits at or above it, with the reads validated up to there (ADR 36). Not with `exact`.
  // Only from ClusterFormat::kNinth on.
  Timestamp earliest = {};
};

// Ends the transaction's claims: locks, queued waits. Alone in its batch. Also for transactions
// that committed elsewhere or without writes.
struct RollbackRequest {
  // Where its locks may be, if there are several ranges.
  std::vector<Span> locks = {};
  // If not empty, it only ends the reservations of these.
  std::vector<TxnId> reservers = {};
};

// Gives up single locks of a transaction that goes on. Alone in its batch.
struct KeyModes {
  Key key;
  // The modes to release. None: a request that waits for the key is refused with LockConflict.
  uint32_t modes = 0;  // a LockSet
};
struct UnlockRequest {
  std::vector<KeyModes> keys;
};

// Has no effect, and is answered with a count of 0. It keeps its place in Request because a node of
// release 0.5 can decode and send it.
struct ReserveRequest {
  std::vector<Span> spans;
  int64_t patience_us = 0;
  int64_t hold_us = 0;
};

// "I am alive": keeps the transaction's locks.
struct HeartbeatRequest {
  std::vector<Span> locks = {};  // likewise
};

// Writes at header.txn.read_ts into keys that nobody else can know yet: an index under
// construction. Not part of the transaction: it takes effect at once and stays if the transaction
// fails (the caller then drops the span). Alone in its batch.
struct BulkWriteRequest {
  std::vector<Write> writes;
  // Refuse with DuplicateKey if a key already has a live version.
  bool must_be_absent = false;
  // Part of the transaction after all: each key is in a span that it has staged at the timestamp
  // (StageSpansRequest), else TxnAborted.
  bool staged = false;
  // In place of `writes`, if it is not staged. A restarted node of release 0.5 may send `writes`.
  SortedRows rows = {};
};

// Deletes all versions of the span at once and for good. Only for spans that nobody can reach.
struct ClearSpanRequest {
  Span span;
};

// Makes `key` the first one of a new range, `right`, which takes over all behind it. Nothing
// changes where a range begins there already. Alone in its batch.
struct SplitRequest {
  Key key;
  RangeId right;  // an id that no range ever had
};

// What the range that holds `key` is. Alone in its batch.
struct DescribeRequest {
  Key key;
};

// --- transactions that write in several ranges ---

// Somebody waits for a transaction's intent.
struct IntentMet {
  TxnId txn;
  Key key;                 // empty: not known
  Timestamp committed_at;  // if its range knows that already: then only settling it helps
};

// Who has staged writes, for everybody who meets one of them.
struct StagedTxn {
  Key anchor;            // the lowest key that it writes: its record is in that range
  Timestamp began;       // its first read. Of two commits that meet the older goes first.
  Timestamp expires_at;  // none of its requests begins anything later than that
};

// What a staged transaction writes, for those who have to look whether all of it stands.
struct WriteSet {
  std::vector<Span> spans;
  uint64_t keys = 0;  // that are written, in all of the spans
};

// Makes an intent of each write, at exactly the timestamp that is tried, or none (NoPlace). An
// intent of the same transaction at a lower timestamp is replaced. Alone in its batch.
struct StageRequest {
  StagedTxn owner;
  std::vector<Write> writes;
  // To the range of the anchor alone: the record says so, too, in the same command.
  std::optional<WriteSet> record = std::nullopt;
};

// Makes one intent for all that the transaction may write in each of the spans: nobody else reads
// there at the timestamp or above, or writes, until it is settled. The writes follow, at the same
// timestamp (BulkWriteRequest), so there may be any number of them. NoPlace unless the timestamp is
// above all that the range has served. Alone in its batch.
struct StageSpansRequest {
  StagedTxn owner;
  std::vector<Span> spans;
};

enum class RecordAction : uint8_t {
  kAsk,
  kCommit,       // what is staged at the timestamp commits
  kAbortAt,      // what is staged at the timestamp aborts
  kAbort,        // what has not committed aborts, staged or not
  kAbortIfNone,  // what was never staged aborts
  kForget,       // no intent is left: the record may go once it is old enough
};
// Asks the record of a staged transaction, or changes it; it is answered with what it is then.
// Alone in its batch.
struct RecordRequest {
  StagedTxn owner;
  RecordAction action = RecordAction::kAsk;
  // Intents that become versions, or go, in the same command, where it decides. Those of other
  // ranges are left.
  std::vector<Span> resolve = {};
};

// How many intents of the transaction stand there at the timestamp, or have left a trace. None is
// made there any more at it, or below. Alone in its batch.
struct ProbeRequest {
  std::vector<Span> spans;
};

// The transaction's record is final: its intents there become versions, or go, and so do its traces
// and its locks. Answers how many are left for further requests. Alone in its batch.
struct ResolveRequest {
  std::vector<Span> spans;
  bool commit = false;  // what stands at the timestamp
};

// Transactions that come to their ends at one moment, in one range: each part does what its request
// would do alone, and all of them are one command. One part a transaction. Alone in its batch.
struct Settlement {
  TxnId txn;
  Timestamp at;  // what would be its header's read_ts
  std::variant<RecordRequest, ResolveRequest> request;
};
struct SettleRequest {
  std::vector<Settlement> parts;
};

// The transaction has committed, and what it has staged at the header's timestamp is as good as
// written: the range need not keep others waiting for it. Alone in its batch.
struct CommittedRequest {
  std::vector<Span> spans;
  bool unused = false;  // keeps its place on the wire
};

// --- what gateways ask, rather than transactions ---

// The guards hold, and nobody changes their keys up to the time in the answer. Only for keys that
// change seldom (keys::MayBeLeased). Alone in its batch.
struct HoldRequest {
  std::vector<Guard> guards;
  // From a distant gateway: the range answers for each guard, and keeps its lease further ahead.
  // Otherwise it grants all or none.
  bool from_afar = false;
};

// The waits for locks that lead from the transaction to others which do not wait in the range of
// `key`: where they wait, their gateways know. Alone in its batch.
struct WaitsRequest {
  Key key;
  bool with_reservations = false;
};
// To the gateway of the transaction, not to a range: which locks it asks for now, and whether its
// commit is under way. The header's read_ts: where the asker knows it to have committed, and waits
// for an intent of it all the same.
struct WantsRequest {
  Inquiry inquiry = Inquiry::kLocks;
  Key key = {};
  std::vector<Span> reads = {};  // with kOvertaken: what that commit has read
  // If not 0, it only recalls this gap lock, and the reply has the keys that were used there.
  uint32_t gap = 0;
};

using Request =
    std::variant<GetRequest, ScanRequest, RefreshRequest, CommitRequest, RollbackRequest,
                 HeartbeatRequest, BulkWriteRequest, ClearSpanRequest, SplitRequest,
                 DescribeRequest, StageRequest, RecordRequest, ProbeRequest, ResolveRequest,
                 WaitsRequest, WantsRequest, ExportRequest, HoldRequest, StageSpansRequest,
                 SettleRequest, CommittedRequest, UnlockRequest, ReserveRequest>;

// BatchRequest::locks_rows locks nothing if the page has more rows.
inline constexpr int64_t kScanLockRowsMax = 64;

// A range that a commit writes, such as that of its record, and its leaseholder, as the gateway
// knows them.
struct AnchorRange {
  RangeId range;
  NodeId leaseholder;
};

struct RangeRefresh {
  RangeId range;
  RefreshRequest reads;
};

struct BatchRequest {
  RangeId range;
  TxnMeta txn;
  std::vector<Guard> guards;
  std::vector<Request> requests;
  // Ranges ignore the rest, which is for their node.
  // See ScanOptions::program, and IsForwardedUpdate in request_info.h.
  std::string program = {};
  // With a single scan: the node tries to lock the page's rows, without waiting. It adds an
  // EmptyReply if it has locked them all. With a staged bulk write: the range refuses to write rows
  // that other transactions have locked.
  LockStrength locks_rows = LockStrength::kNone;
  // With a StageRequest, so that ranges that are written together can be led together.
  AnchorRange anchor = {};

  // If not empty, this is a node batch (node_batch.h), and each request goes to its own range.
  std::vector<RangeId> ranges = {};
  // The gateway, if it accepts a reply to a commit or stage with BatchResponse::awaited.
  NodeId completes_quorum = {};
  // If positive, gets are skipped once the values so far have this many bytes.
  int64_t value_bytes_max = 0;
  // If positive, all requests are locking gets with WaitPolicy::kSkip, and those after so many are
  // spares: the node tries the next one for each that it skips. Only the gets that it has tried
  // have replies.
  uint32_t locks_max = 0;
  // Ranges look at this one.
  Queueing queueing = {};

  // With TxnMeta::can_pass_newer: if read_ts moves, the node refreshes these to the new time. It
  // adds an EmptyReply if all have passed.
  std::vector<RangeRefresh> refreshes = {};
  // With a StageRequest: the ranges that the commit writes, unless they are many.
  std::vector<AnchorRange> companions = {};
};

// --- answers ---

struct GetReply {
  std::optional<std::string> value;
  Timestamp version;     // of the value, or of the tombstone; zero if there never was one
  bool skipped = false;  // by WaitPolicy::kSkip or BatchRequest::value_bytes_max
  GapExtent gap = GapExtent::kNone;  // what was granted of GetRequest::gap
};

struct CommitReply {
  Timestamp commit_ts;
};

struct EmptyReply {};

struct DescribeReply {
  RangeInfo range;
};

enum class RecordState : uint8_t {
  kNone,
  kStaged,
  kCommitted,
  kAborted,
  kExpired,  // there is none, and none will be made any more
};
struct RecordReply {
  RecordState state = RecordState::kNone;
  Timestamp ts;           // at which it is staged, or has committed
  WriteSet writes = {};   // while intents may be left
  uint64_t resolved = 0;  // intents that became versions, or went, with this request
};

struct CountReply {
  uint64_t count = 0;
};

// `waiter` waits for `blocker`, which holds the lock or stands before it in the queue.
struct LockWait {
  TxnId waiter;
  TxnId blocker;
  Key key;
  LockStrength strength = LockStrength::kExclusive;
  // The same for as long as this wait lasts, and never used again by its range.
  uint64_t number = 0;
  std::string waiter_label;
  std::string blocker_label;
  WaitKind kind = WaitKind::kForLock;
};
struct WaitsReply {
  std::vector<LockWait> waits;
};
struct WantsReply {
  std::vector<Key> keys;
  bool commits = false;
  TxnStatus status = TxnStatus::kEnded;  // unless Inquiry::kLocks
};
struct HoldReply {
  Timestamp until;  // empty: nothing is promised
  // Positions of the guards that are excepted, ascending. Only with HoldRequest::from_afar.
  std::vector<uint32_t> refused = {};
};

using SettledPart = std::variant<RecordReply, CountReply>;
struct SettleReply {
  std::vector<SettledPart> parts;
};

using Reply = std::variant<EmptyReply, GetReply, ScanReply, CommitReply, DescribeReply, RecordReply,
                           CountReply, WaitsReply, WantsReply, ExportPage, HoldReply, SettleReply>;

// --- refusals: each has one caller that acts on it ---

// Ask `leaseholder` instead (none: not known, ask again later or elsewhere).
struct NotLeaseholder {
  NodeId leaseholder;
};
// The range cannot answer now and says why: no quorum, clock out of bounds, overloaded, shutting
// down. The request had no effect.
struct Unavailable {
  std::string reason;
  // The leaseholder works, but has reached a limit.
  bool overloaded = false;
};
struct ReadUncertain {
  Key key;
  Timestamp version;
};
// A locking read found a version above read_ts; the lock, if granted, is held.
struct WriteTooOld {
  Key key;
  Timestamp version;
};
// A read span changed: the transaction cannot commit as of now.
struct RefreshFailed {
  Key key;
  Timestamp version;
};
// WaitPolicy::kError.
struct LockConflict {
  Key key;
  std::string holder;  // its label
};
// Waiting would close a cycle; this transaction is the victim.
struct Deadlock {
  Key key;
  std::string cycle;  // for people: "A waits for B on k1, B waits for A on k2"
};
struct GuardFailed {
  Key key;
};
// The transaction was ended by others (its gateway was silent too long), or may not begin its
// commit any more.
struct TxnAborted {
  std::string reason;
};
struct DuplicateKey {
  Key key;
};
// The command may or may not take effect: the leaseholder lost its lease while it was under way.
struct Ambiguous {
  std::string reason;
};
// The leaseholder's disk has no space for a command; reads are served.
struct DiskFull {
  std::string reason;
};

// The transaction reads at a time below `threshold`, where versions have been collected: what is
// missing there may have been.
struct SnapshotTooOld {
  Timestamp threshold;
};

// Not all keys of the request are this range's. Look them up again: `ranges` are those that the
// node knows to hold some of them, and may be older than what the caller knows. The request had no
// effect.
struct WrongRange {
  std::vector<RangeInfo> ranges;
};
// The range cannot be split there, or not in this cluster as it is.
struct CannotSplit {
  std::string reason;
};

// The key takes no version, and never will, at the timestamp that the commit tries. `floor` is the
// lowest that it takes now.
struct NoPlace {
  Key key;
  Timestamp floor;
};
// An intent is in the way, and has been for long: its transaction's gateway may have ended. Of two
// commits that meet, the younger hears of it soon.
struct IntentInWay {
  Key key;
  TxnId txn;
  Timestamp ts;
  StagedTxn owner;
  bool yield = false;  // its transaction is older, and goes first
};

using Refusal =
    std::variant<NotLeaseholder, Unavailable, ReadUncertain, WriteTooOld, RefreshFailed,
                 LockConflict, Deadlock, GuardFailed, TxnAborted, DuplicateKey, Ambiguous, DiskFull,
                 SnapshotTooOld, WrongRange, CannotSplit, NoPlace, IntentInWay>;

// A log entry that is committed as soon as `replica` has accepted it in `term` (ADR 22).
struct AwaitedEntry {
  RangeId range;
  uint64_t replica = 0;
  uint64_t term = 0;
  uint64_t index = 0;
};

struct BatchResponse {
  std::variant<std::vector<Reply>, Refusal> result;  // replies: one a request, in order
  // The read timestamp that was used: above the request's where the range moved it.
  Timestamp read_ts;
  // The leaseholder's hybrid time after the evaluation: what its clock shows, for narrowing the
  // transaction's uncertainty, and for the gateway's own clock.
  Timestamp observed_now;
  // The replies hold only if all of these are committed.
  std::vector<AwaitedEntry> awaited = {};
  // For each write of a node batch: the refusal that replaces its reply, if any.
  std::vector<std::optional<Refusal>> refusals = {};
  Queued queued = {};

  bool ok() const { return result.index() == 0; }
  const Refusal& refusal() const { return std::get<Refusal>(result); }
  std::vector<Reply>& replies() { return std::get<std::vector<Reply>>(result); }
};

std::string ToString(const Refusal& refusal);

}  // namespace steno::kv
