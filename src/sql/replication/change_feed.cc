#include "sql/replication/change_feed.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/replication/closing.h"
#include "sql/schema/database/publications.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr size_t kParallelReadsMax = 8;
constexpr size_t kQueuedBytesMax = 256 << 10;
constexpr int64_t kWindowBytesMax = 64 << 20;
constexpr int64_t kIdleEveryNs = 200'000'000;
constexpr int kReadAttemptsMax = 4;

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

// Returns the tables through which logged partitions are published. A row that moves to one of
// these has its insert in the log, and a consumer needs the delete first.
std::set<DescriptorId> RootsOfLoggedPartitions(const StreamCatalog& catalog) {
  std::set<DescriptorId> roots;
  for (const StreamTable& table : catalog.tables()) {
    const bool via_root = table.published->id != table.stored->id;
    if (via_root && table.stored->streamed) roots.insert(table.published->id);
  }
  return roots;
}

std::set<const StreamTable*> PublishedThrough(const std::set<DescriptorId>& roots,
                                              const std::vector<const StreamTable*>& tables) {
  std::set<const StreamTable*> found;
  for (const StreamTable* table : tables) {
    if (roots.contains(table->published->id)) found.insert(table);
  }
  return found;
}

}  // namespace

ChangeFeed::ChangeFeed(const ReplicationEnv& env, FeedOptions options,
                       std::unique_ptr<OutputPlugin> plugin, FeedConsumer* consumer)
    : env_(env),
      options_(std::move(options)),
      plugin_(std::move(plugin)),
      consumer_(consumer),
      memory_(env.memory),
      writer_(plugin_.get(), &queue_),
      old_log_(env.db),
      resolved_(options_.after),
      catalog_read_(options_.after) {}

Task<SqlStatus> ChangeFeed::CheckOptions() {
  const std::vector<std::string> names = plugin_->required_publications();
  if (names.empty()) co_return SqlStatus();
  const std::unique_ptr<kv::Txn> txn =
      env_.db->Begin({.label = "change stream", .read_only = true});
  const auto existing = co_await ReadPublications(options_.database, /*lock=*/false, txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(existing);
  for (const std::string& name : names) {
    if (FindPublication(*existing, name) == nullptr) {
      co_return errors::UndefinedObject("publication", name);
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::CloseTables() {
  CO_ASSIGN_OR_RETURN(const DecodingCatalog catalog, co_await LoadCatalog(env_.db->Now()));
  std::vector<kv::Span> spans = {CatalogSpan(), LogChunks(options_.database)};
  for (const StreamTable& table : catalog.tables->tables()) spans.push_back(table.span());
  co_return co_await ClosePast(env_.db, std::move(spans));
}

SqlResult<std::shared_ptr<const StreamCatalog>> ChangeFeed::MakeCatalog(
    const CatalogEntries& entries) const {
  ASSIGN_OR_RETURN(const auto snapshot, SnapshotOfEntries(entries));
  return StreamCatalog::Make(snapshot, options_.database,
                             plugin_->Select(*snapshot, options_.database), options_.settings,
                             plugin_->sends_generated_columns());
}

Task<SqlResult<DecodingCatalog>> ChangeFeed::LoadCatalog(kv::Timestamp at) {
  DecodingCatalog catalog;
  CO_ASSIGN_OR_RETURN(catalog.entries, co_await ReadCatalogAt(env_.db, options_.database, at));
  CO_ASSIGN_OR_RETURN(catalog.tables, MakeCatalog(catalog.entries));
  // A publication publishes nothing from before its creation, but it must not be gone.
  if (plugin_->Select(catalog.tables->snapshot(), options_.database).size() <
      plugin_->required_publications().size()) {
    const SqlStatus exist = co_await CheckOptions();
    CO_RETURN_IF_ERROR(exist);
  }
  co_return catalog;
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
  for (std::vector<kv::Span> span(1, DecodingCatalogSpan());;) {
    const auto pages = co_await ReadPages(span, catalog_read_, upto);
    if (!pages.has_value() && pages.error().sqlstate == kHistoryGoneState) {
      upto = env_.db->Now();
      CO_ASSIGN_OR_RETURN(const auto undo, co_await ReadCatalogUndo(env_.db, options_.database,
                                                                    catalog_read_, upto));
      for (const kv::Change& change : undo) catalog_commits_.insert(change.ts);
      break;
    }
    CO_RETURN_IF_ERROR(pages);
    const kv::ChangePage& page = pages->front();
    for (const kv::Change& change : page.changes) catalog_commits_.insert(change.ts);
    if (!page.resume.has_value()) break;
    span[0].start = *page.resume;
  }
  catalog_read_ = upto;
  co_return SqlStatus();
}

Task<SqlResult<kv::ChangePage>> ChangeFeed::ReadLog(kv::Key from, kv::Timestamp upto) {
  std::vector<kv::Span> span(1, LogChunks(options_.database, upto));
  const bool resumes = !from.empty();
  if (resumes) span[0].start = std::move(from);
  if (span[0].start >= span[0].end) co_return kv::ChangePage();
  auto recent = co_await ReadPages(span, resolved_, upto);
  if (recent.has_value()) {
    std::erase_if(recent->front().changes, [](const kv::Change& one) { return !one.value; });
    co_return std::move(recent->front());
  }
  if (recent.error().sqlstate != kHistoryGoneState) co_return recent.error();
  CO_ASSIGN_OR_RETURN(kv::ChangePage page,
                      co_await old_log_.Read(span[0], resumes, resolved_, upto));
  // After the read, because a scan does not notice that chunks were deleted.
  CO_RETURN_IF_ERROR(co_await CheckLogReaches(env_.db, options_.database, resolved_));
  co_return page;
}

void ChangeFeed::AddToWindow(const StreamTable* table, std::vector<kv::Change> changes,
                             ChangeWindow* window) {
  // Other statements need the node's memory too.
  const int64_t budget = env_.memory == nullptr
                             ? kWindowBytesMax
                             : std::min(kWindowBytesMax, env_.memory->limit_bytes() / 4);
  window->Add(table, std::move(changes));
  // Only its size decides whether a commit is read in passes, which orders it differently: a
  // consumer that resumes within the commit needs the same order again.
  while (window->bytes() > budget ||
         (!memory_.Resize(window->bytes()) && window->has_several_commits())) {
    window->Halve();
  }
}

Task<SqlStatus> ChangeFeed::GatherLog(ChangeWindow* window) {
  for (std::optional<kv::Key> from = ""; from.has_value() && !window->collapsed();) {
    CO_ASSIGN_OR_RETURN(kv::ChangePage page, co_await ReadLog(*from, window->upto()));
    AddToWindow(nullptr, std::move(page.changes), window);
    from = std::move(page.resume);
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::Gather(Tables tables, ChangeWindow* window) {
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
      AddToWindow(table, std::move(page.changes), window);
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
  if (catalog_.tables == nullptr) {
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
  for (const StreamTable& table : catalog_.tables->tables()) {
    if (!table.stored->streamed) tables.push_back(&table);
  }
  ChangeWindow window(resolved_, upto);
  SqlStatus status = co_await Gather(tables, &window);
  if (status.has_value()) status = co_await GatherLog(&window);
  CO_RETURN_IF_ERROR(status);
  const TableSet early = PublishedThrough(RootsOfLoggedPartitions(*catalog_.tables), tables);
  if (window.collapsed()) {
    status = co_await SendEarlyDeletes(tables, &early);
    if (status.has_value()) status = co_await SendLogInPages(/*after=*/nullptr);
    if (status.has_value()) status = co_await SendChangesOf(tables, &early);
    if (status.has_value()) EndCommit(resolved_.Next());
    co_return status;
  }
  const std::vector<StreamChange> changes = window.Take();
  for (size_t begin = 0, end = 0; begin < changes.size(); begin = end) {
    if (full()) co_return status;
    const kv::Timestamp commit = changes[begin].change.ts;
    while (end < changes.size() && changes[end].change.ts == commit) ++end;
    status = co_await SendCommit(std::span(changes).subspan(begin, end - begin), &early);
    CO_RETURN_IF_ERROR(status);
    EndCommit(commit);
  }
  resolved_ = window.upto();
  co_return status;
}

LogDecoder ChangeFeed::NewDecoder(kv::Timestamp commit, const StreamCatalog* after) {
  return {commit, &catalog_, after, [this](const CatalogEntries& own) { return MakeCatalog(own); },
          &writer_};
}

// The changes are in the order of ChangeWindow::Take.
Task<SqlStatus> ChangeFeed::SendCommit(std::span<const StreamChange> changes,
                                       const TableSet* early) {
  const kv::Timestamp commit = changes[0].change.ts;
  const auto log = std::ranges::find(changes, nullptr, &StreamChange::table);
  CO_ASSIGN_OR_RETURN(std::vector<RowChange> rows, OrderTransaction({changes.begin(), log}));
  const auto first_early =
      std::stable_partition(rows.begin(), rows.end(), [early](const RowChange& row) {
        return row.op != RowOp::kDelete || !early->contains(row.table);
      });
  if (first_early != rows.end()) {
    std::vector<RowChange> deletes(std::make_move_iterator(first_early),
                                   std::make_move_iterator(rows.end()));
    rows.erase(first_early, rows.end());
    CO_RETURN_IF_ERROR(co_await SendRows(commit, std::move(deletes)));
  }
  LogDecoder decoder = NewDecoder(commit, /*after=*/nullptr);
  for (auto chunk = log; chunk != changes.end(); ++chunk) {
    CO_RETURN_IF_ERROR(decoder.Add(chunk->change.value.value_or("")));
    CO_RETURN_IF_ERROR(co_await SendIfFull());
  }
  CO_RETURN_IF_ERROR(decoder.Finish());
  co_return co_await SendRows(commit, std::move(rows));
}

Task<SqlStatus> ChangeFeed::SendLogInPages(const StreamCatalog* after) {
  const kv::Timestamp commit = resolved_.Next();
  LogDecoder decoder = NewDecoder(commit, after);
  for (std::optional<kv::Key> from = ""; from.has_value();) {
    CO_ASSIGN_OR_RETURN(kv::ChangePage page, co_await ReadLog(*from, commit));
    for (const kv::Change& chunk : page.changes) {
      CO_RETURN_IF_ERROR(decoder.Add(chunk.value.value_or("")));
      CO_RETURN_IF_ERROR(co_await SendIfFull());
    }
    from = std::move(page.resume);
  }
  co_return decoder.Finish();
}

Task<SqlResult<ChangeFeed::TableSet>> ChangeFeed::FindEarlyTables(const CatalogCommit* plan,
                                                                  const StreamCatalog* after) {
  std::set<DescriptorId> roots = RootsOfLoggedPartitions(*catalog_.tables);
  roots.merge(RootsOfLoggedPartitions(*after));
  // Like the log, the inserts into replaced partitions precede the changes of the others.
  for (const StreamTable* table : plan->replaced) {
    if (table->published->id != table->stored->id) roots.insert(table->published->id);
  }
  TableSet early = PublishedThrough(roots, plan->kept);
  for (const StreamTable* table : plan->replaced) {
    const StreamTable* const rewritten = after->FindStored(table->stored->id);
    if (!early.contains(rewritten)) continue;
    // A delete may be that of a row which the commit has written before the rewrite.
    ChangeWindow window(resolved_, resolved_.Next());
    CO_RETURN_IF_ERROR(co_await Gather(Tables(1, table), &window));
    if (window.collapsed() || !window.Take().empty()) early.erase(rewritten);
  }
  early.merge(PublishedThrough(roots, plan->replaced));
  early.merge(PublishedThrough(roots, plan->deleted));
  co_return early;
}

Task<SqlStatus> ChangeFeed::SendCatalogCommit() {
  const kv::Timestamp commit = resolved_.Next();
  CO_ASSIGN_OR_RETURN(DecodingCatalog next, co_await LoadCatalog(commit));
  const CatalogCommit plan = PlanCatalogCommit(*catalog_.tables, *next.tables);
  CO_ASSIGN_OR_RETURN(const TableSet early, co_await FindEarlyTables(&plan, next.tables.get()));
  CO_RETURN_IF_ERROR(co_await SendEarlyDeletes(plan.replaced, &early));
  for (const StreamTable* table : plan.deleted) {
    if (early.contains(table)) CO_RETURN_IF_ERROR(co_await SendAllRows(table, RowOp::kDelete));
  }
  if (!early.empty()) {
    // The kept tables are of the later catalog, but the log begins with the earlier one.
    std::swap(catalog_, next);
    plugin_->ForgetTables();
    const SqlStatus sent = co_await SendEarlyDeletes(plan.kept, &early);
    std::swap(catalog_, next);
    plugin_->ForgetTables();
    CO_RETURN_IF_ERROR(sent);
  }
  const kv::Span leading = LeadingEntriesOf(options_.database);
  for (const auto& [key, entries] : next.entries) {
    if (!leading.Contains(key) || catalog_.entries.contains(key)) continue;
    LogDecoder decoder = NewDecoder(commit, next.tables.get());
    CO_RETURN_IF_ERROR(decoder.Add(entries));
    CO_RETURN_IF_ERROR(decoder.Finish());
  }
  SqlStatus status = co_await SendLogInPages(next.tables.get());
  if (status.has_value()) status = co_await SendChangesOf(plan.replaced, &early);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.deleted) {
    if (!early.contains(table)) CO_RETURN_IF_ERROR(co_await SendAllRows(table, RowOp::kDelete));
  }
  catalog_ = std::move(next);
  plugin_->ForgetTables();
  Truncation truncation;
  for (const StreamTable* table : plan.truncated) truncation.tables.push_back(table->published);
  writer_.Truncate(commit, *catalog_.tables, truncation);
  status = co_await SendChangesOf(plan.kept, &early);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.filled) {
    status = co_await SendAllRows(table, RowOp::kInsert);
    CO_RETURN_IF_ERROR(status);
  }
  catalog_commits_.erase(commit);
  EndCommit(commit);
  co_return status;
}

Task<SqlStatus> ChangeFeed::SendEarlyDeletes(Tables tables, const TableSet* early) {
  for (const StreamTable* table : tables) {
    if (!early->contains(table)) continue;
    CO_RETURN_IF_ERROR(co_await SendPass(table, RowOp::kDelete, ChangedKeys::kRemoved));
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::SendChangesOf(Tables tables, const TableSet* early) {
  ChangeWindow window(resolved_, resolved_.Next());
  const SqlStatus gathered = co_await Gather(tables, &window);
  CO_RETURN_IF_ERROR(gathered);
  if (window.collapsed()) co_return co_await SendInPasses(std::move(tables), early);
  std::vector<StreamChange> changes = window.Take();
  std::erase_if(changes, [early](const StreamChange& one) {
    return !one.change.value.has_value() && early->contains(one.table);
  });
  auto rows = OrderTransaction(changes);
  co_return co_await SendRows(resolved_.Next(), std::move(rows));
}

Task<SqlStatus> ChangeFeed::SendInPasses(Tables tables, const TableSet* early) {
  for (const RowOp pass : kApplyOrder) {
    for (const StreamTable* table : tables) {
      const ChangedKeys keys = early->contains(table) ? ChangedKeys::kPresent : ChangedKeys::kAll;
      CO_RETURN_IF_ERROR(co_await SendPass(table, pass, keys));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::SendPass(const StreamTable* table, RowOp pass, ChangedKeys keys) {
  const kv::Timestamp commit = resolved_.Next();
  for (std::vector<kv::Span> span(1, table->span());;) {
    CO_ASSIGN_OR_RETURN(auto pages, co_await ReadPages(span, resolved_, commit));
    std::erase_if(pages[0].changes, [keys](const kv::Change& change) {
      return keys == (change.value.has_value() ? ChangedKeys::kRemoved : ChangedKeys::kPresent);
    });
    auto rows = ChangesOfPass(*table, pages[0].changes, pass);
    const SqlStatus sent = co_await SendRows(commit, std::move(rows));
    if (!sent.has_value() || !pages[0].resume.has_value()) co_return sent;
    span[0].start = *pages[0].resume;
  }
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
    CO_RETURN_IF_ERROR(writer_.Change(commit, *catalog_.tables, row));
    CO_RETURN_IF_ERROR(co_await SendIfFull());
  }
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::SendIfFull() {
  if (queue_.bytes() < kQueuedBytesMax) co_return SqlStatus();
  co_return co_await consumer_->Send(queue_.Take());
}

void ChangeFeed::EndCommit(kv::Timestamp commit) {
  writer_.End();
  resolved_ = commit;
}

}  // namespace steno::sql
