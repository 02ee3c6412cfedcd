#include "server/cluster/node_operations.h"

#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "server/cluster/history_epoch.h"

namespace steno::server {
namespace {

// More ids of one kind than a surviving replica of range 1 is likely to have missed.
constexpr int64_t kSkippedIds = 1000;

// Also skips ids: one that a lost node has handed out may be in use in a range that has survived.
Task<kv::KvResult<bool>> RecordRecovery(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "recovery"});
  BeginHistoryEpoch(txn.get(), db->Now());
  std::vector<kv::Write> writes;
  std::function<void(kv::KeyView, std::string_view)> skip = [&](kv::KeyView key,
                                                                std::string_view value) {
    int64_t next = 0;
    if (!DecodeInt64(&value, &next)) return;  // its next use reports it
    std::string encoded;
    EncodeInt64(next + kSkippedIds, &encoded);
    writes.push_back({kv::Key(key), std::move(encoded)});
  };
  kv::Span counters = kv::keys::IdCounters();
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn.get(), std::move(counters), std::move(skip)));
  for (kv::Write& write : writes)
    txn->Put(std::move(write.key), std::move(write.value).value_or(""));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return true;
}

Task<kv::KvResult<bool>> RemoveLostNodes(Node* node, std::vector<kv::NodeId> lost,
                                         std::function<void(kv::NodeId)> forget) {
  CO_RETURN_IF_ERROR(co_await RecordRecovery(node->db()));
  // A node that was restarted without a quorum learns the cluster's format only now.
  while (!node->registry().knows_format()) co_await Sleep(100'000'000);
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
    node->store().Adopt(*std::move(descriptor), std::move(done));
  } else {
    done(absl::InvalidArgumentError("the descriptor cannot be decoded"));
  }
}

}  // namespace steno::server
