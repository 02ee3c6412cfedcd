// The setting steno.priority. Anybody may lower it, and only a superuser may raise what a role or
// a database begins with.
#pragma once

#include <string_view>

#include "sql/types/errors.h"

namespace steno::sql {

inline constexpr std::string_view kPrioritySetting = "steno.priority";
inline constexpr std::string_view kLowPriority = "low";

inline SqlError MayNotRaisePriority() {
  return errors::InsufficientPrivilege("permission denied to set parameter \"steno.priority\"")
      .WithDetail("Only a superuser can raise the priority.");
}

}  // namespace steno::sql
