#include "sql/deparse/view_texts.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sql/binder/change/view_target.h"
#include "sql/binder/stored/bind_to_print.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/deparse/definition_printer.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// The definition works, and its stored form might mean something else after a restore.
PrintedSql IfComplete(const QueryPrinter& printer, PrintedSql sql) {
  if (printer.complete()) return sql;
  AbortStatement(errors::FeatureNotSupported("a definition has a form that cannot be printed")
                     .WithDetail("As far as it is known, it reads: " + sql.text));
}

class SnapshotTexts final : public QueryTexts {
 public:
  explicit SnapshotTexts(const CatalogSnapshot* snapshot) : snapshot_(*snapshot) {
    const auto add = [this](const auto& list) {
      for (const auto& one : list) relations_.emplace(one->id, one);
    };
    ForEachRelationList(*snapshot, add);
    for (const DefinitionPtr& one : snapshot->definitions) {
      if (one->name == DefinitionKey(DefinitionClass::kCast, "")) casts_[one->database_id] = one;
    }
  }

  std::optional<PrintedSql> TextOf(const StoredQuery& query,
                                   const std::vector<std::string>& columns, DefinitionStyle style,
                                   const RegNames& names) override {
    return Bound<PrintedSql>(CastsOf(query), [&](CatalogView* view) -> SqlResult<PrintedSql> {
      ASSIGN_OR_RETURN(const std::string text, ViewTextOf(query, columns, style, names, view));
      return PrintedSql{text + ";"};
    });
  }

  std::optional<PrintedSql> TextOf(const StoredSql& expression, const DefinitionPlace& place,
                                   DefinitionStyle style, const RegNames& names) override {
    const TablePtr table = place.owner.has_value() ? AsTable(*place.owner) : nullptr;
    const DefinitionPtr casts = table == nullptr ? nullptr : CastsIn(table->database_id);
    return Bound<PrintedSql>(casts, [&](CatalogView* view) -> SqlResult<PrintedSql> {
      ASSIGN_OR_RETURN(const BoundToPrint bound, BindToPrint(expression, place, view));
      DefinitionPrinter printer({.pretty = style.pretty, .on_lines = style.on_lines}, &bound,
                                &names);
      return IfComplete(printer, printer.Expression(place.kind, style.as_key));
    });
  }

  std::optional<PrintedSql> TextOf(const RoutineDescriptor& all, const Routine& routine,
                                   const RegNames& names) override {
    const DefinitionPtr casts = CastsIn(all.database_id);
    return Bound<PrintedSql>(casts, [&](CatalogView* view) -> SqlResult<PrintedSql> {
      ASSIGN_OR_RETURN(const BoundToPrint bound, BindToPrint(routine, RoutineName(all), view));
      DefinitionPrinter printer({.on_lines = bound.expression == nullptr}, &bound, &names);
      return IfComplete(printer, printer.StandardBody(routine, RoutineName(all)));
    });
  }

  bool IsAssignable(const ViewDescriptor& view, size_t column) override {
    const auto target = Bound<ViewTarget>(CastsOf(view.query), [&](CatalogView* catalog) {
      return InspectViewTarget(view, FormatSettings::Default(), catalog);
    });
    return target.has_value() && column < target->columns.size() &&
           target->columns[column].ordinal >= 0;
  }

  std::set<DescriptorId> TablesGroupedByKeyIn(DescriptorId id) override {
    const Relation& relation = relations_.at(id);
    const StoredQuery& query =
        AsView(relation) != nullptr ? AsView(relation)->query : AsTable(relation)->query;
    const auto find = [&](CatalogView* view) { return TablesGroupedByKey(query, view); };
    return Bound<Ids>(CastsOf(query), find).value_or(Ids());
  }

  std::set<DescriptorId> TablesGroupedByKeyIn(const RoutineDescriptor& all,
                                              const Routine& routine) override {
    const auto find = [&](CatalogView* view) {
      return TablesGroupedByKey(routine, RoutineName(all), view);
    };
    return Bound<Ids>(CastsIn(all.database_id), find).value_or(Ids());
  }

 private:
  using Ids = std::set<DescriptorId>;

  // Calls `bind` until it has what it needs from the snapshot. Returns nullopt if it fails.
  // `casts` may be null. No name in a definition stands for an implicit cast.
  template <typename T, typename Bind>
  std::optional<T> Bound(const DefinitionPtr& casts, const Bind& bind) const {
    CatalogView view{CatalogScope{.user = kRootRoleId}};
    if (casts != nullptr) {
      CatalogView::Loaded loaded;
      loaded.relation = casts;
      view.Provide({std::string(kDatabaseScope), casts->name}, std::move(loaded));
    }
    for (;;) {
      view.BeginAttempt();
      SqlResult<T> result = bind(&view);
      if (result.has_value()) return *std::move(result);
      const bool can_load = !view.needed_ids().empty() || !view.needed_names().empty() ||
                            view.needs_roles() || view.needs_snapshot();
      if (!IsNeedsLoading(result.error()) || !can_load) return std::nullopt;
      Load(&view);
    }
  }

  DefinitionPtr CastsIn(DescriptorId database) const {
    const auto found = casts_.find(database);
    return found == casts_.end() ? nullptr : found->second;
  }

  DefinitionPtr CastsOf(const StoredQuery& query) const {
    for (const auto& [database, casts] : casts_) {
      if (std::ranges::count(query.uses, casts->id, &StoredQuery::Use::relation) > 0) return casts;
    }
    return nullptr;
  }

  // Stored queries name everything by its id, but for functions of the system.
  void Load(CatalogView* view) const {
    const auto ids = view->needed_ids();
    for (const DescriptorId id : ids) {
      CatalogView::Loaded loaded;
      const auto found = relations_.find(id);
      if (found != relations_.end()) loaded.relation = found->second;
      if (const auto of = relations_.find(RelationOfRowType(id)); of != relations_.end()) {
        if (const TypePtr type = RowTypeOf(of->second)) loaded.relation = type;
      }
      view->Provide(id, std::move(loaded));
    }
    const auto names = view->needed_names();
    for (const CatalogView::RelationName& name : names) view->Provide(name, {});
    if (view->needs_roles()) view->ProvideRoles(snapshot_.roles, /*cached=*/false);
    // It lives as long as this.
    if (view->needs_snapshot()) view->ProvideSnapshot({std::shared_ptr<void>(), &snapshot_});
  }

  const CatalogSnapshot& snapshot_;
  std::map<DescriptorId, Relation> relations_;
  std::map<DescriptorId, DefinitionPtr> casts_;  // by database
};

}  // namespace

SqlResult<std::string> ViewTextOf(const StoredQuery& query, const ast::Names& columns,
                                  DefinitionStyle style, const RegNames& names, CatalogView* view) {
  ASSIGN_OR_RETURN(const BoundToPrint bound, BindToPrint(query, view));
  QueryPrinter printer({.pretty = style.pretty, .on_lines = true}, &bound.log, &names);
  printer.Query(*bound.query, {.names = &columns, .always_qualifies = style.always_qualifies});
  return IfComplete(printer, {printer.Take()}).text;
}

std::unique_ptr<QueryTexts> MakeQueryTexts(const CatalogSnapshot* snapshot) {
  return std::make_unique<SnapshotTexts>(snapshot);
}

}  // namespace steno::sql
