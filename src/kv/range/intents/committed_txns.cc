#include "kv/range/intents/committed_txns.h"

#include <algorithm>

#include "base/check.h"
#include "base/encoding.h"
#include "kv/api/keys.h"

namespace steno::range {
namespace {

kv::TxnId IdIn(std::string_view key, size_t prefix_bytes) {
  std::string_view rest = key.substr(prefix_bytes);
  kv::TxnId txn;
  CHECK(DecodeUint64(&rest, &txn.high) && DecodeUint64(&rest, &txn.low) && rest.empty())
      << "a damaged key: " << kv::Printable(key);
  return txn;
}

TxnRecord RecordOf(std::string_view bytes) {
  const std::optional<TxnRecord> record = TxnRecord::Decode(bytes);
  CHECK(record.has_value()) << "damaged transaction record";
  return *record;
}

}  // namespace

void CommittedTxns::Load(const storage::Reader& reader, kv::RangeId range) {
  records_.clear();
  const kv::Span all = kv::keys::TxnRecords(range);
  const auto it = reader.NewIterator(storage::Cf::kLocal, {.lower = all.start, .upper = all.end});
  for (it->Seek(all.start); it->Valid(); it->Next()) {
    records_.emplace(IdIn(it->key(), all.start.size()), RecordOf(it->value()));
  }
  CHECK(it->status().ok()) << it->status();
}

void CommittedTxns::AddChanges(const storage::WriteBatch& command, kv::RangeId range,
                               std::vector<Change>* changes) {
  const kv::Key prefix = kv::keys::TxnRecords(range).start;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kLocal || !op.key.starts_with(prefix)) return;
    std::optional<TxnRecord> record;
    if (op.kind == storage::WriteBatch::OpKind::kPut) record = RecordOf(op.value);
    changes->emplace_back(IdIn(op.key, prefix.size()), record);
  });
}

void CommittedTxns::Apply(const Change& change) {
  const auto& [txn, record] = change;
  if (record.has_value()) {
    records_.insert_or_assign(txn, *record);
  } else {
    records_.erase(txn);
  }
}

std::optional<kv::TxnId> CommittedTxns::Collect(const kv::TxnId& from, size_t looks_max,
                                                kv::Timestamp safe, kv::RangeId range,
                                                storage::WriteBatch* batch) const {
  const size_t removed_max = std::max(kRemovedMin, records_.size() / 100);
  size_t removed = 0;
  auto it = records_.lower_bound(from);
  for (size_t looked = 0; it != records_.end() && looked < looks_max && removed < removed_max;
       ++looked, ++it) {
    if (it->second.expires_at >= safe) continue;
    batch->Delete(storage::Cf::kLocal, kv::keys::TxnRecord(range, it->first));
    ++removed;
  }
  return it == records_.end() ? std::nullopt : std::optional(it->first);
}

const TxnRecord* CommittedTxns::Find(const kv::TxnId& txn) const {
  const auto it = records_.find(txn);
  return it == records_.end() ? nullptr : &it->second;
}

}  // namespace steno::range
