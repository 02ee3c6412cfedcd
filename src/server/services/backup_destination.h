// BackupDestination: where a node stores the backups that the cluster schedules.
//
// tools/backup implements it, so that the server depends on neither the file format nor S3. Its
// calls block. The scheduler makes them on threads of their own, at most two at a time.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "net/rpc/rpc.h"
#include "server/services/backup_schedule.h"

namespace steno::server {

// What a run may ask of its node. Calls block. Thread-safe.
class BackupRunHost {
 public:
  virtual ~BackupRunHost() = default;
  virtual absl::StatusOr<rpc::ExportAnswer> Export(const rpc::ExportQuery& query) = 0;
  // Fails unless the run still has its lease. It precedes each change of the destination.
  virtual absl::Status ConfirmLease() = 0;
  // The destination has answered. A run that reports nothing for long loses its lease.
  virtual void NoteProgress() = 0;
};

struct BackupJob {
  BackupKind kind = BackupKind::kFull;
  std::string cluster;
  // The backup that an incremental one should continue, and from which retention counts. Empty:
  // the former takes the newest that it finds, and the latter deletes nothing.
  kv::Timestamp previous;
  // For kPrune: the cluster has served for BackupConfig::keep_us since this time.
  kv::Timestamp kept_from;
  int64_t memory_bytes = 0;  // of the node
};

class BackupDestination {
 public:
  virtual ~BackupDestination() = default;
  virtual const BackupConfig& config() const = 0;
  virtual BackupOutcome Run(const BackupJob& job, BackupRunHost* host) const = 0;
};

}  // namespace steno::server
