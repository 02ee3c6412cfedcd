#include "sql/deparse/view_texts.h"

#include <map>
#include <utility>

#include "sql/binder/change/view_target.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/stored/query_log.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/stored_query.h"
#include "sql/deparse/query_printer.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

class SnapshotTexts final : public QueryTexts {
 public:
  explicit SnapshotTexts(const CatalogSnapshot* snapshot) : snapshot_(*snapshot) {
    const auto add = [this](const auto& list) {
      for (const auto& one : list) relations_.emplace(one->id, one);
    };
    ForEachRelationList(*snapshot, add);
  }

  std::optional<std::string> TextOf(const StoredQuery& query,
                                    const std::vector<std::string>& columns, bool pretty,
                                    const RegNames& names) override {
    CatalogView view{CatalogScope{.user = kRootRoleId}};
    ProvideCasts(query, &view);
    for (;;) {
      view.BeginAttempt();
      SqlResult<std::string> text = ViewTextOf(query, columns, pretty, names, &view);
      if (text.has_value()) return *std::move(text);
      if (!IsNeedsLoading(text.error()) || !view.has_needs()) return std::nullopt;
      Load(&view);
    }
  }

  bool IsAssignable(const ViewDescriptor& view, size_t column) override {
    CatalogView catalog{CatalogScope{.user = kRootRoleId}};
    ProvideCasts(view.query, &catalog);
    for (;;) {
      catalog.BeginAttempt();
      const SqlResult<ViewTarget> target =
          InspectViewTarget(view, FormatSettings::Default(), &catalog);
      if (target.has_value())
        return column < target->columns.size() && target->columns[column].ordinal >= 0;
      if (!IsNeedsLoading(target.error()) || !catalog.has_needs()) return false;
      Load(&catalog);
    }
  }

  std::set<DescriptorId> TablesGroupedByKeyIn(DescriptorId id) override {
    const Relation& relation = relations_.at(id);
    const StoredQuery& query =
        AsView(relation) != nullptr ? AsView(relation)->query : AsTable(relation)->query;
    CatalogView view{CatalogScope{.user = kRootRoleId}};
    ProvideCasts(query, &view);
    for (;;) {
      view.BeginAttempt();
      SqlResult<std::set<DescriptorId>> tables = TablesGroupedByKey(query, &view);
      if (tables.has_value()) return *std::move(tables);
      if (!IsNeedsLoading(tables.error()) || !view.has_needs()) return {};
      Load(&view);
    }
  }

 private:
  // No name in the text stands for an implicit cast.
  void ProvideCasts(const StoredQuery& query, CatalogView* view) const {
    for (const StoredQuery::Use& use : query.uses) {
      const auto found = relations_.find(use.relation);
      if (found == relations_.end() ||
          NameOf(found->second) != DefinitionKey(DefinitionClass::kCast, ""))
        continue;
      CatalogView::Loaded loaded;
      loaded.relation = found->second;
      view->Provide({std::string(kDatabaseScope), NameOf(found->second)}, std::move(loaded));
    }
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
};

}  // namespace

SqlResult<std::string> ViewTextOf(const StoredQuery& query, const ast::Names& columns, bool pretty,
                                  const RegNames& names, CatalogView* view) {
  ASSIGN_OR_RETURN(const std::string text,
                   ToBindableText({WithoutOwnAliases(query.text), query.uses}, view));
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text, TextOrigin::kInternal));
  const ast::Query& tree = *ast::As<ast::SelectStatement>(*parsed[0].statement).query;
  QualifyBuiltIns(parsed[0].statement.get());
  MarkStored(parsed[0].statement.get());
  QueryLog log;
  BindContext context = ContextOfStored(view, TextMode::Purpose::kInspect);
  context.will_run = false;
  context.log = &log;
  RETURN_IF_ERROR(QueryBinder(&context).BindQuery(tree, nullptr));
  QueryPrinter printer({.pretty = pretty, .on_lines = true}, &log, &names);
  printer.Query(tree, {.names = &columns});
  if (!printer.complete()) {
    return errors::FeatureNotSupported("the text of this query is not known");
  }
  return ShownSql(printer.Take(), names);
}

std::unique_ptr<QueryTexts> MakeQueryTexts(const CatalogSnapshot* snapshot) {
  return std::make_unique<SnapshotTexts>(snapshot);
}

}  // namespace steno::sql
