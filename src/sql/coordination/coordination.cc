#include "sql/coordination/coordination.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/finish.h"
#include "sql/catalog/catalog.h"
#include "sql/coordination/notification_backlog.h"
#include "sql/settings/fences.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using CoordinationKind = CoordinationCall::Kind;

// ST001: a lock that the transaction relies on is lost. Trying again does not help.
constexpr char kLockLost[] = "ST001";
constexpr int64_t kOwnTtlMs = 10'000;
constexpr int64_t kForEverMs = int64_t{100} * 366 * 86'400'000;
// What waits looks again after so long, whatever it was told.
constexpr int64_t kLookAgainMs = 10'000;
constexpr int64_t kCatchUpNs = 1'000'000'000;
constexpr size_t kChannelBytesMax = 63;
constexpr size_t kPayloadBytesMax = 7999;
constexpr size_t kNameBytesMax = 1024;

SqlError NotHere() {
  return errors::FeatureNotSupported("coordination is not supported here");
}

Task<void> Renew(coord::Leases* leases, int64_t lease, std::shared_ptr<std::atomic<bool>> ended) {
  while (!ended->load()) {
    co_await Sleep(kOwnTtlMs * 1'000'000 / 4);
    if (ended->load()) co_return;
    const auto renewed = co_await leases->Renew(lease);
    // Whoever relies on it finds out at his commit.
    if (renewed.has_value() && !renewed->has_value()) co_return;
  }
}

Row LogRow(const coord::LogRecord& entry) {
  return {Datum::Int(entry.position), Datum::String(entry.payload),
          coord::ToTimestamp(entry.appended_at_us)};
}

SqlStatus CheckName(std::string_view what, std::string_view name, size_t bytes_max) {
  if (name.empty()) {
    return errors::InvalidParameterValue(std::string(what) + " name cannot be empty");
  }
  if (name.size() > bytes_max) {
    return errors::InvalidParameterValue(std::string(what) + " name too long");
  }
  return {};
}

}  // namespace

SqlError FromKeysError(const coord::KeysError& error) {
  using coord::Problem;
  switch (error.problem) {
    case Problem::kUnknown:
      return errors::StatementCompletionUnknown(error.message);
    case Problem::kUnavailable:
      return errors::Make(sqlstate::kCannotConnectNow, error.message);
    case Problem::kNoSpace:
      return errors::Make("53100", error.message);
    case Problem::kTooLarge:
    case Problem::kTooManyOps:
      return errors::ProgramLimitExceeded(error.message);
    case Problem::kCompacted:
      return errors::InvalidParameterValue(error.message)
          .WithHint("Read the keys as they are in steno.kv, and go on from steno.revision().");
    case Problem::kNoSuchLease:
      return errors::Make("23503", error.message);
    case Problem::kDamaged:
      return errors::DataCorrupted(error.message);
    default:
      return errors::InvalidParameterValue(error.message);
  }
}

// What it listens to, shared with the node's notifications.
struct SessionCoordination::Inbox {
  explicit Inbox(const CoordinationHost& host)
      : database(host.database),
        process(host.process),
        wake(host.wake),
        terminate(host.terminate),
        waiting(host.notifications) {}

  const uint32_t database;
  const int32_t process;
  const std::function<void()> wake;
  const std::function<void()> terminate;
  absl::Mutex mu;
  std::set<std::string> channels ABSL_GUARDED_BY(mu);
  NotificationBacklog waiting ABSL_GUARDED_BY(mu);
  int64_t upto ABSL_GUARDED_BY(mu) = 0;
  std::optional<std::pair<int64_t, Promise<bool>>> reader ABSL_GUARDED_BY(mu);

  void Take(const std::vector<coord::NotificationRecord>& sent, int64_t position) {
    bool any = false;
    bool overflowed = false;
    {
      absl::MutexLock lock(&mu);
      for (const coord::NotificationRecord& one : sent) {
        if (one.database != database || !channels.contains(one.channel)) continue;
        if (!waiting.Add(one)) overflowed = true;
        any = true;
      }
      upto = std::max(upto, position);
      if (reader.has_value() && reader->first <= upto) reader->second.Set(true);
    }
    if (overflowed) {
      // Disconnecting is the only way to tell a listener that it has missed notifications.
      LOG_WARN("sql: disconnecting a listener whose notifications exceed --sql-memory pid={}",
               process);
      terminate();
    }
    if (any) wake();
  }
};

SessionCoordination::~SessionCoordination() {
  if (inbox_ != nullptr) host_.coordination->notifications.Leave(listener_);
  for (auto& [name, held] : held_) KeepAlive(&held, /*keeps=*/false);
}

Task<SqlResult<int64_t>> SessionCoordination::Run(CoordinationCall call) {
  rows_ = nullptr;
  if (host_.coordination == nullptr) co_return NotHere();
  coord::Coordination& all = *host_.coordination;
  switch (call.kind) {
    case CoordinationKind::kLock:
      co_return co_await Lock(std::move(call));
    case CoordinationKind::kUnlock:
      co_return co_await Unlock(std::move(call.name));
    case CoordinationKind::kBreakLock: {
      std::string message = "only superusers may break locks";
      SqlStatus allowed = co_await host_.check_superuser(std::move(message));
      CO_RETURN_IF_ERROR(allowed);
      const auto broken = co_await all.locks.Break(std::move(call.name), call.number);
      if (!broken.has_value()) co_return FromKeysError(broken.error());
      co_return *broken ? 1 : 0;
    }
    case CoordinationKind::kLeader:
      co_return co_await Leader(std::move(call.name));
    case CoordinationKind::kShare:
      co_return co_await Share(std::move(call));
    case CoordinationKind::kAppend: {
      CO_RETURN_IF_ERROR(CheckName("log", call.name, kNameBytesMax));
      const auto position = co_await all.keys.Append(std::move(call.name), std::move(call.text));
      if (!position.has_value()) co_return FromKeysError(position.error());
      co_return *position;
    }
    case CoordinationKind::kWatch: {
      // What it tells of is in steno.kv, which belongs to root.
      std::string message = "only superusers may watch keys";
      SqlStatus allowed = co_await host_.check_superuser(std::move(message));
      CO_RETURN_IF_ERROR(allowed);
      co_return co_await ReadBehind(std::move(call));
    }
    case CoordinationKind::kRead:
    case CoordinationKind::kNotifications:
      co_return co_await ReadBehind(std::move(call));
    case CoordinationKind::kRevision: {
      const auto last = co_await all.keys.Last();
      if (!last.has_value()) co_return FromKeysError(last.error());
      co_return last->last;
    }
    case CoordinationKind::kNotify:
      co_return Notify(call);
    case CoordinationKind::kChannels: {
      auto rows = std::make_shared<std::vector<Row>>();
      for (const std::string& channel : channels_) rows->push_back({Datum::String(channel)});
      rows_ = std::move(rows);
      co_return 1;
    }
  }
  co_return NotHere();
}

// --- Locks ---

Task<SqlError> SessionCoordination::LockLost(std::string name) {
  SqlError error = errors::Make(kLockLost, "lock \"" + name + "\" was lost")
                       .WithHint(
                           "Whatever relied on it has to begin anew, with steno.unlock() and "
                           "steno.lock().");
  std::string asked = name;
  const auto line = co_await host_.coordination->locks.Look(std::move(asked));
  if (!line.has_value()) co_return error;
  if (line->places.empty()) co_return std::move(error).WithDetail("Nobody holds it now.");
  const coord::KeyRecord& holder = line->places[0];
  co_return std::move(error).WithDetail("It is held by " + holder.value + " with the token " +
                                        std::to_string(holder.create_revision) + ".");
}

Task<SqlResult<bool>> SessionCoordination::WaitInLine(coord::Lock lock, int64_t ttl_ms,
                                                      std::optional<int64_t> wait_ms) {
  coord::Coordination& all = *host_.coordination;
  const int64_t renew_us = ttl_ms * 1000 / 4;
  const int64_t began_us = all.db->Now().wall_us();
  int64_t renewed_us = began_us;
  for (;;) {
    std::string name = lock.name;
    const auto line = co_await all.locks.Look(std::move(name));
    if (!line.has_value()) co_return FromKeysError(line.error());
    if (line->Find(lock.token) == nullptr) co_return co_await LockLost(lock.name);
    if (line->IsFirst(lock.token)) co_return true;
    const int64_t now_us = all.db->Now().wall_us();
    const int64_t left_us = wait_ms.value_or(kForEverMs) * 1000 - (now_us - began_us);
    if (left_us <= 0) co_return false;
    if (now_us - renewed_us >= renew_us) {
      (void)co_await all.leases.Renew(lock.lease);
      renewed_us = now_us;
    }
    const Promise<bool> woken;
    const auto ends = co_await all.feed.Await(line->Concerning(lock.token), line->revision,
                                              /*ends=*/true, woken);
    CO_RETURN_IF_ERROR(
        co_await host_.wait(woken, std::min({left_us, renew_us, int64_t{kLookAgainMs * 1000}})));
  }
}

void SessionCoordination::KeepAlive(Held* held, bool keeps) {
  if (keeps == (held->ended != nullptr)) return;
  if (!keeps) return std::exchange(held->ended, nullptr)->store(true);
  held->ended = std::make_shared<std::atomic<bool>>(false);
  coord::Coordination& all = *host_.coordination;
  all.scope.Spawn(all.executor, Renew(&all.leases, held->lock.lease, held->ended));
}

// Who takes a lock that he has shows that he lives.
Task<SqlResult<int64_t>> SessionCoordination::TakeAgain(CoordinationCall call, Held held) {
  coord::Coordination& all = *host_.coordination;
  // From now on it lasts as long as this call says.
  const auto renewed = co_await all.leases.Renew(held.lock.lease, call.ttl_ms.value_or(kOwnTtlMs));
  if (!renewed.has_value()) co_return FromKeysError(renewed.error());
  if (!renewed->has_value()) co_return co_await LockLost(held.lock.name);
  KeepAlive(&held_[held.lock.name], !call.ttl_ms.has_value());
  if (call.text.empty()) {
    // Whoever breaks a lock leaves its lease as it is.
    std::string name = held.lock.name;
    const auto line = co_await all.locks.Look(std::move(name));
    if (!line.has_value()) co_return FromKeysError(line.error());
    if (line->Find(held.lock.token) == nullptr) co_return co_await LockLost(held.lock.name);
  } else {
    coord::Lock lock = held.lock;
    const auto set = co_await all.locks.SetValue(std::move(lock), std::move(call.text));
    if (!set.has_value()) co_return FromKeysError(set.error());
    if (!*set) co_return co_await LockLost(held.lock.name);
  }
  co_return held.lock.token;
}

Task<SqlResult<int64_t>> SessionCoordination::Lock(CoordinationCall call) {
  CO_RETURN_IF_ERROR(CheckName("lock", call.name, kNameBytesMax));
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
  std::string value = call.text.empty() ? host_.label : call.text;
  const auto entered = co_await all.locks.Enter(std::move(name), std::move(value), ttl_ms);
  if (!entered.has_value()) co_return FromKeysError(entered.error());
  coord::Lock lock = *entered;
  SqlResult<bool> held = co_await WaitInLine(std::move(lock), ttl_ms, call.wait_ms);
  if (held.has_value() && *held) {
    // From now on it has its whole time.
    const auto renewed = co_await all.leases.Renew(entered->lease);
    if (renewed.has_value() && !renewed->has_value()) held = co_await LockLost(call.name);
  }
  if (!held.has_value() || !*held) {
    coord::Lock left = *entered;
    (void)co_await all.locks.Leave(std::move(left));
    CO_RETURN_IF_ERROR(held);
    co_return 0;
  }
  Held& mine = held_[call.name];
  mine.lock = *entered;
  KeepAlive(&mine, !call.ttl_ms.has_value());
  co_return entered->token;
}

Task<SqlResult<int64_t>> SessionCoordination::Unlock(std::string name) {
  const auto held = held_.find(name);
  if (held == held_.end()) co_return 0;
  KeepAlive(&held->second, /*keeps=*/false);
  coord::Lock lock = std::move(held->second.lock);
  held_.erase(held);
  const auto left = co_await host_.coordination->locks.Leave(std::move(lock));
  if (!left.has_value()) co_return FromKeysError(left.error());
  co_return *left ? 1 : 0;
}

Task<void> SessionCoordination::ReleaseAll() {
  Unlisten(std::nullopt);
  AfterEnd(/*committed=*/true);
  while (!held_.empty()) {
    std::string name = held_.begin()->first;
    // What cannot be given back now ends with its lease.
    (void)co_await Unlock(std::move(name));
  }
}

Task<SqlResult<int64_t>> SessionCoordination::Leader(std::string name) {
  const auto line = co_await host_.coordination->locks.Look(std::move(name));
  if (!line.has_value()) co_return FromKeysError(line.error());
  auto rows = std::make_shared<std::vector<Row>>();
  if (!line->places.empty()) {
    const coord::KeyRecord& first = line->places[0];
    rows->push_back({Datum::String(first.value), Datum::Int(first.create_revision)});
  }
  rows_ = std::move(rows);
  co_return 1;
}

// The parts are dealt to the members in the order in which they came.
Task<SqlResult<int64_t>> SessionCoordination::Share(CoordinationCall call) {
  constexpr int64_t kPartsMax = 1 << 16;
  CO_RETURN_IF_ERROR(CheckName("group", call.name, kNameBytesMax));
  if (call.max < 1 || call.max > kPartsMax) {
    co_return errors::InvalidParameterValue("a group has 1 to 65536 parts");
  }
  coord::Coordination& all = *host_.coordination;
  if (!held_.contains(call.name)) {
    std::string name = call.name;
    std::string value = host_.label;
    const auto entered = co_await all.locks.Enter(std::move(name), std::move(value), kOwnTtlMs);
    if (!entered.has_value()) co_return FromKeysError(entered.error());
    Held& mine = held_[call.name];
    mine.lock = *entered;
    mine.is_share = true;
    KeepAlive(&mine, /*keeps=*/true);
  }
  const int64_t token = held_[call.name].lock.token;
  std::string name = call.name;
  const auto line = co_await all.locks.Look(std::move(name));
  if (!line.has_value()) co_return FromKeysError(line.error());
  const coord::KeyRecord* const own = line->Find(token);
  if (own == nullptr) co_return co_await LockLost(call.name);
  auto rows = std::make_shared<std::vector<Row>>();
  const auto members = static_cast<int64_t>(line->places.size());
  for (int64_t part = own - line->places.data(); part < call.max; part += members) {
    rows->push_back({Datum::Int(part)});
  }
  rows_ = std::move(rows);
  co_return 1;
}

// --- Reading behind a position ---

Task<SqlResult<std::vector<Row>>> SessionCoordination::ReadLog(CoordinationCall call) {
  const std::unique_ptr<kv::Txn> txn =
      host_.coordination->db->Begin({.label = "log", .read_only = true});
  const auto page =
      co_await txn->Scan(coord::LogRows(call.name, call.number), {.max_rows = call.max});
  co_await txn->Rollback();
  if (!page.has_value()) co_return FromKvError(page.error());
  std::vector<Row> rows;
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    const auto entry = coord::DecodeLogEntry(page->rows.key(i), page->rows.value(i));
    if (!entry.has_value()) co_return errors::DataCorrupted("a damaged entry of a log");
    rows.push_back(LogRow(*entry));
  }
  co_return rows;
}

Task<SqlResult<std::vector<Row>>> SessionCoordination::ReadRows(CoordinationCall call,
                                                                int64_t* upto) {
  coord::Coordination& all = *host_.coordination;
  std::vector<Row> rows;
  if (call.kind == CoordinationKind::kRead) {
    // What comes while it is read wakes the next wait.
    const auto last = co_await all.keys.Last();
    if (!last.has_value()) co_return FromKeysError(last.error());
    *upto = last->last;
    co_return co_await ReadLog(std::move(call));
  }
  if (call.kind == CoordinationKind::kNotifications) {
    const auto page = co_await all.notifications.Read(call.number);
    if (!page.has_value()) co_return FromKeysError(page.error());
    *upto = page->upto;
    for (const coord::NotificationRecord& one : page->sent) {
      if (one.database != host_.database || one.channel != call.name) continue;
      if (static_cast<int64_t>(rows.size()) == call.max) break;
      rows.push_back({Datum::Int(one.position), Datum::String(one.payload), Datum::Int(one.process),
                      coord::ToTimestamp(one.sent_at_us)});
    }
    co_return rows;
  }
  coord::Keys::HistoryQuery query;
  query.range = coord::KeyRange::Prefix(call.name);
  query.after = call.number;
  query.max = call.max;
  query.wants_previous = true;
  const auto page = co_await all.keys.History(std::move(query));
  if (!page.has_value()) co_return FromKeysError(page.error());
  *upto = page->upto;
  for (size_t i = 0; i < page->events.size(); ++i) {
    const coord::Event& event = page->events[i];
    const std::optional<coord::KeyRecord>& before = page->previous[i];
    rows.push_back({Datum::Int(event.now.mod_revision),
                    Datum::String(event.deleted ? "delete" : "put"), Datum::String(event.now.key),
                    event.deleted ? Datum::Null() : Datum::String(event.now.value),
                    before.has_value() ? Datum::String(before->value) : Datum::Null()});
  }
  co_return rows;
}

// Who has waited in vain may have a position of another cluster, or of before a restore, and would
// wait for ever.
static Task<SqlStatus> CheckIsThere(coord::Keys* keys, int64_t position) {
  const auto last = co_await keys->Last();
  if (!last.has_value()) co_return FromKeysError(last.error());
  if (position <= last->last) co_return SqlStatus();
  co_return errors::InvalidParameterValue(
      fmt::format("position {} is still to come: the last one is {}", position, last->last))
      .WithHint("After a restore, read what is there, and go on from steno.revision().");
}

Task<SqlResult<int64_t>> SessionCoordination::ReadBehind(CoordinationCall call) {
  coord::Coordination& all = *host_.coordination;
  const int64_t position = call.number;
  if (position < 0) co_return errors::InvalidParameterValue("a position is not negative");
  const int64_t began_us = all.db->Now().wall_us();
  for (;;) {
    int64_t upto = call.number;
    CoordinationCall asked = call;
    CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await ReadRows(std::move(asked), &upto));
    const int64_t left_us = call.wait_ms.value_or(0) * 1000 - (all.db->Now().wall_us() - began_us);
    if (!rows.empty() || left_us <= 0) {
      if (rows.empty()) CO_RETURN_IF_ERROR(co_await CheckIsThere(&all.keys, position));
      rows_ = std::make_shared<const std::vector<Row>>(std::move(rows));
      co_return 1;
    }
    // What was looked through without finding anything need not be read again.
    if (call.kind != CoordinationKind::kRead) call.number = std::max(call.number, upto);
    const Promise<bool> woken;
    if (call.kind == CoordinationKind::kWatch) {
      const auto changes = co_await all.feed.Await({coord::KeyRange::Prefix(call.name)}, upto,
                                                   /*ends=*/false, woken);
      CO_RETURN_IF_ERROR(co_await host_.wait(woken, left_us));
      continue;
    }
    const uint64_t waiter = all.hub.Await(upto, woken);
    const SqlStatus waited = co_await host_.wait(woken, left_us);
    all.hub.Forget(waiter);
    CO_RETURN_IF_ERROR(waited);
  }
}

// --- LISTEN and NOTIFY ---

SqlResult<int64_t> SessionCoordination::Notify(const CoordinationCall& call) {
  RETURN_IF_ERROR(CheckName("channel", call.name, kChannelBytesMax));
  if (call.text.size() > kPayloadBytesMax) {
    return errors::InvalidParameterValue("payload string too long");
  }
  coord::NotificationRecord sent;
  sent.number = next_number_++;
  sent.database = host_.database;
  sent.channel = call.name;
  sent.payload = call.text;
  sent.process = host_.process;
  kv::Write write = coord::ToWrite(sent);
  host_.transaction()->Put(std::move(write.key), *std::move(write.value));
  return 1;
}

Task<SqlStatus> SessionCoordination::Listen(std::string channel) {
  if (host_.coordination == nullptr) co_return NotHere();
  CO_RETURN_IF_ERROR(CheckName("channel", channel, kChannelBytesMax));
  if (inbox_ == nullptr && !listen_after_.has_value()) {
    const auto last = co_await host_.coordination->keys.Last();
    if (!last.has_value()) co_return FromKeysError(last.error());
    listen_after_ = last->last;
    int64_t from = 0;
    const std::string replay = host_.settings->Show("steno.listen_from").value_or("");
    if (absl::SimpleAtoi(replay, &from) && from > 0) listen_after_ = std::min(from, last->last);
  }
  listen_changes_.push_back({.listens = true, .channel = std::move(channel)});
  co_return SqlStatus();
}

void SessionCoordination::Unlisten(std::optional<std::string> channel) {
  listen_changes_.push_back({.listens = false, .channel = std::move(channel)});
}

void SessionCoordination::RollbackTo(size_t mark) {
  if (mark >= listen_changes_.size()) return;
  listen_changes_.resize(mark);
  if (std::ranges::none_of(listen_changes_, &ListenChange::listens)) listen_after_.reset();
}

Task<void> SessionCoordination::CatchUp() {
  const int64_t sent = std::exchange(sent_, 0);
  if (sent == 0 || inbox_ == nullptr) co_return;
  const Promise<bool> read;
  {
    absl::MutexLock lock(&inbox_->mu);
    if (inbox_->upto >= sent) co_return;
    inbox_->reader = {sent, read};
  }
  Executor* const executor = host_.coordination->executor;
  const TimerId timer = executor->PostAfter(kCatchUpNs, [read] { read.Set(false); });
  co_await read.GetFuture();
  executor->CancelTimer(timer);
  absl::MutexLock lock(&inbox_->mu);
  inbox_->reader.reset();
}

std::vector<Notification> SessionCoordination::TakeNotifications() {
  if (inbox_ == nullptr) return {};
  absl::ReleasableMutexLock lock(&inbox_->mu);
  std::vector<Notification> taken = inbox_->waiting.Take();
  const bool more = !inbox_->waiting.empty();
  lock.Release();
  if (more) host_.wake();
  return taken;
}

// --- Commits ---

Task<SqlResult<std::vector<kv::Key>>> SessionCoordination::NamedFences() {
  std::vector<kv::Key> keys;
  const std::string text = host_.settings->Show("steno.fence").value_or("");
  if (text.empty()) co_return keys;
  CO_ASSIGN_OR_RETURN(const std::vector<NamedToken> fences, ParseFences(text));
  for (const NamedToken& fence : fences) {
    const std::string named = fence.name + ":" + std::to_string(fence.token);
    if (!fences_.contains(named)) {
      std::string name = fence.name;
      const auto line = co_await host_.coordination->locks.Look(std::move(name));
      if (!line.has_value()) co_return FromKeysError(line.error());
      // Who still waits has nothing to write.
      if (!line->IsFirst(fence.token)) co_return co_await LockLost(fence.name);
      const coord::KeyRecord& place = line->places[0];
      fences_[named] = coord::FenceOf({fence.name, place.key, place.lease, place.create_revision});
    }
    const kv::Key& key = fences_[named];
    names_[key] = fence.name;
    keys.push_back(key);
  }
  co_return keys;
}

bool SessionCoordination::has_fences() const {
  return !held_.empty() || !host_.settings->Show("steno.fence").value_or("").empty();
}

Task<SqlStatus> SessionCoordination::BeforeCommit(kv::Txn* txn) {
  changed_ = placed_ = 0;
  names_.clear();
  if (host_.coordination == nullptr || txn->buffered_bytes() == 0) co_return SqlStatus();
  const auto finished =
      co_await coord::Finish(host_.coordination->db, &host_.coordination->keys, txn);
  if (!finished.has_value()) co_return FromKvError(finished.error());
  if (finished->refused.has_value()) co_return FromKeysError(*finished->refused);
  changed_ = finished->revision;
  if (finished->notifies) placed_ = changed_;
  CO_ASSIGN_OR_RETURN(std::vector<kv::Key> fences, co_await NamedFences());
  for (const auto& [name, held] : held_) {
    fences.push_back(coord::FenceOf(held.lock));
    names_[fences.back()] = name;
  }
  for (const kv::Key& fence : fences) {
    kv::Key key = fence;
    const auto stands = co_await coord::Fence(txn, std::move(key));
    if (!stands.has_value()) co_return FromKvError(stands.error());
    if (!*stands) co_return co_await LockLost(names_[fence]);
  }
  co_return SqlStatus();
}

SqlError SessionCoordination::Explain(SqlError error, const kv::Error& failure) {
  const auto fence = names_.find(failure.key);
  if (failure.kind != kv::ErrorKind::kRetry || fence == names_.end()) return error;
  return errors::Make(kLockLost, "lock \"" + fence->second + "\" was lost");
}

void SessionCoordination::AfterEnd(bool committed) {
  if (committed) sent_ = std::max(sent_, placed_);
  if (committed && changed_ != 0) host_.coordination->hub.NoteOwn(changed_);
  changed_ = placed_ = 0;
  next_number_ = 1;
  const std::vector<ListenChange> changes = std::exchange(listen_changes_, {});
  const int64_t after = std::exchange(listen_after_, std::nullopt).value_or(0);
  if (!committed || changes.empty()) return;
  for (const auto& [listens, channel] : changes) {
    if (!channel.has_value()) {
      channels_.clear();
    } else if (listens) {
      channels_.insert(*channel);
    } else {
      channels_.erase(*channel);
    }
  }
  coord::Notifications* const notifications =
      host_.coordination == nullptr ? nullptr : &host_.coordination->notifications;
  if (channels_.empty()) {
    if (inbox_ != nullptr) notifications->Leave(listener_);
    inbox_ = nullptr;
    return;
  }
  if (inbox_ != nullptr) {
    absl::MutexLock lock(&inbox_->mu);
    inbox_->channels = channels_;
    return;
  }
  inbox_ = std::make_shared<Inbox>(host_);
  {
    absl::MutexLock lock(&inbox_->mu);
    inbox_->channels = channels_;
    inbox_->upto = after;
  }
  listener_ = notifications->Listen(
      after, [inbox = inbox_](const std::vector<coord::NotificationRecord>& sent, int64_t upto) {
        inbox->Take(sent, upto);
      });
}

}  // namespace steno::sql
