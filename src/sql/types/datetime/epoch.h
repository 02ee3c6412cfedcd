#pragma once

#include <cstdint>

namespace steno::sql {

// 2000-01-01, from which SQL timestamps count, in microseconds since 1970.
inline constexpr int64_t kPostgresEpochUs = 946'684'800'000'000;

}  // namespace steno::sql
