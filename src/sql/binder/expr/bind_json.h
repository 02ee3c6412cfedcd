// Binds SQL/JSON to the calls that expr/sql_json.h describes. Internal to the module.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/expr/sql_json.h"

namespace steno::sql {

// Whether the call has the name and the arguments of an SQL/JSON function. One without any clause
// may also mean a user-defined function.
bool MayBeSqlJson(const ast::FunctionCall& e);
bool IsJsonTable(const ast::Expr& e);
// Returns the columns of a bound JSON_TABLE.
std::vector<std::pair<std::string, Type>> ColumnsOfJsonTable(const Expr& call);

class JsonBinder {
 public:
  JsonBinder(BindContext* context, ExprBinder* exprs) : context_(*context), exprs_(*exprs) {}

  SqlResult<ExprPtr> Test(const ast::IsTest& e);
  // REQUIRES: MayBeSqlJson(e), and it is no aggregate.
  SqlResult<ExprPtr> Call(const ast::FunctionCall& e);
  // Completes the bound values in *args to the arguments of JSON_ARRAYAGG or JSON_OBJECTAGG.
  SqlResult<ResolvedAggregate> Aggregate(const ast::FunctionCall& e, ExprList* args);

 private:
  using Clauses = ast::JsonClauses;

  SqlResult<ExprPtr> Constructor(const ast::FunctionCall& e, JsonConstruct construct);
  // Applies FORMAT JSON and gives untyped values the type text.
  SqlResult<ExprPtr> Formatted(ExprPtr value, ast::JsonFormat format);
  SqlResult<ExprPtr> Value(const ast::Expr& e, ast::JsonFormat format);
  SqlResult<Type> ResultType(const Clauses& clauses);
  SqlResult<Type> ConstructedType(const Clauses& clauses, const ExprList& values, int position);

  // bind_json_query.cc
  SqlResult<ExprPtr> Query(const ast::FunctionCall& e);
  SqlResult<ExprPtr> Table(const ast::FunctionCall& e);
  // Returns the document and the variables.
  SqlResult<ExprList> Input(const ast::FunctionCall& e);
  SqlResult<ExprPtr> Path(const ast::Expr& e);
  SqlResult<ExprPtr> Default(const ast::JsonBehavior& behavior, Type type);
  SqlStatus AddStep(JsonOptions::Step step, const Clauses& clauses, ExprPtr path, Type type,
                    ExprList* args);
  SqlStatus AddColumn(const Clauses& column, ExprList* args);
  SqlStatus AddPath(const Clauses& clauses, const ast::Expr& path, ExprList* args);
  SqlStatus CollectNames(const Clauses& clauses);

  BindContext& context_;
  ExprBinder& exprs_;
  std::set<std::string> names_;  // of JSON_TABLE's columns and paths
  int unnamed_paths_ = 0;
};

// Returns the clauses of the call, which are empty if it is written as an ordinary one.
const ast::JsonClauses& JsonClausesOf(const ast::FunctionCall& e);
// Whether values of the type can be read as JSON text.
bool HoldsJsonText(TypeId type);
ExprPtr MakeJsonCall(JsonConstruct construct, Type type, ExprList args, int position);

}  // namespace steno::sql
