// HAProxy's PROXY protocol, versions 1 and 2: a load balancer begins each connection with a header
// that names its client.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/task.h"

namespace steno::tcp {

class Socket;

// Whether a HOST:PORT is a load balancer, which must send the header. Empty: there is none.
using IsProxy = std::function<bool(const std::string& peer)>;

struct ProxyHeader {
  size_t missing_bytes = 0;  // at least so many must follow; 0: it is complete
  std::string client = {};   // HOST:PORT; empty for the balancer's own connection
};

// Returns nullopt if `bytes` are not a header or the start of one. Pure.
std::optional<ProxyHeader> ParseProxyHeader(std::string_view bytes);

// Reads the header and nothing after it, and makes its client the socket's peer. Returns false if
// the connection must be closed. The caller limits the time.
Task<bool> ReadProxyHeader(Socket* socket);

}  // namespace steno::tcp
