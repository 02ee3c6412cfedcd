#include "sql/coordination/fenced_locks.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "base/utf8.h"
#include "kv/api/keys.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/catalog.h"
#include "sql/coordination/await_keys.h"
#include "sql/coordination/privileges.h"
#include "sql/services/advisory_locks.h"
#include "sql/services/job_lease.h"
#include "sql/settings/fences.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// ST001: a lock that the transaction relies on is lost. Trying again does not help.
constexpr char kLockLost[] = "ST001";
constexpr int64_t kOwnTtlMs = 10'000;
constexpr int64_t kFreshUs = 100'000;
constexpr int64_t kForEverMs = int64_t{100} * 366 * 86'400'000;
// What waits looks again after so long, whatever it was told.
constexpr int64_t kLookAgainMs = 10'000;
constexpr size_t kKnownFencesMax = 1000;

Task<void> Renew(coord::Leases* leases, int64_t lease, std::shared_ptr<std::atomic<bool>> ended) {
  while (!ended->load()) {
    co_await Sleep(kOwnTtlMs * 1'000'000 / 4);
    if (ended->load()) co_return;
    const auto renewed = co_await leases->Renew(lease);
    // Whoever relies on it finds out at his commit.
    if (renewed.has_value() && !renewed->has_value()) co_return;
  }
}

// Returns false if the lease has ended.
Task<SqlResult<bool>> RenewNow(const CoordinationHost* host, int64_t lease,
                               std::optional<int64_t> ttl_ms = std::nullopt) {
  // A renewal is repeated while its outcome is unknown, which can take several timeouts.
  constexpr KeysWait kWait{.limit_us = 20'000'000};
  CO_ASSIGN_OR_RETURN(
      const auto renewed,
      co_await AwaitKeys(host, host->coordination->leases.Renew(lease, ttl_ms), kWait));
  co_return renewed.has_value();
}

Task<SqlResult<coord::Locks::Line>> LookAtLine(const CoordinationHost* host, std::string name) {
  return AwaitKeys(host, host->coordination->locks.Look(std::move(name)));
}

Task<SqlResult<coord::Lock>> EnterLine(const CoordinationHost* host, std::string name,
                                       std::string value, int64_t ttl_ms) {
  coord::Locks* const locks = &host->coordination->locks;
  return AwaitKeys<coord::Lock>(
      host, locks->Enter(std::move(name), std::move(value), ttl_ms, coord::LeaseOwner::kSqlLock),
      {}, [locks](const coord::Lock& late) { return locks->Abandon({late.lease}); });
}

}  // namespace

FencedLocks::~FencedLocks() {
  for (auto& [name, held] : held_) KeepAlive(&held, /*keeps=*/false);
}

Task<SqlStatus> FencedLocks::CheckAccess(std::string name, DescriptorId role,
                                         const coord::KeyRecord* shown) {
  CO_ASSIGN_OR_RETURN(const bool has_all_keys, co_await CheckMayCoordinate(&host_, role));
  if (has_all_keys) co_return SqlStatus();
  SqlError denied = errors::InsufficientPrivilege("permission denied for lock \"" + name + "\"");
  const std::string prefix = host_.settings->Show("steno.lock_prefix").value_or("");
  if (!name.starts_with(prefix)) {
    co_return std::move(denied).WithHint("The name must begin with \"" + prefix +
                                         "\" (steno.lock_prefix).");
  }
  kv::Db* const db = host_.db;
  if (shown != nullptr && coord::IsData(*shown)) co_return denied;
  const auto among_data = co_await AwaitKeys(&host_, coord::IsAmongData(db, std::move(name)));
  CO_RETURN_IF_ERROR(among_data);
  if (!*among_data) {
    if (prefix.empty() && role == kWriteAllDataRole) {
      host_.coordination->unconfined_lock_at_us = db->TimeOfDayUs();
    }
    co_return SqlStatus();
  }
  co_return std::move(denied).WithHint(
      "Without access to steno.kv, a name must not begin with a slash, or with a path segment that "
      "other keys use.");
}

Task<SqlError> FencedLocks::LockLost(std::string name) {
  SqlError error = errors::Make(kLockLost, "lock \"" + name + "\" was lost")
                       .WithHint(
                           "Whatever relied on it has to begin anew, with steno.unlock() and "
                           "steno.lock().");
  std::string asked = name;
  const auto line = co_await LookAtLine(&host_, std::move(asked));
  if (!line.has_value()) co_return error;
  if (line->places.empty()) co_return std::move(error).WithDetail("Nobody holds it now.");
  const coord::KeyRecord& holder = line->places[0];
  // steno.fence can name any lock.
  const SqlStatus may_read = co_await CheckAccess(name, kReadAllDataRole, &holder);
  const bool shows = may_read.has_value() && utf8::FindInvalid(holder.value).empty();
  const std::string who = shows ? holder.value : "another client";
  co_return std::move(error).WithDetail("It is held by " + who + " with the token " +
                                        std::to_string(holder.create_revision) + ".");
}

Task<SqlResult<bool>> FencedLocks::WaitInLine(coord::Lock lock, int64_t ttl_ms,
                                              std::optional<int64_t> wait_ms) {
  coord::Coordination& all = *host_.coordination;
  const int64_t renew_us = ttl_ms * 1000 / 4;
  const int64_t began_us = all.db->Now().wall_us();
  const int64_t timeout_ms = host_.settings->timeouts().lock_ms;
  int64_t renewed_us = began_us;
  for (;;) {
    std::string name = lock.name;
    const auto line = co_await LookAtLine(&host_, std::move(name));
    CO_RETURN_IF_ERROR(line);
    if (line->Find(lock.token) == nullptr) co_return co_await LockLost(lock.name);
    if (line->IsFirst(lock.token)) co_return true;
    const int64_t now_us = all.db->Now().wall_us();
    const int64_t left_us = wait_ms.value_or(kForEverMs) * 1000 - (now_us - began_us);
    if (left_us <= 0) co_return false;
    const int64_t allowed_us = timeout_ms == 0 ? left_us : timeout_ms * 1000 - (now_us - began_us);
    if (allowed_us <= 0) {
      co_return errors::Make(sqlstate::kLockNotAvailable,
                             "canceling statement due to lock timeout");
    }
    if (now_us - renewed_us >= renew_us) {
      CO_RETURN_IF_ERROR(co_await RenewNow(&host_, lock.lease));
      renewed_us = now_us;
    }
    const Promise<bool> woken;
    const auto ends = co_await AwaitApart(
        &all.scope,
        all.feed.Await(line->Concerning(lock.token), line->revision, /*ends=*/true, woken));
    CO_RETURN_IF_ERROR(co_await host_.wait(
        woken, std::min({left_us, allowed_us, renew_us, int64_t{kLookAgainMs * 1000}})));
  }
}

void FencedLocks::KeepAlive(Held* held, bool keeps) {
  if (keeps == (held->ended != nullptr)) return;
  if (!keeps) return std::exchange(held->ended, nullptr)->store(true);
  held->ended = std::make_shared<std::atomic<bool>>(false);
  coord::Coordination& all = *host_.coordination;
  all.scope.Spawn(all.renewal_executor, Renew(&all.leases, held->lock.lease, held->ended));
}

// Who takes a lock that he has shows that he lives.
Task<SqlResult<int64_t>> FencedLocks::TakeAgain(CoordinationCall call, Held held) {
  coord::Coordination& all = *host_.coordination;
  // From now on it lasts as long as this call says.
  CO_ASSIGN_OR_RETURN(const bool renewed,
                      co_await RenewNow(&host_, held.lock.lease, call.ttl_ms.value_or(kOwnTtlMs)));
  if (!renewed) co_return co_await LockLost(held.lock.name);
  KeepAlive(&held_[held.lock.name], !call.ttl_ms.has_value());
  // Whoever breaks a lock leaves its lease as it is.
  CO_ASSIGN_OR_RETURN(const auto value, co_await AwaitKeys(&host_, all.locks.ReadValue(held.lock)));
  if (!value.has_value()) co_return co_await LockLost(held.lock.name);
  // A mere renewal takes no revision, which could mean waiting for longer than the lock lasts.
  if (!call.text.empty() && call.text != *value) {
    // Another role may have taken it, as in a SECURITY DEFINER function.
    CO_RETURN_IF_ERROR(co_await CheckAccess(held.lock.name, kWriteAllDataRole));
    coord::Lock lock = held.lock;
    const auto set = co_await AwaitKeys(
        &host_, all.locks.SetValue(std::move(lock), std::move(call.text)), {.has_effect = true});
    CO_RETURN_IF_ERROR(set);
    if (!*set) co_return co_await LockLost(held.lock.name);
  }
  held_[held.lock.name].is_unlocked = false;
  co_return held.lock.token;
}

Task<SqlResult<int64_t>> FencedLocks::Lock(CoordinationCall call) {
  CO_RETURN_IF_ERROR(CheckCoordinationName("lock", call.name));
  const int64_t ttl_ms = call.ttl_ms.value_or(kOwnTtlMs);
  if (ttl_ms < coord::kTtlMsMin || ttl_ms > coord::kTtlMsMax) {
    co_return errors::InvalidParameterValue("a lock lives for one second at least")
        .WithHint("Without a time to live it lasts as long as the session.");
  }
  if (const auto held = held_.find(call.name); held != held_.end()) {
    if (held->second.is_share) {
      co_return errors::InvalidParameterValue("\"" + call.name + "\" is a group of this session")
          .WithHint("Leave it by steno.unlock(), or give the lock another name.");
    }
    Held copy = held->second;
    co_return co_await TakeAgain(std::move(call), std::move(copy));
  }
  coord::Coordination& all = *host_.coordination;
  std::string name = call.name;
  CO_RETURN_IF_ERROR(co_await CheckAccess(name, kWriteAllDataRole));
  std::string value = call.text.empty() ? host_.label : call.text;
  const int64_t began_us = all.db->Now().wall_us();
  const auto entered = co_await EnterLine(&host_, std::move(name), std::move(value), ttl_ms);
  CO_RETURN_IF_ERROR(entered);
  coord::Lock lock = *entered;
  SqlResult<bool> held = co_await WaitInLine(std::move(lock), ttl_ms, call.wait_ms);
  // Renewals are paced, and a new lease lasts until the first one in the background.
  const bool is_fresh = !call.ttl_ms.has_value() && all.db->Now().wall_us() - began_us < kFreshUs;
  if (held.has_value() && *held && !is_fresh) {
    // From now on it has its whole time.
    held = co_await RenewNow(&host_, entered->lease);
    if (held.has_value() && !*held) held = co_await LockLost(call.name);
  }
  if (!held.has_value() || !*held) {
    co_await all.locks.Abandon(std::vector<int64_t>(1, entered->lease));
    CO_RETURN_IF_ERROR(held);
    co_return 0;
  }
  Held& mine = held_[call.name];
  mine.lock = *entered;
  KeepAlive(&mine, !call.ttl_ms.has_value());
  co_return entered->token;
}

Task<SqlStatus> FencedLocks::Release(std::string name) {
  const auto held = held_.find(name);
  KeepAlive(&held->second, /*keeps=*/false);
  coord::Lock lock = std::move(held->second.lock);
  held_.erase(held);
  const auto left = co_await AwaitKeys(&host_, host_.coordination->locks.Leave(std::move(lock)));
  CO_RETURN_IF_ERROR(left);
  co_return SqlStatus();
}

Task<SqlResult<int64_t>> FencedLocks::Unlock(std::string name) {
  const auto held = held_.find(name);
  if (held == held_.end() || held->second.is_unlocked) co_return 0;
  held->second.is_unlocked = true;
  // The lease does not tell, because it outlasts a broken lock.
  const auto stands =
      co_await AwaitKeys(&host_, host_.coordination->locks.ReadValue(held->second.lock));
  if (host_.transaction()->buffered_bytes() == 0 && written_under_.empty()) {
    if (!stands.has_value()) {
      co_await ReleaseUnlocked();
      co_return stands.error();
    }
    CO_RETURN_IF_ERROR(co_await Release(std::move(name)));
  }
  CO_RETURN_IF_ERROR(stands);
  co_return stands->has_value() ? 1 : 0;
}

Task<void> FencedLocks::ReleaseAll() {
  if (held_.empty()) co_return;
  if (host_.settings->Show("steno.keep_locks") == "on") {
    std::erase_if(held_, [](const auto& one) { return one.second.ended == nullptr; });
  }
  for (auto& [name, held] : held_) held.is_unlocked = true;
  co_await ReleaseUnlocked();
}

Task<SqlResult<std::vector<Row>>> FencedLocks::Leader(std::string name) {
  const auto line = co_await LookAtLine(&host_, name);
  CO_RETURN_IF_ERROR(line);
  std::vector<Row> rows;
  if (line->places.empty()) co_return rows;
  const coord::KeyRecord& first = line->places[0];
  CO_RETURN_IF_ERROR(co_await CheckAccess(std::move(name), kReadAllDataRole, &first));
  if (!utf8::FindInvalid(first.value).empty()) {
    co_return errors::Make("22021", "the leader's value is not valid UTF-8")
        .WithHint("Read it from steno.locks or steno.kv.");
  }
  rows.push_back({Datum::String(first.value), Datum::Int(first.create_revision)});
  co_return rows;
}

// The parts are dealt to the members in the order in which they came.
Task<SqlResult<std::vector<Row>>> FencedLocks::Share(CoordinationCall call) {
  constexpr int64_t kPartsMax = 1 << 16;
  CO_RETURN_IF_ERROR(CheckCoordinationName("group", call.name));
  if (call.max < 1 || call.max > kPartsMax) {
    co_return errors::InvalidParameterValue("a group has 1 to 65536 parts");
  }
  if (!held_.contains(call.name)) {
    std::string name = call.name;
    CO_RETURN_IF_ERROR(co_await CheckAccess(name, kWriteAllDataRole));
    std::string value = host_.label;
    const auto entered = co_await EnterLine(&host_, std::move(name), std::move(value), kOwnTtlMs);
    CO_RETURN_IF_ERROR(entered);
    Held& mine = held_[call.name];
    mine.lock = *entered;
    mine.is_share = true;
    KeepAlive(&mine, /*keeps=*/true);
  }
  const int64_t token = held_[call.name].lock.token;
  std::string name = call.name;
  const auto line = co_await LookAtLine(&host_, std::move(name));
  CO_RETURN_IF_ERROR(line);
  const coord::KeyRecord* const own = line->Find(token);
  if (own == nullptr) co_return co_await LockLost(call.name);
  held_[call.name].is_unlocked = false;
  std::vector<Row> rows;
  const auto members = static_cast<int64_t>(line->places.size());
  for (int64_t part = own - line->places.data(); part < call.max; part += members) {
    rows.push_back({Datum::Int(part)});
  }
  co_return rows;
}

// --- Commits ---

bool FencedLocks::has_fences() const {
  return !held_.empty() || !written_under_.empty() || !host_.settings->fence().empty() ||
         !host_.advisory_locks->empty() || host_.job_lease != nullptr;
}

void FencedLocks::NoteFencedWrite() {
  const std::string& fence = host_.settings->fence();
  if (written_under_.empty() || written_under_.back() != fence) written_under_.push_back(fence);
}

void FencedLocks::RollbackTo(size_t mark) {
  if (mark < written_under_.size()) written_under_.resize(mark);
}

Task<SqlStatus> FencedLocks::AddNamedFences(std::string text) {
  if (text.empty()) co_return SqlStatus();
  // A pooled connection sees ever new tokens.
  if (fences_.size() >= kKnownFencesMax) fences_.clear();
  CO_ASSIGN_OR_RETURN(const std::vector<NamedToken> fences, ParseFences(text));
  for (const NamedToken& fence : fences) {
    const std::string named = fence.name + ":" + std::to_string(fence.token);
    if (!fences_.contains(named)) {
      std::string name = fence.name;
      const auto line = co_await LookAtLine(&host_, std::move(name));
      CO_RETURN_IF_ERROR(line);
      // Who still waits has nothing to write.
      if (!line->IsFirst(fence.token)) co_return co_await LockLost(fence.name);
      const coord::KeyRecord& place = line->places[0];
      fences_[named] = coord::FenceOf({fence.name, place.key, place.lease, place.create_revision});
    }
    names_[fences_[named]] = fence.name;
  }
  co_return SqlStatus();
}

Task<SqlStatus> FencedLocks::Guard(kv::Txn* txn) {
  names_.clear();
  if (txn->buffered_bytes() == 0 || !has_fences()) co_return SqlStatus();
  // Writes to temporary tables need no fence, whose read could make the transaction fail.
  if (!txn->HasBufferedWriteIn({kv::keys::kGlobalMin, kv::keys::kGlobalMax})) co_return SqlStatus();
  if (host_.job_lease != nullptr) {
    CO_ASSIGN_OR_RETURN(const bool held, co_await host_.job_lease->Fence(txn));
    if (!held) co_return errors::Make(kLockLost, "the node has lost the lease for running jobs");
  }
  if (!host_.advisory_locks->empty()) {
    CO_RETURN_IF_ERROR(co_await host_.advisory_locks->GuardCommit(txn));
  }
  if (host_.coordination == nullptr) co_return SqlStatus();
  CO_RETURN_IF_ERROR(co_await AddNamedFences(host_.settings->fence()));
  for (const std::string& text : written_under_) CO_RETURN_IF_ERROR(co_await AddNamedFences(text));
  for (const auto& [name, held] : held_) names_[coord::FenceOf(held.lock)] = name;
  for (const auto& [fence, name] : names_) {
    const auto stands = co_await coord::Fence(txn, fence);
    if (!stands.has_value()) co_return FromKvError(stands.error());
    if (!*stands) co_return co_await LockLost(name);
  }
  co_return SqlStatus();
}

SqlError FencedLocks::Explain(SqlError error, const kv::Error& failure) const {
  const auto fence = names_.find(failure.key);
  if (failure.kind != kv::ErrorKind::kRetry || fence == names_.end()) return error;
  return errors::Make(kLockLost, "lock \"" + fence->second + "\" was lost");
}

bool FencedLocks::EndTransaction() {
  written_under_.clear();
  return std::ranges::any_of(held_, [](const auto& one) { return one.second.is_unlocked; });
}

Task<void> FencedLocks::ReleaseUnlocked() {
  std::vector<int64_t> leases;
  for (auto& [name, held] : held_) {
    if (!held.is_unlocked) continue;
    KeepAlive(&held, /*keeps=*/false);
    leases.push_back(held.lock.lease);
  }
  std::erase_if(held_, [](const auto& one) { return one.second.is_unlocked; });
  co_await host_.coordination->locks.Abandon(std::move(leases));
}

}  // namespace steno::sql
