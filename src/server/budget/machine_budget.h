// MachineBudget: what this process may use, and what a node makes of it. Many large statements
// together end with 53200, each for itself, and not the process for all; and threads are as many as
// can run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "server/budget/control_group.h"

namespace steno::server {

// The machine's memory, or less where a control group limits it.
int64_t MemoryOfMachine(const ControlGroupLimits& limits = ReadControlGroups());
// The processors that this process may run on, or fewer where a control group limits its time; a
// part of one counts as one.
int CpusOfMachine(const ControlGroupLimits& limits = ReadControlGroups());

// Both leave out the blocks that are reserved for root, so their difference is the space in use.
struct DiskSize {
  int64_t bytes = 0;
  int64_t free_bytes = 0;
};
// Returns nullopt if the file system of `dir` does not report its size.
std::optional<DiskSize> DiskOf(const std::string& dir);

// How a node divides its memory, in bytes. At least a third is not assigned: it is for the program,
// the allocator, compactions, and what statements need beyond what they count.
struct MemoryBudget {
  int64_t total = 0;
  int64_t statements = 0;
  int64_t block_cache = 0;
  int64_t row_cache = 0;
  int64_t memtables = 0;
  int64_t log_cache = 0;
  // See store::Tuning. Each byte of it is in memory up to kRaftCopies times.
  int64_t raft_buffers = 0;
};
inline constexpr int64_t kRaftCopies = 6;

MemoryBudget DivideMemory(int64_t total_bytes);

// Flushes and compactions that run at a time: one for two cores, between 2 and 8.
int BackgroundJobsOf(int cpus);
// Shards of the store: one for three cores, because replicas take about a third of a busy node's
// CPU time. At most 16.
int StoreShardsOf(int cpus);

}  // namespace steno::server
