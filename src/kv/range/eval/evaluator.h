// Evaluator: runs the evaluation functions of eval.h for a replica's requests, one slice at a time.
//
// A slice is bounded by keys and by time, so that heartbeats and other requests run in between.
// The request's latches hold throughout. Thread-compatible.
#pragma once

#include <optional>

#include "kv/range/leases/quiet_keys.h"
#include "kv/range/pending_request.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

class Evaluator {
 public:
  explicit Evaluator(const ReplicaParts& parts) : parts_(parts) {}

  // Sets pending->evaluation for a write or a refresh. Other reads have none.
  static void Begin(PendingRequest* pending);
  // Runs one slice of pending->evaluation. Returns nothing if more slices are needed.
  std::optional<EvalResult> Continue(PendingRequest* pending);
  // Runs one slice of a batch of reads. Returns true if it is finished.
  bool ContinueReads(const PendingRequest& pending, ReadBatch* reads);
  // Returns why the node may not take what the request writes: its disk, or its region.
  std::optional<kv::Refusal> CheckSpace(const PendingRequest& pending) const;
  EvalContext Context(const PendingRequest& pending);

 private:
  const ReplicaParts& parts_;
  QuietKeys quiet_;
};

}  // namespace steno::range
