#include "net/pgwire/connection_gate.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "net/tcp/deadline.h"
#include "runtime/asio_executor.h"

namespace steno::pgwire {
namespace {

// Each wait for the listener costs a turn behind all running handshakes. Accepting in batches keeps
// a storm in the fair queue instead of the kernel's.
constexpr int kAcceptsInARow = 256;

constexpr size_t kCancelRequestBytes = 16;
// Its length and its code.
constexpr std::string_view kCancelRequestHead("\x00\x00\x00\x10\x04\xd2\x16\x2e", 8);

// Evicts up to `count_max` connections that were there two ticks ago, and returns how many.
size_t EvictStalled(size_t count_max, tcp::WaitingRoom* room, std::array<uint64_t, 2>* seen) {
  size_t count = 0;
  while (count < count_max && room->EvictOne((*seen)[0])) ++count;
  *seen = {(*seen)[1], room->arrivals()};
  return count;
}

}  // namespace

ConnectionGate::ConnectionGate(Options options, AsioExecutor* executor, TaskScope* scope)
    : options_(std::move(options)),
      executor_(executor),
      scope_(scope),
      places_(static_cast<size_t>(options_.places)) {}

Task<void> ConnectionGate::Run(tcp::Listener* listener) {
  for (int in_a_row = 0; co_await AwaitFreeSocket();) {
    std::unique_ptr<tcp::Socket> socket;
    if (++in_a_row < kAcceptsInARow) socket = listener->TryAccept();
    if (socket == nullptr) {
      in_a_row = 0;
      socket = co_await listener->Accept();
    }
    if (socket == nullptr) co_return;
    Admit(std::move(socket));
  }
}

// Resolves to false if the gate is closed.
Future<bool> ConnectionGate::AwaitFreeSocket() {
  const Promise<bool> is_open;
  absl::MutexLock lock(&mu_);
  if (closed_ || sockets_ < int64_t{options_.places} + options_.queued_max) {
    is_open.Set(!closed_);
  } else {
    paused_ = is_open;
  }
  return is_open.GetFuture();
}

void ConnectionGate::Admit(std::unique_ptr<tcp::Socket> socket) {
  options_.accepted->Increment();
  {
    absl::MutexLock lock(&mu_);
    ++sockets_;
  }
  scope_->Spawn(executor_, Serve(std::move(socket)));
}

Task<void> ConnectionGate::Serve(SharedSocket accepted) {
  SharedSocket socket = std::move(accepted);
  Entry entry = Entry::kWithPlace;
  if (!places_.TryAcquire()) entry = co_await Queue(socket);
  if (entry != Entry::kNone) co_await options_.serve(socket.get(), handshakes_.Enter(socket.get()));
  socket.reset();
  if (entry == Entry::kWithPlace) places_.Release();
  absl::MutexLock lock(&mu_);
  --sockets_;
  if (paused_.has_value()) std::exchange(paused_, std::nullopt)->Set(true);
}

Task<ConnectionGate::Entry> ConnectionGate::Queue(SharedSocket socket) {
  {
    absl::MutexLock lock(&mu_);
    if (closed_) co_return Entry::kNone;
    queued_.insert(socket.get());
  }
  std::array<char, kCancelRequestBytes> first;
  ssize_t size = 0;
  {
    const tcp::WaitingRoom::Place place = silent_.Enter(socket.get());
    const tcp::Deadline deadline(executor_, socket, options_.silence_ms);
    size = co_await socket->Peek(first.data(), first.size());
  }
  Entry entry = Entry::kNone;
  if (size == std::ssize(first) &&
      std::string_view(first.data(), first.size()).starts_with(kCancelRequestHead)) {
    entry = Entry::kWithoutPlace;  // it is complete, so serving it waits for nothing
  } else if (size > 0 && co_await places_.Acquire(socket->peer())) {
    entry = Entry::kWithPlace;
  }
  absl::MutexLock lock(&mu_);
  queued_.erase(socket.get());
  co_return entry;
}

void ConnectionGate::Tick() {
  bool is_paused = false;
  {
    absl::MutexLock lock(&mu_);
    is_paused = paused_.has_value();
  }
  const size_t silent = EvictStalled(is_paused ? SIZE_MAX : 0, &silent_, &silent_seen_);
  // While the gate is paused, it cannot see how many wait in the kernel.
  const size_t wanted = is_paused && silent == 0 ? SIZE_MAX : places_.waiting();
  // Evicting all would also hit a slow client that is alone at its address.
  const size_t half = (handshakes_.size() + 1) / 2;
  const size_t stalled = EvictStalled(std::min(wanted, half), &handshakes_, &handshakes_seen_);
  options_.evicted->Increment(silent + stalled);
}

void ConnectionGate::Close() {
  places_.Close();
  absl::MutexLock lock(&mu_);
  closed_ = true;
  for (tcp::Socket* const socket : queued_) socket->Shutdown();
  if (paused_.has_value()) std::exchange(paused_, std::nullopt)->Set(false);
}

int64_t ConnectionGate::queued() const {
  absl::MutexLock lock(&mu_);
  return std::ssize(queued_);
}

}  // namespace steno::pgwire
