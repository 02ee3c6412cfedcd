// Process ids of sessions. They say which node has the session, so that any node can pass on what
// is meant for it: 11 bits of the node's number, then 20 that count its sessions.
#pragma once

#include <cstdint>

namespace steno::sql {

inline constexpr int kSessionBits = 20;
inline constexpr uint32_t kSessionMask = (1u << kSessionBits) - 1;
inline constexpr uint32_t kNodeMask = 0x7ff;
// Numbers above it are for sessions of the node itself, such as those of its console.
inline constexpr uint32_t kClientSessionsMax = kSessionMask - 1024;
// The console uses those below it, subscriptions the others below kCellUpkeepSession.
inline constexpr uint32_t kFirstWorkerSession = kSessionMask - 512;
// For the upkeep of indexes of vectors. The last number is for index builds.
inline constexpr uint32_t kCellUpkeepSession = kSessionMask - 1;

// What is added to the number of a session on that node.
constexpr uint32_t ProcessIdBase(uint32_t node) {
  return (node & kNodeMask) << kSessionBits;
}

constexpr bool IsConsoleSession(int32_t process_id) {
  const uint32_t number = static_cast<uint32_t>(process_id) & kSessionMask;
  return number > kClientSessionsMax && number < kFirstWorkerSession;
}

// Numbers of nodes that are far apart may share their bits.
constexpr bool MayBeOnNode(int32_t process_id, uint32_t node) {
  return static_cast<uint32_t>(process_id) >> kSessionBits == (node & kNodeMask);
}

}  // namespace steno::sql
