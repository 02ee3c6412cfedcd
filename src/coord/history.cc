// What was: older revisions, the history of changes, and its end.
#include <algorithm>
#include <map>
#include <utility>

#include "base/log.h"
#include "base/status_macros.h"
#include "coord/hub.h"
#include "coord/keys.h"
#include "coord/range_selector.h"
#include "kv/api/limits.h"

namespace steno::coord {
namespace {

constexpr int64_t kKeptUs = int64_t{24} * 3600 * 1'000'000;
constexpr int64_t kNotificationsKeptUs = int64_t{10} * 60 * 1'000'000;
constexpr int64_t kPageRows = 1000;
// Where changes are large, a page has fewer.
constexpr size_t kPageBytes = 4 << 20;

KeysError Compacted(const Revisions& revisions) {
  return {Problem::kCompacted, "what was before revision " + std::to_string(revisions.compacted) +
                                   " has been compacted"};
}

KeysError DamagedHistory() {
  return {Problem::kDamaged, "a damaged record of the history of keys"};
}

// A page of the history from `*span` on, which is cut to what is left; none left: empty.
Task<KeysResult<std::vector<Event>>> ReadPage(kv::Txn* txn, std::optional<kv::Span>* span) {
  kv::Span wanted = **span;
  const auto page = co_await txn->Scan(std::move(wanted), {.max_rows = kPageRows});
  if (!page.has_value()) co_return FromKvError(page.error());
  std::vector<Event> events;
  for (size_t i = 0; i < page->rows.rows.size(); ++i) {
    std::optional<Event> event = DecodeEvent(page->rows.key(i), page->rows.value(i));
    if (!event.has_value()) co_return DamagedHistory();
    events.push_back(*std::move(event));
  }
  if (page->resume.has_value()) {
    (*span)->start = *page->resume;
  } else {
    span->reset();
  }
  co_return events;
}

// Visits the record that each of these rows of the history has left, or none if the row is gone,
// until `visit` returns false.
Task<KeysResult<bool>> ReadChanges(kv::Txn* txn, std::vector<kv::Key> rows,
                                   std::function<bool(std::optional<KeyRecord>)> visit) {
  bool damaged = false;
  const auto take = [&](size_t i, const std::optional<std::string>& value) {
    if (!value.has_value()) return visit(std::nullopt);
    std::optional<Event> event = DecodeEvent(rows[i], *value);
    damaged = !event.has_value();
    if (!event.has_value()) return false;
    return event->deleted ? visit(std::nullopt) : visit(std::move(event->now));
  };
  const kv::KvResult<bool> read = co_await GetEach(txn, &rows, take);
  if (!read.has_value()) co_return FromKvError(read.error());
  if (damaged) co_return DamagedHistory();
  co_return true;
}

// Small changes may replace large values, so this may end the page at an earlier revision.
Task<KeysResult<bool>> AddPrevious(kv::Txn* txn, RequestMemory* memory, Keys::Page* page) {
  std::vector<Event>& events = page->events;
  std::vector<kv::Key> rows;
  rows.reserve(events.size());
  for (const Event& event : events)
    rows.push_back(EventRow(event.previous_revision, event.now.key));
  size_t bytes = 0;
  const auto add = [&](std::optional<KeyRecord> record) {
    const size_t at = page->previous.size();
    if (bytes >= kPageBytes && events[at].now.mod_revision != events[at - 1].now.mod_revision) {
      page->upto = events[at].now.mod_revision - 1;
      events.resize(at);
      return false;
    }
    if (record.has_value()) {
      bytes += record->key.size() + record->value.size();
      memory->Add(RequestMemory::CostOf(*record));
    }
    page->previous.push_back(std::move(record));
    return !memory->exhausted();
  };
  CO_RETURN_IF_ERROR(co_await ReadChanges(txn, std::move(rows), add));
  if (memory->exhausted()) co_return FromKvError(RequestMemory::Exhausted());
  co_return true;
}

Task<KeysResult<Revisions>> ReadLast(kv::Txn* txn) {
  const auto record = co_await txn->Get(RevisionsKey(), {});
  if (!record.has_value()) co_return FromKvError(record.error());
  if (!record->value.has_value()) co_return Revisions();
  const std::optional<Revisions> revisions = DecodeRevisions(*record->value);
  if (!revisions.has_value()) co_return DamagedHistory();
  co_return *revisions;
}

}  // namespace

Task<kv::KvResult<bool>> KeepReplaced(kv::Db* db, const std::vector<KeyChange>* changes,
                                      int64_t compacted, kv::Txn* txn) {
  // More could make the commit too large. Reads that need the rest fail as compacted.
  constexpr int64_t kBufferedBytesMax = kTxnBufferBytesMax / 2;
  std::vector<const KeyRecord*> old;
  std::vector<kv::Key> rows;
  for (const KeyChange& change : *changes) {
    if (change.before == nullptr || change.before->mod_revision > compacted) continue;
    old.push_back(change.before.get());
    rows.push_back(EventRow(change.before->mod_revision, change.before->key));
  }
  if (old.empty()) co_return true;
  // `txn` would read its own changes, and a change may lack the value that it replaces.
  const std::unique_ptr<kv::Txn> reader = db->Begin({.label = "keys", .read_only = true});
  std::vector<bool> in_history(rows.size());
  const auto note = [&in_history](size_t i, const std::optional<std::string>& value) {
    in_history[i] = value.has_value();
    return true;
  };
  CO_RETURN_IF_ERROR(co_await GetEach(reader.get(), &rows, note));
  const int64_t now_us = db->Now().wall_us();
  for (size_t i = 0; i < old.size() && txn->buffered_bytes() < kBufferedBytesMax; ++i) {
    if (in_history[i]) continue;
    const kv::Key row = KeyRow(old[i]->key);
    CO_ASSIGN_OR_RETURN(const kv::GetResult stored, co_await reader->Get(row, {}));
    if (!stored.value.has_value()) continue;
    const std::optional<KeyRecord> record = DecodeKey(row, *stored.value);
    if (!record.has_value() || record->mod_revision != old[i]->mod_revision) continue;
    kv::Write event = ChangeTo(*record, /*deleted=*/false, /*previous_revision=*/0, now_us);
    txn->Put(std::move(event.key), *std::move(event.value));
  }
  co_await reader->Rollback();
  co_return true;
}

Task<KeysResult<TxnAnswer>> Keys::ReadAt(RangeOp range) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "keys", .read_only = true});
  CO_ASSIGN_OR_RETURN(const Revisions revisions, co_await ReadLast(txn.get()));
  if (range.revision > revisions.last) {
    co_return KeysError{Problem::kFutureRevision, "that revision is still to come"};
  }
  if (range.revision < revisions.compacted) co_return Compacted(revisions);
  // The first change of a key since then tells what it was.
  std::map<std::string, int64_t> changed;
  std::optional<kv::Span> span = EventRows(range.revision + 1, revisions.last);
  while (span.has_value() && range.revision < revisions.last) {
    CO_ASSIGN_OR_RETURN(const std::vector<Event> events, co_await ReadPage(txn.get(), &span));
    for (const Event& event : events) {
      if (range.range.Contains(event.now.key)) {
        changed.emplace(event.now.key, event.previous_revision);
      }
    }
  }
  KeyState now(memory_);
  RangeSelector selector(&range, &now.memory());
  const auto select_unchanged = [&](const KeyRecord& record) {
    if (!changed.contains(record.key)) selector.Add(record);
  };
  KeyRange keys = range.range;
  if (keys.point()) keys.end = keys.key + '\0';
  const std::optional<int64_t> count = pages_.Find(range, range.revision);
  const int64_t enough =
      count.has_value() ? std::min(range.limit, *count) + std::ssize(changed) : kAllRows;
  const kv::KvResult<bool> scanned =
      co_await ScanKeys(txn.get(), &keys, &now, select_unchanged, enough);
  if (!scanned.has_value()) co_return FromKvError(scanned.error());
  if (now.IsDamaged(range.range)) co_return DamagedHistory();
  std::vector<kv::Key> rows;
  for (const auto& [key, revision] : changed) {
    if (revision != 0) rows.push_back(EventRow(revision, key));
  }
  bool is_whole = true;
  const auto select = [&](const std::optional<KeyRecord>& record) {
    is_whole = record.has_value();
    if (record.has_value()) selector.Add(*record);
    return is_whole && !now.memory().exhausted();
  };
  CO_RETURN_IF_ERROR(co_await ReadChanges(txn.get(), std::move(rows), select));
  if (!is_whole) co_return Compacted(revisions);
  if (now.memory().exhausted()) co_return FromKvError(RequestMemory::Exhausted());
  co_await txn->Rollback();
  TxnAnswer answer{.succeeded = true, .revision = revisions.last};
  RangeAnswer page = std::move(selector).Finish();
  if (count.has_value()) SetWholeCount(*count, &page);
  pages_.Note(range, range.revision, page);
  answer.answers.emplace_back(std::move(page));
  co_return answer;
}

Task<KeysResult<Keys::Page>> Keys::History(HistoryQuery query) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "keys", .read_only = true});
  CO_ASSIGN_OR_RETURN(const Revisions revisions, co_await ReadLast(txn.get()));
  hub_->Note(revisions.last);
  if (query.after < revisions.compacted - 1) {
    int64_t first = revisions.compacted;
    if (query.is_quick) {
      CO_ASSIGN_OR_RETURN(const Revisions swept, co_await Swept());
      // A deletion at the revision that it has come to is gone, unless it is the compacted one.
      first = swept.last < swept.compacted ? swept.last + 1 : swept.last;
    }
    if (query.after + 1 < first) co_return Compacted(revisions);
  }
  const int64_t last = query.upto == 0 ? revisions.last : std::min(query.upto, revisions.last);
  Page page{.upto = std::max(query.after, last)};
  std::optional<kv::Span> span;
  if (query.after < last) span = EventRows(query.after + 1, last);
  const auto max = static_cast<size_t>(std::max<int64_t>(query.max, 1));
  RequestMemory memory(memory_);
  bool full = false;
  size_t bytes = 0;
  while (span.has_value() && !full) {
    CO_ASSIGN_OR_RETURN(std::vector<Event> events, co_await ReadPage(txn.get(), &span));
    for (Event& event : events) {
      if (!query.range.Contains(event.now.key)) continue;
      const bool begins =
          page.events.empty() || page.events.back().now.mod_revision != event.now.mod_revision;
      if (begins && (page.events.size() >= max || bytes >= kPageBytes)) {
        page.upto = event.now.mod_revision - 1;
        full = true;
        break;
      }
      if (!memory.Add(RequestMemory::CostOf(event.now))) {
        co_return FromKvError(RequestMemory::Exhausted());
      }
      bytes += event.now.key.size() + event.now.value.size();
      page.events.push_back(std::move(event));
    }
  }
  if (query.wants_previous) CO_RETURN_IF_ERROR(co_await AddPrevious(txn.get(), &memory, &page));
  co_await txn->Rollback();
  co_return page;
}

Task<KeysResult<bool>> Keys::Compact(int64_t revision) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "keys"});
  const kv::KvResult<Revisions> locked = co_await LockRevisions(txn.get());
  if (!locked.has_value()) co_return FromKvError(locked.error());
  Revisions revisions = *locked;
  if (revision > revisions.last) {
    co_return KeysError{Problem::kFutureRevision, "that revision is still to come"};
  }
  if (revision <= revisions.compacted) co_return Compacted(revisions);
  revisions.compacted = revision;
  txn->Put(RevisionsKey(), EncodeRevisions(revisions));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return FromKvError(committed.error());
  co_return true;
}

Task<KeysResult<Revisions>> Keys::Swept() {
  const std::unique_ptr<kv::Txn> reader = db_->Begin({.label = "history of keys"});
  const auto record = co_await reader->Get(SweptKey(), {});
  co_await reader->Rollback();
  if (!record.has_value()) co_return FromKvError(record.error());
  if (!record->value.has_value()) co_return Revisions{.last = 0};
  const std::optional<Revisions> swept = DecodeRevisions(*record->value);
  if (!swept.has_value()) co_return DamagedHistory();
  co_return *swept;
}

Task<KeysResult<int64_t>> Keys::SweepCompacted(Revisions revisions) {
  CO_ASSIGN_OR_RETURN(const Revisions before, co_await Swept());
  int64_t swept = before.last;
  std::optional<kv::Span> span;
  if (swept < revisions.compacted) span = EventRows(swept, revisions.compacted);
  while (span.has_value()) {
    const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "history of keys"});
    CO_ASSIGN_OR_RETURN(const std::vector<Event> events, co_await ReadPage(txn.get(), &span));
    for (const Event& event : events) {
      if (event.previous_revision != 0) {
        txn->Delete(EventRow(event.previous_revision, event.now.key));
      }
      const bool old = event.now.mod_revision < revisions.compacted;
      if (event.deleted && old) txn->Delete(EventRow(event.now.mod_revision, event.now.key));
    }
    // A revision may go on in the next page.
    if (!span.has_value()) {
      swept = revisions.compacted;
    } else if (!events.empty()) {
      swept = events.back().now.mod_revision;
    }
    txn->Put(SweptKey(), EncodeRevisions({.last = swept, .compacted = revisions.compacted}));
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) co_return FromKvError(committed.error());
  }
  co_return revisions.compacted;
}

Task<KeysResult<int64_t>> Keys::FindAged(Revisions revisions, int64_t before_us) {
  int64_t aged = 0;
  std::optional<kv::Span> span = EventRows(revisions.compacted + 1, revisions.last);
  while (span.has_value() && revisions.compacted < revisions.last) {
    const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "history of keys"});
    CO_ASSIGN_OR_RETURN(const std::vector<Event> events, co_await ReadPage(txn.get(), &span));
    co_await txn->Rollback();
    for (const Event& event : events) {
      if (event.changed_at_us >= before_us) co_return aged;
      aged = event.now.mod_revision;
    }
  }
  co_return aged;
}

Task<KeysResult<bool>> Keys::DropNotifications(int64_t before_us) {
  kv::Span span = NotificationRows(0);
  for (bool more = true; more;) {
    const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "notifications"});
    kv::Span wanted = span;
    const auto page = co_await txn->Scan(std::move(wanted), {.max_rows = kPageRows});
    if (!page.has_value()) co_return FromKvError(page.error());
    more = page->resume.has_value();
    if (more) span.start = *page->resume;
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      const auto one = DecodeNotification(page->rows.key(i), page->rows.value(i));
      if (one.has_value() && one->sent_at_us >= before_us) {
        more = false;
        break;
      }
      txn->Delete(kv::Key(page->rows.key(i)));
    }
    const auto committed = co_await txn->Commit();
    if (!committed.has_value()) co_return FromKvError(committed.error());
  }
  co_return true;
}

// Each key keeps its last change of what is compacted, unless that is a deletion: whatever a change
// up to there has replaced goes.
Task<void> Keys::Sweep() {
  const int64_t kept_from_us = db_->RetentionHorizon(kKeptUs).wall_us();
  const int64_t notified_from_us = db_->RetentionHorizon(kNotificationsKeptUs).wall_us();
  const KeysResult<Revisions> revisions = co_await Last();
  if (!revisions.has_value() || revisions->last <= 1) co_return;
  const KeysResult<int64_t> swept = co_await SweepCompacted(*revisions);
  const KeysResult<int64_t> aged = co_await FindAged(*revisions, kept_from_us);
  KeysResult<bool> done = co_await DropNotifications(notified_from_us);
  if (done.has_value()) done = co_await DropMade(kept_from_us);
  if (aged.has_value() && *aged > revisions->compacted) done = co_await Compact(*aged);
  if (swept.has_value() && aged.has_value() && done.has_value()) co_return;
  LOG_INFO("coord: the history of keys is not cleared now, and will be later");
}

}  // namespace steno::coord
