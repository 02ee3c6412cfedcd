// GapGate: grants a range's gap locks, and recalls those that a request needs (ADR 34).
//
// Each request passes the gate just before it asks for locks and latches. A gap is granted only if
// no request that has passed claims a part of it. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kv/range/eval/evaluator.h"
#include "kv/range/pending_request.h"

namespace steno::range {

class GapGate {
 public:
  using Requests = absl::flat_hash_map<concurrency::RequestId, std::unique_ptr<PendingRequest>>;

  // `resume` is called when a recall has ended a gap.
  GapGate(const ReplicaParts& parts, Evaluator* evaluator, const Requests* in_flight,
          std::function<void()> resume)
      : parts_(parts), evaluator_(*evaluator), in_flight_(*in_flight), resume_(std::move(resume)) {}

  // Returns true if the request has to come again, after `resume` or a tick.
  bool Waits(const kv::BatchRequest& batch, const concurrency::RequestSpec& spec);
  // Grants the gap that a read asks for, if it can, and says so in the reply.
  void TryGrant(const PendingRequest& pending, std::vector<kv::Reply>* replies);
  void SendRecalls(int64_t now_ns);

 private:
  bool IsUnclaimed(const PendingRequest& pending, const kv::Span& span) const;

  const ReplicaParts& parts_;
  Evaluator& evaluator_;
  const Requests& in_flight_;
  const std::function<void()> resume_;
};

}  // namespace steno::range
