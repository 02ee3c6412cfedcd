// The definitions whose results may change when regular expressions stop following release 0.5
// (ADR 40). Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/references.h"
#include "sql/types/upgrade/pattern_changes.h"

namespace steno::sql {

// It reads only text, so it may overstate a change, above all that of a function's body.
class PatternUsers {
 public:
  // `all` has at least the functions, operators and casts.
  explicit PatternUsers(const std::vector<Relation>& all);

  // Takes in what the expression calls.
  PatternChange ChangeOf(const StoredSql& expression) const;

 private:
  std::map<DescriptorId, PatternChange> changes_;
};

// Marks the computed columns, takes the indexes out of use, and makes the checks NOT VALID.
// Returns the OIDs of the indexes, which have to be repaired.
std::vector<DescriptorId> MarkPatternChanges(const PatternUsers& users, TableDescriptor* table);
void MarkPatternChanges(const PatternUsers& users, TypeDescriptor* domain);
// No upgrade step reaches a temporary table, so its indexed expressions are marked when it is
// defined before finalizing. Any call of a user's function counts.
void MarkTemporaryPatterns(TableDescriptor* table);

// Writes \y for \b in the constant patterns of expressions. They are shown as they are stored, and
// a dump must have today's syntax.
class WordBoundaryRespeller : public ReferenceVisitor {
 public:
  void VisitSql(const ReferenceOwner&, StoredSql* sql) override;
};

struct PatternProblem {
  std::string what;
  std::string remedy;
};
// Returns what is marked and still needs attention, for steno.problems.
std::vector<PatternProblem> FindPatternProblems(const CatalogSnapshot& catalog);

}  // namespace steno::sql
