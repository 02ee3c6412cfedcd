// ReadBatch: evaluates the guards and reads of one BatchRequest, in as many slices as it takes.
//
// On a cold disk a batch of 1,024 gets takes seconds, and the store's strand also sends Raft's
// heartbeats. So the caller gives each slice a budget, and lets other work run between slices.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "kv/api/messages.h"
#include "kv/range/replica_parts.h"

namespace steno::range {

// The refusal for a request whose data cannot be read. Logs the cause.
kv::Refusal UnreadableRefusal(const absl::Status& status);

// Thread-compatible.
class ReadBatch {
 public:
  // Evaluates requests until one needs a slow disk, the replica's steps are used up, or the
  // context's deadline has passed.
  // Returns true once every request has its reply, or one was refused. `skipped_locks`: ascending
  // positions among the locking gets whose lock was not taken.
  bool Continue(const ReplicaParts& parts, const kv::BatchRequest& batch,
                std::span<const uint32_t> skipped_locks, const EvalContext& context);
  // Call it if Continue has returned false. Runs `next` on the strand when it is time for the next
  // slice: after other work, or after a prefetch (prefetch.h).
  void ContinueLater(const ReplicaParts& parts, const kv::BatchRequest& batch, Work next);

  bool started() const { return started_; }
  std::optional<kv::Refusal>& refusal() { return refusal_; }
  std::vector<kv::Reply> TakeReplies() { return std::move(replies_); }

  // Records the result of one request.
  void Add(EvalResult result);

 private:
  bool SkipsLock(const kv::Request& request, std::span<const uint32_t> skipped_locks);

  std::vector<kv::Reply> replies_;
  std::optional<kv::Refusal> refusal_;
  int64_t value_bytes_ = 0;
  bool started_ = false;
  bool misses_ = false;  // the next request needs the disk
  bool has_prefetched_ = false;
  uint32_t locks_seen_ = 0;
  size_t locks_skipped_ = 0;
};

}  // namespace steno::range
