#include "kv/range/intents/deferred_writes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"
#include "kv/api/keys.h"

namespace steno::range {
namespace {

using storage::Cf;
using storage::WriteBatch;

absl::string_view Hashed(kv::KeyView key) {
  return {key.data(), key.size()};
}

}  // namespace

DeferredWrites::DeferredWrites(kv::RangeId range)
    : applied_key_(kv::keys::RangeApplied(range)),
      txn_records_(kv::keys::TxnRecords(range).start) {}

void DeferredWrites::Defer(const IntentTable& before, int64_t now_ns, WriteBatch* applied) {
  if (empty()) since_ns_ = now_ns;
  WriteBatch now;
  bool changes_range = false;
  applied->ForEach([&](const WriteBatch::Op& op) {
    if (op.cf == Cf::kLocal) {
      if (kv::keys::IsByKey(op.key)) return Add(before, op);
      if (op.key == applied_key_) return void(applied_.assign(op.value));
      changes_range = changes_range || !op.key.starts_with(txn_records_);
    }
    now.Add(op);
  });
  CHECK(!empty()) << "commands without the applied state";
  if (changes_range || entries_.size() >= kKeysMax || bytes_ >= kBytesMax) now.Append(Take());
  *applied = std::move(now);
}

void DeferredWrites::Add(const IntentTable& before, const WriteBatch::Op& op) {
  CHECK(op.kind != WriteBatch::OpKind::kDeleteRange);
  const auto [it, is_new] = entries_.try_emplace(Hashed(op.key));
  Entry& entry = it->second;
  const bool puts = op.kind == WriteBatch::OpKind::kPut;
  if (is_new) entry.replaces = !puts || before.MayHave(op.key);
  if (entry.value.has_value()) bytes_ -= entry.value->size();
  if (puts) {
    entry.value = op.value;
    bytes_ += op.value.size();
  } else if (entry.replaces) {
    entry.value.reset();
  } else {
    entries_.erase(it);
  }
}

WriteBatch DeferredWrites::Take() {
  WriteBatch batch = BeginWrite();
  FinishWrite();
  return batch;
}

void DeferredWrites::FinishWrite() {
  is_being_written_ = false;
  applied_.clear();
  entries_.clear();
  bytes_ = 0;
}

WriteBatch DeferredWrites::BeginWrite() {
  is_being_written_ = true;
  WriteBatch batch;
  if (empty()) return batch;
  // The engine finds the place of a key sooner behind the last one.
  std::vector<std::pair<kv::KeyView, const Entry*>> sorted;
  sorted.reserve(entries_.size());
  for (const auto& [key, entry] : entries_) sorted.emplace_back(key, &entry);
  std::ranges::sort(sorted);
  for (const auto& [key, entry] : sorted) {
    if (entry->value.has_value()) {
      batch.Put(Cf::kLocal, key, *entry->value);
    } else {
      batch.Delete(Cf::kLocal, key);
    }
  }
  batch.Put(Cf::kLocal, applied_key_, applied_);
  return batch;
}

const std::optional<std::string>* DeferredWrites::Find(kv::KeyView local) const {
  const auto it = entries_.find(Hashed(local));
  return it == entries_.end() ? nullptr : &it->second.value;
}

}  // namespace steno::range
