// AdminCommand: the log entries that the planner causes, other than membership changes. Each is
// applied alone.
//
// A merge (docs/adr/0012-placement.md) takes two of them:
//
//   right log   kDescribe, frozen for (left, generation) ─► applied and flushed on every replica
//   left log    kMerge, proposed only at that generation ─► each store frees its right replica
//
// The left log alone decides. If the left range reaches a later generation without a merge, another
// kDescribe thaws the right one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "kv/raft/types.h"
#include "kv/range/descriptor.h"
#include "kv/storage/engine.h"
#include "kv/storage/write_batch.h"

namespace steno::range {

struct AdminCommand {
  enum class Kind : uint8_t {
    kDescribe = 1,  // replaces the descriptor; keys and replicas stay
    kMerge = 2,
    kChecksum = 3,  // every replica hashes its state as of this entry
  };

  Kind kind = Kind::kDescribe;
  RangeDescriptor after = {};  // unless kChecksum
  RangeDescriptor right = {};  // kMerge: the frozen range
  uint64_t audit = 0;          // kChecksum: names the result

  std::string Encode() const;
  static std::optional<AdminCommand> Decode(std::string_view payload);
};

bool IsAdminCommand(const raft::Entry& entry);

// Returns what the command writes. `reader` holds all earlier entries and, for a merge, the frozen
// state of the right range. That state stays until the store destroys the right replica.
// Fails with DataLoss if it is missing, as in a store that was restored from an older image.
absl::StatusOr<storage::WriteBatch> AdminWrites(const storage::Reader& reader,
                                                const AdminCommand& command);

}  // namespace steno::range
