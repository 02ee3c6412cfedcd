// What Replica has to do with intents: requests that wait for one, and transactions that were left
// behind.
#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/range/replica.h"
#include "kv/range/staged.h"

namespace steno::range {
namespace {

// An intent that nobody has met for so long is told to the host, and so are so many at a time.
constexpr int64_t kLeftBehindNs = 5'000'000'000;
constexpr size_t kLeftBehindMax = 100;

}  // namespace

// True: the request waits without its latches, or was refused. Its locks stay.
bool Replica::WaitsForIntent(Pending* pending) {
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  const kv::TxnMeta& txn = pending->request.txn;
  if (pending->clock_at_arrival.empty()) {
    // What was acknowledged before the transaction began is not above this.
    pending->clock_at_arrival = options_.clock->Now();
    pending->arrived_ns = now_ns;
  }
  const kv::Timestamp limit =
      std::max(txn.read_ts, std::min(txn.uncertainty_limit, pending->clock_at_arrival));
  const auto passing = options_.host->Has(kv::Feature::kIntentTraces)
                           ? IntentTable::Passing::kSettles
                           : IntentTable::Passing::kWaits;
  std::optional<IntentTable::Wait> wait =
      intents_.WhyWait(pending->request, limit, passing, pending->arrived_ns, now_ns);
  if (!wait.has_value()) return false;
  const concurrency::RequestId id = pending->id;
  concurrency_.Finish(id);
  if (wait->refusal.has_value()) {
    Refuse(id, *std::move(wait->refusal));
  } else {
    const IntentTable::Held* const intent = intents_.Find(wait->key);
    if (intent != nullptr && !parked_.contains(wait->key)) {
      options_.host->OnIntentMet(
          {intent->txn, wait->key, intent->committed ? intent->ts : kv::Timestamp()});
    }
    auto node = requests_.extract(id);
    node.mapped()->look_again_ns = wait->until_ns;
    parked_.emplace(std::move(wait->key), std::move(node.mapped()));
  }
  DrainResumed();
  return true;
}

void Replica::ApplyIntents(const std::vector<IntentTable::Change>& changes) {
  if (changes.empty()) return;
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  for (const IntentTable::Change& change : changes) {
    bool wakes = !change.trace_of.valid() && parked_.contains(change.key);
    if (wakes && change.held.has_value()) {
      const IntentTable::Held* const before = intents_.Find(change.key);
      wakes = before == nullptr || before->txn != change.held->txn;
    }
    intents_.Apply(change, now_ns);
    if (wakes) WakeParkedAt(change.key);
  }
}

void Replica::WakeParkedAt(const kv::Key& key) {
  const auto [begin, end] = parked_.equal_range(key);
  for (auto it = begin; it != end; ++it) woken_.push_back(std::move(it->second));
  parked_.erase(begin, end);
}

void Replica::LearnCommitted(const kv::TxnMeta& txn, const kv::CommittedRequest& committed) {
  for (const kv::Span& span : committed.spans) {
    intents_.Learn(txn.id, txn.read_ts, span, [this](const kv::Key& key) { WakeParkedAt(key); });
  }
}

void Replica::WakeParked(int64_t now_ns) {
  intents_.DropReserved(now_ns);
  for (auto it = parked_.begin(); it != parked_.end();) {
    if (it->second->look_again_ns > now_ns) {
      ++it;
      continue;
    }
    woken_.push_back(std::move(it->second));
    it = parked_.erase(it);
  }
}

void Replica::SequenceWoken() {
  std::unique_ptr<Pending> again = std::move(woken_.front());
  woken_.pop_front();
  again->id = concurrency::RequestId(next_request_++);
  Sequence(std::move(again));
}

// Removes records of staged transactions that nobody needs any more, and tells of transactions
// whose gateway seems to have ended. A part of the records, as with the others; the next tick goes
// on.
void Replica::CollectStaged(kv::Timestamp safe, storage::WriteBatch* batch) {
  WriteDeferred();
  std::vector<kv::IntentInWay> left;
  const kv::Span records = kv::keys::ByKey(descriptor_.span);
  const auto it = options_.engine->NewIterator(storage::Cf::kLocal,
                                               {.lower = records.start, .upper = records.end});
  it->Seek(staged_from_.empty() ? records.start : staged_from_);
  for (int looked = 0; it->Valid() && looked < options_.collect_records_max; ++looked, it->Next()) {
    kv::Key anchor;
    kv::keys::ByKeyKind kind;
    CHECK(kv::keys::DecodeByKey(it->key(), &anchor, &kind)) << kv::Printable(it->key());
    if (kind != kv::keys::ByKeyKind::kRecord) continue;
    const std::optional<StagedRecord> record = StagedRecord::Decode(it->value());
    CHECK(record.has_value()) << "a damaged record of a staged transaction";
    if (record->expires_at >= safe) continue;
    const bool settled = record->state == kv::RecordState::kAborted ||
                         (record->state == kv::RecordState::kCommitted && record->writes.keys == 0);
    if (settled) {
      batch->Delete(storage::Cf::kLocal, it->key());
    } else if (left.size() < kLeftBehindMax) {
      const kv::StagedTxn owner{anchor, record->ts, record->expires_at};
      left.push_back({anchor, TxnOfKey(it->key()), record->ts, owner});
    }
  }
  staged_from_ = it->Valid() ? std::string(it->key()) : std::string();
  const int64_t now_ns = options_.clock->clock().MonotonicNs();
  intents_.VisitAll([&](const kv::Key& key, const IntentTable::Held& held) {
    const bool known = std::ranges::any_of(
        left, [&held](const kv::IntentInWay& other) { return other.txn == held.txn; });
    if (!known && now_ns - held.since_ns >= kLeftBehindNs) {
      left.push_back({key, held.txn, held.ts, held.owner});
    }
    return left.size() < kLeftBehindMax;
  });
  if (!left.empty()) options_.host->OnLeftBehind(std::move(left));
}

}  // namespace steno::range
