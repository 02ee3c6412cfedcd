// What a session does for a subscription. Its own statements stand for the publisher's rows, and
// follow the rules of PostgreSQL's workers. Those that its triggers run are ordinary ones.
#pragma once

#include <cstdint>

namespace steno::sql {

// In either kind of work, TRUNCATE ignores foreign keys, as DELETE does.
enum class SubscriptionWork : uint8_t {
  kNone,
  // TRUNCATE only prepares an empty table for a bulk load: no trigger or stream sees it.
  kCopy,
  // INSERT, UPDATE and DELETE fire no statement triggers.
  kApply,
};

}  // namespace steno::sql
