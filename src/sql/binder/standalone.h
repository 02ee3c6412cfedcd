// Binding of what is not part of a query: types, defaults, checks, and constants of utility
// statements. For sql/schema and sql/session. Pure.
//
// A statement's own text is read by the settings of its session, 'now' and the time zone among
// them. What the catalog stores has neither: it is read by the default settings.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/eval.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// 42704 `type "x" does not exist`, 22023 for bad modifiers. `serial` and its kin are not types:
// CREATE TABLE handles them before. `view` finds the types that users made; null: there are none.
// Of a domain it gives what that is based on, and *domain gets it; 0A000 where `domain` is null.
// `rows`: where the name of a table or view stands for its composite type.
enum class RowTypes : uint8_t {
  kPermanent,  // unless it is temporary, which what is stored could outlive
  kAll,
  kInArrays,  // only in an array: functions take and give rows of relations as records
};
SqlResult<Type> BindType(const ast::TypeName& name, CatalogView* view, TypePtr* domain = nullptr,
                         RowTypes rows = RowTypes::kPermanent);

// The DEFAULT of a column: cast to the column's type by assignment. 0A000 with column references,
// subqueries and aggregates. `*text` gets what the catalog stores (ColumnDescriptor::default_expr).
// `view` finds the sequences that it names; null: there are none.
SqlResult<ExprPtr> BindDefault(const ast::Expr& expr, const ColumnDescriptor& column,
                               const FormatSettings& settings, CatalogView* view, StoredSql* text);
// A stored default; a NULL constant where the column has none (the hidden row id: its generator; an
// identity column: its sequence's next value). `view` finds the functions that users made which it
// calls, here and for all that is stored; null: there are none.
SqlResult<ExprPtr> DefaultOf(const ColumnDescriptor& column, CatalogView* view);

// A CHECK over full rows of the table: slots are ordinals. `*text` gets what the catalog stores
// (ConstraintDescriptor::check_expr), `*column_ids` the columns that it refers to. `view` finds the
// types that it names, here and below; null: those of the system alone.
SqlResult<ExprPtr> BindCheck(const ast::Expr& expr, const TableDescriptor& table,
                             const FormatSettings& settings, StoredSql* text,
                             std::vector<uint32_t>* column_ids, CatalogView* view = nullptr);
// A stored check.
SqlResult<ExprPtr> CheckOf(const ConstraintDescriptor& constraint, const TableDescriptor& table,
                           CatalogView* view);

// The same, with SQL functions called instead of inlined.
SqlResult<ExprPtr> CheckWithCallsOf(const ConstraintDescriptor& constraint,
                                    const TableDescriptor& table, CatalogView* view);

// What the column at `ordinal` holds once its type is `type`, over full rows of the table as it is:
// `expr` (USING), or where that is null the column itself, cast by assignment. 42804 where only an
// explicit cast leads there.
SqlResult<ExprPtr> BindConversion(const ast::Expr* expr, const TableDescriptor& table, int ordinal,
                                  Type type, const FormatSettings& settings,
                                  CatalogView* view = nullptr);

// As BindCheck, for a row filter, or a policy without subqueries, which have the columns by id.
SqlResult<ExprPtr> BindRowCondition(const ast::Expr& expr, const TableDescriptor& table,
                                    const FormatSettings& settings, StoredSql* text,
                                    std::vector<uint32_t>* column_ids, CatalogView* view);
// Prints a stored expression of the table with all its casts, and parses that. The result can be
// defined again after a column has changed its type.
SqlResult<ast::ExprPtr> Reprinted(const StoredSql& stored, const TableDescriptor& table,
                                  CatalogView* view);

// The argument of AS OF SYSTEM TIME, as text. 0A000 if it has parameters.
SqlResult<ExprPtr> BindSystemTime(const ast::Expr& expr, const FormatSettings& settings);

// An expression without columns, cast to `type` in an assignment (EXECUTE's arguments); kInvalid:
// whatever type it has (then unknown becomes text).
SqlResult<ExprPtr> BindConstantExpr(const ast::Expr& expr, Type type,
                                    const FormatSettings& settings, CatalogView* view = nullptr);

// Returns the user-defined assignment cast of the first parameter, or null if there is none.
SqlResult<ExprPtr> BindUserAssignment(TypeId from, TypeId to, const FormatSettings& settings,
                                      CatalogView* view);

}  // namespace steno::sql
