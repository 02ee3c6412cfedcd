// SessionCalls: answers what the functions of a session's statements wait for: sequences, advisory
// locks, what the cluster coordinates, large objects and replication. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "sql/coordination/coordination.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/services/advisory_locks.h"
#include "sql/session/state/identity.h"
#include "sql/session/state/session_large_objects.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

class ReplicationSession;
class SessionSequences;

class SessionCalls final : public HostCallSource {
 public:
  // All outlive it. `warn` tells the client.
  SessionCalls(SessionSequences* sequences, SessionLocks* locks, SessionCoordination* coordination,
               Transaction* transaction, Identity* identity, SessionLargeObjects large_objects,
               std::function<void(SqlError)> warn,
               std::function<std::shared_ptr<ReplicationSession>()> new_replication)
      : sequences_(sequences),
        locks_(locks),
        coordination_(coordination),
        transaction_(transaction),
        identity_(identity),
        large_objects_(large_objects),
        warn_(std::move(warn)),
        new_replication_(std::move(new_replication)) {}

  Task<SqlStatus> Run(std::span<const HostCall> calls,
                      std::vector<SqlResult<int64_t>>* answers) override;
  SharedRows TakeRows() override;
  // Created on first use.
  ReplicationSession& replication();
  Task<void> Close();

 private:
  // One for each kind of HostCall that runs alone. The call outlives the task.
  Task<SqlResult<int64_t>> Answer(const AdvisoryCall* call);
  Task<SqlResult<int64_t>> Answer(const ExportSnapshotCall* call);
  Task<SqlResult<int64_t>> Answer(const BoxedCall<CoordinationCall>* call);
  Task<SqlResult<int64_t>> Answer(const BoxedCall<ReplicationCall>* call);
  Task<SqlResult<int64_t>> Answer(const BoxedCall<LargeObjectCall>* call);
  // REQUIRES: it is not a SequenceCall.
  Task<SqlResult<int64_t>> Dispatch(const HostCall& call);

  SessionSequences* const sequences_;
  SessionLocks* const locks_;
  SessionCoordination* const coordination_;
  Transaction* const transaction_;
  Identity* const identity_;
  SessionLargeObjects large_objects_;
  const std::function<void(SqlError)> warn_;
  const std::function<std::shared_ptr<ReplicationSession>()> new_replication_;
  std::shared_ptr<ReplicationSession> replication_;
  SharedRows rows_;  // of the last call, unless it was for coordination_
};

}  // namespace steno::sql
