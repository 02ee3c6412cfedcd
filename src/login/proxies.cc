#include "login/proxies.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_split.h"
#include "auth/rules/ip_network.h"

namespace steno::login {

absl::StatusOr<std::function<bool(const std::string&)>> ParseProxies(const std::string& networks) {
  const std::vector<std::string> texts = absl::StrSplit(networks, ',', absl::SkipEmpty());
  std::vector<auth::IpNetwork> all;
  for (const std::string& text : texts) {
    const std::optional<auth::IpNetwork> network = auth::IpNetwork::Parse(text);
    if (!network.has_value()) {
      return absl::InvalidArgumentError("the proxy \"" + text + "\" is no IP address or network");
    }
    all.push_back(*network);
  }
  return std::function([all](const std::string& peer) {
    const std::optional<auth::IpAddress> address = auth::IpAddress::OfPeer(peer);
    return address.has_value() && std::ranges::any_of(all, [&](const auth::IpNetwork& one) {
             return one.Contains(*address);
           });
  });
}

}  // namespace steno::login
