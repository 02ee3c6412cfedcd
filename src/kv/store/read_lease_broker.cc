#include "kv/store/read_lease_broker.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "kv/cluster/clock_monitor.h"
#include "kv/cluster/field_codec.h"

namespace steno::cluster {

template <>
struct FieldsOf<range::ReadLeaseMessage> {
  static auto Tie(auto& m) {
    return std::tie(m.kind, m.range, m.id, m.until, m.floor, m.index, m.generation, m.duration_ns,
                    m.indexes);
  }
};

}  // namespace steno::cluster

namespace steno::store {
namespace {

constexpr int64_t kDemandWindowNs = 1'000'000'000;
constexpr int64_t kAskPauseNsMin = 100'000'000;
constexpr int64_t kAskPauseNsMax = 800'000'000;
constexpr int64_t kRenewAheadNs = 250'000'000;
constexpr size_t kCountedIndexesMax = 256;
constexpr int64_t kForgetDemandNs = 60'000'000'000;
// Each costs a store about five asks and grants a second.
constexpr size_t kIdleRenewalsMax = 32;

// A grant lasts for at least 430 ms less the leader's round trip, counted from its ask. The next
// one has to arrive by then.
int64_t RenewalIntervalNs(int64_t round_trip_ns) {
  return std::clamp<int64_t>(350'000'000 - 2 * round_trip_ns, 50'000'000, 200'000'000);
}

}  // namespace

std::vector<kv::RangeId> ChooseRenewals(std::vector<std::pair<int64_t, kv::RangeId>> read_ns,
                                        int64_t now_ns) {
  std::ranges::sort(read_ns, std::greater<>());
  std::vector<kv::RangeId> chosen;
  size_t idle = 0;
  for (const auto& [at_ns, range] : read_ns) {
    if (at_ns < now_ns - kForgetDemandNs && ++idle > kIdleRenewalsMax) break;
    chosen.push_back(range);
  }
  return chosen;
}

void ReadLeaseBroker::Review(range::Replica* replica) {
  if (replica->read_leases().AreStanding()) standing_.try_emplace(replica->range(), INT64_MIN);
}

void ReadLeaseBroker::Tick() {
  if (standing_.empty()) return;
  const int64_t now_ns = parts_.NowNs();
  if (now_ns < next_renewal_ns_) return;
  const int64_t round_trip_ns = parts_.options.clock_monitor->FarthestRoundTripUs() * 1000;
  next_renewal_ns_ = now_ns + RenewalIntervalNs(round_trip_ns) - parts_.options.tick_ns / 2;
  std::erase_if(standing_, [this](const auto& entry) {
    range::Replica* const replica = parts_.replicas.Find(entry.first);
    return replica == nullptr || !replica->read_leases().AreStanding();
  });
  // Such a node may not answer the recall.
  if (!parts_.health.CheckServing().ok() || parts_.health.draining()) return;
  std::vector<std::pair<int64_t, kv::RangeId>> read_ns;
  {
    absl::MutexLock lock(&mu_);
    for (auto& [range, at_ns] : standing_) {
      const auto demand = demands_.find(range);
      if (demand != demands_.end() && demand->second.rate.reads > 0) {
        at_ns = demand->second.rate.window_ns;
      }
      if (parts_.replicas.Find(range)->raft().role() != raft::Role::kLeader)
        read_ns.emplace_back(at_ns, range);
    }
  }
  for (const kv::RangeId range : ChooseRenewals(std::move(read_ns), now_ns)) Ask(range, {});
}

void ReadLeaseBroker::Rate::Count(int64_t now_ns, int64_t reads_min) {
  if (now_ns - window_ns > kDemandWindowNs) {
    window_ns = now_ns;
    reads = 0;
  }
  if (++reads >= reads_min) wanted_until_ns = now_ns + kDemandWindowNs;
}

kv::Borrowed ReadLeaseBroker::NoteRead(kv::RangeId range, kv::KeyView key, bool is_first) {
  const kv::KeyView prefix = kv::keys::IndexPrefixOf(key);
  const int64_t reads_min = parts_.options.tuning.read_lease_reads_min;
  const int64_t now_ns = parts_.NowNs();
  bool asks = false;
  std::vector<kv::Key> wanted;
  kv::Borrowed borrowed = kv::Borrowed::kNothing;
  {
    absl::MutexLock lock(&mu_);
    if (now_ns - pruned_ns_ > kForgetDemandNs) {
      absl::erase_if(demands_, [this](const auto& entry) ABSL_NO_THREAD_SAFETY_ANALYSIS {
        return entry.second.rate.window_ns < pruned_ns_ &&
               entry.second.borrowed_until_ns < pruned_ns_;
      });
      pruned_ns_ = now_ns;
    }
    Demand& demand = demands_[range];
    if (is_first) demand.rate.Count(now_ns, reads_min);
    if (const auto index = demand.indexes.find(prefix); index != demand.indexes.end()) {
      index->second.Count(now_ns, reads_min);
    } else if (demand.indexes.size() < kCountedIndexesMax) {
      demand.indexes[kv::Key(prefix)].Count(now_ns, reads_min);
    }
    asks = now_ns < demand.rate.wanted_until_ns && now_ns >= demand.next_ask_ns;
    if (asks) {
      demand.pause_ns = std::clamp(demand.pause_ns * 2, kAskPauseNsMin, kAskPauseNsMax);
      demand.next_ask_ns = now_ns + demand.pause_ns;
      std::erase_if(demand.indexes, [now_ns](const auto& index) {
        return now_ns - index.second.window_ns > 2 * kDemandWindowNs;
      });
      for (const auto& [index, rate] : demand.indexes) {
        if (now_ns < rate.wanted_until_ns) wanted.push_back(index);
      }
    }
    const bool has_lease = now_ns < demand.borrowed_until_ns;
    if (has_lease && demand.borrowed_indexes.empty()) {
      borrowed = kv::Borrowed::kRange;
    } else if (has_lease &&
               std::ranges::binary_search(demand.borrowed_indexes, prefix, std::less<>())) {
      borrowed = kv::Borrowed::kIndex;
    }
  }
  if (asks) {
    parts_.strand.Post(parts_.replicas.ShardOf(range),
                       [this, range, wanted] { Ask(range, wanted); });
  }
  return borrowed;
}

void ReadLeaseBroker::Ask(kv::RangeId range, std::vector<kv::Key> indexes) {
  range::Replica* const replica = parts_.replicas.Find(range);
  if (replica == nullptr) return;
  replica->read_leases().Ask(std::move(indexes));
}

void ReadLeaseBroker::Send(kv::NodeId to, const range::ReadLeaseMessage& message) const {
  parts_.options.messenger->SendReadLease(to, cluster::EncodeFields(message));
}

void ReadLeaseBroker::OnMessage(kv::NodeId from, std::string_view bytes) {
  const auto message = cluster::DecodeFields<range::ReadLeaseMessage>(bytes);
  if (!message.has_value()) return;  // as if it were lost
  parts_.strand.Dispatch(parts_.replicas.ShardOf(message->range),
                         [this, from, decoded = *message] { Deliver(from, decoded); });
}

void ReadLeaseBroker::Deliver(kv::NodeId from, const range::ReadLeaseMessage& message) {
  using Kind = range::ReadLeaseMessage::Kind;
  RangeRecord* const record = parts_.replicas.FindRecord(message.range);
  int64_t borrowed_until_ns = INT64_MIN;
  std::vector<kv::Key> indexes;
  if (record != nullptr && record->replica != nullptr) {
    quiescer_->Sync(record);
    record->replica->OnReadLease(from, message);
    borrowed_until_ns = record->replica->read_leases().borrowed_until_ns();
    indexes = record->replica->read_leases().borrowed_indexes();
  }
  // Also without a replica, which may have served before it was removed. After a restart, the
  // clock is past what was served only once the node may serve.
  if (message.kind == Kind::kRecall && parts_.health.CheckServing().ok()) {
    Send(from, {.kind = Kind::kRelease,
                .range = message.range,
                .id = message.id,
                .until = parts_.options.clock->Now().raw()});
  }
  absl::MutexLock lock(&mu_);
  // A standing lease comes before the first read.
  if (borrowed_until_ns != INT64_MIN) demands_.try_emplace(message.range);
  const auto demand = demands_.find(message.range);
  if (demand == demands_.end()) return;
  if (borrowed_until_ns > demand->second.borrowed_until_ns && message.kind == Kind::kGrant) {
    demand->second.pause_ns = 0;
    demand->second.next_ask_ns =
        std::max(message.id + kAskPauseNsMin, borrowed_until_ns - kRenewAheadNs);
  }
  demand->second.borrowed_until_ns = borrowed_until_ns;
  demand->second.borrowed_indexes = std::move(indexes);
}

}  // namespace steno::store
