#include "sql/binder/standalone.h"

#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/function.h"
#include "sql/expr/system/identity_value.h"
#include "sql/parser/parser.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Binds an expression outside of queries, over the columns of `scope` (null: none).
SqlResult<ExprPtr> BindAlone(BindContext* context, const ast::Expr& expr, const Scope* scope,
                             std::string_view construct) {
  context->parameters.allowed = false;
  // The caller's conversion belongs to the tree too.
  context->mode.tree = expr.resolved.get();
  if (expr.resolved != nullptr) context->mode.in_stored_text = expr.is_stored;
  Pending pending;
  ExprBinder binder(context, scope, nullptr, &pending, {.construct = construct});
  return binder.Bind(expr);
}

SqlResult<ExprPtr> BindDefaultWith(BindContext* context, const ast::Expr& expr,
                                   const ColumnDescriptor& column) {
  ASSIGN_OR_RETURN(ExprPtr bound, BindAlone(context, expr, nullptr, "DEFAULT expression"));
  const Type from = bound->type;
  ASSIGN_OR_RETURN(
      bound, TryCoerce(*context, std::move(bound), column.type, CastContext::kAssignment, true));
  if (bound == nullptr) {
    return errors::DatatypeMismatch("column \"" + column.name + "\" is of type " +
                                    FormatType(column.type) +
                                    " but default expression is of type " + FormatType(from))
        .WithHint("You will need to rewrite or cast the expression.");
  }
  return bound;
}

// Binds an expression over full rows of the table: column ids are ordinals.
SqlResult<ExprPtr> BindOnRow(BindContext* context, const ast::Expr& expr,
                             const TableDescriptor& table, std::string_view construct) {
  const std::vector<ColumnId> ordinals = AddRowColumns(context, table, table.name);
  Scope scope;
  AddRowToScope(table, table.name, ordinals, &scope);
  return BindAlone(context, expr, &scope, construct);
}

SqlResult<ExprPtr> BindCheckWith(BindContext* context, const ast::Expr& expr,
                                 const TableDescriptor& table) {
  ASSIGN_OR_RETURN(ExprPtr bound, BindOnRow(context, expr, table, kCheckConstruct));
  return CoerceToBool(*context, std::move(bound), "CHECK");
}

SqlResult<ExprPtr> DefineCheck(const ast::Expr& expr, const TableDescriptor& table, bool by_id,
                               ExpressionDefiner* definer, StoredSql* text,
                               std::vector<uint32_t>* column_ids) {
  ASSIGN_OR_RETURN(ExprPtr bound, definer->Bind(expr, kCheckConstruct));
  ASSIGN_OR_RETURN(bound, CoerceToBool(definer->context(), std::move(bound), "CHECK"));
  ASSIGN_OR_RETURN(const StoredSql tree, definer->TreeOf(expr, bound));
  ASSIGN_OR_RETURN(*text, by_id ? definer->ConditionForCluster(tree) : definer->ForCluster(tree));
  std::set<int> used;
  CollectColumns(*bound, &used);
  column_ids->clear();
  for (const int ordinal : used)
    column_ids->push_back(table.columns[static_cast<size_t>(ordinal)].id);
  return bound;
}

SqlResult<ExprPtr> ReadCheck(BindContext* context, const StoredSql& stored,
                             const TableDescriptor& table) {
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, OpenExpression(stored));
  return BindCheckWith(context, *parsed, table);
}

}  // namespace

SqlResult<ExprPtr> BindDefault(const ast::Expr& expr, const ColumnDescriptor& column,
                               const FormatSettings& settings, CatalogView* view, StoredSql* text) {
  ExpressionDefiner definer({}, settings, view);
  // Who defines a default need not be able to compute it.
  definer.context().will_run = false;
  ASSIGN_OR_RETURN(ExprPtr bound, BindDefaultWith(&definer.context(), expr, column));
  ASSIGN_OR_RETURN(const StoredSql tree, definer.TreeOf(expr, bound));
  ASSIGN_OR_RETURN(*text, definer.ForCluster(tree));
  return bound;
}

SqlResult<ExprPtr> DefaultOf(const ColumnDescriptor& column, CatalogView* view) {
  // A computed column gets its value when the row is complete.
  if (column.computed) return MakeNull(column.type);
  if (column.hidden) {
    return MakeFunction(FindFunctions("unique_rowid")[0], Type{TypeId::kInt8}, {});
  }
  const StoredSql text =
      column.identity != 0 ? NextValueOf(column.identity_sequence) : column.default_expr;
  if (text.empty()) return MakeNull(column.type);
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, OpenExpression(text));
  BindContext context = ContextOfStored(view);
  ASSIGN_OR_RETURN(ExprPtr value, BindDefaultWith(&context, *parsed, column));
  if (column.identity == 0) return value;
  return Rewrite(value, [](const ExprPtr& node) -> ExprPtr {
    if (node->kind != ExprKind::kFunction || !node->function->calls_host) return nullptr;
    return MakeFunction(IdentityValueFunction(), node->type, node->args);
  });
}

SqlResult<ExprPtr> BindCheck(const ast::Expr& expr, const TableDescriptor& table,
                             const FormatSettings& settings, StoredSql* text,
                             std::vector<uint32_t>* column_ids, CatalogView* view) {
  ExpressionDefiner definer(DefinitionPlace::In(table), settings, view);
  return DefineCheck(expr, table, /*by_id=*/false, &definer, text, column_ids);
}

SqlResult<ExprPtr> BindRowCondition(const ast::Expr& expr, const TableDescriptor& table,
                                    const FormatSettings& settings, StoredSql* text,
                                    std::vector<uint32_t>* column_ids, CatalogView* view) {
  ExpressionDefiner definer(DefinitionPlace::In(table), settings, view);
  return DefineCheck(expr, table, /*by_id=*/true, &definer, text, column_ids);
}

SqlResult<ExprPtr> CheckOf(const ConstraintDescriptor& constraint, const TableDescriptor& table,
                           CatalogView* view) {
  BindContext context = ContextOfStored(view);
  return ReadCheck(&context, constraint.check_expr, table);
}

SqlResult<ExprPtr> CheckWithCallsOf(const ConstraintDescriptor& constraint,
                                    const TableDescriptor& table, CatalogView* view) {
  BindContext context = ContextOfStored(view);
  context.may_inline = false;
  return ReadCheck(&context, constraint.check_expr, table);
}

SqlResult<ExprPtr> BindConversion(const ast::Expr* expr, const TableDescriptor& table, int ordinal,
                                  Type type, const FormatSettings& settings, CatalogView* view) {
  const ColumnDescriptor& column = table.columns[static_cast<size_t>(ordinal)];
  BindContext context(view);
  context.settings = &settings;
  ExprPtr bound = MakeColumn(ordinal, column.type, QuoteIdentifier(column.name));
  if (expr != nullptr) {
    ASSIGN_OR_RETURN(bound, BindOnRow(&context, *expr, table, "transform expression"));
  }
  ASSIGN_OR_RETURN(bound,
                   TryCoerce(context, std::move(bound), type, CastContext::kAssignment, true));
  if (bound != nullptr) return bound;
  const std::string name = FormatType(type.id);
  if (expr != nullptr) {
    return errors::DatatypeMismatch("result of USING clause for column \"" + column.name +
                                    "\" cannot be cast automatically to type " + name)
        .WithHint("You might need to add an explicit cast.");
  }
  return errors::DatatypeMismatch("column \"" + column.name +
                                  "\" cannot be cast automatically to type " + name)
      .WithHint("You might need to specify \"USING " + QuoteIdentifier(column.name) +
                "::" + FormatType(type) + "\".");
}

SqlResult<ExprPtr> BindSystemTime(const ast::Expr& expr, const FormatSettings& settings) {
  BindContext context(nullptr);
  context.settings = &settings;
  const Scope nothing;
  SqlResult<ExprPtr> bound = BindAlone(&context, expr, &nothing, "AS OF SYSTEM TIME");
  if (!bound.has_value()) {
    if (bound.error().sqlstate != sqlstate::kUndefinedParameter) return bound;
    return errors::FeatureNotSupported("parameters in AS OF SYSTEM TIME are not supported")
        .WithHint("The time decides what the names mean, so it must be part of the text.");
  }
  return TryCoerce(context, *std::move(bound), Type{TypeId::kText}, CastContext::kAssignment, true);
}

SqlResult<ExprPtr> BindConstantExpr(const ast::Expr& expr, Type type,
                                    const FormatSettings& settings, CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  const Scope nothing;
  ASSIGN_OR_RETURN(ExprPtr bound, BindAlone(&context, expr, &nothing, "EXECUTE parameters"));
  if (type.id == TypeId::kInvalid) return ResolveUnknown(context, std::move(bound));
  const Type from = bound->type;
  ASSIGN_OR_RETURN(bound,
                   TryCoerce(context, std::move(bound), type, CastContext::kAssignment, true));
  if (bound == nullptr) {
    return errors::DatatypeMismatch("expression of type " + FormatType(from) +
                                    " cannot be coerced to the expected type " + FormatType(type))
        .WithHint("You will need to rewrite or cast the expression.");
  }
  return bound;
}

SqlResult<ExprPtr> BindUserAssignment(TypeId from, TypeId to, const FormatSettings& settings,
                                      CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  context.parameters.types = {Type{from}};
  return ApplyUserCast(context, MakeParameter(0, Type{from}), Type{to}, CastContext::kAssignment);
}

}  // namespace steno::sql
