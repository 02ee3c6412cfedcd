// Limits of client connections, and what happens beyond them.
#pragma once

#include <cstdint>

namespace steno {

// Sessions, by default. Beyond: 53300 once the client has said who it is.
inline constexpr int kConnectionsMax = 1000;
// Connections in their handshake while all sessions are taken. Beyond: they queue.
inline constexpr int kHandshakesMax = 128;
// Connections in that queue. Beyond: the server stops accepting, and they wait in the kernel.
inline constexpr int kQueuedConnectionsMax = 8192;
// What a connection may send, and how long it may take, before it is authenticated.
inline constexpr int64_t kStartupBytesMax = 10000;
inline constexpr int64_t kStartupTimeoutMs = 10000;
inline constexpr int64_t kMessageBytesMax = 64 << 20;
// Output that a connection gathers before it waits for the client to take it.
inline constexpr int64_t kOutputBytesMax = 64 << 10;
// What a connection keeps of its buffers between messages; more is given back.
inline constexpr int64_t kIdleBufferBytesMax = 16 << 10;

inline constexpr int kHttpConnectionsMax = 64;
inline constexpr int64_t kHttpHeaderBytesMax = 8 << 10;
inline constexpr int64_t kHttpTimeoutMs = 10000;

}  // namespace steno
