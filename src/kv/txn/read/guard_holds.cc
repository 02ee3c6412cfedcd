#include "kv/txn/read/guard_holds.h"

#include <optional>
#include <variant>

#include "kv/api/keys.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

bool NamesDatabase(kv::KeyView key) {
  return kv::keys::NamespaceOf(0).Contains(key);
}

bool IsCatalogName(kv::KeyView key) {
  return key.starts_with(kv::keys::IndexPrefixOf(kv::keys::NamespaceOf(0).start));
}

// Returns how many keys may be renewed already for one that a read adds. Clients choose the names
// that are looked for in vain, so these must not crowd out the rest; nor must tables crowd out what
// a login reads. A client without any privilege can try names of databases.
size_t RoomFor(const kv::Guard& read, size_t leased_keys) {
  if (!IsCatalogName(read.key) || !read.version.empty()) return leased_keys + leased_keys / 4;
  return NamesDatabase(read.key) ? 0 : leased_keys / 2;
}

Task<void> AskThenTell(Task<void> ask, Promise<bool> done) {
  co_await ask;
  done.Set(true);
}

}  // namespace

int64_t GuardHolds::MeasureDistanceUs() {
  int64_t distance_us = options_.farthest_us();
  if (distance_us <= kNearUs || router_->ranges().has_one()) {
    distance_us = 0;
  } else if (const kv::NodeId node = router_->ranges().Find(router_->ranges().first()).leaseholder;
             node.valid()) {
    distance_us = options_.round_trip_to_us(node);
  }
  const bool is_far = distance_us > kNearUs;
  if (was_far_.load(std::memory_order_relaxed) != is_far) was_far_ = is_far;
  return is_far ? distance_us : 0;
}

const GuardHolds::Hold* GuardHolds::Find(const kv::Key& key) const {
  const auto it = holds_.find(key);
  return it == holds_.end() ? nullptr : &it->second;
}

void GuardHolds::Trim() {
  if (holds_.size() <= kKeysMax) return;
  absl::flat_hash_map<kv::Key, Hold> kept;
  for (const auto& [key, value] : renewed_) kept.emplace(key, holds_.at(key));
  holds_ = std::move(kept);
}

void GuardHolds::Take(kv::Timestamp read_ts, std::vector<kv::Guard>* guards, KnownGuards* known) {
  if (guards->empty() || router_->ranges().has_one()) return;
  // What was changed before the transaction began may stand as little above its time.
  const kv::Timestamp needed = read_ts.Plus(clock_->offset_bound_us());
  const int64_t now_ns = clock_->clock().MonotonicNs();
  const int64_t wall_us = clock_->clock().WallUs();
  std::vector<kv::Guard> wanted;
  std::vector<kv::Guard> absent;
  std::vector<kv::Guard> recent;
  {
    absl::MutexLock lock(&mu_);
    Trim();
    std::vector<kv::Guard> others;
    for (kv::Guard& guard : *guards) {
      if (!guard.key.starts_with(kv::keys::kCatalogPrefix)) {
        others.push_back(std::move(guard));
        continue;
      }
      Hold& hold = holds_[guard.key];
      hold.used_ns = now_ns;
      const bool holds = hold.version == guard.version && needed <= hold.until;
      const bool lasts = holds && needed.Plus(kAheadUs) <= hold.until;
      const bool settled = guard.version.empty() || guard.version.wall_us() + kSettledUs <= wall_us;
      if (!lasts && now_ns >= hold.ask_again_ns) {
        hold.ask_again_ns = now_ns + kAskNs;
        std::vector<kv::Guard>& present = settled ? wanted : recent;
        (guard.version.empty() ? absent : present).push_back(guard);
      }
      // Whoever reads from before the version has to move above it first, as the range will say.
      if (holds && guard.version <= read_ts) {
        known->Add(guard, hold.until);
      } else {
        others.push_back(std::move(guard));
      }
    }
    *guards = std::move(others);
  }
  if (!wanted.empty()) scope_->Spawn(executor_, Ask(std::move(wanted)));
  if (!absent.empty()) scope_->Spawn(executor_, Ask(std::move(absent)));
  if (recent.empty() || !IsFar()) return;
  {
    absl::MutexLock lock(&mu_);
    for (const kv::Guard& guard : recent) Watch(guard, options_.thresholds.leased_keys, Now());
  }
  StartRenewing();
}

std::optional<std::vector<kv::Reply>> GuardHolds::Answer(const std::vector<kv::Request>& gets,
                                                         kv::Timestamp read_ts) {
  const kv::Timestamp needed = read_ts.Plus(clock_->offset_bound_us());
  const int64_t now_ns = clock_->clock().MonotonicNs();
  std::vector<Value> values;
  {
    absl::MutexLock lock(&mu_);
    for (const kv::Request& request : gets) {
      const kv::Key& key = std::get<kv::GetRequest>(request).key;
      const auto value = renewed_.find(key);
      if (value == renewed_.end()) return std::nullopt;
      Hold& hold = holds_.at(key);
      if (read_ts < hold.since || hold.until < needed || hold.ends_ns <= now_ns)
        return std::nullopt;
      if (!hold.version.empty() && hold.version != value->second.version) return std::nullopt;
      hold.used_ns = now_ns;
      values.push_back(hold.version.empty() ? Value() : value->second);
    }
  }
  std::vector<kv::Reply> replies;
  for (const Value& value : values) {
    kv::GetReply get;
    if (value.bytes != nullptr) get.value = *value.bytes;
    get.version = value.version;
    replies.emplace_back(std::move(get));
  }
  return replies;
}

void GuardHolds::Remember(const std::vector<kv::Request>& gets,
                          const std::vector<kv::Reply>& replies) {
  const Moment now = Now();
  std::vector<kv::Guard> wanted;
  {
    absl::MutexLock lock(&mu_);
    Trim();
    for (size_t i = 0; i < std::min(gets.size(), replies.size()); ++i) {
      const kv::Key& key = std::get<kv::GetRequest>(gets[i]).key;
      const auto* const get = std::get_if<kv::GetReply>(&replies[i]);
      if (get == nullptr || get->skipped || !kv::keys::MayBeLeased(key)) continue;
      const kv::Guard read = {key, get->value.has_value() ? get->version : kv::Timestamp()};
      Hold* const hold = Watch(read, RoomFor(read, options_.thresholds.leased_keys), now);
      if (hold == nullptr) continue;
      if (get->value.has_value()) KeepValue(read, *get->value);
      const bool settled = get->version.wall_us() + kSettledUs <= now.ts.wall_us();
      if (!settled || !hold->until.empty() || now.ns < hold->ask_again_ns) continue;
      hold->ask_again_ns = now.ns + kAskNs;
      wanted.push_back(read);
    }
  }
  if (!wanted.empty()) scope_->Spawn(executor_, Ask(std::move(wanted)));
  StartRenewing();
}

void GuardHolds::Prolong(KnownGuards* known) {
  if (!was_far_.load(std::memory_order_relaxed) || known->empty()) return;
  absl::MutexLock lock(&mu_);
  known->Prolong([this](const kv::Guard& guard) {
    mu_.AssertHeld();
    const Hold* const hold = Find(guard.key);
    return hold != nullptr && hold->version == guard.version ? hold->until : kv::Timestamp();
  });
}

bool GuardHolds::DropHeld(kv::RefreshRequest* reads, kv::Timestamp to) {
  if (!was_far_.load(std::memory_order_relaxed)) return false;
  // A guard also has to be the newest for a statement that begins at `to`.
  const kv::Timestamp needed = to.Plus(clock_->offset_bound_us());
  const auto find = [this, needed](const kv::Key& key) -> std::optional<Hold> {
    if (!kv::keys::MayBeLeased(key)) return std::nullopt;
    absl::MutexLock lock(&mu_);
    const Hold* const hold = Find(key);
    return hold != nullptr && needed <= hold->until ? std::optional(*hold) : std::nullopt;
  };
  size_t dropped = std::erase_if(reads->spans, [&](const kv::Span& span) {
    const std::optional<Hold> hold = span.point() ? find(span.start) : std::nullopt;
    return hold.has_value() && hold->since <= reads->from;
  });
  // Otherwise their ranges have to confirm locks.
  if (reads->held.since.empty()) {
    dropped += std::erase_if(reads->held.keys, [&](const kv::Guard& guard) {
      const std::optional<Hold> hold = find(guard.key);
      return hold.has_value() && hold->version == guard.version && hold->since <= to;
    });
  }
  return dropped > 0 && reads->spans.empty() && reads->column_reads.empty() &&
         reads->held.keys.empty();
}

GuardHolds::Hold* GuardHolds::Watch(const kv::Guard& guard, size_t keys_max, Moment now) {
  if (renewed_.size() >= keys_max && !renewed_.contains(guard.key)) return nullptr;
  Hold& hold = holds_[guard.key];
  if (hold.version != guard.version) {
    if (now.ts.Plus(clock_->offset_bound_us()) <= hold.until) return nullptr;
    hold = {.version = guard.version};
  }
  hold.used_ns = now.ns;
  renewed_.try_emplace(guard.key);
  return &hold;
}

void GuardHolds::Unwatch(const kv::Key& key) {
  const auto it = renewed_.find(key);
  if (it == renewed_.end()) return;
  if (it->second.bytes != nullptr) value_bytes_ -= it->second.bytes->size();
  renewed_.erase(it);
}

void GuardHolds::KeepValue(const kv::Guard& guard, const std::string& bytes) {
  Value& value = renewed_.at(guard.key);
  if (value.version == guard.version) return;
  if (value.bytes != nullptr) value_bytes_ -= value.bytes->size();
  value = {};
  if (value_bytes_ + bytes.size() > options_.thresholds.leased_value_bytes) return;
  value_bytes_ += bytes.size();
  value = {guard.version, std::make_shared<const std::string>(bytes)};
}

bool GuardHolds::Extend(const kv::Guard& guard, kv::Timestamp until, Moment asked) {
  Hold& hold = holds_[guard.key];
  // A late answer may be about an older version.
  if (until <= hold.until) return false;
  // Between two holds, an absent key may have come and gone.
  const bool continues = hold.version == guard.version && asked.ts <= hold.until;
  if (!continues) hold.since = guard.version.empty() ? asked.ts : guard.version;
  hold.version = guard.version;
  hold.until = until;
  hold.ends_ns =
      asked.ns + (until.wall_us() - clock_->offset_bound_us() - asked.ts.wall_us()) * 1000;
  return true;
}

Task<void> GuardHolds::Ask(std::vector<kv::Guard> guards) {
  const bool is_far = IsFar();
  const Moment asked = Now();
  kv::Request request = kv::HoldRequest{guards, is_far};
  const std::optional<kv::Reply> reply =
      co_await router_->Ask(kNoTxn, asked.ts, std::move(request));
  const auto* hold = reply.has_value() ? std::get_if<kv::HoldReply>(&*reply) : nullptr;
  // No key is to blame, so those that are renewed stay.
  if (hold == nullptr && is_far) co_return;
  {
    const size_t keys_max = is_far ? options_.thresholds.leased_keys : kRenewedMax;
    absl::MutexLock lock(&mu_);
    for (uint32_t i = 0; i < guards.size(); ++i) {
      if (hold == nullptr || hold->until.empty() || std::ranges::binary_search(hold->refused, i)) {
        // It returns when a statement asks for it.
        Unwatch(guards[i].key);
      } else if (Extend(guards[i], hold->until, asked) && renewed_.size() < keys_max) {
        renewed_.try_emplace(guards[i].key);
      }
    }
  }
  StartRenewing();
}

void GuardHolds::StartRenewing() {
  {
    absl::MutexLock lock(&mu_);
    if (renewed_.empty() || std::exchange(is_renewing_, true)) return;
  }
  scope_->Spawn(executor_, Renew());
}

std::vector<std::vector<kv::Guard>> GuardHolds::TakeDue(int64_t distance_us) {
  const Moment now = Now();
  const int64_t offset_us = clock_->offset_bound_us();
  const kv::Timestamp wanted = now.ts.Plus(offset_us + kRenewAheadUs + distance_us);
  const Thresholds& far = options_.thresholds;
  const int64_t in_use_ns = distance_us > 0 ? far.lease_in_use_ns : kInUseNs;
  const size_t batch_keys = distance_us > 0 ? far.lease_batch_keys : kRenewedMax;
  std::vector<std::vector<kv::Guard>> requests;
  std::vector<kv::Key> unused;
  for (const auto& [key, value] : renewed_) {
    const Hold& hold = holds_.at(key);
    // The range's clock may be behind.
    const bool is_recent =
        hold.until.empty() && hold.version.wall_us() + kSettledUs + offset_us > now.ts.wall_us();
    if (now.ns - hold.used_ns > in_use_ns) {
      unused.push_back(key);
    } else if (hold.until < wanted && !is_recent) {
      if (requests.empty() || requests.back().size() >= batch_keys) requests.emplace_back();
      requests.back().push_back({key, hold.version});
    }
  }
  for (const kv::Key& key : unused) Unwatch(key);
  return requests;
}

Task<void> GuardHolds::Renew() {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    const int64_t distance_us = MeasureDistanceUs();
    std::vector<std::vector<kv::Guard>> requests;
    {
      absl::MutexLock lock(&mu_);
      requests = TakeDue(distance_us);
      if (renewed_.empty()) {
        is_renewing_ = false;
        co_return;
      }
    }
    if (requests.empty()) continue;
    std::vector<Future<bool>> others;
    for (size_t i = 1; i < requests.size(); ++i) {
      const Promise<bool> done;
      others.push_back(done.GetFuture());
      scope_->Spawn(executor_, AskThenTell(Ask(std::move(requests[i])), done));
    }
    co_await Ask(std::move(requests[0]));
    for (Future<bool>& done : others) co_await std::move(done);
  }
}

}  // namespace steno::txn
