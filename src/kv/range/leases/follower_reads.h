// FollowerReads: serves reads without the range's lease.
//
// A historical read must be at or below the range's closed timestamp (kv/store/time_closer.h). The
// replica has then applied every write up to that time, except what intents stand for. A read that
// meets an intent is sent to the leaseholder, which can wait for it or resolve it. Such reads leave
// the row cache alone, because only latches keep it exact while another thread applies a command.
//
// A fresh read, or a refresh, needs a read lease (read_leases.h), under which nothing is written.
//
// Thread-compatible.
#pragma once

#include <list>

#include "kv/range/pending_request.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

class FollowerReads {
 public:
  explicit FollowerReads(const ReplicaParts& parts) : parts_(parts) {}

  bool CanServe(const kv::BatchRequest& request) const;
  // Calls `done` exactly once, possibly before returning. REQUIRES: CanServe(request).
  void Execute(kv::BatchRequest request, PendingRequest::Done done);
  // Refuses the reads that are between two slices.
  void Close();

 private:
  struct Read {
    kv::BatchRequest request;
    PendingRequest::Done done;
    ReadBatch reads = {};
  };
  using Position = std::list<Read>::iterator;

  void Continue(Position read);
  void Finish(Position read, decltype(kv::BatchResponse::result) result);

  const ReplicaParts& parts_;
  std::list<Read> reads_;
};

}  // namespace steno::range
