// The guard that CatalogView::Format gives a plan while the cluster format can still change.
#pragma once

#include <span>

#include "kv/api/txn.h"

namespace steno::sql {

// Such a plan must be checked even if it reads no table, and so has no read that carries guards.
bool RestsOnOldFormat(std::span<const kv::Guard> name_guards);

}  // namespace steno::sql
