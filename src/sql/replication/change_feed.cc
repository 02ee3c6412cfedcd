#include "sql/replication/change_feed.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "kv/api/keys.h"
#include "sql/changes/catalog_commit.h"
#include "sql/replication/closing.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr size_t kParallelReadsMax = 8;
constexpr size_t kQueuedBytesMax = 256 << 10;
constexpr int64_t kWindowBytesMax = 64 << 20;
constexpr int64_t kIdleEveryNs = 200'000'000;
constexpr int kReadAttemptsMax = 4;

// To a feed, history that was cleared with its table is gone for good, like what was collected.
SqlError FeedError(kv::Error error) {
  if (error.kind == kv::ErrorKind::kSnapshotTooOld) error.kind = kv::ErrorKind::kHistoryGone;
  return FromKvError(error);
}

// Reads in flight. They may outlive the feed: one can wait long behind a large commit.
struct PageReads {
  absl::Mutex mu;
  std::vector<kv::ChangePage> pages ABSL_GUARDED_BY(mu);
  std::optional<kv::Error> error ABSL_GUARDED_BY(mu);
  size_t running ABSL_GUARDED_BY(mu) = 0;
  Promise<bool> wake ABSL_GUARDED_BY(mu);
};

Task<void> ReadPage(kv::Db* db, kv::Span span, kv::Timestamp after, kv::Timestamp upto,
                    size_t index, std::shared_ptr<PageReads> reads) {
  kv::KvResult<kv::ChangePage> page = co_await db->Changes(span, after, upto);
  for (int attempt = 1; attempt < kReadAttemptsMax && !page.has_value(); ++attempt) {
    const kv::ErrorKind kind = page.error().kind;
    if (kind == kv::ErrorKind::kSnapshotTooOld || kind == kv::ErrorKind::kHistoryGone ||
        kind == kv::ErrorKind::kTooLarge) {
      break;
    }
    co_await Sleep(kIdleEveryNs);
    page = co_await db->Changes(span, after, upto);
  }
  absl::MutexLock lock(&reads->mu);
  if (page.has_value()) {
    reads->pages[index] = *std::move(page);
  } else {
    reads->error = page.error();
  }
  if (--reads->running == 0) reads->wake.Set(true);
}

}  // namespace

ChangeFeed::ChangeFeed(const ReplicationEnv& env, FeedOptions options,
                       std::unique_ptr<OutputPlugin> plugin, FeedConsumer* consumer)
    : env_(env),
      options_(std::move(options)),
      plugin_(std::move(plugin)),
      consumer_(consumer),
      memory_(env.memory),
      resolved_(options_.after),
      catalog_read_(options_.after) {}

Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> ChangeFeed::ReadSnapshot(kv::Timestamp at) {
  const std::unique_ptr<kv::Txn> txn =
      env_.db->Begin({.label = "change stream", .read_only = true, .as_of = at});
  auto snapshot = co_await env_.catalog->LoadSnapshot(txn.get());
  co_await txn->Rollback();
  co_return snapshot;
}

Task<SqlStatus> ChangeFeed::CheckPublications() {
  const std::vector<std::string> names = plugin_->required_publications();
  if (names.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await ReadSnapshot(env_.db->Now()));
  for (const std::string& name : names) {
    if (FindPublication(PublicationsOf(*snapshot, options_.database), name) == nullptr) {
      co_return errors::UndefinedObject("publication", name);
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::CloseTables() {
  CO_ASSIGN_OR_RETURN(const CatalogPtr catalog, co_await LoadCatalog(env_.db->Now()));
  std::vector<kv::Span> spans(1, CatalogSpan());
  for (const StreamTable& table : catalog->tables()) spans.push_back(table.span());
  co_return co_await ClosePast(env_.db, std::move(spans));
}

Task<SqlResult<ChangeFeed::CatalogPtr>> ChangeFeed::LoadCatalog(kv::Timestamp at) {
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await ReadSnapshot(at));
  const Publications selected = plugin_->Select(*snapshot, options_.database);
  // A publication publishes nothing from before its creation, but it must not be gone.
  if (selected.size() < plugin_->required_publications().size()) {
    const SqlStatus exist = co_await CheckPublications();
    CO_RETURN_IF_ERROR(exist);
  }
  co_return StreamCatalog::Make(snapshot, options_.database, selected, options_.settings,
                                plugin_->sends_generated_columns());
}

Task<SqlResult<std::vector<kv::ChangePage>>> ChangeFeed::ReadPages(std::vector<kv::Span> spans,
                                                                   kv::Timestamp after,
                                                                   kv::Timestamp upto) {
  const auto reads = std::make_shared<PageReads>();
  {
    absl::MutexLock lock(&reads->mu);
    reads->pages.resize(spans.size());
    reads->running = spans.size();
  }
  for (size_t i = 0; i < spans.size(); ++i) {
    env_.scope->Spawn(env_.executor, ReadPage(env_.db, spans[i], after, upto, i, reads));
  }
  for (;;) {
    const Promise<bool> wake;
    {
      absl::MutexLock lock(&reads->mu);
      if (reads->error.has_value()) {
        window_too_long_ = reads->error->kind == kv::ErrorKind::kTooLarge;
        co_return FeedError(*reads->error);
      }
      if (reads->running == 0) co_return std::move(reads->pages);
      reads->wake = wake;
    }
    const TimerId timer = env_.executor->PostAfter(kIdleEveryNs, [wake] { wake.Set(false); });
    co_await wake.GetFuture();
    env_.executor->CancelTimer(timer);
    const SqlStatus goes_on = co_await consumer_->Idle();
    CO_RETURN_IF_ERROR(goes_on);
  }
}

Task<SqlStatus> ChangeFeed::FindCatalogCommits(kv::Timestamp upto) {
  // Publications, comments and descriptors are beside each other.
  std::vector<kv::Span> span(
      1, kv::Span{kv::keys::Access(kPublicationsKind, 0), kv::keys::Descriptors().end});
  for (;;) {
    CO_ASSIGN_OR_RETURN(const auto pages, co_await ReadPages(span, catalog_read_, upto));
    for (const kv::Change& change : pages[0].changes) catalog_commits_.insert(change.ts);
    if (!pages[0].resume.has_value()) break;
    span[0].start = *pages[0].resume;
  }
  catalog_read_ = upto;
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::Gather(Tables tables, ChangeWindow* window) {
  // Other statements need the node's memory too.
  const int64_t budget = env_.memory == nullptr
                             ? kWindowBytesMax
                             : std::min(kWindowBytesMax, env_.memory->limit_bytes() / 4);
  std::deque<std::pair<const StreamTable*, kv::Span>> unread;
  for (const StreamTable* table : tables) unread.emplace_back(table, table->span());
  while (!unread.empty() && !window->collapsed()) {
    std::vector<kv::Span> spans;
    for (size_t i = 0; i < std::min(unread.size(), kParallelReadsMax); ++i) {
      spans.push_back(unread[i].second);
    }
    CO_ASSIGN_OR_RETURN(auto pages, co_await ReadPages(spans, window->after(), window->upto()));
    for (kv::ChangePage& page : pages) {
      const auto [table, span] = std::move(unread.front());
      unread.pop_front();
      window->Add(table, std::move(page.changes));
      // Only its size decides whether a commit is read in passes, which orders it differently: a
      // consumer that resumes within the commit needs the same order again.
      while (window->bytes() > budget ||
             (!memory_.Resize(window->bytes()) && window->has_several_commits())) {
        window->Halve();
      }
      if (page.resume.has_value()) unread.emplace_back(table, kv::Span{*page.resume, span.end});
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::Advance(kv::Timestamp target) {
  for (;;) {
    const uint64_t length = std::min(window_max_, target.raw() - resolved_.raw());
    const SqlStatus status = co_await AdvanceBy(length);
    if (!std::exchange(window_too_long_, false) || length == 1) {
      if (length == window_max_) window_max_ += length / 4 + 1;
      co_return status;
    }
    window_max_ = length / 2;
  }
}

Task<SqlStatus> ChangeFeed::AdvanceBy(uint64_t length) {
  const kv::Timestamp target(resolved_.raw() + length);
  if (catalog_ == nullptr) {
    CO_ASSIGN_OR_RETURN(catalog_, co_await LoadCatalog(resolved_));
  }
  SqlStatus status;
  if (catalog_read_ < target) status = co_await FindCatalogCommits(target);
  CO_RETURN_IF_ERROR(status);
  const kv::Timestamp upto =
      catalog_commits_.empty() ? target : std::min(target, catalog_commits_.begin()->Prev());
  if (upto == resolved_) {
    status = co_await SendCatalogCommit();
  } else {
    status = co_await SendWindow(upto);
  }
  memory_.Resize(0);
  CO_RETURN_IF_ERROR(status);
  co_return co_await consumer_->Send(queue_.Take());
}

Task<SqlStatus> ChangeFeed::SendWindow(kv::Timestamp upto) {
  Tables tables;
  for (const StreamTable& table : catalog_->tables()) tables.push_back(&table);
  ChangeWindow window(resolved_, upto);
  SqlStatus status = co_await Gather(tables, &window);
  CO_RETURN_IF_ERROR(status);
  if (window.collapsed()) {
    status = co_await SendInPasses(tables);
    if (status.has_value()) EndCommit(resolved_.Next());
    co_return status;
  }
  const std::vector<StreamChange> changes = window.Take();
  for (size_t begin = 0, end = 0; begin < changes.size(); begin = end) {
    if (full()) co_return status;
    const kv::Timestamp commit = changes[begin].change.ts;
    while (end < changes.size() && changes[end].change.ts == commit) ++end;
    auto rows = OrderTransaction(std::span(changes).subspan(begin, end - begin));
    status = co_await SendRows(commit, std::move(rows));
    CO_RETURN_IF_ERROR(status);
    EndCommit(commit);
  }
  resolved_ = window.upto();
  co_return status;
}

Task<SqlStatus> ChangeFeed::SendCatalogCommit() {
  const kv::Timestamp commit = resolved_.Next();
  CO_ASSIGN_OR_RETURN(CatalogPtr next, co_await LoadCatalog(commit));
  const CatalogCommit plan = PlanCatalogCommit(*catalog_, *next);
  SqlStatus status = co_await SendChangesOf(plan.replaced);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.deleted) {
    status = co_await SendAllRows(table, RowOp::kDelete);
    CO_RETURN_IF_ERROR(status);
  }
  catalog_ = std::move(next);
  plugin_->ForgetTables();
  if (!plan.truncated.empty()) {
    BeginOnce(commit);
    plugin_->Truncate(*catalog_, plan.truncated, &queue_);
  }
  status = co_await SendChangesOf(plan.kept);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.filled) {
    status = co_await SendAllRows(table, RowOp::kInsert);
    CO_RETURN_IF_ERROR(status);
  }
  catalog_commits_.erase(commit);
  EndCommit(commit);
  co_return status;
}

Task<SqlStatus> ChangeFeed::SendChangesOf(Tables tables) {
  ChangeWindow window(resolved_, resolved_.Next());
  const SqlStatus gathered = co_await Gather(tables, &window);
  CO_RETURN_IF_ERROR(gathered);
  if (window.collapsed()) co_return co_await SendInPasses(std::move(tables));
  auto rows = OrderTransaction(window.Take());
  co_return co_await SendRows(resolved_.Next(), std::move(rows));
}

Task<SqlStatus> ChangeFeed::SendInPasses(Tables tables) {
  const kv::Timestamp commit = resolved_.Next();
  for (const RowOp pass : kApplyOrder) {
    for (const StreamTable* table : tables) {
      for (std::vector<kv::Span> span(1, table->span());;) {
        CO_ASSIGN_OR_RETURN(const auto pages, co_await ReadPages(span, resolved_, commit));
        auto rows = ChangesOfPass(*table, pages[0].changes, pass);
        const SqlStatus sent = co_await SendRows(commit, std::move(rows));
        CO_RETURN_IF_ERROR(sent);
        if (!pages[0].resume.has_value()) break;
        span[0].start = *pages[0].resume;
      }
    }
  }
  co_return SqlStatus();
}

// Deletes the rows before the commit, or inserts those after it. Rows that were loaded in bulk have
// timestamps below their commit, so no window has them.
Task<SqlStatus> ChangeFeed::SendAllRows(const StreamTable* table, RowOp op) {
  const bool inserts = op == RowOp::kInsert;
  const kv::Timestamp commit = resolved_.Next();
  const std::unique_ptr<kv::Txn> txn = env_.db->Begin(
      {.label = "change stream", .read_only = true, .as_of = inserts ? commit : resolved_});
  for (kv::Span span = table->span();;) {
    const auto page = co_await txn->Scan(span, kv::ScanOptions());
    if (!page.has_value()) co_return FeedError(page.error());
    std::vector<kv::Change> changes(page->rows.rows.size());
    for (size_t i = 0; i < changes.size(); ++i) {
      changes[i].key = page->rows.key(i);
      (inserts ? changes[i].value : changes[i].old_value) = page->rows.value(i);
    }
    auto rows = ChangesOfPass(*table, changes, op);
    SqlStatus sent = co_await SendRows(commit, std::move(rows));
    if (sent.has_value()) sent = co_await consumer_->Idle();
    CO_RETURN_IF_ERROR(sent);
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  co_await txn->Rollback();
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::SendRows(kv::Timestamp commit, SqlResult<std::vector<RowChange>> rows) {
  CO_RETURN_IF_ERROR(rows);
  for (const RowChange& row : *rows) {
    BeginOnce(commit);
    CO_RETURN_IF_ERROR(plugin_->Change(*catalog_, row, &queue_));
    if (queue_.bytes() < kQueuedBytesMax) continue;
    const SqlStatus sent = co_await consumer_->Send(queue_.Take());
    CO_RETURN_IF_ERROR(sent);
  }
  co_return SqlStatus();
}

void ChangeFeed::BeginOnce(kv::Timestamp commit) {
  if (!std::exchange(in_transaction_, true)) plugin_->Begin(commit, &queue_);
}

void ChangeFeed::EndCommit(kv::Timestamp commit) {
  if (std::exchange(in_transaction_, false)) plugin_->Commit(&queue_);
  resolved_ = commit;
}

}  // namespace steno::sql
