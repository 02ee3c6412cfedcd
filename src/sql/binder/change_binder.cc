#include "sql/binder/change_binder.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/change/partitions.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/result_name.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/steno_tables.h"

namespace steno::sql {

namespace {

SqlStatus CheckWritable(const TableDescriptor& table) {
  if (table.is_virtual) {
    return errors::InsufficientPrivilege("permission denied: \"" + table.name +
                                         "\" is a system catalog");
  }
  if (IsWrittenByServer(table)) {
    return errors::InsufficientPrivilege("permission denied: \"" + table.name +
                                         "\" is written by the server");
  }
  if (table.is_materialized_view()) {
    return errors::Make(sqlstate::kWrongObjectType,
                        "cannot change materialized view \"" + table.name + "\"");
  }
  return {};
}

ScopeTable EntryOf(const BindContext& context, const ViewTarget& view, const std::string& alias) {
  ScopeTable entry{.alias = alias, .relation = view.name};
  if (alias == view.name) entry.schema = context.view->SchemaName(view.views.front()->schema_id);
  return entry;
}

StoredColumn SourceIn(const ViewTarget& view, const ViewTarget::Column& column,
                      const std::string& alias) {
  return {view.views.front()->id, column.number, alias == view.name};
}

// Returns the id for a column of the view over `row`, and whether it is a new one, which has to be
// computed. Privileges are checked by id, so a second copy of a table's column needs its own.
std::pair<ColumnId, bool> IdOfShown(BindContext* context, const ViewTarget& view,
                                    const ViewTarget::Column& column,
                                    const std::vector<ColumnId>& row, const std::string& alias) {
  if (column.ordinal < 0) {
    return {context->columns.Add(ColumnOfType(column.name, DeclaredTypeOf(*column.value), alias)),
            true};
  }
  const ColumnId id = row[static_cast<size_t>(column.ordinal)];
  const auto first = std::ranges::find(view.columns, column.ordinal, &ViewTarget::Column::ordinal);
  if (first->number == column.number) return {id, false};
  return {context->columns.Add(ColumnInfo(context->columns.Get(id))), true};
}

LogicalPtr WithViewCondition(LogicalPtr rows, ExprPtr condition, bool is_barrier) {
  // The first barrier can guard the scan as a policy does, which lets the scan take the locks.
  if (is_barrier && rows->kind == LogicalKind::kScan && !As<LogicalScan>(*rows).secured) {
    auto& scan = As<LogicalScan>(*rows);
    SplitConjuncts(condition, &scan.filters);
    scan.secured = true;
    return rows;
  }
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = rows->columns;
  filter->predicate = std::move(condition);
  filter->inputs.push_back(std::move(rows));
  if (is_barrier) return WithBarrier(std::move(filter));
  return filter;
}

// The rows of the table that are in the view, under its names.
void ShowThroughView(BindContext* context, const ViewTarget& view, const std::string& alias,
                     BoundFrom* from) {
  const std::vector<ColumnId> row = from->tables[0].columns;
  const auto over_scan = [&](const ExprPtr& e) {
    return RemapColumns(e, [&](int ordinal) { return row[static_cast<size_t>(ordinal)]; });
  };
  ExprList conditions;
  for (const ViewTarget::Level& level : view.levels) {
    conditions.push_back(over_scan(level.condition));
    if (!level.ends_barrier && &level != &view.levels.back()) continue;
    from->plan = WithViewCondition(std::move(from->plan), MakeAnd(std::exchange(conditions, {})),
                                   level.ends_barrier);
  }
  auto project = std::make_unique<LogicalProject>();
  // Unlike a query, a change evaluates a view's column only where it names it.
  project->computes_unused = false;
  for (const ColumnId id : from->plan->columns) {
    project->columns.push_back(id);
    project->exprs.push_back(context->columns.Ref(id));
  }
  Scope scope(from->scope.parent());
  scope.AddTable(EntryOf(*context, view, alias));
  for (const ViewTarget::Column& column : view.columns) {
    const auto [id, is_new] = IdOfShown(context, view, column, row, alias);
    if (is_new) {
      project->columns.push_back(id);
      project->exprs.push_back(over_scan(column.value));
    }
    scope.Add(
        {.name = column.name, .table = alias, .id = id, .source = SourceIn(view, column, alias)});
  }
  project->inputs.push_back(std::move(from->plan));
  from->plan = std::move(project);
  from->scope = std::move(scope);
}

// The rows of a view with INSTEAD OF triggers, as those of a table.
TableInstance InstanceOfView(TablePtr table, std::string alias, const Scope& scope) {
  TableInstance instance{std::move(alias), std::move(table), {}};
  for (const ScopeColumn& column : scope.columns()) instance.columns.push_back(column.id);
  return instance;
}

// Notes what the statement does with each relation from the one that it names down to the table.
void NoteChangeOf(const ChangeTarget& target, std::string_view what, BindContext* context) {
  for (size_t i = target.first_use; i < target.end_use; ++i) {
    RelationUse& use = context->access.uses[i];
    use.queried = false;
    use.inserts = what == "insert into";
    use.updates = what == "update";
    use.deletes = what == "delete from";
    if (i > target.first_use)
      use.read_by_view = target.view->sources[i - target.first_use - 1].read;
  }
}

void KeepNames(const BindContext& context, const ast::QualifiedName& name, const Relation& relation,
               ChangeTarget* target) {
  if (!KeepsColumnNames(context, name.resolved)) return;
  target->named = target->from.scope;
  target->written_name = &name;
  target->relation = relation;
}

bool IsStoredTarget(const ast::QualifiedName& name) {
  return name.schema == kByIdSchema && LastColumnIn(name.name) != 0;
}

// A view with such triggers: they see its rows, and nothing else is written.
SqlResult<ChangeTarget> BindTriggered(BindContext* context, QueryBinder* queries,
                                      const ast::QualifiedName& name, const std::string& alias,
                                      const ViewDescriptor& view, std::string_view what) {
  ChangeTarget target;
  target.is_qualified = IsStoredTarget(name);
  target.user = context->user;
  target.first_use = context->access.uses.size();
  ASSIGN_OR_RETURN(target.from,
                   queries->BindTable(name, {.name = alias, .columns = {}}, name.position));
  // Root's own use is not noted, and what the view reads is not written.
  const size_t own_uses = target.user == kRootRoleId ? 0 : 1;
  target.end_use = std::min(target.first_use + own_uses, context->access.uses.size());
  // An INSERT does not run the view's query.
  if (what.starts_with("insert")) {
    std::vector<RelationUse>& uses = context->access.uses;
    uses.erase(uses.begin() + static_cast<std::ptrdiff_t>(target.end_use), uses.end());
  }
  NoteChangeOf(target, what, context);
  target.instance =
      InstanceOfView(TableOfView(view), target.from.scope.tables()[0].alias, target.from.scope);
  return target;
}

// A dump creates a standard body before the INSTEAD OF triggers that it writes through.
bool IsWrittenByTriggers(const BindContext* context, const ast::QualifiedName& name,
                         const ViewDescriptor& view, std::string_view what) {
  if (HasInsteadOf(view, what)) return true;
  const bool in_standard_body =
      KeepsColumnNames(*context, name.resolved) || name.schema == kByIdSchema;
  return !context->will_run && in_standard_body && !view.updatable;
}

}  // namespace

SqlResult<ChangeTarget> BindTarget(BindContext* context, QueryBinder* queries,
                                   const ast::QualifiedName& name, const std::string& alias,
                                   std::string_view what, bool only) {
  SqlResult<Relation> relation = LookUpRelation(*context, name);
  if (!relation.has_value()) {
    if (IsNeedsLoading(relation.error())) return std::move(relation).error();
    return Positioned(std::move(relation).error(), name.position);
  }
  if (AsSequence(*relation) != nullptr) {
    return errors::Make(sqlstate::kWrongObjectType, "cannot change sequence \"" + name.name + "\"");
  }
  if (context->log != nullptr) context->log->targets[&name] = {IdOf(*relation), NameOf(*relation)};
  if (const ViewPtr view = AsView(*relation);
      view != nullptr && IsWrittenByTriggers(context, name, *view, what)) {
    ASSIGN_OR_RETURN(ChangeTarget triggered,
                     BindTriggered(context, queries, name, alias, *view, what));
    KeepNames(*context, name, *relation, &triggered);
    return triggered;
  }
  ChangeTarget target;
  target.is_qualified = IsStoredTarget(name);
  target.first_use = context->access.uses.size();
  const DescriptorId user = context->user;
  std::string shown = alias;
  if (const ViewPtr view = AsView(*relation)) {
    RETURN_IF_ERROR(CheckMayExpand(*view, *context));
    const Unnoted unnoted(context);
    ASSIGN_OR_RETURN(target.view, ViewTargetOf(*view, what, context));
    // Each is written by the owner of the one that it is seen through.
    for (const ViewPtr& one : target.view->views) {
      context->access.uses.push_back({one, context->user});
      const bool as_invoker = context->view->AccessOf(one->id).as_invoker;
      context->user = as_invoker ? context->invoker : one->owner;
    }
    if (shown.empty()) shown = NameOfItem(name, *relation);
  } else {
    RETURN_IF_ERROR(CheckWritable(*AsTable(*relation)));
  }
  // What a view with triggers reads is not written.
  const size_t own_uses = context->access.uses.size() + (context->user == kRootRoleId ? 0 : 1);
  const ast::Alias as{.name = shown, .columns = {}};
  SqlResult<BoundFrom> from =
      target.view.has_value() ? BindTableOfView(context, queries, *target.view, as, name.position)
                              : queries->BindTable(name, as, name.position, only);
  target.user = std::exchange(context->user, user);
  ASSIGN_OR_RETURN(target.from, std::move(from));
  const bool triggered = target.view.has_value() && target.view->table->is_view;
  if (triggered)
    target.from.tables = {InstanceOfView(target.view->table, shown, target.from.scope)};
  target.instance = target.from.tables[0];
  target.end_use = own_uses;
  NoteChangeOf(target, what, context);
  if (target.view.has_value()) {
    ShowThroughView(context, *target.view, shown, &target.from);
    target.NoteColumns(context, target.from.scope);
    RETURN_IF_ERROR(NameColumns(*context, name, *relation, 0, &target.from.scope));
  }
  KeepNames(*context, name, *relation, &target);
  // MERGE asks about the rows that it changes when it knows what becomes of them.
  if (!triggered && (what == "update" || what == "delete from")) {
    const char command = what == "update" ? 'w' : 'd';
    LogicalNode* scan = target.from.plan.get();
    while (scan->kind != LogicalKind::kScan) scan = scan->inputs[0].get();
    RETURN_IF_ERROR(SecureRows(context, target.user, command, &As<LogicalScan>(*scan)));
  }
  return target;
}

void ChangeTarget::NoteColumns(BindContext* context, const Scope& scope) const {
  if (first_use == end_use || !view.has_value()) return;
  RelationUse& use = context->access.uses[first_use];
  if (AsView(use.relation) == nullptr) return;
  uint32_t number = 0;
  for (const ScopeColumn& column : scope.columns()) use.columns.emplace(column.id, ++number);
}

std::set<uint32_t> ChangeTarget::NumbersOf(const std::set<int>& ordinals) const {
  std::set<uint32_t> numbers;
  if (view.has_value()) {
    for (const ViewTarget::Column& column : view->columns) {
      if (ordinals.contains(column.ordinal)) numbers.insert(column.number);
    }
    return numbers;
  }
  for (const int ordinal : ordinals) {
    numbers.insert(instance.table->columns[static_cast<size_t>(ordinal)].id);
  }
  return numbers;
}

void ChangeTarget::NoteWrites(BindContext* context, std::string_view what,
                              std::set<uint32_t> numbers) const {
  const bool inserts = what == "insert into";
  for (size_t i = first_use; i < end_use; ++i) {
    if (i > first_use) {
      const std::vector<uint32_t>& shown = view->sources[i - first_use - 1].shown;
      for (const uint32_t above : std::exchange(numbers, {})) numbers.insert(shown[above - 1]);
    }
    RelationUse& use = context->access.uses[i];
    (inserts ? use.inserts : use.updates) = true;
    (inserts ? use.inserted : use.updated).insert(numbers.begin(), numbers.end());
  }
}

void ChangeTarget::NoteReads(BindContext* context, std::set<uint32_t> numbers) const {
  if (first_use == end_use) return;
  context->access.uses[first_use].read.merge(numbers);
}

std::string ChangeTarget::PresentName(const BindContext& context,
                                      const std::string& written) const {
  if (!named.has_value()) return written;
  for (const ScopeColumn& column : named->columns()) {
    if (column.name != written || (column.is_new && written_name->resolved != nullptr)) continue;
    NoteColumnUse(context, column.id);
    if (context.log != nullptr) context.log->present_names[&written] = column.field_name();
    return column.field_name();
  }
  return written;
}

SqlResult<int> ChangeTarget::OrdinalOf(const std::string& column, std::string_view what,
                                       int position) const {
  if (view.has_value()) return view->OrdinalOf(column, what, position);
  const int ordinal = instance.table->OrdinalOf(column);
  if (ordinal >= 0) return ordinal;
  return errors::UndefinedColumnOfRelation(column, instance.table->name).At(position);
}

StoredColumn ChangeTarget::SourceOf(std::string_view column) const {
  if (!view.has_value()) {
    const TableDescriptor& table = *instance.table;
    return {table.id, table.columns[static_cast<size_t>(table.OrdinalOf(column))].id};
  }
  const auto shown = std::ranges::find(view->columns, column, &ViewTarget::Column::name);
  return {view->views.front()->id, shown->number};
}

void ChangeTarget::NoteReadable(BindContext* context, const std::vector<ColumnId>& ids) const {
  // The last use is the table's, unless its user may do everything.
  if (first_use != end_use &&
      IdOf(context->access.uses[end_use - 1].relation) == instance.table->id) {
    RelationUse& use = context->access.uses[end_use - 1];
    for (size_t i = 0; i < ids.size(); ++i) {
      use.columns.emplace(ids[i], instance.table->columns[i].id);
    }
  }
}

bool ChangeTarget::IsRead(const BindContext& context) const {
  if (view.has_value() || instance.table->is_view || first_use == end_use) return true;
  return context.reads.HasColumnOf(context.access.uses[first_use]);
}

SqlStatus ChangeTarget::DropReadPolicies(BindContext* context, char command,
                                         LogicalNode* plan) const {
  if (plan->kind == LogicalKind::kScan && plan->columns == instance.columns) {
    auto& scan = As<LogicalScan>(*plan);
    if (!scan.secured) return {};
    scan.filters.clear();
    return SecureRows(context, user, command, &scan);
  }
  for (const LogicalPtr& input : plan->inputs) {
    RETURN_IF_ERROR(DropReadPolicies(context, command, input.get()));
  }
  return {};
}

SqlResult<ExprPtr> ChangeTarget::DefaultFor(int ordinal, CatalogView* catalog) const {
  ColumnDescriptor column =
      WithDomainDefault(instance.table->columns[static_cast<size_t>(ordinal)], catalog);
  if (view.has_value() && view->defaults.contains(ordinal)) {
    if (column.computed || column.identity == 'a') {
      return GeneratedAlways(
          column, "cannot insert a non-DEFAULT value into column \"" + column.name + "\"");
    }
    column.identity = 0;
    column.default_expr = view->defaults.at(ordinal);
  }
  return DefaultOf(column, catalog);
}

SqlResult<ExprPtr> ChangeTarget::DefaultForUpdate(int ordinal, std::string_view name,
                                                  CatalogView* catalog) const {
  ColumnDescriptor column = instance.table->columns[static_cast<size_t>(ordinal)];
  if (!view.has_value() || column.computed || column.identity == 'a') {
    return DefaultFor(ordinal, catalog);
  }
  column.identity = 0;
  column.default_expr = view->views.front()->columns[SourceOf(name).number - 1].default_expr;
  return DefaultOf(WithDomainDefault(column, catalog), catalog);
}

void ChangeTarget::AddToScope(BindContext* context, const std::vector<ColumnId>& ids, Scope* scope,
                              const std::string& alias) {
  NoteReadable(context, ids);
  const std::string& shown = alias.empty() ? instance.alias : alias;
  Scope row;
  if (!view.has_value()) {
    AddRowToScope(*instance.table, shown, ids, &row,
                  context->view->SchemaName(instance.table->schema_id));
  } else {
    row.AddTable(EntryOf(*context, *view, shown));
    for (const ViewTarget::Column& column : view->columns) {
      const auto [id, is_new] = IdOfShown(context, *view, column, ids, shown);
      if (is_new) {
        computed_[id] = RemapColumns(
            column.value, [&](int ordinal) { return ids[static_cast<size_t>(ordinal)]; });
      }
      row.Add({.name = column.name,
               .table = shown,
               .id = id,
               .source = SourceIn(*view, column, shown)});
    }
    NoteColumns(context, row);
  }
  // BindTarget has done the same without an error.
  if (named.has_value()) CHECK(NameColumns(*context, *written_name, relation, 0, &row).has_value());
  scope->AddTable(row.tables()[0]);
  for (const ScopeColumn& column : row.columns()) scope->Add(column);
}

void ChangeTarget::ResolveComputed(ExprList* exprs) const {
  if (computed_.empty()) return;
  for (ExprPtr& e : *exprs) {
    e = Rewrite(e, [&](const ExprPtr& node) -> ExprPtr {
      const auto found =
          node->kind == ExprKind::kColumn ? computed_.find(node->index) : computed_.end();
      return found == computed_.end() ? nullptr : found->second;
    });
  }
}

std::vector<ColumnId> AddRowColumns(BindContext* context, const TableDescriptor& table,
                                    const std::string& alias) {
  std::vector<ColumnId> ids;
  for (const ColumnDescriptor& column : table.columns) {
    ids.push_back(context->columns.Add(ColumnOfTable(table, column, alias)));
  }
  return ids;
}

void AddRowToScope(const TableDescriptor& table, const std::string& alias,
                   const std::vector<ColumnId>& ids, Scope* scope, const std::string& schema) {
  ScopeTable entry{.alias = alias, .relation = table.name, .oid = table.id};
  // An alias that is the table's name is taken for none.
  if (alias == table.name) entry.schema = schema;
  entry.stored = &table;
  if (!ids.empty()) entry.first = ids[0];
  scope->AddTable(std::move(entry));
  for (size_t i = 0; i < ids.size(); ++i) {
    const ColumnDescriptor& column = table.columns[i];
    if (column.hidden || column.state != ElementState::kPublic) continue;
    const StoredColumn source{table.id, column.id, alias == table.name};
    scope->Add({.name = column.name, .table = alias, .id = ids[i], .source = source});
  }
}

SqlStatus BindWhere(BindContext* context, QueryBinder* queries, const ast::ExprPtr& where,
                    BoundFrom* from) {
  if (where == nullptr) return {};
  Pending pending;
  ExprBinder binder(context, &from->scope, queries, &pending, {.construct = "WHERE"});
  ASSIGN_OR_RETURN(ExprPtr condition, binder.BindBool(*where, "WHERE"));
  RETURN_IF_ERROR(queries->AttachWithConditions(&pending, &from->plan, {&condition}));
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = from->plan->columns;
  filter->predicate = std::move(condition);
  filter->inputs.push_back(std::move(from->plan));
  from->plan = std::move(filter);
  return {};
}

SqlStatus BindReturning(BindContext* context, QueryBinder* queries,
                        const std::vector<ast::SelectItem>& items, const Scope& scope,
                        ExprList* exprs, LogicalNode* node, BoundChange* out) {
  Pending pending;
  ExprBinder binder(context, &scope, queries, &pending, {.construct = "RETURNING"});
  const auto add = [&](ExprPtr e, const std::string& name) {
    ColumnInfo info = ColumnOfType(name, DeclaredTypeOf(*e));
    if (e->kind == ExprKind::kColumn) {
      const ColumnInfo& source = context->columns.Get(e->index);
      info.table_id = source.table_id;
      info.column_number = source.column_number;
      info.tablespace = source.tablespace;
    }
    node->columns.push_back(context->columns.Add(std::move(info)));
    out->names.push_back(name);
    exprs->push_back(std::move(e));
  };
  for (const ast::SelectItem& item : items) {
    const bool star =
        item.expr->kind == ast::ExprKind::kColumnRef && ast::As<ast::ColumnRef>(*item.expr).star;
    if (star) {
      const auto& ref = ast::As<ast::ColumnRef>(*item.expr);
      RETURN_IF_ERROR(CheckQualifiers(context->view, ref));
      ASSIGN_OR_RETURN(const std::vector<ScopeColumn> columns, scope.Expand(ref));
      NoteStar(*context, ref, columns, nullptr);
      for (const ScopeColumn& c : columns) {
        if (c.is_new) continue;
        context->reads.columns.push_back(c.id);
        add(context->columns.Ref(c.id), c.name);
        if (context->log != nullptr)
          context->log->NoteOutput(item, c.name,
                                   context->log->NoteColumn(ref, c, scope, exprs->back()));
      }
      continue;
    }
    ASSIGN_OR_RETURN(ExprPtr e, binder.BindTyped(*item.expr));
    add(std::move(e),
        item.label.empty() ? ResultName(*item.expr, &context->star_names) : item.label);
    if (context->log != nullptr) context->log->NoteOutput(item, out->names.back());
  }
  if (pending.subqueries.empty()) return {};
  std::set<ColumnId> used;
  for (const ExprPtr& e : *exprs) CollectColumns(*e, &used);
  for (const auto& [column, subquery] : pending.subqueries) {
    used.erase(column);
    used.merge(FreeColumns(*subquery.plan));
  }
  out->query = std::make_unique<ReturningQuery>();
  out->query->exprs = std::exchange(*exprs, {});
  out->query->columns = std::exchange(node->columns, {});
  out->query->pending = std::move(pending);
  for (const ColumnId id : used) {
    out->query->from.push_back(id);
    exprs->push_back(context->columns.Ref(id));
    node->columns.push_back(context->columns.Add(ColumnInfo(context->columns.Get(id))));
  }
  return {};
}

SqlStatus PlaceReturning(BindContext* context, QueryBinder* queries, BoundChange* change) {
  if (change->query == nullptr) return {};
  ReturningQuery& query = *change->query;
  auto scan = std::make_unique<LogicalCteScan>();
  scan->cte = context->subplans.ctes.size();
  scan->alias = "returned";
  std::map<ColumnId, ColumnId> new_ids;
  for (const ColumnId id : query.from) {
    scan->ordinals.push_back(static_cast<int>(scan->columns.size()));
    scan->columns.push_back(context->columns.Add(ColumnInfo(context->columns.Get(id))));
    new_ids[id] = scan->columns.back();
  }
  LogicalCte member;
  member.name = scan->alias;
  member.columns = change->root->columns;
  member.changes = member.keep = true;
  member.plan = std::move(change->root);
  context->subplans.ctes.push_back(std::move(member));
  const auto rename = [&](ColumnId id) {
    const auto found = new_ids.find(id);
    return found == new_ids.end() ? id : found->second;
  };
  for (ExprPtr& e : query.exprs) e = RemapColumns(e, rename);
  for (auto& [column, subquery] : query.pending.subqueries) {
    RenameColumns(subquery.plan.get(), rename);
  }
  LogicalPtr plan = std::move(scan);
  std::vector<ExprPtr*> slots;
  slots.reserve(query.exprs.size());
  for (ExprPtr& e : query.exprs) slots.push_back(&e);
  RETURN_IF_ERROR(queries->AttachWithConditions(&query.pending, &plan, slots));
  auto project = std::make_unique<LogicalProject>();
  project->columns = query.columns;
  project->exprs = std::move(query.exprs);
  project->inputs.push_back(std::move(plan));
  change->root = std::move(project);
  return {};
}

namespace {

// (a, b) = (SELECT ..)
SqlResult<ExprList> BindValuesOf(ExprBinder* binder, const ast::Assignment& assignment) {
  const auto& query = ast::As<ast::SubqueryExpr>(*assignment.value);
  ASSIGN_OR_RETURN(ExprList values, binder->BindOnlyRow(query));
  if (values.size() == assignment.columns.size()) return values;
  return errors::SyntaxError("number of columns does not match number of values", query.position);
}

// `bound`: the value, where it is; else null. `whole`: the column before, where a part of it is
// assigned to.
SqlResult<ExprPtr> BindAssigned(BindContext* context, ExprBinder* binder, const ast::Expr& value,
                                ExprPtr bound, const ColumnDescriptor& column,
                                const ast::TargetColumn& target, ExprPtr whole) {
  if (value.kind == ast::ExprKind::kDefault) {
    return errors::FeatureNotSupported("cannot set an array element to DEFAULT")
        .At(target.position);
  }
  if (column.identity == 'a' || column.computed) {
    return GeneratedAlways(column, "column \"" + column.name + "\" can only be updated to DEFAULT");
  }
  if (bound == nullptr) {
    ASSIGN_OR_RETURN(bound, binder->Bind(value));
  }
  if (whole != nullptr) return binder->AssignPart(std::move(whole), target, std::move(bound));
  ASSIGN_OR_RETURN(bound, AssignmentCast(*context, std::move(bound), column.name, column.type));
  if (context->log != nullptr) context->log->NoteAssigned(value, bound);
  return bound;
}

// Comes last, because a domain is checked after all parts of a column have been assigned.
SqlResult<std::vector<LogicalAssignment>> CoerceAssigned(BindContext* context,
                                                         const TableDescriptor& table,
                                                         std::vector<LogicalAssignment> all) {
  for (LogicalAssignment& one : all) {
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(one.ordinal)];
    ASSIGN_OR_RETURN(one.value, CoerceToColumn(*context, one.value, column));
  }
  return all;
}

// The column that SET names, as it is.
SqlResult<ExprPtr> ValueBefore(BindContext* context, ExprBinder* binder, const std::string& alias,
                               const ast::TargetColumn& target) {
  ast::ColumnRef column;
  column.names = {alias, target.name};
  column.position = target.position;
  const Unnoted unnoted(context);
  return binder->Bind(column);
}

}  // namespace

SqlError GeneratedAlways(const ColumnDescriptor& column, std::string what) {
  if (column.computed) {
    return errors::Make("428C9", std::move(what))
        .WithDetail("Column \"" + column.name + "\" is a generated column.");
  }
  return errors::Make("428C9", std::move(what))
      .WithDetail("Column \"" + column.name +
                  "\" is an identity column defined as GENERATED ALWAYS.");
}

SqlResult<std::vector<LogicalAssignment>> BindAssignments(BindContext* context, ExprBinder* binder,
                                                          const std::vector<ast::Assignment>& set,
                                                          const ChangeTarget& target_of_set) {
  const TableDescriptor& table = *target_of_set.instance.table;
  std::vector<LogicalAssignment> out;
  std::set<int> seen;
  std::map<int, size_t> in_parts;  // ordinals to members of `out`
  for (const ast::Assignment& assignment : set) {
    const ast::RowExpr* row = nullptr;
    ExprList values;  // those of a subquery
    if (assignment.multiple) {
      const bool is_row = assignment.value->kind == ast::ExprKind::kRow;
      if (is_row) row = &ast::As<ast::RowExpr>(*assignment.value);
      const bool is_query =
          assignment.value->kind == ast::ExprKind::kSubquery &&
          ast::As<ast::SubqueryExpr>(*assignment.value).type == ast::SubqueryExpr::Type::kScalar;
      if (!is_row && !is_query) {
        return errors::FeatureNotSupported(
                   "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() "
                   "expression")
            .At(StartOf(*assignment.value));
      }
      if (is_query && assignment.columns.size() > 1) {
        ASSIGN_OR_RETURN(values, BindValuesOf(binder, assignment));
      }
      if (is_row && std::ranges::any_of(row->fields, [](const auto& f) { return IsStar(*f); })) {
        ASSIGN_OR_RETURN(values, binder->BindFields(*std::exchange(row, nullptr)));
        if (context->log != nullptr) context->log->expanded[assignment.value.get()] = values;
      }
      if (is_row &&
          (row != nullptr ? row->fields.size() : values.size()) != assignment.columns.size()) {
        return errors::SyntaxError("number of columns does not match number of values",
                                   assignment.value->position);
      }
    }
    for (size_t i = 0; i < assignment.columns.size(); ++i) {
      const ast::TargetColumn& target = assignment.columns[i];
      const std::string name = target_of_set.PresentName(*context, target.name);
      ASSIGN_OR_RETURN(const int ordinal, target_of_set.OrdinalOf(name, "update", target.position));
      target_of_set.NoteWrites(context, "update", {target_of_set.SourceOf(name).number});
      const bool part = !target.steps.empty();
      const auto other_part = part ? in_parts.find(ordinal) : in_parts.end();
      if (!seen.insert(ordinal).second && other_part == in_parts.end()) {
        return errors::Make(sqlstate::kSyntaxError,
                            "multiple assignments to same column \"" + target.name + "\"");
      }
      ExprPtr whole;
      if (other_part != in_parts.end()) {
        whole = out[other_part->second].value;
      } else if (part) {
        const size_t reads = context->reads.columns.size();
        ASSIGN_OR_RETURN(whole, ValueBefore(context, binder, target_of_set.instance.alias, target));
        context->reads.columns.resize(reads);  // keeping the other parts needs no SELECT privilege
      }
      const ast::Expr& value = row != nullptr ? *row->fields[i] : *assignment.value;
      ASSIGN_OR_RETURN(ExprPtr bound,
                       value.kind == ast::ExprKind::kDefault && !part
                           ? target_of_set.DefaultForUpdate(ordinal, name, context->view)
                           : BindAssigned(context, binder, value,
                                          values.empty() ? nullptr : std::move(values[i]),
                                          table.columns[static_cast<size_t>(ordinal)], target,
                                          std::move(whole)));
      const size_t at = other_part != in_parts.end() ? other_part->second : out.size();
      if (at == out.size()) out.push_back({ordinal, nullptr});
      if (part) in_parts.emplace(ordinal, at);
      out[at].value = std::move(bound);
    }
  }
  return CoerceAssigned(context, table, std::move(out));
}

}  // namespace steno::sql
