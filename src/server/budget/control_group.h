// ControlGroup: how much memory and processor time this process may use, by the control groups that
// it is in (cgroups(7), versions 1 and 2). A group may have less than the machine, and less than
// its parent says: each one on the way to the root counts, and the least wins.
//
// In a container the root that is mounted is the container's own group; for a service of systemd
// the limits are in a group below the root.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

namespace steno::server {

struct ControlGroupLimits {
  int64_t memory_bytes = std::numeric_limits<int64_t>::max();
  double cpus = std::numeric_limits<double>::infinity();
};

// `membership`: the file that says in which groups the process is. `mount`: where groups are.
// What cannot be read is no limit.
ControlGroupLimits ReadControlGroups(const std::string& membership = "/proc/self/cgroup",
                                     const std::string& mount = "/sys/fs/cgroup");

}  // namespace steno::server
