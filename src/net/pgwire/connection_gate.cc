#include "net/pgwire/connection_gate.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "net/tcp/deadline.h"
#include "runtime/asio_executor.h"
#include "runtime/run_on.h"

namespace steno::pgwire {
namespace {

// Each wait for the listener costs a turn behind all running handshakes. Accepting in batches keeps
// a storm in the fair queue instead of the kernel's.
constexpr int kAcceptsInARow = 256;

// Bounds the extra handshakes if a storm has an address for each client.
constexpr int kPassingMax = 16;

constexpr size_t kCancelRequestBytes = 16;
// Its length and its code.
constexpr std::string_view kCancelRequestHead("\x00\x00\x00\x10\x04\xd2\x16\x2e", 8);

// How long a connection may send nothing while all sockets are taken.
constexpr int64_t kSilenceAtLimitNs = 50'000'000;

// Evicts up to `count_max` connections among the first `arrivals`, and returns how many. It leaves
// half of the room, or it would also hit a slow client that is alone at its address.
size_t EvictStalled(tcp::WaitingRoom* room, uint64_t arrivals, size_t count_max) {
  count_max = std::min(count_max, (room->size() + 1) / 2);
  size_t count = 0;
  while (count < count_max && room->EvictOne(arrivals)) ++count;
  return count;
}

}  // namespace

ConnectionGate::ConnectionGate(Options options, AsioExecutor* executor, TaskScope* scope)
    : options_(std::move(options)),
      executor_(executor),
      scope_(scope),
      places_(static_cast<size_t>(options_.places)) {}

Task<void> ConnectionGate::Run(tcp::Listener* listener) {
  for (int in_a_row = 0;;) {
    co_await Pause();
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

bool ConnectionGate::MustPause() const {
  return !closed_ && sockets_ >= int64_t{options_.places} + options_.queued_max;
}

// Waits while all sockets are taken.
Task<void> ConnectionGate::Pause() {
  for (;;) {
    const Promise<bool> is_freed;
    {
      absl::MutexLock lock(&mu_);
      paused_.reset();
      if (!MustPause()) co_return;
      paused_ = is_freed;
    }
    const uint64_t arrivals = silent_.arrivals();
    const TimerId timer =
        executor_->PostAfter(kSilenceAtLimitNs, [is_freed] { is_freed.Set(false); });
    if (co_await is_freed.GetFuture()) {
      executor_->CancelTimer(timer);
    } else {
      options_.evicted->Increment(EvictStalled(&silent_, arrivals, SIZE_MAX));
    }
  }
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
  const bool has_client = co_await FindClient(socket);
  const std::string host = socket->peer().substr(0, socket->peer().rfind(':'));
  std::shared_ptr<void> pending = CountPending(host);
  Entry entry = Entry::kNone;
  if (has_client) entry = co_await AwaitTurn(socket, host, &pending);
  if (entry != Entry::kNone) {
    Task<void> serve =
        options_.serve(socket.get(), {handshakes_.Enter(socket.get()), std::move(pending)});
    if (entry == Entry::kWithPlace && options_.crowd_executor != nullptr && IsCrowded(host)) {
      socket->MoveTo(options_.crowd_executor);
      co_await RunOn(options_.crowd_executor, scope_, std::move(serve));
    } else {
      co_await serve;
    }
  }
  socket.reset();
  if (entry == Entry::kWithPlace) places_.Release();
  absl::MutexLock lock(&mu_);
  --sockets_;
  if (paused_.has_value()) paused_->Set(true);
}

Task<bool> ConnectionGate::FindClient(SharedSocket socket) {
  if (!options_.is_proxy || !options_.is_proxy(socket->peer())) co_return true;
  {
    absl::MutexLock lock(&mu_);
    if (closed_) co_return false;
    unserved_.insert(socket.get());
  }
  const tcp::WaitingRoom::Place place = silent_.Enter(socket.get());
  const tcp::Deadline deadline(executor_, socket, options_.silence_ms);
  const bool has_header = co_await tcp::ReadProxyHeader(socket.get());
  absl::MutexLock lock(&mu_);
  unserved_.erase(socket.get());
  co_return has_header;
}

std::shared_ptr<void> ConnectionGate::CountPending(const std::string& host) {
  absl::MutexLock lock(&mu_);
  ++pending_by_host_[host];
  return {nullptr, [this, host](void*) {
            absl::MutexLock relock(&mu_);
            if (--pending_by_host_[host] == 0) pending_by_host_.erase(host);
          }};
}

bool ConnectionGate::IsCrowded(const std::string& host) {
  absl::MutexLock lock(&mu_);
  return pending_by_host_.at(host) > 1;
}

bool ConnectionGate::TryPass(const std::string& host, std::shared_ptr<void>* pending) {
  if (places_.waiting() == 0 || IsCrowded(host)) return false;
  {
    absl::MutexLock lock(&mu_);
    if (passing_ == kPassingMax) return false;
    ++passing_;
  }
  auto leave = [this, of_host = std::move(*pending)](void*) {
    absl::MutexLock lock(&mu_);
    --passing_;
  };
  *pending = std::shared_ptr<void>(nullptr, std::move(leave));
  return true;
}

Task<ConnectionGate::Entry> ConnectionGate::AwaitTurn(SharedSocket socket, std::string host,
                                                      std::shared_ptr<void>* pending) {
  {
    absl::MutexLock lock(&mu_);
    if (closed_) co_return Entry::kNone;
    unserved_.insert(socket.get());
  }
  std::array<char, kCancelRequestBytes> first;
  ssize_t size = 0;
  {
    const tcp::WaitingRoom::Place place = silent_.Enter(socket.get());
    const tcp::Deadline deadline(executor_, socket, options_.silence_ms);
    size = co_await socket->Peek(first.data(), first.size());
  }
  Entry entry = Entry::kNone;
  // It is complete, so serving it waits for nothing.
  const bool cancels = size == std::ssize(first) &&
                       std::string_view(first.data(), first.size()).starts_with(kCancelRequestHead);
  if (cancels || (size > 0 && TryPass(host, pending))) {
    entry = Entry::kWithoutPlace;
  } else if (size > 0 && co_await places_.Acquire(socket->peer())) {
    entry = Entry::kWithPlace;
  }
  absl::MutexLock lock(&mu_);
  unserved_.erase(socket.get());
  co_return entry;
}

void ConnectionGate::Tick() {
  bool is_paused = false;
  {
    absl::MutexLock lock(&mu_);
    is_paused = paused_.has_value();
  }
  // While the gate is paused, it cannot see how many wait in the kernel.
  const size_t wanted = is_paused && silent_.size() == 0 ? SIZE_MAX : places_.waiting();
  options_.evicted->Increment(EvictStalled(&handshakes_, handshakes_seen_[0], wanted));
  std::ranges::rotate(handshakes_seen_, handshakes_seen_.begin() + 1);
  handshakes_seen_.back() = handshakes_.arrivals();
}

void ConnectionGate::Close() {
  places_.Close();
  absl::MutexLock lock(&mu_);
  closed_ = true;
  for (tcp::Socket* const socket : unserved_) socket->Shutdown();
  if (paused_.has_value()) paused_->Set(true);
}

}  // namespace steno::pgwire
