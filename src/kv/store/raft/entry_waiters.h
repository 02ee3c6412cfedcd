// EntryWaiters: the gateway's commits that wait until a replica of this node has their log entry on
// disk (ADR 22). Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "kv/api/messages.h"
#include "kv/raft/core.h"
#include "runtime/task.h"

namespace steno::store {

class EntryWaiters {
 public:
  // Sets `committed` to true once that is certain. The caller sets it to false if it gives up.
  void Add(const kv::AwaitedEntry& entry, const raft::Core& raft, const Promise<bool>& committed) {
    if (Settle({entry, committed}, raft)) return;
    waiters_.emplace(entry.range, Waiter{entry, committed});
    // For ranges whose log is never written again.
    if (++added_ % kSweepInterval != 0) return;
    std::erase_if(waiters_, [](const auto& waiter) { return waiter.second.committed.is_set(); });
  }

  void OnPersisted(kv::RangeId range, const raft::Core& raft) {
    for (auto [it, end] = waiters_.equal_range(range); it != end;) {
      it = Settle(it->second, raft) ? waiters_.erase(it) : std::next(it);
    }
  }

 private:
  static constexpr uint64_t kSweepInterval = 1024;
  struct Waiter {
    kv::AwaitedEntry entry;
    Promise<bool> committed;
  };

  // Returns false if the waiter has to go on waiting.
  static bool Settle(const Waiter& waiter, const raft::Core& raft) {
    const kv::AwaitedEntry& entry = waiter.entry;
    const bool is_counted = raft.id().value() == entry.replica;
    const bool accepted = is_counted && raft.HasAccepted(entry.term, entry.index);
    if (!accepted && is_counted && raft.term() <= entry.term) return false;
    waiter.committed.Set(accepted);
    return true;
  }

  std::multimap<kv::RangeId, Waiter> waiters_;
  uint64_t added_ = 0;
};

}  // namespace steno::store
