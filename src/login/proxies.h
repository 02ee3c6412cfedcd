// The load balancers whose word on a client's address a port accepts.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"

namespace steno::login {

// `networks`: such as "10.0.0.0/24,::1". Returns a test for a peer's HOST:PORT.
absl::StatusOr<std::function<bool(const std::string&)>> ParseProxies(const std::string& networks);

}  // namespace steno::login
