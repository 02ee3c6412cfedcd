#include "net/tcp/proxy_protocol.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/log.h"
#include "net/tcp/address.h"
#include "net/tcp/socket.h"

namespace steno::tcp {
namespace {

constexpr std::string_view kProxyText = "PROXY ";
constexpr size_t kProxyLineBytesMax = 107;
constexpr std::string_view kProxyBinary("\r\n\r\n\0\r\nQUIT\n", 12);
constexpr size_t kProxyFixedBytes = 16;
constexpr size_t kProxyPayloadBytesMax = 4096;

std::string FormatProxied(int family, const void* address, uint16_t port) {
  std::array<char, INET6_ADDRSTRLEN> text = {};
  inet_ntop(family, address, text.data(), text.size());
  return FormatHostPort(text.data(), port);
}

uint16_t ProxyNumberAt(std::string_view bytes, size_t at) {
  return static_cast<uint16_t>(static_cast<uint8_t>(bytes[at]) << 8 |
                               static_cast<uint8_t>(bytes[at + 1]));
}

// PROXY TCP4 client server client-port server-port
std::optional<ProxyHeader> ParseProxyLine(std::string_view bytes) {
  if (!bytes.ends_with("\r\n")) {
    if (bytes.size() >= kProxyLineBytesMax) return std::nullopt;
    return ProxyHeader{bytes.ends_with('\r') ? size_t{1} : size_t{2}};
  }
  const std::string line(bytes.substr(0, bytes.size() - 2));
  const std::vector<std::string> words = absl::StrSplit(line, ' ');
  if (words[1] == "UNKNOWN") return ProxyHeader();
  if (words.size() != 6 || (words[1] != "TCP4" && words[1] != "TCP6")) return std::nullopt;
  const int family = words[1] == "TCP4" ? AF_INET : AF_INET6;
  in6_addr address{};
  uint32_t port = 0;
  if (inet_pton(family, words[2].c_str(), &address) != 1 || !absl::SimpleAtoi(words[4], &port) ||
      port > UINT16_MAX) {
    return std::nullopt;
  }
  return ProxyHeader{0, FormatProxied(family, &address, static_cast<uint16_t>(port))};
}

// The signature, a command, a protocol, a length, both addresses, both ports, and extensions.
std::optional<ProxyHeader> ParseProxyBlock(std::string_view bytes) {
  constexpr char kLocal = 0x20;
  constexpr char kProxied = 0x21;
  constexpr char kTcp4 = 0x11;
  constexpr char kTcp6 = 0x21;
  if (bytes.size() < kProxyFixedBytes) return ProxyHeader{kProxyFixedBytes - bytes.size()};
  const char command = bytes[kProxyBinary.size()];
  const char protocol = bytes[kProxyBinary.size() + 1];
  const size_t size = ProxyNumberAt(bytes, kProxyBinary.size() + 2);
  if ((command != kLocal && command != kProxied) || size > kProxyPayloadBytesMax) {
    return std::nullopt;
  }
  const std::string_view payload = bytes.substr(kProxyFixedBytes);
  if (payload.size() < size) return ProxyHeader{size - payload.size()};
  if (command == kLocal || protocol == 0) return ProxyHeader();
  const size_t address_bytes = protocol == kTcp4 ? sizeof(in_addr) : sizeof(in6_addr);
  if ((protocol != kTcp4 && protocol != kTcp6) || size < 2 * address_bytes + 4) return std::nullopt;
  in6_addr address{};
  std::ranges::copy(payload.substr(0, address_bytes), address.s6_addr);
  return ProxyHeader{0, FormatProxied(protocol == kTcp4 ? AF_INET : AF_INET6, &address,
                                      ProxyNumberAt(payload, 2 * address_bytes))};
}

}  // namespace

std::optional<ProxyHeader> ParseProxyHeader(std::string_view bytes) {
  if (bytes.starts_with(kProxyText)) return ParseProxyLine(bytes);
  if (bytes.starts_with(kProxyBinary)) return ParseProxyBlock(bytes);
  if (kProxyText.starts_with(bytes)) return ProxyHeader{kProxyText.size() - bytes.size()};
  if (kProxyBinary.starts_with(bytes)) return ProxyHeader{kProxyFixedBytes - bytes.size()};
  return std::nullopt;
}

Task<bool> ReadProxyHeader(Socket* socket) {
  std::string bytes;
  while (std::optional<ProxyHeader> header = ParseProxyHeader(bytes)) {
    if (header->missing_bytes == 0) {
      if (!header->client.empty()) socket->SetPeer(std::move(header->client));
      co_return true;
    }
    const size_t held = bytes.size();
    bytes.resize(held + header->missing_bytes);
    const ssize_t size = co_await socket->Read(&bytes[held], header->missing_bytes);
    if (size <= 0) co_return false;
    bytes.resize(held + static_cast<size_t>(size));
  }
  LOG_INFO("tcp: a proxy has sent no valid PROXY header peer={}", socket->peer());
  co_return false;
}

}  // namespace steno::tcp
