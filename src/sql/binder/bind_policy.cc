// Conditions of policies: as the catalog keeps them, and as expressions. Subqueries in them are run
// once for a statement. If one refers to the row, the whole condition is a query for each row.
#include <algorithm>
#include <cstring>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/column_markers.h"
#include "sql/binder/stored/define_view.h"
#include "sql/binder/stored/row_query.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/stored/whole_rows.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/has_subquery.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

// Returns the policy with the names that the table and its columns have in this descriptor.
std::string WithOwnNames(const StoredSql& stored, const TableDescriptor& table) {
  return stored.Printed([&](const Reference& name) -> std::string {
    const bool is_constant = name.kind == Reference::Kind::kOid ||
                             name.kind == Reference::Kind::kObject ||
                             (name.kind == Reference::Kind::kRelation && !stored.is_query());
    // A composite type from release 0.4 or earlier can have the same OID as a table.
    if (name.id != table.id || is_constant || name.kind == Reference::Kind::kType)
      return ToMarker(name);
    // No alias in the policy can be like this one.
    if (name.kind == Reference::Kind::kOwnName) return QuoteIdentifier(kByIdSchema);
    if (name.kind != Reference::Kind::kColumn) return QuoteIdentifier(table.name);
    const int ordinal = table.OrdinalOf(name.part);
    return ordinal < 0 ? "\"?\""
                       : QuoteIdentifier(table.columns[static_cast<size_t>(ordinal)].name);
  });
}

// A condition that is bound over a row of its table.
struct RowCondition {
  std::string text;
  std::string alias;       // of the table in `text`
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
  const std::string& alias = select.from.empty() ? table.name : select.from[0]->alias.name;
  const std::vector<ColumnId> columns = AddRowColumns(context, table, table.name);
  Scope scope;
  AddRowToScope(table, alias, columns, &scope);
  const BindingStored binding(context, user, table.id);
  Pending pending;
  QueryBinder queries(context);
  ExprBinder binder(context, &scope, &queries, &pending, {.construct = "policy expressions"});
  SqlResult<ExprPtr> bound = binder.BindBool(condition, "POLICY");
  // A position in the policy's text tells nobody anything.
  if (!bound.has_value()) return std::move(bound).error().At(0);
  RowCondition out{.text = ToSql(condition),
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
  return QueryForEachRow("(" + condition.text + ")::boolean", Type{TypeId::kBool}, condition.alias,
                         row, call);
}

SqlResult<ExprPtr> BindPolicyQuery(BindContext* context, DescriptorId user, const StoredSql& stored,
                                   const TableDescriptor& table) {
  ASSIGN_OR_RETURN(const ast::QueryPtr query, ParseStoredQuery(WithUses(stored), context->view));
  ASSIGN_OR_RETURN(const RowCondition condition, BindOverRow(context, user, *query, table));
  if (!condition.is_correlated) return condition.bound;
  return AsQueryForEachRow(*context, user, condition, table, kPolicyCall);
}

// `name`: of the table, as the statement has it.
SqlResult<StoredSql> DefinePolicyQuery(const ast::Expr& expr, const ast::QualifiedName& name,
                                       const TableDescriptor& table, const FormatSettings& settings,
                                       CatalogView* view) {
  std::string from = QuoteIdentifier(name.name);
  if (!name.schema.empty()) from.insert(0, QuoteIdentifier(name.schema) + ".");
  std::string text(kPolicyQueryBegin);
  text.append(ToSql(expr)).append(kPolicyQueryLabel).append(from);
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text, TextOrigin::kInternal));
  const ast::Query& query = *ast::As<ast::SelectStatement>(*parsed[0].statement).query;
  SqlResult<ViewDefinition> defined = DefineView(query, {}, settings, view);
  if (!defined.has_value()) return std::move(defined).error().At(0);
  // It has to hold for rows, and not only for a query.
  BindContext context = ContextOfStored(view, TextMode::Purpose::kStatement);
  context.settings = &settings;
  context.will_run = false;
  const SqlResult<ExprPtr> bound =
      BindPolicyQuery(&context, kRootRoleId, defined->query.text, table);
  // Policies that ask each other are found out when they are used: one of them may go until then.
  if (!bound.has_value() && bound.error().sqlstate != sqlstate::kInvalidObjectDefinition) {
    return bound.error();
  }
  return std::move(defined->query.text);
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
  check.check_expr = StoredSql::Expression(WithOwnNames(stored, table));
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
  const std::string text = (is_query ? "" : "SELECT ") + WithOwnNames(stored, table);
  ASSIGN_OR_RETURN(const ast::QueryPtr query,
                   ParseStoredQuery(WithUses(StoredSql::Query(text)), present));
  // This only finds the columns. Privileges are checked when the query runs.
  BindContext inspection = ContextOfStored(present);
  inspection.user = inspection.invoker = kRootRoleId;
  inspection.settings = context->settings;
  inspection.may_inline = false;
  ASSIGN_OR_RETURN(const RowCondition condition,
                   BindOverRow(&inspection, kRootRoleId, *query, table));
  return AsQueryForEachRow(*context, user, condition, table, kPresentPolicyCall);
}

SqlResult<StoredSql> BindPolicy(const ast::Expr& expr, const ast::QualifiedName& name,
                                const TableDescriptor& table, const FormatSettings& settings,
                                CatalogView* view) {
  StoredSql text;
  std::vector<uint32_t> columns;
  SqlResult<ExprPtr> bound = BindCheck(expr, table, settings, &text, &columns, view);
  if (!bound.has_value()) {
    SqlError error = std::move(bound).error();
    // A check may have none; what is wrong before that is told where it stands.
    if (error.sqlstate == sqlstate::kFeatureNotSupported && HasSubquery(expr)) {
      return DefinePolicyQuery(expr, name, table, settings, view);
    }
    // The words are those for checks.
    for (const auto& [check, policy] :
         {std::pair{"check constraint", "policy expression"}, {"of CHECK", "of POLICY"}}) {
      const size_t at = error.message.find(check);
      if (at != std::string::npos) error.message.replace(at, std::strlen(check), policy);
    }
    return error;
  }
  // Only the form of a query follows a field when the column behind it is renamed, and keeps
  // a whole row as such.
  const auto is_column_of_row = [](const Expr& e) {
    return e.kind == ExprKind::kField && IsComposite(e.args[0]->type.id) &&
           RelationOfRowType(static_cast<uint32_t>(e.args[0]->type.id)) != 0;
  };
  if (AnyNode(**bound, is_column_of_row) || AnyNode(**bound, IsWholeRowReference))
    return DefinePolicyQuery(expr, name, table, settings, view);
  return StoredWithColumnMarkers(*bound, table);
}

}  // namespace steno::sql
