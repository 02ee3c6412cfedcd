#include "sql/catalog/access/asked_privileges.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// The members of the list as they are written, and whether the option is asked for.
std::vector<std::pair<std::string, bool>> Split(std::string_view text) {
  std::vector<std::pair<std::string, bool>> out;
  const std::vector<std::string> parts = absl::StrSplit(std::string(text), ',');
  for (const std::string& part : parts) {
    std::string word(absl::StripAsciiWhitespace(part));
    bool option = false;
    for (const std::string_view end : {" with grant option", " with admin option"}) {
      if (!absl::EndsWithIgnoreCase(word, {end.data(), end.size()})) continue;
      word.resize(word.size() - end.size());
      option = true;
    }
    out.emplace_back(std::move(word), option);
  }
  return out;
}

SqlError Unrecognized(const std::string& word) {
  return errors::InvalidParameterValue("unrecognized privilege type: \"" + word + "\"");
}

Privileges PrivilegesOf(char kind) {
  static constexpr std::pair<char, ObjectClass> kClasses[] = {
      {'r', ObjectClass::kTable},  {'s', ObjectClass::kSequence},   {'d', ObjectClass::kDatabase},
      {'n', ObjectClass::kSchema}, {'f', ObjectClass::kFunction},   {'T', ObjectClass::kType},
      {'l', ObjectClass::kType},  // languages have the rights of types
      {'c', ObjectClass::kColumn}, {'L', ObjectClass::kLargeObject}};
  for (const auto& [letter, object] : kClasses) {
    if (letter == kind) return AllPrivileges(object);
  }
  return privilege::kCreate;  // of a tablespace
}

}  // namespace

SqlResult<std::vector<AskedPrivilege>> AskedPrivileges(std::string_view text, char kind) {
  std::vector<AskedPrivilege> out;
  for (const auto& [word, option] : Split(text)) {
    if (kind == 'r' && absl::EqualsIgnoreCase(word, "maintain")) {
      out.push_back({kAskedMaintain, option});
      continue;
    }
    const std::optional<Privileges> privilege = PrivilegeByName(absl::AsciiStrToLower(word));
    if (!privilege.has_value() || (*privilege & PrivilegesOf(kind)) == 0) return Unrecognized(word);
    out.push_back({*privilege, option});
  }
  return out;
}

SqlResult<std::vector<AskedRole>> AskedRoles(std::string_view text) {
  std::vector<AskedRole> out;
  for (const auto& [word, option] : Split(text)) {
    const bool usage = absl::EqualsIgnoreCase(word, "usage");
    const bool set = absl::EqualsIgnoreCase(word, "set");
    if (!usage && !set && !absl::EqualsIgnoreCase(word, "member")) return Unrecognized(word);
    out.push_back({usage, option, set});
  }
  return out;
}

}  // namespace steno::sql
