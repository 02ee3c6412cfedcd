// HbaFile: which rule applies.
#include <algorithm>

#include "auth/rules/hba_file.h"

namespace steno::auth {
namespace {

Verdict MatchDatabase(const NamePattern& pattern, const HbaAttempt& attempt,
                      const RoleFacts* facts) {
  const ConfigWord& word = pattern.word();
  // It stands for physical replication. A logical stream connects to a database.
  if (word.Is("replication")) return Verdict::kNo;
  if (!attempt.database.has_value() || word.Is("all")) return Verdict::kYes;
  const std::string_view database = *attempt.database;
  if (word.Is("samerole") || word.Is("samegroup")) return IsMemberOf(database, facts);
  const bool same = word.Is("sameuser") ? database == attempt.role : pattern.MatchesName(database);
  return same ? Verdict::kYes : Verdict::kNo;
}

Verdict MatchRule(const HbaRule& rule, const HbaAttempt& attempt, const RoleFacts* facts) {
  if (rule.type == "hostnossl") return Verdict::kNo;
  if (rule.network.has_value() && !rule.network->Contains(attempt.address)) return Verdict::kNo;
  Verdict database = Verdict::kNo;
  for (const NamePattern& pattern : rule.databases) {
    database = Either(database, MatchDatabase(pattern, attempt, facts));
  }
  if (database == Verdict::kNo) return database;
  Verdict role = Verdict::kNo;
  for (const NamePattern& pattern : rule.roles) {
    role = Either(role, pattern.MatchesRole(attempt.role, facts));
  }
  return role == Verdict::kYes ? database : role;
}

bool IsForAllDatabases(const HbaRule& rule) {
  return std::ranges::any_of(rule.databases,
                             [](const NamePattern& pattern) { return pattern.word().Is("all"); });
}

}  // namespace

std::optional<std::vector<const HbaRule*>> HbaFile::Match(const HbaAttempt& attempt,
                                                          const RoleFacts* facts) const {
  std::vector<const HbaRule*> matches;
  for (const HbaRule& rule : rules) {
    const Verdict verdict = MatchRule(rule, attempt, facts);
    if (verdict == Verdict::kNeedsRole) return std::nullopt;
    if (verdict == Verdict::kNo) continue;
    matches.push_back(&rule);
    if (attempt.database.has_value() || IsForAllDatabases(rule)) break;
  }
  return matches;
}

}  // namespace steno::auth
