#include "sql/binder/stored/define_view.h"

#include <algorithm>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/upgrade/upgrade_definition.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/ast_print.h"

namespace steno::sql {
namespace {

SqlResult<std::vector<ViewDescriptor::Column>> ColumnsOf(const LogicalStatement& plan,
                                                         const ast::Names& names) {
  if (names.size() > plan.output.size()) {
    return errors::Make(sqlstate::kSyntaxError,
                        "CREATE VIEW specifies more column names than columns");
  }
  std::vector<ViewDescriptor::Column> columns;
  std::set<std::string> seen;
  for (size_t i = 0; i < plan.output.size(); ++i) {
    const std::string& name = i < names.size() ? names[i] : plan.output[i].name;
    if (!seen.insert(name).second) return errors::DuplicateColumn(name);
    if (plan.output[i].type.id == TypeId::kRecord) {
      return errors::Make(sqlstate::kInvalidTableDefinition,
                          "column \"" + name + "\" has pseudo-type record");
    }
    const OutputColumn& one = plan.output[i];
    columns.push_back(
        {.name = name, .type = one.type, .domain = one.domain, .collation = one.collation});
  }
  return columns;
}

}  // namespace

SqlResult<ViewDefinition> DefineView(const ast::Query& query, const ast::Names& names,
                                     const FormatSettings& settings, CatalogView* view) {
  ResolutionLog log;
  BindOptions options;
  options.settings = &settings;
  options.parameters_allowed = false;
  options.checks_access = false;
  options.may_inline = false;
  options.resolutions = &log;
  ASSIGN_OR_RETURN(const LogicalStatement plan, BindQueryStatement(query, options, view));
  if (std::ranges::any_of(plan.ctes, &LogicalCte::changes))
    return errors::FeatureNotSupported("views must not contain data-modifying statements in WITH");
  ViewDefinition out;
  ASSIGN_OR_RETURN(out.columns, ColumnsOf(plan, names));
  RETURN_IF_ERROR(CheckNoMarker(ToSql(query)));
  ASSIGN_OR_RETURN(StoredSql tree, log.Encode(StoredSql::Form::kQuery, {.query = &query}));
  out.query = WithUses(std::move(tree));
  if (!std::ranges::any_of(out.query.uses, IsTemporary, &StoredQuery::Use::relation))
    RETURN_IF_ERROR(CheckMayStoreTrees(view, "a view"));
  // A view that cannot be read must not be created.
  options.resolutions = nullptr;
  ASSIGN_OR_RETURN(const ast::QueryPtr stored, OpenQuery(out.query, view));
  ASSIGN_OR_RETURN(const LogicalStatement again, BindQueryStatement(*stored, options, view));
  if (!std::ranges::equal(plan.output, again.output, {}, &OutputColumn::type, &OutputColumn::type))
    return errors::FeatureNotSupported("this query cannot be stored with its meaning");
  return out;
}

std::set<DescriptorId> TablesGroupedByKey(const StoredSql& tree) {
  std::set<DescriptorId> tables;
  for (const Reference& one : tree.References()) {
    if (one.kind == Reference::Kind::kGroupedByKey) tables.insert(one.id);
  }
  return tables;
}

SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const StoredQuery& query, CatalogView* view) {
  if (query.text.is_tree() || query.text.bytes().find("GROUP BY") == std::string::npos)
    return TablesGroupedByKey(query.text);
  ASSIGN_OR_RETURN(const StoredQuery converted, UpgradeQuery(query, view));
  return TablesGroupedByKey(converted.text);
}

}  // namespace steno::sql
