// The catalog stores definitions as SQL, and nodes of release 0.3 know only that of PostgreSQL 15.
#pragma once

#include <string>
#include <string_view>

#include "sql/catalog/catalog_view.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline SqlError NeedsFormat7(std::string_view what) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      std::string(what) + " in a definition needs cluster format 7")
      .WithDetail("Nodes of an older release could not read it.")
      .WithHint("Upgrade all nodes, then run \"steno cluster finalize\".");
}

// 55000 if the construct is about to be stored in a cluster that may have such nodes.
inline SqlStatus CheckNewSyntax(const CatalogView* view, std::string_view what) {
  if (view == nullptr || view->scope().allows_new_syntax) return {};
  return NeedsFormat7(what);
}

}  // namespace steno::sql
