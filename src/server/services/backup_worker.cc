#include "server/services/backup_worker.h"

#include <atomic>
#include <optional>
#include <thread>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/status_macros.h"
#include "server/services/backup_records.h"

namespace steno::server {
namespace {

using BackupLease = std::shared_ptr<sql::JobLease>;

absl::Status StatusOfBackupLease(const sql::SqlResult<bool>& held) {
  if (!held.has_value()) return absl::UnavailableError(held.error().message);
  return *held ? absl::OkStatus() : absl::AbortedError("another node has taken over the run");
}

Task<absl::Status> RenewBackupLease(BackupLease lease) {
  co_return StatusOfBackupLease(co_await lease->Renew());
}

Task<sql::SqlResult<bool>> HoldHistoryIn(BackupLease lease, BackupLane lane,
                                         const rpc::ExportAnswer* first, kv::Txn* txn,
                                         BackupRecords* records) {
  records->schedule.Hold(lane, first->upto, first->settled);
  co_return co_await lease->Fence(txn);
}

Task<absl::StatusOr<rpc::ExportAnswer>> ExportForLane(const BackupEnv* env, BackupLease lease,
                                                      BackupLane lane, rpc::ExportQuery query) {
  if (lease->lost()) co_return StatusOfBackupLease(false);
  const bool chooses_time = query.upto.empty();
  const Promise<absl::StatusOr<rpc::ExportAnswer>> promise;
  env->export_page(std::move(query), [promise](absl::StatusOr<rpc::ExportAnswer> answer) {
    promise.Set(std::move(answer));
  });
  absl::StatusOr<rpc::ExportAnswer> answer = co_await promise.GetFuture();
  if (!answer.ok() || !chooses_time) co_return answer;
  BackupChange hold = std::bind_front(HoldHistoryIn, lease, lane, &*answer);
  const sql::SqlResult<bool> held = co_await ChangeBackupRecords(env->db, std::move(hold));
  CO_RETURN_IF_ERROR(StatusOfBackupLease(held));
  co_return answer;
}

}  // namespace

class BackupWorker::Gate final : public BackupRunHost, public std::enable_shared_from_this<Gate> {
 public:
  Gate(const BackupEnv* env, TaskScope* calls, BackupLane lane, BackupLease lease)
      : env_(env), lane_(lane), lease_(std::move(lease)), calls_(calls) {}

  absl::StatusOr<rpc::ExportAnswer> Export(const rpc::ExportQuery& query) override {
    return Call<absl::StatusOr<rpc::ExportAnswer>>(
        [&] { return ExportForLane(env_, lease_, lane_, query); });
  }
  absl::Status ConfirmLease() override {
    return Call<absl::Status>([&] { return RenewBackupLease(lease_); });
  }
  void NoteProgress() override { progressed_ = true; }

  bool TakeProgress() { return progressed_.exchange(false); }
  void Finish(BackupOutcome outcome) ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    outcome_ = std::move(outcome);
  }
  std::optional<BackupOutcome> outcome() ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    return outcome_;
  }
  void Close() ABSL_LOCKS_EXCLUDED(mu_) {
    absl::MutexLock lock(&mu_);
    calls_ = nullptr;
  }

 private:
  template <typename T>
  static Task<void> Answer(std::shared_ptr<Gate> gate, Task<T> task,
                           std::shared_ptr<std::optional<T>> result) {
    T value = co_await task;
    absl::MutexLock lock(&gate->mu_);
    result->emplace(std::move(value));
  }

  // Runs a task on the node's executor, and waits for it.
  template <typename T>
  T Call(const std::function<Task<T>()>& make_task) ABSL_LOCKS_EXCLUDED(mu_) {
    const auto result = std::make_shared<std::optional<T>>();
    absl::MutexLock lock(&mu_);
    if (calls_ != nullptr) {
      calls_->Spawn(env_->executor, Answer<T>(shared_from_this(), make_task(), result));
    }
    const auto ended = [&] { return result->has_value() || calls_ == nullptr; };
    mu_.Await(absl::Condition(&ended));
    if (!result->has_value()) return absl::CancelledError("the node is stopping");
    NoteProgress();
    return std::move(**result);
  }

  const BackupEnv* const env_;  // valid while `calls_` is set
  const BackupLane lane_;
  const BackupLease lease_;
  std::atomic<bool> progressed_ = false;
  absl::Mutex mu_;
  TaskScope* calls_;  // under `mu_`; null once it is closed
  std::optional<BackupOutcome> outcome_ ABSL_GUARDED_BY(mu_);
};

BackupWorker::BackupWorker(const BackupEnv* env, TaskScope* calls, BackupLane lane,
                           std::shared_ptr<sql::JobLease> lease)
    : env_(*env),
      lease_(std::move(lease)),
      gate_(std::make_shared<Gate>(env, calls, lane, lease_)) {}

BackupWorker::~BackupWorker() {
  gate_->Close();
}

Task<BackupOutcome> BackupWorker::Run(BackupJob job) {
  constexpr int64_t kPollNs = 50'000'000;
  constexpr int64_t kStalledNs = 300'000'000'000;
  std::thread([gate = gate_, destination = env_.destination, job = std::move(job)] {
    gate->Finish(destination->Run(job, gate.get()));
  }).detach();
  int64_t renewed_ns = env_.clock->MonotonicNs();
  for (int64_t progress_ns = renewed_ns;;) {
    co_await Sleep(kPollNs);
    if (std::optional<BackupOutcome> outcome = gate_->outcome()) co_return *std::move(outcome);
    const int64_t now_ns = env_.clock->MonotonicNs();
    if (gate_->TakeProgress()) progress_ns = now_ns;
    if (now_ns - progress_ns > kStalledNs || now_ns - renewed_ns < sql::kRenewEveryNs) continue;
    renewed_ns = now_ns;
    // The run finds out by itself if the lease is lost, before its next change.
    if (!lease_->lost()) (void)co_await lease_->Renew();
  }
}

}  // namespace steno::server
