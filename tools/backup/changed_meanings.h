// A restore of one table or database defines it again, and computes its generated columns again.
// This finds the definitions that would then give other results (ADR 40, ADR 43). It reads only
// text, so it may overstate a change. Pure.
#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "sql/catalog/catalog_view.h"

namespace steno::backup {

// Values of steno.format. Empty: it is not stored.
struct RestoreFormats {
  std::string backup;
  std::string target;
};

// FailedPrecondition, which lists them, if a relation that `is_restored` has such definitions.
absl::Status CheckMeaningsStay(const sql::CatalogSnapshot& catalog, const RestoreFormats& formats,
                               const std::function<bool(const sql::Relation&)>& is_restored);

}  // namespace steno::backup
