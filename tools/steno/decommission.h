// steno node decommission. The command only records the decision in the cluster, which moves the
// replicas by itself, so it may be interrupted and repeated.
#pragma once

#include <string>
#include <vector>

#include "steno/command.h"

namespace steno::tool {

struct DecommissionOptions {
  std::vector<std::string> nodes;  // ids or addresses
  bool wait = false;
  bool cancel = false;
};

// Returns the exit code.
int Decommission(const HostFlags& flags, const DecommissionOptions& options);

}  // namespace steno::tool
