// NodeAccess: what the sessions of a node ask of it and of others (sql/activity/cluster_access.h),
// and the way to the others for coordination.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coord/peers.h"
#include "kv/storage/engine.h"
#include "kv/store/messenger.h"
#include "kv/store/store.h"
#include "kv/txn/range_cache.h"
#include "server/services/inquiries.h"
#include "sql/activity/cluster_access.h"

namespace steno::server {

// Thread-safe.
class NodeAccess final : public sql::ClusterAccess, public coord::Peers {
 public:
  // All outlive it.
  NodeAccess(kv::NodeId self, Inquiries* inquiries, const store::Messenger* messenger,
             store::Store* store, const storage::Engine* engine, txn::RangeCache* ranges)
      : self_(self),
        inquiries_(inquiries),
        messenger_(messenger),
        store_(store),
        engine_(engine),
        ranges_(ranges) {}

  uint32_t node() const override { return self_.value(); }
  // Before the node starts.
  void set_monitor(monitor::Monitor* monitor) { monitor_ = monitor; }
  monitor::Monitor* monitor() const override { return monitor_; }
  Task<std::vector<Answer>> AskOthers(std::string question) override;
  bool IsLedElsewhere(kv::KeyView key) const override {
    return ranges_->FindServedApart(self_, key).has_value();
  }
  Task<std::optional<std::string>> AskLeaseholder(kv::Key key, std::string question) override;
  void Tell(int32_t process_id, std::string message) override;
  std::vector<uint32_t> NotUpdated() const override;
  Task<std::vector<kv::LockClaim>> LockClaims(int64_t max) override;
  Task<std::vector<uint64_t>> BytesOf(std::vector<kv::Span> spans) override;

  // coord::Peers.
  kv::NodeId self() const override { return self_; }
  Task<std::vector<coord::PeerAnswer>> AskAll(std::string question) override;
  Task<std::optional<std::string>> Ask(kv::NodeId node, std::string question,
                                       int64_t patience_ns) override;
  void TellAll(const std::string& message) override;
  std::vector<kv::NodeId> Silent() const override;

 private:
  const kv::NodeId self_;
  Inquiries* const inquiries_;
  const store::Messenger* const messenger_;
  store::Store* const store_;
  const storage::Engine* const engine_;
  txn::RangeCache* const ranges_;
  monitor::Monitor* monitor_ = nullptr;
};

}  // namespace steno::server
