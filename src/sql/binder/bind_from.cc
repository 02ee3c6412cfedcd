#include <algorithm>
#include <map>
#include <utility>

#include "sql/binder/change/partitions.h"
#include "sql/binder/check_access.h"
#include "sql/binder/combine.h"
#include "sql/binder/locking.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query/table_sample.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"

namespace steno::sql {
namespace {

SqlError TooManyAliases(const LogicalScan& scan, const ast::Alias& alias, size_t named) {
  return errors::Make(sqlstate::kInvalidColumnReference,
                      "table \"" + scan.alias + "\" has " + std::to_string(named) +
                          " columns available but " + std::to_string(alias.columns.size()) +
                          " columns specified");
}

}  // namespace

SqlResult<BoundFrom> QueryBinder::BindFromList(const std::vector<ast::TableRefPtr>& from,
                                               BoundFrom first, const Scope* parent) {
  BoundFrom out{std::move(first.plan), Scope(parent), std::move(first.tables)};
  RETURN_IF_ERROR(out.scope.Append(first.scope));
  int height = out.plan == nullptr ? 0 : TreeHeight(*out.plan);
  for (const ast::TableRefPtr& ref : from) {
    ASSIGN_OR_RETURN(BoundFrom item, BindTableRef(*ref, parent, &out.scope, /*nullable=*/false));
    height = std::max(height, TreeHeight(*item.plan)) + 1;
    if (out.plan == nullptr) {
      out.plan = std::move(item.plan);
      out.joins = item.joins;
    } else {
      out.joins = std::max(out.joins, item.joins) + 1;
      RETURN_IF_ERROR(context_.limits.AddJoin(out.plan->columns.size() + item.plan->columns.size(),
                                              out.joins, height));
      ASSIGN_OR_RETURN(out.plan, CombineSides(JoinType::kInner, std::move(out.plan),
                                              std::move(item.plan), nullptr, ref->position));
    }
    RETURN_IF_ERROR(out.scope.Append(item.scope));
    std::move(item.tables.begin(), item.tables.end(), std::back_inserter(out.tables));
  }
  if (out.plan == nullptr) {
    auto values = std::make_unique<LogicalValues>();
    values->rows.emplace_back();
    out.plan = std::move(values);
  }
  return out;
}

SqlResult<BoundFrom> QueryBinder::BindTableRef(const ast::TableRef& ref, const Scope* outer,
                                               const Scope* lateral, bool nullable) {
  if (context_.log == nullptr) return BindRef(ref, outer, lateral, nullable);
  ASSIGN_OR_RETURN(BoundFrom from, BindRef(ref, outer, lateral, nullable));
  context_.log->NoteMember(ref, from.scope, context_.columns);
  return from;
}

SqlResult<BoundFrom> QueryBinder::BindRef(const ast::TableRef& ref, const Scope* outer,
                                          const Scope* lateral, bool nullable) {
  switch (ref.kind) {
    case ast::TableRefKind::kTable:
      return BindNamed(ast::As<ast::TableName>(ref), outer);
    case ast::TableRefKind::kSubquery:
      return BindSubqueryRef(ast::As<ast::SubqueryRef>(ref), outer, lateral);
    case ast::TableRefKind::kFunction:
      return BindFunctionRef(ast::As<ast::FunctionRef>(ref), lateral);
    case ast::TableRefKind::kJoin:
      return BindJoin(ast::As<ast::Join>(ref), outer, lateral, nullable);
  }
  return errors::Internal("unknown kind of table reference");
}

SqlResult<BoundFrom> QueryBinder::BindNamed(const ast::TableName& ref, const Scope*) {
  if (ref.name.schema.empty()) {
    for (size_t i = ctes_.size(); i-- > 0;) {
      if (ctes_[i].definition->name != ref.name.name) continue;
      ASSIGN_OR_RETURN(BoundFrom member, BindCte(i, ref.alias, ref.position));
      if (ref.sample.has_value()) {
        RETURN_IF_ERROR(AddSample(&context_, *ref.sample, ref.position, &member));
      }
      return member;
    }
  }
  if (ref.name.schema.empty()) {
    ASSIGN_OR_RETURN(std::optional<BoundFrom> rows, BindVariableRows(ref));
    if (rows.has_value()) return *std::move(rows);
  }
  SqlResult<BoundFrom> table = BindTable(ref.name, ref.alias, ref.position, ref.only);
  if (table.has_value() && ref.sample.has_value()) {
    RETURN_IF_ERROR(AddSample(&context_, *ref.sample, ref.position, &*table));
  }
  return table;
}

namespace {

SqlStatus CheckHasHistory(const Relation& relation, int position) {
  const TablePtr table = AsTable(relation);
  if (AsSequence(relation) != nullptr) {
    return errors::FeatureNotSupported("sequences cannot be read AS OF SYSTEM TIME").At(position);
  }
  if (table == nullptr || !table->is_virtual) return {};
  return errors::FeatureNotSupported("a query cannot read system catalogs AS OF SYSTEM TIME")
      .WithHint("Use BEGIN AS OF SYSTEM TIME.")
      .At(position);
}

// A column that a subquery returns twice needs two ids: grouping sets make one of them NULL.
LogicalPtr WithDistinctColumns(LogicalPtr plan, ColumnTable* columns) {
  std::set<ColumnId> seen(plan->columns.begin(), plan->columns.end());
  if (seen.size() == plan->columns.size()) return plan;
  seen.clear();
  auto project = std::make_unique<LogicalProject>();
  for (const ColumnId id : plan->columns) {
    project->exprs.push_back(columns->Ref(id));
    project->columns.push_back(seen.insert(id).second ? id
                                                      : columns->Add(ColumnInfo(columns->Get(id))));
  }
  project->inputs.push_back(std::move(plan));
  return project;
}

// A stored query does not see the columns that were added after its definition.
SqlStatus KeepNamesOfColumns(const BindContext& context, const ast::QualifiedName& name,
                             const Relation& relation, size_t aliased, Scope* scope) {
  const bool is_text = name.resolved == nullptr && name.schema == kByIdSchema;
  const uint32_t last = is_text ? LastColumnIn(name.name) : 0;
  if (last != 0) scope->HideColumnsAfter(last);
  return NameColumns(context, name, relation, aliased, scope);
}

// In a stored tree a relation keeps its name, and its columns get their aliases by their ids.
ast::Alias AliasOfItem(const ast::QualifiedName& name, const Relation& relation, ast::Alias alias) {
  if (name.resolved == nullptr) return alias;
  if (alias.name.empty() && NameOfItem(name, relation) != NameOf(relation))
    alias.name = NameOfItem(name, relation);
  if (AsSequence(relation) == nullptr) alias.columns.clear();
  return alias;
}

std::map<ColumnId, uint32_t> NumbersOfColumns(const Scope& scope) {
  std::map<ColumnId, uint32_t> numbers;
  uint32_t number = 0;
  for (const ScopeColumn& column : scope.columns()) numbers.emplace(column.id, ++number);
  return numbers;
}

SqlStatus CheckReadable(const TableDescriptor& table, bool will_run) {
  if (will_run && !table.populated) {
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        "materialized view \"" + table.name + "\" has not been populated")
        .WithHint("Use the REFRESH MATERIALIZED VIEW command.");
  }
  return CheckCurrentKeys(table, /*writes=*/false);
}

}  // namespace

SqlResult<BoundFrom> QueryBinder::BindTable(const ast::QualifiedName& name,
                                            const ast::Alias& written, int position, bool only) {
  if (context_.view == nullptr) return errors::UndefinedTable(name.name).At(position);
  SqlResult<Relation> found = LookUpRelation(context_, name);
  if (!found.has_value() && IsNeedsLoading(found.error())) return std::move(found).error();
  if (!found.has_value()) return Positioned(std::move(found).error(), position);
  if (!context_.view->as_of().empty()) RETURN_IF_ERROR(CheckHasHistory(*found, position));
  const ast::Alias alias = AliasOfItem(name, *found, written);
  const size_t use = context_.access.uses.size();
  if (context_.user != kRootRoleId) context_.access.uses.push_back({*found, context_.user});
  if (AsSequence(*found) != nullptr) context_.reads.relations.push_back(*found);
  if (const SequencePtr sequence = AsSequence(*found)) return BindSequence(*sequence, alias);
  if (const ViewPtr view = AsView(*found)) {
    ASSIGN_OR_RETURN(BoundFrom shown, BindView(*view, alias, position));
    if (context_.user != kRootRoleId) {
      // FOR UPDATE goes down to the tables, and is for who may change the view, too.
      const std::string& shown_as = alias.name.empty() ? view->name : alias.name;
      context_.access.uses[use].updates = !LockingInside(from_locking_, shown_as).empty();
      context_.access.uses[use].columns = NumbersOfColumns(shown.scope);
    }
    RETURN_IF_ERROR(KeepNamesOfColumns(context_, name, *found, alias.columns.size(), &shown.scope));
    return shown;
  }
  const Partitions which = only ? Partitions::kNone : Partitions::kPrunable;
  ASSIGN_OR_RETURN(
      const TablePtr table,
      WithPartitions(WithVersionIfRead(AsTable(*found), *context_.view), context_.view, which));
  RETURN_IF_ERROR(CheckReadable(*table, context_.will_run));
  context_.reads.relations.emplace_back(table);
  if (table->is_virtual) context_.traits.needs_system_catalog = true;
  context_.traits.server_topics |= ServerTopicsOf(table->id);
  auto scan = std::make_unique<LogicalScan>();
  scan->table = table;
  scan->alias = alias.name.empty() ? table->name : alias.name;
  BoundFrom out;
  ScopeTable entry{.alias = scan->alias, .relation = table->name, .oid = table->id};
  if (alias.name.empty()) entry.schema = context_.view->SchemaName(table->schema_id);
  entry.stored = table.get();
  entry.first = static_cast<ColumnId>(context_.columns.size());
  size_t named = 0;
  for (size_t i = 0; i < table->columns.size(); ++i) {
    const ColumnDescriptor& column = table->columns[i];
    const ColumnId id = context_.columns.Add(ColumnOfTable(*table, column, scan->alias));
    scan->columns.push_back(id);
    scan->ordinals.push_back(static_cast<int>(i));
    if (context_.user != kRootRoleId) context_.access.uses[use].columns.emplace(id, column.id);
    if (table->is_virtual && column.not_null) entry.present = id;
    if (column.hidden || column.state != ElementState::kPublic) continue;
    const std::string& shown = named < alias.columns.size() ? alias.columns[named] : column.name;
    ++named;
    ScopeColumn named_column = {.name = shown, .table = scan->alias, .id = id};
    if (shown == column.name) {
      // An alias stays when the column is renamed.
      named_column.source = {table->id, named <= alias.columns.size() ? 0 : column.id,
                             alias.name.empty()};
    }
    out.scope.Add(std::move(named_column));
  }
  if (!table->is_virtual) entry.present = entry.first + RowKeyOrdinals(*table)[0];
  out.scope.AddTable(std::move(entry));
  if (named < alias.columns.size()) return TooManyAliases(*scan, alias, named);
  RETURN_IF_ERROR(KeepNamesOfColumns(context_, name, *found, alias.columns.size(), &out.scope));
  out.tables.push_back({scan->alias, table, scan->columns});
  RETURN_IF_ERROR(SecureRows(&context_, 'r', scan.get()));
  out.plan = std::move(scan);
  return out;
}

// SELECT last_value, log_cnt, is_called FROM sequence.
BoundFrom QueryBinder::BindSequence(const SequenceDescriptor& sequence, const ast::Alias& alias) {
  const std::string name = alias.name.empty() ? sequence.name : alias.name;
  const ExprPtr id = MakeConstant(Type{TypeId::kRegClass}, Datum::Int(sequence.id));
  // In a view, the privileges of its owner count.
  const ExprPtr reader = MakeConstant(
      Type{TypeId::kOid}, Datum::Int(context_.user == context_.invoker ? 0 : context_.user));
  const auto ask = [&](const FunctionDef* function) {
    return MakeFunction(function, Type{function->result}, {id, reader});
  };
  auto values = std::make_unique<LogicalValues>();
  ExprList& row = values->rows.emplace_back();
  BoundFrom out;
  out.scope.AddTable({.alias = name, .relation = sequence.name, .oid = sequence.id});
  const auto add = [&](std::string column, ExprPtr value) {
    const size_t at = row.size();
    const ColumnId column_id =
        context_.columns.Add({.name = column, .table = name, .type = value->type});
    values->columns.push_back(column_id);
    row.push_back(std::move(value));
    if (at < alias.columns.size()) column = alias.columns[at];
    out.scope.Add({.name = std::move(column),
                   .table = name,
                   .id = column_id,
                   .source = {sequence.id, 0, alias.name.empty()}});
  };
  add("last_value", ask(SequenceValueFunction()));
  add("log_cnt", MakeConstant(Type{TypeId::kInt8}, Datum::Int(0)));
  add("is_called", ask(SequenceIsCalledFunction()));
  out.plan = std::move(values);
  return out;
}

SqlResult<BoundFrom> QueryBinder::Derived(BoundQuery query, const std::string& name,
                                          const std::vector<std::string>& column_names,
                                          int position) {
  BoundFrom out;
  if (!name.empty()) out.scope.AddTable({.alias = name});
  if (column_names.size() > query.names.size()) {
    return errors::Make(sqlstate::kInvalidColumnReference,
                        "table \"" + name + "\" has " + std::to_string(query.names.size()) +
                            " columns available but " + std::to_string(column_names.size()) +
                            " columns specified");
  }
  query.plan = WithDistinctColumns(std::move(query.plan), &context_.columns);
  for (size_t i = 0; i < query.names.size(); ++i) {
    const bool renamed = i < column_names.size() && !column_names[i].empty();
    out.scope.Add({.name = renamed ? column_names[i] : query.names[i],
                   .table = name,
                   .id = query.plan->columns[i]});
  }
  out.plan = std::move(query.plan);
  return out;
}

SqlResult<BoundFrom> QueryBinder::BindSubqueryRef(const ast::SubqueryRef& ref, const Scope* outer,
                                                  const Scope* lateral) {
  Options options;
  options.locking = LockingInside(from_locking_, ref.alias.name);
  Scope around(outer);
  around.set_unseen(lateral);
  ASSIGN_OR_RETURN(BoundQuery query,
                   BindQuery(*ref.query, ref.lateral ? lateral : &around, std::move(options)));
  if (ref.one_column && query.names.size() != 1) {
    return errors::SyntaxError("subquery must return only one column", ref.position);
  }
  ASSIGN_OR_RETURN(BoundFrom out,
                   Derived(std::move(query), ref.alias.name, ref.alias.columns, ref.position));
  if (ref.resolved == nullptr || ref.resolved->own.empty()) return out;
  // It stands for a relation: see QueryForEachRow.
  std::vector<NamedOrigin> origins;
  for (uint32_t i = 0; i < out.scope.columns().size(); ++i)
    origins.push_back({{Reference::Kind::kPlace, i}, {}});
  RETURN_IF_ERROR(NameColumns(context_, ref.resolved, std::move(origins), 0, &out.scope));
  return out;
}

}  // namespace steno::sql
