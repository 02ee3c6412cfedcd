// IdentFile: pg_ident.conf, which maps the identity in a certificate or a token to roles. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "auth/rules/config_lines.h"
#include "auth/rules/name_pattern.h"

namespace steno::auth {

struct IdentMapping {
  int line = 0;
  std::string map;
  NamePattern identity;
  NamePattern role;
};

struct IdentFile {
  static IdentFile Parse(std::string_view text);

  // Returns whether `identity` may log in as `role`. Without a map, the two must be equal.
  // `facts` may be null.
  Verdict Allows(std::string_view map, std::string_view identity, std::string_view role,
                 const RoleFacts* facts) const;
  // The same for a token. A role that reaches a superuser needs a line that spells out its name,
  // so that whoever names accounts at the issuer cannot become root by a name alone.
  Verdict AllowsToken(std::string_view map, std::string_view identity, std::string_view role,
                      const RoleFacts* facts) const;

  std::vector<IdentMapping> mappings;
  std::vector<ConfigError> errors;  // if there are any, the file must not be used
};

}  // namespace steno::auth
