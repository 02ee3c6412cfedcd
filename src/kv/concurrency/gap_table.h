// GapTable: the gap locks of one range (ADR 34).
//
// A gap stands for exclusive locks on those of its keys that the gateway has used. Only the gateway
// knows them, so a request that could conflict with any of them waits until the gap is recalled.
// The used keys then become ordinary locks. No other transaction has a lock inside a gap.
//
// Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "kv/api/gap_lock.h"
#include "kv/concurrency/lock_table.h"

namespace steno::concurrency {

// Whether the request locks or writes in the span. With `reserves`, its reads count too.
bool ClaimsPartOf(const RequestSpec& request, bool reserves, const Span& span);

class GapTable {
 public:
  // Each request is compared with all of them.
  static constexpr size_t kGapsMax = 64;
  // An older gap is of no use to its gateway, so it is recalled even if nobody waits.
  static constexpr int64_t kLifeNs = 2 * kv::kGapUseNs;
  static constexpr int64_t kRecallAgainNs = 250'000'000;

  // A request waits at most `silence_ns` for a recall.
  GapTable(LockTable* locks, int64_t silence_ns) : locks_(*locks), silence_ns_(silence_ns) {}

  // Whether there is room, and no other transaction has a lock or a gap in the span.
  bool MayGrant(const kv::GapId& id, const Span& span) const;
  // REQUIRES: MayGrant.
  void Grant(const kv::GapId& id, Span span, Timestamp read_ts, std::string label, int64_t now_ns);
  // Returns true if the request has to wait for gaps of others, whose recalls are then due.
  bool Blocks(const RequestSpec& request, bool reserves, int64_t now_ns);
  bool IsHeldByOther(const TxnId& txn, const Span& span) const;

  // Returns the gaps whose gateways have to be asked now.
  std::vector<kv::GapId> TakeRecalls(int64_t now_ns);
  // The gateway has used these keys, and will use no more. Returns the time as of which it has
  // read them; empty for an unknown gap.
  Timestamp OnRecalled(const kv::GapId& id, const std::vector<Key>& used, int64_t now_ns);

  // These mirror LockTable.
  void FinishTxn(const TxnId& txn);
  void Unlock(const TxnId& txn, const Key& key);
  void LetGoFrom(KeyView from);
  // Aborts the transactions whose gateways have not answered a recall that somebody waits for.
  void Tick(int64_t now_ns, LockTable::Effects* effects);
  void Clear() { gaps_.clear(); }

  bool empty() const { return gaps_.empty(); }

 private:
  struct Gap {
    kv::GapId id;
    Span span;
    Timestamp read_ts;
    std::string label;
    int64_t recall_at_ns = 0;
    std::optional<int64_t> wanted_since_ns = {};
    // The answer to a recall still lists the keys that a rollback to a savepoint has released.
    std::set<Key> unlocked = {};

    void Want(int64_t now_ns);
  };

  LockTable& locks_;
  const int64_t silence_ns_;
  std::vector<Gap> gaps_;
};

}  // namespace steno::concurrency
