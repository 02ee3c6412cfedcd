// QueryPrinter: writes a query as PostgreSQL's pg_get_viewdef() does, from its syntax tree and from
// what its parts were bound to (binder/query_log.h): with the casts that were added, the breaks and
// blanks of PostgreSQL, and the names that tables, their columns and functions have now.
//
// A table of an inner query that has the name of one around it gets a name of its own: t, t_1.
//
// One file a part: query_printer.cc (clauses), print_from.cc, print_parts.cc (what stands in
// expressions). Internal to the module; thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/binder/stored/query_log.h"
#include "sql/deparse/from_members.h"
#include "sql/expr/expr_printer.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

class QueryPrinter : public ExprPrinter {
 public:
  // `names`: of what the catalog has. Both must outlive the printer.
  QueryPrinter(PrintStyle style, const QueryLog* log, const RegNames* names)
      : ExprPrinter(style), log_(*log), names_(*names), columns_(log) {}

  // How the columns of a query are called.
  struct Heading {
    const ast::Names* names = nullptr;  // null: as in the query
    bool shown = true;                  // whether somebody refers to them
    bool leaves_open = false;           // the place of the query gives its literals their types
    bool always_qualifies = true;       // see DefinitionStyle
  };
  void Query(const ast::Query& query, const Heading& heading);
  // Whether all of the query was bound, so that the text is whole.
  bool complete() const { return complete_; }

 protected:
  Shape ShapeOfPart(const Expr& part) const override;
  PartKind KindOfPart(const Expr& part) const override;
  void PrintPart(const Expr& part) override;
  const RegNames* SessionNames() const override { return &names_; }
  void PrintField(const Expr& e) override;
  // A member of WITH, or a statement of a body.
  virtual void Statement(const ast::Statement& statement, const Heading& heading);

  using Part = QueryLog::Part;
  static constexpr int kIndent = 8;      // of what belongs to a SELECT
  static constexpr int kItemIndent = 4;  // of its items

  // What applies to one query alone; restored behind it.
  class Inside {
   public:
    explicit Inside(QueryPrinter* printer);
    ~Inside();
    Inside(const Inside&) = delete;
    Inside& operator=(const Inside&) = delete;

   private:
    QueryPrinter& printer_;
    const int level_;
    const size_t taken_;
    const bool qualifies_;
    std::set<const ast::TableRef*> here_;
  };

  void Clause(std::string_view words, int more) { Break(words, -kIndent, kIndent, more); }
  // Writes `count` parts, each but the first on a line of its own, unless it begins one itself.
  void Lines(size_t count, const std::function<void(size_t)>& write);
  void Names(const ast::Names& names);
  // Begins a statement.
  void Indent();

  void With(const ast::WithClause& with);
  void Member(const ast::CommonTableExpr& member);
  void Body(const ast::QueryBody& body, const Heading& heading);
  // A member of a set operation.
  void Side(const ast::QueryBody& body, const Heading& heading);
  void Select(const ast::Select& select, const Heading& heading);
  void Values(const ast::Values& values, const Heading& heading);
  void Rows(const ast::Values& values);
  void SetOperation(const ast::SetOperation& operation, const Heading& heading);
  // `type`: that of a literal which has none.
  void Item(const ast::SelectItem& item, size_t i, const Heading& heading, Type type);
  void Distinct(const ast::Select& select);
  void CycleMark(const ast::Expr& value);
  void Windows(const ast::Select& select);
  void GroupBy(const ast::Select& select);
  void GroupKeys(const ast::Expr& e, const ast::Select& select);
  void GroupingSet(const ast::Expr& e, const ast::Select& select, bool bare);
  void Tail(const ast::Query& query);
  void Locking(const ast::Query& query);

  ExprPtr BoundOf(const ast::Expr& e);
  // By itself: a literal whose type nothing decided has one there.
  void Typed(const ExprPtr& e, bool implicit, Type type = Type{TypeId::kText});
  // Leaves such a literal without one.
  void Untyped(const ExprPtr& e);
  void Written(const ast::Expr& e, bool implicit) { Typed(BoundOf(e), implicit); }
  // A key to order or to group by.
  void Key(const ExprPtr& e);
  // What a key stands for, which may be an item of the select list.
  ExprPtr KeyOf(const ast::Expr& e, const ast::Select& select);
  void Direction(const ast::SortItem& item);

  // print_from.cc
  using TableRefs = std::vector<ast::TableRefPtr>;
  // Gives the members of FROM names that nothing around them has.
  void NameTables(const TableRefs& from);
  void From(const TableRefs& from, std::string_view word = " FROM ");
  void Table(const ast::TableRef& ref);
  void Relation(const ast::TableName& ref);
  void Function(const ast::FunctionRef& ref);
  void Join(const ast::Join& join);
  void Call(const ast::Expr& call);
  void Alias(const ast::TableRef& ref, bool always, bool columns, bool typed);

  // print_parts.cc
  void Column(const Part& part, bool whole_type);
  void CallAsWritten(const Part& part, const ExprList& args);
  void Subquery(const Part& part);
  void RowWithQuery(const Part& part);
  void Operand(const ast::SubqueryExpr& e, const Expr& test);
  void Domain(const Expr& e, const Part& part);
  std::string NameOfCollation(const ast::Names& name) const;
  void Aggregate(const Part& part, const ast::FunctionCall& call);
  void Window(const ast::WindowSpec& window, const WindowFrame& frame);
  void Bound(const ast::FrameBound& bound, const ExprPtr& offset);

  const QueryLog& log_;
  const RegNames& names_;
  // What the members of FROM are called, here and in the queries around this one.
  std::map<const ast::TableRef*, std::string> aliases_;
  ColumnAliases columns_;
  std::vector<std::string> taken_;
  // The target of a change: what the log calls it, and what the text does.
  std::pair<std::string, std::string> target_names_;
  bool qualifies_ = true;  // false: columns stand without their table
  // The select list of a query that does not qualify, whose names hide columns from ORDER BY.
  std::vector<std::pair<std::string, ExprPtr>> outputs_;
  std::set<const ast::TableRef*> here_;  // the members of this query's FROM
  bool complete_ = true;
};

}  // namespace steno::sql
