#include "kv/range/intents/record_collector.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"
#include "kv/api/keys.h"
#include "kv/range/intents/staged.h"

namespace steno::range {
namespace {

constexpr int64_t kCollectIntervalNs = 10'000'000'000;
// Intents older than this are reported to the host, so many at a time.
constexpr int64_t kLeftBehindNs = 5'000'000'000;
constexpr size_t kLeftBehindMax = 100;

}  // namespace

storage::WriteBatch RecordCollector::Collect() {
  // The range refuses a commit after its expiry, so no retry can ask for an older record.
  const kv::Timestamp safe = parts_.clock().Now().Plus(-parts_.clock().max_offset_us());
  storage::WriteBatch batch;
  if (staged_from_.empty()) {
    commits_from_ =
        parts_.state.committed().Collect(commits_from_.value_or(kv::TxnId()),
                                         static_cast<size_t>(parts_.options.collect_records_max),
                                         safe, parts_.options.range, &batch);
  }
  if (commits_from_.has_value()) return batch;
  CollectStaged(safe, &batch);
  if (staged_from_.empty()) {
    next_pass_ns_ = parts_.NowNs() + kCollectIntervalNs;
    CollectClearedSpans(parts_.state.gc_threshold(), &batch);
  }
  return batch;
}

void RecordCollector::CollectStaged(kv::Timestamp safe, storage::WriteBatch* batch) {
  parts_.WriteDeferred();
  std::vector<kv::IntentInWay> left;
  const kv::Span records = kv::keys::ByKey(parts_.state.descriptor().span);
  const auto it = parts_.options.engine->NewIterator(
      storage::Cf::kLocal, {.lower = records.start, .upper = records.end});
  it->Seek(staged_from_.empty() ? records.start : staged_from_);
  for (int looked = 0; it->Valid() && looked < parts_.options.collect_records_max;
       ++looked, it->Next()) {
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
  const int64_t now_ns = parts_.NowNs();
  parts_.state.intents().VisitAll([&](const kv::Key& key, const IntentTable::Held& held) {
    const bool known = std::ranges::any_of(
        left, [&held](const kv::IntentInWay& other) { return other.txn == held.txn; });
    if (!known && now_ns - held.since_ns >= kLeftBehindNs) {
      left.push_back({key, held.txn, held.ts, held.owner});
    }
    return left.size() < kLeftBehindMax;
  });
  if (!left.empty()) parts_.host().OnLeftBehind(std::move(left));
}

void RecordCollector::CollectClearedSpans(kv::Timestamp readable, storage::WriteBatch* batch) {
  if (parts_.state.cleared().oldest().empty() || readable <= parts_.state.cleared().oldest())
    return;
  const kv::Span records = kv::keys::ClearedSpans(parts_.options.range);
  const auto it = parts_.options.engine->NewIterator(
      storage::Cf::kLocal, {.lower = records.start, .upper = records.end});
  for (it->Seek(records.start); it->Valid(); it->Next()) {
    const std::optional<ClearedSpan> record = ClearedSpan::Decode(it->value());
    CHECK(record.has_value()) << "a damaged record of a cleared span";
    if (record->at < readable) batch->Delete(storage::Cf::kLocal, it->key());
  }
  parts_.state.cleared().ForgetBefore(readable);
}

}  // namespace steno::range
