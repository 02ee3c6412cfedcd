// TextRules: what a database's locale does to the texts that have no collation (ADR 47).
#pragma once

#include <cstdint>

#include "sql/types/type.h"

namespace steno::sql {

enum class Collation : uint32_t;  // collation.h

// The default is the locale C.UTF-8. Both are deterministic, so equal texts have equal bytes.
struct TextRules {
  // A language's rules, or kDefault for the order of bytes.
  Collation order = {};
  // For upper and lower case: a language's, kCCollation for ASCII alone, or kDefault for
  // Unicode's mapping of one letter to one.
  Collation letters = {};

  bool sorts_by_language() const { return order != Collation{}; }

  friend bool operator==(const TextRules&, const TextRules&) = default;
};

// All that decides the key of a value. For a column, ask TableDescriptor::KeyTypeOf.
struct KeyType {
  Type type;
  TextRules rules;
};

// For keys that belong to no index of a user's table, and are the same in all databases.
inline KeyType BytewiseKey(Type type) {
  return {type, TextRules()};
}

}  // namespace steno::sql
