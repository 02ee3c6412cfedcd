// Conditions of policies: as the catalog keeps them, and as expressions. Subqueries in them are run
// once for a statement. If one refers to the row, the whole condition is a query for each row.
#include <algorithm>
#include <cstring>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/query/select_parts.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/row_query.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/has_subquery.h"
#include "sql/parser/parser.h"
#include "sql/plan/logical.h"

namespace steno::sql {
namespace {

// A condition that is bound over a row of its table.
struct RowCondition {
  const ast::Expr* written = nullptr;
  std::string alias;       // of the table in that
  ExprPtr bound;           // over ordinals, unless it is correlated
  std::set<int> ordinals;  // that it uses
  bool is_correlated = false;
  bool reads_system_column = false;
};

// The first item of `query` is the condition.
SqlResult<RowCondition> BindOverRow(BindContext* context, DescriptorId user,
                                    const ast::Query& query, const TableDescriptor& table) {
  if (std::ranges::count(context->limits.secured_tables, table.id) > 0) {
    return errors::Make(
        sqlstate::kInvalidObjectDefinition,
        "infinite recursion detected in policy for relation \"" + table.name + "\"");
  }
  const auto& select = ast::As<ast::Select>(*query.body);
  const ast::Expr& condition = *select.items[0].expr;
  const std::string& alias = select.from.empty() || select.from[0]->alias.name.empty()
                                 ? table.name
                                 : select.from[0]->alias.name;
  const std::vector<ColumnId> columns = AddRowColumns(context, table, table.name);
  Scope scope;
  AddRowToScope(table, alias, columns, &scope);
  const BindingStored binding(context, user, table.id);
  const TreeScope tree(context, condition.resolved);
  Pending pending;
  QueryBinder queries(context);
  ExprBinder binder(context, &scope, &queries, &pending, {.construct = "policy expressions"});
  SqlResult<ExprPtr> bound = binder.BindBool(condition, "POLICY");
  // A position in the policy's text tells nobody anything.
  if (!bound.has_value()) return std::move(bound).error().At(0);
  RowCondition out{.written = &condition,
                   .alias = alias,
                   .bound = RemapColumns(*bound, [&](int id) { return id - columns[0]; }),
                   .is_correlated = !pending.subqueries.empty()};
  out.reads_system_column = std::ranges::count(context->reads.system_rows, columns[0]) > 0;
  const std::set<ColumnId> used = ColumnsUsedBy(**bound, pending);
  for (size_t i = 0; i < columns.size(); ++i) {
    if (!table.columns[i].hidden && used.contains(columns[i]))
      out.ordinals.insert(static_cast<int>(i));
  }
  return out;
}

// `call`: kPolicyCall or kPresentPolicyCall.
SqlResult<ExprPtr> AsQueryForEachRow(const BindContext& context, DescriptorId user,
                                     const RowCondition& condition, const TableDescriptor& table,
                                     uint32_t call) {
  // The query runs with the privileges of the session's role.
  if (user != context.invoker && user != kRootRoleId) {
    if (call == kPresentPolicyCall) {
      return errors::FeatureNotSupported(
          "a historical read cannot apply a policy with a subquery or a function for the owner of "
          "a view");
    }
    return errors::FeatureNotSupported(
               "a policy with a correlated subquery cannot be applied for the owner of a view")
        .WithHint("Compare a column with what the subquery gives, as in \"a IN (SELECT ..)\".");
  }
  std::vector<ExprBinder::NamedField> row;
  for (const int ordinal : condition.ordinals) {
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(ordinal)];
    row.push_back({column.name, MakeColumn(ordinal, column.type, column.name)});
  }
  if (condition.reads_system_column) {
    const Type oid{TypeId::kOid};
    row.push_back({std::string(kRowOidColumn),
                   table.tree == nullptr
                       ? MakeConstant(oid, Datum::Int(table.id))
                       : MakeColumn(static_cast<int>(table.tree->tableoid()), oid, "tableoid")});
  }
  return QueryForEachRow(*condition.written, Type{TypeId::kBool}, {condition.alias, std::move(row)},
                         call);
}

SqlResult<ExprPtr> BindPolicyQuery(BindContext* context, DescriptorId user, const StoredSql& stored,
                                   const TableDescriptor& table) {
  ASSIGN_OR_RETURN(const ast::QueryPtr query, OpenPolicy(stored, table, context->view));
  ASSIGN_OR_RETURN(const RowCondition condition, BindOverRow(context, user, *query, table));
  if (!condition.is_correlated) return condition.bound;
  return AsQueryForEachRow(*context, user, condition, table, kPolicyCall);
}

SqlResult<StoredSql> DefinePolicyQuery(const ast::Expr& expr, const TableDescriptor& table,
                                       const FormatSettings& settings, CatalogView* view) {
  RETURN_IF_ERROR(CheckMayStoreTrees(view, "a policy with a subquery"));
  RETURN_IF_ERROR(CheckNoMarker(ToSql(expr)));
  ResolutionLog log;
  SqlResult<LogicalStatement> checked =
      BindPolicyForTree(expr, table, table.name, settings, view, &log);
  if (!checked.has_value()) return std::move(checked).error().At(0);
  ASSIGN_OR_RETURN(StoredSql tree, log.Encode(StoredSql::Form::kQuery, {.expression = &expr}));
  tree = WithColumnIds(tree, *DefinitionPlace::In(table).owner);
  // It has to hold for rows, and not only for a query.
  BindContext context = ContextOfStored(view, TextMode::Purpose::kStatement);
  context.settings = &settings;
  context.will_run = false;
  const SqlResult<ExprPtr> bound = BindPolicyQuery(&context, kRootRoleId, tree, table);
  // Policies that ask each other are found out when they are used: one of them may go until then.
  if (!bound.has_value() && bound.error().sqlstate != sqlstate::kInvalidObjectDefinition) {
    return bound.error();
  }
  return tree;
}

}  // namespace

SqlResult<ExprPtr> ConditionOf(BindContext* context, DescriptorId user, const StoredSql& stored,
                               const TableDescriptor& table) {
  if (stored.is_query()) {
    // Most policies are asked about rows as they were and as they become.
    const std::pair key(user, stored.bytes());
    const auto known = context->access.policies.find(key);
    if (known != context->access.policies.end()) return known->second;
    ASSIGN_OR_RETURN(ExprPtr bound, BindPolicyQuery(context, user, stored, table));
    context->access.policies.emplace(key, bound);
    return bound;
  }
  ConstraintDescriptor check;
  check.check_expr = WithColumnNames(stored, *DefinitionPlace::In(table).owner);
  ASSIGN_OR_RETURN(ExprPtr condition, CheckOf(check, table, context->view));
  context->traits.Add(LookupsOf(*condition));
  return condition;
}

SqlResult<ExprPtr> PresentConditionOf(BindContext* context, DescriptorId user,
                                      const StoredSql& stored, const TableDescriptor& table) {
  const bool is_query = stored.is_query();
  if (!is_query && !stored.Find(Reference::Kind::kRoutine).has_value())
    return ConditionOf(context, user, stored, table);
  ASSIGN_OR_RETURN(CatalogView* const present, context->view->Present());
  ASSIGN_OR_RETURN(const ast::QueryPtr query, OpenPolicyOfPast(stored, table, present));
  // This only finds the columns. Privileges are checked when the query runs.
  BindContext inspection = ContextOfStored(present);
  inspection.user = inspection.invoker = kRootRoleId;
  inspection.settings = context->settings;
  inspection.may_inline = false;
  ASSIGN_OR_RETURN(const RowCondition condition,
                   BindOverRow(&inspection, kRootRoleId, *query, table));
  return AsQueryForEachRow(*context, user, condition, table, kPresentPolicyCall);
}

SqlResult<LogicalStatement> BindPolicyForTree(const ast::Expr& expr, const TableDescriptor& table,
                                              const std::string& alias,
                                              const FormatSettings& settings, CatalogView* view,
                                              ResolutionLog* log) {
  BindContext context(view);
  context.settings = &settings;
  context.user = context.invoker = kRootRoleId;
  context.will_run = context.may_inline = context.parameters.allowed = false;
  context.resolutions = log;
  context.mode.tree = expr.resolved.get();
  Scope scope;
  AddRowToScope(table, alias, AddRowColumns(&context, table, alias), &scope,
                view->SchemaName(table.schema_id));
  if (log != nullptr) log->SetOwnRows(&scope);
  Pending pending;
  QueryBinder queries(&context);
  ExprBinder binder(&context, &scope, &queries, &pending, {.construct = "policy expressions"});
  ASSIGN_OR_RETURN(ExprPtr condition, binder.BindBool(expr, "POLICY"));
  if (log != nullptr) log->SetOwnRows(nullptr);
  LogicalStatement out;
  out.root = FilterOf(std::make_unique<LogicalValues>(), std::move(condition));
  for (auto& [column, subquery] : pending.subqueries)
    out.root->inputs.push_back(std::move(subquery.plan));
  out.init_plans = std::move(context.subplans.init_plans);
  out.ctes = std::move(context.subplans.ctes);
  return out;
}

SqlResult<StoredSql> BindPolicy(const ast::Expr& expr, const TableDescriptor& table,
                                const FormatSettings& settings, CatalogView* view) {
  StoredSql text;
  std::vector<uint32_t> columns;
  if (HasSubquery(expr)) return DefinePolicyQuery(expr, table, settings, view);
  SqlResult<ExprPtr> bound = BindRowCondition(expr, table, settings, &text, &columns, view);
  if (!bound.has_value()) {
    SqlError error = std::move(bound).error();
    // The words are those for checks.
    for (const auto& [check, policy] :
         {std::pair{"check constraint", "policy expression"}, {"of CHECK", "of POLICY"}}) {
      const size_t at = error.message.find(check);
      if (at != std::string::npos) error.message.replace(at, std::strlen(check), policy);
    }
    return error;
  }
  return text;
}

}  // namespace steno::sql
