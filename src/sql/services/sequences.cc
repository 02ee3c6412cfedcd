#include "sql/services/sequences.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/api/txn_retries.h"
#include "sql/catalog/temporary.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using SequenceKind = SequenceCall::Kind;

constexpr char kNotPrerequisite[] = "55000";

SqlError NotDefined(std::string what) {
  return errors::Make(kNotPrerequisite, std::move(what) + " is not yet defined in this session");
}

int64_t CountOf(const std::deque<SequenceRun>& runs) {
  int64_t count = 0;
  for (const SequenceRun& run : runs) count += run.count;
  return count;
}

// An empty run in Held::again stands for a setval() between the numbers.
bool IsSetMark(const SequenceRun& run) {
  return run.count == 0;
}

// Returns the size of the block that follows one of `last` numbers, which has lasted so long. A
// block is skipped if its node exits, so only a busy sequence gets a large one.
int64_t NextBlockSize(int64_t last, int64_t lasted_us) {
  constexpr int64_t kIdleMax = 32;
  constexpr int64_t kBusyMax = 1024;
  constexpr int64_t kBusyUsPerNumber = 1000;
  const bool is_busy = lasted_us <= last * kBusyUsPerNumber;
  return std::clamp<int64_t>(last * 2, 1, is_busy ? kBusyMax : kIdleMax);
}

// What needs no round.
template <typename T>
Task<Sequences::Answer<T>> Given(SqlResult<T> value) {
  CO_RETURN_IF_ERROR(value);
  co_return std::optional(*std::move(value));
}

// Moves the first `count` values of *from to a list of their own.
std::vector<SequenceRun> Cut(std::deque<SequenceRun>* from, int64_t count) {
  std::vector<SequenceRun> out;
  while (count > 0 && !from->empty()) {
    SequenceRun& run = from->front();
    const int64_t taken = std::min(count, run.count);
    out.push_back({run.next, run.increment, taken});
    count -= taken;
    run.count -= taken;
    if (run.count == 0) {
      from->pop_front();
    } else {
      run.next = run.At(taken);
    }
  }
  return out;
}

// Fails with kLockNotAvailable instead of waiting for a transaction that moves the sequence. That
// one may in turn wait for the session's, and no search for deadlocks connects `txn` with it.
Task<kv::KvResult<kv::GetResult>> GetSequenceValue(SequencePtr sequence, kv::LockStrength lock,
                                                   kv::Txn* txn) {
  constexpr kv::GetOptions kShareIfFree{.lock = kv::LockStrength::kShared,
                                        .wait = kv::WaitPolicy::kError};
  if (lock != kv::LockStrength::kNone) {
    auto got =
        co_await txn->Get(SequenceKey(*sequence), {.lock = lock, .wait = kv::WaitPolicy::kError});
    if (got.has_value() || got.error().kind != kv::ErrorKind::kLockNotAvailable) co_return got;
    const auto stays = co_await txn->Get(SequenceMoveKey(*sequence), kShareIfFree);
    if (!stays.has_value()) co_return stays.error();
  }
  co_return co_await txn->Get(SequenceKey(*sequence), {.lock = lock});
}

}  // namespace

// --- The stored value ---

Task<Sequences::Answer<Sequences::Stored>> Sequences::Look(KnownSequence known,
                                                           kv::LockStrength lock, kv::Txn* txn,
                                                           std::optional<kv::Error>* failure) {
  if (!known.version.empty()) {
    txn->AddGuard({kv::keys::Descriptor(known.sequence->id), known.version});
  }
  auto got = co_await GetSequenceValue(known.sequence, lock, txn);
  if (!got.has_value()) {
    *failure = got.error();
    co_return std::optional<Stored>();
  }
  if (!got->value.has_value()) {
    co_return std::optional(Stored{FirstValueOf(*known.sequence), got->version});
  }
  const auto value = DecodeSequenceValue(*got->value);
  if (value.has_value()) co_return std::optional(Stored{*value, got->version});
  co_return errors::DataCorrupted("the value of sequence \"" + known.sequence->name +
                                  "\" cannot be read");
}

Task<Sequences::Answer<Sequences::Stored>> Sequences::Change(KnownSequence known, ChangeFn change,
                                                             bool must_be_known) {
  std::optional<kv::Error> ambiguous;
  // After an ambiguous commit values may be lost, which is allowed; none is returned twice.
  for (kv::TxnRetries retries({.repeats_ambiguous = true});;) {
    const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "sequence"});
    std::optional<kv::Error> failure;
    CO_ASSIGN_OR_RETURN(std::optional<Stored> stored,
                        co_await Look(known, kv::LockStrength::kExclusive, txn.get(), &failure));
    if (stored.has_value()) {
      const std::optional<SequenceValue> changed = change(*stored);
      if (!changed.has_value()) {
        co_await txn->Rollback();
        co_return stored;
      }
      txn->Put(SequenceKey(*known.sequence), EncodeSequenceValue(*changed));
      const auto committed = co_await txn->Commit();
      if (committed.has_value()) {
        NoteWritten(*committed);
        co_return std::optional(Stored{*changed, *committed});
      }
      failure = committed.error();
      if (must_be_known && failure->kind == kv::ErrorKind::kAmbiguous) ambiguous = failure;
    }
    if (failure->kind == kv::ErrorKind::kGuardFailed) co_return std::optional<Stored>();
    if (failure->kind == kv::ErrorKind::kLockNotAvailable) {
      co_return errors::Make(sqlstate::kLockNotAvailable, "the sequence is being moved");
    }
    if (!co_await retries.After(failure->kind)) co_return FromKvError(ambiguous.value_or(*failure));
  }
}

void Sequences::NoteWritten(kv::Timestamp at) {
  db_->RaiseCommitFloor(at);
  absl::MutexLock lock(&mu_);
  last_written_ = std::max(last_written_, at);
}

Task<Sequences::Answer<SequenceValue>> Sequences::ReadHere(KnownSequence known) {
  const BlockKey key = BlockOf(known);
  ChangeFn leave = [](const Stored&) { return std::nullopt; };
  CO_ASSIGN_OR_RETURN(const std::optional<Stored> stored,
                      co_await Change(std::move(known), std::move(leave)));
  if (!stored.has_value()) co_return std::optional<SequenceValue>();
  absl::MutexLock lock(&mu_);
  const auto block = blocks_.find(key);
  const bool is_ahead = block != blocks_.end() && block->second.written == stored->written;
  if (!is_ahead) co_return std::optional(stored->value);
  // The next number then needs a write, which tells ALTER SEQUENCE that this answer is out of date.
  block->second.left = 0;
  co_return std::optional(block->second.given);
}

Task<Sequences::Answer<SequenceValue>> Sequences::Set(KnownSequence known, SequenceValue value) {
  ChangeFn set = [value](const Stored&) { return value; };
  CO_ASSIGN_OR_RETURN(const std::optional<Stored> stored,
                      co_await Change(std::move(known), std::move(set), /*must_be_known=*/true));
  if (!stored.has_value()) co_return std::optional<SequenceValue>();
  co_return std::optional(stored->value);
}

// --- Numbers ---

kv::Timestamp Sequences::BlockFor(const KnownSequence& known, int64_t count) {
  absl::MutexLock lock(&mu_);
  const auto found = blocks_.find(BlockOf(known));
  if (found == blocks_.end()) return {};
  const Block& block = found->second;
  const bool enough = block.left >= count && block.descriptor == known.version;
  return enough ? block.written : kv::Timestamp();
}

std::optional<Sequences::Runs> Sequences::TakeFromBlock(const KnownSequence& known,
                                                        kv::Timestamp written, int64_t count) {
  absl::MutexLock lock(&mu_);
  const auto found = blocks_.find(BlockOf(known));
  if (found == blocks_.end()) return std::nullopt;
  Block& block = found->second;
  if (block.written != written || block.left < count) return std::nullopt;
  block.left -= count;
  return Advance(*known.sequence, count, &block.given);
}

// The write that reserved the block has raised this node's commit floor already.
std::optional<Sequences::Runs> Sequences::TryTake(const KnownSequence& known, int64_t count) {
  const kv::Timestamp written = BlockFor(known, count);
  if (written.empty() || known.version.empty()) return std::nullopt;
  // The version counts, and not the value: setval() may have stored the same one again.
  const kv::Guard guards[] = {{SequenceKey(*known.sequence), written},
                              {kv::keys::Descriptor(known.sequence->id), known.version}};
  std::string value;
  if (!db_->TryGet(guards[0].key, guards, &value).value_or(false)) return std::nullopt;
  return TakeFromBlock(known, written, count);
}

Task<Sequences::Answer<Sequences::Runs>> Sequences::Take(KnownSequence known, int64_t count) {
  const kv::Timestamp written = BlockFor(known, count);
  if (written.empty()) co_return co_await TakeMore(std::move(known), count);
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "sequence", .read_only = true});
  std::optional<kv::Error> failure;
  CO_ASSIGN_OR_RETURN(const std::optional<Stored> stored,
                      co_await Look(known, kv::LockStrength::kNone, txn.get(), &failure));
  co_await txn->Rollback();
  if (stored.has_value() && stored->written == written) {
    std::optional<Runs> runs = TakeFromBlock(known, written, count);
    if (runs.has_value()) co_return runs;
  }
  // Whatever has failed, it may be different now.
  co_return co_await TakeMore(std::move(known), count);
}

Task<Sequences::Answer<Sequences::Runs>> Sequences::TakeMore(KnownSequence known, int64_t count) {
  constexpr size_t kBlocksMax = 1000;
  Block last;
  {
    // Nobody else gives numbers of it from now on.
    absl::MutexLock lock(&mu_);
    if (auto node = blocks_.extract(BlockOf(known)); !node.empty()) last = node.mapped();
  }
  Runs runs;
  Block next;
  ChangeFn take = [&](const Stored& stored) -> std::optional<SequenceValue> {
    const bool goes_on = !last.written.empty() && last.written == stored.written;
    next = {.descriptor = known.version, .given = goes_on ? last.given : stored.value};
    runs = Advance(*known.sequence, count, &next.given);
    if (runs.empty()) return std::nullopt;
    if (goes_on && !known.version.empty()) {
      next.ahead = NextBlockSize(last.ahead, db_->Now().wall_us() - last.written.wall_us());
    }
    SequenceValue behind = next.given;
    for (const SequenceRun& run : Advance(*known.sequence, next.ahead, &behind)) {
      next.left += run.count;
    }
    return behind;
  };
  CO_ASSIGN_OR_RETURN(const std::optional<Stored> stored, co_await Change(known, std::move(take)));
  if (!stored.has_value()) co_return std::optional<Runs>();
  if (!runs.empty()) {
    next.written = stored->written;
    absl::MutexLock lock(&mu_);
    if (blocks_.size() >= kBlocksMax) blocks_.clear();
    blocks_.insert_or_assign(BlockOf(known), next);
  }
  co_return std::optional(std::move(runs));
}

// --- Between nodes ---

Task<std::optional<SequenceAnswer>> Sequences::Forward(const KnownSequence& known, int64_t count) {
  if (!is_remote_ || known.version.empty()) co_return std::nullopt;
  kv::Key key = SequenceKey(*known.sequence);
  if (!is_remote_(key)) co_return std::nullopt;
  std::string question = SequenceQuestion{known.sequence, known.version, count}.Encode();
  const std::optional<std::string> answer = co_await ask_(std::move(key), std::move(question));
  co_return SequenceAnswer::Decode(answer.value_or(""));
}

// Other sessions may wait for its round, which an interrupt must therefore not end.
Task<Sequences::Answer<Sequences::Runs>> Sequences::Next(KnownSequence known, int64_t count) {
  if (std::optional<Runs> runs = TryTake(known, count)) co_return runs;
  auto answer = co_await AwaitApart(scope_, NextAnywhere(std::move(known), count));
  if (!answer.has_value()) co_return InterruptibleStatement::CurrentError();
  co_return *std::move(answer);
}

Task<Sequences::Answer<Sequences::Runs>> Sequences::NextAnywhere(KnownSequence known,
                                                                 int64_t count) {
  if (auto answer = co_await Forward(known, count)) {
    db_->RaiseCommitFloor(answer->reserved_by);
    co_return std::optional(std::move(answer->runs));
  }
  co_return co_await NextHere(std::move(known), count);
}

Task<Sequences::Answer<SequenceValue>> Sequences::Read(KnownSequence known) {
  if (const auto answer = co_await Forward(known, 0)) co_return std::optional(answer->value);
  co_return co_await ReadHere(std::move(known));
}

// After a failure, the asking node tries for itself and so learns the error.
Task<std::string> Sequences::AnswerNode(std::string question) {
  const std::optional<SequenceQuestion> asked = SequenceQuestion::Decode(question);
  if (!asked.has_value()) co_return "";
  // The lease has moved, which the asking node has to find out too.
  if (is_remote_ && is_remote_(SequenceKey(*asked->sequence))) co_return "";
  KnownSequence known{asked->sequence, asked->version};
  if (asked->count == 0) {
    const Answer<SequenceValue> read = co_await ReadHere(std::move(known));
    co_return read.has_value() && read->has_value() ? SequenceAnswer{.value = **read}.Encode() : "";
  }
  const Answer<Runs> next = co_await NextHere(std::move(known), asked->count);
  if (!next.has_value() || !next->has_value()) co_return "";
  absl::MutexLock lock(&mu_);
  co_return SequenceAnswer{.runs = **next, .reserved_by = last_written_}.Encode();
}

// --- Those who ask together ---

std::vector<Sequences::OrderPtr> Sequences::TakeOrders(const LineKey& key) {
  absl::MutexLock lock(&mu_);
  return std::exchange(lines_[key], {});
}

void Sequences::PassOn(const LineKey& key) {
  OrderPtr next;
  {
    absl::MutexLock lock(&mu_);
    const std::vector<OrderPtr>& waiting = lines_[key];
    if (!waiting.empty()) {
      next = waiting.front();
    } else {
      lines_.erase(key);
    }
  }
  if (next != nullptr) next->ready.Set(true);
}

Task<Sequences::Answer<Sequences::Runs>> Sequences::NextHere(KnownSequence known, int64_t count) {
  // What a transaction has changed itself is nobody else's yet.
  if (known.version.empty()) co_return co_await Take(std::move(known), count);
  const LineKey key(known.sequence->id, known.sequence->value_id, known.version);
  const auto order = std::make_shared<Order>();
  order->count = count;
  bool leads = false;
  {
    absl::MutexLock lock(&mu_);
    leads = !lines_.contains(key);
    lines_[key].push_back(order);
  }
  if (!leads) co_await order->ready.GetFuture();
  if (order->answer.has_value()) co_return *std::move(order->answer);
  // Its turn to ask, for all who wait by now.
  const std::vector<OrderPtr> orders = TakeOrders(key);
  int64_t total = 0;
  for (const OrderPtr& one : orders) total += one->count;
  Answer<Runs> taken = co_await Take(std::move(known), total);
  std::deque<SequenceRun> left;
  if (taken.has_value() && taken->has_value()) left.assign((*taken)->begin(), (*taken)->end());
  for (const OrderPtr& one : orders) {
    const bool given = taken.has_value() && taken->has_value();
    one->answer = given ? Answer<Runs>(std::optional(Cut(&left, one->count))) : taken;
    if (one != order) one->ready.Set(true);
  }
  PassOn(key);
  co_return *std::move(order->answer);
}

template <typename T>
Task<SqlResult<T>> SessionSequences::Ask(
    DescriptorId id, std::string_view change,
    std::function<Task<Sequences::Answer<T>>(KnownSequence)> ask, DescriptorId reader) {
  for (int attempt = 0; attempt <= kTxnRetriesMax; ++attempt) {
    CO_ASSIGN_OR_RETURN(KnownSequence known, co_await find_(id, change, reader));
    Held& held = held_[id];
    // Numbers that were taken by other rules, or of a value that has begun
    // anew.
    if (held.sequence != nullptr && *held.sequence != *known.sequence) {
      held.ready.clear();
      held.again.clear();
      held.set_before.clear();
    }
    held.sequence = known.sequence;
    Sequences::Answer<T> answer = co_await ask(known);
    if (!answer.has_value()) {
      if (answer.error().sqlstate != sqlstate::kLockNotAvailable) co_return answer.error();
      CO_RETURN_IF_ERROR(co_await await_move_(SequenceMoveKey(*known.sequence)));
    } else if (answer->has_value()) {
      co_return **std::move(answer);
    }
    catalog_.Forget(id);
  }
  co_return errors::SerializationFailure("the sequence is being changed");
}

SequenceValue& SessionSequences::OwnValue(const SequenceDescriptor& sequence) {
  return own_.try_emplace({sequence.id, sequence.value_id}, FirstValueOf(sequence)).first->second;
}

// Sees to it that so many values are ready, or all that the sequence has.
Task<SqlStatus> SessionSequences::Reserve(DescriptorId id, int64_t count, DescriptorId reader) {
  std::function<Task<Sequences::Answer<Sequences::Runs>>(KnownSequence)> take =
      [&](KnownSequence known) -> Task<Sequences::Answer<Sequences::Runs>> {
    const int64_t missing = count - CountOf(held_[id].ready) - CountOf(held_[id].again);
    if (missing <= 0) return Given<Sequences::Runs>(Sequences::Runs());
    const int64_t wanted = std::max(missing, known.sequence->cache);
    if (IsTemporary(id)) {
      return Given<Sequences::Runs>(Advance(*known.sequence, wanted, &OwnValue(*known.sequence)));
    }
    return sequences_.Next(std::move(known), wanted);
  };
  CO_ASSIGN_OR_RETURN(const Sequences::Runs runs,
                      co_await Ask<Sequences::Runs>(id, "nextval()", std::move(take), reader));
  std::deque<SequenceRun>& ready = held_[id].ready;
  ready.insert(ready.end(), runs.begin(), runs.end());
  co_return SqlStatus();
}

SqlResult<int64_t> SessionSequences::Next(DescriptorId id) {
  Held& held = held_[id];
  while (!held.again.empty() && IsSetMark(held.again.front())) held.again.pop_front();
  const std::vector<SequenceRun> taken = Cut(held.again.empty() ? &held.ready : &held.again, 1);
  if (taken.empty()) return SequenceEnds(*held.sequence);
  const SequenceRun& one = taken[0];
  SequenceRun* const run =
      held.logged.has_value() && *held.logged >= sealed_ ? &log_[*held.logged].given : nullptr;
  if (run != nullptr && run->increment == one.increment && one.next == run->At(run->count)) {
    ++run->count;
  } else {
    held.logged = log_.size();
    log_.push_back({id, one, std::nullopt, current_[id], last_});
  }
  current_[id] = one.next;
  last_ = id;
  return one.next;
}

Task<SqlResult<int64_t>> SessionSequences::Set(SequenceCall call) {
  const DescriptorId id = call.sequence;
  // ALTER SEQUENCE fills its copy of the value, which concerns neither currval() nor a retry.
  if (call.reader != 0 && IsTemporary(id)) {
    CO_ASSIGN_OR_RETURN(const KnownSequence copy, co_await find_(id, {}, call.reader));
    OwnValue(*copy.sequence) = {call.value, call.is_called};
    co_return call.value;
  }
  bool done = false;
  std::function<Task<Sequences::Answer<SequenceValue>>(KnownSequence)> set =
      [&](KnownSequence known) -> Task<Sequences::Answer<SequenceValue>> {
    const SequenceValue value = {call.value, call.is_called};
    const SqlStatus fits = CheckValue(*known.sequence, call.value);
    if (!fits.has_value()) return Given<SequenceValue>(fits.error());
    // Setting it a second time would give out the numbers again that others have got since.
    done = !held_[id].set_before.empty() && held_[id].set_before.front() == call;
    if (done) return Given<SequenceValue>(value);
    if (IsTemporary(id)) return Given<SequenceValue>(OwnValue(*known.sequence) = value);
    return sequences_.Set(std::move(known), value);
  };
  CO_RETURN_IF_ERROR(co_await Ask<SequenceValue>(id, "setval()", std::move(set)));
  Held& held = held_[id];
  if (done) {
    held.set_before.pop_front();
    // This attempt may have drawn fewer numbers before the call. The others must not follow it.
    while (std::ranges::count_if(held.again, IsSetMark) > std::ssize(held.set_before)) {
      held.again.erase(held.again.begin(), std::ranges::find_if(held.again, IsSetMark) + 1);
    }
  } else {
    held.ready.clear();
    held.again.clear();
    held.set_before.clear();
  }
  held.logged.reset();
  log_.push_back({id, {}, call, current_[id], last_});
  if (call.is_called) current_[id] = call.value;
  co_return call.value;
}

Task<SqlResult<int64_t>> SessionSequences::Answer(SequenceCall call) {
  const DescriptorId id = call.sequence;
  switch (call.kind) {
    case SequenceKind::kNext:
      co_return Next(id);
    case SequenceKind::kLast: {
      if (last_ == 0 || !current_[last_].has_value()) co_return NotDefined("lastval");
      auto exists = co_await find_(last_, {}, 0);
      const bool denied =
          !exists.has_value() && exists.error().sqlstate == sqlstate::kInsufficientPrivilege;
      if (denied) co_return exists.error();
      if (!exists.has_value()) co_return NotDefined("lastval");
      co_return *current_[last_];
    }
    case SequenceKind::kCurrent: {
      CO_ASSIGN_OR_RETURN(const KnownSequence known, co_await find_(id, {}, 0));
      if (current_[id].has_value()) co_return *current_[id];
      co_return NotDefined("currval of sequence \"" + known.sequence->name + "\"");
    }
    case SequenceKind::kSet:
      co_return co_await Set(call);
    case SequenceKind::kReadValue:
    case SequenceKind::kReadCalled:
      break;
  }
  std::function<Task<Sequences::Answer<SequenceValue>>(KnownSequence)> read =
      [&](KnownSequence known) -> Task<Sequences::Answer<SequenceValue>> {
    if (IsTemporary(id)) return Given<SequenceValue>(OwnValue(*known.sequence));
    return sequences_.Read(std::move(known));
  };
  CO_ASSIGN_OR_RETURN(const SequenceValue value,
                      co_await Ask<SequenceValue>(id, {}, std::move(read), call.reader));
  co_return call.kind == SequenceKind::kReadValue ? value.last : int64_t{value.is_called};
}

Task<SqlStatus> SessionSequences::Run(std::span<const SequenceCall> calls,
                                      std::vector<SqlResult<int64_t>>* answers) {
  const auto moves_on = [](const SequenceCall& call) { return call.kind == SequenceKind::kNext; };
  const auto looks = [](const SequenceCall& call) {
    return call.kind != SequenceKind::kNext && call.kind != SequenceKind::kCurrent &&
           call.kind != SequenceKind::kLast;
  };
  for (size_t i = 0; i < calls.size();) {
    // All next values up to a call that reads or sets what is stored.
    const size_t end = static_cast<size_t>(
        std::find_if(calls.begin() + static_cast<ptrdiff_t>(i), calls.end(), looks) -
        calls.begin());
    std::map<DescriptorId, int64_t> counts;
    std::map<DescriptorId, DescriptorId> readers;  // 0 if any call needs the user's privileges
    for (size_t k = i; k < end; ++k) {
      if (!moves_on(calls[k])) continue;
      const bool is_first = ++counts[calls[k].sequence] == 1;
      if (is_first || calls[k].reader == 0) readers[calls[k].sequence] = calls[k].reader;
    }
    for (const auto& [id, count] : counts) {
      SqlStatus reserved = co_await Reserve(id, count, readers[id]);
      CO_RETURN_IF_ERROR(reserved);
    }
    const size_t stop = end == i ? i + 1 : end;
    for (; i < stop; ++i) answers->push_back(co_await Answer(calls[i]));
  }
  co_return SqlStatus();
}

void SessionSequences::Settle() {
  log_.clear();
  sealed_ = 0;
  for (auto& [id, held] : held_) {
    held.again.clear();
    held.set_before.clear();
    held.logged.reset();
    // What a statement did not take when it was run again is not kept for later
    // ones: their numbers would be older than what others have got since.
    if (held.sequence != nullptr && held.sequence->cache == 1) held.ready.clear();
  }
  // The loop above must not grow with all the sequences that the session has ever used.
  constexpr size_t kIdleMax = 32;
  if (held_.size() > kIdleMax)
    std::erase_if(held_, [](const auto& one) { return one.second.ready.empty(); });
}

void SessionSequences::Rewind(size_t mark) {
  for (; log_.size() > mark; log_.pop_back()) {
    const Step& step = log_.back();
    Held& held = held_[step.sequence];
    if (step.set.has_value()) held.set_before.push_front(*step.set);
    held.again.push_front(step.given);
    current_[step.sequence] = step.current_before;
    held.logged.reset();
    last_ = step.last_before;
  }
  sealed_ = log_.size();
}

SessionSequences::Current SessionSequences::current() const {
  return {.values = current_, .last = last_};
}

void SessionSequences::set_current(const Current& current) {
  for (const auto& [id, value] : current.values) current_[id] = value;
  last_ = current.last;
}

void SessionSequences::Forget() {
  held_.clear();
  current_.clear();
  Settle();
  last_ = 0;
}

}  // namespace steno::sql
