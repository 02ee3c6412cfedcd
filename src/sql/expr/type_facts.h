// The lengths and precisions that information_schema reports for a type. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sql/types/type.h"

namespace steno::sql {

struct TypeFacts {
  std::optional<int64_t> characters;
  std::optional<int64_t> octets;
  std::optional<int64_t> precision;
  std::optional<int64_t> radix;
  std::optional<int64_t> scale;
  std::optional<int64_t> datetime_precision;
  std::string interval_type;  // "DAY TO SECOND(3)"; empty unless the type names its fields
};

TypeFacts TypeFactsOf(Type type);

}  // namespace steno::sql
