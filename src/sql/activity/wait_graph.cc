#include "sql/activity/wait_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace steno::sql {
namespace {

using LockTarget = std::tuple<uint32_t, uint32_t, uint64_t, uint32_t, uint32_t, int16_t>;

LockTarget TargetOf(const ServerLock& lock) {
  return {lock.database_id, lock.relation,  lock.row,
          lock.class_id,    lock.object_id, lock.object_part};
}

bool IsAdvisory(const ServerLock& lock) {
  return lock.relation == 0;
}

// A line of PostgreSQL's DETAIL.
std::string DescribeWait(const ServerLock& lock, int32_t blocker) {
  const std::string what =
      IsAdvisory(lock)
          ? fmt::format("{} on advisory lock [{},{},{},{}]",
                        lock.shared ? "ShareLock" : "ExclusiveLock", lock.database_id,
                        lock.class_id, lock.object_id, lock.object_part)
          : fmt::format("a lock on {}relation {}", lock.row == 0 ? "" : "a row of ", lock.relation);
  return fmt::format("Process {} waits for {}; blocked by process {}.", lock.process_id, what,
                     blocker);
}

// For each session that a search has reached, the wait that led to it.
using ReachedSessions = std::map<int32_t, const ServerLock*>;

std::string DescribeCycle(const ReachedSessions& reached, int32_t start) {
  std::string text;
  int32_t blocker = start;
  do {
    const ServerLock& lock = *reached.at(blocker);
    text.insert(0, DescribeWait(lock, blocker) + (text.empty() ? "" : "\n"));
    blocker = lock.process_id;
  } while (blocker != start);
  return text;
}

// Describes the shortest cycle through `start` that has none of `left_out`.
std::optional<std::string> CycleThrough(const WaitGraph& graph, int32_t start,
                                        const std::set<int32_t>& left_out) {
  ReachedSessions reached;
  std::vector<int32_t> queue = {start};
  for (size_t i = 0; i < queue.size(); ++i) {
    for (auto [wait, end] = graph.equal_range(queue[i]); wait != end; ++wait) {
      const ServerLock& lock = wait->second.lock;
      for (const int32_t blocker : lock.blockers) {
        if (left_out.contains(blocker) || !reached.try_emplace(blocker, &lock).second) continue;
        if (blocker == start) return DescribeCycle(reached, start);
        queue.push_back(blocker);
      }
    }
  }
  return std::nullopt;
}

}  // namespace

void FindAdvisoryBlockers(std::vector<ServerLock>* locks) {
  const auto claim = [](const ServerLock& lock) {
    return std::tuple(lock.process_id, lock.shared, TargetOf(lock));
  };
  std::set<std::tuple<int32_t, bool, LockTarget>> wanted;
  for (const ServerLock& lock : *locks) {
    if (IsAdvisory(lock) && !lock.granted) wanted.insert(claim(lock));
  }
  std::erase_if(*locks, [&](const ServerLock& lock) {
    return IsAdvisory(lock) && lock.granted && wanted.contains(claim(lock));
  });
  std::multimap<LockTarget, const ServerLock*> holders;
  for (const ServerLock& lock : *locks) {
    if (IsAdvisory(lock) && lock.granted) holders.emplace(TargetOf(lock), &lock);
  }
  for (ServerLock& lock : *locks) {
    if (!IsAdvisory(lock) || lock.granted) continue;
    for (auto [holder, end] = holders.equal_range(TargetOf(lock)); holder != end; ++holder) {
      const ServerLock& held = *holder->second;
      if (held.process_id != lock.process_id && !(held.shared && lock.shared)) {
        lock.blockers.push_back(held.process_id);
      }
    }
  }
}

WaitGraph WaitGraphOf(const ServerView& view) {
  // The request of a cancelled statement may still stand in a row's queue. It does not hold up a
  // session that is idle, or that has gone on to an advisory lock.
  std::map<int32_t, int64_t> running;
  for (const BackendInfo& backend : view.backends) {
    if (backend.state == "active") running[backend.process_id] = backend.query_start;
  }
  std::set<int32_t> polling;
  for (const ServerLock& lock : view.locks) {
    if (IsAdvisory(lock) && !lock.granted) polling.insert(lock.process_id);
  }
  WaitGraph graph;
  for (const ServerLock& lock : view.locks) {
    if (lock.granted || IsAdvisory(lock) != polling.contains(lock.process_id)) continue;
    const auto statement = running.find(lock.process_id);
    if (statement == running.end()) continue;
    const auto added = graph.emplace(lock.process_id, SessionWait{statement->second, lock});
    std::ranges::sort(added->second.lock.blockers);
  }
  return graph;
}

WaitGraph CommonWaits(const WaitGraph& first, const WaitGraph& second) {
  const auto identity = [](const SessionWait& wait) {
    return std::tuple(wait.statement_start, wait.lock.shared, TargetOf(wait.lock));
  };
  WaitGraph common;
  for (const auto& [process, wait] : first) {
    for (auto [later, end] = second.equal_range(process); later != end; ++later) {
      if (identity(later->second) != identity(wait)) continue;
      std::vector<int32_t> blockers;
      std::ranges::set_intersection(wait.lock.blockers, later->second.lock.blockers,
                                    std::back_inserter(blockers));
      common.emplace(process, wait)->second.lock.blockers = std::move(blockers);
    }
  }
  return common;
}

std::map<int32_t, std::string> DeadlockVictims(const WaitGraph& graph) {
  std::set<int32_t> blocking;
  for (const auto& [process, wait] : graph) {
    blocking.insert(wait.lock.blockers.begin(), wait.lock.blockers.end());
  }
  std::set<std::pair<int64_t, int32_t>> oldest_first;
  std::set<int32_t> left_out;
  for (const auto& [process, wait] : graph) {
    if (!IsAdvisory(wait.lock) || !blocking.contains(process)) continue;
    oldest_first.emplace(wait.statement_start, process);
    left_out.insert(process);
  }
  // They join the graph one by one. One that would close a cycle stays out.
  std::map<int32_t, std::string> victims;
  for (const auto& [start, process] : oldest_first) {
    left_out.erase(process);
    std::optional<std::string> cycle = CycleThrough(graph, process, left_out);
    if (!cycle.has_value()) continue;
    victims.emplace(process, *std::move(cycle));
    left_out.insert(process);
  }
  return victims;
}

}  // namespace steno::sql
