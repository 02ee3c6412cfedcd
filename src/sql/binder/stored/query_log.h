// QueryLog: what the parts of a query were bound to, noted for who writes it out again as
// PostgreSQL shows definitions (sql/deparse). Plans do not tell that any more.
//
// A bound expression holds some of what was written as a part under a number: columns, as the
// tables that they are of may have to be renamed, and what the plan computes elsewhere. The name of
// such an expression is kWrittenPart and the number (expr/expr_printer.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/binder/scope.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"
#include "sql/plan/logical.h"

namespace steno::sql {

struct QueryLog {
  static constexpr int kNoColumn = -1;

  struct Part {
    const ast::Expr* written = nullptr;
    // What it has come to: of a set-returning function the call.
    ExprPtr bound = nullptr;
    // Columns: the member of FROM that they are of. Null: of a join that merged several.
    const ast::TableRef* table = nullptr;
    std::string column = {};  // empty: the whole row
    int ordinal = kNoColumn;  // among the member's columns
    // The name of a row that is no member of FROM, such as the target of a change.
    std::string row = {};
    // Aggregate and window functions, with their arguments as these take them.
    std::optional<AggregateCall> call = {};
    WindowFrame frame = {};
    DescriptorId domain = 0;  // that a value is cast to; 0: from one to its base type
  };
  struct Column {
    std::string name;
    Type type;
    bool renamed = false;          // by the alias of the table
    bool is_new = false;           // see ScopeColumn
    std::string stored_name = {};  // by which USING finds it
  };
  struct Target {
    DescriptorId id = 0;
    std::string name;
  };
  struct Member {
    std::string alias;
    std::vector<Column> columns;
    std::string stored_alias = {};  // by which FOR UPDATE finds it
  };
  // A column of a select list or of RETURNING.
  struct Output {
    std::string name;
    ExprPtr of_star;  // null unless the item is a star
  };

  // Each expression of the tree by itself, before what stands around it changes it.
  std::map<const ast::Expr*, ExprPtr> exprs = {};
  std::vector<Part> parts = {};
  // Calls of aggregates that users made, with their names as stored expressions have them.
  std::map<const ast::FunctionCall*, std::string> aggregates = {};
  // The members of FROM, but for joins.
  std::map<const ast::TableRef*, Member> members = {};
  // Keys of ORDER BY, GROUP BY and DISTINCT ON that stand for an item of the select list.
  std::map<const ast::Expr*, size_t> items = {};
  std::map<const ast::Values*, std::vector<ExprList>> rows = {};
  // The columns of USING, also of NATURAL.
  std::map<const ast::Join*, ast::Names> merged = {};
  // What the columns of the members of UNION and its kin become.
  std::map<const ast::QueryBody*, std::vector<Type>> types = {};
  // The relations that INSERT, UPDATE, DELETE and MERGE change.
  std::map<const ast::QualifiedName*, Target> targets = {};
  // The arguments of calls that are printed as they were written, in that order.
  std::map<const ast::Expr*, ExprList> arguments = {};
  // For an expression over a table's row: a list of columns is its whole row only in this order.
  std::optional<ast::Names> column_order = {};

  // These let bind_to_print.cc give a stored tree today's names, and write its stars out.
  std::map<const ast::SelectItem*, std::vector<Output>> outputs = {};
  std::map<const std::string*, std::string> present_names = {};
  std::map<const ast::InsertStatement*, ast::Names> inserted = {};  // without a list of columns
  // The values of literals, by their types and as they were written.
  std::map<std::pair<std::string, TypeId>, Datum> literals = {};
  // The constants that literals without a type have become. The text tells apart two literals that
  // had the same address.
  std::map<std::pair<const Expr*, std::string>, ExprPtr> typed_literals = {};
  // The values of a star in the VALUES of INSERT, and of a row with a star in SET.
  std::map<const ast::Expr*, ExprList> expanded = {};
  std::map<const ast::ColumnDefinition*, Type> defined_columns = {};
  // Nodes that the binder has made in the place of stored ones, to which parts point.
  std::vector<std::shared_ptr<const ast::Expr>> made = {};

  const Part& PartOf(const Expr& e) const;
  bool IsWholeRow(const Expr& e) const;

  // Each gives the expression that is to stand for the one bound.
  ExprPtr Note(const ast::Expr& written, ExprPtr bound, const Pending& pending);
  ExprPtr NoteColumn(const ast::ColumnRef& written, const ScopeColumn& column, const Scope& scope,
                     const ExprPtr& bound);
  // `any`: of the row's columns.
  ExprPtr NoteRow(const ast::ColumnRef& written, const ScopeColumn& any, const ExprPtr& bound);
  ExprPtr NoteDomain(const ast::TypeCast& written, DescriptorId domain, const ExprPtr& value);
  void NoteMember(const ast::TableRef& ref, const Scope& scope, const ColumnTable& columns);
  void NoteOutput(const ast::SelectItem& item, const std::string& name, ExprPtr of_star = nullptr) {
    outputs[&item].push_back({name, std::move(of_star)});
  }
  // `value` has the type of the column that it is assigned to.
  void NoteAssigned(const ast::Expr& written, const ExprPtr& value);
  // `values` are by parameter, and `places` has the parameter of each argument.
  void NoteArguments(const ast::FunctionCall& written, const ExprList& values,
                     const std::vector<size_t>& places);

 private:
  struct Owner {
    const ast::TableRef* table = nullptr;
    int ordinal = kNoColumn;
  };

  ExprPtr NoteRowList(const ast::RowExpr& written, const ExprPtr& bound);
  bool IsPrintedAsWritten(const ast::FunctionCall& call, const Expr& bound);
  ExprPtr AsPart(const Expr& bound, Part part);

  // By alias and column: who reaches a column by this name now.
  std::map<std::pair<std::string, ColumnId>, Owner> owners_ = {};
};

}  // namespace steno::sql
