// IP addresses and networks, as login rules compare them. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace steno::auth {

struct IpAddress {
  // Accepts numbers only, no host names.
  static std::optional<IpAddress> Parse(std::string_view text);
  // Parses a client's "address:port" or "[address]:port". ::ffff:a.b.c.d becomes a.b.c.d.
  static std::optional<IpAddress> OfPeer(std::string_view peer);
  // Returns the netmask with `bits` ones in this address's family, if there is one.
  std::optional<IpAddress> Mask(std::string_view bits) const;

  bool IsMappedV4() const;
  std::string ToText() const;

  std::string bytes;  // 4 or 16
};

struct IpNetwork {
  // Parses "address/bits", or an address alone.
  static std::optional<IpNetwork> Parse(std::string_view text);
  // Returns false for an address of the other family.
  bool Contains(const IpAddress& other) const;

  IpAddress address;
  IpAddress mask;  // in the same family
};

}  // namespace steno::auth
