// What sessions tell the node's monitor: samples of the plans that ran, conflicts, and DDL.
// `monitor` and `counts` may be null everywhere; then nothing is recorded.
#pragma once

#include <cstdint>
#include <memory>

#include "kv/api/txn.h"
#include "monitor/monitor.h"
#include "sql/plan/actuals.h"
#include "sql/plan/physical.h"
#include "sql/services/statement_stats.h"
#include "sql/types/own_types.h"

namespace steno::sql {

// Observes one run of a statement, if ten seconds have passed since its last sample. It must
// outlive the execution.
class PlanSampler {
 public:
  PlanSampler(monitor::Monitor* monitor, StatementCounts* counts, const kv::Txn& txn,
              int64_t now_us);

  // Where the execution counts its rows; null if this run is no sample.
  PlanActuals* actuals() { return actuals_.get(); }
  // Records the sample if the run succeeded, and the conflict if it met one.
  void Finish(const PlannedStatement& plan, const OwnTypes& types, bool succeeded,
              const std::optional<kv::Error>& error, kv::Db* db);

 private:
  monitor::Monitor* const monitor_;
  StatementCounts* const counts_;
  const kv::Txn& txn_;
  const int64_t began_us_;
  kv::TxnCosts costs_before_;
  std::unique_ptr<PlanActuals> actuals_;
};

// Does nothing if the error is no conflict with another transaction.
void NoteConflict(monitor::Monitor* monitor, const StatementCounts* counts, const kv::Error& error,
                  int64_t unix_us);
// Marks the charts if the statement, which has succeeded, is DDL.
void NoteIfDdl(monitor::Monitor* monitor, const StatementCounts& counts, int64_t unix_us);

}  // namespace steno::sql
