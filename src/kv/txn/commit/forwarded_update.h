// The gateway's side of a forwarded update (ADR 17): one attempt, and a definite outcome.
//
//   request ─► the new row and a CommitReply ─────────────────────────────► committed
//          ├─► the locked row, or a refusal ──────────────────────────────► not committed
//          └─► no answer, or Ambiguous ─► abort it at its record ─┬───────► committed
//                                                                 └───────► aborted: kRetry
//
// The request is never repeated, because a second copy would read the first one's write.
#pragma once

#include <optional>
#include <string>

#include "kv/api/error.h"
#include "kv/txn/router.h"

namespace steno::txn {

struct ForwardedOutcome {
  kv::Timestamp committed_at;  // empty: it has not committed, and never will
  std::string value;           // the committed one
  // If it has not committed: the answer to its locking get, if there was one.
  std::optional<RoutedResponse> read;
};

// `batch` is for a range of `node`, satisfies kv::IsForwardedUpdate, and outlives the task.
Task<kv::KvResult<ForwardedOutcome>> SendForwardedUpdate(Router* router, kv::NodeId node,
                                                         const kv::BatchRequest& batch);

}  // namespace steno::txn
