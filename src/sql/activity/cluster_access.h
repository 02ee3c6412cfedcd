// ClusterAccess: what SQL cannot know of the cluster by itself: its other nodes, and what ranges
// hold. Implemented by server/; without it a session sees its own node's sessions alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/lock_claim.h"
#include "kv/api/types.h"
#include "runtime/task.h"

namespace steno::monitor {
class Monitor;
}
namespace steno::sql {

// Thread-safe.
class ClusterAccess {
 public:
  struct Answer {
    uint32_t node = 0;
    std::optional<std::string> text;  // none: it did not answer in time
  };

  virtual ~ClusterAccess() = default;
  virtual uint32_t node() const = 0;
  // Null if the node records nothing.
  virtual monitor::Monitor* monitor() const { return nullptr; }
  // Asks all other nodes at once, which answer by SessionFactoryImpl::Answer.
  virtual Task<std::vector<Answer>> AskOthers(std::string question) = 0;
  // Whether another node is known to lead the range of `key`.
  virtual bool IsLedElsewhere(kv::KeyView /*key*/) const { return false; }
  // Asks that node. Returns nullopt if there is none, or it does not answer in time.
  virtual Task<std::optional<std::string>> AskLeaseholder(kv::Key /*key*/,
                                                          std::string /*question*/) {
    co_return std::nullopt;
  }
  // Tells those that may have the session, and does not wait.
  virtual void Tell(int32_t process_id, std::string message) = 0;
  // The other nodes that are of an earlier release, or silent.
  virtual std::vector<uint32_t> NotUpdated() const = 0;
  // Locks in ranges that this node leads, by key; at most `max`, contended ones first.
  virtual Task<std::vector<kv::LockClaim>> LockClaims(int64_t max) = 0;
  // About what each span takes on disk, as far as it is in ranges that this node leads.
  virtual Task<std::vector<uint64_t>> BytesOf(std::vector<kv::Span> spans) = 0;
};

}  // namespace steno::sql
