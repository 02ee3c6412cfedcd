// ReadSender: sends a transaction's reads, together with the guards that are still to be proven.
//
// Each operation sends one batch. Where the range says that the read timestamp is too low, the
// coordinator proves that nothing it has read so far has changed up to a later one
// (RefreshRequest), moves there and sends the batch again; a transaction that has read nothing just
// moves, or lets the range move it (can_forward_read_ts). The timestamp only grows, and each move
// is above a version that exists, so this ends; kMovesMax bounds it against a stream of new
// versions.
//
// SKIP LOCKED means "some of the rows": whoever holds a row may do with it what he likes. A row
// that was written after this transaction had read at the range cannot be told from one that was
// locked a moment ago, and is skipped, too, instead of failing the transaction. Its lock stays
// until the end.
//
// What a guard relies on is read by the range together with the operation that comes next, and from
// then on belongs to what was read: refreshes and the commit prove it again.
//
// Thread-compatible.
#pragma once

#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "kv/txn/read/deferred_refresh.h"
#include "kv/txn/read/refresh_with_lock.h"

namespace steno::txn {

// See the fields of kv::BatchRequest.
struct ReadExtras {
  std::string program = {};
  kv::LockStrength locks_rows = kv::LockStrength::kNone;
  int64_t value_bytes_max = 0;
  uint32_t locks_max = 0;
  kv::Queueing queueing = {};
  bool locks_only_absence = false;  // see kv::GetOptions; it is not sent
  bool recurs = false;              // likewise, and the catalog is far
  bool is_check = false;            // of a fence or a constraint, which no exported snapshot binds
  bool is_insert = false;           // see TxnLocks::IsInsert
};

class ReadSender {
 public:
  ReadSender(TxnState* txn, ReadViews* views, TxnLocks* locks)
      : context_(txn->context()), txn_(*txn), views_(*views), locks_(*locks) {}

  // See kv::Txn::TryGet. False: nothing was read.
  bool TryRead(kv::KeyView key, kv::ColumnMask columns, std::span<const kv::Guard> guards,
               const kv::Queueing& queueing, kv::LocalValue* value);
  // Sends reads, moving the view's time as needed; gives one reply a request, but none for spares
  // that were not tried.
  Task<kv::KvResult<std::vector<kv::Reply>>> SendReads(ReadViewPtr view,
                                                       std::vector<kv::Request> requests,
                                                       ReadExtras extras = {});
  // Like SendReads, but tries all ranges at once first, without waiting.
  Task<kv::KvResult<std::vector<kv::Reply>>> LockAtOnce(ReadViewPtr view,
                                                        std::vector<kv::Request> requests,
                                                        bool locks_only_absence);
  // Takes locks whose keys' versions do not matter, so the current view need not move past them.
  Task<kv::KvResult<bool>> LockOutsideView(std::vector<kv::Request> requests);
  // Takes in the answer to a locking read that the caller has sent itself, with GuardsToSend.
  Task<kv::KvResult<bool>> AcceptLockedRow(const kv::BatchRequest& batch, RoutedResponse* routed);

  DeferredRefresh& deferred() { return deferred_; }

  void AddGuard(kv::Guard guard) { guards_.push_back(std::move(guard)); }
  void RelyOnGuards();
  Task<kv::KvResult<bool>> CheckPendingGuards();
  // Returns the pending guards and `more`, without those that are known to hold.
  std::vector<kv::Guard> GuardsToSend(kv::Timestamp read_ts, std::span<const kv::Guard> more = {});
  std::vector<kv::Guard> TakeReliedGuards() { return std::exchange(relied_, {}); }
  KnownGuards& known_guards() { return known_guards_; }

 private:
  static constexpr int kMovesMax = 100;
  // A reserving read moves so often for newer versions that it need not see.
  static constexpr int kOptionalMovesMax = 16;

  // Returns the time that the transaction has to move to, or else fail, before it reads on. A
  // failure then reaches the client at a statement, where applications look for it.
  std::optional<kv::Timestamp> EarliestCommit();
  // Moves the current view if its reads are unchanged. A failure leaves the transaction as it was.
  Task<bool> TryMove(kv::Timestamp to);
  // Returns false if a pending guard has to be proven now, while its statement can still be planned
  // again. Otherwise only those stay pending that the commit would have to prove anyway.
  bool TryPostponeGuards(kv::Timestamp read_ts);
  // Returns the replies if the transaction's locks or the gateway's schema leases tell them.
  std::optional<std::vector<kv::Reply>> AnswerHere(const ReadView& view,
                                                   const std::vector<kv::Request>& requests,
                                                   const ReadExtras& extras);
  // Accounts for a response. Returns an error if the transaction has ended meanwhile.
  std::optional<kv::Error> NoteResponse(const kv::BatchRequest& batch,
                                        const std::vector<kv::Key>& locks, int64_t sent_ns,
                                        RoutedResponse* response, kv::Queueing* queueing);

  // Takes in a response with replies, and moves the view to the time that they were read at.
  Task<kv::KvResult<bool>> AcceptReplies(ReadViewPtr view, const kv::BatchRequest& batch,
                                         RoutedResponse* routed, const ReadExtras& extras);
  void AbsorbReply(ReadView* view, const RoutedResponse& routed,
                   const std::vector<kv::Guard>& guards);
  // Handles a refusal by one of *guards that has to hold only in the view. Returns true if the read
  // can be sent again. A guard that is too new for the view turns *refusal into its failure.
  Task<kv::KvResult<bool>> ProveInView(ReadViewPtr view, kv::Refusal* refusal,
                                       std::vector<kv::Guard>* guards);
  // Returns the error of a read that was refused for good. `relied`: the guards of earlier reads.
  kv::Error FailRead(const kv::Refusal& refusal, const std::vector<kv::Guard>& relied);
  // Whether the refused request may be answered by "skipped": it asks to skip what others hold, and
  // the key was written after this transaction had read at the range. The leaseholder skips most
  // such keys itself, but not just after its lease has begun.
  static bool MaySkip(const ReadView& view, const RoutedResponse& routed,
                      const std::vector<kv::Request>& requests);
  Task<kv::KvResult<bool>> CheckKnownGuards();

  const TxnContext* const context_;
  TxnState& txn_;
  ReadViews& views_;
  TxnLocks& locks_;
  DeferredRefresh deferred_{&txn_, &views_, &locks_};
  RefreshWithLock with_lock_{&txn_, &views_, &deferred_};
  // To go with the next read. What the transaction has done rests on `relied_`.
  std::vector<kv::Guard> guards_;
  std::vector<kv::Guard> relied_;
  // Proven up to their time without having been asked for.
  KnownGuards known_guards_;
  // The keys and versions of the guards that were proven with a wish for a gap lock.
  std::set<std::pair<kv::Key, kv::Timestamp>> gap_guards_;
};

}  // namespace steno::txn
