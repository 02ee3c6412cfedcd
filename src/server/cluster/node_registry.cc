#include "server/cluster/node_registry.h"

#include <utility>

#include "kv/txn/settings_watch.h"

namespace steno::server {

std::optional<kv::NodeRecords> NodeRegistry::records() const {
  absl::MutexLock lock(&mu_);
  return records_;
}

Task<void> NodeRegistry::Watch() {
  // The planner of a new cluster waits for the first read.
  constexpr int64_t kStartingNs = 50'000'000;
  for (;;) {
    co_await Refresh();
    co_await Sleep(records().has_value() ? txn::kSettingsWatchNs : kStartingNs);
  }
}

// If the records cannot be read now, the copy stays as it is.
Task<void> NodeRegistry::Refresh() {
  const kv::KvResult<kv::NodeRecords> read = co_await kv::ReadNodeRecords(db_);
  if (!read.has_value()) co_return;
  {
    absl::MutexLock lock(&mu_);
    records_ = *read;
  }
  for (const auto& [node, record] : *read) {
    if (record.status == kv::NodeStatus::kRemoved) on_removed_(node);
  }
}

Task<kv::KvResult<kv::NodeRecord>> NodeRegistry::Update(
    kv::NodeId node, std::function<void(kv::NodeRecord*)> update) {
  kv::KvResult<kv::NodeRecord> record = co_await kv::UpdateNodeRecord(db_, node, std::move(update));
  if (record.has_value()) co_await Refresh();
  co_return record;
}

Task<kv::KvResult<kv::NodeRecord>> NodeRegistry::SetDecommissioning(kv::NodeId node,
                                                                    bool decommissioning) {
  return Update(node, [decommissioning](kv::NodeRecord* record) {
    if (record->status == kv::NodeStatus::kRemoved) return;
    record->status = decommissioning ? kv::NodeStatus::kDecommissioning : kv::NodeStatus::kActive;
  });
}

Task<kv::KvResult<kv::NodeRecord>> NodeRegistry::MarkRemoved(kv::NodeId node) {
  return Update(node, [](kv::NodeRecord* record) {
    if (record->status == kv::NodeStatus::kDecommissioning)
      record->status = kv::NodeStatus::kRemoved;
  });
}

Task<kv::KvResult<kv::NodeRecord>> NodeRegistry::ForceRemoved(kv::NodeId node) {
  return Update(node, [](kv::NodeRecord* record) { record->status = kv::NodeStatus::kRemoved; });
}

Task<kv::KvResult<kv::NodeRecord>> NodeRegistry::SetLocality(kv::NodeId node,
                                                             std::string locality) {
  return Update(node, [locality = std::move(locality)](kv::NodeRecord* record) {
    record->locality = locality;
  });
}

}  // namespace steno::server
