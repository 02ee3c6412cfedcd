#include "server/budget/machine_budget.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <system_error>
#include <thread>

namespace steno::server {
namespace {

int Processors() {
  cpu_set_t set;
  // Fails where the machine has more processors than a set of the usual size.
  if (sched_getaffinity(0, sizeof set, &set) == 0) return CPU_COUNT(&set);
  return static_cast<int>(std::thread::hardware_concurrency());
}

}  // namespace

int64_t MemoryOfMachine(const ControlGroupLimits& limits) {
  const int64_t physical = int64_t{sysconf(_SC_PHYS_PAGES)} * sysconf(_SC_PAGESIZE);
  return std::min(physical, limits.memory_bytes);
}

int CpusOfMachine(const ControlGroupLimits& limits) {
  const double cpus = std::min<double>(Processors(), std::ceil(limits.cpus));
  return std::max(static_cast<int>(cpus), 1);
}

std::optional<DiskSize> DiskOf(const std::string& dir) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(dir, error);
  if (error) return std::nullopt;
  return DiskSize{.bytes = static_cast<int64_t>(space.capacity - space.free + space.available),
                  .free_bytes = static_cast<int64_t>(space.available)};
}

MemoryBudget DivideMemory(int64_t total_bytes) {
  const auto share = [total_bytes](int64_t divisor, int64_t min_mib, int64_t max_mib) {
    return std::clamp(total_bytes / divisor, min_mib << 20, max_mib << 20);
  };
  // The block cache and the memtables need a larger share of a small machine.
  return {.total = total_bytes,
          .statements = std::max<int64_t>(total_bytes / 4, 64 << 20),
          .block_cache = std::max(total_bytes / 16, share(8, 8, 128)),
          .row_cache = share(32, 4, 1024),
          .memtables = std::max(share(512, 8, 256), share(16, 8, 64)),
          .log_cache = share(64, 2, 32),
          .raft_buffers = share(64, 2, 256)};
}

int StoreShardsOf(int cpus) {
  return std::clamp(cpus / 3, 1, 16);
}

int BackgroundJobsOf(int cpus) {
  return std::clamp(cpus / 2, 2, 8);
}

}  // namespace steno::server
