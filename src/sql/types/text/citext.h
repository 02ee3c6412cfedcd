// citext, the type of the extension of that name: a text that compares without regard to case.
//
// Values keep the case that they came with. They compare as their small letters do, by the
// rules of the database.
#pragma once

#include <string>
#include <string_view>

#include "sql/types/text_rules.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kCitextType{13911};
inline constexpr TypeId kCitextArrayType{13912};

inline bool IsCitext(TypeId type) {
  return type == kCitextType || type == kCitextArrayType;
}

// Returns the small letters, which equal values have in common. `letters`: see TextRules.
std::string FoldCase(std::string_view text, Collation letters = {});

}  // namespace steno::sql
