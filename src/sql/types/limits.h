// Limits of SQL statements, and what happens beyond them.
#pragma once

#include <cstdint>

namespace steno {

// A statement's text. Beyond: 54000. Equals the largest message that pgwire takes after startup.
inline constexpr int64_t kStatementBytesMax = 64 << 20;
// Depth of nesting of expressions and queries. Beyond: 54001 (statement too complex).
inline constexpr int kNestingMax = 500;
// Height of a syntax tree, chains of operators such as a || b || c included. Beyond: 54001.
inline constexpr int kExpressionDepthMax = 2000;
inline constexpr int kColumnsMax = 1600;
inline constexpr int kParametersMax = 65535;
// Rows of one batch between operators.
inline constexpr int kBatchRows = 1024;
// Memory of one statement's operators. Beyond: 53200.
inline constexpr int64_t kStatementMemoryBytesMax = 512 << 20;

}  // namespace steno
