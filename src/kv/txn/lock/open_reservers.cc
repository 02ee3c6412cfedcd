#include "kv/txn/lock/open_reservers.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

Task<void> SendReleaseOnce(Router* router, kv::NodeId node, kv::BatchRequest batch) {
  (void)co_await router->AskOnce(node, std::move(batch));
}

Task<void> SendHurry(Router* router, kv::BatchRequest batch) {
  (void)co_await router->Send(batch);
}

Task<void> SendOvertaken(Router* router, kv::TxnId txn, kv::Timestamp at, kv::WantsRequest notice) {
  (void)co_await router->AskGateway(txn, at, std::move(notice));
}

}  // namespace

template <typename Update>
void OpenReservers::WithOpen(const kv::TxnId& txn, Update update) {
  Shard& shard = ShardOf(txn);
  absl::MutexLock lock(&shard.mu);
  const auto it = shard.txns.find(txn);
  if (it != shard.txns.end() && !it->second.has_ended) update(it->second);
}

void OpenReservers::NoteActivity(const kv::TxnId& txn, bool sends, bool writes) {
  const int64_t now_ns = sends ? 0 : clock_->MonotonicNs();
  Shard& shard = ShardOf(txn);
  absl::MutexLock lock(&shard.mu);
  Open& open = shard.txns[txn];
  open.sends = sends;
  open.writes = writes;
  open.hurries = false;
  open.active_ns = now_ns;
  open.waits_at.clear();
}

void OpenReservers::NoteEntries(const kv::TxnId& txn, kv::RangeId range) {
  WithOpen(txn, [range](Open& open) { open.ranges.push_back(range); });
}

void OpenReservers::End(const kv::TxnId& txn, kv::RangeId released, bool is_urgent) {
  Ranges ranges;
  WithOpen(txn, [&](Open& open) {
    open.has_ended = true;
    ranges = std::move(open.ranges);
    is_urgent = is_urgent || !open.demands.empty();
  });
  for (const kv::RangeId range : ranges) {
    if (range == released) continue;
    if (is_urgent) {
      Release(range, {txn});
      continue;
    }
    bool starts = false;
    {
      absl::MutexLock lock(&mu_);
      starts = ended_.empty();
      ended_[range].push_back(txn);
    }
    if (starts) scope_->Spawn(executor_, ReleaseLater());
  }
}

void OpenReservers::Release(kv::RangeId range, std::vector<kv::TxnId> txns) {
  const kv::NodeId leaseholder = router_->ranges().Find(range).leaseholder;
  if (!leaseholder.valid()) return;
  kv::BatchRequest batch;
  batch.range = range;
  batch.txn.id = kNoTxn;
  batch.requests.emplace_back(kv::RollbackRequest{.reservers = std::move(txns)});
  scope_->Start(executor_, SendReleaseOnce(router_, leaseholder, std::move(batch)));
}

Task<void> OpenReservers::ReleaseLater() {
  co_await Sleep(kReleaseDelayNs);
  std::map<kv::RangeId, std::vector<kv::TxnId>> ended;
  {
    absl::MutexLock lock(&mu_);
    ended.swap(ended_);
  }
  for (auto& [range, txns] : ended) Release(range, std::move(txns));
}

std::vector<OpenReservers::Demand> OpenReservers::Forget(const kv::TxnId& txn) {
  Shard& shard = ShardOf(txn);
  absl::MutexLock lock(&shard.mu);
  auto node = shard.txns.extract(txn);
  if (node.empty()) return {};
  return std::move(node.mapped().demands);
}

void OpenReservers::Hurry(const kv::TxnId& txn) {
  kv::UnlockRequest stop;
  WithOpen(txn, [&stop](Open& open) {
    open.hurries = true;
    for (kv::Key& key : std::exchange(open.waits_at, {})) stop.keys.push_back({std::move(key), 0});
  });
  if (stop.keys.empty()) return;
  kv::BatchRequest batch;
  batch.txn.id = txn;
  batch.requests.emplace_back(std::move(stop));
  scope_->Spawn(executor_, SendHurry(router_, std::move(batch)));
}

void OpenReservers::HurryCommit(const kv::TxnId& txn) {
  bool commits = false;
  WithOpen(txn, [&commits](const Open& open) { commits = open.commits; });
  if (commits) Hurry(txn);
}

void OpenReservers::NoteCommit(const kv::TxnId& txn) {
  WithOpen(txn, [](Open& open) { open.commits = true; });
}

void OpenReservers::TellOvertaken(const std::vector<kv::TxnId>& passed, kv::Timestamp at,
                                  std::vector<kv::Span> reads) {
  constexpr size_t kToldSpansMax = 64;
  std::erase_if(
      reads, [](const kv::Span& span) { return !span.start.starts_with(kv::keys::kTablePrefix); });
  if (reads.empty()) return;
  reads.resize(std::min(reads.size(), kToldSpansMax));
  const kv::WantsRequest notice{.inquiry = kv::Inquiry::kOvertaken, .reads = std::move(reads)};
  for (const kv::TxnId& txn : passed)
    scope_->Start(executor_, SendOvertaken(router_, txn, at, notice));
}

std::optional<kv::Timestamp> OpenReservers::FindOvertaker(const kv::TxnId& txn,
                                                          const WriteBuffer& writes,
                                                          kv::Timestamp read_ts) {
  decltype(Open::overtakers) overtakers;
  WithOpen(txn, [&overtakers](const Open& open) { overtakers = open.overtakers; });
  const auto is_written = [&writes](const kv::Span& span) { return writes.HasIn(span); };
  for (const auto& [at, reads] : overtakers) {
    if (at > read_ts && std::ranges::any_of(reads, is_written)) return at;
  }
  return std::nullopt;
}

void OpenReservers::Answer(const kv::TxnMeta& txn, const kv::WantsRequest& request,
                           kv::WantsReply* reply) {
  const int64_t now_ns = clock_->MonotonicNs();
  WithOpen(txn.id, [&](Open& open) {
    const bool is_idle =
        !open.sends && now_ns - open.active_ns >= (open.writes ? kIdleWriterNs : kIdleReaderNs);
    reply->status = is_idle ? kv::TxnStatus::kIdle : kv::TxnStatus::kActive;
    reply->keys.insert(reply->keys.end(), open.waits_at.begin(), open.waits_at.end());
    if (request.inquiry == kv::Inquiry::kIsWaiting) {
      if (open.hurries) reply->status = kv::TxnStatus::kHurries;
      if (open.sends && std::ranges::count(open.waits_at, request.key) == 0) {
        open.waits_at.push_back(request.key);
      }
    }
    if (request.inquiry == kv::Inquiry::kOvertaken && open.overtakers.size() < kKeptMax) {
      open.overtakers.emplace_back(txn.read_ts, request.reads);
    }
    const bool by_writer = request.inquiry == kv::Inquiry::kWriterWaits;
    if (!by_writer && request.inquiry != kv::Inquiry::kReaderWaits) return;
    const kv::Key index(kv::keys::IndexPrefixOf(request.key));
    auto demand = std::ranges::find(open.demands, index, &Demand::index);
    if (demand == open.demands.end()) {
      if (open.demands.size() >= kKeptMax) return;
      demand = open.demands.insert(demand, Demand{index});
    }
    demand->by_writer = demand->by_writer || by_writer;
    demand->gave_up = demand->gave_up || is_idle;
  });
}

}  // namespace steno::txn
