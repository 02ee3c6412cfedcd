#pragma once

#include <memory>

#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/eval.h"

namespace steno::sql {

// A complete catalog, and what functions ask it.
struct LoadedCatalog {
  std::shared_ptr<const CatalogSnapshot> snapshot;
  std::unique_ptr<SystemCatalog> functions;
};

using LoadedCatalogPtr = std::shared_ptr<const LoadedCatalog>;

// What functions and virtual tables read besides rows. Each is null if nothing needs it.
struct Lookups {
  // REQUIRES: this outlives the evaluation.
  void AttachTo(EvalContext* eval) const {
    eval->catalog = catalog == nullptr ? nullptr : catalog->functions.get();
    eval->server = server.get();
  }

  LoadedCatalogPtr catalog;
  std::shared_ptr<const ServerView> server;
};

}  // namespace steno::sql
