#include "sql/services/job_lease.h"

#include <optional>

#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/sql_retries.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr char kJobLeaseTag = 'j';
constexpr uint8_t kJobLeaseVersion = 1;
constexpr kv::GetOptions kLockJobLease = {
    .lock = kv::LockStrength::kExclusive, .newest = true, .always_locks = true};

kv::Key JobExpiryKey(const std::string& name) {
  return kv::Key{kv::keys::kSystemPrefix, kJobLeaseTag, 'e'} + name;
}

kv::Key JobFenceKey(const std::string& name) {
  return kv::Key{kv::keys::kSystemPrefix, kJobLeaseTag, 'f'} + name;
}

Task<SqlResult<std::optional<std::string>>> GetJobRecord(kv::Txn* txn, kv::Key key,
                                                         kv::GetOptions options) {
  kv::KvResult<kv::GetResult> read = co_await txn->Get(std::move(key), options);
  if (!read.has_value()) co_return FromKvError(read.error());
  co_return std::move(read->value);
}

Task<SqlResult<UseLease>> GetJobLease(kv::Txn* txn, std::string name, kv::GetOptions options) {
  CO_ASSIGN_OR_RETURN(const auto bytes, co_await GetJobRecord(txn, JobExpiryKey(name), options));
  if (!bytes.has_value()) co_return UseLease();
  RecordReader r(*bytes);
  r.Require(r.U8() == kJobLeaseVersion);
  const UseLease lease = ReadUseLease(r);
  if (!r.AtEnd()) co_return errors::DataCorrupted("the lease of a job cannot be read");
  co_return lease;
}

}  // namespace

Task<SqlResult<UseLease>> ReadJobLease(kv::Txn* txn, std::string name) {
  return GetJobLease(txn, std::move(name), {});
}

void JobLease::PutExpiry(kv::Txn* txn) const {
  RecordWriter w;
  w.U8(kJobLeaseVersion);
  WriteUseLease(w, {token_, process_id_, db_->Now().wall_us() + kUseLeaseUs});
  txn->Put(JobExpiryKey(name_), w.Take());
}

Task<SqlResult<bool>> JobLease::Acquire(kv::Txn* txn) const {
  CO_ASSIGN_OR_RETURN(const UseLease stored, co_await GetJobLease(txn, name_, kLockJobLease));
  if (stored.token != token_ && stored.IsHeld(db_->Now().wall_us())) co_return false;
  // Waits for the fenced transactions of the previous holder.
  const auto locked = co_await GetJobRecord(txn, JobFenceKey(name_), kLockJobLease);
  if (!locked.has_value()) co_return locked.error();
  txn->Put(JobFenceKey(name_), std::to_string(token_));
  PutExpiry(txn);
  co_return true;
}

Task<SqlResult<bool>> JobLease::Fence(kv::Txn* txn) const {
  const kv::GetOptions shared{
      .lock = kv::LockStrength::kShared, .newest = true, .always_locks = true};
  CO_ASSIGN_OR_RETURN(const auto holder, co_await GetJobRecord(txn, JobFenceKey(name_), shared));
  co_return holder == std::to_string(token_);
}

Task<SqlStatus> JobLease::Release(kv::Txn* txn) const {
  CO_ASSIGN_OR_RETURN(const UseLease stored, co_await GetJobLease(txn, name_, kLockJobLease));
  if (stored.token != token_) co_return SqlStatus();
  const auto locked = co_await GetJobRecord(txn, JobFenceKey(name_), kLockJobLease);
  if (!locked.has_value()) co_return locked.error();
  txn->Delete(JobExpiryKey(name_));
  txn->Delete(JobFenceKey(name_));
  co_return SqlStatus();
}

Task<SqlResult<bool>> JobLease::RenewIn(kv::Txn* txn) const {
  CO_ASSIGN_OR_RETURN(const UseLease stored, co_await GetJobLease(txn, name_, kLockJobLease));
  if (stored.token != token_) co_return false;
  PutExpiry(txn);
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return FromKvError(committed.error());
  co_return true;
}

Task<SqlResult<bool>> JobLease::Renew() {
  for (kv::TxnRetries retries({.repeats_ambiguous = true});;) {
    // Destroying the transaction releases its lock if it has not committed.
    SqlResult<bool> renewed = false;
    {
      const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "lease of " + name_});
      renewed = co_await RenewIn(txn.get());
    }
    if (renewed.has_value() && !*renewed) lost_ = true;
    if (renewed.has_value() || !co_await retries.After(RetryKindOf(renewed.error()))) {
      co_return renewed;
    }
  }
}

Task<void> JobLease::KeepRenewing(std::weak_ptr<JobLease> lease) {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    const std::shared_ptr<JobLease> held = lease.lock();
    if (held == nullptr || held->lost()) co_return;
    // After a failure, the next renewal succeeds or finds that the lease is lost.
    (void)co_await held->Renew();
  }
}

}  // namespace steno::sql
