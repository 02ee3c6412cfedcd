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

}  // namespace steno
