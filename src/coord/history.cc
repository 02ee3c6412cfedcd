// What was: older revisions, the history of changes, and its end.
#include <algorithm>
#include <map>
#include <utility>

#include "base/log.h"
#include "base/status_macros.h"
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

// The records as the changes at those revisions left them; none where that is gone.
using Change = std::pair<int64_t, std::string>;
Task<KeysResult<std::vector<std::optional<KeyRecord>>>> ReadChanges(kv::Txn* txn,
                                                                    std::vector<Change> changes) {
  std::vector<kv::Key> rows;
  rows.reserve(changes.size());
  for (const auto& [revision, key] : changes) rows.push_back(EventRow(revision, key));
  std::vector<kv::Key> asked = rows;
  const auto found = co_await txn->MultiGet(std::move(asked), {});
  if (!found.has_value()) co_return FromKvError(found.error());
  std::vector<std::optional<KeyRecord>> records(rows.size());
  for (size_t i = 0; i < rows.size(); ++i) {
    if (!(*found)[i].value.has_value()) continue;
    std::optional<Event> event = DecodeEvent(rows[i], *(*found)[i].value);
    if (!event.has_value()) co_return DamagedHistory();
    if (!event->deleted) records[i] = std::move(event->now);
  }
  co_return records;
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
  CO_ASSIGN_OR_RETURN(const auto events,
                      co_await reader->MultiGet(std::move(rows), {.only_presence = true}));
  const int64_t now_us = db->Now().wall_us();
  for (size_t i = 0; i < old.size() && txn->buffered_bytes() < kBufferedBytesMax; ++i) {
    if (events[i].value.has_value()) continue;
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
  RangeSelector selector(&range);
  const auto select_unchanged = [&](const KeyRecord& record) {
    if (!changed.contains(record.key)) selector.Add(record);
  };
  KeyState now;
  KeyRange keys = range.range;
  if (keys.point()) keys.end = keys.key + '\0';
  const std::optional<int64_t> count = pages_.Find(range, range.revision);
  const int64_t enough =
      count.has_value() ? std::min(range.limit, *count) + std::ssize(changed) : kAllRows;
  const kv::KvResult<bool> scanned =
      co_await ScanKeys(txn.get(), &keys, &now, select_unchanged, enough);
  if (!scanned.has_value()) co_return FromKvError(scanned.error());
  if (now.IsDamaged(range.range)) co_return DamagedHistory();
  // A few at a time, as each may have a large value.
  constexpr size_t kChangesAtOnce = 64;
  for (auto it = changed.begin(); it != changed.end();) {
    std::vector<Change> some;
    for (; it != changed.end() && some.size() < kChangesAtOnce; ++it) {
      if (it->second != 0) some.emplace_back(it->second, it->first);
    }
    CO_ASSIGN_OR_RETURN(const auto records, co_await ReadChanges(txn.get(), std::move(some)));
    for (const std::optional<KeyRecord>& record : records) {
      if (!record.has_value()) co_return Compacted(revisions);
      selector.Add(*record);
    }
  }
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
  if (query.after + 1 < revisions.compacted) {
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
      bytes += event.now.key.size() + event.now.value.size();
      page.events.push_back(std::move(event));
    }
  }
  if (query.wants_previous) {
    std::vector<Change> before;
    before.reserve(page.events.size());
    for (const Event& event : page.events) {
      before.emplace_back(event.previous_revision, event.now.key);
    }
    CO_ASSIGN_OR_RETURN(page.previous, co_await ReadChanges(txn.get(), std::move(before)));
  }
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
  const int64_t now_us = db_->Now().wall_us();
  const KeysResult<Revisions> revisions = co_await Last();
  if (!revisions.has_value() || revisions->last <= 1) co_return;
  const KeysResult<int64_t> swept = co_await SweepCompacted(*revisions);
  const KeysResult<int64_t> aged = co_await FindAged(*revisions, now_us - kKeptUs);
  KeysResult<bool> done = co_await DropNotifications(now_us - kNotificationsKeptUs);
  if (done.has_value()) done = co_await DropMade(now_us - kKeptUs);
  if (aged.has_value() && *aged > revisions->compacted) done = co_await Compact(*aged);
  if (swept.has_value() && aged.has_value() && done.has_value()) co_return;
  LOG_INFO("coord: the history of keys is not cleared now, and will be later");
}

}  // namespace steno::coord
