// What a syntax tree has in place of a role's name where the statement has a keyword. They begin
// with a NUL, which no identifier contains, so the role "current_user" is not mistaken for one.
#pragma once

#include <string_view>

namespace steno::sql::ast {

inline constexpr std::string_view kCurrentUserKeyword("\0CURRENT_USER", 13);  // or CURRENT_ROLE
inline constexpr std::string_view kSessionUserKeyword("\0SESSION_USER", 13);

inline bool IsRoleKeyword(std::string_view name) {
  return name == kCurrentUserKeyword || name == kSessionUserKeyword;
}

}  // namespace steno::sql::ast
