// HbaFile: pg_hba.conf, which says how a role may log in to a database from an address. Whatever
// Steno does not support is an error, because skipping a line could let a later one admit. Pure.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/rules/config_lines.h"
#include "auth/rules/ip_network.h"
#include "auth/rules/name_pattern.h"
#include "auth/rules/token.h"

namespace steno::auth {

enum class HbaMethod { kReject, kCertificate, kPassword, kOAuth, kJwt };
// As the file spells it.
std::string_view NameOf(HbaMethod method);

// What a rule demands of the client's certificate.
enum class ClientCert { kNothing, kValid, kOfRole };

// Where an issuer's public keys are. Either `path` or `url` is set.
struct KeyLocation {
  std::string path;
  std::string url;
  std::string ca_path;  // for `url`; empty: the system's authorities
  friend auto operator<=>(const KeyLocation&, const KeyLocation&) = default;
};

struct HbaRule {
  bool takes_token() const { return method == HbaMethod::kOAuth || method == HbaMethod::kJwt; }

  int line = 0;
  std::string type;  // host, hostssl or hostnossl
  std::vector<NamePattern> databases;
  std::vector<NamePattern> roles;
  std::optional<IpNetwork> network;  // none: all addresses
  HbaMethod method = HbaMethod::kReject;
  ClientCert client_cert = ClientCert::kNothing;
  std::string map;
  TokenDemands token;
  KeyLocation keys;
  std::vector<std::string> options;  // "name=value", as pg_hba_file_rules shows them
};

// An encrypted connection that wants to log in.
struct HbaAttempt {
  std::string_view role;
  std::optional<std::string_view> database;  // none: any database
  IpAddress address;
};

struct HbaFile {
  static HbaFile Parse(std::string_view text);

  // Returns the first rule that matches, if any. For any database, returns the rules that match
  // up to the first one for all databases. Returns nullopt if that depends on `facts`, and it is
  // null.
  std::optional<std::vector<const HbaRule*>> Match(const HbaAttempt& attempt,
                                                   const RoleFacts* facts) const;

  std::vector<HbaRule> rules;
  std::vector<ConfigError> errors;  // if there are any, the file must not be used
};

}  // namespace steno::auth
