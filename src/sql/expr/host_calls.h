// Calls that a function cannot complete itself, and hands to the session: sequences, advisory
// locks, snapshot export, coordination, replication and large objects.
//
// A kernel cannot wait, so an answer may be missing at first. The call is then recorded and returns
// a placeholder; the executor fetches the answers and evaluates again (HostCallTape).
// Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sql/expr/expr.h"
#include "sql/types/batch.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct FunctionDef;  // function.h

// pg_advisory_lock() and its kin. The lock has the names that pg_locks gives it: the halves of a
// bigint and 1, or two integers and 2.
struct AdvisoryCall {
  enum class Kind : uint8_t { kLock, kTryLock, kUnlock, kUnlockAll };
  Kind kind = Kind::kLock;
  bool shared = false;
  bool of_transaction = false;  // it ends with it
  uint32_t class_id = 0;
  uint32_t object_id = 0;
  int16_t object_part = 0;
  friend bool operator==(const AdvisoryCall&, const AdvisoryCall&) = default;
};

// A function on slots or subscriptions; sql/replication/replication_session.h runs it.
struct ReplicationCall {
  enum class Kind : uint8_t {
    kCreateSlot,
    kDropSlot,
    kAdvanceSlot,
    kGetChanges,
    kPeekChanges,
    kAdvanceSubscription,
    kSubscriptionStatus,
    kEmitMessage,  // `options` are its prefix and its content
    kEmitTransactionalMessage,
    kControlSystem,
    kControlCheckpoint,
    kCopySlot,
  };
  Kind kind = Kind::kCreateSlot;
  std::string slot = {};
  std::string plugin = {};
  bool temporary = false;
  bool failover = false;
  bool binary = false;
  uint64_t lsn = 0;                       // how far to go; 0: no limit
  int64_t changes_max = 0;                // 0: no limit
  std::vector<std::string> options = {};  // names and values in turn
  uint32_t subscription = 0;
  uint64_t generation = 0;
  uint32_t table = 0;  // whose initial copy is complete; 0: the stream has advanced
  uint64_t previous_lsn = 0;
  int64_t commit_time = 0;         // see Origin::last_commit_time
  std::string source = {};         // the slot to copy
  bool keeps_persistence = false;  // the copy is temporary if the source is
  friend bool operator==(const ReplicationCall&, const ReplicationCall&) = default;
};

// lo_open() and its kin; sql/session/state/session_large_objects.h runs it. The answer is one row
// with the result.
struct LargeObjectCall {
  uint32_t function = 0;                  // see types/large_object_functions.h
  std::vector<int64_t> numbers = {};      // the integers and OIDs among the arguments
  std::vector<std::string> strings = {};  // the others
  friend bool operator==(const LargeObjectCall&, const LargeObjectCall&) = default;
};

// steno.lock() and its kin; sql/coordination/coordination.h says what each does.
struct CoordinationCall {
  enum class Kind : uint8_t {
    kLock,
    kUnlock,
    kBreakLock,
    kLeader,
    kShare,
    kAppend,
    kRead,
    kWatch,
    kRevision,
    kNotify,
    kNotifications,
    kChannels,
    kLogPrivileges,
  };
  Kind kind = Kind::kLock;
  std::string name;                // of the lock, the log, the channel; the start of keys
  std::string text;                // what is written
  int64_t number = 0;              // a token, or the position after which to read
  std::optional<int64_t> ttl_ms;   // none: as long as the session
  std::optional<int64_t> wait_ms;  // none: as long as it takes
  int64_t max = 0;                 // how many rows, or parts
  friend bool operator==(const CoordinationCall&, const CoordinationCall&) = default;
};

// nextval() and related functions.
struct SequenceCall {
  enum class Kind : uint8_t {
    kNext,        // nextval
    kCurrent,     // currval
    kLast,        // lastval; without a sequence
    kSet,         // setval: value, is_called
    kReadValue,   // last_value of the sequence as a table
    kReadCalled,  // is_called of the same: 0 or 1
  };
  Kind kind = Kind::kNext;
  uint32_t sequence = 0;
  int64_t value = 0;
  bool is_called = true;
  uint32_t reader = 0;  // whose privileges count; 0: the user's. kSet has one only in ALTER
  friend bool operator==(const SequenceCall&, const SequenceCall&) = default;
};

// pg_export_snapshot(). The answer is the raw timestamp at which the transaction reads.
struct ExportSnapshotCall {
  friend bool operator==(const ExportSnapshotCall&, const ExportSnapshotCall&) = default;
};

// Keeps a large call on the heap, because a batch records a HostCall for each nextval(). Compares
// by value.
template <typename Call>
class BoxedCall {
 public:
  explicit BoxedCall(Call call) : call_(std::make_shared<const Call>(std::move(call))) {}
  const Call& get() const { return *call_; }
  friend bool operator==(const BoxedCall& a, const BoxedCall& b) { return a.get() == b.get(); }

 private:
  std::shared_ptr<const Call> call_;
};

// The answer to an AdvisoryCall is 1 if it succeeded, else 0. Boxed calls may also return rows.
using HostCall =
    std::variant<SequenceCall, AdvisoryCall, ExportSnapshotCall, BoxedCall<CoordinationCall>,
                 BoxedCall<ReplicationCall>, BoxedCall<LargeObjectCall>>;
using SharedRows = std::shared_ptr<const std::vector<Row>>;

class HostCalls {
 public:
  virtual ~HostCalls() = default;
  virtual SqlResult<int64_t> Call(const HostCall& call) = 0;
  // The rows that answer the last call; null: a placeholder.
  virtual SharedRows Rows() const { return nullptr; }
};

// The functions of (sequence, role) behind last_value and is_called. They read with the privileges
// of that role, so no name leads to them.
const FunctionDef* SequenceValueFunction();
const FunctionDef* SequenceIsCalledFunction();

// Whether any function in the expressions makes a HostCall.
bool CallsHost(const Expr& expr);
bool CallsHost(const ExprList& exprs);

// Whether the expressions call pg_notify() or steno.append(). Each call repeats the evaluation.
bool SendsMessages(const ExprList& exprs);

// Whether the node itself calls a function on large objects.
bool IsLargeObjectCall(const Expr& node);
// The same for one that creates, writes or removes an object.
bool IsLargeObjectChange(const Expr& node);

}  // namespace steno::sql
