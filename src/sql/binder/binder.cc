#include "sql/binder/binder.h"

#include <algorithm>
#include <utility>

#include "sql/binder/bind_context.h"
#include "sql/binder/change/limit_errors.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/object_names.h"
#include "sql/binder/expr/search_objects.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query/xmin_order.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/stored/lookups.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/types/missing_types.h"

namespace steno::sql {
namespace {

BindContext MakeContext(const BindOptions& options, CatalogView* view) {
  view->BeginAttempt();
  BindContext context(view);
  context.settings = options.settings;
  context.parameters.allowed = options.parameters_allowed;
  context.parameters.are_literals = options.parameters_are_literals;
  context.parameters.open_are_text = options.open_parameters_are_text;
  context.resolutions = options.resolutions;
  if (context.resolutions != nullptr) context.resolutions->BeginStatement();
  context.may_inline = options.may_inline;
  context.variables = options.variables;
  context.log = options.log;
  if (options.log != nullptr) context.mode = {TextMode::Purpose::kInspect, /*in_stored_text=*/true};
  if (options.variables != nullptr) options.variables->Begin();
  context.will_run = options.checks_access;
  context.granted_table = options.granted_table;
  if (!options.checks_access) context.user = context.invoker = kRootRoleId;
  for (TypeId type : options.parameter_types) {
    // What clients declare as unknown is to be inferred.
    context.parameters.types.push_back(Type{type == TypeId::kUnknown ? TypeId::kInvalid : type});
  }
  return context;
}

// 54001 for a plan that is too high to be recursed into.
SqlStatus CheckHeights(const LogicalStatement& statement) {
  int height = TreeHeight(*statement.root);
  for (const LogicalInitPlan& init : statement.init_plans) {
    height = std::max(height, TreeHeight(*init.plan));
  }
  for (const LogicalCte& cte : statement.ctes) {
    if (cte.plan != nullptr) height = std::max(height, TreeHeight(*cte.plan));
  }
  if (height > kPlanHeightMax) return errors::StatementTooComplex();
  return {};
}

// The checks and defaults of a change are bound apart from its statement.
void NoteLookups(const LogicalNode& change, BindContext* context) {
  ForEachExpr(change, [context](const ExprPtr& e) { context->traits.Add(LookupsOf(*e)); });
}

NamedReads TakeNamedReads(BindContext* context) {
  NamedReads reads{.relations = std::move(context->reads.relations), .columns = {}};
  for (const std::vector<ColumnId>* const ids :
       {&context->reads.columns, &context->reads.in_views}) {
    for (const ColumnId id : *ids) {
      const ColumnInfo& info = context->columns.Get(id);
      if (info.table_id == 0) continue;
      reads.columns.emplace_back(info.table_id, static_cast<uint32_t>(info.column_number));
    }
  }
  return reads;
}

SqlResult<LogicalStatement> Finish(BindContext context, LogicalPtr root,
                                   const std::vector<std::string>& names,
                                   const BindOptions& options) {
  RETURN_IF_ERROR(context.parameters.CheckDecided());
  for (const Type& type : context.parameters.types) {
    if (!IsOwnType(type.id)) continue;
    ASSIGN_OR_RETURN(const TypePtr own,
                     context.view->FindType(static_cast<DescriptorId>(EnumOf(type.id))));
    if (own == nullptr) return UnknownTypeOid(static_cast<uint32_t>(type.id));
  }
  RETURN_IF_ERROR(CheckColumnCount(names.size()));
  if (options.checks_access) RETURN_IF_ERROR(CheckAccess(context));
  if (!context.traits.read_only) {
    RETURN_IF_ERROR(LimitErrors(context, root.get()));
    NoteLookups(*root, &context);
    for (const LogicalCte& cte : context.subplans.ctes) {
      if (!cte.changes) continue;
      RETURN_IF_ERROR(LimitErrors(context, cte.plan.get()));
      NoteLookups(*cte.plan, &context);
    }
  }
  LogicalStatement out;
  for (size_t i = 0; i < names.size(); ++i) {
    const ColumnInfo& info = context.columns.Get(root->columns[i]);
    out.output.push_back(
        {names[i], info.type, info.table_id, info.column_number, info.domain, info.collation});
    if (info.type.id == TypeId::kRecord && root->kind == LogicalKind::kProject)
      out.output.back().row_type = DeclaredTypeIdOf(*As<LogicalProject>(*root).exprs[i]);
  }
  out.reads = TakeNamedReads(&context);
  out.root = std::move(root);
  out.init_plans = std::move(context.subplans.init_plans);
  out.ctes = std::move(context.subplans.ctes);
  out.exec_params = context.subplans.exec_params;
  out.columns = std::move(context.columns);
  out.parameters = std::move(context.parameters.types);
  out.read_only = context.traits.read_only;
  out.needs_system_catalog = context.traits.needs_system_catalog;
  out.server_topics = context.traits.server_topics;
  out.cacheable = context.traits.cacheable;
  if (!out.ctes.empty()) PlaceCtes(&out);
  RETURN_IF_ERROR(CheckHeights(out));
  // An updatable view binds its system columns in a context of their own.
  const bool may_read_xmin = !context.reads.system_rows.empty() ||
                             (context.view != nullptr && !context.view->versioned_tables().empty());
  if (may_read_xmin && context.will_run && context.resolutions == nullptr)
    RETURN_IF_ERROR(CheckXminIsNotOrdered(out));
  const OwnTypes* const own = context.settings->own_types;
  out.needs_system_catalog = out.needs_system_catalog || PrintsObjectNames(out, own);
  if (!out.needs_system_catalog && context.view != nullptr && PrintsSearchNames(out)) {
    ASSIGN_OR_RETURN(const auto objects, AllSearchObjects(context.view));
    out.needs_system_catalog = !objects.empty();
  }
  for (const auto& [oid, result] : context.routine_results) {
    // The type of a call that returns a record does not show its fields.
    for (const RoutineField& field : result.fields) {
      out.needs_system_catalog |= result.is_row && HoldsObjectIds(field.type.id, own);
    }
  }
  return out;
}

template <typename T>
SqlResult<LogicalStatement> BindChange(const T& statement, StatementTag tag,
                                       const BindOptions& options, CatalogView* view,
                                       SqlResult<BoundChange> (*bind)(BindContext*, QueryBinder*,
                                                                      const T&)) {
  BindContext context = MakeContext(options, view);
  context.traits.read_only = false;
  context.mode.tree = statement.resolved.get();
  QueryBinder queries(&context);
  ASSIGN_OR_RETURN(const size_t pushed, queries.PushWith(statement.with, nullptr));
  ASSIGN_OR_RETURN(BoundChange change, bind(&context, &queries, statement));
  RETURN_IF_ERROR(PlaceReturning(&context, &queries, &change));
  queries.PopWith(pushed);
  ASSIGN_OR_RETURN(LogicalStatement out,
                   Finish(std::move(context), std::move(change.root), change.names, options));
  out.tag = tag;
  out.returns_rows = change.has_returning;
  return out;
}

}  // namespace

SqlResult<LogicalStatement> BindQueryStatement(const ast::Query& query, const BindOptions& options,
                                               CatalogView* view) {
  BindContext context = MakeContext(options, view);
  QueryBinder queries(&context);
  const bool row_keys =
      options.row_keys && query.body->kind == ast::QueryBodyKind::kSelect && !query.with_ties;
  ASSIGN_OR_RETURN(BoundQuery bound, queries.BindQuery(query, nullptr, {.row_keys = row_keys}));
  return Finish(std::move(context), std::move(bound.plan), bound.names, options);
}

namespace {

// CALL p(..) gives what SELECT * FROM p(..) would.
SqlResult<LogicalStatement> BindCall(const ast::CallStatement& call, const BindOptions& options,
                                     CatalogView* view) {
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed,
                   Parse("SELECT * FROM " + ToSql(*call.call), TextOrigin::kInternal));
  BindContext context = MakeContext(options, view);
  context.calls_procedure = true;
  QueryBinder queries(&context);
  SqlResult<BoundQuery> bound =
      queries.BindQuery(*ast::As<ast::SelectStatement>(*parsed[0].statement).query, nullptr);
  if (!bound.has_value()) {
    // Its place in that text is another one.
    SqlError error = std::move(bound).error();
    if (error.position != 0) error.position = call.call->position;
    return error;
  }
  ASSIGN_OR_RETURN(LogicalStatement out,
                   Finish(std::move(context), std::move(bound->plan), bound->names, options));
  out.returns_rows = out.output.size() != 1 || out.output[0].type.id != TypeId::kVoid;
  return out;
}

SqlResult<LogicalStatement> BindByKind(const ast::Statement& statement, const BindOptions& options,
                                       CatalogView* view) {
  switch (statement.kind) {
    case ast::StatementKind::kSelect:
      return BindQueryStatement(*ast::As<ast::SelectStatement>(statement).query, options, view);
    case ast::StatementKind::kCall:
      return BindCall(ast::As<ast::CallStatement>(statement), options, view);
    case ast::StatementKind::kInsert:
      return BindChange(ast::As<ast::InsertStatement>(statement), StatementTag::kInsert, options,
                        view, &BindInsert);
    case ast::StatementKind::kUpdate:
      return BindChange(ast::As<ast::UpdateStatement>(statement), StatementTag::kUpdate, options,
                        view, &BindUpdate);
    case ast::StatementKind::kDelete:
      return BindChange(ast::As<ast::DeleteStatement>(statement), StatementTag::kDelete, options,
                        view, &BindDelete);
    case ast::StatementKind::kMerge:
      return BindChange(ast::As<ast::MergeStatement>(statement), StatementTag::kMerge, options,
                        view, &BindMerge);
    default:
      return errors::Internal("not a statement that is planned");
  }
}

}  // namespace

SqlResult<LogicalStatement> BindStatement(const ast::Statement& statement,
                                          const BindOptions& options, CatalogView* view) {
  SqlResult<LogicalStatement> bound = BindByKind(statement, options, view);
  const bool undecided =
      !bound.has_value() && (bound.error().sqlstate == sqlstate::kAmbiguousParameter ||
                             bound.error().sqlstate == sqlstate::kIndeterminateDatatype);
  if (!undecided) return bound;
  // PostgreSQL refuses the statement. Taking such parameters as text changes no result.
  BindOptions as_text = options;
  as_text.open_parameters_are_text = true;
  SqlResult<LogicalStatement> again = BindByKind(statement, as_text, view);
  return again.has_value() || IsNeedsLoading(again.error()) ? std::move(again) : std::move(bound);
}

}  // namespace steno::sql
