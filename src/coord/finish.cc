#include "coord/finish.h"

#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "coord/locks.h"

namespace steno::coord {
namespace {

struct FinishedSpans {
  kv::Span key_rows = AllKeyRows();
  kv::Span unplaced = UnplacedNotifications();
};

const FinishedSpans& SpansToFinish() {
  static const auto& spans = *new FinishedSpans;
  return spans;
}

kv::Error Damaged() {
  return {.kind = kv::ErrorKind::kInternal, .message = "a damaged record of a key"};
}

// Limited, because the commit may be stuck on a range that other writers do not need.
int64_t CommitAllowanceNs(const kv::Txn& txn) {
  constexpr int64_t kLeastNs = 2'000'000'000;
  constexpr int64_t kNsPerByte = 4000;
  return kLeastNs + kNsPerByte * txn.buffered_bytes();
}

// The keys as they are without the transaction. They stay so: it has the lock of the revisions.
Task<kv::KvResult<bool>> LoadCommitted(kv::Db* db, const std::vector<kv::Write>* writes,
                                       KeyState* state) {
  Wanted wanted;
  for (const kv::Write& write : *writes) {
    const std::optional<std::string> key = DecodeKeyRow(write.key);
    if (!key.has_value()) co_return Damaged();
    wanted.Add(*key, /*with_value=*/false);
  }
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "keys", .read_only = true});
  const kv::KvResult<bool> loaded = co_await Load(reader.get(), &wanted, state);
  co_await reader->Rollback();
  co_return loaded;
}

// What SQL has written is the value and the lease; all else follows. Where others have changed the
// row since SQL has read it, the commit fails.
std::optional<KeysError> FinishKey(const kv::Write& write, int64_t revision, KeyState* state,
                                   std::vector<KeyChange>* changes) {
  const std::string key = *DecodeKeyRow(write.key);
  if (state->IsDamaged({key})) return KeysError{Problem::kDamaged, "a damaged record of a key"};
  const KeyRecord* const before = state->Find(key);
  if (!write.value.has_value()) {
    if (before != nullptr) changes->push_back(state->Delete(key));
    return std::nullopt;
  }
  const std::optional<KeyRecord> written = DecodeKey(write.key, *write.value);
  if (!written.has_value()) return KeysError{Problem::kDamaged, "a key that cannot be read"};
  if (key.empty()) return KeysError{Problem::kNoKey, "a key may not be empty"};
  PutOp put;
  put.key = key;
  put.value = written->value;
  put.lease = written->lease;
  RecordPtr old;
  // Deleted and made anew.
  if (before != nullptr && written->mod_revision == 0) old = state->Delete(key).before;
  KeyChange change = state->Put(put, revision);
  if (old != nullptr) change.before = std::move(old);
  changes->push_back(std::move(change));
  return std::nullopt;
}

}  // namespace

bool ChangesKeys(const kv::Txn& txn) {
  return txn.HasBufferedWriteIn(SpansToFinish().key_rows);
}

bool Notifies(const kv::Txn& txn) {
  return txn.HasBufferedWriteIn(SpansToFinish().unplaced);
}

std::vector<NotificationRecord> TakeNotifications(kv::Txn* txn) {
  std::set<std::tuple<std::string, std::string>> known;
  std::vector<NotificationRecord> sent;
  for (kv::Write& buffered : txn->BufferedWritesIn(SpansToFinish().unplaced)) {
    const kv::Write write = std::move(buffered);
    txn->Delete(write.key);
    if (!write.value.has_value()) continue;
    std::optional<NotificationRecord> one = DecodeNotification(write.key, *write.value);
    if (!one.has_value() || !known.emplace(one->channel, one->payload).second) continue;
    sent.push_back(*std::move(one));
  }
  return sent;
}

void PlaceNotifications(std::vector<NotificationRecord> sent, int64_t revision, int64_t now_us,
                        kv::Txn* txn) {
  int64_t number = 0;
  for (NotificationRecord& taken : sent) {
    NotificationRecord one = std::move(taken);
    one.position = revision;
    one.number = ++number;
    one.sent_at_us = now_us;
    kv::Write placed = ToWrite(one);
    txn->Put(std::move(placed.key), *std::move(placed.value));
  }
}

int64_t FinishBytes(kv::KeyView key, size_t value_bytes) {
  const auto& [key_rows, unplaced] = SpansToFinish();
  const auto bytes = static_cast<int64_t>(key.size() + value_bytes);
  if (key_rows.Contains(key)) return 512 + 3 * bytes;
  return unplaced.Contains(key) ? 128 + 2 * bytes : 0;
}

Task<kv::KvResult<Finished>> Finish(kv::Db* db, Keys* keys, kv::Txn* txn, AwaitTurn await) {
  Finished finished;
  if (!ChangesKeys(*txn) && !Notifies(*txn)) co_return finished;
  const std::vector<kv::Write> changed = txn->BufferedWritesIn(SpansToFinish().key_rows);
  std::vector<NotificationRecord> sent = TakeNotifications(txn);
  for (const kv::Write& write : changed) {
    // As etcd's API has it. What is larger would hold up everybody's changes.
    if (write.key.size() + write.value.value_or("").size() <= kRequestBytesMax) continue;
    finished.refused = KeysError{Problem::kTooLarge, "a key and its value have 1.5 MiB at most"};
    co_return finished;
  }
  CO_ASSIGN_OR_RETURN(Revisions revisions, co_await LockRevisions(keys, txn, std::move(await)));
  finished.claim = keys->ClaimTurn(CommitAllowanceNs(*txn));
  KeyState state;
  if (!changed.empty()) CO_RETURN_IF_ERROR(co_await LoadCommitted(db, &changed, &state));
  const int64_t revision = revisions.last + 1;
  const int64_t now_us = db->Now().wall_us();
  std::vector<KeyChange> changes;
  for (const kv::Write& write : changed) {
    finished.refused = FinishKey(write, revision, &state, &changes);
    if (finished.refused.has_value()) co_return finished;
  }
  Wanted leases;
  for (const KeyChange& change : changes) {
    const bool new_lease = change.after != nullptr && change.after->lease != 0;
    if (new_lease) leases.leases.insert(change.after->lease);
  }
  KeyState known;
  if (!leases.leases.empty()) CO_RETURN_IF_ERROR(co_await Load(txn, &leases, &known));
  for (const int64_t lease : leases.leases) {
    if (known.HasLease(lease)) continue;
    // It may be newer than the transaction's snapshot.
    CO_ASSIGN_OR_RETURN(const bool exists_now, co_await Fence(txn, LeaseRow(lease)));
    if (exists_now) continue;
    finished.refused = KeysError{Problem::kNoSuchLease, "there is no such lease"};
    co_return finished;
  }
  CO_RETURN_IF_ERROR(co_await KeepReplaced(db, &changes, revisions.compacted, txn));
  for (const KeyChange& change : changes) Write(change, revision, now_us, txn);
  finished.notifies = !sent.empty();
  PlaceNotifications(std::move(sent), revision, now_us, txn);
  if (changes.empty() && !finished.notifies) co_return finished;
  finished.revision = revisions.last = revision;
  txn->Put(RevisionsKey(), EncodeRevisions(revisions));
  co_return finished;
}

}  // namespace steno::coord
