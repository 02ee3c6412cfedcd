#include "sql/services/open_loads.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/temporary.h"
#include "sql/services/load_records.h"

namespace steno::sql {
namespace {

std::map<kv::Key, int64_t> BytesByIndex(const kv::SortedRows& rows) {
  if (rows.empty()) return {};
  const kv::Key first(kv::keys::IndexPrefixOf(rows.first()));
  if (rows.last().starts_with(first)) return {{first, std::ssize(rows.bytes())}};
  std::map<kv::Key, int64_t> bytes;
  kv::SortedRows::Reader reader(rows);
  kv::KeyView key;
  std::string_view value;
  while (reader.Next(&key, &value)) {
    bytes[kv::Key(kv::keys::IndexPrefixOf(key))] += std::ssize(key) + std::ssize(value);
  }
  return bytes;
}

// The loader's own transaction has certainly not committed, and only a new one can succeed.
kv::Error AsLoaderError(kv::Error error) {
  if (error.kind == kv::ErrorKind::kAmbiguous || error.kind == kv::ErrorKind::kOldView) {
    error.kind = kv::ErrorKind::kRetry;
  }
  return error;
}

Task<kv::KvResult<bool>> RecordAndWrite(std::vector<Task<kv::KvResult<bool>>> records, kv::Txn* txn,
                                        kv::SortedRows rows, bool must_be_absent) {
  for (Task<kv::KvResult<bool>>& record : records) {
    const kv::KvResult<bool> recorded = co_await record;
    if (!recorded.has_value()) co_return AsLoaderError(recorded.error());
  }
  co_return co_await txn->BulkWrite(std::move(rows), must_be_absent);
}

}  // namespace

bool OpenLoads::IsCreated(const kv::Key& index) const {
  const kv::Span temporary{
      kv::keys::TableSpan(kv::keys::InDefaultTablespace(kFirstTemporaryId)).start,
      kv::keys::TableSpan(kv::keys::InDefaultTablespace(kTemporaryIdsEnd)).start};
  return !temporary.Contains(index) && std::ranges::count(*created_, index, &kv::Span::start) > 0;
}

Task<kv::KvResult<bool>> OpenLoads::Write(const std::shared_ptr<kv::Txn>& txn, kv::SortedRows rows,
                                          bool must_be_absent) {
  std::vector<Task<kv::KvResult<bool>>> records;
  for (const auto& [index, added] : BytesByIndex(rows)) {
    // A single leftover row would keep a dropped tablespace, and its ranges, for ever.
    const bool in_default = kv::keys::TablespaceOf(index) == kv::kDefaultTablespace;
    const int64_t threshold = in_default ? dropped_rows_->recorded_load_bytes() : 0;
    const int64_t total = bytes_[index] += added;
    const bool crosses = total > threshold && total - added <= threshold;
    if (!crosses || !IsCreated(index)) continue;
    recorded_.push_back(index);
    records.push_back(dropped_rows_->BeginLoad(index, txn));
  }
  if (records.empty()) return txn->BulkWrite(std::move(rows), must_be_absent);
  return RecordAndWrite(std::move(records), txn.get(), std::move(rows), must_be_absent);
}

Task<kv::KvResult<kv::Timestamp>> OpenLoads::Commit(kv::Txn* txn) const {
  txn->RelyOnGuards();
  for (const kv::Key& index : recorded_) {
    const kv::KvResult<bool> claimed = co_await ClaimLoad(txn, index);
    if (claimed.has_value()) continue;
    co_await txn->Rollback();
    co_return AsLoaderError(claimed.error());
  }
  co_return co_await txn->Commit();
}

}  // namespace steno::sql
