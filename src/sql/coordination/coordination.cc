#include "sql/coordination/coordination.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/finish.h"
#include "sql/catalog/catalog.h"
#include "sql/coordination/await_keys.h"
#include "sql/coordination/notification_backlog.h"
#include "sql/coordination/privileges.h"
#include "sql/exec/memory_account.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using CoordinationKind = CoordinationCall::Kind;

constexpr int64_t kCatchUpNs = 1'000'000'000;
constexpr size_t kChannelBytesMax = 63;
constexpr size_t kPayloadBytesMax = 7999;
// A result ends with the position that reaches this size.
constexpr int64_t kNotificationsBytesMax = 8 << 20;
// A commit that needs no more than this does not depend on what other statements use.
constexpr int64_t kUnchargedCommitBytes = 16 << 20;

SqlError NotHere() {
  return errors::FeatureNotSupported("coordination is not supported here");
}

Row LogRow(const coord::LogRecord& entry) {
  return {Datum::Int(entry.position), Datum::String(entry.payload),
          coord::ToTimestamp(entry.appended_at_us)};
}

// Returns the last revision, or 0 after a failure, which leaves the outbox to the background.
Task<int64_t> PlaceFromOutbox(coord::Coordination* all) {
  if (const auto drained = co_await all->outbox.Drain(); !drained.has_value()) co_return 0;
  const auto revisions = co_await all->keys.Last();
  co_return revisions.has_value() ? revisions->last : 0;
}

}  // namespace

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
  // Each with the end of what it has received.
  std::map<std::string, coord::NotificationCursor> channels ABSL_GUARDED_BY(mu);
  NotificationBacklog waiting ABSL_GUARDED_BY(mu);
  int64_t upto ABSL_GUARDED_BY(mu) = 0;
  std::optional<std::pair<int64_t, Promise<bool>>> reader ABSL_GUARDED_BY(mu);

  void Take(const coord::Notifications::Page& page) {
    bool any = false;
    bool overflowed = false;
    {
      absl::MutexLock lock(&mu);
      for (const coord::NotificationRecord& one : page.sent) {
        if (one.database != database) continue;
        const auto channel = channels.find(one.channel);
        if (channel == channels.end() || coord::CursorOf(one) <= channel->second) continue;
        if (!waiting.Add(one)) overflowed = true;
        any = true;
      }
      for (auto& [name, end] : channels) end = std::max(end, page.end);
      upto = page.end.whole();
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
}

Task<SqlResult<int64_t>> SessionCoordination::Run(CoordinationCall call) {
  rows_ = nullptr;
  if (host_.coordination == nullptr) co_return NotHere();
  coord::Coordination& all = *host_.coordination;
  switch (call.kind) {
    case CoordinationKind::kLock:
      co_return co_await locks_.Lock(std::move(call));
    case CoordinationKind::kUnlock:
      co_return co_await locks_.Unlock(std::move(call.name));
    case CoordinationKind::kBreakLock: {
      std::string message = "only superusers may break locks";
      SqlStatus allowed = co_await host_.check_superuser(std::move(message));
      CO_RETURN_IF_ERROR(allowed);
      const auto broken = co_await AwaitKeys(
          &host_, all.locks.Break(std::move(call.name), call.number), {.has_effect = true});
      CO_RETURN_IF_ERROR(broken);
      co_return *broken ? 1 : 0;
    }
    case CoordinationKind::kLeader:
      CO_RETURN_IF_ERROR(co_await CheckMayCoordinate(&host_, kReadAllDataRole));
      co_return GiveRows(co_await locks_.Leader(std::move(call.name)));
    case CoordinationKind::kShare:
      co_return GiveRows(co_await locks_.Share(std::move(call)));
    case CoordinationKind::kAppend: {
      CO_RETURN_IF_ERROR(CheckCoordinationName("log", call.name));
      CO_RETURN_IF_ERROR(co_await CheckMayUseLog(&host_, call.name, privilege::kInsert));
      const auto position =
          co_await AwaitKeys(&host_, all.keys.Append(std::move(call.name), std::move(call.text)),
                             {.has_effect = true});
      CO_RETURN_IF_ERROR(position);
      co_return *position;
    }
    case CoordinationKind::kLogPrivileges:
      co_return GiveRows(co_await ListLogPrivileges(&host_, std::move(call.name)));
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
      const auto last = co_await AwaitKeys(&host_, all.keys.Last());
      CO_RETURN_IF_ERROR(last);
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

SqlResult<int64_t> SessionCoordination::GiveRows(SqlResult<std::vector<Row>> rows) {
  RETURN_IF_ERROR(rows);
  rows_ = std::make_shared<const std::vector<Row>>(*std::move(rows));
  return 1;
}

Task<void> SessionCoordination::ReleaseAll() {
  listen_changes_.clear();
  ApplyListenChanges({ListenChange()});
  co_await locks_.ReleaseAll();
}

// --- Reading behind a position ---

Task<SqlResult<std::vector<Row>>> SessionCoordination::ReadLog(CoordinationCall call) {
  const std::unique_ptr<kv::Txn> txn = host_.db->Begin({.label = "log", .read_only = true});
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
  // It comes last, because a log gets its owner only just before its first entry.
  CO_RETURN_IF_ERROR(co_await CheckMayUseLog(&host_, call.name, privilege::kSelect));
  co_return rows;
}

// A reader resumes from a position, so a result never ends within one.
Task<SqlResult<std::vector<Row>>> SessionCoordination::ReadNotifications(CoordinationCall call,
                                                                         int64_t* upto) {
  std::vector<Row> rows;
  MemoryShare memory(host_.notifications->memory());
  int64_t bytes = 0;
  int64_t last_position = 0;
  for (coord::NotificationCursor after{call.number};;) {
    CO_RETURN_IF_ERROR(host_.check_cancel());
    const auto page = co_await AwaitKeys(&host_, host_.coordination->notifications.Read(after));
    CO_RETURN_IF_ERROR(page);
    for (const coord::NotificationRecord& one : page->sent) {
      const bool is_full = std::ssize(rows) >= call.max || bytes >= kNotificationsBytesMax;
      if (is_full && one.position != last_position) co_return rows;
      if (one.database != host_.database || one.channel != call.name) continue;
      bytes += std::ssize(one.payload) + static_cast<int64_t>(sizeof(Row) + 4 * sizeof(Datum));
      if (!memory.Resize(bytes)) co_return NodeOutOfMemory(memory.limit_bytes());
      *upto = last_position = one.position;
      rows.push_back({Datum::Int(one.position), Datum::String(one.payload), Datum::Int(one.process),
                      coord::ToTimestamp(one.sent_at_us)});
    }
    after = page->end;
    if (!page->is_last) continue;
    *upto = after.whole();
    co_return rows;
  }
}

Task<SqlResult<std::vector<Row>>> SessionCoordination::ReadRows(CoordinationCall call,
                                                                int64_t* upto) {
  coord::Coordination& all = *host_.coordination;
  std::vector<Row> rows;
  if (call.kind == CoordinationKind::kRead) {
    // What comes while it is read wakes the next wait.
    const auto last = co_await AwaitKeys(&host_, all.keys.Last());
    CO_RETURN_IF_ERROR(last);
    *upto = last->last;
    co_return co_await ReadLog(std::move(call));
  }
  if (call.kind == CoordinationKind::kNotifications) {
    co_return co_await ReadNotifications(std::move(call), upto);
  }
  coord::Keys::HistoryQuery query;
  query.range = coord::KeyRange::Prefix(call.name);
  query.after = call.number;
  query.max = call.max;
  query.wants_previous = true;
  const auto page = co_await AwaitKeys(&host_, all.keys.History(std::move(query)));
  CO_RETURN_IF_ERROR(page);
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
static Task<SqlStatus> CheckIsThere(const CoordinationHost* host, int64_t position) {
  const auto last = co_await AwaitKeys(host, host->coordination->keys.Last());
  CO_RETURN_IF_ERROR(last);
  if (position <= last->last) co_return SqlStatus();
  co_return errors::InvalidParameterValue(
      fmt::format("position {} is still to come: the last one is {}", position, last->last))
      .WithHint("After a restore, call steno.revision(), read the data, and resume from there.");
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
      if (rows.empty()) CO_RETURN_IF_ERROR(co_await CheckIsThere(&host_, position));
      rows_ = std::make_shared<const std::vector<Row>>(std::move(rows));
      co_return 1;
    }
    // What was looked through without finding anything need not be read again.
    if (call.kind != CoordinationKind::kRead) call.number = std::max(call.number, upto);
    const Promise<bool> woken;
    if (call.kind == CoordinationKind::kWatch) {
      const auto changes =
          co_await AwaitApart(&all.scope, all.feed.Await({coord::KeyRange::Prefix(call.name)}, upto,
                                                         /*ends=*/false, woken));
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
  RETURN_IF_ERROR(CheckCoordinationName("channel", call.name, kChannelBytesMax));
  if (call.text.size() > kPayloadBytesMax) {
    return errors::InvalidParameterValue("payload string too long");
  }
  coord::NotificationRecord sent;
  // Sessions share no keys, since a large commit blocks those that it writes.
  sent.number = (int64_t{host_.process} << 32) + next_number_++;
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
  CO_RETURN_IF_ERROR(CheckCoordinationName("channel", channel, kChannelBytesMax));
  const auto last = co_await AwaitKeys(&host_, host_.coordination->keys.Last());
  CO_RETURN_IF_ERROR(last);
  int64_t after = last->last;
  int64_t from = 0;
  const std::string replay = host_.settings->Show("steno.listen_from").value_or("");
  if (absl::SimpleAtoi(replay, &from) && from > 0) after = std::min(after, from);
  listen_changes_.push_back({.channel = std::move(channel), .after = after});
  co_return SqlStatus();
}

void SessionCoordination::Unlisten(std::optional<std::string> channel) {
  listen_changes_.push_back({.channel = std::move(channel), .after = std::nullopt});
}

void SessionCoordination::ApplyListenChanges(const std::vector<ListenChange>& changes) {
  std::map<std::string, int64_t> starts;
  for (const auto& [channel, after] : changes) {
    if (!channel.has_value()) {
      channels_.clear();
    } else if (after.has_value()) {
      channels_.insert(*channel);
      starts.emplace(*channel, *after);
    } else {
      channels_.erase(*channel);
    }
  }
  // No page may arrive between a new channel and the step back to its start.
  if (inbox_ != nullptr) host_.coordination->notifications.Leave(listener_);
  if (channels_.empty()) {
    inbox_ = nullptr;
    return;
  }
  if (inbox_ == nullptr) inbox_ = std::make_shared<Inbox>(host_);
  coord::NotificationCursor first{coord::NotificationCursor::kWhole};
  {
    absl::MutexLock lock(&inbox_->mu);
    auto& channels = inbox_->channels;
    for (const auto& [channel, after] : starts) {
      channels.emplace(channel, coord::NotificationCursor{after});
    }
    std::erase_if(channels, [this](const auto& one) { return !channels_.contains(one.first); });
    for (const auto& [channel, end] : channels) first = std::min(first, end);
    inbox_->upto = first.whole();
  }
  listener_ = host_.coordination->notifications.Listen(
      first, [inbox = inbox_](const coord::Notifications::Page& page) { inbox->Take(page); });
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
  // They may have arrived before the commit of an UNLISTEN.
  std::erase_if(taken, [this](const auto& one) { return !channels_.contains(one.channel); });
  return taken;
}

// --- Commits ---

void SessionCoordination::RollbackTo(Marks mark) {
  if (mark.listens < listen_changes_.size()) listen_changes_.resize(mark.listens);
  locks_.RollbackTo(mark.fences);
  commit_bytes_ = mark.commit_bytes;
}

void SessionCoordination::NoteWrite(kv::KeyView key, size_t value_bytes) {
  commit_bytes_ += coord::FinishBytes(key, value_bytes);
}

Task<SqlStatus> SessionCoordination::FinishWrites(kv::Txn* txn) {
  coord::Coordination& all = *host_.coordination;
  MemoryShare memory(host_.notifications->memory());
  if (commit_bytes_ > kUnchargedCommitBytes && !memory.Add(commit_bytes_)) {
    co_return NodeOutOfMemory(memory.limit_bytes());
  }
  uses_outbox_ = all.outbox.TakeOver(txn);
  if (uses_outbox_) co_return SqlStatus();
  if (coord::Notifies(*txn)) {
    const auto drained = co_await AwaitApart(&all.scope, all.outbox.Drain());
    if (!drained.has_value()) co_return InterruptibleStatement::CurrentError();
    if (!drained->has_value()) {
      kv::Error error = drained->error();
      // This transaction's own outcome is known.
      if (error.kind == kv::ErrorKind::kAmbiguous) error.kind = kv::ErrorKind::kUnavailable;
      co_return FromKvError(error);
    }
  }
  const auto finished = co_await coord::Finish(host_.db, &all.keys, txn, [&all](Task<bool> turn) {
    return AwaitApart(&all.scope, std::move(turn));
  });
  if (!finished.has_value()) co_return FromKvError(finished.error());
  if (finished->refused.has_value()) co_return FromKeysError(*finished->refused);
  claim_ = finished->claim;
  changed_ = finished->revision;
  if (finished->notifies) placed_ = changed_;
  co_return SqlStatus();
}

Task<SqlStatus> SessionCoordination::BeforeCommit(kv::Txn* txn) {
  changed_ = placed_ = 0;
  uses_outbox_ = false;
  if (host_.coordination != nullptr && txn->buffered_bytes() > 0) {
    CO_RETURN_IF_ERROR(co_await FinishWrites(txn));
  }
  co_return co_await locks_.Guard(txn);
}

Task<SqlStatus> SessionCoordination::CommitBeside(kv::Txn* txn) {
  SqlStatus guarded = co_await locks_.Guard(txn);
  if (!guarded.has_value()) {
    co_await txn->Rollback();
    co_return guarded;
  }
  const auto committed = co_await txn->Commit();
  if (committed.has_value()) co_return SqlStatus();
  co_return locks_.Explain(FromKvError(committed.error()), committed.error());
}

Task<void> SessionCoordination::AfterEnd(bool committed) {
  if (std::exchange(uses_outbox_, false) && committed) {
    coord::Coordination* const all = host_.coordination;
    placed_ = (co_await AwaitApart(&all->scope, PlaceFromOutbox(all))).value_or(0);
  }
  if (committed) sent_ = std::max(sent_, placed_);
  if (committed && changed_ != 0) host_.coordination->hub.NoteOwn(changed_);
  changed_ = placed_ = 0;
  claim_ = nullptr;
  next_number_ = 1;
  commit_bytes_ = 0;
  const std::vector<ListenChange> changes = std::exchange(listen_changes_, {});
  if (committed && !changes.empty()) ApplyListenChanges(changes);
  if (locks_.EndTransaction()) co_await locks_.ReleaseUnlocked();
}

}  // namespace steno::sql
