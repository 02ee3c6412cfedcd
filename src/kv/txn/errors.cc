#include "kv/txn/errors.h"

#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::ErrorKind;

struct RefusalToError {
  Error operator()(const kv::NotLeaseholder&) const {
    return {.kind = ErrorKind::kUnavailable, .message = "the range has no known leaseholder"};
  }
  Error operator()(const kv::Unavailable& r) const {
    return {.kind = ErrorKind::kUnavailable, .message = r.reason};
  }
  Error operator()(const kv::ReadUncertain& r) const { return ReadChanged(r.key); }
  Error operator()(const kv::WriteTooOld& r) const { return ReadChanged(r.key); }
  Error operator()(const kv::RefreshFailed& r) const { return ReadChanged(r.key); }
  Error operator()(const kv::LockConflict& r) const {
    return {.kind = ErrorKind::kLockNotAvailable,
            .message = absl::StrCat("the row is locked by ", r.holder),
            .key = r.key,
            .other = r.holder};
  }
  Error operator()(const kv::Deadlock& r) const {
    return {.kind = ErrorKind::kDeadlock, .message = r.cycle, .key = r.key};
  }
  Error operator()(const kv::GuardFailed& r) const {
    return {.kind = ErrorKind::kGuardFailed, .message = "a cached version is old", .key = r.key};
  }
  Error operator()(const kv::TxnAborted& r) const {
    return {.kind = ErrorKind::kRetry,
            .message = absl::StrCat("the transaction was aborted: ", r.reason)};
  }
  Error operator()(const kv::DuplicateKey& r) const {
    return {.kind = ErrorKind::kDuplicateKey, .message = "the key exists already", .key = r.key};
  }
  Error operator()(const kv::Ambiguous& r) const {
    return {.kind = ErrorKind::kAmbiguous,
            .message = absl::StrCat("the outcome is not known: ", r.reason)};
  }
  Error operator()(const kv::DiskFull& r) const {
    const bool is_memory = r.reason == kv::kNoMemoryForStoredKeys;
    return {.kind = is_memory ? ErrorKind::kTooManyLongKeys : ErrorKind::kDiskFull,
            .message = r.reason};
  }
  Error operator()(const kv::SnapshotTooOld&) const {
    return {.kind = ErrorKind::kSnapshotTooOld,
            .message = "row versions of the time at which the transaction reads were collected"};
  }
  Error operator()(const kv::WrongRange&) const {
    return {.kind = ErrorKind::kUnavailable, .message = "the range no longer holds the key"};
  }
  Error operator()(const kv::NoPlace& r) const { return ReadChanged(r.key); }
  Error operator()(const kv::IntentInWay& r) const {
    return {.kind = ErrorKind::kRetry,
            .message = "another transaction that commits now writes the same key",
            .key = r.key};
  }
  Error operator()(const kv::CannotSplit& r) const {
    return {.kind = ErrorKind::kUnavailable, .message = r.reason};
  }
};

}  // namespace

Error ToError(const kv::Refusal& refusal) {
  return std::visit(RefusalToError(), refusal);
}

Error ReliedGuardFailed(kv::Key key) {
  return {.kind = ErrorKind::kReliedGuardFailed,
          .message = "the schema changed since the transaction used it first",
          .key = std::move(key)};
}

Error ReadChanged(kv::Key key) {
  return {.kind = ErrorKind::kRetry,
          .message = "another transaction changed what this one has read",
          .key = std::move(key)};
}

Error BufferTooLarge(int64_t bytes_max) {
  return {.kind = ErrorKind::kTooLarge,
          .message = absl::StrCat("the transaction writes more than ", bytes_max >> 20, " MiB")};
}

Error NoMemoryForKeys() {
  return {.kind = ErrorKind::kOutOfMemory,
          .message = "the node has no memory left for the long keys of the transaction"};
}

Error TooManyMoves() {
  return {.kind = ErrorKind::kRetry,
          .message = "the transaction's read timestamp had to move too often"};
}

Error AlreadyEnded() {
  return {.kind = ErrorKind::kInternal, .message = "the transaction has ended already"};
}

Error ReplyOfWrongKind() {
  return {.kind = ErrorKind::kInternal, .message = "a range's reply does not fit the request"};
}

kv::Error AsRetry(kv::Error error) {
  if (error.kind == kv::ErrorKind::kOldView) error.kind = kv::ErrorKind::kRetry;
  return error;
}

bool EndsTxn(ErrorKind kind) {
  switch (kind) {
    case ErrorKind::kRetry:
    case ErrorKind::kReliedGuardFailed:
    case ErrorKind::kSnapshotTooOld:
    case ErrorKind::kHistoryGone:
    case ErrorKind::kReadOnly:
    case ErrorKind::kDeadlock:
    case ErrorKind::kAmbiguous:
    case ErrorKind::kUnavailable:
    case ErrorKind::kDiskFull:
    case ErrorKind::kTooManyLongKeys:
    case ErrorKind::kTooLarge:
    case ErrorKind::kInternal:
      return true;
    case ErrorKind::kOldView:
    case ErrorKind::kLockNotAvailable:
    case ErrorKind::kLockTimeout:
    case ErrorKind::kGuardFailed:
    case ErrorKind::kDuplicateKey:
    case ErrorKind::kOutOfMemory:
    case ErrorKind::kCancelled:
      return false;
  }
  return true;
}

kv::Error HiddenRefusalToError(const kv::Refusal& refusal) {
  kv::Error error = ToError(refusal);
  if (error.kind == kv::ErrorKind::kAmbiguous) error.kind = kv::ErrorKind::kRetry;
  return error;
}

}  // namespace steno::txn
