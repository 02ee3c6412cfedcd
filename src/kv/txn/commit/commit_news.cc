#include "kv/txn/commit/commit_news.h"

#include <algorithm>

namespace steno::txn {

CommitNews::Item::Item(CommitNews* news, const kv::TxnId& txn)
    : news_(news), entries_(news->entries_), txn_(txn) {
  absl::MutexLock lock(&entries_->mu);
  entries_->by_txn.try_emplace(txn_);
}

CommitNews::Item::~Item() {
  absl::MutexLock lock(&entries_->mu);
  entries_->by_txn.erase(txn_);
}

void CommitNews::Item::Committed(kv::Timestamp ts, const std::vector<kv::Span>& spans) {
  std::vector<kv::Span> met;
  {
    absl::MutexLock lock(&entries_->mu);
    Entry& entry = entries_->by_txn[txn_];
    entry.committed_at = ts;
    entry.spans = spans;
    met = SpansOf(entry, std::move(entry.met));
  }
  if (!met.empty()) news_->Tell(txn_, ts, std::move(met));
}

bool CommitNews::OnMet(const kv::IntentMet& met) {
  if (!met.committed_at.empty() || !features_->Has(kv::Feature::kCommitNews)) return false;
  kv::Timestamp ts;
  std::vector<kv::Span> spans;
  {
    absl::MutexLock lock(&entries_->mu);
    const auto it = entries_->by_txn.find(met.txn);
    // It is settled, or waits for no turn.
    if (it == entries_->by_txn.end()) return true;
    Entry& entry = it->second;
    if (entry.committed_at.empty()) {
      if (std::ranges::find(entry.met, met.key) == entry.met.end()) entry.met.push_back(met.key);
      return true;
    }
    ts = entry.committed_at;
    spans = SpansOf(entry, {met.key});
  }
  Tell(met.txn, ts, std::move(spans));
  return true;
}

std::vector<kv::Span> CommitNews::SpansOf(const Entry& entry, std::vector<kv::Key> keys) {
  if (std::ranges::find(keys, kv::Key()) != keys.end()) return entry.spans;
  std::vector<kv::Span> spans;
  spans.reserve(keys.size());
  for (kv::Key& key : keys) spans.push_back(kv::Span::Point(std::move(key)));
  return spans;
}

void CommitNews::Tell(const kv::TxnId& txn, kv::Timestamp ts, std::vector<kv::Span> spans) {
  const auto tell = [](Router* router, kv::TxnId id, kv::Timestamp at,
                       kv::CommittedRequest request) -> Task<void> {
    // Where it is lost, who waits has the transaction settled after a while.
    (void)co_await router->Ask(id, at, std::move(request));
  };
  scope_->Start(executor_, tell(router_, txn, ts, {.spans = std::move(spans)}));
}

}  // namespace steno::txn
