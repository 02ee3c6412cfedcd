// DeferredWrites: what a replica has applied of commits over several ranges, and keeps from the
// engine for a moment. Most intents come and go within it, and a record changes twice; to write
// them costs the engine more than the versions do.
//
//   applied ─► Defer ─┬─ versions, and records of commits in one range ───────────────► engine
//                     └─ intents, traces, staged records, the applied index ─► Take ──► engine
//
// So the engine's state may be ahead of its applied index, by versions. After a crash the commands
// behind that index are applied again. They are bytes to write, whatever stands there, so that
// leaves the same state; and nobody is served before. What cannot be applied twice, or is read
// together with the index (a descriptor, a split, a snapshot), needs Take() first.
//
// Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "kv/api/types.h"
#include "kv/range/intents/intent_table.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

class DeferredWrites {
 public:
  // Some turns of the gateways that settle (kv/txn/commit/settle_together.h).
  static constexpr int64_t kDeferNs = 1'000'000'000;
  // The engine takes a millisecond or two for so many.
  static constexpr size_t kKeysMax = 1024;
  static constexpr size_t kBytesMax = 1 << 20;

  explicit DeferredWrites(kv::RangeId range);

  // Makes of `applied`, which is commands and the applied state after them, what the engine has to
  // get now. `before`: the range's intents as they are without it.
  void Defer(const IntentTable& before, int64_t now_ns, storage::WriteBatch* applied);
  // All that the engine lacks.
  storage::WriteBatch Take();
  // The same in two steps, for a write on another thread. Find() answers until FinishWrite().
  storage::WriteBatch BeginWrite();
  void FinishWrite();
  bool is_being_written() const { return is_being_written_; }

  bool empty() const { return applied_.empty(); }
  bool IsDue(int64_t now_ns) const { return !empty() && now_ns - since_ns_ >= kDeferNs; }
  // What stands under a key of keys::ByKey. Null: what the engine says.
  const std::optional<std::string>* Find(kv::KeyView local) const;

 private:
  struct Entry {
    std::optional<std::string> value;
    bool replaces = false;  // what the engine may have
  };
  void Add(const IntentTable& before, const storage::WriteBatch::Op& op);

  const kv::Key applied_key_;
  const kv::Key txn_records_;  // their prefix
  std::string applied_;
  absl::flat_hash_map<kv::Key, Entry> entries_;
  size_t bytes_ = 0;  // of their values
  int64_t since_ns_ = 0;
  bool is_being_written_ = false;
};

}  // namespace steno::range
