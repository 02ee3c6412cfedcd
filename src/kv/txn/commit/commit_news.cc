#include "kv/txn/commit/commit_news.h"

#include <utility>

#include "kv/txn/commit/commit_round.h"

namespace steno::txn {

CommitNews::Item::Item(CommitNews* news, const kv::TxnId& txn, kv::Timestamp ts,
                       const std::vector<kv::Span>& spans)
    : entries_(news->entries_), txn_(txn) {
  const TxnContext& context = *news->context_;
  {
    absl::MutexLock lock(&entries_->mu);
    entries_->by_txn[txn_] = {ts, spans};
  }
  context.background->Start(context.executor, news->Announce(txn_, ts, spans));
}

CommitNews::Item::~Item() {
  absl::MutexLock lock(&entries_->mu);
  entries_->by_txn.erase(txn_);
}

bool CommitNews::OnMet(const kv::IntentMet& met) {
  if (!met.committed_at.empty()) return false;
  Entry entry;
  {
    absl::MutexLock lock(&entries_->mu);
    const auto it = entries_->by_txn.find(met.txn);
    // Otherwise it is still staging, is being announced, or is settled.
    const bool was_lost =
        it != entries_->by_txn.end() && std::exchange(it->second.is_announced, false);
    if (!was_lost) return true;
    entry = it->second;
  }
  context_->background->Start(context_->executor,
                              Announce(met.txn, entry.committed_at, std::move(entry.spans)));
  return true;
}

Task<void> CommitNews::Announce(kv::TxnId txn, kv::Timestamp ts, std::vector<kv::Span> spans) {
  std::vector<kv::BatchRequest> news(1);
  news[0].txn = {.id = txn, .read_ts = ts, .uncertainty_limit = ts};
  news[0].requests.emplace_back(kv::CommittedRequest{.spans = std::move(spans)});
  // It travels like a check, in one request for each node.
  CommitRound round(context_, news, nullptr);
  // If it fails, a request that finds an intent asks for it again.
  (void)co_await round.CheckAhead();
  absl::MutexLock lock(&entries_->mu);
  const auto it = entries_->by_txn.find(txn);
  if (it != entries_->by_txn.end()) it->second.is_announced = true;
}

}  // namespace steno::txn
