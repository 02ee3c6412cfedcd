#pragma once

#include <compare>
#include <cstddef>

#include "sql/catalog/catalog_view.h"
#include "sql/session/state/lookups/function_path.h"
#include "sql/settings/carried_settings.h"

namespace steno::sql {

// What work was given when it was postponed: a cursor, a suspended portal or a deferred trigger.
// Such work may run in the middle of another role's function, so it runs in a ContextScope.
struct RunContext {
  DescriptorId role = kNoRole;
  FunctionPath search_path;
  CarriedSettings::Values settings;
  size_t savepoints = 0;  // that are open around it; a rollback to one of them ends the work

  friend auto operator<=>(const RunContext&, const RunContext&) = default;
};

}  // namespace steno::sql
