#include "coord/locks.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "kv/api/txn_retries.h"

namespace steno::coord {
namespace {

std::string KeyOf(std::string_view name, int64_t lease) {
  return absl::StrCat(std::string(name), "/", absl::Hex(static_cast<uint64_t>(lease)));
}

// Returns the name of the lock in whose line the key stands, if any.
std::optional<std::string_view> LockNameOf(const KeyRecord& record) {
  if (record.lease == 0) return std::nullopt;
  const std::string_view key = record.key;
  std::string suffix = KeyOf("", record.lease);
  // etcd's Go client writes a negative id with its sign.
  if (record.lease < 0 && !key.ends_with(suffix)) {
    suffix = absl::StrCat("/-", absl::Hex(0 - static_cast<uint64_t>(record.lease)));
  }
  if (!key.ends_with(suffix)) return std::nullopt;
  return key.substr(0, key.size() - suffix.size());
}

// Has no operations yet.
TxnOp IfKeyHas(const std::string& key, Field field, int64_t revision) {
  Compare same;
  same.range.key = key;
  same.field = field;
  same.number = revision;
  TxnOp txn;
  txn.compares.push_back(std::move(same));
  return txn;
}

// With a token of 0, it creates the place.
TxnOp PutPlace(const Lock& lock, std::string value) {
  PutOp put;
  put.key = lock.key;
  put.value = std::move(value);
  put.lease = lock.lease;
  put.keeps_lease = lock.lease == 0;
  TxnOp txn = IfKeyHas(lock.key, Field::kCreate, lock.token);
  txn.success.emplace_back(std::move(put));
  return txn;
}

TxnOp DeleteIf(const std::string& key, Field field, int64_t revision) {
  DeleteOp erase;
  erase.range.key = key;
  TxnOp txn = IfKeyHas(key, field, revision);
  txn.success.emplace_back(std::move(erase));
  return txn;
}

Task<KeysResult<bool>> Succeeds(Keys* keys, TxnOp txn) {
  CO_ASSIGN_OR_RETURN(const TxnAnswer answer, co_await keys->Run(std::move(txn)));
  co_return answer.succeeded;
}

bool IsWorthRepeating(const KeysResult<bool>& done) {
  return !done.has_value() && done.error().problem != Problem::kDamaged;
}

Task<void> RepeatRemoval(std::function<Task<KeysResult<bool>>()> removal) {
  constexpr int64_t kPauseMaxNs = 2'000'000'000;
  for (int64_t pause_ns = kPauseMaxNs / 16;; pause_ns = std::min(2 * pause_ns, kPauseMaxNs)) {
    co_await Sleep(pause_ns);
    const KeysResult<bool> done = co_await removal();
    if (!IsWorthRepeating(done)) co_return;
  }
}

Task<kv::KvResult<kv::GetResult>> ReadPlace(kv::Db* db, kv::Key row) {
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "keys", .read_only = true});
  kv::KvResult<kv::GetResult> stored = co_await reader->Get(std::move(row), {});
  co_await reader->Rollback();
  co_return stored;
}

// Any role can name any prefix, so this keeps nothing of the other keys below it.
Task<kv::KvResult<Locks::Line>> ReadLine(kv::Db* db, std::string name) {
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "keys", .read_only = true});
  CO_ASSIGN_OR_RETURN(const Revisions revisions, co_await ReadRevisions(reader.get()));
  std::vector<KeyRecord> places;
  const auto add = [&](KeyRecord record) {
    if (LockNameOf(record) != name) return;
    if (!places.empty()) {
      if (record.create_revision < places[0].create_revision) std::swap(record, places[0]);
      std::string().swap(record.value);
    }
    places.push_back(std::move(record));
  };
  const KeyRange range = KeyRange::Prefix(name + "/");
  KeyState state;
  CO_RETURN_IF_ERROR(co_await ScanKeys(reader.get(), &range, &state, add));
  co_await reader->Rollback();
  if (state.IsDamaged(range)) {
    co_return kv::Error{.kind = kv::ErrorKind::kInternal, .message = "a damaged record of a key"};
  }
  std::ranges::sort(places, {}, [](const KeyRecord& place) {
    return std::tie(place.create_revision, place.key);
  });
  co_return Locks::Line{.places = std::move(places), .revision = revisions.last};
}

}  // namespace

const KeyRecord* Locks::Line::Find(int64_t token) const {
  const auto place = std::ranges::find(places, token, &KeyRecord::create_revision);
  return place == places.end() ? nullptr : &*place;
}

std::vector<KeyRange> Locks::Line::Concerning(int64_t token) const {
  std::vector<KeyRange> keys;
  const auto own = std::ranges::find(places, token, &KeyRecord::create_revision);
  if (own == places.end()) return keys;
  keys.push_back({own->key});
  if (own != places.begin()) keys.push_back({std::prev(own)->key});
  return keys;
}

Task<KeysResult<Lock>> Locks::EnterWith(std::string name, std::string value, int64_t lease) {
  for (;;) {
    Lock lock{.name = name, .key = KeyOf(name, lease), .lease = lease};
    RangeOp own;
    own.range.key = lock.key;
    TxnOp create = PutPlace(lock, value);
    create.failure.emplace_back(std::move(own));
    CO_ASSIGN_OR_RETURN(const TxnAnswer created, co_await keys_->Run(std::move(create)));
    if (created.succeeded) {
      lock.token = lock.entered = created.revision;
      co_return lock;
    }
    lock.token = std::get<RangeAnswer>(created.answers[0]).keys[0].create_revision;
    CO_ASSIGN_OR_RETURN(const Line line, co_await Look(name));
    lock.was_held = line.IsFirst(lock.token);
    // Even the same value is written, which cancels the pending Withdraw of a failed call.
    TxnOp take_over = PutPlace(lock, value);
    CO_ASSIGN_OR_RETURN(const TxnAnswer taken, co_await keys_->Run(std::move(take_over)));
    lock.entered = taken.revision;
    if (taken.succeeded) co_return lock;
  }
}

Task<KeysResult<Lock>> Locks::Enter(std::string name, std::string value, int64_t ttl_ms,
                                    LeaseOwner owner) {
  // After a stall a short lease has ended before it has its place.
  constexpr int kAttempts = 5;
  for (int attempt = 1;; ++attempt) {
    CO_ASSIGN_OR_RETURN(const LeaseRecord lease, co_await leases_->Grant(0, ttl_ms, owner));
    const KeysResult<Lock> lock = co_await EnterWith(name, value, lease.id);
    if (lock.has_value()) co_return lock;
    // It may stand in the line although it failed.
    co_await Abandon(std::vector<int64_t>(1, lease.id));
    if (lock.error().problem != Problem::kNoSuchLease || attempt == kAttempts) co_return lock;
  }
}

Task<KeysResult<Locks::Line>> Locks::Look(std::string name) {
  kv::KvResult<Line> line = co_await kv::RetryTxn<Line>({}, [&] { return ReadLine(db_, name); });
  if (!line.has_value()) co_return FromKvError(line.error());
  co_return *std::move(line);
}

Task<KeysResult<bool>> Locks::SetValue(Lock lock, std::string value) {
  return Succeeds(keys_, PutPlace(lock, std::move(value)));
}

Task<KeysResult<std::optional<std::string>>> Locks::ReadValue(Lock lock) {
  const kv::Key row = KeyRow(lock.key);
  const auto stored = co_await kv::RetryTxn<kv::GetResult>({}, [&] { return ReadPlace(db_, row); });
  if (!stored.has_value()) co_return FromKvError(stored.error());
  std::optional<std::string> value;
  if (!stored->value.has_value()) co_return value;
  std::optional<KeyRecord> place = DecodeKey(row, *stored->value);
  if (!place.has_value()) co_return KeysError{Problem::kDamaged, "a damaged record of a key"};
  if (place->create_revision == lock.token) value = std::move(place->value);
  co_return value;
}

Task<KeysResult<bool>> Locks::Remove(Removal removal) {
  const KeysResult<bool> done = co_await removal();
  if (IsWorthRepeating(done)) scope_->Spawn(executor_, RepeatRemoval(std::move(removal)));
  co_return done;
}

Task<KeysResult<bool>> Locks::Leave(Lock lock) {
  return Remove([leases = leases_, lease = lock.lease] { return leases->End(lease); });
}

Task<void> Locks::Abandon(std::vector<int64_t> leases) {
  constexpr int64_t kAbandonNs = 2'000'000'000;
  const auto leave = [](Task<KeysResult<bool>> removal, Promise<bool> tried) -> Task<void> {
    const KeysResult<bool> done = co_await removal;
    tried.Set(done.has_value());
  };
  const std::vector<Promise<bool>> attempts(leases.size());
  for (size_t i = 0; i < leases.size(); ++i) {
    scope_->Start(executor_,
                  leave(Leave({.name = {}, .key = {}, .lease = leases[i]}), attempts[i]));
  }
  const TimerId timer = executor_->PostAfter(kAbandonNs, [attempts] {
    for (const Promise<bool>& attempt : attempts) attempt.Set(false);
  });
  for (const Promise<bool>& attempt : attempts) co_await attempt.GetFuture();
  executor_->CancelTimer(timer);
}

Task<KeysResult<bool>> Locks::Withdraw(Lock lock) {
  return Remove([keys = keys_, txn = DeleteIf(lock.key, Field::kMod, lock.entered)] {
    return Succeeds(keys, txn);
  });
}

Task<KeysResult<bool>> Locks::Break(std::string name, int64_t token) {
  CO_ASSIGN_OR_RETURN(const Line line, co_await Look(std::move(name)));
  const KeyRecord* const place = line.Find(token);
  if (place == nullptr) co_return false;
  TxnOp erase = DeleteIf(place->key, Field::kCreate, token);
  co_return co_await Succeeds(keys_, std::move(erase));
}

bool IsData(const KeyRecord& record) {
  if (!LockNameOf(record).has_value()) return true;
  return !record.value.empty() && OwnerOfLease(record.lease) != LeaseOwner::kSqlLock;
}

Task<KeysResult<bool>> IsAmongData(kv::Db* db, std::string name) {
  if (name.starts_with('/')) co_return true;
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "keys", .read_only = true});
  kv::Span span = KeyRange::Prefix(name.substr(0, name.find('/')) + "/").Rows();
  bool found = false;
  for (bool more = true; more && !found;) {
    const auto page = co_await reader->Scan(span, {});
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size() && !found; ++i) {
      const std::optional<KeyRecord> record = DecodeKey(page->rows.key(i), page->rows.value(i));
      found = !record.has_value() || IsData(*record);
    }
    more = page->resume.has_value();
    if (more) span.start = *page->resume;
  }
  co_await reader->Rollback();
  co_return found;
}

kv::Key FenceOf(const Lock& lock) {
  return LeaseKey(lock.lease, lock.key, lock.token).key;
}

bool IsFence(kv::KeyView key) {
  return AllLeaseKeys().Contains(key);
}

// The locking read sees what has come since the transaction began. A key that is read for its
// presence alone is looked at once more by the commit itself, as it is by then.
Task<kv::KvResult<bool>> Fence(kv::Txn* txn, kv::Key fence) {
  // A large transaction takes no more of the locks that wait, and would read its old snapshot.
  kv::GetOptions options{
      .lock = kv::LockStrength::kShared, .wait = kv::WaitPolicy::kError, .newest = true};
  kv::KvResult<kv::GetResult> now = co_await txn->Get(fence, options);
  if (!now.has_value() && now.error().kind == kv::ErrorKind::kLockNotAvailable) {
    options.wait = kv::WaitPolicy::kBlock;
    now = co_await txn->Get(fence, options);
  }
  if (!now.has_value()) co_return now.error();
  if (!now->value.has_value()) co_return false;
  // The weaker levels keep a snapshot that lacks the key. Their commit checks the locked key.
  if (now->version > txn->read_timestamp()) co_return true;
  CO_ASSIGN_OR_RETURN(const kv::GetResult record,
                      co_await txn->Get(std::move(fence), {.only_presence = true}));
  co_return record.value.has_value();
}

}  // namespace steno::coord
