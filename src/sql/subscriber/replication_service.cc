#include "sql/subscriber/replication_service.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.h"
#include "sql/replication/log_maintenance.h"
#include "sql/replication/slots.h"
#include "sql/replication/subscriptions.h"
#include "sql/subscriber/initial_copy.h"
#include "sql/subscriber/publisher_log.h"
#include "sql/subscriber/stream_applier.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using JobPtr = std::shared_ptr<SubscriptionJob>;

constexpr int64_t kRetryAfterErrorUs = 2'000'000;

// Fills in the job and takes the lease, unless the subscription is not to run here.
Task<SqlStatus> ClaimIn(kv::Txn* txn, DescriptorId oid, uint64_t token, SubscriptionJob* job,
                        bool* claimed) {
  CO_ASSIGN_OR_RETURN(const auto subscription, co_await LockSubscription(txn, oid));
  CO_ASSIGN_OR_RETURN(const auto origin, co_await LockOrigin(txn, oid));
  CO_ASSIGN_OR_RETURN(const auto stored, co_await LockWorker(txn, oid));
  SubscriptionWorker worker = stored.value_or(SubscriptionWorker());
  const int64_t now_us = job->env.now_us();
  *claimed = subscription.has_value() && subscription->enabled && origin.has_value() &&
             now_us >= worker.lease.expires_us;
  if (!*claimed) co_return SqlStatus();
  worker.lease = {token, *job->process, now_us + kUseLeaseUs};
  PutWorker(txn, oid, worker);
  job->subscription = *subscription;
  job->origin = *origin;
  job->UpdateStatus([&](SubscriptionWorker& status) { status = worker; });
  co_return SqlStatus();
}

// Stores the job's status with `lease`, or stops the job if it has lost its own.
Task<SqlStatus> StoreStatusIn(kv::Txn* txn, SubscriptionJob* job, UseLease lease) {
  CO_ASSIGN_OR_RETURN(const auto stored, co_await LockWorker(txn, job->subscription.oid));
  SubscriptionWorker worker = job->status();
  if (!stored.has_value() || stored->lease.token != worker.lease.token) {
    job->Stop();
    co_return SqlStatus();
  }
  worker.lease = lease;
  PutWorker(txn, job->subscription.oid, worker);
  co_return SqlStatus();
}

// A failure is harmless: the lease expires, and a node starts the job again.
Task<void> StoreStatus(JobPtr job, UseLease lease) {
  TxnStep step = [&](kv::Txn* txn) { return StoreStatusIn(txn, job.get(), lease); };
  (void)co_await CommitWithRetries(job->env.db, std::move(step));
}

Task<void> RenewWorkerLease(std::weak_ptr<SubscriptionJob> running) {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    const JobPtr job = running.lock();
    if (job == nullptr) co_return;
    UseLease lease = job->status().lease;
    lease.expires_us = job->env.now_us() + kUseLeaseUs;
    co_await StoreStatus(job, lease);
  }
}

// Ends only with an error.
Task<SqlStatus> CopyAndApply(SubscriptionJob* job, bool* copying) {
  CO_RETURN_IF_ERROR(co_await job->CheckCurrent());
  CO_ASSIGN_OR_RETURN(auto tables, co_await CopyPendingTables(job));
  *copying = false;
  CO_ASSIGN_OR_RETURN(const auto session,
                      co_await job->OpenSession(job->process, SubscriptionWork::kApply));
  const SqlStatus status = co_await ApplyStream(job, std::move(tables), session.get());
  co_await session->Close();
  co_return status;
}

// Connections, conflicts, failovers and shortages pass without anyone's help.
bool IsTransient(const SqlError& error) {
  constexpr std::string_view kClasses[] = {"08", "40", "53", "57"};
  return std::ranges::count(kClasses, error.sqlstate.substr(0, 2)) > 0 ||
         error.sqlstate == sqlstate::kObjectInUse;
}

// `error` is as in SubscriptionWorker.
bool DisablesItselfAfter(const Subscription& subscription, const std::string& error) {
  return subscription.disable_on_error ||
         error.starts_with(
             fmt::format("{}: {}", sqlstate::kObjectNotInPrerequisiteState, kPublisherIsBehind));
}

Task<void> RunWorker(JobPtr job) {
  bool copying = true;
  const SqlStatus status = co_await CopyAndApply(job.get(), &copying);
  UseLease released;
  if (!job->stopped()) {
    const SqlError& error = status.error();
    std::string text = fmt::format("{}: {}", error.sqlstate, error.message);
    for (const std::string& more : {error.detail, error.hint}) {
      if (!more.empty()) text += (text.ends_with('.') ? " " : ". ") + more;
    }
    if (!error.context.empty()) text += " (in " + error.context + ")";
    if (text != job->status().error) {
      LOG_WARN("subscriber: a subscription has failed subscription={} error={}",
               job->subscription.name, text);
    }
    job->UpdateStatus([&](SubscriptionWorker& worker) {
      worker.error = text;
      ++(copying ? worker.copy_errors : worker.apply_errors);
    });
    released.expires_us = job->env.now_us() + kRetryAfterErrorUs;
    // If this fails, the next attempt meets the same error.
    if (DisablesItselfAfter(job->subscription, text) && !IsTransient(error)) {
      (void)co_await DisableSubscription(job->env.db, job->subscription.oid);
    }
  }
  co_await StoreStatus(job, released);
}

}  // namespace

ReplicationService::ReplicationService(const ReplicationEnv& env, SessionFactory* sessions,
                                       WorkerProcesses* processes, Rng rng)
    : env_(env), sessions_(sessions), processes_(processes), rng_(rng) {
  scope_.Spawn(env_.executor, Watch());
  scope_.Spawn(env_.executor, MaintainLogsForever(env_));
}

Task<void> ReplicationService::Watch() {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    // It fails while range 1 is unavailable, which is reported elsewhere.
    (void)co_await Reconcile();
  }
}

Task<SqlStatus> ReplicationService::Reconcile() {
  CO_ASSIGN_OR_RETURN(ReplicationRecords records, co_await ReadReplicationRecords(env_.db));
  gauges_.slot_lag_us = OldestSlotLagUs(records);
  gauges_.slot_retention_us = env_.slot_retention_us();
  gauges_.lost_slots = std::ranges::count(records.slots, true, &Slot::lost);
  gauges_.failing_subscriptions =
      std::ranges::count_if(records.subscriptions, [&](const Subscription& one) {
        const std::string& error = records.workers[one.oid].error;
        return !error.empty() && (one.enabled || DisablesItselfAfter(one, error));
      });
  std::erase_if(jobs_, [](const auto& entry) { return entry.second.expired(); });
  for (const auto& [oid, running] : jobs_) {
    const JobPtr job = running.lock();
    if (job == nullptr) continue;
    if (job->origin.generation != records.origins[oid].generation) job->Stop();
    if (job->stopped()) job->CancelStatements();
  }
  for (const Subscription& one : records.subscriptions) {
    const bool free = records.now_us >= records.workers[one.oid].lease.expires_us;
    if (!one.enabled || !free || jobs_.contains(one.oid)) continue;
    const SqlStatus started = co_await StartWorker(one.oid);
    CO_RETURN_IF_ERROR(started);
  }
  co_return co_await ExpireSlots(env_, &records);
}

Task<SqlStatus> ReplicationService::StartWorker(DescriptorId subscription) {
  const auto job = std::make_shared<SubscriptionJob>();
  job->env = env_;
  job->sessions = sessions_;
  job->processes = processes_;
  job->scope = &scope_;
  job->process = processes_->Take();
  if (job->process == nullptr) co_return SqlStatus();  // another node may have room
  const uint64_t token = rng_.Next() | 1;
  bool claimed = false;
  TxnStep step = [&](kv::Txn* txn) {
    return ClaimIn(txn, subscription, token, job.get(), &claimed);
  };
  const SqlStatus status = co_await CommitWithRetries(env_.db, std::move(step));
  if (!status.has_value() || !claimed) co_return status;
  jobs_[subscription] = job;
  scope_.Spawn(env_.executor, RunWorker(job));
  scope_.Spawn(env_.control_executor, RenewWorkerLease(job));
  co_return status;
}

}  // namespace steno::sql
