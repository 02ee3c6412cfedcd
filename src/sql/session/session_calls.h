// SessionCalls: answers what the functions of a session's statements wait for: sequences, advisory
// locks, and what the cluster coordinates. Thread-compatible.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "sql/exec/sequence_tape.h"
#include "sql/services/advisory_locks.h"
#include "sql/session/coordination.h"
#include "sql/session/transaction.h"

namespace steno::sql {

class SessionCalls final : public SequenceSource {
 public:
  // All outlive it. `warn` tells the client.
  SessionCalls(SequenceSource* sequences, SessionLocks* locks, SessionCoordination* coordination,
               Transaction* transaction, std::function<void(SqlError)> warn)
      : sequences_(sequences),
        locks_(locks),
        coordination_(coordination),
        transaction_(transaction),
        warn_(std::move(warn)) {}

  Task<SqlStatus> Run(std::span<const SequenceCall> calls,
                      std::vector<SqlResult<int64_t>>* answers) override;
  SharedRows TakeRows() override { return coordination_->TakeRows(); }

 private:
  Task<SqlResult<int64_t>> Lock(AdvisoryCall call);
  Task<SqlResult<int64_t>> ExportSnapshot();

  SequenceSource* const sequences_;
  SessionLocks* const locks_;
  SessionCoordination* const coordination_;
  Transaction* const transaction_;
  const std::function<void(SqlError)> warn_;
};

}  // namespace steno::sql
