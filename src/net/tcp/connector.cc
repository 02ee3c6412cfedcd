#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "net/tcp/name_lookup.h"
#include "net/tcp/socket_impl.h"
#include "runtime/asio_executor.h"

namespace steno::tcp {

// Lives on the thread of the executor's context; what comes of it is posted to the others.
struct Connector::Impl : std::enable_shared_from_this<Impl> {
  explicit Impl(AsioExecutor* on)
      : executor(on), context(on->context()), socket(context), timer(context), step(context) {}

  void Begin() {
    const absl::StatusOr<HostPort> to = ParsePeerAddress(awaiter->address_);
    if (!to.ok()) return End(to.status());
    timer.expires_after(std::chrono::milliseconds(awaiter->timeout_ms_));
    timer.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->End(absl::UnavailableError("no answer in time"));
    });
    port = to->port;
    AwaitAddresses(NameLookup(to->host));
  }

  void AwaitAddresses(const NameLookup& lookup) {
    if (ended) return;
    const std::optional<NameLookup::Answer> answer = lookup.Poll();
    if (!answer.has_value()) {
      step.expires_after(std::chrono::milliseconds(NameLookup::kPollMs));
      step.async_wait(
          [self = shared_from_this(), lookup](error_code) { self->AwaitAddresses(lookup); });
      return;
    }
    if (!answer->ok()) return End(absl::UnavailableError(answer->status().message()));
    addresses = (*answer)->addresses;
    TryNextAddress(asio::error::host_not_found);
  }

  // The addresses share the time, so that one that drops packets leaves some for the others.
  void TryNextAddress(error_code last_error) {
    if (tried == addresses.size()) return End(last_error);
    const auto left = static_cast<int64_t>(addresses.size() - tried);
    error_code error;
    socket.close(error);
    const asio::ip::address address = asio::ip::make_address(addresses[tried++], error);
    if (error) return TryNextAddress(error);
    if (small_packets) {
      constexpr int kSegmentBytes = 536;  // RFC 9293, section 3.7.1
      socket.open(asio::ip::tcp::endpoint(address, port).protocol(), error);
      if (error) return TryNextAddress(error);
      setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_MAXSEG, &kSegmentBytes, sizeof(int));
    }
    socket.async_connect({address, port},
                         [self = shared_from_this(), number = tried](error_code result) {
                           if (self->ended || self->tried != number) return;
                           result ? self->TryNextAddress(result) : self->End(result);
                         });
    if (left == 1) return;
    step.expires_after((timer.expiry() - asio::steady_timer::clock_type::now()) / left);
    step.async_wait([self = shared_from_this(), number = tried](error_code cancelled) {
      if (cancelled || self->ended || self->tried != number) return;
      self->TryNextAddress(asio::error::timed_out);
    });
  }

  void End(error_code error) {
    if (error == asio::error::connection_refused) {
      return End(absl::UnavailableError("nobody listens there"));
    }
    if (error) return End(absl::UnavailableError(error.message()));
    End(absl::OkStatus());
  }

  // The first end counts; others follow from it.
  void End(const absl::Status& status) {
    if (std::exchange(ended, true)) return;
    timer.cancel();
    step.cancel();
    if (status.ok()) {
      awaiter->result_ =
          std::make_unique<Socket>(std::make_unique<Socket::Impl>(executor, std::move(socket)));
    } else {
      error_code ignored;
      socket.close(ignored);
      awaiter->result_ = status;
    }
    executor->Post(waiter);
  }

  AsioExecutor* const executor;
  asio::io_context& context;
  asio::ip::tcp::socket socket;
  asio::steady_timer timer;  // of the whole attempt
  asio::steady_timer step;   // until the next poll of the lookup, or the next address
  uint16_t port = 0;
  std::vector<std::string> addresses;
  size_t tried = 0;
  ConnectAwaiter* awaiter = nullptr;
  std::coroutine_handle<> waiter;
  bool small_packets = false;
  bool ended = false;
};

Connector::Connector(AsioExecutor* executor) : impl_(std::make_shared<Impl>(executor)) {}
Connector::~Connector() = default;

void Connector::UseSmallPackets() {
  impl_->small_packets = true;
}

void Connector::Start(ConnectAwaiter* awaiter, std::coroutine_handle<> waiter) {
  impl_->awaiter = awaiter;
  impl_->waiter = waiter;
  asio::post(impl_->context, [impl = impl_] { impl->Begin(); });
}

void Connector::Cancel() {
  if (impl_->awaiter == nullptr) return;
  asio::post(impl_->context, [impl = impl_] { impl->End(absl::CancelledError("given up")); });
}

}  // namespace steno::tcp
