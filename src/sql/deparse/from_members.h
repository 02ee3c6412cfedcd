// What the printer needs to know about the members of a FROM clause. Internal to the module. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sql/binder/stored/query_log.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// In the order of the text, without the joins.
std::vector<const ast::TableRef*> MembersOfFrom(const std::vector<ast::TableRefPtr>& from);

// Whether the expression uses columns of `members`, and so needs LATERAL beside them.
bool UsesMembers(const Expr& e, const std::set<const ast::TableRef*>& members, const QueryLog& log);

// Gives the columns of each member names that differ from each other. A column keeps the name that
// USING looks for, and one that was added or renamed after the definition makes way for it.
class ColumnAliases {
 public:
  explicit ColumnAliases(const QueryLog* log) : log_(*log) {}

  void Assign(const std::vector<ast::TableRefPtr>& from);
  // REQUIRES: the log has the member, and its FROM was assigned.
  const ast::Names& Of(const ast::TableRef& member) const { return names_.at(&member); }
  const std::string& Of(const QueryLog::Part& part) const;

 private:
  void Assign(const ast::TableRef& ref, std::set<std::string> merged);

  const QueryLog& log_;
  std::map<const ast::TableRef*, ast::Names> names_;
  // A column that FULL JOIN merges has no table, so no other may have its name, also in a subquery.
  std::set<std::string> fully_merged_;
};

}  // namespace steno::sql
