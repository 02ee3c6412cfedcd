// OpenReservers: the gateway's transactions that reserve, wait, or may be waited for (ADR 26).
//
// Ranges ask about them only when somebody waits, or has heard nothing for a while. When one ends,
// the ranges where it has entries are told: at once if somebody may be waiting, and otherwise
// together with others. A lost message costs a range one question. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "absl/synchronization/mutex.h"
#include "kv/txn/router.h"
#include "kv/txn/write_buffer.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::txn {

class OpenReservers {
 public:
  // Waiters pass a transaction that has been idle for so long.
  static constexpr int64_t kIdleWriterNs = 1'000'000'000;
  static constexpr int64_t kIdleReaderNs = 250'000'000;
  static constexpr int64_t kReleaseDelayNs = 20'000'000;

  // Somebody has waited for a transaction in this index.
  struct Demand {
    kv::Key index;
    bool by_writer = false;
    bool gave_up = false;
  };
  using Ranges = absl::InlinedVector<kv::RangeId, 4>;

  // All pointers outlive the tasks in `scope`.
  OpenReservers(Router* router, const Clock* clock, Executor* executor, TaskScope* scope)
      : router_(router), clock_(clock), executor_(executor), scope_(scope) {}

  // Adds the transaction if it is new. It is idle from now on, unless `sends` a request.
  void NoteActivity(const kv::TxnId& txn, bool sends, bool writes);
  void NoteEntries(const kv::TxnId& txn, kv::RangeId range);
  // Releases its reservations, except in `released`.
  void End(const kv::TxnId& txn, kv::RangeId released, bool is_urgent);
  std::vector<Demand> Forget(const kv::TxnId& txn);

  // Makes the transaction's request stop waiting for reservations.
  void Hurry(const kv::TxnId& txn);
  // The same if that request is its commit.
  void HurryCommit(const kv::TxnId& txn);
  void NoteCommit(const kv::TxnId& txn);
  // Tells each of `passed` that a commit at `at` has changed its reads, and has read `reads`.
  void TellOvertaken(const std::vector<kv::TxnId>& passed, kv::Timestamp at,
                     std::vector<kv::Span> reads);
  // Returns the time of such a commit that has read one of `writes`, which must commit after it.
  std::optional<kv::Timestamp> FindOvertaker(const kv::TxnId& txn, const WriteBuffer& writes,
                                             kv::Timestamp read_ts);
  // Adds the transaction's status, and the keys at which it waits.
  void Answer(const kv::TxnMeta& txn, const kv::WantsRequest& request, kv::WantsReply* reply);

 private:
  static constexpr size_t kShards = 16;
  static constexpr size_t kKeptMax = 16;
  struct Open {
    bool has_ended = false;
    bool sends = false;
    bool writes = false;
    bool hurries = false;
    bool commits = false;
    int64_t active_ns = 0;
    Ranges ranges;
    std::vector<kv::Key> waits_at;
    std::vector<Demand> demands;
    std::vector<std::pair<kv::Timestamp, std::vector<kv::Span>>> overtakers;
  };
  struct Shard {
    absl::Mutex mu;
    absl::flat_hash_map<kv::TxnId, Open> txns ABSL_GUARDED_BY(mu);
  };

  Shard& ShardOf(const kv::TxnId& txn) { return shards_[txn.high % kShards]; }
  // Calls update(open) if the transaction is known and has not ended.
  template <typename Update>
  void WithOpen(const kv::TxnId& txn, Update update);
  void Release(kv::RangeId range, std::vector<kv::TxnId> txns);
  Task<void> ReleaseLater();

  Router* const router_;
  const Clock* const clock_;
  Executor* const executor_;
  TaskScope* const scope_;
  std::array<Shard, kShards> shards_;
  absl::Mutex mu_;
  // If it is not empty, ReleaseLater is running.
  std::map<kv::RangeId, std::vector<kv::TxnId>> ended_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
