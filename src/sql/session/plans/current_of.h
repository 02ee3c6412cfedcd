// WHERE CURRENT OF: UPDATE and DELETE of the row that a cursor is on, as the same statement with a
// condition on the row's key.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/binder/routine/variables.h"
#include "sql/parser/parser.h"
#include "sql/session/plans/portals.h"

namespace steno::sql {

// The cursor that the statement names; null: none.
const std::string* CursorOf(const ast::Statement& statement);

// The key's values reach the binder as variables that no text can name, and are compared by the
// built-in operator. So neither settings nor a user's objects decide which row is meant.
class CurrentRow final : public VariableNames {
 public:
  // `variables`: those of the statement's function, or null. They outlive it.
  explicit CurrentRow(VariableNames* variables) : variables_(variables) {}

  // Returns the statement with the condition; a later call replaces it. 0A000 unless the primary
  // key is among the cursor's columns. 24000.
  SqlResult<const ast::Statement*> Rewrite(const ast::Statement& statement, const Portal& cursor,
                                           const RowMoves& moves, CatalogView* view);

  // 24000 if the table's rows were replaced after the cursor had read them. Called after Rewrite.
  SqlStatus CheckSameRows(CatalogView* view) const;

  void Begin() override;
  SqlResult<ExprPtr> Find(const ast::Names& names) override;
  SqlResult<ExprPtr> FindParameter(int number) override;
  std::optional<Rows> FindRows(const std::string& name) override;
  Conflict conflict() const override;

 private:
  ast::ExprPtr Equal(const std::string& table, std::string column, ExprPtr value);

  VariableNames* const variables_;
  std::vector<ParsedStatement> rewritten_;
  TablePtr table_;   // as the cursor has read it
  ExprList values_;  // of the parameters -1, -2 and so on
};

}  // namespace steno::sql
