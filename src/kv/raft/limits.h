// Default limits of replication.
#pragma once

#include <cstdint>

namespace steno {

// Bytes of entries in one append message; a single larger entry travels alone.
inline constexpr int64_t kRaftMessageBytesMax = 1 << 20;
// Append messages in flight to one follower before the leader waits for an answer.
inline constexpr int kRaftInflightMax = 64;
// Bytes of proposals not yet committed before new ones are refused as overloaded.
inline constexpr int64_t kRaftUncommittedBytesMax = 256 << 20;
// Log kept for a follower that lags before it is sent a snapshot instead.
inline constexpr int64_t kRaftLogBytesMax = 512 << 20;

// A follower is near the leader if it lacks at most so many committed entries, or gets them within
// so much time. It then catches up well within an election timeout.
inline constexpr uint64_t kRaftNearEntries = 64;
inline constexpr int64_t kRaftNearLagNs = 300'000'000;

}  // namespace steno
