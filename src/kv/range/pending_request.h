// PendingRequest: a request that a replica has accepted and not yet answered. ParkedRequests: those
// that wait for an intent.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "kv/concurrency/request.h"
#include "kv/range/apply/proposal_budget.h"
#include "kv/range/eval/read_batch.h"

namespace steno::range {

struct PendingRequest {
  using Done = absl::AnyInvocable<void(kv::BatchResponse)>;

  concurrency::RequestId id;
  kv::BatchRequest request;
  Done done;
  std::vector<uint32_t> skipped_locks;
  // If it has met intents: when it first did, and when to look at them again.
  kv::Timestamp clock_at_arrival;
  int64_t arrived_ns = 0;
  int64_t look_again_ns = 0;
  // For a large write: since when it has waited for the budget, and then its share of that.
  std::optional<int64_t> throttled_ns;
  std::optional<ProposalBudget::Charge> charge;
  // Its progress through the ReservationGate.
  struct Queue {
    std::optional<int64_t> until_ns;
    bool is_admitted = false;  // as a lock or a write
    bool has_just_waited = false;
    int looks_ahead = 0;
    kv::Queued result;
  };
  Queue queue;
  // Its progress between slices, and the leader's term in which it started.
  std::unique_ptr<Evaluation> evaluation;
  ReadBatch reads;
  uint64_t term = 0;
  // What it writes: a batch, or an encoded SstCommand.
  storage::WriteBatch batch;
  std::string sst;
  // The answer to give once its command is applied.
  std::optional<kv::Reply> reply;

  const kv::Request& first() const { return request.requests[0]; }
  bool started() const { return evaluation != nullptr || reads.started(); }
  bool has_writes() const { return !batch.empty() || !sst.empty(); }
};

// Parked requests keep their locks, but hold no latches. Thread-compatible.
class ParkedRequests {
 public:
  void Park(kv::Key key, std::unique_ptr<PendingRequest> pending);
  // Wakes those that wait at `key`.
  void Wake(const kv::Key& key);
  // Wakes those whose look_again_ns has come.
  void WakeDue(int64_t now_ns);
  // Returns the request that was woken first. REQUIRES: has_woken().
  std::unique_ptr<PendingRequest> TakeWoken();
  // Removes the parked requests of a transaction.
  std::vector<std::unique_ptr<PendingRequest>> TakeParkedOf(const kv::TxnId& txn);

  bool has_parked() const { return !parked_.empty(); }
  bool has_parked_at(const kv::Key& key) const { return parked_.contains(key); }
  bool has_woken() const { return !woken_.empty(); }
  size_t size() const { return parked_.size() + woken_.size(); }

 private:
  std::multimap<kv::Key, std::unique_ptr<PendingRequest>> parked_;
  std::deque<std::unique_ptr<PendingRequest>> woken_;
};

}  // namespace steno::range
