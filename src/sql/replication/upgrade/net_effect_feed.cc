#include "sql/replication/upgrade/net_effect_feed.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <memory>
#include <utility>

#include "sql/changes/upgrade/net_effects.h"

namespace steno::sql {
namespace {

constexpr size_t kParallelReadsMax = 8;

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

bool HasUnloggedTable(const StreamCatalog& catalog) {
  return std::ranges::any_of(catalog.tables(),
                             [](const StreamTable& table) { return !table.stored->streamed; });
}

Task<SqlStatus> NetEffectFeed::GatherWindow(ChangeWindow* window) {
  for (const StreamTable& table : feed_.catalog_.tables->tables()) {
    if (!table.stored->streamed) unlogged_.push_back(&table);
  }
  early_ = PublishedThrough(RootsOfLoggedPartitions(*feed_.catalog_.tables), unlogged_);
  return Gather(unlogged_, window);
}

Task<SqlStatus> NetEffectFeed::SendLargeCommit() {
  CO_RETURN_IF_ERROR(co_await SendEarlyDeletes(unlogged_, &early_));
  CO_RETURN_IF_ERROR(co_await feed_.SendLogInPages(/*after=*/nullptr));
  co_return co_await SendChangesOf(unlogged_, &early_);
}

Task<SqlStatus> NetEffectFeed::Gather(Tables tables, ChangeWindow* window) {
  std::deque<std::pair<const StreamTable*, kv::Span>> unread;
  for (const StreamTable* table : tables) unread.emplace_back(table, table->span());
  while (!unread.empty() && !window->collapsed()) {
    std::vector<kv::Span> spans;
    for (size_t i = 0; i < std::min(unread.size(), kParallelReadsMax); ++i) {
      spans.push_back(unread[i].second);
    }
    CO_ASSIGN_OR_RETURN(auto pages,
                        co_await feed_.ReadPages(spans, window->after(), window->upto()));
    for (kv::ChangePage& page : pages) {
      const auto [table, span] = std::move(unread.front());
      unread.pop_front();
      feed_.AddToWindow(table, std::move(page.changes), window);
      if (page.resume.has_value()) unread.emplace_back(table, kv::Span{*page.resume, span.end});
    }
  }
  co_return SqlStatus();
}

// The changes are in the order of ChangeWindow::Take.
Task<SqlStatus> NetEffectFeed::SendCommit(std::span<const StreamChange> changes) {
  const kv::Timestamp commit = changes[0].change.ts;
  const auto log = std::ranges::find(changes, nullptr, &StreamChange::table);
  CO_ASSIGN_OR_RETURN(std::vector<RowChange> rows, OrderTransaction({changes.begin(), log}));
  const auto first_early =
      std::stable_partition(rows.begin(), rows.end(), [this](const RowChange& row) {
        return row.op != RowOp::kDelete || !early_.contains(row.table);
      });
  if (first_early != rows.end()) {
    std::vector<RowChange> deletes(std::make_move_iterator(first_early),
                                   std::make_move_iterator(rows.end()));
    rows.erase(first_early, rows.end());
    CO_RETURN_IF_ERROR(co_await SendRows(commit, std::move(deletes)));
  }
  const std::span<const StreamChange> chunks(log, changes.end());
  CO_RETURN_IF_ERROR(co_await feed_.SendChunks(commit, chunks));
  co_return co_await SendRows(commit, std::move(rows));
}

Task<SqlResult<NetEffectFeed::TableSet>> NetEffectFeed::FindEarlyTables(
    const CatalogCommit* plan, const StreamCatalog* after) {
  std::set<DescriptorId> roots = RootsOfLoggedPartitions(*feed_.catalog_.tables);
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
    ChangeWindow window(feed_.resolved_, feed_.resolved_.Next());
    CO_RETURN_IF_ERROR(co_await Gather(Tables(1, table), &window));
    if (window.collapsed() || !window.Take().empty()) early.erase(rewritten);
  }
  early.merge(PublishedThrough(roots, plan->replaced));
  early.merge(PublishedThrough(roots, plan->deleted));
  co_return early;
}

Task<SqlStatus> NetEffectFeed::SendCatalogCommit(DecodingCatalog next) {
  const kv::Timestamp commit = feed_.resolved_.Next();
  const CatalogCommit plan = PlanCatalogCommit(*feed_.catalog_.tables, *next.tables);
  CO_ASSIGN_OR_RETURN(const TableSet early, co_await FindEarlyTables(&plan, next.tables.get()));
  CO_RETURN_IF_ERROR(co_await SendEarlyDeletes(plan.replaced, &early));
  for (const StreamTable* table : plan.deleted) {
    if (early.contains(table)) CO_RETURN_IF_ERROR(co_await SendAllRows(table, RowOp::kDelete));
  }
  if (!early.empty()) {
    // The kept tables are of the later catalog, but the log begins with the earlier one.
    feed_.SwapCatalog(&next);
    const SqlStatus sent = co_await SendEarlyDeletes(plan.kept, &early);
    feed_.SwapCatalog(&next);
    CO_RETURN_IF_ERROR(sent);
  }
  SqlStatus status = co_await feed_.SendLogOfCatalogCommit(&next);
  if (status.has_value()) status = co_await SendChangesOf(plan.replaced, &early);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.deleted) {
    if (!early.contains(table)) CO_RETURN_IF_ERROR(co_await SendAllRows(table, RowOp::kDelete));
  }
  feed_.SwapCatalog(&next);
  Truncation truncation;
  for (const StreamTable* table : plan.truncated) truncation.tables.push_back(table->published);
  feed_.writer_.Truncate(commit, *feed_.catalog_.tables, truncation);
  status = co_await SendChangesOf(plan.kept, &early);
  CO_RETURN_IF_ERROR(status);
  for (const StreamTable* table : plan.filled) {
    status = co_await SendAllRows(table, RowOp::kInsert);
    CO_RETURN_IF_ERROR(status);
  }
  co_return status;
}

Task<SqlStatus> NetEffectFeed::SendEarlyDeletes(Tables tables, const TableSet* early) {
  for (const StreamTable* table : tables) {
    if (!early->contains(table)) continue;
    CO_RETURN_IF_ERROR(co_await SendPass(table, RowOp::kDelete, ChangedKeys::kRemoved));
  }
  co_return SqlStatus();
}

Task<SqlStatus> NetEffectFeed::SendChangesOf(Tables tables, const TableSet* early) {
  ChangeWindow window(feed_.resolved_, feed_.resolved_.Next());
  const SqlStatus gathered = co_await Gather(tables, &window);
  CO_RETURN_IF_ERROR(gathered);
  if (window.collapsed()) co_return co_await SendInPasses(std::move(tables), early);
  std::vector<StreamChange> changes = window.Take();
  std::erase_if(changes, [early](const StreamChange& one) {
    return !one.change.value.has_value() && early->contains(one.table);
  });
  auto rows = OrderTransaction(changes);
  co_return co_await SendRows(feed_.resolved_.Next(), std::move(rows));
}

Task<SqlStatus> NetEffectFeed::SendInPasses(Tables tables, const TableSet* early) {
  for (const RowOp pass : kApplyOrder) {
    for (const StreamTable* table : tables) {
      const ChangedKeys keys = early->contains(table) ? ChangedKeys::kPresent : ChangedKeys::kAll;
      CO_RETURN_IF_ERROR(co_await SendPass(table, pass, keys));
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> NetEffectFeed::SendPass(const StreamTable* table, RowOp pass, ChangedKeys keys) {
  const kv::Timestamp commit = feed_.resolved_.Next();
  for (std::vector<kv::Span> span(1, table->span());;) {
    CO_ASSIGN_OR_RETURN(auto pages, co_await feed_.ReadPages(span, feed_.resolved_, commit));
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
Task<SqlStatus> NetEffectFeed::SendAllRows(const StreamTable* table, RowOp op) {
  const bool inserts = op == RowOp::kInsert;
  const kv::Timestamp commit = feed_.resolved_.Next();
  const std::unique_ptr<kv::Txn> txn = feed_.env_.db->Begin(
      {.label = "change stream", .read_only = true, .as_of = inserts ? commit : feed_.resolved_});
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
    if (sent.has_value()) sent = co_await feed_.consumer_->Idle();
    CO_RETURN_IF_ERROR(sent);
    if (!page->resume.has_value()) break;
    span.start = *page->resume;
  }
  co_await txn->Rollback();
  co_return SqlStatus();
}

Task<SqlStatus> NetEffectFeed::SendRows(kv::Timestamp commit,
                                        SqlResult<std::vector<RowChange>> rows) {
  CO_RETURN_IF_ERROR(rows);
  for (const RowChange& row : *rows) {
    CO_RETURN_IF_ERROR(feed_.writer_.Change(commit, *feed_.catalog_.tables, row));
    CO_RETURN_IF_ERROR(co_await feed_.SendIfFull());
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
