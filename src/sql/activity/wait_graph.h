// The wait-for graph of sessions, and the victims of its deadlocks. Only cycles with an advisory
// lock count: KV breaks those of row and table locks. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sql/expr/server_view.h"

namespace steno::sql {

// Fills in who holds an advisory lock against those that wait for it. A node lists a lock as held
// during each attempt to take it; this removes those entries for sessions that wait.
void FindAdvisoryBlockers(std::vector<ServerLock>* locks);

struct SessionWait {
  int64_t statement_start = 0;
  ServerLock lock;  // with its blockers in order
};
using WaitGraph = std::multimap<int32_t, SessionWait>;  // by process id

// REQUIRES: the view's locks have their blockers.
WaitGraph WaitGraphOf(const ServerView& view);

// The waits that both have: of the same statement, for the same lock, behind the same sessions.
// Nodes answer at different moments, so a single view may show a cycle that never existed.
WaitGraph CommonWaits(const WaitGraph& first, const WaitGraph& second);

// Returns the sessions that must stop waiting for an advisory lock, each with a description of its
// cycle. Of a cycle's advisory waiters, the one with the newest statement is chosen, so that all
// nodes agree. A cycle that has a victim gets no second one.
std::map<int32_t, std::string> DeadlockVictims(const WaitGraph& graph);

}  // namespace steno::sql
