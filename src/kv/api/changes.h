// Committed changes of a span between two timestamps, with the values that they replaced.
//
// A consumer reads consecutive windows (after, upto]. Reading a window closes it: the read waits
// for the commits in flight at or below `upto`, and later commits get higher timestamps. So `upto`
// is the resolved time of the span, and a window has the same contents whenever and wherever it is
// read, also after a split, a merge or a failover. The ranges keep no state per consumer, and a
// slow consumer never delays a writer.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kv/api/types.h"

namespace steno::kv {

struct Change {
  Key key;
  Timestamp ts;                          // of the commit
  std::optional<std::string> old_value;  // nullopt: an insert
  std::optional<std::string> value;      // nullopt: a delete
};

struct ChangePage {
  // In key order, and the changes of one key oldest first. Deletes of absent keys are omitted.
  std::vector<Change> changes;
  // The start of the next page, or nullopt at the end of the span. A page may be empty.
  std::optional<Key> resume;
};

}  // namespace steno::kv
