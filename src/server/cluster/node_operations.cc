#include "server/cluster/node_operations.h"

#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"
#include "server/cluster/history_epoch.h"
#include "server/cluster/id_repair.h"

namespace steno::server {
namespace {

constexpr int64_t kRecoveryPollNs = 100'000'000;

Task<kv::KvResult<bool>> RecordRecovery(kv::Db* db, kv::Txn* txn) {
  CO_RETURN_IF_ERROR(co_await SkipLostIds(txn, db->Now()));
  BeginHistoryEpoch(txn, db->Now());
  co_return true;
}

// Clients can reach the range as soon as it is adopted, and must not get ids from its old counters.
Task<void> AdoptCounters(Node* node, range::RangeDescriptor descriptor,
                         std::function<void(absl::Status)> done) {
  node->front().set_refuses_ids(true);
  const Promise<absl::Status> adopted;
  node->store().Adopt(std::move(descriptor),
                      [adopted](absl::Status status) { adopted.Set(std::move(status)); });
  const absl::Status status = co_await adopted.GetFuture();
  done(status);
  while (status.ok()) {
    const kv::KvResult<bool> skipped = co_await SkipCounters(node->db());
    if (skipped.has_value()) break;
    LOG_WARN("recovery: cannot advance the id counters yet error={}", skipped.error().message);
    co_await Sleep(10 * kRecoveryPollNs);
  }
  node->front().set_refuses_ids(false);
}

Task<kv::KvResult<bool>> RemoveLostNodes(Node* node, std::vector<kv::NodeId> lost,
                                         std::function<void(kv::NodeId)> forget) {
  Task<kv::KvResult<bool>> recorded =
      kv::RunInTxn<bool>(node->db(), {.label = "recovery"}, {.repeats_ambiguous = true},
                         std::bind_front(RecordRecovery, node->db()));
  CO_RETURN_IF_ERROR(co_await std::move(recorded));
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
    if (descriptor->span.Overlaps(kv::keys::IdCounters())) {
      co_await AdoptCounters(node, *std::move(descriptor), std::move(done));
    } else {
      node->store().Adopt(*std::move(descriptor), std::move(done));
    }
  } else {
    done(absl::InvalidArgumentError("the descriptor cannot be decoded"));
  }
}

}  // namespace steno::server
