#include "kv/txn/commit/committer.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/commit_expiry.h"
#include "kv/api/keys.h"
#include "kv/txn/bulk/load_splitter.h"
#include "kv/txn/commit/anchor_choice.h"
#include "kv/txn/commit/commit_floor.h"
#include "kv/txn/commit/commit_wait.h"
#include "kv/txn/commit/forwarded_update.h"
#include "kv/txn/commit/ranged_commit.h"
#include "kv/txn/errors.h"
#include "kv/txn/lock/deadlock_watch.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::KvResult;
using kv::LockStrength;
using kv::Span;
using kv::Timestamp;

// Keys of one batch that takes locks again.
constexpr size_t kLocksAtOnce = 1024;

Span SchemaSpan() {
  return {kv::Key(1, kv::keys::kCatalogPrefix), kv::Key(1, kv::keys::kCatalogPrefix + 1)};
}

// A client waits for this commit, and the few rows that it has can move with the range.
Task<void> SplitAhead(LoadSplitter* loads, const std::vector<kv::Write>* writes) {
  LoadSplitter::Batch batch(loads);
  for (const kv::Write& write : *writes) {
    if (!write.value.has_value() || !batch.Add(write.key, write.value->size())) continue;
    co_await batch.Split(LoadSplitter::Wait::kForSplit);
  }
}

Task<void> SplitAhead(LoadSplitter* loads, const Overflow* writes,
                      const std::atomic<bool>* given_up) {
  LoadSplitter::Batch batch(loads);
  Overflow::Reader reader(writes, {kv::Key(), kv::keys::kGlobalMax});
  for (kv::Write write; batch.counts() && !*given_up;) {
    // If the file cannot be read, the commit reports it.
    if (const KvResult<bool> more = reader.Next(&write); !more.has_value() || !*more) break;
    if (!write.value.has_value() || !batch.Add(write.key, write.value->size())) continue;
    co_await batch.Split(LoadSplitter::Wait::kForPlacement);
  }
}

// Intents for single keys could repeat a long anchor only if shorter keys have fewer replicas.
bool RepeatsLongAnchor(const TxnContext* context, const WriteBuffer& writes) {
  if (writes.longest_key_bytes() <= kShortKeyBytesMax) return false;
  AnchorChoice anchor(context);
  writes.VisitKeys([&anchor](kv::KeyView key) { anchor.Offer(key); });
  return std::cmp_greater(LongBytesOf(anchor.key()) * writes.size(),
                          context->thresholds.command_bytes);
}

}  // namespace

// Where there are several ranges most guards are known to hold, and others would have all reads
// proven again. At the weaker levels a commit that is refused may be tried again without them
// (LockAgain).
std::vector<kv::Guard> Committer::TakeGuardsForCommit() {
  sender_.RelyOnGuards();
  const bool can = !txn_.is_weak() && context_->router->ranges().has_one();
  return can && !IsLarge() ? sender_.TakeReliedGuards() : std::vector<kv::Guard>();
}

Timestamp Committer::Counted(Timestamp committed_at) {
  context_->commit_routes->Add(ChooseRoute(facts_));
  return committed_at;
}

void Committer::TellPassed(const kv::Queued& queued, Timestamp committed_at) {
  // At the weaker levels others may still write below the commit what it has read.
  if (queued.passed.empty() || txn_.is_weak()) return;
  context_->reservers->TellOvertaken(queued.passed, committed_at,
                                     views_.current()->ToRefresh().spans);
}

void Committer::AddSerializableReads(const std::vector<kv::Guard>& guards,
                                     kv::CommitRequest* commit) {
  kv::RefreshRequest reads = views_.current()->ToRefresh();
  commit->reads = std::move(reads.spans);
  commit->column_reads = std::move(reads.column_reads);
  commit->held = locks_.held().ToProve(/*proves_locks=*/false);
  commit->held.keys.insert(commit->held.keys.end(), guards.begin(), guards.end());
  const std::vector<kv::Guard>& deferred = sender_.deferred().rows();
  commit->held.keys.insert(commit->held.keys.end(), deferred.begin(), deferred.end());
  commit->held.keys.insert(commit->held.keys.end(), absent_.begin(), absent_.end());
}

Task<KvResult<bool>> Committer::FinishStatements() {
  CO_RETURN_IF_ERROR(co_await bulk_sender_.FinishBulkWrites());
  CO_ASSIGN_OR_RETURN(absent_,
                      co_await locks_.runs().ProveAbsent(views_.current()->time.read_ts()));
  co_return true;
}

// The locks are released before the wait, so it delays only this transaction's client.
Task<KvResult<Timestamp>> Committer::Commit() {
  CO_ASSIGN_OR_RETURN(const Timestamp committed_at, co_await Decide());
  const bool has_written = facts_.was_forwarded || facts_.has_writes;
  const kv::RealTimeOrder order = txn_.options().order;
  if (order == kv::RealTimeOrder::kNone) co_return committed_at;
  if (order == kv::RealTimeOrder::kOfWrites && !has_written) co_return committed_at;
  // What a reader has seen is the same at any time from its newest version on.
  const Timestamp at = has_written ? committed_at : txn_.newest_seen();
  if (!context_->commit_wait->HasPassed(at)) co_await context_->commit_wait->Await(at);
  co_return committed_at;
}

Task<KvResult<Timestamp>> Committer::Decide() {
  facts_ = {.was_forwarded = !forwarded_at_.empty(), .has_writes = !txn_.writes().empty()};
  if (ChooseRoute(facts_) == CommitRoute::kForwarded) co_return Counted(forwarded_at_);
  txn_.BeginCommit();
  if (auto error = txn_.CheckUsable()) {
    Error failure = *std::move(error);
    if (!txn_.ended()) txn_.LetGo();
    co_return failure;
  }
  if (const KvResult<bool> finished = co_await FinishStatements(); !finished.has_value()) {
    txn_.LetGo();
    co_return finished.error();
  }
  if (ChooseRoute(facts_) == CommitRoute::kReadOnly) {
    const KvResult<bool> proven = co_await ProveLocks();
    txn_.LetGo();
    if (!proven.has_value()) co_return proven.error();
    co_return Counted(std::max(views_.highest_read(), views_.current()->time.read_ts()));
  }
  const std::vector<kv::Guard> guards = TakeGuardsForCommit();
  if (const KvResult<bool> checked = co_await sender_.CheckPendingGuards(); !checked.has_value()) {
    txn_.LetGo();
    co_return checked.error();
  }
  views_.BeginTime();
  kv::BatchRequest batch;
  batch.txn = views_.Meta();
  kv::CommitRequest commit;
  if (txn_.is_weak()) {
    KvResult<std::vector<kv::Span>> reads = co_await ReadsToProve();
    if (!reads.has_value()) {
      txn_.LetGo();
      co_return reads.error();
    }
    commit.reads = *std::move(reads);
    commit.held = locks_.KeysToProve();
    // Not that of a view in which nothing was read yet: what has to stand was seen before it.
    if (!views_.highest_read().empty()) batch.txn.read_ts = views_.highest_read();
    batch.txn.uncertainty_limit = batch.txn.read_ts;
  } else {
    AddSerializableReads(guards, &commit);
  }
  const Timestamp present_at =
      locks_.present_at().empty() ? batch.txn.read_ts : locks_.present_at();
  commit.present = locks_.TakePresent();
  facts_.is_large = IsLarge();
  if (facts_.is_large) {
    batch.requests.emplace_back(std::move(commit));
    co_return co_await CommitLarge(std::move(batch), present_at);
  }
  const bool is_load = txn_.writes().bytes() >= context_->thresholds.load_commit_bytes;
  batch.queueing = txn_.reservations().BeginCommit(txn_.writes());
  commit.writes = txn_.writes().TakeAll();
  if (is_load) co_await SplitAhead(context_->loads, &commit.writes);
  batch.requests.emplace_back(std::move(commit));
  KvResult<Timestamp> committed = co_await SendCommit(std::move(batch), present_at);
  if (committed.has_value()) txn_.reservations().OnCommitted();
  if (committed.has_value() || committed.error().kind != kv::ErrorKind::kRetry) co_return committed;
  const kv::Key key = committed.error().key;
  txn_.reservations().OnConflict(key);
  // It would fail again with what is cached.
  const bool outdated = std::ranges::find(guards, key, &kv::Guard::key) != guards.end();
  co_return outdated ? KvResult<Timestamp>(ReliedGuardFailed(key)) : std::move(committed);
}

Task<KvResult<Timestamp>> Committer::SendCommit(kv::BatchRequest batch, Timestamp present_at) {
  auto& request = std::get<kv::CommitRequest>(batch.requests[0]);
  request.expires_at = context_->clock->Now().Plus(kv::kCommitExpiryUs);
  if (last_step_ != nullptr) {
    if (const KvResult<bool> done = co_await last_step_(); !done.has_value()) {
      txn_.LetGo();
      co_return done.error();
    }
  }
  context_->guard_holds->Prolong(&sender_.known_guards());
  if (!sender_.known_guards().empty()) request.latest = sender_.known_guards().until();
  if (const Timestamp floor = context_->commit_floor->For(batch.txn.read_ts);
      floor > batch.txn.read_ts) {
    // At format 8 a leaseholder may not know `earliest`, and would commit at the timestamp from
    // which it validates. Only that format needs RangedCommit for a commit that one range can take.
    const bool has_earliest = kv::HasFormat(*context_->settings, ClusterFormat::kNinth);
    if (request.reads.empty() && request.column_reads.empty()) {
      batch.txn.read_ts = batch.txn.uncertainty_limit = floor;
    } else if (has_earliest && (request.latest.empty() || floor <= request.latest)) {
      request.earliest = floor;
    } else {
      co_return co_await CommitRanged(std::move(batch), present_at, /*maybe_committed=*/false);
    }
  }
  RoutedResponse response = co_await context_->router->Send(batch);
  // A commit waits for reservations once.
  if (response.response.queued.wait != kv::WaitOutcome::kNoWait) batch.queueing.patience_us = 0;
  const bool changed =
      !response.ok() && std::holds_alternative<kv::RefreshFailed>(response.refusal());
  if (changed && !request.held.since.empty() && co_await LockAgain(&batch)) {
    response = co_await context_->router->Send(batch);
  }
  const bool ranged =
      !response.ok() && (std::holds_alternative<kv::WrongRange>(response.refusal()) ||
                         std::holds_alternative<kv::NoPlace>(response.refusal()));
  if (ranged)
    co_return co_await CommitRanged(std::move(batch), present_at, response.maybe_executed);
  if (!response.ok()) {
    Error failure = ToError(response.refusal());
    txn_.LetGo();
    co_return failure;
  }
  txn_.OnCommitted(response.clocks.front().first);
  const std::vector<kv::Reply>& replies = response.response.replies();
  const kv::CommitReply* reply =
      replies.empty() ? nullptr : std::get_if<kv::CommitReply>(&replies[0]);
  if (reply == nullptr) co_return ReplyOfWrongKind();
  // What this gateway begins next sees the commit, or is uncertain of it: a timestamp too far ahead
  // to be taken in is still within the uncertainty of healthy clocks.
  (void)context_->clock->Update(reply->commit_ts);
  TellPassed(response.response.queued, reply->commit_ts);
  co_return Counted(reply->commit_ts);
}

Task<KvResult<Timestamp>> Committer::CommitRanged(kv::BatchRequest batch, Timestamp present_at,
                                                  bool maybe_committed) {
  const auto& request = std::get<kv::CommitRequest>(batch.requests[0]);
  // Other held keys may have versions above the read timestamp.
  const bool may_stay =
      request.held.keys.size() == sender_.deferred().rows().size() + absent_.size();
  facts_.one_range_refused = true;
  RangedCommit commit(context_, &facts_, std::move(batch), views_.began(), present_at,
                      sender_.known_guards());
  KvResult<Timestamp> committed = co_await commit.Run(maybe_committed, may_stay);
  kv::Queued queued = commit.queued();
  if (commit.locks_lost()) {
    batch = std::move(commit).Unwritten();
    if (co_await LockAgain(&batch)) {
      RangedCommit again(context_, &facts_, std::move(batch), views_.began(), present_at,
                         sender_.known_guards());
      committed = co_await again.Run(/*maybe_committed=*/false, may_stay);
      queued = again.queued();
    }
    txn_.LetGo();
  } else if (const auto range = commit.ExactRange(); range.has_value() && committed.has_value()) {
    txn_.OnCommitted(*range);
  } else {
    txn_.LetGo(committed.has_value() ? commit.staged() : std::span<const kv::Write>());
  }
  if (!committed.has_value()) co_return committed;
  (void)context_->clock->Update(*committed);
  TellPassed(queued, *committed);
  co_return Counted(*committed);
}

bool Committer::IsLarge() const {
  if (txn_.writes().has_overflow()) return true;
  if (context_->overflow == nullptr || txn_.writes().empty()) return false;
  if (locks_.brief().MayIncludeAnyOf(txn_.writes())) return true;
  const Thresholds& max = context_->thresholds;
  if (txn_.writes().size() > max.command_keys || txn_.writes().bytes() > max.command_bytes)
    return true;
  if (RepeatsLongAnchor(context_, txn_.writes())) return true;
  if (txn_.writes().size() <= max.point_intents) return false;
  const kv::Span bounds = txn_.writes().Bounds();
  return !context_->router->ranges().Apart(bounds.start, {bounds}).empty();
}

Task<KvResult<Timestamp>> Committer::CommitLarge(kv::BatchRequest batch, Timestamp present_at) {
  const std::unique_ptr<Overflow> writes = txn_.writes().TakeOverflow();
  if (txn_.writes().failure()) {
    txn_.LetGo();
    co_return *txn_.writes().failure();
  }
  // Ranges cannot split under its span intents, so this comes first. But a new range has none of
  // the locks that a transaction at a weaker level has to prove.
  if (std::get<kv::CommitRequest>(batch.requests[0]).held.since.empty()) {
    co_await SplitAhead(context_->loads, writes.get(), txn_.given_up());
  }
  RangedCommit commit(context_, &facts_, std::move(batch), views_.began(), present_at,
                      sender_.known_guards());
  const KvResult<Timestamp> committed =
      co_await commit.RunLarge(writes.get(), &locks_.brief(), txn_.given_up(), last_step_);
  txn_.LetGo();
  if (!committed.has_value()) co_return committed;
  (void)context_->clock->Update(*committed);
  co_return Counted(*committed);
}

Task<KvResult<std::vector<Span>>> Committer::ReadsToProve() {
  if (locks_.held().full()) {
    CO_ASSIGN_OR_RETURN(const SpanSet all, co_await views_.ProveTables(locks_.relied_tables()));
    co_return txn_.bulk().WithoutOwn(all.ToSpans());
  }
  if (txn_.writes().HasIn(SchemaSpan())) {
    CO_ASSIGN_OR_RETURN(const SpanSet all, co_await views_.ProveDefinitions());
    co_return txn_.bulk().WithoutOwn(all.ToSpans());
  }
  if (views_.checks() == nullptr) co_return std::vector<Span>();
  if (views_.checks()->time.read_ts() < views_.highest_read()) {
    CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.checks(), views_.highest_read()));
  }
  co_return txn_.bulk().WithoutOwn(views_.checks()->ReadSpans());
}

Task<KvResult<bool>> Committer::ProveLocks() {
  if (!sender_.deferred().rows().empty()) co_return co_await sender_.deferred().Run();
  const bool read_committed = txn_.options().isolation == kv::Isolation::kReadCommitted;
  // What one statement has read is of one moment, whatever it has locked.
  if (read_committed && views_.count() == 1) co_return true;
  // A node that has missed the claim of a table lock may have written there since.
  if (views_.kept_count() > 0 && views_.checks()->time.read_ts() < views_.highest_read()) {
    CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.checks(), views_.highest_read()));
  }
  if (!txn_.is_weak() || !locks_.MustProveLocks()) co_return true;
  // Beyond the limit, rows were read without the locks that were asked for.
  if (locks_.held().full() && txn_.locks_asked() > 0)
    CO_RETURN_IF_ERROR(co_await views_.ProveTables(locks_.relied_tables()));
  if (!locks_.held().has_locks()) co_return true;
  kv::BatchRequest batch;
  batch.txn = views_.Meta();
  batch.txn.read_ts = std::max(views_.highest_read(), context_->clock->Now());
  batch.txn.uncertainty_limit = batch.txn.read_ts;
  kv::HeldKeys held = locks_.KeysToProve();
  // A snapshot stays valid if the schema changes later.
  std::erase_if(held.keys, [&](const kv::Guard& guard) {
    return !read_committed && locks_.held().keys().at(guard.key).lock == LockStrength::kNone;
  });
  batch.requests.emplace_back(
      kv::RefreshRequest{.spans = {}, .from = batch.txn.read_ts, .held = std::move(held)});
  const RoutedResponse response = co_await context_->router->Send(batch);
  if (response.ok() || co_await LockAgain(&batch)) co_return true;
  co_return ToError(response.refusal());
}

Task<bool> Committer::LockAgain(kv::BatchRequest* batch) {
  locks_.ForgetRows();
  const ReadViewPtr now = views_.NewView();
  Timestamp since;
  // A copy: reads add the guards that they prove.
  const auto keys = locks_.held().keys();
  for (auto it = keys.begin(); it != keys.end();) {
    std::vector<kv::Request> requests;
    std::vector<Timestamp> versions;
    for (; it != keys.end() && requests.size() < kLocksAtOnce; ++it) {
      const auto& [key, held] = *it;
      if (held.lock == LockStrength::kNone) continue;
      requests.emplace_back(
          kv::GetRequest{.key = key, .lock = held.lock, .wait = kv::WaitPolicy::kError});
      versions.push_back(held.version);
    }
    if (requests.empty()) break;
    const KvResult<std::vector<kv::Reply>> replies =
        co_await sender_.SendReads(now, std::move(requests));
    if (!replies.has_value()) co_return false;
    if (since.empty()) since = now->time.read_ts();
    for (size_t i = 0; i < versions.size(); ++i) {
      const auto* get = std::get_if<kv::GetReply>(&(*replies)[i]);
      if (get == nullptr) co_return false;
      if ((get->value.has_value() ? get->version : Timestamp()) != versions[i]) co_return false;
    }
  }
  const Timestamp at = std::max(views_.highest_read(), now->time.read_ts());
  if (const auto same = co_await views_.ProveAll(at); !same.has_value()) co_return false;
  batch->txn.read_ts = batch->txn.uncertainty_limit = at;
  if (auto* commit = std::get_if<kv::CommitRequest>(&batch->requests[0])) {
    // With the guards that were known to hold before, and were proven on the way.
    commit->held = locks_.KeysToProve();
    commit->held.since = since;
  }
  co_return true;
}

bool Committer::MayForwardUpdate(kv::KeyView key) const {
  const bool is_untouched = txn_.writes().empty() && txn_.locks_asked() == 0 &&
                            views_.checks() == nullptr && locks_.present_at().empty() &&
                            txn_.bulk().oldest().empty() && !locks_.held().full();
  return is_untouched && !txn_.CheckUsable() && context_->node.valid() &&
         context_->router->ranges().FindServedApart(context_->node, key).has_value();
}

Task<kv::KvResult<std::optional<std::string>>> Committer::ForwardUpdate(kv::Key key,
                                                                        std::string program) {
  const std::optional<std::string> not_committed;
  RangeCache& ranges = context_->router->ranges();
  const auto there = ranges.FindServedApart(context_->node, key);
  if (!there.has_value()) co_return not_committed;
  views_.BeginTime();
  const Timestamp read_ts = views_.current()->time.read_ts();
  if (context_->commit_floor->For(read_ts) > read_ts) co_return not_committed;
  kv::BatchRequest batch{there->first.range, views_.Meta(), {}, {}, std::move(program)};
  batch.txn.uncertainty_limit = views_.current()->time.uncertainty_limit(batch.range);
  batch.guards = sender_.GuardsToSend(batch.txn.read_ts);
  kv::CommitRequest commit{.writes = {},
                           .reads = views_.current()->ReadSpans(),
                           .expires_at = context_->clock->Now().Plus(kv::kCommitExpiryUs),
                           .held = locks_.held().ToProve(/*proves_locks=*/false)};
  if (!sender_.known_guards().empty()) commit.latest = sender_.known_guards().until();
  batch.requests.emplace_back(kv::GetRequest{.key = key, .lock = kv::LockStrength::kExclusive});
  batch.requests.emplace_back(std::move(commit));
  if (ranges.WholeRange(batch) != batch.range) co_return not_committed;

  locks_.MayLock({key});
  locks_.BeginWait({key});
  batch.queueing = txn_.reservations().ForLocks();
  txn_.reservations().NoteWrite(key);
  txn_.reservations().BeginRequest(batch.queueing);
  const int64_t sent_ns = context_->clock->clock().MonotonicNs();
  kv::KvResult<ForwardedOutcome> outcome =
      co_await SendForwardedUpdate(context_->router, there->second, batch);
  const std::optional<kv::Deadlock> cycle = context_->deadlocks->Answered(txn_.id());
  txn_.CountCosts({}, sent_ns, /*locks=*/true);
  if (!outcome.has_value()) co_return txn_.Fail(outcome.error());
  if (!outcome->committed_at.empty()) {
    forwarded_at_ = outcome->committed_at;
    (void)context_->clock->Update(forwarded_at_);
    txn_.OnCommitted(batch.range);
    co_return std::optional(std::move(outcome->value));
  }
  if (cycle.has_value()) co_return txn_.Fail(ToError(*cycle));
  if (!outcome->read.has_value()) co_return not_committed;
  // The caller's own locking read finds the row here.
  CO_RETURN_IF_ERROR(co_await sender_.AcceptLockedRow(batch, &*outcome->read));
  co_return not_committed;
}

}  // namespace steno::txn
