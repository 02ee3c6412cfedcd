// ExpectedReads: sends the reads of kv::Txn::Expect beside the transaction's next plain read, and
// keeps their responses until they are asked for.
//
// They go with a read, not at once, because only then is their timestamp known, and whether such
// reads reserve (ADR 26). They carry no guard or lock, and a response stands in only
// for the same request at the same timestamp of the same view.
//
// Reads that reserve go ahead only to other regions, and only once an earlier read has its
// reservation, so that transactions which read the same partitions queue at the first. They take
// what is free and never wait; one that gets nothing is sent again in its turn. Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/messages.h"
#include "kv/api/txn.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

class TxnReservations;
struct TxnContext;

// Sends `batch` in the background. Without a `time`, it has its own uncertainty limit.
Task<void> SendPrefetch(Router* router, kv::BatchRequest batch, std::optional<ReadTime> time,
                        Promise<RoutedResponse> response);
// Returns the prefetched response, or sends the batch again if it was refused or not reserved.
Task<RoutedResponse> AwaitPrefetch(Future<RoutedResponse> prefetched, Router* router,
                                   const kv::BatchRequest* batch, const ReadTime* time);

// Returns the first batch that a MultiGet of `keys` sends, with a lower limit of bytes.
kv::BatchRequest BatchOfGets(const TxnContext& context, std::vector<kv::Key> keys,
                             kv::ColumnMask columns, int64_t bytes_max);

class ExpectedReads {
 public:
  // Takes only the requests, programs and byte limits of `batches`. `time` names their view, and
  // is null in a transaction that reads the past. `memory` may be null.
  kv::ExpectationPtr Add(const TxnContext* context, const ReadTime* time, MemoryPool* memory,
                         std::vector<kv::BatchRequest> batches);
  // Like Router::Send. `reservations` may be null if no read reserves.
  Task<RoutedResponse> Send(Router* router, const kv::BatchRequest& batch, const ReadTime* time,
                            TxnReservations* reservations);
  void Clear() { groups_.clear(); }

 private:
  class Group;

  std::vector<std::weak_ptr<Group>> groups_;
};

}  // namespace steno::txn
