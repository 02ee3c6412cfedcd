// AdjacentGets: fills the row cache for a large batch of gets whose rows follow each other, as when
// an UPDATE or DELETE locks what it has scanned. One iterator step per row replaces one seek.
//
// It gives up at the first wide gap, so scattered keys cost one extra seek. Must not outlive the
// turn of the strand in which it is made. Thread-compatible.
#pragma once

#include <optional>

#include "kv/api/types.h"
#include "kv/mvcc/version_cursor.h"
#include "kv/range/eval.h"

namespace steno::range {

class AdjacentGets {
 public:
  // Call it just before `key` is read. Errors are left to that read.
  void Prepare(const kv::Key& key, const EvalContext& context);

 private:
  std::optional<mvcc::VersionCursor> cursor_;
  bool gave_up_ = false;
};

}  // namespace steno::range
