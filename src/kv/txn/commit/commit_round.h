// CommitRound: sends a commit's checks and intents with one request for each node
// (kv/api/node_batch.h).
//
// Recovery commits a transaction if all its intents exist. So every check must have passed before
// some intent is written: checks travel with the intents of their node, and those that have none to
// travel with go first. If a node batch fails, its parts go through the router, in the same order.
//
// An exact commit takes the place of the intents, and the same holds for it.
//
// Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "kv/txn/txn_context.h"

namespace steno::txn {

class CommitRound {
 public:
  // `stage` has a StageRequest or an exact CommitRequest, and outlives the round; null: there are
  // only checks.
  CommitRound(const TxnContext* context, const std::vector<kv::BatchRequest>& checks,
              const kv::BatchRequest* stage);

  // Sends the checks that go first. If one is refused, nothing was written.
  Task<std::optional<kv::Refusal>> CheckAhead();
  // Sends the rest. A reply or NoPlace means that all checks have passed. After any other refusal
  // only the record can tell the outcome. REQUIRES: CheckAhead has succeeded.
  Task<kv::BatchResponse> Stage();
  // Why a check has not passed. An exact commit that was sent with it may take effect all the same.
  std::optional<kv::Refusal> FailedCheck() const;

 private:
  struct Group {
    kv::NodeId node;  // none: each part goes through the router
    std::vector<kv::BatchRequest> checks = {};
    std::vector<size_t> writes = {};  // indexes into writes_
    std::optional<kv::Refusal> failed_check = {};
    bool maybe_executed = false;  // the outcome of its node batch is not known
  };

  // Also sets the part's range.
  Group& GroupOf(kv::BatchRequest* part);
  Task<void> Send(Group* group);
  Task<void> SendNodeBatch(Group* group);
  Task<void> RunAll(std::vector<Task<void>> tasks);
  bool is_exact() const;

  const TxnContext* const context_;
  const kv::BatchRequest* const stage_;
  std::vector<BatchPart> writes_;
  std::vector<std::optional<kv::BatchResponse>> responses_;  // to writes_
  std::map<kv::NodeId, Group> groups_;
};

}  // namespace steno::txn
