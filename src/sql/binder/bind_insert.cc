#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sql/binder/change/arbiter_parameters.h"
#include "sql/binder/change/arbiter_table.h"
#include "sql/binder/change/foreign_keys.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/project_sets.h"
#include "sql/binder/query/select_parts.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/expr/collate.h"

namespace steno::sql {
namespace {

class InsertBinder {
 public:
  InsertBinder(BindContext* context, QueryBinder* queries, const ast::InsertStatement& statement)
      : context_(*context), queries_(*queries), statement_(statement) {}

  SqlResult<BoundChange> Bind() {
    ASSIGN_OR_RETURN(target_, BindTarget(&context_, &queries_, statement_.table, statement_.alias,
                                         "insert into"));
    table_ = target_.instance.table;
    node_ = std::make_unique<LogicalInsert>();
    node_->table = table_;
    node_->alias = target_.instance.alias;
    RETURN_IF_ERROR(BindColumns());
    ASSIGN_OR_RETURN(LogicalPtr source, BindSource());
    NoteTargets();
    node_->input_columns = source->columns;
    node_->inputs.push_back(std::move(source));
    ASSIGN_OR_RETURN(node_->rules, RulesOf(target_, context_.view));
    const size_t policies_at = node_->rules.checks.size();
    node_->row_columns = AddRowColumns(&context_, *table_, node_->alias);
    if (statement_.on_conflict.has_value()) RETURN_IF_ERROR(BindConflict(*statement_.on_conflict));
    TableChange change{.inserts = true};
    for (const LogicalAssignment& a : node_->conflict_set) change.assigned.insert(a.ordinal);
    ASSIGN_OR_RETURN(node_->foreign_keys, ForeignKeysOf(context_.view, table_, change));
    BoundChange out;
    Scope scope;
    target_.AddToScope(&context_, node_->row_columns, &scope);
    ChangeTarget::RowVersions versions{{}, node_->row_columns};
    if (statement_.on_conflict.has_value() && statement_.on_conflict->update) {
      const ColumnId updated =
          context_.columns.Add({.name = "updated", .table = {}, .type = Type{TypeId::kBool}});
      // Behind the row: whether it was there before, and as what.
      node_->row_columns.push_back(updated);
      scope.SetUpdated(updated);
      versions.old_row = AddRowColumns(&context_, *table_, node_->alias);
      std::ranges::copy(versions.old_row, std::back_inserter(node_->row_columns));
    }
    RETURN_IF_ERROR(target_.AddRowVersions(&context_, statement_.returning,
                                           statement_.returning_names, versions, &scope));
    RETURN_IF_ERROR(BindReturning(&context_, &queries_, statement_.returning, scope,
                                  &node_->returning, node_.get(), &out));
    target_.ResolveComputed(&node_->returning);
    out.has_returning = !statement_.returning.empty();
    const std::optional<ast::OnConflict>& conflict = statement_.on_conflict;
    // A bare DO NOTHING reveals no more than the 23505 of a plain INSERT.
    const bool reads_key =
        conflict.has_value() &&
        (conflict->update || !conflict->arbiter.empty() || !conflict->constraint.empty());
    const bool reads = reads_key || (out.has_returning && target_.IsRead(context_));
    std::vector<CheckConstraint> policies;
    RETURN_IF_ERROR(AddPolicyChecks(&context_, target_.user, 'a', reads, *table_, &policies));
    std::vector<CheckConstraint>& checks = node_->rules.checks;
    checks.insert(checks.begin() + static_cast<ptrdiff_t>(policies_at), policies.begin(),
                  policies.end());
    out.root = std::move(node_);
    return out;
  }

  // For MERGE: the one row of the statement.
  SqlResult<ExprList> BindRow(ChangeTarget* target, ExprBinder* binder) {
    target_ = std::move(*target);
    table_ = target_.instance.table;
    SqlResult<ExprList> row = BindOnlyRow(binder);
    *target = std::move(target_);
    return row;
  }

 private:
  SqlResult<ExprList> BindOnlyRow(ExprBinder* binder) {
    RETURN_IF_ERROR(BindColumns());
    ExprList row;
    if (statement_.source == nullptr) {
      ASSIGN_OR_RETURN(row, FullRow({}));
    } else {
      ASSIGN_OR_RETURN(row, RowOf(ast::As<ast::Values>(*statement_.source->body).rows[0], binder));
    }
    NoteTargets();
    return row;
  }

  std::string NameOfTarget(size_t i) const {
    if (!statement_.columns.empty())
      return target_.PresentName(context_, statement_.columns[i].name);
    // A definition keeps these columns, and so their positions.
    if (target_.named.has_value()) NoteColumnUse(context_, target_.named->columns()[i].id);
    return target_.view.has_value() ? target_.view->columns[i].name : ColumnAt(targets_[i]).name;
  }

  void NoteTargets() {
    ast::Names names;
    std::set<uint32_t> numbers;
    for (size_t i = 0; i < targets_.size(); ++i)
      numbers.insert(target_.SourceOf(names.emplace_back(NameOfTarget(i))).number);
    target_.NoteWrites(&context_, "insert into", std::move(numbers));
    if (context_.log != nullptr && statement_.columns.empty())
      context_.log->inserted[&statement_] = std::move(names);
  }

  // The arbiter is bound in a context of its own, which notes no names.
  SqlStatus NoteArbiterNames(const ast::Expr& e) {
    if (context_.resolutions == nullptr && context_.log == nullptr) return {};
    Scope scope;
    target_.AddToScope(&context_, AddRowColumns(&context_, *table_, node_->alias), &scope);
    Pending pending;
    ExprBinder binder(&context_, &scope, nullptr, &pending, {.construct = "ON CONFLICT"});
    RETURN_IF_ERROR(binder.Bind(e));
    return {};
  }

  // A view may show a column of its table under two names.
  SqlError AssignedTwice(int ordinal) const {
    return errors::SyntaxError(
        "multiple assignments to same column \"" + ColumnAt(ordinal).name + "\"", 0);
  }

  SqlStatus BindColumns() {
    std::map<int, bool> in_parts;
    for (const ast::TargetColumn& column : statement_.columns) {
      ASSIGN_OR_RETURN(const int ordinal,
                       target_.OrdinalOf(target_.PresentName(context_, column.name), "insert into",
                                         column.position));
      const auto [seen, first] = in_parts.emplace(ordinal, !column.steps.empty());
      if (!first && (!seen->second || column.steps.empty())) {
        const auto same_name =
            std::ranges::find(statement_.columns, column.name, &ast::TargetColumn::name);
        if (&*same_name == &column) return AssignedTwice(ordinal);
        return errors::Make(sqlstate::kDuplicateColumn,
                            "column \"" + column.name + "\" specified more than once")
            .At(column.position);
      }
      targets_.push_back(ordinal);
    }
    if (!statement_.columns.empty() || statement_.source == nullptr) return {};
    if (target_.view.has_value()) {
      for (const ViewTarget::Column& column : target_.view->columns) {
        if (column.ordinal < 0) break;
        targets_.push_back(column.ordinal);
      }
      return {};
    }
    for (size_t i = 0; i < table_->columns.size(); ++i) {
      const ColumnDescriptor& column = table_->columns[i];
      if (column.hidden || column.state != ElementState::kPublic) continue;
      targets_.push_back(static_cast<int>(i));
    }
    return {};
  }

  bool IsPart(size_t target) const {
    return !statement_.columns.empty() && !statement_.columns[target].steps.empty();
  }

  // The value for the target after those in `before`. If the target is a part of a column, this is
  // the whole column with the parts so far.
  SqlResult<ExprPtr> Assigned(ExprBinder* binder, const ExprList& before, ExprPtr value) {
    const size_t i = before.size();
    const ColumnDescriptor& column = ColumnAt(targets_[i]);
    if (!IsPart(i)) return AssignmentCast(context_, std::move(value), column.name, column.type);
    ExprPtr whole = MakeNull(column.type);
    for (size_t k = 0; k < i; ++k) {
      if (targets_[k] == targets_[i]) whole = before[k];
    }
    return binder->AssignPart(std::move(whole), statement_.columns[i], std::move(value));
  }

  const ColumnDescriptor& ColumnAt(int ordinal) const {
    return table_->columns[static_cast<size_t>(ordinal)];
  }

  // Also leaves out the columns that get no value.
  SqlStatus FitWidth(size_t width, int position) {
    if (width > targets_.size()) {
      if (target_.view.has_value() && statement_.columns.empty() &&
          width <= target_.view->columns.size()) {
        // The next column of the view is computed.
        RETURN_IF_ERROR(
            target_.OrdinalOf(target_.view->columns[targets_.size()].name, "insert into", 0));
      }
      return errors::SyntaxError("INSERT has more expressions than target columns", position);
    }
    if (width < targets_.size() && !statement_.columns.empty()) {
      return errors::SyntaxError("INSERT has more target columns than expressions",
                                 statement_.columns[width].position);
    }
    targets_.resize(width);
    if (target_.view.has_value() && statement_.columns.empty()) {
      for (const int ordinal : targets_) {
        if (std::ranges::count(targets_, ordinal) > 1) return AssignedTwice(ordinal);
      }
    }
    return {};
  }

  // OVERRIDING USER VALUE.
  bool IgnoresValues(const ColumnDescriptor& column) const {
    return column.identity != 0 &&
           statement_.overriding == ast::InsertStatement::Overriding::kUserValue;
  }

  // 428C9 for a value that only OVERRIDING lets in.
  SqlStatus CheckGenerated(const ColumnDescriptor& column) const {
    if (column.computed) {
      return GeneratedAlways(
          column, "cannot insert a non-DEFAULT value into column \"" + column.name + "\"");
    }
    const bool overrides = statement_.overriding != ast::InsertStatement::Overriding::kNone;
    if (column.identity != 'a' || overrides) return {};
    SqlError error = GeneratedAlways(
        column, "cannot insert a non-DEFAULT value into column \"" + column.name + "\"");
    error.hint = "Use OVERRIDING SYSTEM VALUE to override.";
    return error;
  }

  // A full row: `values` for the first targets, defaults for all else.
  SqlResult<ExprList> FullRow(ExprList values) {
    ExprList row(table_->columns.size());
    for (size_t i = 0; i < values.size(); ++i) {
      row[static_cast<size_t>(targets_[i])] = std::move(values[i]);
    }
    for (size_t i = 0; i < row.size(); ++i) {
      if (row[i] != nullptr) continue;
      ASSIGN_OR_RETURN(row[i], target_.DefaultFor(static_cast<int>(i), context_.view));
      context_.traits.Add(LookupsOf(*row[i]));
    }
    for (size_t i = 0; i < row.size(); ++i) {
      ASSIGN_OR_RETURN(row[i], CoerceToColumn(context_, row[i], table_->columns[i]));
    }
    return row;
  }

  SqlResult<LogicalPtr> BindSource() {
    if (statement_.source == nullptr) return RowsOf({});
    const ast::Query& source = *statement_.source;
    const bool plain_values = source.body->kind == ast::QueryBodyKind::kValues &&
                              !source.with.has_value() && source.order_by.empty() &&
                              source.limit == nullptr && source.offset == nullptr;
    return plain_values ? RowsOf(ast::As<ast::Values>(*source.body).rows) : FromQuery(source);
  }

  struct Cell {
    const ast::Expr* written = nullptr;
    ExprPtr value;  // null: not bound yet
  };
  // `r.*` and `(r).*` stand for the fields of a record. A stored body cannot have the latter.
  SqlResult<std::vector<Cell>> CellsOf(const ast::ExprList& row, ExprBinder* binder) const {
    const bool is_stored = context_.resolutions != nullptr || context_.log != nullptr;
    std::vector<Cell> cells;
    for (const ast::ExprPtr& expr : row) {
      const bool star =
          expr->kind == ast::ExprKind::kColumnRef && ast::As<ast::ColumnRef>(*expr).star;
      if (!star && (is_stored || !ShowsAllFields(*expr))) {
        cells.push_back({expr.get(), nullptr});
        continue;
      }
      ASSIGN_OR_RETURN(std::vector<ExprBinder::NamedField> fields,
                       star ? binder->BindRecordFields(ast::As<ast::ColumnRef>(*expr))
                            : binder->BindAllFields(ast::As<ast::Indirection>(*expr)));
      if (context_.log != nullptr) context_.log->expanded.erase(expr.get());
      for (ExprBinder::NamedField& field : fields) {
        if (context_.log != nullptr) context_.log->expanded[expr.get()].push_back(field.value);
        cells.push_back({expr.get(), std::move(field.value)});
      }
      if (fields.empty()) cells.push_back({expr.get(), nullptr});
    }
    return cells;
  }

  SqlResult<ExprList> RowOf(const ast::ExprList& written, ExprBinder* binder) {
    ASSIGN_OR_RETURN(std::vector<Cell> row, CellsOf(written, binder));
    RETURN_IF_ERROR(
        FitWidth(row.size(),
                 row[std::min(row.size(), targets_.size()) - (row.size() > targets_.size() ? 0 : 1)]
                     .written->position));
    ExprList exprs;
    for (size_t i = 0; i < row.size(); ++i) {
      const ColumnDescriptor& column = ColumnAt(targets_[i]);
      ExprPtr value;
      const bool is_default = row[i].written->kind == ast::ExprKind::kDefault;
      if (!is_default) RETURN_IF_ERROR(CheckGenerated(column));
      if (is_default && IsPart(i)) {
        return errors::FeatureNotSupported("cannot set an array element to DEFAULT")
            .At(statement_.columns[i].position);
      }
      if (is_default || IgnoresValues(column)) {
        ASSIGN_OR_RETURN(value, target_.DefaultFor(targets_[i], context_.view));
      } else {
        value = std::move(row[i].value);
        if (value == nullptr) {
          ASSIGN_OR_RETURN(value, binder->Bind(*row[i].written));
        }
        ASSIGN_OR_RETURN(value, Assigned(binder, exprs, std::move(value)));
        if (context_.log != nullptr && !IsPart(i))
          context_.log->NoteAssigned(*row[i].written, value);
      }
      exprs.push_back(std::move(value));
    }
    return FullRow(std::move(exprs));
  }

  // VALUES take the columns' types; DEFAULT stands for a column's own.
  SqlResult<LogicalPtr> RowsOf(const std::vector<ast::ExprList>& rows) {
    auto values = std::make_unique<LogicalValues>();
    values->columns = AddRowColumns(&context_, *table_, node_->alias);
    Pending pending;
    const Scope nothing;
    ExprBinder binder(&context_, &nothing, &queries_, &pending,
                      {.construct = "VALUES", .allow_sets = rows.size() == 1});
    for (const ast::ExprList& row : rows) {
      if (row.size() != rows[0].size()) {
        return errors::SyntaxError("VALUES lists must all be the same length", row[0]->position);
      }
      const size_t width = targets_.size();
      ASSIGN_OR_RETURN(ExprList full, RowOf(row, &binder));
      // Records in them may have more fields or fewer.
      if (!values->rows.empty() && targets_.size() != width) {
        return errors::SyntaxError("VALUES lists must all be the same length", row[0]->position);
      }
      values->rows.push_back(std::move(full));
    }
    if (rows.empty()) {
      ASSIGN_OR_RETURN(ExprList full, FullRow({}));
      values->rows.push_back(std::move(full));
    }
    if (pending.sets.empty()) return LogicalPtr(std::move(values));
    // A single row is evaluated like a select list.
    auto project = std::make_unique<LogicalProject>();
    project->columns = std::exchange(values->columns, {});
    project->exprs = std::exchange(values->rows[0], {});
    ProjectSets(pending.sets, &project->inputs.emplace_back(std::move(values)));
    return LogicalPtr(std::move(project));
  }

  SqlResult<LogicalPtr> FromQuery(const ast::Query& source) {
    ASSIGN_OR_RETURN(BoundQuery query,
                     queries_.BindQuery(source, nullptr, {.resolve_unknown = false}));
    const size_t width = query.plan->columns.size();
    RETURN_IF_ERROR(FitWidth(width, source.position));
    Pending pending;
    const Scope nothing;
    ExprBinder binder(&context_, &nothing, nullptr, &pending, {.construct = "INSERT"});
    ExprList values;
    for (size_t i = 0; i < width; ++i) {
      const ColumnDescriptor& column = ColumnAt(targets_[i]);
      RETURN_IF_ERROR(CheckGenerated(column));
      if (IgnoresValues(column)) {
        ASSIGN_OR_RETURN(values.emplace_back(), target_.DefaultFor(targets_[i], context_.view));
        continue;
      }
      ExprPtr value = context_.columns.Ref(query.plan->columns[i]);
      value = SourceOf(*query.plan, i, value);
      ASSIGN_OR_RETURN(value, Assigned(&binder, values, std::move(value)));
      values.push_back(std::move(value));
    }
    auto project = std::make_unique<LogicalProject>();
    ASSIGN_OR_RETURN(project->exprs, FullRow(std::move(values)));
    project->columns = AddRowColumns(&context_, *table_, node_->alias);
    project->inputs.push_back(std::move(query.plan));
    return LogicalPtr(std::move(project));
  }

  // The literal or parameter behind a column of undecided type, so that the target decides it;
  // else the column, where the query's text has it.
  static ExprPtr SourceOf(const LogicalNode& plan, size_t column, const ExprPtr& ref) {
    if (ref->type.id == TypeId::kUnknown) return OpenSourceOf(plan, ref);
    if (plan.kind != LogicalKind::kProject) return ref;
    const ExprPtr& source = As<LogicalProject>(plan).exprs[column];
    auto positioned = std::make_shared<Expr>(*ref);
    positioned->position = source->position;
    return positioned;
  }

  // Also below ORDER BY and LIMIT, unless the column is what is sorted by.
  static ExprPtr OpenSourceOf(const LogicalNode& plan, const ExprPtr& ref) {
    ExprPtr found = ref;
    for (const LogicalNode* node = &plan;; node = node->inputs[0].get()) {
      const auto sorts = [&](const std::vector<LogicalSortKey>& keys) {
        return std::any_of(keys.begin(), keys.end(),
                           [&](const LogicalSortKey& key) { return key.column == found->index; });
      };
      if (node->kind == LogicalKind::kProject) {
        const auto& project = As<LogicalProject>(*node);
        const auto it = std::find(project.columns.begin(), project.columns.end(), found->index);
        if (it == project.columns.end()) return ref;
        found = project.exprs[static_cast<size_t>(it - project.columns.begin())];
        if (found->kind != ExprKind::kColumn) return found;
      } else if (node->kind == LogicalKind::kSort) {
        if (sorts(As<LogicalSort>(*node).keys)) return ref;
      } else if (node->kind == LogicalKind::kLimit) {
        if (sorts(As<LogicalLimit>(*node).keys)) return ref;
      } else {
        return ref;
      }
    }
  }

  SqlStatus BindConflict(const ast::OnConflict& conflict) {
    using Action = InsertNode::OnConflict::Action;
    node_->conflict_action = conflict.update ? Action::kUpdate : Action::kNothing;
    RETURN_IF_ERROR(BindArbiter(conflict));
    RETURN_IF_ERROR(RefuseDeferrable([&](const ConstraintDescriptor& c) {
      return (conflict.arbiter.empty() && conflict.constraint.empty()) ||
             std::ranges::count(node_->conflict_indexes, c.index_id) > 0;
    }));
    // INSTEAD OF triggers take the rows, and a view has no keys that they could conflict under.
    if (table_->is_view) node_->conflict_action = Action::kNone;
    if (!conflict.update) return {};
    node_->existing_columns = AddRowColumns(&context_, *table_, node_->alias);
    node_->excluded_columns = AddRowColumns(&context_, *table_, "excluded");
    Scope scope;
    target_.AddToScope(&context_, node_->existing_columns, &scope);
    Scope excluded;
    target_.AddToScope(&context_, node_->excluded_columns, &excluded, "excluded");
    scope.AddTable({.alias = "excluded"});
    for (const ScopeColumn& c : excluded.columns()) scope.Add(c);
    Pending pending;
    ExprBinder binder(&context_, &scope, &queries_, &pending, {.construct = "ON CONFLICT"});
    ASSIGN_OR_RETURN(node_->conflict_set,
                     BindAssignments(&context_, &binder, conflict.set, target_));
    if (target_.view.has_value()) {
      for (const ViewTarget::Level& level : target_.view->levels) {
        node_->rules.checks.push_back(
            {.predicate = level.condition, .view = level.view, .policy = 'v'});
      }
    }
    for (const char rows : {'u', 'w'}) {
      RETURN_IF_ERROR(AddPolicyChecks(&context_, target_.user, rows, /*reads=*/true, *table_,
                                      &node_->rules.checks));
    }
    if (conflict.where != nullptr) {
      ASSIGN_OR_RETURN(node_->conflict_where, binder.BindBool(*conflict.where, "WHERE"));
    }
    if (!pending.subqueries.empty()) {
      return Unsupported("correlated subqueries in ON CONFLICT are", conflict.position);
    }
    const auto resolve = [&](ExprPtr* e) {
      ExprList one = {*e};
      target_.ResolveComputed(&one);
      *e = one[0];
    };
    for (LogicalAssignment& a : node_->conflict_set) resolve(&a.value);
    if (node_->conflict_where != nullptr) resolve(&node_->conflict_where);
    return {};
  }

  // Returns null if the name is not that of a column of the table.
  const ColumnDescriptor* FindArbiterColumn(const std::string& name) const {
    if (!target_.view.has_value()) return table_->FindColumn(name);
    const SqlResult<int> ordinal = target_.view->OrdinalOf(name, "insert into", 0);
    return ordinal.has_value() ? &ColumnAt(*ordinal) : nullptr;
  }

  SqlStatus RefuseDeferrable(
      const std::function<bool(const ConstraintDescriptor&)>& arbitrates) const {
    for (const ConstraintDescriptor& c : table_->constraints) {
      if (!c.deferrable || c.index_id == 0 || !arbitrates(c)) continue;
      return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                          "ON CONFLICT does not support deferrable unique constraints/exclusion "
                          "constraints as arbiters");
    }
    return {};
  }

  SqlStatus BindArbiterConstraint(const ast::OnConflict& conflict) {
    for (const ConstraintDescriptor& c : table_->constraints) {
      const Reference key{Reference::Kind::kKey, table_->id, c.oid};
      const bool is_named = conflict.resolved != nullptr
                                ? std::ranges::count(conflict.resolved->own, key) > 0
                                : c.name == conflict.constraint;
      if (is_named && c.index_id != 0) {
        if (conflict.update && c.kind == ConstraintDescriptor::Kind::kExclusion) {
          return errors::Make(sqlstate::kWrongObjectType,
                              "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        }
        node_->conflict_indexes.push_back(c.index_id);
        NoteResolved(context_, conflict.resolved, key);
        if (context_.log != nullptr) context_.log->present_names[&conflict.constraint] = c.name;
        std::set<int> read;
        for (const uint32_t id : c.column_ids) read.insert(table_->OrdinalOf(id));
        read.erase(-1);
        target_.NoteReads(&context_, target_.NumbersOf(read));
        return {};
      }
    }
    return errors::Make(sqlstate::kUndefinedObject, "constraint \"" + conflict.constraint +
                                                        "\" for table \"" + table_->name +
                                                        "\" does not exist");
  }

  // A cast of a column to its own type is the same key as that column.
  void MoveBareColumns(ExprList* expressions, std::set<uint32_t>* columns) const {
    const auto is_bare = [this](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn && e->type.id == ColumnAt(e->index).type.id;
    };
    for (const ExprPtr& e : *expressions) {
      if (is_bare(e)) columns->insert(ColumnAt(e->index).id);
    }
    std::erase_if(*expressions, is_bare);
  }

  SqlStatus BindArbiter(const ast::OnConflict& conflict) {
    if (!conflict.constraint.empty()) return BindArbiterConstraint(conflict);
    if (conflict.arbiter.empty()) {
      if (!conflict.update) return {};
      return errors::SyntaxError(
          "ON CONFLICT DO UPDATE requires inference specification or constraint name",
          conflict.position);
    }
    const TableDescriptor named = ArbiterTableOf(target_, statement_);
    std::set<uint32_t> wanted;
    std::set<int> read;
    ExprList expressions;
    for (const ast::OnConflict::ArbiterItem& item : conflict.arbiter) {
      if (!item.collation.empty() && !item.expr->is_stored)
        RETURN_IF_ERROR(LookUpCollation(context_, item.collation, item.resolved));
      if (item.expr->kind != ast::ExprKind::kColumnRef) {
        ASSIGN_OR_RETURN(expressions.emplace_back(),
                         BindOnRow(named, *item.expr, Computation::kIndexExpression));
        RETURN_IF_ERROR(NoteArbiterNames(*item.expr));
        continue;
      }
      const std::string name =
          target_.PresentName(context_, ast::As<ast::ColumnRef>(*item.expr).names.back());
      const ColumnDescriptor* found = FindArbiterColumn(name);
      if (found == nullptr) return errors::UndefinedColumn(name).At(item.expr->position);
      const StoredColumn source = target_.SourceOf(name);
      wanted.insert(found->id);
      target_.NoteReads(&context_, {source.number});
    }
    ExprList conditions;
    if (conflict.arbiter_where != nullptr) {
      ASSIGN_OR_RETURN(const ExprPtr where, BindArbiterWhere(named, *conflict.arbiter_where));
      RETURN_IF_ERROR(NoteArbiterNames(*conflict.arbiter_where));
      SplitConjuncts(where, &conditions);
    }
    for (const ExprPtr& e : expressions) CollectColumns(*e, &read);
    for (const ExprPtr& e : conditions) CollectColumns(*e, &read);
    target_.NoteReads(&context_, target_.NumbersOf(read));
    RETURN_IF_ERROR(RefuseDeferrable([&](const ConstraintDescriptor& c) {
      return c.is_deferrable_key() && expressions.empty() &&
             std::set(c.column_ids.begin(), c.column_ids.end()) == wanted;
    }));
    MoveBareColumns(&expressions, &wanted);
    return ChooseArbiters(wanted, expressions, conditions);
  }

  SqlStatus ChooseArbiters(const std::set<uint32_t>& wanted, const ExprList& expressions,
                           const ExprList& conditions) {
    ExprPtr of_first;  // what the first index requires of the parameters; null: nothing
    for (const IndexDescriptor& index : table_->indexes) {
      if (!index.unique || index.state != ElementState::kPublic) continue;
      ASSIGN_OR_RETURN(const bool collates,
                       HasCollationsOf(*statement_.on_conflict, *table_, index, context_));
      if (!collates) continue;
      ExprList values;
      ASSIGN_OR_RETURN(const bool matches,
                       Arbitrates(index, wanted, expressions, conditions, &values));
      if (!matches) continue;
      const ExprPtr required = values.empty() ? nullptr : RequireArbiterValues(std::move(values));
      if (node_->conflict_indexes.empty()) of_first = required;
      const bool is_same = required == nullptr || of_first == nullptr ? required == of_first
                                                                      : Equal(*required, *of_first);
      if (!is_same)
        return Unsupported("choosing among indexes by a parameter in ON CONFLICT is", 0);
      node_->conflict_indexes.push_back(index.id);
    }
    // A dump creates functions before indexes.
    if (node_->conflict_indexes.empty() && context_.will_run) return NoMatchingArbiter();
    if (of_first != nullptr) node_->inputs[0] = FilterOf(std::move(node_->inputs[0]), of_first);
    return {};
  }

  // The result is over the table's ordinals.
  SqlResult<ExprPtr> BindArbiterWhere(const TableDescriptor& table, const ast::Expr& where) {
    SqlResult<ExprPtr> stored = BindOnRow(table, where, Computation::kIndexPredicate);
    // The plan cache runs a statement with its literals if this fails.
    if (stored.has_value() || stored.error().sqlstate != sqlstate::kUndefinedParameter ||
        context_.parameters.are_literals)
      return stored;
    const std::vector<ColumnId> ids = AddRowColumns(&context_, table, table.name);
    Scope scope;
    AddRowToScope(table, table.name, ids, &scope);
    Pending pending;
    ExprBinder binder(&context_, &scope, nullptr, &pending, {.construct = "index predicates"});
    ASSIGN_OR_RETURN(const ExprPtr bound, binder.BindBool(where, "WHERE"));
    std::set<int> used;
    CollectColumns(*bound, &used);
    if (!std::ranges::includes(ids, used)) return NoMatchingArbiter();
    return RemapColumns(
        bound, [&](int id) { return static_cast<int>(std::ranges::find(ids, id) - ids.begin()); });
  }

  SqlResult<ExprPtr> BindOnRow(const TableDescriptor& table, const ast::Expr& expr,
                               Computation what) const {
    ColumnDescriptor column;
    if (what == Computation::kIndexPredicate) column.type = Type{TypeId::kBool};
    RETURN_IF_ERROR(BindComputation(expr, what, table, *context_.settings, &column, context_.view));
    return ComparableComputationOf(column, table, context_.view);
  }

  // Whether the index is over just these columns and expressions, and has all rows for which the
  // conditions hold. `values` gets what that requires of their parameters.
  SqlResult<bool> Arbitrates(const IndexDescriptor& index, const std::set<uint32_t>& wanted,
                             const ExprList& expressions, const ExprList& conditions,
                             ExprList* values) const {
    const auto in = [](const ExprList& list, const Expr& e) {
      const ExprPtr plain = WithoutFieldNames(std::make_shared<const Expr>(e));
      return std::ranges::any_of(
          list, [&](const ExprPtr& other) { return Equal(*WithoutFieldNames(other), *plain); });
    };
    std::set<uint32_t> plain;
    ExprList computed;
    for (const IndexColumn& part : index.columns) {
      const ColumnDescriptor& column = ColumnAt(table_->OrdinalOf(part.column_id));
      if (!column.only_in_indexes()) {
        plain.insert(column.id);
        continue;
      }
      ASSIGN_OR_RETURN(computed.emplace_back(),
                       ComparableComputationOf(column, *table_, context_.view));
    }
    // A target without COLLATE means an index with any collation.
    for (ExprPtr& e : computed) {
      if (IsCollate(*e) && !in(expressions, *e)) e = e->args[0];
    }
    MoveBareColumns(&computed, &plain);
    const bool same =
        plain == wanted &&
        std::ranges::all_of(computed, [&](const ExprPtr& e) { return in(expressions, *e); }) &&
        std::ranges::all_of(expressions, [&](const ExprPtr& e) { return in(computed, *e); });
    if (!same || !index.partial()) return same;
    ASSIGN_OR_RETURN(const ExprPtr predicate,
                     ComparableComputationOf(ColumnAt(table_->OrdinalOf(index.predicate_column)),
                                             *table_, context_.view));
    ExprList needed;
    SplitConjuncts(predicate, &needed);
    return std::ranges::all_of(needed, [&](const ExprPtr& e) {
      return in(conditions, *e) || std::ranges::any_of(conditions, [&](const ExprPtr& written) {
               return MatchesWithParameters(written, e, values);
             });
    });
  }

  BindContext& context_;
  QueryBinder& queries_;
  const ast::InsertStatement& statement_;
  ChangeTarget target_;
  TablePtr table_;
  std::unique_ptr<LogicalInsert> node_;
  std::vector<int> targets_;
};

}  // namespace

SqlResult<BoundChange> BindInsert(BindContext* context, QueryBinder* queries,
                                  const ast::InsertStatement& statement) {
  return InsertBinder(context, queries, statement).Bind();
}

SqlResult<ExprList> BindInsertedRow(BindContext* context, QueryBinder* queries,
                                    const ast::InsertStatement& insert, ChangeTarget* target,
                                    ExprBinder* binder) {
  return InsertBinder(context, queries, insert).BindRow(target, binder);
}

}  // namespace steno::sql
