// SpillSpace: the disk space of a node for rows that its statements have no memory for. Who knows
// the disk implements it (server/disk/spill_directory.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

// A file of one operator, gone when it is destroyed. Thread-compatible.
class SpillFile {
 public:
  virtual ~SpillFile() = default;
  // Adds to its end. 53100: the disk is full. 53400: the node's statements have put as much there
  // as they may.
  virtual SqlStatus Append(std::string_view bytes) = 0;
  // What was appended there. 58030 where the disk fails.
  virtual SqlResult<std::string> Read(uint64_t offset, size_t bytes) const = 0;
};

// Thread-safe.
class SpillSpace {
 public:
  virtual ~SpillSpace() = default;
  virtual SqlResult<std::unique_ptr<SpillFile>> NewFile() = 0;
  // What a RowBuffer or KeySet keeps in memory before it moves here.
  virtual int64_t buffer_bytes() const { return 4 << 20; }
};

}  // namespace steno::sql
