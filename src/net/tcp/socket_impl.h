// What a Socket is made of; the Listener makes them. Internal to this directory.
#pragma once

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <optional>
#include <string>

#include <boost/asio/ip/tcp.hpp>

#include "net/tcp/address.h"
#include "net/tcp/socket.h"
#include "runtime/asio_executor.h"

namespace steno::tcp {

namespace asio = boost::asio;
using boost::system::error_code;

// The operating system notices a vanished client after about two minutes of silence.
inline constexpr int kKeepAliveIdleS = 60;
inline constexpr int kKeepAliveIntervalS = 15;
inline constexpr int kKeepAliveProbes = 4;

inline std::string FormatEndpoint(const asio::ip::tcp::endpoint& endpoint) {
  asio::ip::address address = endpoint.address();
  // As a socket for both families names clients of IPv4.
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  }
  return FormatHostPort(address.to_string(), endpoint.port());
}

struct Socket::Impl {
  Impl(AsioExecutor* on, asio::ip::tcp::socket connected) : executor(on) {
    error_code ignored;
    connected.native_non_blocking(true, ignored);
    connected.set_option(asio::ip::tcp::no_delay(true), ignored);
    connected.set_option(asio::socket_base::keep_alive(true), ignored);
    peer = FormatEndpoint(connected.remote_endpoint(ignored));
    local = FormatEndpoint(connected.local_endpoint(ignored));
    fd = connected.release(ignored);
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &kKeepAliveIdleS, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &kKeepAliveIntervalS, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &kKeepAliveProbes, sizeof(int));
    watch.emplace(executor->poller(), fd);
  }
  ~Impl() {
    watch.reset();
    if (fd >= 0) close(fd);
  }
  Impl(const Impl&) = delete;

  AsioExecutor* executor;
  // Valid until it is given away, so that shutdown(2) and poll(2) are safe from any thread.
  int fd = -1;
  std::optional<Poller::Watch> watch;
  std::atomic<bool> interrupted = false;
  int reads_in_a_row = 0;  // that did not have to wait
  std::string peer;
  std::string local;
};

}  // namespace steno::tcp
