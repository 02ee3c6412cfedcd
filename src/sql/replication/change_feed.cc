#include "sql/replication/change_feed.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "sql/catalog/replication/leading_entries.h"
#include "sql/changes/log_merger.h"
#include "sql/replication/closing.h"
#include "sql/replication/upgrade/net_effect_feed.h"
#include "sql/schema/database/publications.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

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

}  // namespace

ChangeFeed::ChangeFeed(const ReplicationEnv& env, FeedOptions options,
                       std::unique_ptr<OutputPlugin> plugin, FeedConsumer* consumer)
    : env_(env),
      options_(std::move(options)),
      plugin_(std::move(plugin)),
      consumer_(consumer),
      memory_(env.memory),
      writer_(plugin_.get(), &queue_),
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
  std::vector<kv::Span> spans = {CatalogSpan()};
  for (const kv::TablespaceId log : catalog.tables->logs()) {
    spans.push_back(LogChunks({options_.database, log}));
  }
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

Task<SqlResult<kv::ChangePage>> ChangeFeed::ReadLog(kv::TablespaceId log, kv::Key from,
                                                    kv::Timestamp upto) {
  std::vector<kv::Span> span(1, LogChunks({options_.database, log}, upto));
  const bool resumes = !from.empty();
  if (resumes) span[0].start = std::move(from);
  if (span[0].start >= span[0].end) co_return kv::ChangePage();
  auto recent = co_await ReadPages(span, resolved_, upto);
  if (recent.has_value()) {
    std::erase_if(recent->front().changes, [](const kv::Change& one) { return !one.value; });
    co_return std::move(recent->front());
  }
  if (recent.error().sqlstate != kHistoryGoneState) co_return recent.error();
  LogScanner& scanner = old_logs_.try_emplace(log, env_.db).first->second;
  CO_ASSIGN_OR_RETURN(kv::ChangePage page,
                      co_await scanner.Read(span[0], resumes, resolved_, upto));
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
  // Only the first log has references, so each log is read once.
  for (std::set<kv::TablespaceId> unread = catalog_.tables->logs(); !unread.empty();) {
    const kv::TablespaceId log = unread.extract(unread.begin()).value();
    for (std::optional<kv::Key> from = ""; from.has_value() && !window->collapsed();) {
      CO_ASSIGN_OR_RETURN(kv::ChangePage page, co_await ReadLog(log, *from, window->upto()));
      for (const kv::Change& chunk : page.changes) {
        if (const auto other = ReferencedLog(chunk.key)) unread.insert(*other);
      }
      AddToWindow(nullptr, std::move(page.changes), window);
      from = std::move(page.resume);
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
  ChangeWindow window(resolved_, upto);
  std::optional<NetEffectFeed> net_effects;
  if (HasUnloggedTable(*catalog_.tables)) {
    net_effects.emplace(this);
    CO_RETURN_IF_ERROR(co_await net_effects->GatherWindow(&window));
  }
  CO_RETURN_IF_ERROR(co_await GatherLog(&window));
  if (window.collapsed()) {
    Task<SqlStatus> send = net_effects.has_value() ? net_effects->SendLargeCommit()
                                                   : SendLogInPages(/*after=*/nullptr);
    CO_RETURN_IF_ERROR(co_await send);
    EndCommit(resolved_.Next());
    co_return SqlStatus();
  }
  const std::vector<StreamChange> changes = window.Take();
  for (size_t begin = 0, end = 0; begin < changes.size(); begin = end) {
    if (full()) co_return SqlStatus();
    const kv::Timestamp commit = changes[begin].change.ts;
    while (end < changes.size() && changes[end].change.ts == commit) ++end;
    const auto of_commit = std::span(changes).subspan(begin, end - begin);
    Task<SqlStatus> send = net_effects.has_value() ? net_effects->SendCommit(of_commit)
                                                   : SendChunks(commit, of_commit);
    CO_RETURN_IF_ERROR(co_await send);
    EndCommit(commit);
  }
  resolved_ = window.upto();
  co_return SqlStatus();
}

LogDecoder ChangeFeed::NewDecoder(kv::Timestamp commit, const StreamCatalog* after) {
  return {commit, &catalog_, after, [this](const CatalogEntries& own) { return MakeCatalog(own); },
          &writer_};
}

Task<SqlStatus> ChangeFeed::SendChunks(kv::Timestamp commit, std::span<const StreamChange> chunks) {
  LogDecoder decoder = NewDecoder(commit, /*after=*/nullptr);
  for (const StreamChange& chunk : chunks) {
    CO_RETURN_IF_ERROR(decoder.Add(chunk.change.value.value_or("")));
    CO_RETURN_IF_ERROR(co_await SendIfFull());
  }
  co_return decoder.Finish();
}

Task<SqlStatus> ChangeFeed::SendLogInPages(const StreamCatalog* after) {
  const kv::Timestamp commit = resolved_.Next();
  LogDecoder decoder = NewDecoder(commit, after);
  for (LogMerger merger(catalog_.tables->logs());;) {
    if (const std::optional<LogMerger::PageRequest> needed = merger.NeededPage()) {
      CO_ASSIGN_OR_RETURN(kv::ChangePage page, co_await ReadLog(needed->log, needed->from, commit));
      merger.Add(needed->log, std::move(page));
      continue;
    }
    const std::optional<std::string> chunk = merger.Take();
    if (!chunk.has_value()) co_return decoder.Finish();
    CO_RETURN_IF_ERROR(decoder.Add(*chunk));
    CO_RETURN_IF_ERROR(co_await SendIfFull());
  }
}

Task<SqlStatus> ChangeFeed::SendCatalogCommit() {
  const kv::Timestamp commit = resolved_.Next();
  CO_ASSIGN_OR_RETURN(DecodingCatalog next, co_await LoadCatalog(commit));
  if (HasUnloggedTable(*catalog_.tables) || HasUnloggedTable(*next.tables)) {
    NetEffectFeed net_effects(this);
    CO_RETURN_IF_ERROR(co_await net_effects.SendCatalogCommit(std::move(next)));
  } else {
    CO_RETURN_IF_ERROR(co_await SendLogOfCatalogCommit(&next));
    SwapCatalog(&next);
  }
  catalog_commits_.erase(commit);
  EndCommit(commit);
  co_return SqlStatus();
}

Task<SqlStatus> ChangeFeed::SendLogOfCatalogCommit(const DecodingCatalog* next) {
  const kv::Span leading = LeadingEntriesOf(options_.database);
  for (const auto& [key, entries] : next->entries) {
    if (!leading.Contains(key) || catalog_.entries.contains(key)) continue;
    LogDecoder decoder = NewDecoder(resolved_.Next(), next->tables.get());
    CO_RETURN_IF_ERROR(decoder.Add(entries));
    CO_RETURN_IF_ERROR(decoder.Finish());
  }
  co_return co_await SendLogInPages(next->tables.get());
}

void ChangeFeed::SwapCatalog(DecodingCatalog* other) {
  std::swap(catalog_, *other);
  plugin_->ForgetTables();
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
