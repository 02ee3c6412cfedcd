// DefinitionPrinter: writes the definitions that are not one query: stored expressions, and the
// bodies of functions with their INSERT, UPDATE, DELETE and MERGE. Internal to the module;
// thread-compatible.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/stored/bind_to_print.h"
#include "sql/deparse/query_printer.h"

namespace steno::sql {

class DefinitionPrinter final : public QueryPrinter {
 public:
  // Both must outlive the printer, which writes one definition.
  DefinitionPrinter(PrintStyle style, const BoundToPrint* bound, const RegNames* names)
      : QueryPrinter(style, &bound->log, names), bound_(*bound) {}

  PrintedSql Expression(DefinitionPlace::Kind place, bool as_key);
  PrintedSql StandardBody(const sql::Routine& routine, std::string_view function);

 private:
  void Statement(const ast::Statement& statement, const Heading& heading) override;
  void Parameter(const Expr& e) override;
  void PrintPart(const Expr& part) override;
  // Whether the key of an index needs no parentheses of its own.
  bool IsBareKey(const Expr& e) const;

  // Writes WITH, the verb and the target, after naming the target and the members of `from`.
  template <typename Change>
  void Head(const Change& change, std::string_view verb, const TableRefs& from);
  template <typename Change>
  void Returning(const Change& change);
  void Insert(const ast::InsertStatement& insert);
  void Update(const ast::UpdateStatement& update);
  void Delete(const ast::DeleteStatement& remove);
  void Merge(const ast::MergeStatement& merge);
  void When(const ast::MergeWhen& when, bool has_by_source);
  void InsertSource(const ast::InsertStatement& insert);
  void Conflict(const ast::OnConflict& conflict);
  void Arbiter(const ast::OnConflict::ArbiterItem& item);
  void Where(const ast::ExprPtr& condition);
  void Set(const std::vector<ast::Assignment>& set);
  void Targets(const std::vector<ast::TargetColumn>& columns);
  void Target(const ast::TargetColumn& column);
  void InsertedRow(const ast::InsertStatement& insert, const ast::ExprList& row,
                   std::string_view separator);
  void Assigned(const ast::Expr& value);
  void Assigned(const ExprPtr& value);

  const BoundToPrint& bound_;
  bool in_domain_ = false;
  std::string function_;
  std::vector<std::string> parameters_;  // by number; empty for one without a name
};

}  // namespace steno::sql
