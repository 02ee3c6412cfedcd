#include "net/tcp/address.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <memory>

#include "absl/strings/numbers.h"

namespace steno::tcp {
namespace {

absl::Status NoAddress(std::string_view text, std::string_view why) {
  return absl::InvalidArgumentError(fmt::format("\"{}\" is no address: {}", text, why));
}

bool IsIpv6(const std::string& host) {
  in6_addr address;
  return inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

}  // namespace

absl::StatusOr<HostPort> ParseHostPort(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return NoAddress(text, "HOST:PORT is needed");
  std::string_view host = text.substr(0, colon);
  const std::string port_text(text.substr(colon + 1));
  uint32_t port = 0;
  if (!absl::SimpleAtoi(port_text, &port) || port > UINT16_MAX) {
    return NoAddress(text, fmt::format("\"{}\" is no port; HOST:PORT is needed", port_text));
  }
  const bool brackets = host.starts_with('[') && host.ends_with(']');
  if (brackets) host = host.substr(1, host.size() - 2);
  HostPort out{std::string(host), static_cast<uint16_t>(port)};
  const bool numeric = host.find(':') != std::string_view::npos || brackets;
  if (numeric && !IsIpv6(out.host)) {
    return NoAddress(text, fmt::format("\"{}\" is no IPv6 address; [::1]:PORT is one", host));
  }
  if (host.find_first_of("/@[] ") != std::string_view::npos) {
    return NoAddress(text, fmt::format("\"{}\" is no host; HOST:PORT is needed", host));
  }
  return out;
}

absl::StatusOr<HostPort> ParsePeerAddress(std::string_view text) {
  absl::StatusOr<HostPort> out = ParseHostPort(text);
  if (!out.ok()) return out;
  if (out->host.empty()) return NoAddress(text, "the host is missing");
  if (out->port == 0) return NoAddress(text, "nobody can call port 0");
  return out;
}

std::string FormatHostPort(std::string_view host, uint16_t port) {
  const bool brackets = host.find(':') != std::string_view::npos;
  return brackets ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

bool IsWildcard(const std::string& host) {
  in_addr v4;
  in6_addr v6;
  if (host.empty()) return true;
  // As the resolver does, which takes "0", too.
  if (inet_aton(host.c_str(), &v4) != 0) return v4.s_addr == htonl(INADDR_ANY);
  return inet_pton(AF_INET6, host.c_str(), &v6) == 1 && IN6_IS_ADDR_UNSPECIFIED(&v6);
}

bool IsLoopback(const std::string& host) {
  in_addr v4;
  in6_addr v6;
  if (inet_aton(host.c_str(), &v4) != 0) return ntohl(v4.s_addr) >> 24 == 127;
  if (inet_pton(AF_INET6, host.c_str(), &v6) == 1) return IN6_IS_ADDR_LOOPBACK(&v6);
  return host == "localhost";
}

absl::StatusOr<Resolved> Resolve(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (error != 0) {
    const std::string why = fmt::format("cannot resolve \"{}\": {}", host, gai_strerror(error));
    const bool passes = error == EAI_AGAIN || error == EAI_SYSTEM;
    return passes ? absl::UnavailableError(why) : absl::NotFoundError(why);
  }
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  Resolved out;
  size_t v4 = 0;
  for (const addrinfo* at = found; at != nullptr; at = at->ai_next) {
    char text[NI_MAXHOST];
    const int unnamed =
        getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
    if (unnamed != 0 || std::ranges::find(out.addresses, text) != out.addresses.end()) continue;
    out.addresses.emplace_back(text);
    if (at->ai_family == AF_INET) ++v4;
  }
  out.machines = std::max({v4, out.addresses.size() - v4, size_t{1}});
  return out;
}

}  // namespace steno::tcp
