// Syntax trees as the catalog stores them (ADR 44; docs/format.md). Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sql/parser/ast.h"
#include "sql/stored/resolved.h"
#include "sql/stored/stored_sql.h"
#include "sql/types/errors.h"

namespace steno::sql {

// What is to be stored: an expression, a query, or the statements of a body.
struct TreeRoots {
  const ast::Expr* expression = nullptr;
  const ast::Query* query = nullptr;
  std::vector<const ast::Statement*> statements = {};
  bool is_return = false;  // the one statement was written as RETURN
};

// What binding a tree has found.
struct TreeResolutions {
  std::map<const ast::Resolution*, std::vector<Reference>> nodes;
  Answers answers;
};

// Without `found`, the nodes keep the resolutions that they have, if any. `text` is as in
// StoredSql::Tree. 0A000 for a node that no definition can have, 54001 if it is too deep.
SqlResult<StoredSql> EncodeTree(StoredSql::Form form, const TreeRoots& roots,
                                const TreeResolutions* found, std::string text = {});

// It has one of the three.
struct SyntaxTree {
  ast::ExprPtr expression;
  ast::QueryPtr query;
  std::vector<ast::StatementPtr> statements;
  bool is_return = false;
};

// XX001 if it is damaged, or of a later release.
SqlResult<SyntaxTree> DecodeTree(const StoredSql& stored);

// With the names that it was written with; "?" if it is damaged.
std::string TreeAsWritten(const StoredSql& stored);

// SQL in which to look for words, for any definition.
std::string SearchableTextOf(const StoredSql& stored);

// With its resolutions.
SqlResult<ast::ExprPtr> CopyOfExpression(const ast::Expr& expression);

}  // namespace steno::sql
