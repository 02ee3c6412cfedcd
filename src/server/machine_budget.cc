#include "server/machine_budget.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <thread>

namespace steno::server {
namespace {

constexpr int64_t kStatementMemoryBytesMin = 64 << 20;
constexpr int64_t kBlockCacheBytesMin = 8 << 20;
constexpr int64_t kBlockCacheBytesUsual = 128 << 20;
constexpr int64_t kRowCacheBytesMin = 4 << 20;
constexpr int64_t kRowCacheBytesMax = 1 << 30;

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

int64_t StatementMemoryOf(int64_t machine_bytes) {
  return std::max(machine_bytes / 4, kStatementMemoryBytesMin);
}

int64_t BlockCacheOf(int64_t machine_bytes) {
  const int64_t least = std::clamp(machine_bytes / 4, kBlockCacheBytesMin, kBlockCacheBytesUsual);
  return std::max(machine_bytes / 16, least);
}

int64_t RowCacheOf(int64_t machine_bytes) {
  return std::clamp(machine_bytes / 32, kRowCacheBytesMin, kRowCacheBytesMax);
}

int64_t MemtablesOf(int64_t machine_bytes) {
  return std::clamp<int64_t>(machine_bytes / 512, 64 << 20, 256 << 20);
}

int StoreShardsOf(int cpus) {
  return std::clamp(cpus / 3, 1, 16);
}

int BackgroundJobsOf(int cpus) {
  return std::clamp(cpus / 2, 2, 8);
}

}  // namespace steno::server
