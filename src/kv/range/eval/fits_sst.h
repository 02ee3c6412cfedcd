// Whether the rows of a bulk write become an SST (apply/sst_command.h), or go through the memtable.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "kv/api/sorted_rows.h"
#include "kv/storage/engine.h"

namespace steno::range {

// True for at least `bytes_min` of one index, with no versions between the first and the last row,
// whose keys are not long.
// REQUIRES: there are rows.
absl::StatusOr<bool> FitsSst(const kv::SortedRows& rows, const storage::Reader& reader,
                             uint64_t bytes_min);

}  // namespace steno::range
