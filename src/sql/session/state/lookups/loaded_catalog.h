#pragma once

#include <memory>

#include "sql/catalog/virtual/virtual_table.h"

namespace steno::sql {

// A complete catalog, and what functions ask it.
struct LoadedCatalog {
  std::shared_ptr<const CatalogSnapshot> snapshot;
  std::unique_ptr<SystemCatalog> functions;
};

using LoadedCatalogPtr = std::shared_ptr<const LoadedCatalog>;

}  // namespace steno::sql
