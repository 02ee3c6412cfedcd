// ReadViews: the states of the map that a transaction reads, and how they move to later timestamps.
//
// The read timestamp is the time of the first thing that is sent, not of Begin: the gateway vouches
// for its clock whenever it sends, and nobody has looked at it while the transaction did nothing.
//
// The weaker isolation levels differ in what a refresh and the commit prove. A transaction reads in
// a ReadView, under READ COMMITTED in one a statement, and its commit proves none of them, but the
// keys that were locked (held_keys.h) and what constraints have read. A refresh that fails costs a
// statement, which runs again in a new view, and not the transaction. A schema change proves all
// that it has read of the catalog and of the tables that it changes, as if under SERIALIZABLE:
// definitions rest on each other in more ways than locks tell.
//
// Thread-compatible.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "kv/txn/read/prefetched_scans.h"
#include "kv/txn/read/read_view.h"
#include "kv/txn/txn_state.h"

namespace steno::txn {

using ReadViewPtr = std::shared_ptr<ReadView>;

class ReadViews {
 public:
  explicit ReadViews(TxnState* txn) : context_(txn->context()), txn_(*txn), view_(NewView()) {}

  const ReadViewPtr& current() const { return view_; }
  // Including past ones.
  int64_t count() const { return count_; }
  // Returns true if the statement has got a view of its own.
  bool BeginStatement();
  void SetView(ReadViewPtr view);
  ReadViewPtr NewView();
  // Before anything is sent, and before Meta.
  void BeginTime(ReadView* view);
  void BeginTime() { BeginTime(view_.get()); }
  // A node refuses timestamps from when it did not trust its clock, as just after a start. Returns
  // true if nothing depends on the view's timestamp yet, so that it could take a new one.
  bool RestartTime(ReadView* view, const kv::Refusal& refusal);
  kv::TxnMeta Meta(const ReadView& view) const;
  kv::TxnMeta Meta() const { return Meta(*view_); }
  // The first read timestamp, and the highest.
  kv::Timestamp began() const { return began_; }
  kv::Timestamp highest_read() const { return highest_read_; }
  void NoteReadAt(kv::Timestamp ts) { highest_read_ = std::max(highest_read_, ts); }
  PrefetchedScans& prefetched() { return prefetched_; }

  // What constraints have read at the weaker levels, which the commit validates. May be null.
  const ReadViewPtr& checks() const { return checks_; }
  Task<kv::KvResult<ReadViewPtr>> ViewForChecks();
  // Makes the next ViewForChecks move to the present, even within a statement.
  void RenewChecks() { checks_of_ = 0; }
  // Whether the commit fails if one of the keys changes after the current view's time, because
  // CatchUp was asked to keep them no later than that. REQUIRES: the view has begun.
  bool AreKept(std::span<const kv::Key> keys) const;
  size_t kept_count() const { return kept_.size(); }
  // Forgets all but the first `count` spans, which a rollback to a savepoint leaves validated.
  void CutBackKept(size_t count) { kept_.resize(std::min(count, kept_.size())); }

  Task<kv::KvResult<bool>> MoveTo(ReadViewPtr view, kv::Timestamp ts);
  // Proves that nothing of it has changed up to `to`.
  Task<kv::KvResult<bool>> Refresh(kv::RefreshRequest reads, kv::Timestamp to,
                                   ReadTime* time = nullptr);
  kv::Error ErrorOf(const kv::Refusal& refusal) const;
  // All that was read is as it was at `at`, too; gives it.
  Task<kv::KvResult<SpanSet>> ProveAll(kv::Timestamp at);
  // The same at highest_read(), without the plain reads of other tables than these.
  Task<kv::KvResult<SpanSet>> ProveTables(const std::set<uint32_t>& tables);
  // The same at highest_read(), for what schema changes and constraints have read.
  Task<kv::KvResult<SpanSet>> ProveDefinitions();

  // See kv::Txn.
  kv::ReadId last_read() const { return last_read_; }
  void Use(kv::ReadId read, kv::UsedPart part);
  Task<kv::KvResult<bool>> CatchUp(kv::Span kept);
  void ValidateReadsIn(kv::Span rows);
  Task<kv::KvResult<kv::Timestamp>> FixReadTime();

  // Applies kv::ViewTime::kFixedIfPossible to the current view.
  void PreferFixedTime(std::span<const kv::Span> only_in);
  // Whether a read has to await TryFixTime first.
  bool fix_is_due() const { return view_->fix_is_due; }
  // The same for a read of one key. Under READ COMMITTED that is mostly a whole statement, which
  // can be retried, so it saves the round trip.
  bool fix_is_due_for_key() const {
    return fix_is_due() && txn_.options().isolation != kv::Isolation::kReadCommitted;
  }
  Task<void> TryFixTime();
  // Does the same without waiting, and returns true, if this is the only node.
  bool TryFixTimeAlone();

 private:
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

  // Rows of a locked table, which checks_ validates from `since` on.
  struct Kept {
    kv::Span rows;
    kv::Timestamp since;
  };

  // Moves the view to the present, and makes it see what has committed under clocks that are ahead.
  Task<kv::KvResult<bool>> MoveToNow(ReadViewPtr view);
  // Fixes the view at `ts` or later, unless something that it has read has changed by then.
  // REQUIRES: no commit that it has to see is above `ts`.
  Task<void> FixIfUnchanged(ReadViewPtr view, kv::Timestamp ts);
  // The part of the view's reads that a schema change rests on.
  PastReads DefinitionReads(const ReadView& view) const;
  // What all statements have read, and what schema changes and constraints have.
  std::vector<PastReads> StatementReads() const;
  std::vector<PastReads> DefinitionsAndChecks() const;
  // The reads are still valid at `at`; gives them.
  Task<kv::KvResult<SpanSet>> Prove(std::vector<PastReads> parts, kv::Timestamp at);

  const TxnContext* const context_;
  TxnState& txn_;
  kv::ReadId last_read_ = 0;
  ReadViewPtr view_;
  // Under READ COMMITTED: other views that somebody may go on with, and what was read in those
  // that nobody has any more.
  std::vector<ReadViewPtr> others_;
  Past past_;
  int64_t count_ = 1;
  ReadViewPtr checks_;
  int64_t checks_of_ = 0;  // count_ when it last moved
  std::vector<Kept> kept_;
  PrefetchedScans prefetched_;
  kv::Timestamp began_;
  kv::Timestamp highest_read_;
};

}  // namespace steno::txn
