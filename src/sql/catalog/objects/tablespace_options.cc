#include "sql/catalog/objects/tablespace_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// By the enumerators' values, of which the first is "unset".
constexpr std::string_view kSurviveWords[] = {"", "zone", "region"};
constexpr std::string_view kLocalReadsWords[] = {"", "none", "stale", "fresh"};
// The goal is copied into the descriptor of every range.
constexpr size_t kRegionsBytesMax = 1024;

SqlError BadTablespaceOption(std::string_view type, std::string_view name, std::string_view value) {
  return errors::InvalidParameterValue(
      fmt::format("invalid value for {} option \"{}\": {}", type, name, value));
}

template <typename Enum>
SqlStatus ParseGoalWord(const std::string& name, const std::string& value,
                        std::span<const std::string_view> words, Enum* out) {
  const std::string word = absl::AsciiStrToLower(value);
  const auto found = std::find(words.begin() + 1, words.end(), word);
  if (found == words.end()) {
    return BadTablespaceOption("enum", name, value)
        .WithDetail(fmt::format("Valid values are \"{}\".", fmt::join(words.subspan(1), "\", \"")));
  }
  *out = static_cast<Enum>(found - words.begin());
  return {};
}

// Returns them sorted, without duplicates.
SqlResult<std::vector<std::string>> ParseRegionList(const std::string& name,
                                                    const std::string& value) {
  if (value.size() > kRegionsBytesMax) {
    return errors::InvalidParameterValue(
        fmt::format("option \"{}\" is longer than {} bytes", name, kRegionsBytesMax));
  }
  const std::vector<std::string> parts = absl::StrSplit(value, ',');
  std::set<std::string> regions;
  for (const std::string& part : parts) regions.emplace(absl::StripAsciiWhitespace(part));
  if (regions.contains("") || (name == "home" && parts.size() > 1)) {
    return BadTablespaceOption("string", name, value)
        .WithDetail(name == "home" ? "It must name one region."
                                   : "It must name regions, separated by commas.");
  }
  return std::vector<std::string>(regions.begin(), regions.end());
}

SqlStatus CheckCostOption(const std::string& name, const std::string& value) {
  constexpr double kConcurrencyMax = 1000;
  const bool is_cost = name == "seq_page_cost" || name == "random_page_cost";
  if (!is_cost && name != "effective_io_concurrency" && name != "maintenance_io_concurrency") {
    return errors::InvalidParameterValue("unrecognized parameter \"" + name + "\"");
  }
  double number = 0;
  if (!absl::SimpleAtod(value, &number) || !std::isfinite(number)) {
    return BadTablespaceOption(is_cost ? "floating point" : "integer", name, value);
  }
  if (number >= 0 && (is_cost || number <= kConcurrencyMax)) return {};
  return errors::InvalidParameterValue(
      fmt::format("value {} out of bounds for option \"{}\"", value, name));
}

}  // namespace

bool IsPlacementOption(std::string_view name) {
  return name == "home" || name == "survive" || name == "regions" || name == "local_reads";
}

SqlStatus SetTablespaceOption(const std::string& name, const std::string& value,
                              Tablespace* tablespace) {
  kv::PlacementGoal& goal = tablespace->goal;
  if (name == "survive") return ParseGoalWord(name, value, kSurviveWords, &goal.survive);
  if (name == "local_reads") return ParseGoalWord(name, value, kLocalReadsWords, &goal.local_reads);
  if (name == "home") {
    ASSIGN_OR_RETURN(const std::vector<std::string> one, ParseRegionList(name, value));
    goal.home = one[0];
  } else if (name == "regions") {
    ASSIGN_OR_RETURN(goal.regions, ParseRegionList(name, value));
  } else {
    RETURN_IF_ERROR(CheckCostOption(name, value));
    tablespace->costs[name] = value;
  }
  return {};
}

void ResetTablespaceOption(const std::string& name, Tablespace* tablespace) {
  kv::PlacementGoal& goal = tablespace->goal;
  if (name == "home") goal.home.clear();
  if (name == "survive") goal.survive = kv::Survive::kUnset;
  if (name == "regions") goal.regions.clear();
  if (name == "local_reads") goal.local_reads = kv::LocalReadMode::kUnset;
  tablespace->costs.erase(name);
}

std::vector<std::string> TablespaceOptionTexts(const Tablespace& tablespace) {
  const kv::PlacementGoal& goal = tablespace.goal;
  std::vector<std::string> texts;
  const auto add = [&texts](std::string_view name, std::string_view value) {
    if (value.empty()) return;
    texts.push_back(
        fmt::format("{}='{}'", name, absl::StrReplaceAll(std::string(value), {{"'", "''"}})));
  };
  add("home", goal.home);
  add("survive", kSurviveWords[static_cast<size_t>(goal.survive)]);
  add("regions", absl::StrJoin(goal.regions, ","));
  add("local_reads", kLocalReadsWords[static_cast<size_t>(goal.local_reads)]);
  for (const auto& [name, value] : tablespace.costs)
    texts.push_back(fmt::format("{}={}", name, value));
  return texts;
}

}  // namespace steno::sql
