// Listener: one acceptor an address. Each has at most one connection that nobody has taken yet.
#include <fcntl.h>

#include <chrono>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/steady_timer.hpp>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tcp/socket_impl.h"
#include "runtime/asio_executor.h"

namespace steno::tcp {
namespace {

// A child process that kept the socket would keep its peers waiting after this one has ended.
void CloseOnExec(int descriptor) {
  fcntl(descriptor, F_SETFD, FD_CLOEXEC);
}

using Endpoint = asio::ip::tcp::endpoint;

constexpr auto kAcceptRetryDelay = std::chrono::milliseconds(100);
// The port that the kernel chose for the first address may be taken at the next.
constexpr int kPortAttempts = 16;

// Every endpoint of `host` once, in the resolver's order.
absl::StatusOr<std::vector<Endpoint>> EndpointsOf(asio::io_context& context,
                                                  const std::string& host, uint16_t port) {
  if (host.empty()) return std::vector<Endpoint>{Endpoint(asio::ip::tcp::v6(), port)};
  error_code error;
  asio::ip::tcp::resolver resolver(context);
  const auto found =
      resolver.resolve(host, std::to_string(port), asio::ip::tcp::resolver::passive, error);
  if (error || found.empty()) {  // it may resolve later: a machine that boots
    return absl::UnavailableError(fmt::format("cannot resolve \"{}\": {}", host, error.message()));
  }
  std::vector<Endpoint> out;
  std::set<Endpoint> seen;
  for (const auto& entry : found) {
    if (seen.insert(entry.endpoint()).second) out.push_back(entry.endpoint());
  }
  return out;
}

// Whether the system lacks the address, or its whole family.
bool IsMissing(const error_code& error) {
  return error == boost::system::errc::address_not_available ||
         error == boost::system::errc::address_family_not_supported;
}

std::string WhyNot(const error_code& error) {
  if (error == asio::error::address_in_use) return "another process uses the port";
  if (error == boost::system::errc::address_not_available)
    return "this machine has no such address";
  return error.message();
}

}  // namespace

struct Listener::Impl : std::enable_shared_from_this<Impl> {
  struct Port {
    explicit Port(asio::io_context& context) : acceptor(context), retry(context) {}
    asio::ip::tcp::acceptor acceptor;
    asio::steady_timer retry;
    bool accepting = false;  // or waits to do so again
    bool failing = false;
  };

  explicit Impl(AsioExecutor* on) : executor(on), context(on->context()) {}

  error_code Open(const Endpoint& endpoint) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  error_code OpenAll(std::vector<Endpoint> endpoints) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  void Accept(Port* port) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu);
  void OnAccept(Port* port, error_code error, asio::ip::tcp::socket socket) ABSL_LOCKS_EXCLUDED(mu);

  AsioExecutor* const executor;
  asio::io_context& context;
  absl::Mutex mu;
  std::vector<std::unique_ptr<Port>> ports ABSL_GUARDED_BY(mu);
  std::deque<std::unique_ptr<Socket>> accepted ABSL_GUARDED_BY(mu);
  AcceptAwaiter* awaiter ABSL_GUARDED_BY(mu) = nullptr;
  std::coroutine_handle<> waiter ABSL_GUARDED_BY(mu);
  bool closed ABSL_GUARDED_BY(mu) = false;
};

Listener::Listener(AsioExecutor* executor) : impl_(std::make_shared<Impl>(executor)) {}
Listener::~Listener() {
  Close();
}

error_code Listener::Impl::Open(const Endpoint& endpoint) {
  auto port = std::make_unique<Port>(context);
  error_code error;
  port->acceptor.open(endpoint.protocol(), error);
  if (!error) CloseOnExec(port->acceptor.native_handle());
  if (!error) port->acceptor.set_option(asio::socket_base::reuse_address(true), error);
  // [::] takes clients of both families, whatever the system's default is.
  if (!error && endpoint.protocol() == asio::ip::tcp::v6()) {
    port->acceptor.set_option(asio::ip::v6_only(false), error);
  }
  if (!error) port->acceptor.bind(endpoint, error);
  if (!error) port->acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (!error) port->acceptor.non_blocking(true, error);  // for TryAccept
  if (!error) ports.push_back(std::move(port));
  return error;
}

// A name may have addresses that this machine cannot use, as of a family that is switched off.
error_code Listener::Impl::OpenAll(std::vector<Endpoint> endpoints) {
  error_code missing;
  for (Endpoint& endpoint : endpoints) {
    if (!ports.empty()) endpoint.port(ports[0]->acceptor.local_endpoint().port());
    const error_code error = Open(endpoint);
    if (IsMissing(error)) {
      missing = error;
    } else if (error) {
      ports.clear();
      return error;
    }
  }
  return ports.empty() ? missing : error_code();
}

absl::Status Listener::Listen(const std::string& host, uint16_t port) {
  ASSIGN_OR_RETURN(const std::vector<Endpoint> endpoints, EndpointsOf(impl_->context, host, port));
  absl::MutexLock lock(&impl_->mu);
  error_code error = impl_->OpenAll(endpoints);
  const bool any_port = port == 0 && endpoints.size() > 1;
  for (int i = 1; any_port && error == asio::error::address_in_use && i < kPortAttempts; ++i) {
    error = impl_->OpenAll(endpoints);
  }
  // Without IPv6 every address is one of IPv4.
  if (IsMissing(error) && host.empty())
    error = impl_->OpenAll({Endpoint(asio::ip::tcp::v4(), port)});
  if (error) {
    return absl::UnavailableError(
        fmt::format("cannot listen on {}: {}", FormatHostPort(host, port), WhyNot(error)));
  }
  port_ = impl_->ports[0]->acceptor.local_endpoint().port();
  return absl::OkStatus();
}

void Listener::StartAccept(AcceptAwaiter* awaiter, std::coroutine_handle<> waiter) {
  absl::MutexLock lock(&impl_->mu);
  if (!impl_->closed && impl_->accepted.empty()) {
    impl_->awaiter = awaiter;
    impl_->waiter = waiter;
    for (const auto& port : impl_->ports) impl_->Accept(port.get());
    return;
  }
  if (!impl_->closed) {
    awaiter->socket_ = std::move(impl_->accepted.front());
    impl_->accepted.pop_front();
  }
  impl_->executor->Post(waiter);
}

std::unique_ptr<Socket> Listener::TryAccept() {
  absl::MutexLock lock(&impl_->mu);
  if (impl_->closed) return nullptr;
  for (const auto& port : impl_->ports) {
    error_code error;
    asio::ip::tcp::socket socket = port->acceptor.accept(error);
    if (error) continue;  // Accept reports it if it lasts
    CloseOnExec(socket.native_handle());
    return std::make_unique<Socket>(
        std::make_unique<Socket::Impl>(impl_->executor, std::move(socket)));
  }
  return nullptr;
}

void Listener::Impl::Accept(Port* port) {
  if (std::exchange(port->accepting, true)) return;
  port->acceptor.async_accept(
      [self = shared_from_this(), port](error_code error, asio::ip::tcp::socket socket) {
        if (!error) CloseOnExec(socket.native_handle());
        self->OnAccept(port, error, std::move(socket));
      });
}

void Listener::Impl::OnAccept(Port* port, error_code error, asio::ip::tcp::socket socket) {
  absl::MutexLock lock(&mu);
  if (closed) return;
  if (error) {
    if (!std::exchange(port->failing, true)) {
      LOG_WARN("tcp: accept fails, and is tried again error=\"{}\"", error.message());
    }
    port->retry.expires_after(kAcceptRetryDelay);
    port->retry.async_wait([self = shared_from_this(), port](error_code) {
      absl::MutexLock relock(&self->mu);
      port->accepting = false;
      if (!self->closed) self->Accept(port);
    });
    return;
  }
  port->accepting = port->failing = false;
  auto taken =
      std::make_unique<Socket>(std::make_unique<Socket::Impl>(executor, std::move(socket)));
  if (awaiter == nullptr) {
    accepted.push_back(std::move(taken));
    return;
  }
  std::exchange(awaiter, nullptr)->socket_ = std::move(taken);
  executor->Post(std::exchange(waiter, nullptr));
}

void Listener::Close() {
  absl::MutexLock lock(&impl_->mu);
  if (std::exchange(impl_->closed, true)) return;
  error_code ignored;
  for (const auto& port : impl_->ports) {
    port->acceptor.close(ignored);
    port->retry.cancel();
  }
  impl_->accepted.clear();
  if (std::exchange(impl_->awaiter, nullptr) != nullptr) {
    impl_->executor->Post(std::exchange(impl_->waiter, nullptr));
  }
}

}  // namespace steno::tcp
