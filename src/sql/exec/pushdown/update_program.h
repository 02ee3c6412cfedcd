// An UPDATE of one row by its primary key, as a program that the row's leaseholder runs (ADR 17).
//
//   stored value ─► filter ─► assignments ─► NOT NULL, conditions ─► new value
//
// It covers only updates whose whole effect is that one new value. If anything does not hold or
// fails, the program returns nothing, and the gateway's executor decides what that means. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/memory_pool.h"
#include "sql/exec/exec.h"

namespace steno::sql {

// Whether the scan reads one row by its primary key, and waits if that is locked.
bool WaitsForOneRow(const ScanNode& scan);
// Returns the scan of an update that locks and reads one row by its primary key; otherwise null,
// and also if the table is partitioned (partition_update.h).
const ScanNode* PointScanOf(const UpdateNode& update);

// Returns nothing if the update may do more than replace the row's value, or if another node cannot
// evaluate it. `scan`: that of PointScanOf or PartitionScanOf.
std::optional<std::string> EncodeUpdateProgram(const UpdateNode& update, const ScanNode& scan,
                                               EvalContext* eval);

// Returns the row's new value. Returns nothing after any failure, also if `memory` is used up or
// `is_late` returns true.
std::optional<std::string> RunUpdateProgram(std::string_view program, kv::KeyView key,
                                            std::string_view value, MemoryPool* memory,
                                            std::function<bool()> is_late);

}  // namespace steno::sql
