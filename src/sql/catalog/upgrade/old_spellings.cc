#include "sql/catalog/upgrade/old_spellings.h"

#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sql/parser/parser.h"

namespace steno::sql {

std::pair<std::string, std::string> UpgradeRoutineSetting(std::string name, std::string value) {
  constexpr char kPath[] = "search_path";
  if (name == kPath || !absl::EqualsIgnoreCase(name, kPath))
    return {std::move(name), std::move(value)};
  // FROM CURRENT has stored the quotes.
  if (absl::StrContains(value, '"')) return {kPath, std::move(value)};
  std::vector<std::string> schemas = absl::StrSplit(value, ',', absl::SkipWhitespace());
  for (std::string& schema : schemas) {
    absl::StripAsciiWhitespace(&schema);
    schema = QuoteIdentifier(schema);
  }
  return {kPath, absl::StrJoin(schemas, ", ")};
}

bool IsUntrustedAuditSetting(std::string_view stored_name) {
  return absl::StartsWithIgnoreCase(std::string(stored_name), "pgaudit.");
}

}  // namespace steno::sql
