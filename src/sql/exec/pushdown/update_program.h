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

// Returns the scan of an update that locks and reads one row by its primary key; otherwise null.
const ScanNode* PointScanOf(const UpdateNode& update);

// Returns nothing if the update may do more than replace the row's value, or if another node cannot
// evaluate it. REQUIRES: PointScanOf(update).
std::optional<std::string> EncodeUpdateProgram(const UpdateNode& update, EvalContext* eval);

// Returns the row's new value. Returns nothing after any failure, also if `memory` is used up or
// `is_late` returns true.
std::optional<std::string> RunUpdateProgram(std::string_view program, kv::KeyView key,
                                            std::string_view value, MemoryPool* memory,
                                            std::function<bool()> is_late);

}  // namespace steno::sql
