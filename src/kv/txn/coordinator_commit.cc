// The ends of a transaction, and the writes that do not wait for it.
#include <algorithm>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/status_macros.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/txn/backup_fence.h"
#include "kv/txn/coordinator.h"
#include "kv/txn/errors.h"
#include "kv/txn/load_splitter.h"
#include "kv/txn/ranged_commit.h"
#include "kv/txn/settle_together.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::KvResult;
using kv::Timestamp;

Task<void> SendRollback(Router* router, kv::TxnMeta meta, std::vector<kv::Span> locks) {
  kv::BatchRequest batch;
  batch.txn = std::move(meta);
  batch.requests.emplace_back(kv::RollbackRequest{.locks = std::move(locks)});
  // Where it does not arrive, the range ends the transaction for its silence.
  (void)co_await router->Send(batch);
}

Task<void> SplitAhead(LoadSplitter* loads, const kv::SortedRows* rows) {
  LoadSplitter::Batch batch(loads);
  kv::SortedRows::Reader reader(*rows);
  kv::KeyView key;
  std::string_view value;
  while (batch.counts() && reader.Next(&key, &value)) {
    if (batch.Add(key, value.size())) co_await batch.Split(LoadSplitter::Wait::kForPlacement);
  }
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

}  // namespace

void Coordinator::ReleaseLocks(const RangedCommit* staged) {
  if (!may_hold_locks_.exchange(false)) return;
  std::vector<kv::Span> locks = context_->heartbeater->Forget(id_);
  if (staged != nullptr) {
    staged->DropStaged(&locks);
    if (locks.empty()) return;
  }
  // Started here and now, so that it is on its way before what the caller sends next. Any time is
  // good for it, and those of the transaction may be changing.
  context_->background->Start(
      context_->executor,
      SendRollback(context_->router, {.id = id_, .label = options_.label}, std::move(locks)));
}

Task<void> Coordinator::LockBeside(kv::Key key, kv::LockStrength lock) {
  if (ended_) co_return;
  kv::BatchRequest batch;
  batch.txn = {.id = id_, .read_ts = context_->clock->Now(), .label = options_.label};
  batch.txn.uncertainty_limit = batch.txn.read_ts;
  batch.txn.can_forward_read_ts = true;
  batch.requests.emplace_back(
      kv::GetRequest{.key = key, .lock = lock, .wait = kv::WaitPolicy::kError});
  const std::vector<kv::Key> keys = {std::move(key)};
  context_->heartbeater->Touch(batch.txn, keys);
  may_hold_locks_ = true;
  (void)co_await context_->router->Send(batch);
  // Where the transaction has failed or ended meanwhile, it may have been granted after the others
  // were given back.
  if (!ended_ && may_hold_locks_) co_return;
  context_->heartbeater->Touch(batch.txn, keys);
  may_hold_locks_ = true;
  ReleaseLocks();
}

void Coordinator::LetGo(const RangedCommit* staged) {
  ended_ = true;
  context_->open_reads->End(&views_.pins);
  ReleaseLocks(staged);
}

Task<KvResult<bool>> Coordinator::CheckPendingGuards() {
  RelyOnGuards();
  if (relied_.empty()) co_return true;
  BeginTime();
  context_->guard_holds->Take(view_->time.read_ts(), &relied_, &known_guards_);
  if (relied_.empty()) co_return true;
  const kv::Key key = relied_[0].key;
  std::vector<kv::Request> requests;
  requests.emplace_back(kv::GetRequest{.key = key});
  CO_RETURN_IF_ERROR(co_await SendReads(view_, std::move(requests)));
  co_return true;
}

// The time that was read at is later than what they are known for.
Task<KvResult<bool>> Coordinator::CheckKnownGuards() {
  for (kv::Guard& guard : known_guards_.TakeAll()) relied_.push_back(std::move(guard));
  co_return co_await CheckPendingGuards();
}

// Where there are several ranges most guards are known to hold, and others would have all reads
// proven again. At the weaker levels a commit that is refused may be tried again without them
// (LockAgain).
std::vector<kv::Guard> Coordinator::TakeGuardsForCommit() {
  RelyOnGuards();
  const bool can =
      !is_weak() && context_->commits_prove_guards && context_->router->ranges().has_one();
  return can && !IsLarge() ? std::exchange(relied_, {}) : std::vector<kv::Guard>();
}

std::vector<kv::Key> Coordinator::TakePresent() {
  std::vector<kv::Key> keys;
  for (const kv::Key& key : present_) {
    if (writes_.Find(key) == nullptr) keys.push_back(key);
  }
  present_.clear();
  return keys;
}

Task<KvResult<Timestamp>> Coordinator::Commit() {
  if (!forwarded_at_.empty()) co_return forwarded_at_;
  commits_ = true;
  if (auto error = CheckUsable()) {
    Error failure = *std::move(error);
    if (!ended_) LetGo();
    co_return failure;
  }
  if (const KvResult<bool> arrived = co_await FinishBulkWrites(); !arrived.has_value()) {
    LetGo();
    co_return arrived.error();
  }
  if (writes_.empty()) {
    const KvResult<bool> proven = co_await ProveLocks();
    LetGo();
    if (!proven.has_value()) co_return proven.error();
    co_return std::max(highest_read_, view_->time.read_ts());
  }
  const std::vector<kv::Guard> guards = TakeGuardsForCommit();
  if (const KvResult<bool> checked = co_await CheckPendingGuards(); !checked.has_value()) {
    LetGo();
    co_return checked.error();
  }
  BeginTime();
  kv::BatchRequest batch;
  batch.txn = Meta();
  kv::CommitRequest commit;
  if (is_weak()) {
    KvResult<std::vector<kv::Span>> reads = co_await ReadsToProve();
    if (!reads.has_value()) {
      LetGo();
      co_return reads.error();
    }
    commit.reads = *std::move(reads);
    commit.held = KeysToProve();
    // Not that of a view in which nothing was read yet: what has to stand was seen before it.
    if (!highest_read_.empty()) batch.txn.read_ts = highest_read_;
    batch.txn.uncertainty_limit = batch.txn.read_ts;
  } else {
    kv::RefreshRequest reads = view_->ToRefresh();
    commit.reads = std::move(reads.spans);
    commit.column_reads = std::move(reads.column_reads);
    commit.held = held_.ToProve(/*proves_locks=*/false);
    commit.held.keys.insert(commit.held.keys.end(), guards.begin(), guards.end());
  }
  const Timestamp present_at = present_.empty() ? batch.txn.read_ts : present_at_;
  commit.present = TakePresent();
  if (IsLarge()) {
    batch.requests.emplace_back(std::move(commit));
    co_return co_await CommitLarge(std::move(batch), present_at);
  }
  const bool is_load = writes_.bytes() >= context_->thresholds.load_commit_bytes;
  commit.writes = writes_.TakeAll();
  if (is_load) co_await SplitAhead(context_->loads, &commit.writes);
  batch.requests.emplace_back(std::move(commit));
  KvResult<Timestamp> committed = co_await SendCommit(std::move(batch), present_at);
  if (committed.has_value()) sites_.OnCommitted();
  if (committed.has_value() || committed.error().kind != kv::ErrorKind::kRetry) co_return committed;
  const kv::Key key = committed.error().key;
  sites_.OnConflict(key);
  // It would fail again with what is cached.
  const bool outdated = std::ranges::find(guards, key, &kv::Guard::key) != guards.end();
  co_return outdated ? KvResult<Timestamp>(ReliedGuardFailed(key)) : std::move(committed);
}

Task<KvResult<Timestamp>> Coordinator::SendCommit(kv::BatchRequest batch, Timestamp present_at) {
  auto& request = std::get<kv::CommitRequest>(batch.requests[0]);
  request.expires_at = context_->clock->Now().Plus(kCommitExpiryUs);
  if (!known_guards_.empty()) request.latest = known_guards_.until();
  RoutedResponse response = co_await context_->router->Send(batch);
  const bool changed =
      !response.ok() && std::holds_alternative<kv::RefreshFailed>(response.refusal());
  if (changed && !request.held.since.empty() && co_await LockAgain(&batch)) {
    response = co_await context_->router->Send(batch);
  }
  const bool ranged =
      !response.ok() && (std::holds_alternative<kv::WrongRange>(response.refusal()) ||
                         std::holds_alternative<kv::NoPlace>(response.refusal()));
  if (ranged) {
    RangedCommit commit(context_, std::move(batch), began_, present_at, known_guards_);
    KvResult<Timestamp> committed = co_await commit.Run(response.maybe_executed);
    if (commit.locks_lost()) {
      batch = std::move(commit).Unwritten();
      if (co_await LockAgain(&batch)) {
        RangedCommit again(context_, std::move(batch), began_, present_at, known_guards_);
        committed = co_await again.Run(/*maybe_committed=*/false);
      }
      LetGo();
    } else {
      LetGo(committed.has_value() ? &commit : nullptr);
    }
    if (committed.has_value()) (void)context_->clock->Update(*committed);
    co_return committed;
  }
  if (!response.ok()) {
    Error failure = ToError(response.refusal());
    LetGo();
    co_return failure;
  }
  OnCommitted(response.clocks.front().first);
  const std::vector<kv::Reply>& replies = response.response.replies();
  const kv::CommitReply* reply =
      replies.empty() ? nullptr : std::get_if<kv::CommitReply>(&replies[0]);
  if (reply == nullptr) co_return ReplyOfWrongKind();
  // What this gateway begins next sees the commit, or is uncertain of it: a timestamp too far ahead
  // to be taken in is still within the uncertainty of healthy clocks.
  (void)context_->clock->Update(reply->commit_ts);
  co_return reply->commit_ts;
}

bool Coordinator::IsLarge() const {
  if (writes_.has_overflow()) return true;
  if (context_->overflow == nullptr || writes_.empty()) return false;
  const Thresholds& max = context_->thresholds;
  if (writes_.size() > max.command_keys || writes_.bytes() > max.command_bytes) return true;
  if (writes_.size() <= max.point_intents) return false;
  const kv::Span bounds = writes_.Bounds();
  return !context_->router->ranges().Apart(bounds.start, {bounds}).empty();
}

Task<KvResult<Timestamp>> Coordinator::CommitLarge(kv::BatchRequest batch, Timestamp present_at) {
  const std::unique_ptr<Overflow> writes = writes_.TakeOverflow();
  if (writes_.failure()) {
    LetGo();
    co_return *writes_.failure();
  }
  // Decided before anything is sent: point intents and span intents of one transaction would share
  // their keys, and resolving the span would drop the points.
  if (context_->router->ranges().has_one() &&
      !context_->features->Has(kv::Feature::kSeveralRanges)) {
    if (writes->bytes() > kTxnBufferBytesMax) {
      LetGo();
      co_return BufferTooLarge(kTxnBufferBytesMax);
    }
    Overflow::Reader reader(writes.get(), {kv::Key(), kv::keys::kGlobalMax});
    std::vector<kv::Write>& all = std::get<kv::CommitRequest>(batch.requests[0]).writes;
    for (kv::Write write;;) {
      const KvResult<bool> more = reader.Next(&write);
      if (!more.has_value()) co_return Fail(more.error());
      if (!*more) break;
      all.push_back(std::move(write));
    }
    co_return co_await SendCommit(std::move(batch), present_at);
  }
  // Ranges cannot split under its span intents, so this comes first. But a new range has none of
  // the locks that a READ COMMITTED transaction has to prove.
  if (std::get<kv::CommitRequest>(batch.requests[0]).held.since.empty()) {
    co_await SplitAhead(context_->loads, writes.get(), &given_up_);
  }
  RangedCommit commit(context_, std::move(batch), began_, present_at, known_guards_);
  const KvResult<Timestamp> committed = co_await commit.RunLarge(writes.get(), &given_up_);
  LetGo();
  if (committed.has_value()) (void)context_->clock->Update(*committed);
  co_return committed;
}

void Coordinator::OnCommitted(kv::RangeId range) {
  ended_ = true;
  context_->open_reads->End(&views_.pins);
  if (!may_hold_locks_.exchange(false)) return;
  std::vector<kv::Span> locks =
      context_->router->ranges().Outside(range, context_->heartbeater->Forget(id_));
  if (locks.empty()) return;
  context_->background->Start(
      context_->executor,
      SendRollback(context_->router, {.id = id_, .label = options_.label}, std::move(locks)));
}

Task<void> Coordinator::Rollback() {
  // The commit tells what becomes of it.
  if (commits_) given_up_ = true;
  if (!commits_ && !ended_) LetGo();
  co_return;
}

namespace {

// What is written outside of the commit shows only after it. Where it is not known whether that
// happened, the transaction is known not to have: it can be run again, in a key space of its own.
kv::Error HiddenRefusalToError(const kv::Refusal& refusal) {
  kv::Error error = ToError(refusal);
  if (error.kind == kv::ErrorKind::kAmbiguous) error.kind = kv::ErrorKind::kRetry;
  return error;
}

std::vector<kv::Write> WritesOf(const kv::SortedRows& rows) {
  std::vector<kv::Write> writes;
  writes.reserve(rows.count());
  kv::SortedRows::Reader reader(rows);
  kv::KeyView key;
  std::string_view value;
  while (reader.Next(&key, &value)) writes.push_back({kv::Key(key), std::string(value)});
  return writes;
}

}  // namespace

Task<KvResult<bool>> Coordinator::SendAlone(kv::Request request) {
  BeginTime();
  kv::BatchRequest batch;
  batch.txn = Meta();
  batch.requests.push_back(std::move(request));
  const RoutedResponse response = co_await context_->router->Send(batch);
  if (!response.ok()) co_return Fail(HiddenRefusalToError(response.refusal()));
  co_return true;
}

Task<KvResult<bool>> Coordinator::BulkWrite(kv::SortedRows rows, bool must_be_absent) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  if (rows.empty()) co_return co_await ChunkArrived();
  locked_rows_.Clear();
  if (is_weak()) bulk_.NoteOwn(rows);
  co_await SplitAhead(context_->loads, &rows);
  const bool plain = !context_->features->Has(kv::Feature::kSortedRows);
  // An earlier release evaluates a chunk in one go, and serves nobody meanwhile.
  const int64_t chunk_bytes = plain ? kBulkChunkBytes : kv::kRowsBytes;
  std::vector<kv::SortedRows> chunks = kv::CutRows(std::move(rows), chunk_bytes);
  for (kv::SortedRows& chunk : chunks) {
    kv::BulkWriteRequest request{.writes = {}, .must_be_absent = must_be_absent};
    if (plain) {
      request.writes = WritesOf(chunk);
    } else {
      request.rows = std::move(chunk);
    }
    CO_RETURN_IF_ERROR(co_await SendChunk(std::move(request)));
  }
  co_return true;
}

// One is on its way while the caller makes the next.
Task<KvResult<bool>> Coordinator::SendChunk(kv::BulkWriteRequest chunk) {
  CO_RETURN_IF_ERROR(co_await ChunkArrived());
  const auto send = [](Router* router, kv::BatchRequest batch,
                       Promise<RoutedResponse> response) -> Task<void> {
    response.Set(co_await router->Send(batch));
  };
  BeginTime();
  kv::BatchRequest batch;
  batch.txn = Meta();
  kv::Span span = chunk.rows.empty()
                      ? kv::Span{chunk.writes.front().key, chunk.writes.back().key}
                      : kv::Span{kv::Key(chunk.rows.first()), kv::Key(chunk.rows.last())};
  span.end.push_back('\0');
  prefetched_.Drop(span);
  batch.requests.emplace_back(std::move(chunk));
  Promise<RoutedResponse> response = bulk_.BeginChunk(std::move(span), batch.txn.read_ts);
  context_->background->Spawn(context_->executor,
                              send(context_->router, std::move(batch), std::move(response)));
  co_return true;
}

Task<KvResult<bool>> Coordinator::ChunkArrived() {
  const std::optional<kv::Refusal> refusal = co_await bulk_.AwaitChunk();
  if (refusal.has_value()) co_return Fail(HiddenRefusalToError(*refusal));
  co_return true;
}

Task<KvResult<bool>> Coordinator::FinishBulkWrites() {
  if (bulk_.oldest().empty()) co_return true;
  CO_RETURN_IF_ERROR(co_await ChunkArrived());
  if (!is_weak() && !writes_.empty() && bulk_.floor() > view_->time.read_ts()) {
    CO_RETURN_IF_ERROR(co_await MoveTo(view_, bulk_.floor()));
  }
  highest_read_ = std::max(highest_read_, bulk_.floor());
  co_return co_await CheckBackupFence(context_->db, bulk_.oldest());
}

Task<KvResult<bool>> Coordinator::ClearSpan(kv::Span span) {
  if (auto error = CheckUsable()) co_return Fail(*std::move(error));
  CO_RETURN_IF_ERROR(co_await ChunkArrived());
  locked_rows_.Clear();
  prefetched_.Drop(span);
  kv::Request request = kv::ClearSpanRequest{.span = std::move(span)};
  co_return co_await SendAlone(std::move(request));
}

}  // namespace steno::txn
