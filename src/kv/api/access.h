// What transactions do with keys, in the words that both sides of kv/api share: SQL through txn.h,
// ranges through messages.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/placement_goal.h"
#include "kv/api/types.h"

namespace steno::kv {

// Rows have PostgreSQL's four lock modes and tables its eight (lock_modes.h).
enum class LockStrength : uint8_t {
  kNone,
  kShared,     // FOR SHARE
  kExclusive,  // FOR NO KEY UPDATE
  kTableAccessShare,
  kTableRowShare,
  kTableRowExclusive,
  kTableShareUpdateExclusive,
  kTableShare,
  kTableShareRowExclusive,
  kTableExclusive,
  kTableAccessExclusive,
  kKeyShare,      // FOR KEY SHARE: others may change the value, but not delete it
  kKeyExclusive,  // FOR UPDATE
};
// One bit for each LockStrength.
using LockSet = uint16_t;
// What to do about a lock that another transaction holds.
enum class WaitPolicy : uint8_t { kBlock, kError, kSkip };

// "The newest version of `key` at the time of the read is the one written at `version`" (none: the
// key does not exist). A schema that was cached is proven current this way, in the same round as
// the read that relies on it.
struct Guard {
  // What a read does if the key has changed since the transaction's snapshot. A commit with writes
  // fails in any case.
  enum class IfChanged : uint8_t {
    kFail,
    kAsk,   // TxnOptions::may_keep_version decides
    kKeep,  // it goes on with the snapshot's version
  };

  Key key;
  Timestamp version;
  // Under READ COMMITTED it has to hold for the statement only, not until the commit. Not sent.
  bool for_statement = false;
  IfChanged if_changed = IfChanged::kFail;  // not sent
};

// Guard::version of a key that the transaction inserts without having read or locked it. The key
// must have no value, and no other transaction may hold its lock.
inline constexpr Timestamp kAssumedAbsent = Timestamp(1);

struct Write {
  Key key;
  std::optional<std::string> value;  // none: delete
};

// Rows of a scan, packed: one buffer for all keys and values.
struct ScanReply {
  struct Row {
    uint32_t key_offset, key_size, value_offset, value_size;
    Timestamp version;
  };
  std::string arena;
  std::vector<Row> rows;
  // Where the next page begins (reverse: the exclusive upper end); none: the span is done.
  std::optional<Key> resume;
  // Empty unless the node has run the request's program, which has then also made `rows`.
  std::string computed = {};

  KeyView key(size_t i) const {
    return KeyView(arena).substr(rows[i].key_offset, rows[i].key_size);
  }
  std::string_view value(size_t i) const {
    return std::string_view(arena).substr(rows[i].value_offset, rows[i].value_size);
  }
  void Append(KeyView key, std::string_view value, Timestamp version) {
    const auto at = static_cast<uint32_t>(arena.size());
    arena.append(key).append(value);
    rows.push_back({at, static_cast<uint32_t>(key.size()), at + static_cast<uint32_t>(key.size()),
                    static_cast<uint32_t>(value.size()), version});
  }
};

// One range, as it was a moment ago: ranges split and their replicas move.
struct RangeInfo {
  RangeId id;
  Span span;
  std::vector<NodeId> replicas;  // the voters
  NodeId leaseholder;            // none: not known
  int64_t bytes = 0;             // on the leaseholder's disk, about
  // Grows with each change of `span` or `replicas`. Of two that speak of the same keys the higher
  // one is newer.
  uint64_t generation = 0;
  // The rest is sent only for a range that has a goal or non-voters.
  PlacementGoal goal = {};
  uint32_t replication_factor = 0;  // 0: the default
  std::vector<NodeId> non_voters = {};
  // Replicas that a move is adding or removing.
  std::vector<NodeId> learners = {};
  // The range takes no goal that was read before this time.
  Timestamp goal_as_of = {};
};

}  // namespace steno::kv
