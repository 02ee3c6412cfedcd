// Addresses as flags and peers give them: HOST:PORT.
//
//   db.example:26257    a name, which may have several addresses
//   10.0.0.1:26257      [::1]:26257
//   :26257              every address of the machine; 0.0.0.0 and [::] are every one of its family
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace steno::tcp {

struct HostPort {
  std::string host;  // without brackets; empty: every address of the machine
  uint16_t port = 0;
};

// InvalidArgument names what is wrong.
absl::StatusOr<HostPort> ParseHostPort(std::string_view text);
// The same of an address that somebody calls, which needs a host and a port.
absl::StatusOr<HostPort> ParsePeerAddress(std::string_view text);
std::string FormatHostPort(std::string_view host, uint16_t port);

// Whether `host` stands for every address of the machine, or of one family.
bool IsWildcard(const std::string& host);
// Whether `host` is the machine itself by its text alone: 127.0.0.0/8, ::1, localhost.
bool IsLoopback(const std::string& host);

// The addresses of a name, as numbers. Waits for the name service: Unavailable if that fails,
// NotFound if it does not know the name.
struct Resolved {
  std::vector<std::string> addresses;
  // How many machines they may be: one with an address of each family counts once.
  size_t machines = 1;
  bool is_remembered = false;  // from an earlier lookup; see name_lookup.h
};
absl::StatusOr<Resolved> Resolve(const std::string& host);

}  // namespace steno::tcp
