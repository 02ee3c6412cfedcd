#include "auth/rules/rule_rows.h"

#include <map>
#include <utility>

#include "absl/strings/str_join.h"
#include "base/checksum.h"

namespace steno::auth {
namespace {

using RuleCells = std::vector<std::string>;
constexpr size_t kRuleCells = 7;
constexpr size_t kMappingCells = 3;

// `marks_quotes`: "all" in quotes is a name, which the views do not show.
std::string TextOf(const NamePattern& pattern, bool marks_quotes) {
  return (marks_quotes && pattern.word().quoted ? "\t" : "") + pattern.word().text;
}

std::string TextOf(const std::vector<NamePattern>& patterns, bool marks_quotes) {
  return absl::StrJoin(patterns, "\n", [marks_quotes](std::string* out, const NamePattern& one) {
    *out += TextOf(one, marks_quotes);
  });
}

RuleCells CellsOf(const HbaRule& rule, bool marks_quotes) {
  return {rule.type,
          TextOf(rule.databases, marks_quotes),
          TextOf(rule.roles, marks_quotes),
          rule.network.has_value() ? rule.network->address.ToText() : "all",
          rule.network.has_value() ? rule.network->mask.ToText() : "",
          std::string(NameOf(rule.method)),
          absl::StrJoin(rule.options, "\n")};
}

RuleCells CellsOf(const IdentMapping& mapping, bool marks_quotes) {
  return {mapping.map, mapping.identity.word().text, TextOf(mapping.role, marks_quotes)};
}

// A row is the line, the entry's cells, the error, the entry's number and the path.
template <typename Entry>
RuleRows RowsOfEntries(const std::vector<Entry>& entries, size_t cells,
                       const std::vector<ConfigError>& errors, const std::string& path) {
  std::map<int, RuleCells> by_line;
  int number = 0;
  for (const Entry& entry : entries) {
    RuleCells& row = by_line[entry.line] = CellsOf(entry, /*marks_quotes=*/false);
    row.insert(row.end(), {"", std::to_string(++number), path});
  }
  for (const ConfigError& error : errors) {
    RuleCells& row = by_line[error.line] = RuleCells(cells);
    row.insert(row.end(), {error.message, "", path});
  }
  RuleRows rows;
  for (auto& [line, row] : by_line) {
    row.insert(row.begin(), line == 0 ? "" : std::to_string(line));
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace

RuleRows RowsOf(const HbaFile& file, const std::string& path) {
  return RowsOfEntries(file.rules, kRuleCells, file.errors, path);
}

RuleRows RowsOf(const IdentFile& file, const std::string& path) {
  return RowsOfEntries(file.mappings, kMappingCells, file.errors, path);
}

uint64_t ChecksumOf(const HbaFile& hba, const IdentFile& ident) {
  uint64_t sum = 0;
  const auto add = [&sum](const auto& entries) {
    for (const auto& entry : entries) {
      sum = Checksum(absl::StrJoin(CellsOf(entry, /*marks_quotes=*/true), "\r"), sum);
    }
  };
  add(hba.rules);
  add(ident.mappings);
  return sum;
}

}  // namespace steno::auth
