#include "sql/stored/nextval.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"

namespace steno::sql {

std::optional<uint32_t> SequenceOfNextval(const StoredSql& expression) {
  const std::vector<Reference> references = expression.AsText().References();
  if (references.size() != 1) return std::nullopt;
  const std::string printed = expression.Printed([](const Reference&) { return std::string(); });
  absl::string_view rest = absl::StripPrefix(printed, "(");
  if (!absl::ConsumePrefix(&rest, "nextval(''::regclass)")) return std::nullopt;
  const absl::string_view type = absl::StripPrefix(absl::StripPrefix(rest, ")"), "::");
  return std::ranges::all_of(type, absl::ascii_isalnum) ? std::optional(references[0].id)
                                                        : std::nullopt;
}

}  // namespace steno::sql
