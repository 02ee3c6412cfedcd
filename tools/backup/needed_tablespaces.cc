#include "backup/needed_tablespaces.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/parser/parser.h"

namespace steno::backup {
namespace {

// Reads the option from TablespaceOptionTexts, in which no value has a space after a comma.
std::vector<std::string> OwnRegionsOf(const std::string& name,
                                      const std::map<std::string, std::string>& present) {
  constexpr std::string_view kPrefix = "regions='";
  const auto found = present.find(name);
  if (found == present.end()) return {};
  const std::vector<std::string> options = absl::StrSplit(found->second, ", ");
  for (const std::string& option : options) {
    if (!option.starts_with(kPrefix)) continue;
    const std::string quoted = option.substr(kPrefix.size(), option.size() - kPrefix.size() - 1);
    return absl::StrSplit(absl::StrReplaceAll(quoted, {{"''", "'"}}), ',');
  }
  return {};
}

absl::Status CheckStaysConfined(const kv::PlacementGoal& before, const std::string& target,
                                const std::map<std::string, std::string>& present) {
  if (before.regions.empty()) return absl::OkStatus();
  std::vector<std::string> now = OwnRegionsOf(target, present);
  if (now.empty()) now = OwnRegionsOf(std::string(sql::kDefaultTablespaceName), present);
  const auto was_allowed = [&before](const std::string& region) { return before.Allows(region); };
  if (!now.empty() && std::ranges::all_of(now, was_allowed)) return absl::OkStatus();
  return absl::FailedPreconditionError(fmt::format(
      "the rows were confined to {}, but {} allows other regions here: set its regions, or pass "
      "--ignore-placement",
      absl::StrJoin(before.regions, ", "),
      target.empty() ? "the database's tablespace" : "tablespace " + sql::QuoteIdentifier(target)));
}

}  // namespace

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
      continue;
    }
    const kv::PlacementGoal goal = sql::EffectiveGoal(in_backup, id);
    if (needed.contains(tablespace.name)) {
      RETURN_IF_ERROR(CheckStaysConfined(goal, tablespace.name, present));
    }
    if (id == kv::kDefaultTablespace && needed.contains("")) {
      RETURN_IF_ERROR(CheckStaysConfined(goal, "", present));
    }
    if (found->second != options) {
      remarks.push_back(fmt::format("tablespace {} has the options ({}) here, but had ({})", name,
                                    found->second, options));
    }
  }
  if (missing.empty()) return remarks;
  return absl::NotFoundError("create these tablespaces first, or pass --ignore-placement: " +
                             absl::StrJoin(missing, "; "));
}

}  // namespace steno::backup
