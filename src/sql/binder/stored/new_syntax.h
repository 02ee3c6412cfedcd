// The catalog stores definitions as SQL, which every node of the cluster must be able to read.
#pragma once

#include <string>
#include <string_view>

#include "base/cluster_format.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/errors.h"

namespace steno::sql {

inline SqlError NeedsFormat(ClusterFormat format, std::string_view what) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      std::string(what) + " in a definition needs cluster format " +
                          std::to_string(static_cast<int>(format)))
      .WithDetail("Nodes of an older release could not read it.")
      .WithHint("Upgrade all nodes, then run \"steno cluster finalize\".");
}

// 55000 if `what`, which format `added_in` added, is about to be stored in an older cluster.
inline SqlStatus CheckNewSyntax(const CatalogView* view, ClusterFormat added_in,
                                std::string_view what) {
  if (view == nullptr || view->scope().usable_format >= added_in) return {};
  return NeedsFormat(added_in, what);
}

}  // namespace steno::sql
