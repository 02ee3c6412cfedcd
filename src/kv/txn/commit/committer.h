// Committer: collects what a transaction's commit has to validate, and sends it.
//
// Nothing is sent for writes until Commit, which carries them with all read spans. A transaction
// without writes has read a consistent snapshot at its read timestamp: there is nothing to
// validate, and nothing to send unless locks are to be released.
//
// ChooseRoute (commit_route.h) picks the route. If one range holds all that was read and
// written, it validates and writes in one command. RangedCommit takes over otherwise. At format 8
// it also does if the reads have to be validated up to the CommitFloor.
//
// Thread-compatible.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kv/txn/bulk/bulk_sender.h"
#include "kv/txn/commit/commit_route.h"
#include "kv/txn/read/read_sender.h"

namespace steno::txn {

class Committer {
 public:
  Committer(TxnState* txn, ReadViews* views, TxnLocks* locks, ReadSender* sender,
            BulkSender* bulk_sender)
      : context_(txn->context()),
        txn_(*txn),
        views_(*views),
        locks_(*locks),
        sender_(*sender),
        bulk_sender_(*bulk_sender) {}

  // See kv::Txn.
  Task<kv::KvResult<kv::Timestamp>> Commit();
  void SetLastStep(kv::CommitStep step) { last_step_ = std::move(step); }
  bool MayForwardUpdate(kv::KeyView key) const;
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key, std::string program);

 private:
  // Commit, without the wait for the clocks.
  Task<kv::KvResult<kv::Timestamp>> Decide();
  // Takes those that the commit can prove by itself; others are left, to be proven before it.
  std::vector<kv::Guard> TakeGuardsForCommit();
  void AddSerializableReads(const std::vector<kv::Guard>& guards, kv::CommitRequest* commit);
  // What the commit proves beside locks, as of the highest read.
  Task<kv::KvResult<std::vector<kv::Span>>> ReadsToProve();
  // The locks of a transaction without writes, whose answers rest on them.
  Task<kv::KvResult<bool>> ProveLocks();
  // Completes what the statements have left open: bulk writes, and the reads of keys in gaps.
  Task<kv::KvResult<bool>> FinishStatements();
  // After a commit has failed: takes the locks again that may have been lost, and proves what was
  // read. True: the commit may be tried again.
  Task<bool> LockAgain(kv::BatchRequest* batch);
  Task<kv::KvResult<kv::Timestamp>> SendCommit(kv::BatchRequest batch, kv::Timestamp present_at);
  // The gateway picks the timestamp. `maybe_committed`: as for RangedCommit::Run.
  Task<kv::KvResult<kv::Timestamp>> CommitRanged(kv::BatchRequest batch, kv::Timestamp present_at,
                                                 bool maybe_committed);
  // What has no place in memory, would leave very many intents, or lacks the locks of its rows.
  bool IsLarge() const;
  Task<kv::KvResult<kv::Timestamp>> CommitLarge(kv::BatchRequest batch, kv::Timestamp present_at);
  // Lets those whose reservations a successful commit has passed find out that they must fail.
  void TellPassed(const kv::Queued& queued, kv::Timestamp committed_at);
  // Counts a successful commit, and returns its timestamp.
  kv::Timestamp Counted(kv::Timestamp committed_at);

  const TxnContext* const context_;
  TxnState& txn_;
  ReadViews& views_;
  TxnLocks& locks_;
  ReadSender& sender_;
  BulkSender& bulk_sender_;
  kv::CommitStep last_step_;       // may be null
  CommitFacts facts_;              // as far as they are known
  kv::Timestamp forwarded_at_;     // when ForwardUpdate has committed, if it has
  std::vector<kv::Guard> absent_;  // see InsertRuns::ProveAbsent
};

}  // namespace steno::txn
