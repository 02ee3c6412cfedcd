#include "coord/keys.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

#include "base/status_macros.h"
#include "coord/hub.h"
#include "coord/range_selector.h"
#include "coord/round.h"
#include "kv/api/limits.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

// Orders of one KV transaction.
constexpr size_t kOrdersMax = 512;
constexpr int64_t kKeyBackoffNs = 500'000;
constexpr int64_t kBackoffNsMax = 10'000'000;
// How long the revisions may stay locked before a waiter checks that the holder is alive; and how
// long the lock of a dead holder is bypassed: until the range has expired it.
constexpr int64_t kTurnNs = 200'000'000;
constexpr int64_t kNoTurnsUs = 1000 * kTxnSilenceMsMax;
// Between checks of a holder that was alive.
constexpr int64_t kCheckHolderNs = 500'000'000;
// A round depends only on the range that its waiters need too, so it may take long.
constexpr int64_t kRoundClaimNs = 60'000'000'000;
// Leases whose keys are read together.
constexpr size_t kSpansMax = 256;

// Whoever was just answered may have more to say. Without a pause for him he would wait for the
// next round to end, and so would every other one: half of the clients in turns, each with a write
// to the disk of its own. One who is alone waits for nobody; of very many, some may speak while
// others are written.
int64_t PauseNs(size_t answered, int64_t round_us) {
  constexpr int64_t kMinUs = 150;
  constexpr int64_t kMaxUs = 500;
  constexpr int64_t kEachUs = 5;
  if (answered <= 1) return 0;
  const int64_t pause_us = std::clamp(kEachUs * static_cast<int64_t>(answered), kMinUs, kMaxUs);
  return 1000 * std::clamp<int64_t>(round_us / 4, 0, pause_us);
}

kv::Error Damaged(std::string what) {
  return {.kind = kv::ErrorKind::kInternal, .message = "damaged " + std::move(what)};
}

void Put(kv::Write write, kv::Txn* txn) {
  txn->Put(std::move(write.key), *std::move(write.value));
}

// All rows of a span, each given to `take`, which says whether it was right.
template <typename Take>
Task<kv::KvResult<bool>> ScanAll(kv::Txn* txn, kv::Span span, Take take, int64_t max = kAllRows) {
  for (;;) {
    kv::Span rest = span;
    const kv::ScanOptions options = {.max_rows = max < kScanPageRows ? max : 0};
    CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(std::move(rest), options));
    max -= std::ssize(page.rows.rows);
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      if (!take(page.rows.key(i), page.rows.value(i))) co_return Damaged("record of a key");
    }
    if (!page.resume.has_value() || max <= 0) co_return true;
    span.start = *page.resume;
  }
}

// A corrupt record is noted in `state`. Returns false if not even its key can be read.
template <typename Visit>
bool VisitRow(kv::KeyView row, std::string_view value, KeyState* state, const Visit& visit) {
  if (std::optional<KeyRecord> record = DecodeKey(row, value)) {
    visit(*std::move(record));
    return true;
  }
  std::optional<std::string> key = DecodeKeyRow(row);
  if (key.has_value()) state->LoadDamaged(*std::move(key));
  return key.has_value();
}

kv::KvResult<Revisions> RevisionsIn(const kv::GetResult& record) {
  if (!record.value.has_value()) return Revisions();
  const std::optional<Revisions> revisions = DecodeRevisions(*record.value);
  if (!revisions.has_value()) return Damaged("record of revisions");
  return *revisions;
}

}  // namespace

Task<kv::KvResult<Revisions>> ReadRevisions(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(RevisionsKey(), {}));
  co_return RevisionsIn(record);
}

KeysError FromKvError(const kv::Error& error) {
  switch (error.kind) {
    case kv::ErrorKind::kAmbiguous:
      return {Problem::kUnknown, error.message};
    case kv::ErrorKind::kDiskFull:
    case kv::ErrorKind::kTooManyLongKeys:
      return {Problem::kNoSpace, error.message};
    case kv::ErrorKind::kTooLarge:
      return {Problem::kTooLarge, error.message};
    case kv::ErrorKind::kInternal:
      return {Problem::kDamaged, error.message};
    default:
      return {Problem::kUnavailable, error.message};
  }
}

Task<kv::KvResult<Revisions>> LockRevisions(Keys* keys, kv::Txn* txn, AwaitTurn await) {
  const auto record = co_await txn->Get(
      RevisionsKey(),
      {.lock = kv::LockStrength::kExclusive, .wait = kv::WaitPolicy::kError, .newest = true});
  if (record.has_value()) {
    keys->NoteTurn();
    co_return RevisionsIn(*record);
  }
  if (record.error().kind != kv::ErrorKind::kLockNotAvailable) co_return record.error();
  const std::optional<bool> has_turn =
      await != nullptr ? co_await await(keys->WillHaveTurn()) : co_await keys->WillHaveTurn();
  if (!has_turn.has_value()) {
    co_return kv::Error{.kind = kv::ErrorKind::kCancelled, .message = "interrupted"};
  }
  if (*has_turn) co_return co_await LockRevisions(txn);
  // Without the lock the commit finds out by itself whether another one was first.
  kv::Span point{RevisionsKey(), RevisionsKey() + '\0'};
  CO_ASSIGN_OR_RETURN(const kv::ScanPage page,
                      co_await txn->Scan(std::move(point), {.newest = true}));
  if (page.rows.rows.empty()) co_return Revisions();
  co_return RevisionsIn({.value = std::string(page.rows.value(0)), .version = {}});
}

Task<kv::KvResult<Revisions>> LockRevisions(kv::Txn* txn, kv::Timestamp* version) {
  constexpr kv::GetOptions kLock{
      .lock = kv::LockStrength::kExclusive, .newest = true, .always_locks = true};
  CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(RevisionsKey(), kLock));
  if (version != nullptr) *version = record.version;
  co_return RevisionsIn(record);
}

Task<kv::KvResult<bool>> ScanKeys(kv::Txn* txn, const KeyRange* range, KeyState* state,
                                  std::function<void(KeyRecord)> visit, int64_t max) {
  const auto take = [&](kv::KeyView row, std::string_view value) {
    return VisitRow(row, value, state, visit) && !state->memory().exhausted();
  };
  kv::KvResult<bool> scanned = co_await ScanAll(txn, range->Rows(), take, max);
  if (state->memory().exhausted()) co_return RequestMemory::Exhausted();
  co_return scanned;
}

Task<kv::KvResult<bool>> GetEach(kv::Txn* txn, const std::vector<kv::Key>* rows, RowVisitor visit) {
  constexpr ptrdiff_t kRowsAtOnce = 2048;
  constexpr int64_t kBytesAtOnce = 4 << 20;
  ptrdiff_t count = kRowsAtOnce;
  for (auto next = rows->begin(); next != rows->end();) {
    std::vector<kv::Key> some(next, next + std::min(count, rows->end() - next));
    CO_ASSIGN_OR_RETURN(const auto found,
                        co_await txn->MultiGet(std::move(some), {.bytes_max = kBytesAtOnce}));
    // A single row is never skipped.
    count = found[0].skipped ? 1 : kRowsAtOnce;
    for (const kv::GetResult& row : found) {
      if (row.skipped) break;
      if (!visit(static_cast<size_t>(next++ - rows->begin()), row.value)) co_return true;
    }
  }
  co_return true;
}

static Task<kv::KvResult<bool>> LoadSingleKeys(kv::Txn* txn, const Wanted* wanted,
                                               KeyState* state) {
  std::vector<kv::Key> rows;
  rows.reserve(wanted->keys.size());
  for (const auto& [key, with_value] : wanted->keys) rows.push_back(KeyRow(key));
  const auto load = [&](KeyRecord record) {
    if (wanted->keys.at(record.key)) {
      state->memory().Add(RequestMemory::CostOf(record));
    } else {
      // A range may have loaded it with its value.
      if (state->Find(record.key) != nullptr) return;
      // It is not charged, because the end of a lease must not fail.
      std::string().swap(record.value);
    }
    state->Load(std::move(record));
  };
  const auto take = [&](size_t i, const std::optional<std::string>& value) {
    if (value.has_value()) VisitRow(rows[i], *value, state, load);
    return !state->memory().exhausted();
  };
  CO_RETURN_IF_ERROR(co_await GetEach(txn, &rows, take));
  if (state->memory().exhausted()) co_return RequestMemory::Exhausted();
  co_return true;
}

Task<kv::KvResult<bool>> Load(kv::Txn* txn, const Wanted* wanted, KeyState* state) {
  const auto load = [state](KeyRecord record) {
    state->memory().Add(RequestMemory::CostOf(record));
    state->Load(std::move(record));
  };
  const auto load_without_value = [&load](KeyRecord record) {
    std::string().swap(record.value);
    load(std::move(record));
  };
  // First, so that a record with its value replaces one without.
  for (const Wanted::Range& range : wanted->ranges) {
    if (range.with_values) continue;
    CO_RETURN_IF_ERROR(co_await ScanKeys(txn, &range.keys, state, load_without_value));
  }
  for (const Wanted::Range& range : wanted->ranges) {
    if (range.with_values) CO_RETURN_IF_ERROR(co_await ScanKeys(txn, &range.keys, state, load));
  }
  for (const RangeOp* op : wanted->selections) {
    RangeSelector selector(op, &state->memory());
    const auto select = [&selector](const KeyRecord& record) { selector.Add(record); };
    CO_RETURN_IF_ERROR(co_await ScanKeys(txn, &op->range, state, select));
    state->LoadSelection(op, std::move(selector).Finish());
  }
  CO_RETURN_IF_ERROR(co_await LoadSingleKeys(txn, wanted, state));
  std::vector<kv::Key> leases;
  leases.reserve(wanted->leases.size());
  for (const int64_t lease : wanted->leases) leases.push_back(LeaseRow(lease));
  if (leases.empty()) co_return true;
  // Others may renew them meanwhile.
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await txn->MultiGet(std::move(leases), {.only_presence = true}));
  size_t at = 0;
  for (const int64_t lease : wanted->leases) {
    if (found[at++].value.has_value()) state->LoadLease(lease);
  }
  co_return true;
}

void Write(const KeyChange& change, int64_t revision, int64_t now_us, kv::Txn* txn) {
  const KeyRecord* const before = change.before.get();
  const KeyRecord* const after = change.after.get();
  const int64_t previous_revision = before == nullptr ? 0 : before->mod_revision;
  if (after != nullptr) {
    Put(ChangeTo(*after, /*deleted=*/false, previous_revision, now_us), txn);
    Put(ToWrite(*after), txn);
  } else {
    const KeyRecord gone{.key = before->key, .mod_revision = revision};
    Put(ChangeTo(gone, /*deleted=*/true, previous_revision, now_us), txn);
    txn->Delete(KeyRow(before->key));
  }
  const bool stays = before != nullptr && after != nullptr && before->lease == after->lease &&
                     before->create_revision == after->create_revision;
  if (stays) return;
  if (before != nullptr && before->lease != 0) {
    txn->Delete(LeaseKey(before->lease, before->key, before->create_revision).key);
  }
  if (after != nullptr && after->lease != 0) {
    Put(LeaseKey(after->lease, after->key, after->create_revision), txn);
  }
}

// --- Rounds ---

Keys::Keys(kv::Db* db, Hub* hub, RevisionHolder* holder, Executor* executor, TaskScope* scope,
           MemoryPool* memory)
    : db_(db),
      hub_(hub),
      holder_(holder),
      executor_(executor),
      scope_(scope),
      memory_(memory),
      combiner_(executor, scope, kOrdersMax, [this](Orders* orders) { return Work(orders); }),
      closings_(executor, scope, kOrdersMax, [this](auto* closings) { return Close(closings); }),
      askers_(executor, scope, SIZE_MAX, [this](auto* askers) { return TellLast(askers); }) {}

Task<KeysResult<TxnAnswer>> Keys::Ask(std::variant<TxnOp, LeaseEnd, LogRecord> what) {
  const Promise<KeysResult<TxnAnswer>> answer;
  combiner_.Add(
      {std::move(what), [answer](KeysResult<TxnAnswer> given) { answer.Set(std::move(given)); }});
  co_return co_await answer.GetFuture();
}

Task<int64_t> Keys::Work(Orders* orders) {
  const int64_t began_us = db_->Now().wall_us();
  for (int attempt = 0;; ++attempt) {
    const kv::KvResult<bool> done = co_await Try(orders);
    if (done.has_value()) co_return PauseNs(orders->size(), db_->Now().wall_us() - began_us);
    ForgetKnown();
    // Where nobody waits for his turn, a node that is far from the record loses it again and again.
    if (kv::IsConflict(done.error().kind) && db_->Now().wall_us() - began_us < kKeysPatienceUs) {
      co_await Sleep(std::min(kKeyBackoffNs * (attempt + 1), kBackoffNsMax));
      continue;
    }
    // Each for itself has room.
    if (done.error().kind == kv::ErrorKind::kTooLarge && orders->size() > 1) {
      const auto middle = orders->begin() + static_cast<ptrdiff_t>(orders->size() / 2);
      Orders rest(std::make_move_iterator(middle), std::make_move_iterator(orders->end()));
      orders->erase(middle, orders->end());
      co_await Work(orders);
      co_return co_await Work(&rest);
    }
    const KeysError error = FromKvError(done.error());
    for (Order& queued : combiner_.TakeAfterOutage(error, db_->Now().wall_us() - began_us)) {
      queued.done(KeysError{Problem::kUnavailable, "an earlier change failed: " + error.message});
    }
    for (Order& order : *orders) order.done(error);
    co_return 0;
  }
}

Task<kv::KvResult<bool>> Keys::FindEnding(kv::Txn* txn, const Orders* orders, Ending* ending,
                                          Wanted* wanted) {
  // Up to when one of them may live and is to end all the same.
  std::map<int64_t, int64_t> ends;
  std::vector<kv::Key> rows;
  for (const Order& order : *orders) {
    const auto* const end = std::get_if<LeaseEnd>(&order.what);
    if (end == nullptr) continue;
    const auto [it, is_new] = ends.emplace(end->lease, end->until_us());
    if (is_new) rows.push_back(LeaseRow(end->lease));
    it->second = std::max(it->second, end->until_us());
  }
  if (rows.empty()) co_return true;
  std::vector<kv::Key> asked = rows;
  CO_ASSIGN_OR_RETURN(const auto found, co_await txn->MultiGet(std::move(asked), {}));
  std::vector<kv::Span> spans;
  for (size_t i = 0; i < rows.size(); ++i) {
    if (!found[i].value.has_value()) continue;
    const std::optional<LeaseRecord> lease = DecodeLease(rows[i], *found[i].value);
    if (!lease.has_value()) {
      for (const auto& [id, until_us] : ends) {
        if (LeaseRow(id) == rows[i]) ending->damaged.insert(id);
      }
      continue;
    }
    if (lease->deadline_us > ends[lease->id]) continue;
    ending->leases[lease->id] = *lease;
    spans.push_back(LeaseKeys(lease->id));
  }
  const auto take = [wanted](kv::KeyView key, std::string_view value) {
    const std::optional<LeasedKey> one = DecodeLeaseKey(key, value);
    if (one.has_value()) wanted->Add(one->key, /*with_value=*/false);
    return one.has_value();
  };
  for (size_t begin = 0; begin < spans.size(); begin += kSpansMax) {
    const size_t end = std::min(begin + kSpansMax, spans.size());
    std::vector<kv::Span> some(spans.begin() + static_cast<ptrdiff_t>(begin),
                               spans.begin() + static_cast<ptrdiff_t>(end));
    CO_ASSIGN_OR_RETURN(const auto pages, co_await txn->MultiScan(std::move(some), {}));
    for (size_t i = 0; i < pages.size(); ++i) {
      const kv::ScanReply& rows_found = pages[i].rows;
      for (size_t row = 0; row < rows_found.rows.size(); ++row) {
        if (!take(rows_found.key(row), rows_found.value(row))) co_return Damaged("key of a lease");
      }
      if (!pages[i].resume.has_value()) continue;
      kv::Span rest = {*pages[i].resume, spans[begin + i].end};
      CO_RETURN_IF_ERROR(co_await ScanAll(txn, std::move(rest), take));
    }
  }
  co_return true;
}

void Keys::TakeKnown(Wanted* wanted, KeyState* state) {
  std::erase_if(wanted->keys, [&](const auto& want) {
    const auto& [key, with_value] = want;
    const KeyFacts* const known = with_value ? nullptr : known_.Find(key);
    if (known == nullptr) return false;
    if (known->mod_revision != 0) {
      state->Load({.key = key,
                   .value = {},
                   .create_revision = known->create_revision,
                   .mod_revision = known->mod_revision,
                   .version = known->version,
                   .lease = known->lease});
    }
    return true;
  });
}

KeysResult<TxnAnswer> Keys::EvaluateEnd(const LeaseEnd& end, Round* round) {
  if (round->ending.damaged.contains(end.lease)) {
    return KeysError{Problem::kDamaged, "a damaged record of a lease"};
  }
  TxnAnswer answer{.revision = round->revisions.last};
  const auto lease = round->ending.leases.find(end.lease);
  // Another end of the round may be about one that was renewed.
  answer.succeeded =
      lease != round->ending.leases.end() && lease->second.deadline_us <= end.until_us();
  if (!answer.succeeded) return answer;
  round->ending.leases.erase(lease);
  // Among them those that transactions before in this round have added.
  const size_t before = round->changes.size();
  for (const std::string& key : round->state.KeysOf(end.lease)) {
    round->changes.push_back(round->state.Delete(key));
  }
  round->state.ForgetLease(end.lease);
  round->txn->Delete(LeaseRow(end.lease));
  if (round->changes.size() > before) ++answer.revision;
  return answer;
}

// It may get the next revision.
KeysResult<TxnAnswer> Keys::Evaluate(const Order& order, Round* round) {
  const int64_t revision = round->revisions.last + 1;
  if (const auto* entry = std::get_if<LogRecord>(&order.what)) {
    LogRecord placed = *entry;
    placed.position = round->revisions.last = revision;
    placed.appended_at_us = round->now_us;
    Put(ToWrite(placed), round->txn);
    return TxnAnswer{.revision = revision};
  }
  const size_t first = round->changes.size();
  const auto* const request = std::get_if<TxnOp>(&order.what);
  KeysResult<TxnAnswer> answer =
      request != nullptr ? coord::Evaluate(*request, revision, &round->state, &round->changes)
                         : EvaluateEnd(std::get<LeaseEnd>(order.what), round);
  for (size_t i = first; i < round->changes.size(); ++i) {
    Write(round->changes[i], revision, round->now_us, round->txn);
  }
  if (round->changes.size() > first) round->revisions.last = revision;
  return answer;
}

Task<kv::KvResult<Revisions>> Keys::TakeTurn(std::shared_ptr<kv::Txn> txn, kv::Timestamp* version) {
  if (db_->Now().wall_us() < no_turns_until_us_.load()) {
    CO_ASSIGN_OR_RETURN(const kv::GetResult record, co_await txn->Get(RevisionsKey(), {}));
    *version = record.version;
    co_return RevisionsIn(record);
  }
  // Whoever sets it first: the one who waits, or the end of his patience.
  const auto decided = std::make_shared<std::atomic<bool>>(false);
  const TimerId timer = executor_->PostAfter(kTurnNs, [this, decided, txn] {
    if (!decided->load()) scope_->Start(executor_, EndWait(txn, decided));
  });
  kv::KvResult<Revisions> revisions = co_await LockRevisions(txn.get(), version);
  executor_->CancelTimer(timer);
  if (!decided->exchange(true)) co_return revisions;
  no_turns_until_us_.store(db_->Now().wall_us() + kNoTurnsUs);
  co_return kv::Error{.kind = kv::ErrorKind::kRetry, .message = "others change keys"};
}

Task<void> Keys::EndWait(std::shared_ptr<kv::Txn> waiting,
                         std::shared_ptr<std::atomic<bool>> decided) {
  // While one after the other has his turn there is nothing wrong, however long the queue is.
  for (bool is_alive = true;;) {
    const std::unique_ptr<kv::Txn> reader = db_->Begin({.label = "keys", .read_only = true});
    const auto record = co_await reader->Get(RevisionsKey(), {});
    const int64_t now_us = db_->Now().wall_us();
    co_await reader->Rollback();
    if (decided->load()) co_return;
    const int64_t changed_us = record.has_value() ? record->version.wall_us() : 0;
    const int64_t left_ns = kTurnNs - 1000 * (now_us - changed_us);
    if (left_ns <= 0 && !is_alive) break;
    // A holder without a claim may have just committed, so the record is read once more.
    is_alive = true;
    if (left_ns <= 0) is_alive = co_await holder_->IsAlive();
    if (is_alive) co_await Sleep(left_ns > 0 ? left_ns : kCheckHolderNs);
  }
  if (!decided->exchange(true)) co_await waiting->Rollback();
}

RevisionClaim Keys::ClaimTurn(int64_t duration_ns) {
  if (db_->Now().wall_us() < no_turns_until_us_.load()) return nullptr;
  return holder_->Claim(duration_ns);
}

Task<bool> Keys::WillHaveTurn() {
  const Promise<bool> known;
  bool first = false;
  {
    absl::MutexLock lock(&mu_);
    first = want_turn_.empty();
    want_turn_.push_back(known);
  }
  if (first) scope_->Spawn(executor_, TryTurn());
  co_return co_await known.GetFuture();
}

Task<void> Keys::TryTurn() {
  const std::shared_ptr<kv::Txn> txn = db_->Begin({.label = "keys"});
  kv::Timestamp version;
  // Where it fails without a reason to think so, whoever asks finds out for himself.
  (void)co_await TakeTurn(txn, &version);
  co_await txn->Rollback();
  const bool goes_on = db_->Now().wall_us() >= no_turns_until_us_.load();
  std::vector<Promise<bool>> asked;
  {
    absl::MutexLock lock(&mu_);
    asked.swap(want_turn_);
  }
  for (const Promise<bool>& one : asked) one.Set(goes_on);
}

Task<kv::KvResult<bool>> Keys::Try(Orders* orders) {
  const std::shared_ptr<kv::Txn> txn = db_->Begin({.label = "keys"});
  kv::Timestamp version;
  CO_ASSIGN_OR_RETURN(const Revisions before, co_await TakeTurn(txn, &version));
  const RevisionClaim claim = ClaimTurn(kRoundClaimNs);
  if (version != known_at_) ForgetKnown();
  known_at_ = version;
  Round round{.state = KeyState(memory_),
              .revisions = before,
              .now_us = db_->Now().wall_us(),
              .txn = txn.get()};
  Wanted wanted;
  for (const Order& order : *orders) {
    if (const auto* request = std::get_if<TxnOp>(&order.what)) Collect(*request, &wanted);
  }
  CO_RETURN_IF_ERROR(co_await FindEnding(txn.get(), orders, &round.ending, &wanted));
  TakeKnown(&wanted, &round.state);
  CO_RETURN_IF_ERROR(co_await Load(txn.get(), &wanted, &round.state));
  CO_RETURN_IF_ERROR(co_await LoadMade(txn.get(), orders));
  std::vector<KeysResult<TxnAnswer>> answers;
  answers.reserve(orders->size());
  for (const Order& order : *orders) answers.push_back(EvaluateOnce(order, &round));
  if (round.state.memory().exhausted()) co_return RequestMemory::Exhausted();
  CO_RETURN_IF_ERROR(co_await KeepReplaced(db_, &round.changes, before.compacted, txn.get()));
  WriteMade(round);
  const bool changes = round.revisions.last != before.last;
  if (changes) txn->Put(RevisionsKey(), EncodeRevisions(round.revisions));
  CO_ASSIGN_OR_RETURN(const kv::Timestamp at, co_await txn->Commit());
  if (changes) known_at_ = at;
  for (const KeyChange& change : round.changes) {
    const KeyRecord* const now = change.after.get();
    known_.Set(change.key(), now == nullptr ? KeyFacts()
                                            : KeyFacts{now->create_revision, now->mod_revision,
                                                       now->version, now->lease});
  }
  hub_->Note(before.last);
  if (changes) hub_->NoteOwn(round.revisions.last);
  for (size_t i = 0; i < orders->size(); ++i) (*orders)[i].done(std::move(answers[i]));
  co_return true;
}

// --- Requests ---

Task<kv::KvResult<std::optional<TxnAnswer>>> Keys::ReadNextPage(kv::Txn* reader, const RangeOp* op,
                                                                int64_t revision) {
  const std::optional<int64_t> count = pages_.Find(*op, revision);
  if (!count.has_value()) co_return std::optional<TxnAnswer>();
  KeyState state(memory_);
  RangeSelector selector(op, &state.memory());
  const auto select = [&selector](const KeyRecord& record) { selector.Add(record); };
  CO_RETURN_IF_ERROR(co_await ScanKeys(reader, &op->range, &state, select, op->limit));
  if (state.IsDamaged(op->range)) co_return Damaged("record of a key");
  RangeAnswer page = std::move(selector).Finish();
  SetWholeCount(*count, &page);
  pages_.Note(*op, revision, page);
  TxnAnswer answer{.succeeded = true, .revision = revision};
  answer.answers.emplace_back(std::move(page));
  co_return std::optional(std::move(answer));
}

Task<KeysResult<TxnAnswer>> Keys::Read(TxnOp txn) {
  const bool is_alone = txn.compares.empty() && txn.success.size() == 1;
  const RangeOp* range = is_alone ? std::get_if<RangeOp>(txn.success.data()) : nullptr;
  if (range != nullptr && range->revision != 0) range = nullptr;
  Wanted wanted;
  wanted.read_only = true;
  Collect(txn, &wanted);
  for (kv::TxnRetries retries;;) {
    const std::unique_ptr<kv::Txn> reader = db_->Begin({.label = "keys", .read_only = true});
    KeyState state(memory_);
    const kv::KvResult<Revisions> revisions = co_await ReadRevisions(reader.get());
    kv::KvResult<bool> loaded = true;
    if (revisions.has_value() && range != nullptr) {
      auto page = co_await ReadNextPage(reader.get(), range, revisions->last);
      if (page.has_value() && page->has_value()) {
        co_await reader->Rollback();
        co_return **std::move(page);
      }
      if (!page.has_value()) loaded = page.error();
    }
    if (revisions.has_value() && loaded.has_value())
      loaded = co_await Load(reader.get(), &wanted, &state);
    co_await reader->Rollback();
    if (revisions.has_value() && loaded.has_value()) {
      std::vector<KeyChange> none;
      KeysResult<TxnAnswer> answer = coord::Evaluate(txn, revisions->last + 1, &state, &none);
      if (answer.has_value() && range != nullptr) {
        pages_.Note(*range, revisions->last, std::get<RangeAnswer>(answer->answers[0]));
      }
      co_return answer;
    }
    const kv::Error& error = revisions.has_value() ? loaded.error() : revisions.error();
    if (!co_await retries.After(error.kind)) co_return FromKvError(error);
  }
}

Task<KeysResult<TxnAnswer>> Keys::Run(TxnOp txn) {
  if (auto error = Check(txn)) co_return *std::move(error);
  if (!Writes(txn)) co_return co_await Read(std::move(txn));
  co_return co_await Ask(std::move(txn));
}

void Keys::Submit(TxnOp txn, Done done, Origin origin) {
  combiner_.Add({std::move(txn), std::move(done), origin});
}

Task<KeysResult<bool>> Keys::EndLease(int64_t lease, std::optional<int64_t> due_us) {
  CO_ASSIGN_OR_RETURN(const TxnAnswer answer, co_await Ask(LeaseEnd{lease, due_us}));
  co_return answer.succeeded;
}

Task<KeysResult<bool>> Keys::EndLeases(std::vector<int64_t> leases, int64_t due_us) {
  if (leases.empty()) co_return true;
  struct Left {
    std::atomic<size_t> count;
    Promise<std::optional<KeysError>> ended;
  };
  const auto left = std::make_shared<Left>();
  left->count = leases.size();
  for (const int64_t lease : leases) {
    combiner_.Add({LeaseEnd{lease, due_us}, [left](KeysResult<TxnAnswer> answer) {
                     // One that is damaged stays, and is in nobody's way.
                     const bool failed =
                         !answer.has_value() && answer.error().problem != Problem::kDamaged;
                     if (failed) left->ended.Set(answer.error());
                     if (left->count.fetch_sub(1) == 1) left->ended.Set(std::nullopt);
                   }});
  }
  std::optional<KeysError> failed = co_await left->ended.GetFuture();
  if (failed.has_value()) co_return *std::move(failed);
  co_return true;
}

Task<KeysResult<int64_t>> Keys::Append(std::string log, std::string payload) {
  if (log.size() + payload.size() > kRequestBytesMax) {
    co_return KeysError{Problem::kTooLarge, "an entry of a log has 1.5 MiB at most"};
  }
  LogRecord entry;
  entry.log = std::move(log);
  entry.payload = std::move(payload);
  CO_ASSIGN_OR_RETURN(const TxnAnswer answer, co_await Ask(std::move(entry)));
  co_return answer.revision;
}

Task<KeysResult<Revisions>> Keys::Last() {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "revisions", .read_only = true});
  const kv::KvResult<Revisions> revisions = co_await ReadRevisions(txn.get());
  co_await txn->Rollback();
  if (!revisions.has_value()) co_return FromKvError(revisions.error());
  hub_->Note(revisions->last);
  co_return *revisions;
}

Task<int64_t> Keys::TellLast(std::vector<LastDone>* askers) {
  const KeysResult<Revisions> last = co_await Last();
  for (LastDone& done : *askers) done(last);
  co_return 0;
}

}  // namespace steno::coord
