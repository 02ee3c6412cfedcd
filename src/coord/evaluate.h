// What a transaction of keys does to them. Pure.
//
//   Wanted wanted;  Collect(txn, &wanted);     which keys it may look at
//   KeyState state; state.Load(...);           as they are
//   Evaluate(txn, 5, &state, &changes)         answers, and what is to be written
//
// Several may be evaluated one after the other on one state: each sees what those before have done.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "coord/request.h"
#include "coord/request_memory.h"

namespace steno::coord {

struct Wanted {
  std::map<std::string, bool> keys;  // and whether their values are wanted, too
  struct Range {
    KeyRange keys;
    bool with_values = false;
  };
  std::vector<Range> ranges;
  // If nothing is written, reads of ranges are answered while they are scanned, without loading
  // them.
  bool read_only = false;
  std::vector<const RangeOp*> selections;
  std::set<int64_t> leases;

  void Add(const std::string& key, bool with_value) {
    bool& wants_value = keys[key];
    wants_value = wants_value || with_value;
  }
};
void Collect(const TxnOp& txn, Wanted* wanted);

using RecordPtr = std::shared_ptr<const KeyRecord>;

// A key before and after; one of them may be missing. Before, its value is known only where
// somebody wanted it.
struct KeyChange {
  RecordPtr before;
  RecordPtr after;
  const std::string& key() const { return after != nullptr ? after->key : before->key; }
};

class KeyState {
 public:
  // `pool` outlives it; null: no limit.
  explicit KeyState(MemoryPool* pool = nullptr) : memory_(pool) {}
  // Once it is exhausted, the state must be discarded with all its changes.
  RequestMemory& memory() { return memory_; }

  void Load(KeyRecord record);
  // What stands there cannot be read: whoever needs it fails, and nobody else.
  void LoadDamaged(std::string key) { damaged_.insert(std::move(key)); }
  void LoadSelection(const RangeOp* op, RangeAnswer answer) { selected_[op] = std::move(answer); }
  void LoadLease(int64_t lease) { leases_.insert(lease); }
  void ForgetLease(int64_t lease) { leases_.erase(lease); }

  const KeyRecord* Find(std::string_view key) const;
  std::vector<const KeyRecord*> In(const KeyRange& range) const;
  // Hands over the selection that was loaded for `op`, or makes one from the loaded keys.
  RangeAnswer Select(const RangeOp& op);
  bool IsDamaged(const KeyRange& range) const;
  bool HasLease(int64_t lease) const { return leases_.contains(lease); }
  // All that are here and go with the lease.
  std::vector<std::string> KeysOf(int64_t lease) const;

  // At `revision`, which is later than all before.
  KeyChange Put(const PutOp& put, int64_t revision);
  // REQUIRES: it is there.
  KeyChange Delete(const std::string& key);

 private:
  void Set(RecordPtr record);

  RequestMemory memory_;
  std::map<std::string, RecordPtr, std::less<>> keys_;
  std::map<int64_t, std::set<std::string>> leased_;  // by lease
  std::set<std::string, std::less<>> damaged_;
  std::set<int64_t> leases_;
  std::map<const RangeOp*, RangeAnswer> selected_;
};

// `revision`: the one that it gets if it changes anything; what it has changed is appended.
// REQUIRES: Check() found nothing, and all that was collected is loaded.
KeysResult<TxnAnswer> Evaluate(const TxnOp& txn, int64_t revision, KeyState* state,
                               std::vector<KeyChange>* changes);

}  // namespace steno::coord
