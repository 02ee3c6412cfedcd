// The SQL errors for failures of the key-value map.
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlError FromKvError(const kv::Error& error) {
  switch (error.kind) {
    case kv::ErrorKind::kRetry:
      if (!error.key.starts_with(kv::keys::kTablePrefix)) {
        return errors::SerializationFailure(error.message);
      }
      return errors::SerializationFailure(error.message)
          .WithHint(
              "Run the transaction again from BEGIN. To wait for other writers instead, read the "
              "rows with FOR UPDATE first, or use READ COMMITTED.");
    case kv::ErrorKind::kOldView:
    case kv::ErrorKind::kReliedGuardFailed:
      return errors::SerializationFailure(error.message);
    case kv::ErrorKind::kSnapshotTooOld:
      return errors::Make(sqlstate::kSerializationFailure, "snapshot too old")
          .WithDetail(error.message)
          .WithHint(
              "Run the transaction again. What reads for longer than a day has to be split into "
              "several transactions.");
    case kv::ErrorKind::kHistoryGone:
      return errors::Make("72000", "snapshot too old")
          .WithDetail(error.message)
          .WithHint("Row versions are kept for steno.gc_ttl.");
    case kv::ErrorKind::kReadOnly:
      return errors::Make(sqlstate::kReadOnlySqlTransaction, error.message);
    case kv::ErrorKind::kDeadlock:
      return errors::DeadlockDetected(error.message);
    case kv::ErrorKind::kLockNotAvailable:
      return errors::Make(sqlstate::kLockNotAvailable, "could not obtain lock on row")
          .WithDetail(error.message);
    case kv::ErrorKind::kLockTimeout:
      return errors::Make(sqlstate::kLockNotAvailable, "canceling statement due to lock timeout");
    case kv::ErrorKind::kGuardFailed:
      return errors::SerializationFailure("the schema changed while the statement was planned");
    case kv::ErrorKind::kDuplicateKey:
      return errors::Make(sqlstate::kUniqueViolation,
                          "duplicate key value violates unique constraint");
    case kv::ErrorKind::kUnavailable:
      return errors::Make(sqlstate::kCannotConnectNow, error.message);
    case kv::ErrorKind::kAmbiguous:
      return errors::StatementCompletionUnknown(error.message);
    case kv::ErrorKind::kDiskFull:
      return errors::Make(sqlstate::kDiskFull, error.message)
          .WithHint(
              "Free space on the node's disk, or make it larger; writes go on by themselves.");
    case kv::ErrorKind::kTooManyLongKeys:
      return errors::OutOfMemory(error.message)
          .WithHint(
              "Index a hash of values above 8 KiB, delete such rows, or start the nodes with a "
              "larger --memory.");
    case kv::ErrorKind::kTooLarge:
      return errors::ProgramLimitExceeded(error.message)
          .WithHint(
              "Split the work into smaller transactions, or load by COPY in the transaction that "
              "creates or truncates the table (BEGIN; TRUNCATE t; \\copy t from 'file'; COMMIT): "
              "that has no such limit.");
    case kv::ErrorKind::kOutOfMemory:
      return errors::OutOfMemory(error.message)
          .WithHint("Use smaller transactions, or start the node with a larger --sql-memory.");
    case kv::ErrorKind::kCancelled:
      return errors::QueryCanceled();
    case kv::ErrorKind::kInternal:
      return errors::Internal(error.message);
  }
  return errors::Internal(error.message);
}

}  // namespace steno::sql
