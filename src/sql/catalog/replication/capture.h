// Which tables of a database its slots can stream.
#pragma once

#include <cstdint>

namespace steno::sql {

// Each includes those before it.
enum class Capture : uint8_t { kNone, kPublishedTables, kAllTables };

}  // namespace steno::sql
