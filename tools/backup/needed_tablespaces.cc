#include "backup/needed_tablespaces.h"

#include <fmt/format.h>

#include "absl/strings/str_join.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/parser/parser.h"

namespace steno::backup {

absl::StatusOr<std::vector<std::string>> CheckNeededTablespaces(
    const sql::Tablespaces& in_backup, const std::set<std::string>& needed,
    const std::map<std::string, std::string>& present) {
  std::vector<std::string> remarks;
  std::vector<std::string> missing;
  for (const auto& [id, tablespace] : in_backup) {
    if (id != kv::kDefaultTablespace && !needed.contains(tablespace.name)) continue;
    const std::string name = sql::QuoteIdentifier(tablespace.name);
    const std::string options = absl::StrJoin(sql::TablespaceOptionTexts(tablespace), ", ");
    const auto found = present.find(tablespace.name);
    if (found == present.end()) {
      missing.push_back(options.empty() ? name : fmt::format("{} WITH ({})", name, options));
    } else if (found->second != options) {
      remarks.push_back(fmt::format("tablespace {} has the options ({}) here, but had ({})", name,
                                    found->second, options));
    }
  }
  if (missing.empty()) return remarks;
  return absl::NotFoundError("create these tablespaces first, or pass --ignore-placement: " +
                             absl::StrJoin(missing, "; "));
}

}  // namespace steno::backup
