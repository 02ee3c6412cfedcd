// The collations that are there without CREATE COLLATION: pg_collation's own, and one for each
// language that ICU knows.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sql/types/text/collation.h"

namespace steno::sql {

inline constexpr uint32_t kDefaultCollationOid = 100;
inline constexpr uint32_t kCCollationOid = 950;
inline constexpr uint32_t kPosixCollationOid = 951;

// The languages as tags: "und", "de-AT".
std::span<const std::string_view> IcuLocales();

struct NamedCollation {
  uint32_t oid = 0;
  std::string name;
  char provider = 'c';  // as pg_collation.collprovider: 'd'efault, 'c' (libc), 'i'cu
  std::string_view locale = {};
  Collation rules = Collation::kDefault;
};
std::span<const NamedCollation> NamedCollations();
// Null: there is none.
const NamedCollation* FindNamedCollation(std::string_view name);
const NamedCollation* FindNamedCollation(uint32_t oid);

}  // namespace steno::sql
