#include "server/cluster/node_operations.h"

#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/records.h"
#include "kv/api/keys.h"
#include "server/cluster/id_repair.h"
#include "server/cluster/pending_recovery.h"

namespace steno::server {
namespace {

constexpr int64_t kRecoveryPollNs = 100'000'000;

Task<void> SkipUntilDone(kv::Db* db, Task<kv::KvResult<bool>> (*skip)(kv::Db*)) {
  for (;;) {
    const kv::KvResult<bool> skipped = co_await skip(db);
    if (skipped.has_value()) co_return;
    LOG_WARN("recovery: cannot advance the counters yet error={}", skipped.error().message);
    co_await Sleep(10 * kRecoveryPollNs);
  }
}

// Clients can reach the range as soon as it is adopted, and must not get ids from its old counters.
Task<void> AdoptRange(Node* node, range::RangeDescriptor descriptor,
                      std::function<void(absl::Status)> done) {
  const bool has_counters = descriptor.span.Overlaps(kv::keys::IdCounters());
  const bool has_revisions = descriptor.span.Contains(coord::RevisionsKey());
  if (has_counters) node->front().set_refuses_ids(true);
  const Promise<absl::Status> adopted;
  node->store().Adopt(std::move(descriptor),
                      [adopted](absl::Status status) { adopted.Set(std::move(status)); });
  const absl::Status status = co_await adopted.GetFuture();
  const kv::Timestamp adopted_at = node->db()->Now();
  // What follows may need ranges that the command has yet to recover.
  done(status);
  if (has_counters) {
    if (status.ok()) co_await SkipUntilDone(node->db(), SkipCounters);
    node->front().set_refuses_ids(false);
  }
  if (!status.ok()) co_return;
  if (has_revisions) co_await SkipUntilDone(node->db(), SkipLostRevisions);
  co_await FinishRecoveryAfterAdoption(node->db(), adopted_at);
}

Task<kv::KvResult<bool>> RemoveLostNodes(Node* node, std::vector<kv::NodeId> lost,
                                         std::function<void(kv::NodeId)> forget) {
  CO_RETURN_IF_ERROR(co_await FinishRecovery(node->db()));
  // A node that was restarted without a quorum learns the cluster's format only now.
  while (!node->registry().knows_format()) co_await Sleep(kRecoveryPollNs);
  for (const kv::NodeId id : lost) {
    if (node->registry().enabled()) {
      CO_RETURN_IF_ERROR(co_await node->registry().ForceRemoved(id));
    }
    forget(id);
  }
  co_return true;
}

}  // namespace

Task<void> SetDecommissioning(Node* node, kv::NodeId target, bool cancel,
                              std::function<void(absl::Status)> done) {
  const auto record = co_await node->registry().SetDecommissioning(target, !cancel);
  if (!record.has_value()) {
    done(absl::UnavailableError(record.error().message));
  } else if (cancel && record->status == kv::NodeStatus::kRemoved) {
    done(absl::FailedPreconditionError(
        absl::StrCat("node ", target.value(), " is already decommissioned")));
  } else {
    done(absl::OkStatus());
  }
}

Task<void> RunRecoverStep(Node* node, rpc::RecoverStep step, std::function<void(kv::NodeId)> forget,
                          std::function<void(absl::Status)> done) {
  if (step.commit_range.valid()) {
    node->store().ForceCommit(step.commit_range, std::move(done));
  } else if (step.adopt.empty()) {
    const auto removed =
        co_await RemoveLostNodes(node, std::move(step.lost_nodes), std::move(forget));
    done(removed.has_value() ? absl::OkStatus() : absl::UnavailableError(removed.error().message));
  } else if (auto descriptor = range::RangeDescriptor::Decode(step.adopt)) {
    co_await AdoptRange(node, *std::move(descriptor), std::move(done));
  } else {
    done(absl::InvalidArgumentError("the descriptor cannot be decoded"));
  }
}

}  // namespace steno::server
