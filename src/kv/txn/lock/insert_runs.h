// InsertRuns: notices that a transaction inserts neighboring keys one by one at another node, asks
// for gap locks, and takes the later locks from them (ADR 34). Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "kv/txn/txn_state.h"

namespace steno::txn {

class InsertRuns {
 public:
  explicit InsertRuns(TxnState* txn) : context_(txn->context()), txn_(*txn) {}
  InsertRuns(const InsertRuns&) = delete;
  ~InsertRuns();

  // Returns true if a gap has the key. It is then locked, and has no version at `read_ts`.
  bool TryLock(const kv::Key& key, kv::Timestamp read_ts);
  // Adds a wish for a gap to the lock of an insert, if more inserts are likely to follow.
  void Prepare(kv::GetRequest* get);
  void OnReply(const kv::GetRequest& get, const kv::GetReply& reply, kv::Timestamp read_ts);
  // Stops using the gaps that were granted so far. Their used keys stay locked.
  void CloseGaps();
  // Nobody else can write the indexes of these rows, so their used keys need no proof.
  void OnBulkWrite(const kv::SortedRows& rows);
  // No range knows that the used keys were read, and a SERIALIZABLE commit at its read timestamp
  // validates nothing. Returns the guards that it must check, or else reads the keys at `read_ts`.
  Task<kv::KvResult<std::vector<kv::Guard>>> ProveAbsent(kv::Timestamp read_ts);

 private:
  struct Gap {
    uint32_t number = 0;
    kv::Span span;
    kv::Timestamp read_ts;
  };
  struct Run {
    kv::Key last;         // of the keys that were sent
    uint32_t prefix = 0;  // that all of them share
    std::optional<Gap> gap = {};
  };

  const TxnContext* const context_;
  TxnState& txn_;
  uint32_t wishes_ = 0;
  std::map<kv::Key, Run, std::less<>> runs_;  // by index
  std::vector<kv::Key> unproven_;
  bool may_have_unlocked_ = false;  // one of unproven_
};

}  // namespace steno::txn
