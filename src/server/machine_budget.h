// MachineBudget: what this process may use, and what a node makes of it. Many large statements
// together end with 53200, each for itself, and not the process for all; and threads are as many as
// can run.
#pragma once

#include <cstdint>
#include <string>

#include "server/control_group.h"

namespace steno::server {

// The machine's memory, or less where a control group limits it.
int64_t MemoryOfMachine(const ControlGroupLimits& limits = ReadControlGroups());
// The processors that this process may run on, or fewer where a control group limits its time; a
// part of one counts as one.
int CpusOfMachine(const ControlGroupLimits& limits = ReadControlGroups());

// The default: a quarter of the machine's. The rest is the engine's, the Raft log's, the page
// cache's, and what statements need beyond what they count.
int64_t StatementMemoryOf(int64_t machine_bytes);
// The engine's block cache: a 16th of the machine's memory, and at least 128 MiB where that is no
// more than a quarter. What is not in it is read, checked and unpacked anew.
int64_t BlockCacheOf(int64_t machine_bytes);
// For rows that were read lately, as a read of the engine costs ten times as much: a 32nd of the
// machine's, 1 GiB at most.
int64_t RowCacheOf(int64_t machine_bytes);
// The engine's memtables: a 512th of the machine's memory, between 64 and 256 MiB.
int64_t MemtablesOf(int64_t machine_bytes);
// Flushes and compactions that run at a time: one for two cores, between 2 and 8.
int BackgroundJobsOf(int cpus);
// Shards of the store: one for three cores, because replicas take about a third of a busy node's
// CPU time. At most 16.
int StoreShardsOf(int cpus);

}  // namespace steno::server
