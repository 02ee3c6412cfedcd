#include "sql/optimizer/planner.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/binder.h"
#include "sql/binder/change/foreign_keys.h"
#include "sql/binder/change/limit_errors.h"
#include "sql/binder/change/partitions.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/read_columns.h"
#include "sql/optimizer/rules.h"
#include "sql/optimizer/side_effects.h"
#include "sql/plan/read_ordinals.h"

namespace steno::sql {
namespace {

BindOptions BindOptionsOf(const PlanOptions& options) {
  return {.parameter_types = options.parameter_types,
          .settings = options.settings,
          .parameters_allowed = options.parameters_allowed,
          .parameters_are_literals = options.parameters_are_literals,
          .variables = options.variables,
          .checks_access = options.checks_access,
          .granted_table = options.granted_table,
          .row_keys = options.row_keys};
}

// What each execution would have to work out again.
void PrepareScans(PhysicalNode* node) {
  for (const PhysicalPtr& input : node->inputs) PrepareScans(input.get());
  if (node->kind != PhysicalKind::kScan) return;
  auto& scan = static_cast<ScanNode&>(*node);
  scan.reader = std::make_shared<const RowReader>(
      scan.table.get(), scan.table->FindIndex(scan.index_id), OrdinalsRead(scan));
}

SqlStatus AddIndexed(const TableDescriptor& table, CatalogView* view, IndexedColumns* out) {
  const bool has = std::ranges::any_of(table.columns, &ColumnDescriptor::only_in_indexes);
  if (!has || out->contains({table.id, table.as_of})) return {};
  ASSIGN_OR_RETURN(auto values, IndexedValuesOf(table, view->ViewOf(table)));
  out->emplace(std::pair(table.id, table.as_of), std::move(values));
  return {};
}

// For scans through indexes on expressions and partial ones.
SqlStatus AddIndexed(const LogicalNode& node, CatalogView* view, IndexedColumns* out) {
  for (const LogicalPtr& input : node.inputs) RETURN_IF_ERROR(AddIndexed(*input, view, out));
  if (node.kind != LogicalKind::kScan) return {};
  const TableDescriptor& table = *As<LogicalScan>(node).table;
  if (table.tree == nullptr) return AddIndexed(table, view, out);
  for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
    RETURN_IF_ERROR(AddIndexed(*leaf.table, view, out));
  }
  return {};
}

SqlResult<PlanPtr> Finish(LogicalStatement logical, const PlanOptions& options, CatalogView* view) {
  const std::set<std::string> disabled(options.disabled_rules.begin(),
                                       options.disabled_rules.end());
  RETURN_IF_ERROR(CheckComparable(logical));
  // Before the rules, which may prove that a scan is empty and remove it.
  const SideEffects effects = SideEffectsOf(logical);
  const size_t written_ctes = logical.ctes.size();
  const bool has_values = options.values != nullptr && !options.values->parameters.empty() &&
                          FoldParameters(&logical, options.values->parameters);
  RETURN_IF_ERROR(Optimize(&logical, disabled));
  // A deferred init plan may start after the statement's first writes and their cascades.
  const bool reads_late = logical.ctes.size() > written_ctes && !logical.read_only;
  IndexedColumns indexed;
  SqlStatus known;
  ForEachRoot(&logical, [&](const LogicalPtr& root) {
    if (known.has_value()) known = AddIndexed(*root, view, &indexed);
  });
  RETURN_IF_ERROR(known);
  KnownValues values(options.values);
  PhysicalBuilder builder(&logical, &disabled, &options.stats, &values, &indexed, options.methods);
  auto planned = std::make_shared<PlannedStatement>(builder.Build());
  if (options.misses_values != nullptr) *options.misses_values = values.missed();
  if (builder.lost_column() >= 0) {
    return errors::Internal("no part of the plan gives column " +
                            std::to_string(builder.lost_column()));
  }
  if (options.checks_access) planned->bound_for = view->scope().user;
  planned->has_values = has_values;
  if (has_values) planned->cacheable = false;
  planned->dependencies = view->dependencies();
  planned->name_guards = view->name_guards();
  planned->trusts_public = view->has_asked_about_public();
  planned->pruning = PartitionPruning::Of(*planned, builder.TakePartitionScans());
  planned->has_side_effects = effects.any;
  planned->needs_snapshot = effects.needs_snapshot || reads_late;
  planned->calls_non_volatile = effects.calls_non_volatile;
  planned->calls_routines = effects.calls_routines;
  planned->changes_large_objects = effects.changes_large_objects;
  planned->never_waits = effects.never_waits;
  planned->acts_itself = effects.acts_itself;
  planned->owners_of_scanned = effects.owners_of_scanned;
  MarkReadColumns(planned->root.get());
  PrepareScans(planned->root.get());
  return planned;
}

}  // namespace

SqlResult<PlanPtr> PlanStatement(const ast::Statement& statement, const PlanOptions& options,
                                 CatalogView* view) {
  ASSIGN_OR_RETURN(LogicalStatement logical,
                   BindStatement(statement, BindOptionsOf(options), view));
  return Finish(std::move(logical), options, view);
}

SqlResult<PlanPtr> PlanQuery(const ast::Query& query, const PlanOptions& options,
                             CatalogView* view) {
  ASSIGN_OR_RETURN(LogicalStatement logical,
                   BindQueryStatement(query, BindOptionsOf(options), view));
  return Finish(std::move(logical), options, view);
}

PlanPtr PlanTableScan(TablePtr table, std::vector<int> ordinals) {
  auto planned = std::make_shared<PlannedStatement>();
  planned->bound_for = kRootRoleId;
  std::vector<Type> types;
  for (int ordinal : ordinals) {
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    types.push_back(column.type);
    planned->columns.push_back({column.name, column.type, table->id, static_cast<int>(column.id)});
  }
  const auto complete = [&](auto scan) {
    scan->alias = table->name;
    scan->ordinals = std::move(ordinals);
    scan->types = std::move(types);
    scan->rows = kTableRows;
    scan->table = table;
    return scan;
  };
  planned->needs_system_catalog = table->is_virtual;
  planned->server_topics = ServerTopicsOf(table->id);
  if (table->is_virtual) {
    planned->root = complete(std::make_unique<VirtualScanNode>());
  } else {
    auto scan = complete(std::make_unique<ScanNode>());
    scan->index_id = table->primary().id;
    planned->root = std::move(scan);
    // For the table lock. The caller knows the descriptor's version, and guards it.
    planned->dependencies.push_back({.id = table->id,
                                     .version = {},
                                     .kind = Dependency::Kind::kTable,
                                     .tablespace = table->tablespace});
  }
  planned->returns_rows = true;
  return planned;
}

SqlResult<std::vector<int>> ColumnsOfCopy(const TableDescriptor& table,
                                          const std::vector<std::string>& names) {
  std::vector<int> ordinals;
  for (size_t i = 0; names.empty() && i < table.columns.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    const bool usual = !column.hidden && !column.computed && column.state == ElementState::kPublic;
    if (usual) ordinals.push_back(static_cast<int>(i));
  }
  std::set<int> given;
  for (const std::string& name : names) {
    const int ordinal = table.OrdinalOf(std::string_view(name));
    if (ordinal < 0) return errors::UndefinedColumnOfRelation(name, table.name);
    if (table.columns[static_cast<size_t>(ordinal)].computed) {
      return errors::Make(sqlstate::kInvalidColumnReference,
                          "column \"" + name + "\" is a generated column")
          .WithDetail("Generated columns cannot be used in COPY.");
    }
    if (!given.insert(ordinal).second) return errors::DuplicateColumn(name);
    ordinals.push_back(ordinal);
  }
  return ordinals;
}

namespace {

SqlStatus CheckCopyFrom(const TablePtr& table, const std::vector<int>& ordinals,
                        CatalogView* view) {
  RelationUse use{.relation = table, .user = view->scope().user, .queried = false, .inserts = true};
  for (const int ordinal : ordinals) {
    use.inserted.insert(table->columns[static_cast<size_t>(ordinal)].id);
  }
  RETURN_IF_ERROR(CheckUse(view, use));
  BindContext context(view);
  return RefusePolicies(context, use.user, *table, "COPY FROM");
}

}  // namespace

SqlResult<PlannedCopy> PlanCopyFrom(const ast::QualifiedName& table,
                                    const std::vector<std::string>& columns, bool by_user,
                                    CatalogView* view) {
  view->BeginAttempt();
  ASSIGN_OR_RETURN(TablePtr found, view->FindTable(table.catalog, table.schema, table.name));
  ASSIGN_OR_RETURN(found, WithPartitions(found, view));
  if (found->is_virtual) {
    return errors::InsufficientPrivilege("permission denied: \"" + found->name +
                                         "\" is a system catalog");
  }
  RETURN_IF_ERROR(CheckNotWrittenByServer(*found));
  PlannedCopy out;
  out.bound_for = view->scope().user;
  ASSIGN_OR_RETURN(out.ordinals, ColumnsOfCopy(*found, columns));
  if (by_user) RETURN_IF_ERROR(CheckCopyFrom(found, out.ordinals, view));
  const std::set<int> given(out.ordinals.begin(), out.ordinals.end());
  for (size_t i = 0; i < found->columns.size(); ++i) {
    const auto ordinal = static_cast<int>(i);
    if (given.contains(ordinal)) continue;
    ASSIGN_OR_RETURN(ExprPtr value, DefaultOf(WithDomainDefault(found->columns[i], view), view));
    out.defaults.push_back({ordinal, std::move(value)});
  }
  out.insert = std::make_unique<InsertNode>();
  out.insert->table = found;
  ASSIGN_OR_RETURN(out.insert->rules, RulesOf(*found, view));
  std::set<uint32_t> ids;
  for (const int ordinal : given) ids.insert(found->columns[static_cast<size_t>(ordinal)].id);
  if (by_user) RETURN_IF_ERROR(LimitErrors(view, found, ids, &out.insert->rules));
  ASSIGN_OR_RETURN(out.insert->foreign_keys, ForeignKeysOf(view, found, {.inserts = true}));
  out.dependencies = view->dependencies();
  return out;
}

}  // namespace steno::sql
