// ReservationGate: asks the range's ReservationTable whether a request may go on (ADR 26).
//
// A lock is admitted before it enters the lock table. Reads and writes are admitted under their
// latches, so that no write slips in between a read and its reservation, and give them up to wait.
// A scan that may stop early is admitted after its evaluation, for the part that it has read.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "kv/concurrency/reservation_table.h"
#include "kv/range/eval/evaluator.h"
#include "kv/range/pending_request.h"

namespace steno::range {

// Reserves one key for a read that is answered at once. Returns false if the read has to wait.
bool TryReserve(const ReplicaParts& parts, const kv::TxnId& txn, kv::KeyView key,
                kv::ColumnMask columns, kv::ReserveMode mode);

class ReservationGate {
 public:
  using Table = concurrency::ReservationTable;

  // `resume` is called when an answer of a gateway may have woken requests.
  ReservationGate(const ReplicaParts& parts, Evaluator* evaluator, std::function<void()> resume)
      : parts_(parts), evaluator_(*evaluator), resume_(std::move(resume)) {}

  // These return true if the request has to wait until TakeWoken returns it.
  bool WaitsToLock(PendingRequest* pending);
  bool WaitsToEvaluate(PendingRequest* pending);
  bool WaitsWithPages(PendingRequest* pending, const std::vector<kv::Reply>& pages);
  // A gateway tries locks without waiting to save round trips. Returns why it has to ask again.
  std::optional<kv::Refusal> WhyNotLockAtOnce(const PendingRequest& pending) const;

  // Makes a reserving scan notice all newer versions and intents.
  void LookAhead(PendingRequest* pending) const;
  // These return ReadUncertain if the reader should move to the present.
  std::optional<kv::Refusal> WhyMoveAfterWait(PendingRequest* pending) const;
  std::optional<kv::Refusal> WhyMoveAfterRead(PendingRequest* pending,
                                              std::optional<kv::Refusal> refusal);

  void Tick(int64_t now_ns);
  // Notes the end of a wait in its request.
  void OnWoken(const Table::Outcome& outcome, PendingRequest* pending);
  Table& table() const { return parts_.concurrency.reservations(); }

 private:
  bool Waits(PendingRequest* pending, Table::Kind kind, std::vector<Table::Item> items);
  bool WaitsToRead(PendingRequest* pending, std::vector<Table::Item> items);
  bool WaitsToWrite(PendingRequest* pending, const std::vector<kv::Write>& writes);
  void AskGateways(int64_t now_ns);

  const ReplicaParts& parts_;
  Evaluator& evaluator_;
  const std::function<void()> resume_;
};

}  // namespace steno::range
