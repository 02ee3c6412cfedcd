// The cutover in the other direction: from Steno to a source that follows it.
#pragma once

#include "migrate/fall_back.h"

namespace steno::migrate {

// Proves that the source equals Steno, completes what replication does not carry, and removes the
// fall-back. It can be interrupted and repeated.
absl::Status SwitchBack(const MigrateOptions& options, Database& source, Database& target,
                        FallBack* fall_back);

}  // namespace steno::migrate
