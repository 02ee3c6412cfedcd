// The TextRules of the database that the current statement runs in (ADR 47).
//
// Comparisons and changes of case ask for them here. So a text follows its database also inside an
// array, a row or a document, and no operator or plan has to pass the rules on.
#pragma once

#include "base/statement_context.h"
#include "sql/types/text/collation.h"
#include "sql/types/text_rules.h"

namespace steno::sql {

// The base of every StatementContext in a process that has SQL code.
class StatementInDatabase : public StatementContext {
 public:
  TextRules text_rules() const { return *rules_; }

 protected:
  // Both outlive it. `memory` may be null.
  StatementInDatabase(MemoryPool* memory, const TextRules* rules)
      : StatementContext(memory), rules_(rules) {}
  ~StatementInDatabase() = default;

 private:
  const TextRules* const rules_;
};

// Returns the default outside a statement. CheckTextRules then keeps plans from the tables that
// have other rules.
inline TextRules CurrentTextRules() {
  // A checked cast would cost more than the comparison that asks.
  const auto* const statement =
      static_cast<const StatementInDatabase*>(StatementContext::Current());
  return statement == nullptr ? TextRules() : statement->text_rules();
}

// The rules that a column's type has. If the database sorts by bytes, "C" needs no type of its own.
inline Collation RulesOfKeys(Collation collation) {
  const bool is_usual = collation == kCCollation && !CurrentTextRules().sorts_by_language();
  return is_usual ? Collation::kDefault : collation;
}

// The rules that a value of the type passes on to a text that is made of it. Names have "C".
inline Collation RulesOfValues(TypeId type) {
  const bool is_name = type == TypeId::kName || type == TypeId::kNameArray;
  return is_name ? RulesOfKeys(kCCollation) : CollationOf(type);
}

// The rules for upper and lower case in a text of the type, as in TextRules::letters.
inline Collation LettersOf(TypeId type) {
  const Collation rules = CollationOf(type);
  if (rules == Collation::kDefault || rules == kOpenCollation) return CurrentTextRules().letters;
  return rules == kCodePointCollation ? Collation::kDefault : rules;
}

}  // namespace steno::sql
