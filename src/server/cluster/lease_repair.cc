#include "server/cluster/lease_repair.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"

namespace steno::server {
namespace {

constexpr size_t kLeaseRepairBatch = 512;

// Their ranges may have been recovered to different times, so none implies another.
struct LeaseRemains {
  std::vector<coord::KeyRecord> keys;  // without values
  std::vector<int64_t> leases;
  std::vector<kv::Key> rows;  // fences, and corrupt leases
};

std::vector<kv::Span> SpansWithLeases() {
  return {coord::AllKeyRows(), coord::AllLeaseRows(), coord::AllLeaseKeys()};
}

Task<kv::KvResult<bool>> MayHaveRevivedLeases(kv::Db* db, uint64_t generation) {
  std::vector<kv::Span> spans = SpansWithLeases();
  // While the first range was lost, an interrupted run could not record its lower generation.
  spans.push_back(kv::keys::IdCounters());
  for (const kv::Span& span : spans) {
    CO_ASSIGN_OR_RETURN(const std::vector<kv::RangeInfo> ranges, co_await db->Ranges(span));
    for (const kv::RangeInfo& range : ranges) {
      if (range.generation >= generation) co_return true;
    }
  }
  co_return false;
}

Task<kv::KvResult<LeaseRemains>> FindLeaseRemains(kv::Txn* txn) {
  LeaseRemains found;
  const kv::Span key_rows = coord::AllKeyRows();
  const kv::Span lease_rows = coord::AllLeaseRows();
  const auto add = [&](kv::KeyView row, std::string_view value) {
    if (key_rows.Contains(row)) {
      std::optional<coord::KeyRecord> key = coord::DecodeKey(row, value);
      if (!key.has_value() || key->lease == 0) return;
      std::string().swap(key->value);
      return found.keys.push_back(*std::move(key));
    }
    const auto lease = lease_rows.Contains(row) ? coord::DecodeLease(row, value) : std::nullopt;
    if (lease.has_value()) return found.leases.push_back(lease->id);
    found.rows.emplace_back(row);
  };
  for (kv::Span& span : SpansWithLeases()) {
    for (;;) {
      CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(span, {}));
      for (size_t i = 0; i < page.rows.rows.size(); ++i) add(page.rows.key(i), page.rows.value(i));
      if (!page.resume.has_value()) break;
      span.start = *page.resume;
    }
  }
  co_return found;
}

template <typename T>
std::span<const T> LeaseRepairBatchAt(const std::vector<T>& all, size_t first) {
  return std::span(all).subspan(first, std::min(kLeaseRepairBatch, all.size() - first));
}

Task<coord::KeysResult<bool>> DeleteLeasedKeys(coord::Keys* keys,
                                               std::span<const coord::KeyRecord> records) {
  using Deleted = coord::KeysResult<coord::TxnAnswer>;
  std::vector<Promise<Deleted>> answers;
  for (const coord::KeyRecord& record : records) {
    coord::TxnOp txn;
    txn.compares.push_back(
        {.range = {record.key}, .field = coord::Field::kLease, .number = record.lease});
    txn.success.emplace_back(coord::DeleteOp{.range = {record.key}});
    keys->Submit(std::move(txn), [answer = answers.emplace_back()](Deleted deleted) {
      answer.Set(std::move(deleted));
    });
  }
  for (const Promise<Deleted>& answer : answers) {
    const Deleted deleted = co_await answer.GetFuture();
    if (!deleted.has_value()) co_return deleted.error();
  }
  co_return true;
}

Task<kv::KvResult<bool>> DeleteLeaseRows(std::span<const kv::Key> rows, kv::Txn* txn) {
  for (const kv::Key& row : rows) txn->Delete(row);
  co_return true;
}

Task<coord::KeysResult<bool>> RevokeAllLeases(kv::Db* db, coord::Keys* keys) {
  const kv::TxnOptions reads{.label = "recovery", .read_only = true};
  auto found = co_await kv::RunInTxn<LeaseRemains>(db, reads, {}, FindLeaseRemains);
  if (!found.has_value()) co_return coord::FromKvError(found.error());
  // Waiters go before holders, so that none is granted a lock that it is about to lose.
  std::ranges::stable_sort(found->keys, std::greater(), &coord::KeyRecord::create_revision);
  for (size_t i = 0; i < found->keys.size(); i += kLeaseRepairBatch) {
    CO_RETURN_IF_ERROR(co_await DeleteLeasedKeys(keys, LeaseRepairBatchAt(found->keys, i)));
  }
  const kv::TxnOptions writes{.label = "recovery"};
  for (size_t i = 0; i < found->rows.size(); i += kLeaseRepairBatch) {
    const auto deleted = co_await kv::RunInTxn<bool>(
        db, writes, {}, std::bind_front(DeleteLeaseRows, LeaseRepairBatchAt(found->rows, i)));
    if (!deleted.has_value()) co_return coord::FromKvError(deleted.error());
  }
  co_return co_await keys->EndLeases(std::move(found->leases), INT64_MAX);
}

}  // namespace

Task<coord::KeysResult<bool>> RevokeOutdatedLeases(coord::Coordination* coordination,
                                                   uint64_t generation) {
  const kv::KvResult<bool> revived = co_await MayHaveRevivedLeases(coordination->db, generation);
  if (!revived.has_value()) co_return coord::FromKvError(revived.error());
  if (*revived) co_return co_await RevokeAllLeases(coordination->db, &coordination->keys);
  CO_ASSIGN_OR_RETURN(std::vector<int64_t> leases, co_await coordination->leases.List());
  std::erase_if(leases, [](int64_t lease) {
    return coord::OwnerOfLease(lease) != coord::LeaseOwner::kSqlLock;
  });
  co_return co_await coordination->keys.EndLeases(std::move(leases), INT64_MAX);
}

}  // namespace steno::server
