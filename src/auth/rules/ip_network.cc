#include "auth/rules/ip_network.h"

#include <arpa/inet.h>

#include <charconv>

namespace steno::auth {
namespace {

constexpr size_t kV4Bytes = 4;
constexpr size_t kV6Bytes = 16;
constexpr std::string_view kMappedPrefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", kV6Bytes - kV4Bytes);

int FamilyOf(const IpAddress& address) {
  return address.bytes.size() == kV4Bytes ? AF_INET : AF_INET6;
}

}  // namespace

std::optional<IpAddress> IpAddress::Parse(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return std::nullopt;
  const bool is_v6 = text.find(':') != std::string_view::npos;
  IpAddress address{std::string(is_v6 ? kV6Bytes : kV4Bytes, '\0')};
  if (inet_pton(FamilyOf(address), std::string(text).c_str(), address.bytes.data()) != 1) {
    return std::nullopt;
  }
  return address;
}

std::optional<IpAddress> IpAddress::OfPeer(std::string_view peer) {
  std::string_view host = peer.substr(0, peer.rfind(':'));
  // A link-local address names its interface after a percent sign.
  if (host.starts_with('[')) host = host.substr(1, host.find_first_of("%]") - 1);
  std::optional<IpAddress> address = Parse(host);
  if (address.has_value() && address->IsMappedV4()) address->bytes.erase(0, kMappedPrefix.size());
  return address;
}

std::optional<IpAddress> IpAddress::Mask(std::string_view bits) const {
  size_t count = 0;
  const auto [end, error] = std::from_chars(bits.begin(), bits.end(), count);
  if (error != std::errc() || end != bits.end() || count > 8 * bytes.size()) return std::nullopt;
  IpAddress mask{std::string(count / 8, '\xff')};
  if (count % 8 != 0) mask.bytes += static_cast<char>(0xff00 >> (count % 8));
  mask.bytes.resize(bytes.size(), '\0');
  return mask;
}

bool IpAddress::IsMappedV4() const {
  return bytes.starts_with(kMappedPrefix);
}

std::string IpAddress::ToText() const {
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(FamilyOf(*this), bytes.data(), text, sizeof text);
  return text;
}

std::optional<IpNetwork> IpNetwork::Parse(std::string_view text) {
  const size_t slash = text.find('/');
  const std::optional<IpAddress> address = IpAddress::Parse(text.substr(0, slash));
  if (!address.has_value() || address->IsMappedV4()) return std::nullopt;
  const std::string all_bits = std::to_string(8 * address->bytes.size());
  const std::optional<IpAddress> mask =
      address->Mask(slash == std::string_view::npos ? all_bits : text.substr(slash + 1));
  if (!mask.has_value()) return std::nullopt;
  return IpNetwork{*address, *mask};
}

bool IpNetwork::Contains(const IpAddress& other) const {
  if (other.bytes.size() != address.bytes.size()) return false;
  for (size_t i = 0; i < other.bytes.size(); ++i) {
    if (((other.bytes[i] ^ address.bytes[i]) & mask.bytes[i]) != 0) return false;
  }
  return true;
}

}  // namespace steno::auth
