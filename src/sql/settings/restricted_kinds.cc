#include "sql/settings/restricted_kinds.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "sql/catalog/name_list.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlResult<bool> RestrictsViews(std::string_view value) {
  const auto invalid = [value](std::string detail) -> SqlError {
    return errors::InvalidParameterValue(fmt::format("invalid value for parameter \"{}\": \"{}\"",
                                                     kRestrictedKindsSetting, value))
        .WithDetail(std::move(detail));
  };
  const auto kinds = SplitNames(value);
  if (!kinds.has_value()) return invalid("List syntax is invalid.");
  bool has_view = false;
  for (const std::string& kind : *kinds) {
    if (absl::EqualsIgnoreCase(kind, "view")) {
      has_view = true;
    } else if (!absl::EqualsIgnoreCase(kind, "foreign-table")) {
      return invalid(fmt::format("Unrecognized key word: \"{}\".", kind));
    }
  }
  return has_view;
}

}  // namespace steno::sql
