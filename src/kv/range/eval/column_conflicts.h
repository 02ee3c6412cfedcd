// The two checks that let a read of some columns and a write of others pass each other (ADR 19).
//
// A reader may move from one timestamp to a later one if all versions between them agree in its
// columns. A writer may go below a read if its value agrees in them with the newest version.
// The caller holds a latch of the key.
#pragma once

#include <cstdint>
#include <optional>

#include "kv/range/eval.h"

namespace steno::range {

// Returns the newest version in (from, to] that has changed one of the read's columns. Another
// transaction's intent counts as a version. Takes the versions that it looks at off *steps.
// REQUIRES: `from` is not below the GC threshold.
absl::StatusOr<std::optional<kv::RefreshFailed>> FindColumnChange(const kv::ColumnRead& read,
                                                                  kv::Timestamp from,
                                                                  kv::Timestamp to,
                                                                  const EvalContext& context,
                                                                  int64_t* steps);

// Returns the columns in which the write differs from the newest version.
absl::StatusOr<kv::ColumnMask> ColumnsChangedBy(const kv::Write& write, const EvalContext& context);

// Returns the highest read that the write has to go above. A result below `wanted` may be higher
// than necessary, which saves comparing the values.
absl::StatusOr<kv::Timestamp> MaxReadAgainst(const kv::Write& write, kv::Timestamp wanted,
                                             const EvalContext& context);

}  // namespace steno::range
