// HbaFile: which rule applies.
#include <algorithm>
#include <set>
#include <utility>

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

// The text of a database's pattern, and whether it is in quotes.
using DatabaseWords = std::set<std::pair<std::string_view, bool>>;

// Adds the rule's databases to `taken`. Returns false if earlier rules have taken them all.
bool TakeDatabases(const HbaRule& rule, DatabaseWords* taken) {
  const size_t before = taken->size();
  for (const NamePattern& pattern : rule.databases) {
    const ConfigWord& word = pattern.word();
    if (!word.Is("replication")) taken->emplace(word.text, word.quoted);
  }
  return taken->size() > before;
}

}  // namespace

std::optional<std::vector<const HbaRule*>> HbaFile::Match(const HbaAttempt& attempt,
                                                          const RoleFacts* facts) const {
  std::vector<const HbaRule*> matches;
  DatabaseWords taken;
  for (const HbaRule& rule : rules) {
    const Verdict verdict = MatchRule(rule, attempt, facts);
    if (verdict == Verdict::kNeedsRole) return std::nullopt;
    if (verdict == Verdict::kNo || !TakeDatabases(rule, &taken)) continue;
    matches.push_back(&rule);
    if (attempt.database.has_value() || IsForAllDatabases(rule)) break;
  }
  return matches;
}

}  // namespace steno::auth
