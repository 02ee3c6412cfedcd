// The debug bundle: a tar archive of what the nodes report, without users' values. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "monitor/tables.h"

namespace steno::console {

// The tables that MakeBundle needs. None of them has keys or plans.
std::vector<std::string> BundleTables();
std::string MakeBundle(monitor::Tables tables, int64_t now_s);

}  // namespace steno::console
