// Split: one range becomes two, by one command in its log.
//
//   SplitRequest ─► write latch over everything ─► command ─► committed ─► each replica by itself:
//
//     one engine write   both descriptors; the first applied state of the right range; copies of
//                        what the left one keeps by its id
//     OnSplit            the store makes a replica of the right range from that
//
// Data does not move: it is addressed by key. Both ranges begin with the same replicas on the same
// nodes, and their ids.
//
// From the evaluation until the command is applied nobody is served. So the `lease_until` of that
// moment is above all that was ever read or written of the right range's keys, and its replicas
// begin with at least that, wherever and whenever they apply the split.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "kv/api/types.h"
#include "kv/raft/types.h"
#include "kv/range/descriptor.h"
#include "kv/range/intents/committed_txns.h"
#include "kv/range/intents/intent_table.h"
#include "kv/storage/engine.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

struct SplitCommand {
  // As they are behind it.
  RangeDescriptor left;
  RangeDescriptor right;
  uint64_t lease_until = 0;
  // Records of transactions that expired before are needed by nobody.
  kv::Timestamp records_from;

  // The payload of a log entry, which nodes that know of one range only do not take.
  std::string Encode() const;
  static std::optional<SplitCommand> Decode(std::string_view payload);
};

bool IsSplit(const raft::Entry& entry);

// What the command writes, but for the applied state of the left range. `reader`: what the entries
// before it have left.
storage::WriteBatch SplitState(const storage::Reader& reader, const SplitCommand& split);

// What a range keeps of how it was split off; all zero where it was not.
struct Beginning {
  // Up to where its keys may have been served before: for a log that has yet to begin.
  uint64_t served_until = 0;
  // Replicas with lower ids have their state from the left range, or will have.
  raft::ReplicaId next_replica;
  static Beginning Read(const storage::Reader& reader, kv::RangeId range);
};

// What is known in memory of the right range, so that its replica need not look through the engine
// while others wait: there are as many records as there were commits in some seconds.
struct Inherited {
  CommittedTxns committed;
  IntentTable intents;
};

// What a replica tells its store after it has applied a split.
struct Split {
  kv::RangeId left;
  RangeDescriptor right;
  uint64_t lease_until = 0;
  // Set where this replica has led the left range since before the split: up to where that was
  // served, zero if it cannot tell. The right range can be led from here at once.
  std::optional<kv::Timestamp> served_until;
  kv::Timestamp uncertain_until = {};  // with served_until; see lease.h
  std::shared_ptr<Inherited> inherited;
};

}  // namespace steno::range
