#include "sql/cron/launcher.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/log.h"
#include "sql/catalog/catalog.h"
#include "sql/cron/command_runner.h"
#include "sql/replication/environment.h"
#include "sql/services/job_lease.h"
#include "sql/types/errors.h"

namespace steno::sql::cron {
namespace {

constexpr char kLeaseName[] = "cron";
constexpr int64_t kSecondUs = 1'000'000;
constexpr int64_t kPauseUsMin = 100'000;
constexpr int64_t kIdlePollNs = 3'000'000'000;
// After these a run is recorded like one of a dead node.
constexpr int kFinishAttempts = 10;
// In pg_cron's words, which monitoring queries look for.
constexpr char kAbandoned[] = "server restarted";

// One action on one job. The launcher counts the job as busy while it exists.
struct JobTask {
  SessionFactory* sessions;
  std::shared_ptr<const JobLease> lease;
  JobTables tables;
  WorkerProcess process;
  JobAction action;
  int64_t now_s;
  std::unique_ptr<CommandRunner> runner = std::make_unique<CommandRunner>();
};

Task<SqlStatus> RecordResult(const JobTask* task, int64_t run, RunResult result) {
  for (int attempt = 1;; ++attempt) {
    const SqlStatus status =
        co_await task->tables.Finish(task->process, task->action.job.id, run, result);
    if (status.has_value() || attempt == kFinishAttempts || task->lease->lost()) co_return status;
    co_await Sleep(kSecondUs * 1000);
  }
}

Task<SqlStatus> ClaimAndRun(const JobTask* task) {
  CO_ASSIGN_OR_RETURN(const std::optional<ClaimedRun> run,
                      co_await task->tables.Claim(task->process, task->action, task->now_s));
  if (!run.has_value()) co_return SqlStatus();
  SessionOptions options;
  options.process_id = *task->process;
  options.job = JobBinding{run->role, run->database, task->lease};
  RunResult result = co_await task->runner->Run(task->sessions, std::move(options), *run);
  // The message may quote data, so it stays out of the log.
  if (!result.succeeded && !task->action.job.failed) {
    LOG_WARN("cron: a job has failed, see cron.job_run_details jobid={} runid={}",
             task->action.job.id, run->id);
  }
  co_return co_await RecordResult(task, run->id, std::move(result));
}

// After a failure the next plan has the action again, or abandons its run.
Task<void> Perform(std::shared_ptr<const JobTask> task, std::shared_ptr<std::atomic<bool>> failed) {
  const JobStatus& job = task->action.job;
  SqlStatus status;
  if (task->action.kind == JobAction::Kind::kRun) {
    status = co_await ClaimAndRun(task.get());
  } else if (task->action.kind == JobAction::Kind::kForget) {
    status = co_await task->tables.Forget(task->process, job.id);
  } else {
    RunResult result{.message = kAbandoned};
    status = co_await task->tables.Finish(task->process, job.id, *job.run, std::move(result));
  }
  const bool failed_before = failed->exchange(!status.has_value());
  if (status.has_value() || failed_before) co_return;
  LOG_WARN("cron: a run cannot be recorded jobid={} error={}", job.id, status.error().message);
}

Task<SqlStatus> AcquireIn(kv::Txn* txn, const JobLease* lease, bool* taken) {
  CO_ASSIGN_OR_RETURN(*taken, co_await lease->Acquire(txn));
  co_return SqlStatus();
}

}  // namespace

struct Launcher::Orders {
  std::optional<Installation> installation;
  bool launches = false;
  bool lease_is_free = false;
};

struct Launcher::Term {
  struct Job {
    std::weak_ptr<const JobTask> task;
    // Whether the last action could not write the tables.
    std::shared_ptr<std::atomic<bool>> failed = std::make_shared<std::atomic<bool>>(false);
  };

  std::set<int64_t> Busy() const {
    std::set<int64_t> ids;
    for (const auto& [id, job] : jobs) {
      if (!job.task.expired()) ids.insert(id);
    }
    return ids;
  }
  void Stop(int64_t id) {
    if (const auto task = jobs[id].task.lock()) task->runner->Stop();
  }

  std::shared_ptr<JobLease> lease;
  JobTables tables;
  std::map<int64_t, Job> jobs = {};
};

Launcher::Launcher(LauncherEnv env, Rng rng) : env_(std::move(env)), rng_(rng) {
  scope_.Spawn(env_.executor, Watch());
}

Task<void> Launcher::Watch() {
  for (bool installed = false;;) {
    // Ticks are whole seconds. The hybrid time stands still after the clock was set back.
    const int64_t left_us = std::max(kSecondUs - env_.db->Now().wall_us() % kSecondUs, kPauseUsMin);
    co_await Sleep(installed || term_ != nullptr ? left_us * 1000 : kIdlePollNs);
    const std::unique_ptr<kv::Txn> txn = env_.db->Begin({.label = "cron", .read_only = true});
    SqlResult<Orders> orders = co_await ReadOrders(txn.get());
    co_await txn->Rollback();
    if (orders.has_value()) {
      installed = orders->installation.has_value();
      Report(co_await Follow(*std::move(orders)));
    } else if (installed || orders.error().sqlstate == sqlstate::kDataCorrupted) {
      Report(orders.error());
    }
  }
}

Task<SqlResult<Launcher::Orders>> Launcher::ReadOrders(kv::Txn* txn) const {
  Orders orders;
  CO_ASSIGN_OR_RETURN(orders.installation, co_await FindInstallation(txn));
  if (!orders.installation.has_value()) co_return orders;
  CO_ASSIGN_OR_RETURN(orders.launches, co_await ReadLaunchesJobs(txn));
  const auto pause = co_await txn->Get(env_.pause_key, {});
  if (!pause.has_value()) co_return FromKvError(pause.error());
  orders.launches = orders.launches && !pause->value.has_value();
  if (term_ != nullptr) co_return orders;
  CO_ASSIGN_OR_RETURN(const UseLease lease, co_await ReadJobLease(txn, kLeaseName));
  orders.lease_is_free = !lease.IsHeld(env_.db->Now().wall_us());
  co_return orders;
}

Task<SqlStatus> Launcher::Follow(Orders orders) {
  gauges_.paused = orders.installation.has_value() && !orders.launches ? 1 : 0;
  if (term_ == nullptr) {
    if (!orders.launches || !orders.lease_is_free || env_.is_leaving()) co_return SqlStatus();
    CO_RETURN_IF_ERROR(co_await BeginTerm(*orders.installation));
    if (term_ == nullptr) co_return SqlStatus();
  }
  const bool stops = !orders.launches || term_->lease->lost() ||
                     orders.installation != term_->tables.installation();
  const std::set<int64_t> busy = term_->Busy();
  gauges_.running = std::ssize(busy);
  if (!stops && !env_.is_leaving()) co_return co_await LaunchDue();
  if (busy.empty()) co_return co_await EndTerm();
  if (!stops) co_return SqlStatus();
  for (const int64_t id : busy) term_->Stop(id);
  if (term_->lease->lost()) gauges_.failing = 0;
  co_return SqlStatus();
}

Task<SqlStatus> Launcher::BeginTerm(Installation installation) {
  // Each term has its own token, so no run of an earlier one passes the fence.
  const auto lease = std::make_shared<JobLease>(env_.db, kLeaseName, rng_.Next() | 1, env_.node);
  bool taken = false;
  TxnStep step = [&](kv::Txn* txn) { return AcquireIn(txn, lease.get(), &taken); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env_.db, std::move(step)));
  if (!taken) co_return SqlStatus();
  term_ = std::make_shared<Term>(
      Term{.lease = lease, .tables = JobTables(env_.sessions, std::move(installation), lease)});
  scope_.Spawn(env_.control_executor, JobLease::KeepRenewing(lease));
  LOG_INFO("cron: this node runs the scheduled jobs");
  co_return SqlStatus();
}

// If the release fails, the lease expires.
Task<SqlStatus> Launcher::EndTerm() {
  const std::shared_ptr<Term> term = std::exchange(term_, nullptr);
  gauges_.failing = 0;
  LOG_INFO("cron: this node no longer runs the scheduled jobs");
  TxnStep step = [&](kv::Txn* txn) { return term->lease->Release(txn); };
  co_return co_await CommitWithRetries(env_.db, std::move(step));
}

Task<SqlStatus> Launcher::LaunchDue() {
  const WorkerProcess own = env_.processes->Take();
  if (own == nullptr) co_return errors::Make(sqlstate::kTooManyConnections, "too many workers");
  // Before the list, which would otherwise show a run that has just ended as abandoned.
  const std::set<int64_t> busy = term_->Busy();
  CO_ASSIGN_OR_RETURN(const std::vector<JobStatus> jobs, co_await term_->tables.List(own));
  const int64_t now_s = env_.db->Now().wall_us() / kSecondUs;
  JobPlan plan =
      PlanJobs(jobs, busy, static_cast<size_t>(env_.settings->Get(kv::kCronMaxRunning)), now_s);
  for (const int64_t id : plan.stops) term_->Stop(id);
  std::map<int64_t, Term::Job> kept;
  for (const int64_t id : busy) {
    const Term::Job& job = kept[id] = term_->jobs[id];
    // pg_terminate_backend() has asked once.
    if (const auto task = job.task.lock(); task != nullptr && task->runner->stopped()) {
      task->runner->Stop();
    }
  }
  for (JobAction& action : plan.actions) {
    WorkerProcess process = env_.processes->Take();
    if (process == nullptr) break;
    Term::Job& job = kept[action.job.id] = term_->jobs[action.job.id];
    const auto task = std::make_shared<const JobTask>(JobTask{
        env_.sessions, term_->lease, term_->tables, std::move(process), std::move(action), now_s});
    job.task = task;
    scope_.Spawn(env_.executor, Perform(task, job.failed));
  }
  term_->jobs = std::move(kept);
  for (const JobStatus& job : jobs) {
    const auto known = term_->jobs.find(job.id);
    if (known != term_->jobs.end() && *known->second.failed && !job.failed) ++plan.failing;
  }
  gauges_.failing = plan.failing;
  co_return SqlStatus();
}

void Launcher::Report(const SqlStatus& status) {
  std::string error = status.has_value() ? "" : status.error().message;
  if (!error.empty() && error != last_error_) {
    LOG_WARN("cron: jobs cannot be started error={}", error);
  }
  if (!error.empty() && term_ != nullptr && gauges_.failing == 0) gauges_.failing = 1;
  last_error_ = std::move(error);
}

}  // namespace steno::sql::cron
