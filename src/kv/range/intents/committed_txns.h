// CommittedTxns: the records of the transactions that have committed in one range (state.h), as the
// engine holds them. Each commit asks whether it is the repetition of one, and nearly never is it:
// the engine would have to look through all of its files to say so.
//
//   command applied ─► AddChanges ─► Apply         commit ─► Find
//
// A record lives for some seconds, so there are as many as there were commits then, of 40 bytes
// each. Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "kv/range/state.h"

namespace steno::range {

class CommittedTxns {
 public:
  // A record comes, or goes.
  using Change = std::pair<kv::TxnId, std::optional<TxnRecord>>;

  // Replaces what is known by what the engine holds. A record that is damaged ends the node.
  void Load(const storage::Reader& reader, kv::RangeId range);
  // Adds what a command of the range changes.
  static void AddChanges(const storage::WriteBatch& command, kv::RangeId range,
                         std::vector<Change>* changes);
  void Apply(const Change& change);

  // Null: the transaction has not committed here, or so long ago that nobody asks any more.
  const TxnRecord* Find(const kv::TxnId& txn) const;
  size_t size() const { return records_.size(); }

  // Adds the removal of those that have expired before `safe`, of `looks_max` from `from` on; gives
  // where to go on, or nothing after the last. No more are removed than the replicas can do without
  // a pause, or a hundredth of all, so that there are never many.
  std::optional<kv::TxnId> Collect(const kv::TxnId& from, size_t looks_max, kv::Timestamp safe,
                                   kv::RangeId range, storage::WriteBatch* batch) const;

 private:
  static constexpr size_t kRemovedMin = 1000;

  // Ids begin with a time (kv/txn/txn_ids.h): what is asked for lies together at the end.
  absl::btree_map<kv::TxnId, TxnRecord> records_;
};

}  // namespace steno::range
