#include "kv/txn/commit/ranged_commit.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "kv/api/commit_order.h"
#include "kv/api/keys.h"
#include "kv/api/node_batch.h"
#include "kv/txn/commit/commit_floor.h"
#include "kv/txn/commit/commit_round.h"
#include "kv/txn/commit/settle_together.h"
#include "kv/txn/errors.h"
#include "kv/txn/read/local_read.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::RecordAction;
using kv::RecordReply;
using kv::RecordState;
using kv::Timestamp;

constexpr int kMovesMax = 100;
// A commit over more ranges is a bulk change, which says nothing about where they belong.
constexpr size_t kCompanionsMax = 32;

kv::WriteSet WriteSetOf(const std::vector<kv::Write>& writes, size_t spans_max) {
  kv::WriteSet set{.spans = {}, .keys = writes.size()};
  const size_t group = (writes.size() + spans_max - 1) / spans_max;
  for (size_t i = 0; i < writes.size(); i += group) {
    const size_t last = std::min(i + group, writes.size()) - 1;
    set.spans.push_back(last == i ? kv::Span::Point(writes[i].key)
                                  : kv::Span{writes[i].key, writes[last].key + '\0'});
  }
  return set;
}

// Schema checks, read leases and change streams wait until even a committed intent is resolved.
bool AreReadAsIntents(const TxnContext& context, std::span<const kv::Write> writes) {
  const auto is_plain_row = [&context](const kv::Write& write) {
    return write.key.starts_with(kv::keys::kTablePrefix) && !HasStandingLeases(context, write.key);
  };
  return std::ranges::all_of(writes, is_plain_row) && !kv::MustCommitAboveReads(writes);
}

Error AbortedByOthers() {
  return ToError(kv::TxnAborted{"its commit took long, and others gave it up"});
}

const RecordReply* RecordIn(const std::optional<kv::Reply>& reply) {
  return reply.has_value() ? std::get_if<RecordReply>(&*reply) : nullptr;
}

}  // namespace

RangedCommit::RangedCommit(const TxnContext* context, CommitFacts* facts, kv::BatchRequest batch,
                           Timestamp began, Timestamp present_at, KnownGuards known)
    : context_(context),
      facts_(*facts),
      batch_(std::move(batch)),
      known_(std::move(known)),
      present_at_(present_at) {
  auto& commit = std::get<kv::CommitRequest>(batch_.requests[0]);
  commit.exact = true;
  commit.earliest = commit.latest = {};
  reads_ = std::exchange(commit.reads, {});
  column_reads_ = std::exchange(commit.column_reads, {});
  held_ = std::exchange(commit.held, {});
  present_ = std::exchange(commit.present, {});
  ts_ = batch_.txn.read_ts;
  if (known_.until() < ts_) HoldKnown();
  owner_ = {.anchor = {}, .began = began, .expires_at = commit.expires_at};
  AnchorChoice anchor(context);
  for (const kv::Write& write : commit.writes) anchor.Offer(write.key);
  SetAnchor(anchor);
  writes_ = WriteSetOf(commit.writes, context->thresholds.record_spans);
}

void RangedCommit::SetAnchor(const AnchorChoice& anchor) {
  owner_.anchor = anchor.key();
  facts_.mixes_factors = anchor.mixes_factors();
}

// They are proven with the rest from now on.
void RangedCommit::HoldKnown() {
  for (kv::Guard& guard : known_.TakeAll()) held_.keys.push_back(std::move(guard));
}

// A commit waits once. The readers that have queued behind it are held back for its next attempt.
void RangedCommit::NoteQueued(const kv::Queued& queued) {
  queued_.Add(queued);
  if (queued.wait != kv::WaitOutcome::kNoWait) batch_.queueing.patience_us = 0;
}

void RangedCommit::BeginStaging() {
  batch_.anchor = context_->router->ranges().AnchorAt(owner_.anchor);
  auto& commit = std::get<kv::CommitRequest>(batch_.requests[0]);
  batch_.companions = context_->router->ranges().RangesOf(commit.writes, kCompanionsMax);
  kv::StageRequest stage{.owner = owner_, .writes = std::move(commit.writes)};
  if (ChooseRoute(facts_) == CommitRoute::kStaged) stage.record = writes_;
  batch_.requests[0] = kv::Request(std::move(stage));
}

Task<kv::KvResult<Timestamp>> RangedCommit::Run(bool maybe_committed, bool may_stay) {
  if (maybe_committed) {
    // Its own writes would look like another's. No copy that is still under way finds a range that
    // takes it, so what the record says now holds.
    const std::optional<kv::Reply> reply =
        co_await context_->router->Ask(batch_.txn.id, ts_, kv::RecordRequest{owner_});
    const RecordReply* const record = RecordIn(reply);
    if (record == nullptr) {
      co_return ToError(kv::Ambiguous{"the range of the transaction's record does not answer"});
    }
    if (record->state != RecordState::kNone) co_return OutcomeOf(*record);
  }
  const std::vector<kv::Write>& writes = std::get<kv::CommitRequest>(batch_.requests[0]).writes;
  const Timestamp lowest = kv::MustCommitAboveReads(writes) ? ts_.Next() : ts_;
  // At its read timestamp a transaction commits even if its reads have changed since.
  const CommitFloor& floor = *context_->commit_floor;
  const Timestamp to = std::max(lowest, may_stay ? floor.For(ts_) : floor.Present());
  facts_.writes_span_ranges = !context_->router->ranges().InOneRange(writes);
  std::vector<kv::BatchRequest> checks;
  if (ChecksWithWrites()) {
    checks = ChecksFor(to);
    ts_ = present_at_ = to;
  } else if (const std::optional<kv::Refusal> refusal = co_await Validate(to)) {
    locks_lost_ = std::holds_alternative<kv::RefreshFailed>(*refusal) && !held_.since.empty();
    co_return ToError(*refusal);
  }
  if (stages()) BeginStaging();
  for (int moves = 0; moves <= kMovesMax; ++moves) {
    batch_.txn.read_ts = batch_.txn.uncertainty_limit = ts_;
    std::optional<Outcome> outcome;
    if (stages()) {
      outcome = co_await TryStaged(std::exchange(checks, {}));
    } else {
      outcome = co_await TryExact(std::exchange(checks, {}));
    }
    if (outcome.has_value()) co_return *std::move(outcome);
  }
  if (stages()) SettleBehind(RecordAction::kAbort);
  co_return TooManyMoves();
}

bool RangedCommit::ChecksWithWrites() const {
  // Lost locks can be taken again only while nothing is written.
  if (!held_.since.empty()) return false;
  if (stages()) return true;
  // An abortable commit looks for the record at its first key.
  const kv::Key& first = std::get<kv::CommitRequest>(batch_.requests[0]).writes[0].key;
  return first == owner_.anchor && !facts_.mixes_factors;
}

std::vector<kv::BatchRequest> RangedCommit::ChecksFor(Timestamp to) {
  if (known_.until() < to) HoldKnown();
  kv::BatchRequest header{.txn = batch_.txn};
  header.txn.read_ts = header.txn.uncertainty_limit = to;
  header.txn.can_forward_read_ts = false;
  std::vector<kv::BatchRequest> checks;
  if ((to > ts_ && (!reads_.empty() || !column_reads_.empty())) || !held_.keys.empty()) {
    // Ranges that were only read have nothing to check unless the timestamp moves.
    kv::RefreshRequest refresh = to > ts_ ? kv::RefreshRequest{reads_, ts_, held_, column_reads_}
                                          : kv::RefreshRequest{{}, ts_, held_};
    if (!context_->guard_holds->DropHeld(&refresh, to)) {
      checks.emplace_back(header).requests.emplace_back(std::move(refresh));
    }
  }
  if (present_.empty() || present_at_ == to) return checks;
  std::vector<kv::Request>& gets = checks.emplace_back(header).requests;
  for (const kv::Key& key : present_)
    gets.emplace_back(kv::GetRequest{.key = key, .columns = kv::kPresenceWithoutValue});
  return checks;
}

Task<std::optional<kv::Refusal>> RangedCommit::Validate(Timestamp to) {
  CommitRound round(context_, ChecksFor(to), nullptr);
  std::optional<kv::Refusal> refusal = co_await round.CheckAhead();
  if (!refusal.has_value()) ts_ = present_at_ = to;
  co_return refusal;
}

Task<std::optional<RangedCommit::Outcome>> RangedCommit::TryExact(
    std::vector<kv::BatchRequest> checks) {
  CommitRound round(context_, checks, &batch_);
  if (auto refusal = co_await round.CheckAhead()) co_return Outcome(ToError(*refusal));
  RoutedResponse routed;
  routed.response = co_await round.Stage();
  if (auto refusal = round.FailedCheck()) co_return co_await GiveUp(ToError(*refusal));
  NoteQueued(routed.response.queued);
  if (routed.ok()) {
    const auto* commit = std::get_if<kv::CommitReply>(&routed.response.replies()[0]);
    if (commit == nullptr) co_return Outcome(ReplyOfWrongKind());
    co_return Outcome(commit->commit_ts);
  }
  if (std::holds_alternative<kv::WrongRange>(routed.refusal())) {
    facts_.writes_span_ranges = true;
    BeginStaging();
    co_return std::nullopt;
  }
  // The range has looked for a record and at the keys together: nothing can commit at `ts_`.
  if (const auto* no_place = std::get_if<kv::NoPlace>(&routed.refusal())) {
    if (std::optional<Outcome> outcome = co_await TryInOneRange()) co_return outcome;
    const std::optional<kv::Refusal> refusal = co_await Validate(LaterThan(no_place->floor));
    if (refusal.has_value()) co_return Outcome(ToError(*refusal));
    co_return std::nullopt;
  }
  co_return Outcome(ToError(routed.refusal()));
}

// Frequent readers of a written key would refuse each timestamp that a distant gateway picks.
// Only format 8 needs it: later, such a commit goes to its range with CommitRequest::earliest.
Task<std::optional<RangedCommit::Outcome>> RangedCommit::TryInOneRange() {
  kv::BatchRequest batch = batch_;
  auto& commit = std::get<kv::CommitRequest>(batch.requests[0]);
  commit.exact = false;
  commit.reads = reads_;
  commit.column_reads = column_reads_;
  commit.held = held_;
  commit.present = present_;
  if (!known_.empty()) commit.latest = known_.until();
  if (!context_->router->ranges().WholeRange(batch).has_value()) co_return std::nullopt;
  RoutedResponse routed = co_await context_->router->Send(batch);
  NoteQueued(routed.response.queued);
  if (routed.ok()) {
    const auto* reply = std::get_if<kv::CommitReply>(&routed.response.replies()[0]);
    co_return reply == nullptr ? Outcome(ReplyOfWrongKind()) : Outcome(reply->commit_ts);
  }
  const bool may_move = std::holds_alternative<kv::WrongRange>(routed.refusal()) ||
                        std::holds_alternative<kv::NoPlace>(routed.refusal());
  if (!may_move) co_return Outcome(ToError(routed.refusal()));
  if (routed.maybe_executed) co_return co_await GiveUp(AbortedByOthers());
  co_return std::nullopt;
}

Task<std::optional<RangedCommit::Outcome>> RangedCommit::TryStaged(
    std::vector<kv::BatchRequest> checks) {
  CommitRound round(context_, checks, &batch_);
  if (auto refusal = co_await round.CheckAhead()) co_return Outcome(ToError(*refusal));
  RoutedResponse routed;
  routed.response = co_await round.Stage();
  NoteQueued(routed.response.queued);
  if (const auto* no_place = routed.ok() ? nullptr : std::get_if<kv::NoPlace>(&routed.refusal())) {
    co_return co_await AskAndMove(LaterThan(no_place->floor));
  }
  if (!routed.ok() || ChooseRoute(facts_) == CommitRoute::kStaged) {
    co_return co_await OnRecordStaged(std::move(routed));
  }
  co_return co_await StageRecordLast();
}

// REQUIRES: all intents stand at `ts_`. Only the abort of the record can remove one.
Task<RangedCommit::Outcome> RangedCommit::StageRecordLast() {
  kv::StageRequest stage{.owner = owner_, .writes = {}, .record = writes_};
  if (facts_.mixes_factors) stage.record->keys = 1;
  kv::BatchRequest batch;
  batch.txn = batch_.txn;
  batch.txn.read_ts = batch.txn.uncertainty_limit = ts_;
  batch.requests.emplace_back(std::move(stage));
  RoutedResponse routed = co_await context_->router->Send(batch);
  co_return co_await OnRecordStaged(std::move(routed));
}

Task<RangedCommit::Outcome> RangedCommit::OnRecordStaged(RoutedResponse routed) {
  if (!routed.ok()) co_return co_await GiveUp(ToError(routed.refusal()));
  const auto* record = std::get_if<RecordReply>(&routed.response.replies()[0]);
  if (record == nullptr) co_return co_await GiveUp(ReplyOfWrongKind());
  if (record->state == RecordState::kStaged && record->ts == ts_) {
    SettleBehind(RecordAction::kCommit);
    co_return Outcome(ts_);
  }
  if (record->state == RecordState::kStaged) co_return co_await GiveUp(ReplyOfWrongKind());
  co_return OutcomeOf(*record);
}

// `ts_` is refused for ever, but the transaction may have been settled at it before.
Task<std::optional<RangedCommit::Outcome>> RangedCommit::AskAndMove(Timestamp to) {
  Promise<std::optional<kv::Reply>> asked;
  const auto ask = [](Router* router, kv::TxnId txn, Timestamp ts, kv::StagedTxn owner,
                      Promise<std::optional<kv::Reply>> reply) -> Task<void> {
    reply.Set(co_await router->Ask(txn, ts, kv::RecordRequest{std::move(owner)}));
  };
  context_->background->Start(co_await CurrentExecutor{},
                              ask(context_->router, batch_.txn.id, ts_, owner_, asked));
  const std::optional<kv::Refusal> refusal = co_await Validate(to);
  const std::optional<kv::Reply> reply = co_await asked.GetFuture();
  const RecordReply* const record = RecordIn(reply);
  if (record == nullptr) {
    co_return co_await GiveUp(refusal.has_value() ? ToError(*refusal) : AbortedByOthers());
  }
  const bool open = record->state == RecordState::kNone || record->state == RecordState::kStaged;
  if (!open) co_return OutcomeOf(*record);
  if (!refusal.has_value()) co_return std::nullopt;
  SettleBehind(RecordAction::kAbort);
  co_return Outcome(ToError(*refusal));
}

kv::BatchRequest RangedCommit::Unwritten() && {
  auto& commit = std::get<kv::CommitRequest>(batch_.requests[0]);
  commit.reads = std::move(reads_);
  commit.column_reads = std::move(column_reads_);
  commit.present = std::move(present_);
  return std::move(batch_);
}

// Nothing was refused for good, so what is under way may still commit: the record has the last
// word.
Task<RangedCommit::Outcome> RangedCommit::GiveUp(Error why) {
  const std::optional<kv::Reply> reply = co_await context_->router->Ask(
      batch_.txn.id, ts_, kv::RecordRequest{owner_, RecordAction::kAbort});
  const RecordReply* const record = RecordIn(reply);
  if (record == nullptr) {
    co_return ToError(kv::Ambiguous{"the range of the transaction's record does not answer"});
  }
  if (record->state != RecordState::kAborted) co_return OutcomeOf(*record);
  SettleBehind(RecordAction::kAbort);
  if (why.kind == kv::ErrorKind::kAmbiguous) why = AbortedByOthers();
  co_return why;
}

RangedCommit::Outcome RangedCommit::OutcomeOf(const RecordReply& record) const {
  switch (record.state) {
    case RecordState::kCommitted:
      return record.ts;
    case RecordState::kAborted:
      return AbortedByOthers();
    case RecordState::kNone:
    case RecordState::kStaged:
    case RecordState::kExpired:
      break;
  }
  return ToError(kv::Ambiguous{"the commit took so long that its record may have been collected"});
}

Timestamp RangedCommit::LaterThan(Timestamp floor) const {
  return std::max(floor, context_->clock->Now());
}

void RangedCommit::SettleBehind(RecordAction action) {
  Unsettled unsettled{batch_.txn.id, ts_, owner_, writes_, action};
  if (action == RecordAction::kCommit && !staged().empty()) {
    unsettled.news = std::make_unique<CommitNews::Item>(context_->commit_news, batch_.txn.id, ts_,
                                                        writes_.spans);
    // With mixed factors, a range that survives less could delay the intents of the others.
    unsettled.may_wait = !facts_.mixes_factors && AreReadAsIntents(*context_, staged());
  }
  context_->settle_together->Add(std::move(unsettled));
}

std::optional<kv::RangeId> RangedCommit::ExactRange() const {
  if (!std::holds_alternative<kv::CommitRequest>(batch_.requests[0])) return std::nullopt;
  return context_->router->ranges().RangeOf(owner_.anchor);
}

std::span<const kv::Write> RangedCommit::staged() const {
  const auto* stage = std::get_if<kv::StageRequest>(&batch_.requests[0]);
  if (stage == nullptr) return {};
  return stage->writes;
}

}  // namespace steno::txn
