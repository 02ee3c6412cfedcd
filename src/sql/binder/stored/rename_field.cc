#include "sql/binder/stored/rename_field.h"

#include <map>
#include <memory>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/check_routine.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_view.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/stored/whole_rows.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/references.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

// Returns a table with the columns that the relation's expressions can name.
TableDescriptor ColumnsInScopeOf(const Relation& relation) {
  if (const TablePtr table = AsTable(relation)) return *table;
  if (const TypePtr type = AsType(relation); type != nullptr && type->is_domain())
    return ValueTable(type->base);
  TableDescriptor table;
  table.id = IdOf(relation);
  if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns)
      table.columns.push_back(
          {.id = table.next_column_id++, .name = column.name, .type = column.type});
  }
  return table;
}

class FieldRenamer final : public ReferenceVisitor {
 public:
  FieldRenamer(const FieldRename& rename, const Relation& user, const FormatSettings& settings,
               CatalogView* view)
      : rename_(rename),
        user_(user),
        table_(ColumnsInScopeOf(user)),
        settings_(settings),
        view_(view) {}

  SqlResult<bool> changed() const {
    RETURN_IF_ERROR(status_);
    return changed_;
  }

  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    if (status_.has_value() && !sql->empty()) Replace(Renamed(owner, *sql), sql);
  }

  void VisitQuery(const ReferenceOwner&, StoredQuery* query) override {
    if (status_.has_value()) Replace(RenameInQuery(*query, rename_, settings_, view_), query);
  }

 private:
  using Columns = ReferenceOwner::Columns;

  template <typename T>
  void Replace(SqlResult<T> renamed, T* stored) {
    if (!renamed.has_value()) {
      status_ = std::move(renamed).error();
    } else if (*renamed != *stored) {
      if (!rename_.only_finds) status_ = CheckNoMarker(rename_.to);
      *stored = *std::move(renamed);
      changed_ = true;
    }
  }

  SqlResult<StoredSql> Renamed(const ReferenceOwner& owner, const StoredSql& sql) const {
    switch (sql.form()) {
      case StoredSql::Form::kExpression:
        return RenameInExpression(owner, sql);
      case StoredSql::Form::kQuery: {
        ASSIGN_OR_RETURN(StoredQuery query,
                         RenameInQuery(WithUses(sql), rename_, settings_, view_));
        return std::move(query.text);
      }
      case StoredSql::Form::kBody:
        return RenameInBody(*owner.routine, RoutineName(*AsRoutine(user_)), rename_, settings_,
                            view_);
      case StoredSql::Form::kName:
        break;
    }
    return sql;
  }

  bool RenamesColumn(Columns columns) const {
    return columns == Columns::kByName && rename_.relation.has_value() &&
           IdOf(*rename_.relation) == table_.id;
  }

  static ExprPtr Named(Expr e, std::string name) {
    e.name = std::move(name);
    return std::make_shared<Expr>(std::move(e));
  }

  std::string StoredColumn(Columns columns, const std::string& row,
                           const ColumnDescriptor& column) const {
    if (columns == Columns::kValue) return "VALUE";
    if (columns == Columns::kByName) {
      const bool is_renamed = RenamesColumn(columns) && column.id == rename_.column;
      return QuoteIdentifier(is_renamed ? rename_.to : column.name);
    }
    return (columns == Columns::kOfOldAndNew ? row + "." : "") +
           ToMarker({Reference::Kind::kColumn, table_.id, column.id});
  }

  StoredSql WithoutColumnMarkers(const StoredSql& sql) const {
    return StoredSql::Expression(sql.Printed([this](const Reference& name) {
      return name.kind == Reference::Kind::kColumn ? QuoteIdentifier(ColumnName(user_, name.part))
                                                   : ToMarker(name);
    }));
  }

  // Returns the types to which a default or a generation expression is converted.
  std::vector<TypeId> TargetsOf(const ReferenceOwner& owner, const StoredSql& sql) const {
    std::vector<TypeId> targets;
    const auto add = [&](const auto& list) {
      for (const auto& one : list) {
        if (one.default_expr == sql) targets.push_back(one.type.id);
      }
    };
    add(table_.columns);
    if (const ViewPtr view = AsView(user_)) add(view->columns);
    if (owner.routine != nullptr) add(owner.routine->parameters);
    if (const TypePtr type = AsType(user_); type != nullptr && type->default_expr == sql)
      targets.push_back(type->base.id);
    return targets;
  }

  SqlResult<StoredSql> RenameInExpression(const ReferenceOwner& owner, const StoredSql& sql) const {
    const Columns columns = owner.columns;
    const bool may_name_column =
        RenamesColumn(columns) &&
        sql.bytes().find(QuoteIdentifier(rename_.from)) != std::string::npos;
    if (!may_name_column && !rename_.MayAffect(sql)) return sql;
    BindContext context = ContextOfStored(view_, TextMode::Purpose::kRewrite);
    context.invoker = kRootRoleId;  // nothing is computed
    FieldSearch search{&rename_};
    context.field_search = &search;
    Scope scope;
    std::map<ColumnId, std::string> texts;
    std::vector<std::string> rows = {table_.name};
    if (columns == Columns::kOfOldAndNew) rows = {"old", "new"};
    if (columns == Columns::kNone) rows.clear();
    for (const std::string& row : rows) {
      const std::vector<ColumnId> ids = AddRowColumns(&context, table_, row);
      AddRowToScope(table_, row, ids, &scope);
      for (size_t i = 0; i < ids.size(); ++i)
        texts[ids[i]] = StoredColumn(columns, row, table_.columns[i]);
    }
    ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(WithoutColumnMarkers(sql)));
    Pending pending;
    ExprBinder binder(&context, &scope, nullptr, &pending, {.construct = kStoredConstruct});
    ASSIGN_OR_RETURN(const ExprPtr bound, binder.Bind(*parsed));
    for (const TypeId target : TargetsOf(owner, sql))
      RETURN_IF_ERROR(search.CheckCast(*bound, target, view_));
    bool changed = false;
    SqlStatus known;
    const ExprPtr renamed = Rewrite(bound, [&](const ExprPtr& e) -> ExprPtr {
      if (e->kind == ExprKind::kColumn) {
        const std::string& text = texts.at(e->index);
        changed = changed || (may_name_column && text == QuoteIdentifier(rename_.to));
        return Named(*e, text);
      }
      if (e->kind != ExprKind::kField) return nullptr;
      const SqlResult<bool> is_it = rename_.IsField(*e->args[0], e->name, view_);
      if (!is_it.has_value()) known = is_it.error();
      if (!is_it.has_value() || !*is_it) return nullptr;
      changed = true;
      return Named(*e, rename_.to);
    });
    RETURN_IF_ERROR(known);
    if (!changed) return sql;
    if (columns == Columns::kOfOldAndNew) return StoredText(WithTriggerRows(renamed, table_));
    return StoredText(columns == Columns::kByName ? WithRowLists(renamed, table_) : renamed);
  }

  const FieldRename& rename_;
  const Relation user_;
  const TableDescriptor table_;
  const FormatSettings& settings_;
  CatalogView* const view_;
  SqlStatus status_;
  bool changed_ = false;
};

}  // namespace

SqlResult<bool> RenameFieldIn(const FieldRename& rename, Relation* user,
                              std::vector<Policy>* policies, const FormatSettings& settings,
                              CatalogView* view) {
  const CatalogView::ActingAs unchecked(view, kRootRoleId);
  FieldRenamer renamer(rename, *user, settings, view);
  *user = VisitReferences(*user, &renamer);
  for (Policy& policy : *policies) VisitReferences(&policy, &renamer);
  return renamer.changed();
}

}  // namespace steno::sql
