#include "kv/txn/txn_state.h"

#include <algorithm>
#include <utility>

#include "kv/txn/errors.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::KvResult;

// The write buffer spills once it has the keys of so many commands.
constexpr size_t kBufferedCommands = 4;
// On its way from the write buffer to the memtable, a key is in so many places at once.
constexpr int64_t kCommitKeyCopies = 8;

Task<void> SendRollback(Router* router, kv::TxnMeta meta, std::vector<kv::Span> locks) {
  kv::BatchRequest batch;
  batch.txn = std::move(meta);
  batch.requests.emplace_back(kv::RollbackRequest{.locks = std::move(locks)});
  // Where it does not arrive, the range ends the transaction for its silence.
  (void)co_await router->Send(batch);
}

}  // namespace

TxnState::TxnState(const TxnContext* context, kv::TxnId id, kv::TxnOptions options)
    : context_(context),
      id_(id),
      options_(std::move(options)),
      reservations_(context, id, options_),
      writes_({.space = context->overflow,
               .memory_bytes_max = context->thresholds.memory_bytes,
               .memory_keys_max = kBufferedCommands * context->thresholds.command_keys}) {}

void TxnState::BeginCommit() {
  commits_ = true;
  // Only one key that is longer than a chunk is sent at a time.
  const int64_t bytes = kCommitKeyCopies * static_cast<int64_t>(writes_.longest_key_bytes());
  if (bytes <= kBulkChunkBytes || failure_ || commit_memory_.Add(bytes)) return;
  failure_ = NoMemoryForKeys();
}

void TxnState::Rollback() {
  if (commits_) given_up_ = true;
  if (!commits_ && !ended_) LetGo();
}

void TxnState::PinBulkWrite(kv::Timestamp ts) {
  if (bulk_pin_.has_value() && ts >= bulk_.oldest()) return;
  // The pin of the writing view covers the moment between the two.
  context_->open_reads->BeginAt(ts, &pins_, &bulk_pin_.emplace());
}

void TxnState::KeepLocksAlive(const kv::TxnMeta& meta, const std::vector<kv::Key>& keys) {
  // In this order, as a rollback may come in between.
  context_->heartbeater->Touch(meta, keys);
  may_hold_locks_ = true;
}

std::optional<Error> TxnState::CheckUsable() const {
  if (ended_) return AlreadyEnded();
  if (failure_) return failure_;
  if (writes_.failure()) return writes_.failure();
  if (!writes_.has_overflow() && writes_.bytes() > kTxnBufferBytesMax) {
    return BufferTooLarge(kTxnBufferBytesMax);
  }
  return std::nullopt;
}

Error TxnState::Fail(Error error) {
  if (EndsTxn(error.kind) && !failure_) {
    failure_ = error;
    if (error.kind == kv::ErrorKind::kRetry) reservations_.OnConflict(error.key);
    // The client may take its time to hear of it.
    reservations_.Release();
    ReleaseLocks();
  }
  return error;
}

void TxnState::CountCosts(const RoutedResponse& response, int64_t sent_ns, bool locks) {
  const int64_t waited_ns = context_->clock->clock().MonotonicNs() - sent_ns;
  costs_.requests += std::max<int64_t>(1, static_cast<int64_t>(response.clocks.size()));
  costs_.waited_ns += waited_ns;
  if (locks) costs_.locking_ns += waited_ns;
}

void TxnState::ReleaseLocks(std::span<const kv::Write> staged) {
  if (!may_hold_locks_.exchange(false)) return;
  std::vector<kv::Span> locks = context_->heartbeater->Forget(id_);
  if (!staged.empty()) {
    std::erase_if(locks, [staged](const kv::Span& lock) {
      return lock.point() && std::ranges::binary_search(staged, lock.start, {}, &kv::Write::key);
    });
    if (locks.empty()) return;
  }
  // Started here and now, so that it is on its way before what the caller sends next. Any time is
  // good for it, and those of the transaction may be changing.
  context_->background->Start(
      context_->executor,
      SendRollback(context_->router, {.id = id_, .label = options_.label}, std::move(locks)));
}

Task<void> TxnState::LockBeside(kv::Key key, kv::LockStrength lock) {
  if (ended_) co_return;
  kv::BatchRequest batch;
  batch.txn = {.id = id_, .read_ts = context_->clock->Now(), .label = options_.label};
  batch.txn.uncertainty_limit = batch.txn.read_ts;
  batch.txn.can_forward_read_ts = true;
  batch.requests.emplace_back(
      kv::GetRequest{.key = key, .lock = lock, .wait = kv::WaitPolicy::kError});
  const std::vector<kv::Key> keys = {std::move(key)};
  KeepLocksAlive(batch.txn, keys);
  (void)co_await context_->router->Send(batch);
  // Where the transaction has failed or ended meanwhile, it may have been granted after the others
  // were given back.
  if (!ended_ && may_hold_locks_) co_return;
  KeepLocksAlive(batch.txn, keys);
  ReleaseLocks();
}

void TxnState::LetGo(std::span<const kv::Write> staged) {
  ended_ = true;
  context_->open_reads->End(&pins_);
  reservations_.Release();
  ReleaseLocks(staged);
}

void TxnState::OnCommitted(kv::RangeId range) {
  ended_ = true;
  context_->open_reads->End(&pins_);
  reservations_.Release(range);
  if (!may_hold_locks_.exchange(false)) return;
  std::vector<kv::Span> locks =
      context_->router->ranges().Outside(range, context_->heartbeater->Forget(id_));
  if (locks.empty()) return;
  context_->background->Start(
      context_->executor,
      SendRollback(context_->router, {.id = id_, .label = options_.label}, std::move(locks)));
}

Task<KvResult<bool>> TxnState::ChunkArrived() {
  const std::optional<kv::Refusal> refusal = co_await bulk_.AwaitChunk();
  if (refusal.has_value()) co_return Fail(HiddenRefusalToError(*refusal));
  co_return true;
}

}  // namespace steno::txn
