#include "sql/binder/view_target.h"

#include <algorithm>
#include <utility>

#include "sql/binder/bind_context.h"
#include "sql/binder/define_view.h"
#include "sql/binder/expr_binder.h"
#include "sql/parser/parser.h"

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
  return single ? std::string_view() : kNoSingleTable;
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

class Reader {
 public:
  Reader(std::string_view what, CatalogView* catalog) : what_(what), catalog_(*catalog) {}

  SqlResult<ViewTarget> Read(const ViewDescriptor& view) {
    if (++depth_ > kLevelsMax) return errors::StatementTooComplex();
    ASSIGN_OR_RETURN(const std::string text, ToBindableText(view.query, &catalog_));
    ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text));
    const ast::Query& query = *ast::As<ast::SelectStatement>(*parsed[0].statement).query;
    if (const std::string_view why = Obstacle(query); !why.empty()) {
      return NotUpdatable(what_, view.name, why);
    }
    const auto& select = ast::As<ast::Select>(*query.body);
    const auto& ref = ast::As<ast::TableName>(*select.from[0]);
    ASSIGN_OR_RETURN(const Relation relation,
                     catalog_.FindRelation(ref.name.catalog, ref.name.schema, ref.name.name));
    ASSIGN_OR_RETURN(ViewTarget target, ReadBelow(relation, view));
    return Apply(view, select, ref.alias, std::move(target));
  }

 private:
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
    for (size_t i = 0; i < target.table->columns.size(); ++i) {
      const ColumnDescriptor& column = target.table->columns[i];
      if (column.hidden || column.state != ElementState::kPublic) continue;
      const int ordinal = static_cast<int>(i);
      target.columns.push_back(
          {column.name, MakeColumn(ordinal, column.type, column.name), ordinal});
    }
    return target;
  }

  // The view over `below`, by which its expressions are bound.
  SqlResult<ViewTarget> Apply(const ViewDescriptor& view, const ast::Select& select,
                              const ast::Alias& alias, ViewTarget below) {
    BindContext context = ContextOfStored(&catalog_);
    context.parameters_allowed = false;
    Scope scope;
    scope.AddTable({.alias = alias.name});
    for (const ViewTarget::Column& column : below.columns) {
      const ColumnId id = context.columns.Add(
          {.name = column.name, .table = alias.name, .type = column.value->type});
      scope.Add({.name = column.name, .table = alias.name, .id = id});
    }
    Pending pending;
    ExprBinder binder(&context, &scope, nullptr, &pending, {.construct = "updatable views"});
    const auto over_table = [&](const ExprPtr& e) {
      return Rewrite(e, [&](const ExprPtr& node) -> ExprPtr {
        if (node->kind != ExprKind::kColumn) return nullptr;
        return below.columns[static_cast<size_t>(node->index)].value;
      });
    };
    std::vector<ViewTarget::Column> columns;
    for (size_t i = 0; i < select.items.size(); ++i) {
      SqlResult<ExprPtr> value = binder.BindTyped(*select.items[i].expr);
      if (!value.has_value()) return Explain(view, std::move(value).error());
      const bool plain = (*value)->kind == ExprKind::kColumn;
      const int ordinal = plain ? below.columns[static_cast<size_t>((*value)->index)].ordinal : -1;
      columns.push_back({view.columns[i].name, over_table(*value), ordinal});
    }
    ViewTarget::Level level;
    level.view = view.name;
    if (select.where != nullptr) {
      SqlResult<ExprPtr> where = binder.BindBool(*select.where, "WHERE");
      if (!where.has_value()) return Explain(view, std::move(where).error());
      level.condition = over_table(*where);
    }
    level.checked = view.check != ViewDescriptor::Check::kNone;
    if (view.check == ViewDescriptor::Check::kCascaded) {
      for (ViewTarget::Level& other : below.levels) other.checked = true;
    }
    below.name = view.name;
    below.views.insert(below.views.begin(), std::make_shared<const ViewDescriptor>(view));
    below.columns = std::move(columns);
    if (level.condition != nullptr) below.levels.push_back(std::move(level));
    const bool has_barrier = std::ranges::any_of(below.levels, &ViewTarget::Level::guarded);
    if (!has_barrier && catalog_.AccessOf(view.id).is_barrier()) {
      for (ViewTarget::Level& one : below.levels) one.guarded = true;
    }
    return below;
  }

  // Aggregates, window functions, sets and subqueries are refused by the binder.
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
  CatalogView& catalog_;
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
  return errors::FeatureNotSupported("cannot " + std::string(what) + " column \"" +
                                     std::string(column) + "\" of view \"" + name + "\"")
      .WithDetail("View columns that are not columns of their base relation are not updatable.");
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
  }
  return table;
}

SqlResult<ViewTarget> ViewTargetOf(const ViewDescriptor& view, std::string_view what,
                                   CatalogView* catalog) {
  return Reader(what, catalog).Read(view);
}

}  // namespace steno::sql
