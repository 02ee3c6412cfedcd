// Coordinator: kv::Txn at the gateway, a stack of small parts over a Router.
//
//   Get, Scan, ...      Put, Delete                      Commit
//        │                  ▼                              │
//        │           ┌─────────────┐                       │ writes
//        ├─ overlay ─┤ WriteBuffer │ ──────────────────────┤
//        ▼           └─────────────┘                       ▼
//   ┌───────────┐  ReadUncertain,   ┌─────────┐ spans  ┌───────────┐
//   │ SendReads │ ─WriteTooOld────► │ MoveTo  │ ◄──────┤ SpanSet   │ reads of the commit
//   └───────────┘ ◄─again at a ──── └─────────┘        └───────────┘
//        │           later ReadTime  │ RefreshFailed ──► kRetry
//        ▼
//   Heartbeater (while locks may be held) ──► Router
//
// Each operation sends one batch. Where the range says that the read timestamp is too low, the
// coordinator proves that nothing it has read so far has changed up to a later one
// (RefreshRequest), moves there and sends the batch again; a transaction that has read nothing just
// moves, or lets the range move it (can_forward_read_ts). The timestamp only grows, and each move
// is above a version that exists, so this ends; kMovesMax bounds it against a stream of new
// versions.
//
// The read timestamp is the time of the first thing that is sent, not of Begin: the gateway vouches
// for its clock whenever it sends, and nobody has looked at it while the transaction did nothing.
//
// Nothing is sent for writes until Commit, which carries them with all read spans. A transaction
// without writes has read a consistent snapshot at its read timestamp: there is nothing to
// validate, and nothing to send unless locks are to be released.
//
// Rollback may be called during an operation that its caller has given up, which may be waiting for
// a lock: the transaction's locks go at once, and the range refuses what still waits. The operation
// sends nothing more, and if it comes back with a lock all the same, gives that back, too.
//
// SKIP LOCKED means "some of the rows": whoever holds a row may do with it what he likes. A row
// that was written after this transaction had read at the range cannot be told from one that was
// locked a moment ago, and is skipped, too, instead of failing the transaction. Its lock stays
// until the end.
//
// Which ranges there are is the router's business, until the commit: one range that holds all that
// was read and written validates and writes in one command. Where there is none, RangedCommit
// (ranged_commit.h) takes over.
//
// The weaker isolation levels differ in what a refresh and the commit prove. A transaction reads in
// a ReadView, under READ COMMITTED in one a statement, and its commit proves none of them, but the
// keys that were locked (held_keys.h) and what constraints have read. A refresh that fails costs a
// statement, which runs again in a new view, and not the transaction. A schema change proves all
// that it has read of the catalog and of the tables that it changes, as if under SERIALIZABLE:
// definitions rest on each other in more ways than locks tell.
//
// What a guard relies on is read by the range together with the operation that comes next, and from
// then on belongs to what was read: refreshes and the commit prove it again.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "kv/api/txn.h"
#include "kv/txn/bulk_writes.h"
#include "kv/txn/contention.h"
#include "kv/txn/guard_holds.h"
#include "kv/txn/heartbeater.h"
#include "kv/txn/held_keys.h"
#include "kv/txn/lock_log.h"
#include "kv/txn/locked_rows.h"
#include "kv/txn/open_reads.h"
#include "kv/txn/prefetched_scans.h"
#include "kv/txn/read_view.h"
#include "kv/txn/router.h"
#include "kv/txn/thresholds.h"
#include "kv/txn/write_buffer.h"

namespace steno::hlc {
class HybridClock;
}  // namespace steno::hlc
namespace steno::kv {
class ClusterFeatures;
class LocalReads;
struct LocalValue;
}  // namespace steno::kv
namespace steno::txn {

class CommitNews;
class DeadlockWatch;
class LoadSplitter;
class OpenCommits;
class SettleTogether;

// What the coordinators of one gateway share. All pointers outlive them.
struct TxnContext {
  kv::Db* db = nullptr;
  Router* router = nullptr;
  hlc::HybridClock* clock = nullptr;
  Heartbeater* heartbeater = nullptr;
  DeadlockWatch* deadlocks = nullptr;
  GuardHolds* guard_holds = nullptr;
  OpenReads* open_reads = nullptr;
  OpenCommits* open_commits = nullptr;
  CommitNews* commit_news = nullptr;
  SettleTogether* settle_together = nullptr;
  LoadSplitter* loads = nullptr;
  ContendedSites* contended = nullptr;
  const kv::ClusterFeatures* features = nullptr;
  // Where writes go that have no place in memory; null: they have to.
  OverflowSpace* overflow = nullptr;
  Thresholds thresholds = {};
  // Whether every node reads CommitRequest::held.
  bool commits_prove_guards = true;
  // This node, and what it can read by itself; null: everything is asked for by requests.
  kv::NodeId node = {};
  kv::LocalReads* local = nullptr;
  // See GatewayOptions.
  std::function<uint32_t(kv::KeyView)> factor_of = nullptr;
  std::function<int64_t()> round_trip_us = nullptr;
  Executor* executor = nullptr;  // for what goes on in the background
  TaskScope* background = nullptr;
};

class RangedCommit;

class Coordinator final : public kv::Txn {
 public:
  Coordinator(const TxnContext* context, kv::TxnId id, kv::TxnOptions options);
  ~Coordinator() override;

  Task<kv::KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override;
  std::optional<bool> TryGet(kv::KeyView key, kv::ColumnMask columns,
                             std::span<const kv::Guard> guards, std::string* value) override;
  Task<kv::KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                          kv::GetOptions options) override;
  Task<kv::KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override;
  Task<kv::KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                          kv::ScanOptions options) override;
  void PrefetchScan(std::vector<kv::Span> spans, kv::ScanOptions options) override;
  bool MayForwardUpdate(kv::KeyView key) const override;
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key,
                                                               std::string program) override;
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const override {
    return context_->router->ranges().Cut(std::move(span), parts);
  }
  void NameStatement(uint64_t fingerprint, int64_t patience_us) override;
  kv::ViewPtr BeginView() override;
  void UseView(kv::ViewPtr view) override;
  kv::ReadId last_read() const override { return last_read_; }
  void Use(kv::ReadId read, kv::UsedPart part) override;
  void AddGuard(kv::Guard guard) override;
  void RelyOnGuards() override;

  void Put(kv::Key key, std::string value) override;
  void Delete(kv::Key key) override;
  int64_t buffered_bytes() const override { return writes_.bytes(); }
  bool HasBufferedWriteIn(const kv::Span& span) const override { return writes_.HasIn(span); }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& span) const override {
    return writes_.In(span);
  }

  // The last chunk may be on its way still when it returns: whatever could notice waits for that,
  // and has its error.
  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent) override;
  Task<kv::KvResult<bool>> ClearSpan(kv::Span span) override;

  Task<kv::KvResult<bool>> CatchUp(kv::Span kept) override;
  void ValidateReadsIn(kv::Span rows) override;
  Task<void> StopWaiting() override;
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock) override;
  Task<kv::KvResult<kv::Timestamp>> FixReadTime() override;

  kv::SavepointToken CreateSavepoint() override { return writes_.CreateSavepoint(); }
  void RollbackTo(kv::SavepointToken savepoint) override { writes_.RollbackTo(savepoint); }
  void Release(kv::SavepointToken savepoint) override { writes_.Release(savepoint); }
  kv::LockMarkPtr MarkLocks() override;
  void ReleaseLocksSince(const kv::LockMark& mark) override;

  Task<kv::KvResult<kv::Timestamp>> Commit() override;
  Task<void> Rollback() override;

  kv::Timestamp read_timestamp() const override { return view_->time.read_ts(); }
  const kv::TxnId& id() const override { return id_; }
  kv::TxnCosts costs() const override { return costs_; }
  bool has_read() const override { return has_read_; }

 private:
  static constexpr int kMovesMax = 100;
  // How long a commit may take to begin. Its record is kept for as long, so that a repeated request
  // is recognised; the router gives up before.
  static constexpr int64_t kCommitExpiryUs = 20'000'000;

  using ReadViewPtr = std::shared_ptr<ReadView>;
  // What was read in views that nobody has any more.
  struct PastReads {
    kv::Timestamp at;
    SpanSet reads;
  };
  static constexpr size_t kPastReadsMax = 8;
  struct Past {
    std::deque<PastReads> all;           // the oldest are merged beyond kPastReadsMax
    std::vector<PastReads> definitions;  // what schema changes have to prove
  };
  struct Locks {
    int64_t asked = 0;
    bool answered = false;  // an answer has come to a request for locks
    LockLog log;
    std::vector<Future<bool>> releases;  // under way; a request for locks must not overtake them
  };

  // The error of any operation now, if it has to fail.
  std::optional<kv::Error> CheckUsable() const;
  // Remembers an error that ends the transaction, and gives it.
  kv::Error Fail(kv::Error error);
  bool is_weak() const { return options_.isolation != kv::Isolation::kSerializable; }
  ReadViewPtr NewView();
  // Before anything is sent, and before Meta.
  void BeginTime(ReadView* view);
  void BeginTime() { BeginTime(view_.get()); }
  // A node refuses timestamps from when it did not trust its clock, as just after a start. Returns
  // true if nothing depends on the view's timestamp yet, so that it could take a new one.
  bool RestartTime(ReadView* view, const kv::Refusal& refusal);
  kv::TxnMeta Meta(const ReadView& view) const;
  kv::TxnMeta Meta() const { return Meta(*view_); }

  // Returns the columns that a read with these options relies on.
  kv::ColumnMask ColumnsOf(const kv::GetOptions& options) const;
  // See TryGet. False: nothing was read.
  bool TryRead(kv::KeyView key, kv::ColumnMask columns, std::span<const kv::Guard> guards,
               kv::LocalValue* value);
  // Sends reads, moving the view's time as needed; gives one reply a request.
  // `locks_rows`: see kv::BatchRequest.
  Task<kv::KvResult<std::vector<kv::Reply>>> SendReads(
      ReadViewPtr view, std::vector<kv::Request> requests, std::string program = {},
      kv::LockStrength locks_rows = kv::LockStrength::kNone);
  // Takes in a response with replies, and moves the view to the time that they were read at.
  Task<kv::KvResult<bool>> AcceptReplies(ReadViewPtr view, const kv::BatchRequest& batch,
                                         RoutedResponse* routed);
  // Returns the error of a read that was refused for good. `relied`: the guards of earlier reads.
  kv::Error FailRead(const kv::Refusal& refusal, const std::vector<kv::Guard>& relied);
  // Returns the program to send with a scan of the spans; empty if there is none.
  std::string ProgramFor(const std::vector<kv::Span>& spans, const kv::ScanOptions& options) const;
  void KeepLockedRows(const std::vector<kv::Request>& requests,
                      const std::vector<kv::Reply>& replies, const ReadView& view);
  // Whether the refused request may be answered by "skipped": it asks to skip what others hold, and
  // the key was written after this transaction had read at the range.
  static bool MaySkip(const ReadView& view, const RoutedResponse& routed,
                      const std::vector<kv::Request>& requests);
  Task<kv::KvResult<bool>> MoveTo(ReadViewPtr view, kv::Timestamp ts);
  // Proves that nothing of it has changed up to `to`.
  Task<kv::KvResult<bool>> Refresh(kv::RefreshRequest reads, kv::Timestamp to,
                                   ReadTime* time = nullptr);
  kv::Error ErrorOf(const kv::Refusal& refusal) const;
  // Where keys are read for a constraint, at the weaker levels: as they are now.
  Task<kv::KvResult<ReadViewPtr>> ViewFor(kv::GetOptions options);
  Task<kv::KvResult<ReadViewPtr>> ViewForChecks();
  Task<kv::KvResult<bool>> SendAlone(kv::Request request);
  Task<kv::KvResult<bool>> SendChunk(kv::BulkWriteRequest chunk);
  // Waits for the chunk that is on its way.
  Task<kv::KvResult<bool>> ChunkArrived();
  // The same before a commit, which also checks the backup fence.
  Task<kv::KvResult<bool>> FinishBulkWrites();
  Task<kv::KvResult<bool>> CheckPendingGuards();
  Task<kv::KvResult<bool>> CheckKnownGuards();
  void AbsorbReply(ReadView* view, const RoutedResponse& routed,
                   const std::vector<kv::Guard>& guards);
  // `*counts`: whether the value itself has to stand for as long as the view does.
  kv::KvResult<kv::GetResult> TakeGet(const ReadView& view, const kv::Key& key,
                                      const kv::GetOptions& options, kv::Reply* reply,
                                      bool* counts);
  // Takes those that the commit can prove by itself; others are left, to be proven before it.
  std::vector<kv::Guard> TakeGuardsForCommit();
  // The keys that must be present and are not written by the transaction itself.
  std::vector<kv::Key> TakePresent();
  // Notes that a request may lock these keys, and keeps the locks alive.
  void MayLock(const std::vector<kv::Key>& keys);
  void CountCosts(const RoutedResponse& response, int64_t sent_ns, bool locks);
  // Whether the operation under way was given up, and its transaction rolled back. `locks`: what it
  // asks to lock, and gives back.
  bool GivenUp(const std::vector<kv::Key>& locks);
  // Releases locks, without waiting for it, but for those that went with what `staged` has
  // committed. Thread-safe.
  void ReleaseLocks(const RangedCommit* staged = nullptr);
  // Ends the transaction. Thread-safe.
  void LetGo(const RangedCommit* staged = nullptr);
  // A commit has ended the transaction, and its locks in `range`.
  void OnCommitted(kv::RangeId range);
  Task<kv::KvResult<kv::Timestamp>> SendCommit(kv::BatchRequest batch, kv::Timestamp present_at);
  // What has no place in memory, or would leave very many intents.
  bool IsLarge() const;
  Task<kv::KvResult<kv::Timestamp>> CommitLarge(kv::BatchRequest batch, kv::Timestamp present_at);

  // --- coordinator_locks.cc ---
  // Returns the options with the lock that is to be taken: one that all nodes know, and none where
  // the transaction has very many already.
  kv::GetOptions Limited(kv::GetOptions options, size_t keys);
  // See GetOptions::assume_absent. Returns false if the keys have to be read.
  bool AssumeAbsent(const std::vector<kv::Key>& keys);
  void LogLock(const kv::Key& key, const kv::GetOptions& options);
  // Whether the locks are worth asking for in all of their ranges at once. Before LogLock.
  bool MayLockAtOnce(const std::vector<kv::Key>& keys, const kv::GetOptions& options) const;
  // Like SendReads, but tries all ranges at once first, without waiting.
  Task<kv::KvResult<std::vector<kv::Reply>>> LockAtOnce(ReadViewPtr view,
                                                        std::vector<kv::Request> requests);
  // Returns kv::BatchRequest::locks_rows for a scan.
  kv::LockStrength LockWithScan(const std::vector<kv::Span>& spans,
                                const kv::ScanOptions& options) const;
  // Takes the answer to locks_rows off the replies, and keeps the rows if they were locked.
  void KeepScanLocks(const kv::BatchRequest& batch, kv::BatchResponse* response);
  // The guard was proven in the view.
  void NoteGuard(ReadView* view, const kv::Guard& guard);
  // Waits for others that have reserved the spans, and tries to move past their writes.
  Task<void> Reserve(std::vector<kv::Span> spans);

  // --- coordinator_levels.cc ---
  // Returns the options for reading `keys` more keys. If present_ has no room for them, their read
  // must be one that the commit validates.
  kv::GetOptions WithRoomForPresence(kv::GetOptions options, size_t keys) const;
  void SetView(ReadViewPtr view);
  // What the commit proves beside locks, as of highest_read_.
  Task<kv::KvResult<std::vector<kv::Span>>> ReadsToProve();
  // Moves the view to the present, and makes it see what has committed under clocks that are ahead.
  Task<kv::KvResult<bool>> MoveToNow(ReadViewPtr view);
  // The part of the view's reads that a schema change rests on.
  PastReads DefinitionReads(const ReadView& view) const;
  // The reads are still valid at `at`; gives them.
  Task<kv::KvResult<SpanSet>> Prove(std::vector<PastReads> parts, kv::Timestamp at);
  // All that was read is as it was at `at`, too; gives it.
  Task<kv::KvResult<SpanSet>> ProveAll(kv::Timestamp at);
  kv::HeldKeys KeysToProve() const;
  // The locks of a transaction without writes, whose answers rest on them.
  Task<kv::KvResult<bool>> ProveLocks();
  // After a commit has failed: takes the locks again that may have been lost, and proves what was
  // read. True: the commit may be tried again.
  Task<bool> LockAgain(kv::BatchRequest* batch);

  const TxnContext* const context_;
  const kv::TxnId id_;
  const kv::TxnOptions options_;
  kv::ReadId last_read_ = 0;
  ReadViewPtr view_;
  // Under READ COMMITTED: other views that somebody may go on with, and what was read in those
  // that nobody has any more.
  std::vector<ReadViewPtr> others_;
  Past past_;
  struct AllViews {
    int64_t count = 1;  // including past ones
    OpenReads::Owner pins;
  };
  AllViews views_;
  // What constraints have read, which has to stand until the commit; and in which view last.
  ReadViewPtr checks_;
  int64_t checks_of_ = 0;
  HeldKeys held_;
  LockedRows locked_rows_;
  ReadSites sites_;
  PrefetchedScans prefetched_;
  kv::Timestamp highest_read_;
  kv::TxnCosts costs_;
  WriteBuffer writes_;
  // Read for their presence alone; the commit looks at each.
  std::set<kv::Key> present_;
  kv::Timestamp present_at_;  // when the first of them was read
  // To go with the next read. What the transaction has done rests on `relied_`.
  std::vector<kv::Guard> guards_;
  std::vector<kv::Guard> relied_;
  // Proven up to their time without having been asked for.
  KnownGuards known_guards_;
  kv::Timestamp began_;  // the first read timestamp
  BulkWrites bulk_;
  kv::Timestamp forwarded_at_;  // when ForwardUpdate has committed, if it has
  bool has_read_ = false;
  Locks locks_;
  // The only ones that a Rollback during an operation shares with it.
  std::atomic<bool> may_hold_locks_ = false;
  std::atomic<bool> ended_ = false;
  std::atomic<bool> commits_ = false;
  std::atomic<bool> given_up_ = false;  // by a Rollback during the commit
  std::optional<kv::Error> failure_;
};

}  // namespace steno::txn
