#include "sql/binder/change/view_target.h"

#include <algorithm>
#include <utility>

#include "base/scoped_value.h"
#include "sql/binder/bind_context.h"
#include "sql/binder/change/partitions.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/result_name.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/row_query.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/has_subquery.h"

namespace steno::sql {
namespace {

constexpr int kLevelsMax = 100;

// Why rows cannot be written through a view with this query; empty: nothing here is in the way.
std::string_view Obstacle(const ast::Query& query) {
  if (query.with.has_value()) return "Views containing WITH are not automatically updatable.";
  if (query.body->kind == ast::QueryBodyKind::kSetOperation) {
    return "Views containing UNION, INTERSECT, or EXCEPT are not automatically updatable.";
  }
  if (query.limit != nullptr || query.offset != nullptr) {
    return "Views containing LIMIT or OFFSET are not automatically updatable.";
  }
  constexpr std::string_view kNoSingleTable =
      "Views that do not select from a single table or view are not automatically updatable.";
  if (query.body->kind != ast::QueryBodyKind::kSelect) return kNoSingleTable;
  const auto& select = ast::As<ast::Select>(*query.body);
  if (select.distinct != ast::Select::Distinct::kNone) {
    return "Views containing DISTINCT are not automatically updatable.";
  }
  if (!select.group_by.empty()) {
    return "Views containing GROUP BY are not automatically updatable.";
  }
  if (select.having != nullptr) return "Views containing HAVING are not automatically updatable.";
  const bool single = select.from.size() == 1 && select.from[0]->kind == ast::TableRefKind::kTable;
  if (!single) return kNoSingleTable;
  if (ast::As<ast::TableName>(*select.from[0]).sample.has_value()) {
    return "Views containing TABLESAMPLE are not automatically updatable.";
  }
  return {};
}

SqlError NotUpdatable(std::string_view what, const std::string& view, std::string_view why) {
  const std::string_view event = what == "insert into" ? "INSERT"
                                 : what == "update"    ? "UPDATE"
                                                       : "DELETE";
  const std::string_view doing = what == "insert into" ? "inserting into"
                                 : what == "update"    ? "updating"
                                                       : "deleting from";
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "cannot " + std::string(what) + " view \"" + view + "\"")
      .WithDetail(std::string(why))
      .WithHint("To enable " + std::string(doing) + " the view, provide an INSTEAD OF " +
                std::string(event) + " trigger or an unconditional ON " + std::string(event) +
                " DO INSTEAD rule.");
}

SqlError NotOfBase(std::string_view what, std::string_view column, const std::string& view) {
  return errors::FeatureNotSupported("cannot " + std::string(what) + " column \"" +
                                     std::string(column) + "\" of view \"" + view + "\"")
      .WithDetail("View columns that are not columns of their base relation are not updatable.");
}

// Keeps the optimizer from turning a subquery into a join: checks need its result too.
ExprPtr Opaque(ExprPtr value) {
  auto wrapped = std::make_shared<Expr>();
  wrapped->kind = ExprKind::kCoalesce;
  wrapped->type = value->type;
  wrapped->args = {std::move(value)};
  return wrapped;
}

// Binds the expressions of one view over the columns of what it selects from.
class LevelBinder {
 public:
  // `user`: whose privileges count for the view's subqueries.
  LevelBinder(const ViewDescriptor& view, const ast::TableName& from, const Relation& relation,
              const ViewTarget& below, DescriptorId user, BindContext* context)
      : view_(view),
        from_(from.name),
        relation_(relation),
        alias_(from.alias.name.empty() ? NameOfItem(from.name, relation) : from.alias.name),
        below_(below),
        user_(user),
        context_(*context) {}

  const ViewTarget::Source& source() const { return source_; }

  // The result is over full rows of the table.
  SqlResult<ExprPtr> Bind(const ast::Expr& written, bool is_condition) {
    BindContext alone = ContextOfStored(context_.view);
    alone.parameters.allowed = false;
    alone.settings = context_.settings;  // which know the fields of composite types
    if (!is_condition && IsSystemColumn(written)) return BindSystemColumn(written, &alone);
    BindContext& context = HasSubquery(written) ? context_ : alone;
    ASSIGN_OR_RETURN(const Scope scope, ScopeIn(&context));
    std::map<ColumnId, const ViewTarget::Column*> columns;
    for (size_t i = 0; i < below_.columns.size(); ++i)
      columns.emplace(scope.columns()[i].id, &below_.columns[i]);
    const TreeScope tree(&context, written.resolved);
    const BindingStored binding(&context, user_, view_.id);
    Pending pending;
    QueryBinder queries(&context);
    ExprBinder binder(&context, &scope, &queries, &pending, {.construct = "updatable views"});
    ++context.limits.views;
    SqlResult<ExprPtr> bound =
        is_condition ? binder.BindBool(written, "WHERE") : binder.BindTyped(written);
    --context.limits.views;
    RETURN_IF_ERROR(bound);
    context_.traits.Add(alone.traits);
    for (const ColumnId id : ColumnsUsedBy(**bound, pending)) {
      if (columns.contains(id)) source_.read.insert(columns[id]->number);
    }
    if (!is_condition) {
      const auto plain =
          (*bound)->kind == ExprKind::kColumn ? columns.find((*bound)->index) : columns.end();
      source_.shown.push_back(plain == columns.end() ? 0 : plain->second->number);
    }
    if (pending.subqueries.empty()) {
      ExprPtr over_table = Rewrite(*bound, [&](const ExprPtr& node) -> ExprPtr {
        return node->kind == ExprKind::kColumn ? columns.at(node->index)->value : nullptr;
      });
      // It doubles with each view that uses a column twice.
      constexpr size_t kNodesMax = 200'000;
      if (CountNodes(*over_table, kNodesMax) > kNodesMax) return errors::StatementTooComplex();
      return &context == &alone ? over_table : Opaque(std::move(over_table));
    }
    // The query for each row runs with the privileges of the session's role.
    if (user_ != context.invoker) {
      return errors::FeatureNotSupported(
          "Views with a correlated subquery can be written through only by their owner, or with "
          "security_invoker.");
    }
    return QueryForEachRow(written, (*bound)->type, RowFor(scope, ColumnsUsedBy(**bound, pending)));
  }

  // Returns the items that a star stands for.
  SqlResult<ast::ExprList> Expand(const ast::Expr& star) const {
    ast::ExprList items;
    if (star.kind == ast::ExprKind::kColumnRef) {
      BindContext alone = ContextOfStored(context_.view);
      ASSIGN_OR_RETURN(const Scope scope, ScopeIn(&alone));
      for (const ScopeColumn& column : scope.columns()) {
        if (column.is_new) continue;
        auto ref = std::make_unique<ast::ColumnRef>();
        ref->names = {alias_, column.name};
        items.push_back(std::move(ref));
      }
      return items;
    }
    const Resolved& all = *ast::As<ast::Indirection>(star).steps.back().resolved;
    for (const auto& [origin, name] : ListedOrigins(all)) {
      ASSIGN_OR_RETURN(items.emplace_back(), CopyOfExpression(star));
      ast::Indirection::Step& step = ast::As<ast::Indirection>(*items.back()).steps.back();
      step.type = ast::Indirection::Step::Type::kField;
      step.resolved = std::make_shared<Resolved>(Resolved{all.answers, {origin, name}});
    }
    return items;
  }

 private:
  // Has a column for each of below_.columns.
  SqlResult<Scope> ScopeIn(BindContext* context) const {
    Scope scope;
    scope.AddTable({.alias = alias_});
    for (const ViewTarget::Column& column : below_.columns) {
      const ColumnId id =
          context->columns.Add({.name = column.name, .table = alias_, .type = column.value->type});
      scope.Add({.name = column.name, .table = alias_, .id = id, .source = {0, column.number}});
    }
    if (from_.resolved != nullptr) {
      RETURN_IF_ERROR(NameColumns(*context, from_, relation_, 0, &scope));
    } else if (const uint32_t last = LastColumnIn(from_.name); last != 0) {
      scope.HideColumnsAfter(last);
    }
    return scope;
  }

  RowOfQuery RowFor(const Scope& scope, const std::set<ColumnId>& used) const {
    using enum Reference::Kind;
    RowOfQuery row{alias_, {}, {{kSchemaName, 0, 0, scope.tables()[0].schema}}};
    for (size_t i = 0; i < below_.columns.size(); ++i) {
      const ScopeColumn& column = scope.columns()[i];
      if (!used.contains(column.id)) continue;
      if (!column.is_new) {
        row.names.push_back({kPlace, static_cast<uint32_t>(row.fields.size())});
        row.names.push_back({kName, column.is_aliased ? 1U : 0U, 0, column.name});
      }
      row.fields.push_back({below_.columns[i].name, below_.columns[i].value});
    }
    return row;
  }

  bool IsSystemColumn(const ast::Expr& written) const {
    const bool is_table =
        below_.views.empty() && !below_.table->is_view && !below_.table->is_partitioned();
    if (!is_table || written.kind != ast::ExprKind::kColumnRef) return false;
    const auto& ref = ast::As<ast::ColumnRef>(written);
    if (from_.resolved != nullptr) {
      const auto has_name = [&ref](const NamedOrigin& one) {
        return one.name.detail == ref.names.back();
      };
      return !ref.star && IsSystemColumnName(ref.names.back()) &&
             std::ranges::none_of(ListedOrigins(*from_.resolved), has_name);
    }
    return !ref.star && ref.names.back() != alias_ &&
           std::ranges::count(below_.columns, ref.names.back(), &ViewTarget::Column::name) == 0;
  }

  // `context` has no columns yet, so their ids are the table's ordinals.
  SqlResult<ExprPtr> BindSystemColumn(const ast::Expr& written, BindContext* context) {
    const TableDescriptor& table = *below_.table;
    for (const ColumnDescriptor& column : table.columns)
      context->columns.Add({.name = column.name, .table = alias_, .type = column.type});
    Scope scope;
    const Reference* const schema = FindResolved(from_.resolved, Reference::Kind::kSchemaName);
    scope.AddTable({.alias = alias_,
                    .relation = table.name,
                    .oid = table.id,
                    .schema = schema == nullptr ? "" : schema->detail,
                    .stored = &table,
                    .first = 0});
    Pending pending;
    ASSIGN_OR_RETURN(ExprPtr value,
                     ExprBinder(context, &scope, nullptr, &pending, {}).Bind(written));
    for (const ColumnId id : context->reads.columns) {
      const ColumnDescriptor& column = table.columns[static_cast<size_t>(id)];
      if (!column.hidden) source_.read.insert(column.id);
    }
    source_.shown.push_back(0);
    return value;
  }

  const ViewDescriptor& view_;
  const ast::QualifiedName& from_;
  const Relation& relation_;
  const std::string& alias_;
  const ViewTarget& below_;
  const DescriptorId user_;
  BindContext& context_;
  ViewTarget::Source source_;
};

class Reader {
 public:
  // `inspects`: nothing will run, so privileges do not count.
  Reader(std::string_view what, BindContext* context, bool inspects)
      : what_(what), context_(*context), catalog_(*context->view), inspects_(inspects) {}

  SqlResult<ViewTarget> Read(const ViewDescriptor& view) {
    if (++depth_ > kLevelsMax) return errors::StatementTooComplex();
    ASSIGN_OR_RETURN(const ast::QueryPtr query, OpenQuery(view.query, &catalog_));
    if (const std::string_view why = Obstacle(*query); !why.empty()) {
      return NotUpdatable(what_, view.name, why);
    }
    const auto& select = ast::As<ast::Select>(*query->body);
    const auto& ref = ast::As<ast::TableName>(*select.from[0]);
    ASSIGN_OR_RETURN(const Relation relation, LookUpRelation(context_, ref.name));
    ASSIGN_OR_RETURN(ViewTarget target, ReadBelow(relation, view));
    const size_t aliased = ref.resolved != nullptr ? 0 : ref.alias.columns.size();
    for (size_t i = 0; i < std::min(aliased, target.columns.size()); ++i) {
      target.columns[i].name = ref.alias.columns[i];
    }
    // A partitioned table has no rows of its own, but still routes new ones.
    if (ref.only && target.views.empty() && target.table->is_partitioned() &&
        what_ != "insert into") {
      target.levels.push_back({.view = view.name, .condition = MakeBool(false)});
    }
    RETURN_IF_ERROR(CheckSortKeys(view, *query, ref, relation, target));
    return Apply(view, select, ref, relation, std::move(target));
  }

 private:
  // An aggregate or a set-returning function in ORDER BY changes which rows the view has.
  SqlStatus CheckSortKeys(const ViewDescriptor& view, const ast::Query& query,
                          const ast::TableName& from, const Relation& relation,
                          const ViewTarget& below) {
    LevelBinder binder(view, from, relation, below, view.owner, &context_);
    for (const ast::SortItem& key : query.order_by) {
      if (HasSubquery(*key.expr)) continue;
      const SqlResult<ExprPtr> bound = binder.Bind(*key.expr, /*is_condition=*/false);
      if (bound.has_value()) continue;
      // Other errors do not matter, because a change does not sort.
      const SqlError& error = bound.error();
      if (IsNeedsLoading(error) || error.sqlstate == sqlstate::kGroupingError ||
          error.sqlstate == sqlstate::kFeatureNotSupported) {
        return Explain(view, error);
      }
    }
    return {};
  }

  SqlResult<ViewTarget> ReadBelow(const Relation& relation, const ViewDescriptor& view) {
    const ViewPtr below = AsView(relation);
    if (below != nullptr && !HasInsteadOf(*below, what_)) return Read(*below);
    ViewTarget target;
    target.table = below != nullptr ? TableOfView(*below) : AsTable(relation);
    const bool plain = target.table != nullptr && !target.table->is_virtual &&
                       !target.table->is_materialized_view();
    if (!plain) {
      return NotUpdatable(what_, view.name,
                          "Views that do not select from a single table or view are not "
                          "automatically updatable.");
    }
    target.table = WithVersionIfRead(target.table, catalog_);
    for (size_t i = 0; i < target.table->columns.size(); ++i) {
      const ColumnDescriptor& column = target.table->columns[i];
      if (column.hidden || column.state != ElementState::kPublic) continue;
      const int ordinal = static_cast<int>(i);
      target.columns.push_back(
          {column.name, MakeColumn(ordinal, column.type, column.name), ordinal, column.id});
    }
    return target;
  }

  // The view over `below`, by which its expressions are bound.
  SqlResult<ViewTarget> Apply(const ViewDescriptor& view, const ast::Select& select,
                              const ast::TableName& from, const Relation& relation,
                              ViewTarget below) {
    const bool as_invoker = inspects_ || catalog_.AccessOf(view.id).as_invoker;
    LevelBinder binder(view, from, relation, below, as_invoker ? context_.invoker : view.owner,
                       &context_);
    std::vector<ViewTarget::Column> columns;
    ast::ExprList of_stars;
    std::vector<const ast::Expr*> items;
    for (const ast::SelectItem& item : select.items) {
      if (item.expr->resolved == nullptr || !IsStar(*item.expr)) {
        items.push_back(item.expr.get());
        continue;
      }
      ASSIGN_OR_RETURN(ast::ExprList expanded, binder.Expand(*item.expr));
      for (ast::ExprPtr& one : expanded)
        items.push_back(of_stars.emplace_back(std::move(one)).get());
    }
    for (size_t i = 0; i < items.size(); ++i) {
      SqlResult<ExprPtr> value = binder.Bind(*items[i], /*is_condition=*/false);
      if (!value.has_value()) return Explain(view, std::move(value).error());
      const int ordinal = (*value)->kind == ExprKind::kColumn ? (*value)->index : -1;
      const ViewDescriptor::Column& column = view.columns[i];
      columns.push_back({column.name, *std::move(value), ordinal, static_cast<uint32_t>(i + 1)});
      if (column.default_expr.empty()) continue;
      if (ordinal >= 0) {
        below.defaults[ordinal] = column.default_expr;
      } else if (what_ == "insert into") {
        return NotOfBase(what_, column.name, view.name);
      }
    }
    ViewTarget::Level level;
    level.view = view.name;
    if (select.where != nullptr) {
      SqlResult<ExprPtr> where = binder.Bind(*select.where, /*is_condition=*/true);
      if (!where.has_value()) return Explain(view, std::move(where).error());
      level.condition = *std::move(where);
    }
    level.checked = view.check != ViewDescriptor::Check::kNone;
    if (view.check == ViewDescriptor::Check::kCascaded) {
      for (ViewTarget::Level& other : below.levels) other.checked = true;
    }
    below.name = view.name;
    below.views.insert(below.views.begin(), std::make_shared<const ViewDescriptor>(view));
    below.sources.insert(below.sources.begin(), binder.source());
    below.columns = std::move(columns);
    if (level.condition != nullptr) below.levels.push_back(std::move(level));
    if (!below.levels.empty() && catalog_.AccessOf(view.id).is_barrier())
      below.levels.back().ends_barrier = true;
    return below;
  }

  // Aggregates, window functions and sets are refused by the binder.
  SqlError Explain(const ViewDescriptor& view, SqlError error) const {
    if (IsNeedsLoading(error)) return error;
    const std::string_view why =
        error.sqlstate == sqlstate::kGroupingError
            ? "Views that return aggregate functions are not automatically updatable."
        : error.sqlstate == sqlstate::kWindowingError
            ? "Views that return window functions are not automatically updatable."
            : std::string_view(error.message);
    return NotUpdatable(what_, view.name, why);
  }

  const std::string_view what_;
  BindContext& context_;
  CatalogView& catalog_;
  const bool inspects_;
  int depth_ = 0;
};

}  // namespace

std::vector<CheckConstraint> ViewTarget::checks() const {
  std::vector<CheckConstraint> checks;
  for (const Level& level : levels) {
    if (level.checked) checks.push_back({.predicate = level.condition, .view = level.view});
  }
  return checks;
}

SqlResult<int> ViewTarget::OrdinalOf(std::string_view column, std::string_view what,
                                     int position) const {
  const auto found = std::ranges::find(columns, column, &Column::name);
  if (found == columns.end()) {
    return errors::UndefinedColumnOfRelation(std::string(column), name).At(position);
  }
  if (found->ordinal >= 0) return found->ordinal;
  return NotOfBase(what, column, name);
}

bool HasInsteadOf(const ViewDescriptor& view, std::string_view what) {
  return std::ranges::any_of(view.triggers, [&](const TriggerDescriptor& trigger) {
    const bool meant = what == "insert into"   ? trigger.inserts
                       : what == "update"      ? trigger.updates
                       : what == "delete from" ? trigger.deletes
                                               : false;
    return trigger.timing == 'i' && meant;
  });
}

TablePtr TableOfView(const ViewDescriptor& view) {
  auto table = std::make_shared<TableDescriptor>();
  table->id = view.id;
  table->schema_id = view.schema_id;
  table->database_id = view.database_id;
  table->name = view.name;
  table->owner = view.owner;
  table->triggers = view.triggers;
  table->is_view = true;
  for (const ViewDescriptor::Column& column : view.columns) {
    ColumnDescriptor& out = table->columns.emplace_back();
    out.id = static_cast<uint32_t>(table->columns.size());
    out.name = column.name;
    out.type = column.type;
    out.domain = column.domain;
    out.default_expr = column.default_expr;
  }
  return table;
}

SqlResult<ViewTarget> ViewTargetOf(const ViewDescriptor& view, std::string_view what,
                                   BindContext* statement) {
  SqlResult<ViewTarget> target = Reader(what, statement, /*inspects=*/false).Read(view);
  if (target.has_value()) RETURN_IF_ERROR(CheckNotWrittenByServer(*target->table));
  return target;
}

SqlResult<ViewTarget> InspectViewTarget(const ViewDescriptor& view, const FormatSettings& settings,
                                        CatalogView* catalog) {
  BindContext context = ContextOfStored(catalog);
  context.settings = &settings;
  context.user = context.invoker = kRootRoleId;
  context.will_run = false;
  return Reader("update", &context, /*inspects=*/true).Read(view);
}

SqlResult<BoundFrom> BindTableOfView(BindContext* context, QueryBinder* queries,
                                     const ViewTarget& view, const ast::Alias& alias,
                                     int position) {
  const ScopedValue<ResolutionLog*> unnoted(&context->resolutions, nullptr);
  const ast::QualifiedName table{.schema = std::string(kByIdSchema),
                                 .name = std::to_string(view.table->id),
                                 .position = position};
  return queries->BindTable(table, alias, position, /*only=*/false);
}

}  // namespace steno::sql
