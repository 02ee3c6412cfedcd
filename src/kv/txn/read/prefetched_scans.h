// PrefetchedScans: the scan requests that a transaction has sent before its reader asked for them.
//
// A response stands in for a later request only if that is the same request, in the same view and
// at the same timestamp, so it holds the same rows. The transaction's own writes are laid over it,
// and its span joins the reads, only then. Thread-compatible.
#pragma once

#include <cstddef>
#include <vector>

#include "kv/api/messages.h"
#include "kv/txn/read/expected_reads.h"
#include "kv/txn/read/read_view.h"
#include "kv/txn/router.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::txn {

class PrefetchedScans {
 public:
  // For scans that take turns, as in a merge join. Beyond that the oldest is dropped.
  static constexpr size_t kScansMax = 4;

  // REQUIRES: `batch` has only scans, and no guards.
  void Start(Router* router, Executor* executor, TaskScope* background, const ReadView& view,
             kv::BatchRequest batch);
  // Returns the response to any batch of reads, which it sends unless Start() has. The arguments
  // outlive the task.
  Task<RoutedResponse> Send(Router* router, const ReadView& view, const kv::BatchRequest& batch,
                            TxnReservations* reservations);
  // Drops those that read in `span`, where rows change without a new timestamp.
  void Drop(const kv::Span& span);
  void Clear() {
    scans_.clear();
    expected_.Clear();
  }
  ExpectedReads& expected() { return expected_; }

 private:
  struct Scan {
    const ReadView* view;  // only compared
    kv::BatchRequest batch;
    Future<RoutedResponse> response;
  };

  std::vector<Scan> scans_;
  ExpectedReads expected_;
};

}  // namespace steno::txn
