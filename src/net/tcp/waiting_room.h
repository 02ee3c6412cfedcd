// WaitingRoom: the connections of a port that have shown no right to stay.
//
// A full port disconnects one of them instead of refusing a new client, so that nobody can keep
// others out by holding connections open. It is the oldest one of the address that has the most.
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "net/tcp/socket.h"

namespace steno::tcp {

class WaitingRoom {
 private:
  struct Seat;

 public:
  // The connection waits until this is reset or destroyed. It must not outlive the room.
  using Place = std::shared_ptr<const Seat>;

  // Beyond `places_max`, entering evicts.
  explicit WaitingRoom(size_t places_max = SIZE_MAX) : places_max_(places_max) {}

  // `socket` outlives the place.
  Place Enter(Socket* socket);
  // `peer` is HOST:PORT. `disconnect` is called at most once, under the room's lock.
  Place Enter(const std::string& peer, std::function<void()> disconnect) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns false if no connection waits, or if the one to evict is not among the first `arrivals`.
  bool EvictOne(uint64_t arrivals = UINT64_MAX) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns how many connections have ever entered.
  uint64_t arrivals() ABSL_LOCKS_EXCLUDED(mu_);
  size_t size() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  bool EvictLocked(uint64_t arrivals) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Remove(const std::string& host, uint64_t number) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const size_t places_max_;
  absl::Mutex mu_;
  uint64_t next_number_ ABSL_GUARDED_BY(mu_) = 0;
  size_t size_ ABSL_GUARDED_BY(mu_) = 0;
  // By host, then in the order of arrival.
  std::map<std::string, std::map<uint64_t, std::function<void()>>> waiting_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::tcp
