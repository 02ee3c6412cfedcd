#include "sql/catalog/upgrade/old_spellings.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/parser/parser.h"
#include "sql/types/text/text_search.h"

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

bool IsEmptyGinIndex(const TableDescriptor& table, const IndexDescriptor& index) {
  if (index.inverted || !index.partial()) return false;
  const auto is_searched = [&](const IndexColumn& part) {
    const int ordinal = table.OrdinalOf(part.column_id);
    return ordinal >= 0 && IsOfTextSearch(table.columns[static_cast<size_t>(ordinal)].type.id);
  };
  const std::string_view method = MethodOf(index).name;
  return method == "gin" || (method == "gist" && std::ranges::any_of(index.columns, is_searched));
}

}  // namespace steno::sql
