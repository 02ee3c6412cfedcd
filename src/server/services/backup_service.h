// BackupService: what `steno backup` and `steno restore` ask of a node.
//
// A backup is read in pages, as of one time. The first one chooses it: late enough for all that was
// acknowledged anywhere before, whatever clocks say. A transaction that is open as of that time
// keeps its versions from being collected, until no page has been asked for in a while. Another
// node may be asked to go on; it can do so as long as nothing was collected.
//
// Rows of a table that nobody sees yet are written at the time at which their transaction reads,
// which may lie before a backup that was taken meanwhile. So the next one begins no later than any
// transaction that was open then and may write (ExportAnswer::settled), and repeats some versions.
//
// A backup is restored into a cluster in which no table was ever made: first the rows, which nobody
// can see, then in one transaction what is seen at once, such as the catalog that they belong to.
// That is gathered meanwhile, in parts. One that was cut off in the middle is begun anew, and
// clears what the first has left. Until then no new table gets the id of one whose rows are there.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/txn.h"
#include "net/rpc/rpc.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "server/cluster/id_repair.h"
#include "server/services/restored_tablespaces.h"
#include "sql/catalog/upgrade/name_formats.h"

namespace steno::kv {
class Exporter;
}  // namespace steno::kv

namespace steno::server {

class BackupScheduler;
struct BackupSchedulerOptions;

class BackupService {
 public:
  static constexpr int64_t kIdleNsMax = 60'000'000'000;
  static constexpr int64_t kRestoreIdleNsMax = 600'000'000'000;

  // No transaction of these nodes reads below the result, now or later. Zero: it is not known.
  struct OpenReads {
    std::function<kv::Timestamp()> of_all;
    std::function<kv::Timestamp()> of_reachable;  // without read-only transactions
  };

  // All pointers outlive it. It is destroyed the way a TaskScope is.
  BackupService(kv::Db* db, kv::Exporter* exporter, OpenReads open_reads, const Clock* clock,
                Executor* executor, int64_t max_offset_us)
      : db_(db),
        exporter_(exporter),
        open_reads_(std::move(open_reads)),
        clock_(clock),
        executor_(executor),
        max_offset_us_(max_offset_us) {}

  // One that begins at the end of all keys reads nothing: it tells that the backup is complete,
  // with all its files where they belong.
  Task<absl::StatusOr<rpc::ExportAnswer>> Export(rpc::ExportQuery query);
  // First no versions, then all in any order; with `last` they take effect. FailedPrecondition: the
  // cluster is not new, or the restore was cut off or overtaken by that of another `client`.
  // The records of tablespaces come before all others, in one call of their own. That is repeated
  // while it returns Aborted, which says what the planner still has to do.
  // `remarks`, unless null, receives what the user should know.
  Task<absl::Status> Restore(std::string versions, bool last, uint64_t client = 0,
                             std::vector<std::string>* remarks = nullptr) ABSL_LOCKS_EXCLUDED(mu_);

  // Begins to look, from time to time, when a backup was taken last, through whichever node.
  void Watch() { tasks_.Spawn(executor_, LookForLast()); }
  // Call it at most once.
  void StartScheduler(BackupSchedulerOptions options);
  // Null before StartScheduler.
  const BackupScheduler* scheduler() const { return schedules_ ? scheduler_.get() : nullptr; }
  // In seconds since 1970; 0: it is not known of any.
  int64_t last_s() const { return last_s_.load(std::memory_order_relaxed); }

 private:
  struct Pin {
    std::unique_ptr<kv::Txn> txn;
    int64_t used_ns = 0;
  };

  // A restore under way.
  struct Restoring {
    std::unique_ptr<kv::Txn> txn;  // writes what is seen at once
    uint64_t client = 0;
    int64_t attempt = 0;  // see restore_attempts.h
    BackupIds ids;
    ClusterFormat format = ClusterFormat::kFirst;  // of the backup
    sql::NameFormats names;
    std::set<kv::Key> own_large_objects;
    RestoredTablespaces tablespaces;
    bool has_versions = false;  // other than those of tablespaces
    int64_t used_ns = 0;
  };
  Task<absl::Status> RestoreInTurn(std::string versions, bool last, uint64_t client,
                                   std::vector<std::string>* remarks) ABSL_LOCKS_EXCLUDED(mu_);
  Task<absl::Status> BeginRestore(uint64_t client) ABSL_LOCKS_EXCLUDED(mu_);
  Task<absl::Status> StoreTablespaces(std::string versions, Restoring* restoring);
  Task<absl::Status> PlaceTablespaces(std::string versions, Restoring* restoring);
  Task<absl::Status> TakeVersions(std::string versions, Restoring* restoring);
  Task<absl::Status> FinishRestore(Restoring* restoring, std::vector<std::string>* remarks);
  // No table that is made from now on gets an id up to this one.
  Task<absl::Status> KeepIdsFree(uint64_t table);
  void KeepExpiring() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  // Opens a transaction that reads at the present, and gives its time.
  Task<absl::StatusOr<kv::Timestamp>> PinPresent();
  // Returns where the backup after the one of `upto` may start. Zero: it has to be a full one.
  Task<kv::Timestamp> Settle(kv::Timestamp upto);
  void Touch(kv::Timestamp upto) ABSL_LOCKS_EXCLUDED(mu_);
  // Rows that are dropped meanwhile are not cleared for a while.
  Task<void> Hold(kv::Timestamp upto) ABSL_LOCKS_EXCLUDED(mu_);
  Task<void> Release(kv::Timestamp upto) ABSL_LOCKS_EXCLUDED(mu_);
  Task<void> LookForLast();
  Task<void> NoteLast(kv::Timestamp upto);
  // Ends what nobody uses any more. Runs as long as there is anything.
  Task<void> Expire();

  kv::Db* const db_;
  kv::Exporter* const exporter_;
  const OpenReads open_reads_;
  const Clock* const clock_;
  Executor* const executor_;
  const int64_t max_offset_us_;
  absl::Mutex mu_;
  std::map<kv::Timestamp, Pin> pins_ ABSL_GUARDED_BY(mu_);
  std::unique_ptr<Restoring> restoring_ ABSL_GUARDED_BY(mu_);
  bool expiring_ ABSL_GUARDED_BY(mu_) = false;
  std::atomic<int64_t> last_s_ = 0;
  std::map<kv::Timestamp, int64_t> held_ns_ ABSL_GUARDED_BY(mu_);  // when each hold was renewed
  std::atomic<uint64_t> ids_free_upto_ = 0;
  std::atomic<uint64_t> restore_calls_ = 0;
  std::atomic<uint64_t> restore_calls_done_ = 0;
  std::shared_ptr<BackupScheduler> scheduler_;
  std::atomic<bool> schedules_ = false;
  TaskScope tasks_;
};

}  // namespace steno::server
