#include "auth/rules/ident_file.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"

namespace steno::auth {
namespace {

constexpr std::string_view kBackReference = "\\1";

bool Substitutes(const IdentMapping& mapping) {
  return mapping.identity.is_regex() && !mapping.role.is_regex() && !mapping.role.is_group() &&
         mapping.role.word().text.find(kBackReference) != std::string::npos;
}

bool NamesOneRole(const IdentMapping& mapping) {
  const NamePattern& role = mapping.role;
  return !role.is_regex() && !role.is_group() && !role.word().Is("all") && !Substitutes(mapping);
}

absl::StatusOr<IdentMapping> ParseMapping(const ConfigLine& line) {
  if (!line.error.empty()) return absl::InvalidArgumentError(line.error);
  const auto is_list = [](const ConfigField& field) { return field.size() > 1; };
  if (line.fields.size() != 3 || std::ranges::any_of(line.fields, is_list)) {
    return absl::InvalidArgumentError("expected a map name, an identity and a role");
  }
  ASSIGN_OR_RETURN(NamePattern identity, NamePattern::Parse(line.fields[1][0]));
  ASSIGN_OR_RETURN(NamePattern role, NamePattern::Parse(line.fields[2][0]));
  IdentMapping mapping{line.number, line.fields[0][0].text, std::move(identity), std::move(role)};
  if (Substitutes(mapping) && !mapping.identity.has_capture()) {
    return absl::InvalidArgumentError("\\1 needs parentheses in the regular expression");
  }
  return mapping;
}

Verdict MappingAllows(const IdentMapping& mapping, std::string_view identity, std::string_view role,
                      const RoleFacts* facts) {
  if (!mapping.identity.MatchesName(identity)) return Verdict::kNo;
  if (!Substitutes(mapping)) return mapping.role.MatchesRole(role, facts);
  const std::optional<std::string> captured = mapping.identity.Capture(identity);
  if (!captured.has_value()) return Verdict::kNo;
  // The result is a name, even if it reads `all` or begins with a plus sign or a slash.
  std::string name = mapping.role.word().text;
  name.replace(name.find(kBackReference), kBackReference.size(), *captured);
  return name == role ? Verdict::kYes : Verdict::kNo;
}

}  // namespace

IdentFile IdentFile::Parse(std::string_view text) {
  IdentFile file;
  for (const ConfigLine& line : SplitConfig(text)) {
    absl::StatusOr<IdentMapping> mapping = ParseMapping(line);
    if (mapping.ok()) {
      file.mappings.push_back(*std::move(mapping));
    } else {
      file.errors.push_back({line.number, std::string(mapping.status().message())});
    }
  }
  return file;
}

Verdict IdentFile::Allows(std::string_view map, std::string_view identity, std::string_view role,
                          const RoleFacts* facts) const {
  if (identity.empty() || !IsPlainText(identity)) return Verdict::kNo;
  if (map.empty()) return identity == role ? Verdict::kYes : Verdict::kNo;
  Verdict verdict = Verdict::kNo;
  for (const IdentMapping& mapping : mappings) {
    if (mapping.map != map) continue;
    verdict = Either(verdict, MappingAllows(mapping, identity, role, facts));
  }
  return verdict;
}

Verdict IdentFile::AllowsToken(std::string_view map, std::string_view identity,
                               std::string_view role, const RoleFacts* facts) const {
  const Verdict verdict = Allows(map, identity, role, facts);
  if (verdict != Verdict::kYes) return verdict;
  const bool is_explicit = std::ranges::any_of(mappings, [&](const IdentMapping& mapping) {
    return mapping.map == map && NamesOneRole(mapping) &&
           MappingAllows(mapping, identity, role, facts) == Verdict::kYes;
  });
  if (is_explicit) return Verdict::kYes;
  if (facts == nullptr) return Verdict::kNeedsRole;
  return facts->reaches_superuser ? Verdict::kNo : Verdict::kYes;
}

}  // namespace steno::auth
