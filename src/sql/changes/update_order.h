// A consumer checks unique keys row by row, so of updates that happen together, one that takes a
// unique key has to come after the one that frees it. In a cycle, one update is cut in two.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "kv/api/types.h"

namespace steno::sql {

// The unique keys of a row before and after an update. Both may be empty if they stay.
struct MovedKeys {
  std::vector<kv::Key> freed;
  std::vector<kv::Key> taken;
  // The updates whose old rows conflict with this one's new row under an exclusion constraint.
  std::vector<size_t> follows;
};

enum class UpdatePart : uint8_t { kWhole, kOldRow, kNewRow };

struct UpdateStep {
  size_t update = 0;
  UpdatePart part = UpdatePart::kWhole;
};

// Keeps the order of `updates` if a consumer can apply it.
std::vector<UpdateStep> OrderUpdates(std::vector<MovedKeys> updates);

}  // namespace steno::sql
