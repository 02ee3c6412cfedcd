#include "net/tcp/waiting_room.h"

#include <algorithm>

namespace steno::tcp {

struct WaitingRoom::Seat {
  Seat(WaitingRoom* in, std::string from, uint64_t arrival)
      : room(in), host(std::move(from)), number(arrival) {}
  Seat(const Seat&) = delete;
  ~Seat() {
    absl::MutexLock lock(&room->mu_);
    room->Remove(host, number);
  }

  WaitingRoom* const room;
  const std::string host;
  const uint64_t number;
};

WaitingRoom::Place WaitingRoom::Enter(Socket* socket) {
  return Enter(socket->peer(), [socket] { socket->Shutdown(); });
}

WaitingRoom::Place WaitingRoom::Enter(const std::string& peer, std::function<void()> disconnect) {
  std::string host = peer.substr(0, peer.rfind(':'));
  absl::MutexLock lock(&mu_);
  if (size_ >= places_max_) EvictLocked(UINT64_MAX);
  const uint64_t number = next_number_++;
  waiting_[host].emplace(number, std::move(disconnect));
  ++size_;
  return std::make_shared<Seat>(this, std::move(host), number);
}

bool WaitingRoom::EvictOne(uint64_t arrivals) {
  absl::MutexLock lock(&mu_);
  return EvictLocked(arrivals);
}

uint64_t WaitingRoom::arrivals() {
  absl::MutexLock lock(&mu_);
  return next_number_;
}

size_t WaitingRoom::size() {
  absl::MutexLock lock(&mu_);
  return size_;
}

bool WaitingRoom::EvictLocked(uint64_t arrivals) {
  if (waiting_.empty()) return false;
  const auto crowded = std::ranges::max_element(waiting_, {}, [](const auto& host) {
    return std::pair(host.second.size(), UINT64_MAX - host.second.begin()->first);
  });
  const auto oldest = crowded->second.begin();
  if (oldest->first >= arrivals) return false;
  oldest->second();
  Remove(crowded->first, oldest->first);
  return true;
}

void WaitingRoom::Remove(const std::string& host, uint64_t number) {
  const auto found = waiting_.find(host);
  if (found == waiting_.end()) return;
  size_ -= found->second.erase(number);
  if (found->second.empty()) waiting_.erase(found);
}

}  // namespace steno::tcp
