#include "kv/concurrency/lock_table.h"

#include <algorithm>
#include <iterator>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/checksum.h"

namespace steno::concurrency {
namespace {

const char* Name(LockStrength strength) {
  if (kv::IsOfTable(strength)) return kv::ModeName(strength);
  if (strength == LockStrength::kKeyShare) return "key share";
  if (strength == LockStrength::kKeyExclusive) return "key exclusive";
  return strength == LockStrength::kExclusive ? "exclusive" : "shared";
}

// The table is not ordered, so a search for a span looks at each key.
constexpr size_t kSearchedKeysMax = 4096;

// The strongest alone where it is a row, all of a table.
std::vector<LockStrength> StrengthsOf(kv::LockSet held) {
  using enum LockStrength;
  if (const LockStrength row = kv::StrongestRowMode(held); row != kNone) return {row};
  std::vector<LockStrength> all;
  for (auto i = static_cast<uint8_t>(kTableAccessShare);
       i <= static_cast<uint8_t>(kTableAccessExclusive); ++i) {
    const auto strength = static_cast<LockStrength>(i);
    if ((held & kv::SetOf(strength)) != 0) all.push_back(strength);
  }
  return all;
}

// Whether whoever holds these has nothing to gain by the lock.
bool Covers(kv::LockSet held, LockStrength strength) {
  kv::LockSet off = 0;
  for (const LockStrength one : StrengthsOf(held)) off |= kv::ConflictsOf(one);
  return (kv::ConflictsOf(strength) & ~off) == 0;
}

// Small transactions have a reserve, so that a large one cannot stop all writes to the range.
int64_t LockLimitFor(const LockTxn& txn, int64_t locks_max) {
  const bool is_small = std::ssize(txn.held) < locks_max / 1024;
  return is_small ? locks_max + (locks_max / 4) : locks_max;
}

}  // namespace

size_t LockTable::KeyHash::operator()(KeyView key) const {
  return Checksum(key);
}

LockTable::LockTable(Options options) : options_(options) {}
LockTable::~LockTable() = default;

LockHolder* LockTable::FindHolder(KeyLocks* key, const LockTxn* txn) {
  for (LockHolder& holder : key->holders) {
    if (holder.txn == txn) return &holder;
  }
  return nullptr;
}

bool LockTable::Grantable(KeyLocks* key, const LockTxn* txn, LockStrength strength) {
  const LockHolder* mine = FindHolder(key, txn);
  if (mine != nullptr && (key->holders.size() == 1 || Covers(mine->held, strength))) return true;
  const auto waits_before = [&](const LockWaiter* waiter) {
    return kv::LocksConflict(waiter->strength, strength);
  };
  if (mine == nullptr && std::ranges::any_of(key->queue, waits_before)) return false;
  return std::none_of(key->holders.begin(), key->holders.end(), [&](const LockHolder& holder) {
    return &holder != mine && kv::LocksConflict(holder.held, strength);
  });
}

LockTxn* LockTable::GetTxn(const TxnId& id, std::string_view label, int64_t now_ns) {
  std::unique_ptr<LockTxn>& slot = txns_[id];
  if (slot == nullptr) {
    slot = std::make_unique<LockTxn>();
    slot->id = id;
    slot->label = label.empty() ? absl::StrCat("transaction ", id.ToString()) : std::string(label);
    slot->number = ++txns_seen_;
    slot->first_seen_ns = now_ns;
    slot->last_seen_ns = now_ns;
  }
  return slot.get();
}

KeyLocks* LockTable::GetKey(KeyView key) {
  const auto it = keys_.find(key);
  if (it != keys_.end()) return it->second.get();
  auto locks = std::make_unique<KeyLocks>();
  locks->key = Key(key);
  KeyLocks* const added = locks.get();
  keys_.emplace(KeyView(added->key), std::move(locks));
  return added;
}

void LockTable::Hold(KeyLocks* key, LockTxn* txn, LockStrength strength) {
  if (LockHolder* mine = FindHolder(key, txn)) {
    mine->held |= kv::SetOf(strength);
    return;
  }
  key->holders.push_back({txn, kv::SetOf(strength)});
  txn->held.push_back(key);
  ++locks_;
}

LockWaiter* LockTable::Enqueue(KeyLocks* key, LockTxn* txn, RequestId request,
                               LockStrength strength) {
  std::unique_ptr<LockWaiter>& slot = waiters_[request];
  CHECK(slot == nullptr) << "request " << request << " waits already";
  slot = std::make_unique<LockWaiter>();
  LockWaiter* const waiter = slot.get();
  *waiter = {.request = request, .txn = txn, .key = key, .strength = strength};
  const auto is_repeated = [&](const LockWaiter* other) {
    return other->txn == txn && other->key == key && other->strength == strength;
  };
  if (std::ranges::any_of(txn->waits, is_repeated)) {
    auto at = std::ranges::find_if(key->queue, is_repeated);
    waiter->place = (*at)->place;
    for (at = key->queue.insert(at + 1, waiter); at != key->queue.end(); ++at) ++(*at)->place;
  } else if (FindHolder(key, txn) != nullptr) {
    waiter->place = key->queue.empty() ? 0 : key->queue.front()->place - 1;
    key->queue.insert(key->queue.begin(), waiter);
  } else {
    waiter->place = key->queue.empty() ? 0 : key->queue.back()->place + 1;
    key->queue.push_back(waiter);
  }
  txn->waits.push_back(waiter);
  return waiter;
}

void LockTable::Dequeue(LockWaiter* waiter) {
  std::erase(waiter->key->queue, waiter);
  std::erase(waiter->txn->waits, waiter);
  const RequestId request = waiter->request;
  waiters_.erase(request);
}

LockTable::Result LockTable::Acquire(RequestId request, const TxnId& txn, std::string_view label,
                                     const LockSpec& lock, int64_t now_ns, Effects* effects) {
  CHECK(txn.valid() && lock.strength != LockStrength::kNone);
  now_ns_ = std::max(now_ns_, now_ns);
  LockTxn* const owner = GetTxn(txn, label, now_ns);
  KeyLocks* key = GetKey(lock.key);
  if (!Grantable(key, owner, lock.strength) && EndSilentHolders(key, owner, now_ns, effects)) {
    key = GetKey(lock.key);
  }
  const bool grantable = Grantable(key, owner, lock.strength);
  if (grantable && FindHolder(key, owner) == nullptr &&
      locks_ >= LockLimitFor(*owner, options_.locks_max)) {
    EraseIfFree(key);
    EraseIfIdle(owner);
    return Overloaded{absl::StrCat("the range holds ", locks_, " locks already")};
  }
  if (grantable) {
    Hold(key, owner, lock.strength);
    return Granted{};
  }
  if (lock.wait != WaitPolicy::kBlock) {
    // Who asks may hold the key, too: name another, one that is in its way if there is one.
    const auto find = [&](kv::LockSet in_way) {
      return std::ranges::find_if(key->holders, [&](const LockHolder& h) {
        return h.txn != owner && (h.held & in_way) != 0;
      });
    };
    auto other = find(kv::ConflictsOf(lock.strength));
    if (other == key->holders.end()) other = find(kv::LockSet{0xffff});
    const std::string holder =
        other != key->holders.end() ? other->txn->label : key->queue.front()->txn->label;
    EraseIfIdle(owner);
    if (lock.wait == WaitPolicy::kSkip) return Skipped{};
    return LockConflict{Key(lock.key), holder};
  }
  LockWaiter* const waiter = Enqueue(key, owner, request, lock.strength);
  const std::vector<const LockWaiter*> cycle = detector_.FindCycle(*waiter);
  if (cycle.empty()) return Waits{};
  Deadlock deadlock{Key(lock.key), DescribeCycle(cycle)};
  Dequeue(waiter);
  EraseIfIdle(owner);
  return deadlock;
}

void LockTable::Adopt(const TxnId& txn, std::string_view label, KeyView key, int64_t now_ns) {
  if (IsAborted(txn)) return;
  CHECK(!IsHeldByOther(txn, key));
  Hold(GetKey(key), GetTxn(txn, label, now_ns), LockStrength::kExclusive);
}

void LockTable::Abort(const TxnId& txn, int64_t now_ns, Effects* effects) {
  FinishTxn(txn, effects);
  RememberAborted(txn, now_ns);
}

void LockTable::GrantQueue(KeyLocks* key, Effects* effects) {
  kv::LockSet ahead = 0;  // of those that go on waiting
  for (size_t i = 0; i < key->queue.size();) {
    LockWaiter* const next = key->queue[i];
    const bool blocked =
        kv::LocksConflict(ahead, next->strength) ||
        std::any_of(key->holders.begin(), key->holders.end(), [&](const LockHolder& holder) {
          return holder.txn != next->txn && kv::LocksConflict(holder.held, next->strength);
        });
    if (blocked) {
      // Everybody behind that one waits for it.
      if (next->strength == LockStrength::kKeyExclusive) return;
      ahead |= kv::SetOf(next->strength);
      ++i;
      continue;
    }
    // A grant is no sign of life: gateways send heartbeats while they wait. Otherwise each waiter
    // of a crashed gateway would keep the lock for the whole timeout, one after the other.
    Hold(key, next->txn, next->strength);
    effects->granted.push_back(next->request);
    Dequeue(next);
  }
}

void LockTable::EraseIfIdle(LockTxn* txn) {
  if (!txn->held.empty() || !txn->waits.empty()) return;
  const TxnId id = txn->id;
  txns_.erase(id);
}

void LockTable::EraseIfFree(KeyLocks* key) {
  if (!key->holders.empty()) return;
  CHECK(key->queue.empty());
  keys_.erase(keys_.find(KeyView(key->key)));
}

void LockTable::EndTxn(LockTxn* txn, Effects* effects) {
  while (!txn->waits.empty()) {
    LockWaiter* const waiter = txn->waits.back();
    KeyLocks* const key = waiter->key;
    effects->refused.push_back(waiter->request);
    Dequeue(waiter);
    GrantQueue(key, effects);
  }
  const std::vector<KeyLocks*> held = std::move(txn->held);
  for (KeyLocks* key : held) {
    const auto mine = std::find_if(key->holders.begin(), key->holders.end(),
                                   [&](const LockHolder& holder) { return holder.txn == txn; });
    CHECK(mine != key->holders.end());
    key->holders.erase(mine);
    --locks_;
    GrantQueue(key, effects);
    EraseIfFree(key);
  }
  txn->held.clear();
  EraseIfIdle(txn);
}

bool LockTable::Silent(const LockTxn& txn, int64_t now_ns) const {
  return txn.waits.empty() && now_ns - txn.last_seen_ns > options_.txn_silence_ns;
}

bool LockTable::EndSilentHolders(KeyLocks* key, const LockTxn* requester, int64_t now_ns,
                                 Effects* effects) {
  std::vector<LockTxn*> silent;
  for (const LockHolder& holder : key->holders) {
    if (holder.txn != requester && Silent(*holder.txn, now_ns)) silent.push_back(holder.txn);
  }
  for (LockTxn* txn : silent) {
    RememberAborted(txn->id, now_ns);
    EndTxn(txn, effects);
  }
  return !silent.empty();
}

void LockTable::RememberAborted(const TxnId& txn, int64_t now_ns) {
  aborted_[txn] = now_ns;
  aborted_in_order_.emplace_back(now_ns, txn);
}

bool LockTable::CancelWait(RequestId request, Effects* effects) {
  const auto it = waiters_.find(request);
  if (it == waiters_.end()) return false;
  LockTxn* const txn = it->second->txn;
  KeyLocks* const key = it->second->key;
  Dequeue(it->second.get());
  GrantQueue(key, effects);
  EraseIfIdle(txn);
  return true;
}

void LockTable::FinishTxn(const TxnId& txn, Effects* effects) {
  aborted_.erase(txn);
  const auto it = txns_.find(txn);
  if (it != txns_.end()) EndTxn(it->second.get(), effects);
}

void LockTable::LetGo(const TxnId& txn, KeyView key, Effects* effects) {
  Unlock(txn, key, kv::LockSet{0xffff}, effects);
}

void LockTable::StopWaiting(const TxnId& txn, KeyView key, Effects* effects) {
  const auto owner = txns_.find(txn);
  if (owner == txns_.end()) return;
  std::vector<RequestId> requests;
  for (const LockWaiter* waiter : owner->second->waits) {
    if (waiter->key->key == key) requests.push_back(waiter->request);
  }
  for (const RequestId request : requests) {
    if (CancelWait(request, effects)) effects->stopped.emplace_back(request, Key(key));
  }
}

void LockTable::Unlock(const TxnId& txn, KeyView key, kv::LockSet modes, Effects* effects) {
  const auto owner = txns_.find(txn);
  const auto locks = keys_.find(key);
  if (owner == txns_.end() || locks == keys_.end()) return;
  LockTxn* const holder = owner->second.get();
  KeyLocks* const held = locks->second.get();
  LockHolder* const mine = FindHolder(held, holder);
  if (mine == nullptr) return;
  mine->held &= static_cast<kv::LockSet>(~modes);
  mine->used &= mine->held;
  if (mine->held != 0) return GrantQueue(held, effects);
  held->holders.erase(held->holders.begin() + (mine - held->holders.data()));
  // From the end: whoever lets go of many begins with what was locked last.
  const auto last = std::find(holder->held.rbegin(), holder->held.rend(), held);
  holder->held.erase(std::prev(last.base()));
  --locks_;
  GrantQueue(held, effects);
  EraseIfFree(held);
  EraseIfIdle(holder);
}

void LockTable::LetGoFrom(KeyView from, Effects* effects) {
  std::vector<KeyLocks*> keys;
  for (const auto& [name, key] : keys_) {
    if (name >= from) keys.push_back(key.get());
  }
  std::sort(keys.begin(), keys.end(),
            [](const KeyLocks* a, const KeyLocks* b) { return a->key < b->key; });
  absl::flat_hash_set<LockTxn*> holders;
  for (KeyLocks* key : keys) {
    while (!key->queue.empty()) {
      LockWaiter* const front = key->queue.front();
      LockTxn* const txn = front->txn;
      txn->last_seen_ns = std::max(txn->last_seen_ns, now_ns_);
      effects->granted.push_back(front->request);
      Dequeue(front);
      EraseIfIdle(txn);
    }
    for (const LockHolder& holder : key->holders) holders.insert(holder.txn);
    locks_ -= static_cast<int64_t>(key->holders.size());
    key->holders.clear();
  }
  // Once for each: one transaction may hold nearly all of them.
  for (LockTxn* txn : holders) {
    std::erase_if(txn->held, [from](const KeyLocks* key) { return key->key >= from; });
    EraseIfIdle(txn);
  }
  for (KeyLocks* key : keys) EraseIfFree(key);
}

bool LockTable::IsHeldByOther(const TxnId& txn, KeyView key) const {
  const auto found = keys_.find(key);
  return found != keys_.end() &&
         std::ranges::any_of(found->second->holders,
                             [&txn](const LockHolder& holder) { return holder.txn->id != txn; });
}

void LockTable::NoteUse(const TxnId& txn, KeyView key, LockStrength strength) {
  const auto found = keys_.find(key);
  if (found == keys_.end()) return;
  for (LockHolder& holder : found->second->holders) {
    if (holder.txn->id == txn) holder.used |= holder.held & kv::SetOf(strength);
  }
}

std::optional<LockConflict> LockTable::FindUser(const TxnId& txn, KeyView key,
                                                LockStrength strength) const {
  const auto found = keys_.find(key);
  if (found == keys_.end()) return std::nullopt;
  for (const LockHolder& holder : found->second->holders) {
    if (holder.txn->id != txn && kv::LocksConflict(holder.used, strength)) {
      return LockConflict{Key(key), holder.txn->label};
    }
  }
  return std::nullopt;
}

bool LockTable::MayHaveOtherIn(const TxnId& txn, const Span& span) const {
  const auto is_inside = [&span](const KeyLocks* key) { return span.Contains(key->key); };
  // By transaction, so that the many locks of a long run of inserts cost that run nothing.
  size_t searched = 0;
  for (const auto& [id, other] : txns_) {
    if (id == txn) continue;
    searched += other->held.size() + other->waits.size();
    if (searched > kSearchedKeysMax || std::ranges::any_of(other->held, is_inside) ||
        std::ranges::any_of(other->waits, is_inside, &LockWaiter::key)) {
      return true;
    }
  }
  return false;
}

void LockTable::AddExclusiveLockers(const Span& span, std::vector<TxnId>* txns) const {
  constexpr kv::LockSet kWriting = kv::SetOf(LockStrength::kExclusive, LockStrength::kKeyExclusive);
  const auto add = [txns](const KeyLocks& key) {
    for (const LockHolder& holder : key.holders) {
      if ((holder.held & kWriting) != 0) txns->push_back(holder.txn->id);
    }
    for (const LockWaiter* waiter : key.queue) {
      if ((kv::SetOf(waiter->strength) & kWriting) != 0) txns->push_back(waiter->txn->id);
    }
  };
  if (span.point()) {
    if (const auto found = keys_.find(KeyView(span.start)); found != keys_.end())
      add(*found->second);
  } else if (keys_.size() <= kSearchedKeysMax) {
    for (const auto& [key, locks] : keys_) {
      if (span.Contains(key)) add(*locks);
    }
  }
}

void LockTable::Touch(const TxnId& txn, int64_t now_ns) {
  now_ns_ = std::max(now_ns_, now_ns);
  const auto it = txns_.find(txn);
  if (it == txns_.end()) return;
  it->second->last_seen_ns = std::max(it->second->last_seen_ns, now_ns);
}

std::vector<LockTxn*> LockTable::TxnsByNumber() const {
  std::vector<LockTxn*> txns;
  for (const auto& [id, txn] : txns_) txns.push_back(txn.get());
  std::sort(txns.begin(), txns.end(),
            [](const LockTxn* a, const LockTxn* b) { return a->number < b->number; });
  return txns;
}

void LockTable::Tick(int64_t now_ns, Effects* effects) {
  now_ns_ = std::max(now_ns_, now_ns);
  std::vector<LockTxn*> silent;
  for (const auto& [id, txn] : txns_) {
    if (Silent(*txn, now_ns)) silent.push_back(txn.get());
  }
  std::sort(silent.begin(), silent.end(),
            [](const LockTxn* a, const LockTxn* b) { return a->number < b->number; });
  for (LockTxn* txn : silent) {
    RememberAborted(txn->id, now_ns);
    EndTxn(txn, effects);
  }
  while (!aborted_in_order_.empty()) {
    const auto [when, txn] = aborted_in_order_.front();
    const bool old = now_ns - when > options_.aborted_memory_ns;
    if (!old && static_cast<int64_t>(aborted_in_order_.size()) <= options_.aborted_memory_max) {
      break;
    }
    const auto it = aborted_.find(txn);
    if (it != aborted_.end() && it->second == when) aborted_.erase(it);
    aborted_in_order_.pop_front();
  }
}

std::vector<RequestId> LockTable::Clear() {
  std::vector<RequestId> waiting;
  for (const LockTxn* txn : TxnsByNumber()) {
    for (const LockWaiter* wait : txn->waits) waiting.push_back(wait->request);
  }
  waiters_.clear();
  keys_.clear();
  txns_.clear();
  aborted_.clear();
  aborted_in_order_.clear();
  locks_ = 0;
  return waiting;
}

std::vector<kv::LockWait> LockTable::WaitsFrom(const TxnId& txn) const {
  std::vector<kv::LockWait> waits;
  const auto it = txns_.find(txn);
  if (it == txns_.end()) return waits;
  for (const auto& [waiter, blocker] : detector_.FindWaysOut(*it->second)) {
    waits.push_back({.waiter = waiter->txn->id,
                     .blocker = blocker->id,
                     .key = waiter->key->key,
                     .strength = waiter->strength,
                     .number = waiter->request.value(),
                     .waiter_label = waiter->txn->label,
                     .blocker_label = blocker->label});
  }
  return waits;
}

std::vector<kv::LockClaim> LockTable::Claims(size_t max) const {
  std::vector<const KeyLocks*> keys;
  for (const auto& [request, waiter] : waiters_) {
    if (waiter.get() == waiter->key->queue.front()) keys.push_back(waiter->key);
  }
  for (auto it = keys_.begin(); it != keys_.end() && keys.size() < max; ++it) {
    if (it->second->queue.empty()) keys.push_back(it->second.get());
  }
  if (keys.size() > max) keys.resize(max);
  std::ranges::sort(keys, {}, &KeyLocks::key);
  std::vector<kv::LockClaim> claims;
  for (const KeyLocks* key : keys) {
    for (const LockHolder& holder : key->holders) {
      for (const LockStrength strength : StrengthsOf(holder.held)) {
        claims.push_back({key->key, holder.txn->label, strength, /*granted=*/true});
      }
    }
    for (const LockWaiter* waiter : key->queue) {
      claims.push_back({key->key, waiter->txn->label, waiter->strength, /*granted=*/false});
    }
  }
  return claims;
}

bool LockTable::HasTxnSince(int64_t time_ns) const {
  return std::ranges::any_of(
      txns_, [time_ns](const auto& entry) { return entry.second->first_seen_ns <= time_ns; });
}

std::string LockTable::DebugString() const {
  std::vector<const KeyLocks*> keys;
  for (const auto& [name, key] : keys_) keys.push_back(key.get());
  std::sort(keys.begin(), keys.end(),
            [](const KeyLocks* a, const KeyLocks* b) { return a->key < b->key; });
  std::string out;
  for (const KeyLocks* key : keys) {
    absl::StrAppend(&out, Printable(key->key), ":");
    for (const LockHolder& holder : key->holders) {
      absl::StrAppend(&out, " ", holder.txn->label);
      for (const LockStrength strength : StrengthsOf(holder.held)) {
        absl::StrAppend(&out, " ", Name(strength));
      }
    }
    for (const LockWaiter* waiter : key->queue) {
      absl::StrAppend(&out, waiter == key->queue.front() ? "; queue:" : ",", " ",
                      waiter->txn->label, " ", Name(waiter->strength), " (r",
                      waiter->request.value(), ")");
    }
    absl::StrAppend(&out, "\n");
  }
  return out;
}

void LockTable::CheckInvariants() const {
  int64_t locks = 0;
  size_t waiting = 0;
  for (const auto& [name, key] : keys_) {
    CHECK(!key->holders.empty()) << Printable(name);
    locks += static_cast<int64_t>(key->holders.size());
    waiting += key->queue.size();
    for (const LockHolder& holder : key->holders) {
      for (const LockHolder& other : key->holders) {
        for (const LockStrength strength : StrengthsOf(other.held)) {
          CHECK(&other == &holder || !kv::LocksConflict(holder.held, strength));
        }
      }
      CHECK_EQ(std::count(holder.txn->held.begin(), holder.txn->held.end(), key.get()), 1);
    }
    for (size_t i = 1; i < key->queue.size(); ++i) {
      CHECK_LT(key->queue[i - 1]->place, key->queue[i]->place);
    }
    if (key->queue.empty()) continue;
    const LockWaiter& front = *key->queue.front();
    CHECK(std::any_of(key->holders.begin(), key->holders.end(),
                      [&](const LockHolder& holder) {
                        return holder.txn != front.txn &&
                               kv::LocksConflict(holder.held, front.strength);
                      }))
        << "the front of the queue for " << Printable(name) << " waits for nobody";
  }
  CHECK_EQ(locks, locks_);
  CHECK_EQ(waiting, waiters_.size());
  for (const auto& [id, txn] : txns_) {
    CHECK(!txn->held.empty() || !txn->waits.empty());
    for (const LockWaiter* wait : txn->waits) {
      const std::vector<const LockWaiter*> cycle = detector_.FindCycle(*wait);
      CHECK(cycle.empty()) << DescribeCycle(cycle) << "\n" << DebugString();
    }
  }
}

}  // namespace steno::concurrency
