#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace steno::sql {

struct BoundStatement {
  std::string sql;
  std::vector<std::optional<std::string>> parameters;
  std::vector<uint32_t> types = {};  // of the first parameters; the others are inferred
};

}  // namespace steno::sql
