// MERGE: the rows of the source, each with the row of the target that matches it, or with none; and
// what becomes of them.
#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/change/foreign_keys.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/combine.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/table_codec.h"

namespace steno::sql {
namespace {

using Action = ast::MergeWhen::Action;

class MergeBinder {
 public:
  MergeBinder(BindContext* context, QueryBinder* queries, const ast::MergeStatement& statement)
      : context_(*context), queries_(*queries), statement_(statement) {}

  SqlResult<BoundChange> Bind() {
    RETURN_IF_ERROR(RefuseViews());
    ASSIGN_OR_RETURN(target_, BindTarget(&context_, &queries_, statement_.table, statement_.alias,
                                         "merge into", statement_.only));
    const TablePtr table = target_.instance.table;
    RETURN_IF_ERROR(CheckOrder());
    node_ = std::make_unique<LogicalMerge>();
    node_->table = table;
    node_->alias = target_.instance.alias;
    node_->old_columns = target_.instance.columns;
    ASSIGN_OR_RETURN(LogicalPtr input, BindInput());
    for (const ast::MergeWhen& when : statement_.whens) RETURN_IF_ERROR(BindWhen(when));
    ExprList exprs;
    ForEachColumnExpr(*node_, [&](ExprPtr& e) { exprs.push_back(e); });
    RETURN_IF_ERROR(queries_.Attach(&pending_, &input, exprs));
    ASSIGN_OR_RETURN(node_->rules, RulesOf(target_, context_.view));
    BoundChange out;
    if (!statement_.returning.empty()) RETURN_IF_ERROR(BindReturned(&out));
    for (const char rows : AskedRows()) {
      const bool reads =
          rows == 'w' || (rows == 'a' && out.has_returning && target_.IsRead(context_));
      RETURN_IF_ERROR(
          AddPolicyChecks(&context_, target_.user, rows, reads, *table, &node_->rules.checks));
    }
    ASSIGN_OR_RETURN(node_->foreign_keys, ForeignKeysOf(context_.view, table, change_));
    node_->inputs.push_back(std::move(input));
    out.root = std::move(node_);
    return out;
  }

 private:
  SqlStatus RefuseViews() {
    const ast::QualifiedName& name = statement_.table;
    const SqlResult<Relation> relation = LookUpRelation(context_, name);
    if (!relation.has_value() || AsView(*relation) == nullptr) return {};
    return errors::FeatureNotSupported("cannot execute MERGE on relation \"" + name.name + "\"")
        .WithDetail("This operation is not supported for views.");
  }

  // As in CheckConstraint::policy.
  std::string AskedRows() const {
    std::string rows;
    if (change_.inserts) rows += 'a';
    if (!change_.assigned.empty()) rows += "uw";
    if (change_.deletes) rows += 'd';
    return rows;
  }

  // Behind a WHEN without a condition no other of its kind is ever asked.
  SqlStatus CheckOrder() const {
    std::set<std::pair<bool, bool>> ended;
    for (const ast::MergeWhen& when : statement_.whens) {
      if (ended.contains({when.matched, when.by_source})) {
        return errors::SyntaxError(
            "unreachable WHEN clause specified after unconditional WHEN clause", 0);
      }
      if (when.condition == nullptr) ended.emplace(when.matched, when.by_source);
    }
    return {};
  }

  SqlResult<LogicalPtr> BindInput() {
    ASSIGN_OR_RETURN(BoundFrom source,
                     queries_.BindFromList(statement_.source, BoundFrom(), nullptr));
    if (source.scope.HasTable(node_->alias)) {
      return errors::Make(sqlstate::kDuplicateAlias,
                          "name \"" + node_->alias + "\" specified more than once")
          .WithDetail("The name is used both as MERGE target table and data source.");
    }
    source_ = std::move(source.scope);
    unseen_ = target_.from.scope;
    source_.set_unseen(&unseen_);
    unseen_.set_unseen(&source_);
    RETURN_IF_ERROR(both_.Append(unseen_));
    RETURN_IF_ERROR(both_.Append(source_));
    ExprBinder binder(&context_, &both_, &queries_, &pending_, {.construct = "JOIN conditions"});
    ASSIGN_OR_RETURN(ExprPtr condition, binder.BindBool(*statement_.on, "JOIN/ON"));
    if (!pending_.subqueries.empty()) {
      return Unsupported("correlated subqueries in the condition of MERGE are",
                         statement_.on->position);
    }
    const bool adds = std::ranges::any_of(statement_.whens,
                                          [](const ast::MergeWhen& when) { return !when.matched; });
    JoinType type = adds ? JoinType::kLeft : JoinType::kInner;
    if (std::ranges::any_of(statement_.whens, &ast::MergeWhen::by_source)) {
      type = adds ? JoinType::kFull : JoinType::kRight;
      source.plan = WithPresence(std::move(source.plan));
    }
    return CombineSides(type, std::move(source.plan), std::move(target_.from.plan),
                        std::move(condition), statement_.position);
  }

  LogicalPtr WithPresence(LogicalPtr source) {
    auto project = std::make_unique<LogicalProject>();
    project->columns = source->columns;
    for (const ColumnId id : source->columns) project->exprs.push_back(context_.columns.Ref(id));
    has_source_ =
        context_.columns.Add({.name = "present", .table = {}, .type = Type{TypeId::kBool}});
    project->columns.push_back(has_source_);
    project->exprs.push_back(MakeBool(true));
    project->inputs.push_back(std::move(source));
    return project;
  }

  SqlStatus BindReturned(BoundChange* out) {
    std::vector<ColumnId>& ids = node_->row_columns;
    ids = AddRowColumns(&context_, *node_->table, node_->alias);
    const ChangeTarget::RowVersions versions{node_->old_columns,
                                             AddRowColumns(&context_, *node_->table, node_->alias)};
    Scope scope;
    RETURN_IF_ERROR(scope.Append(source_));
    if (has_source_ >= 0) scope.SetAbsentWithout(has_source_);
    target_.AddToScope(&context_, ids, &scope);
    RETURN_IF_ERROR(target_.AddRowVersions(&context_, statement_.returning,
                                           statement_.returning_names, versions, &scope));
    ids.insert(ids.end(), versions.new_row.begin(), versions.new_row.end());
    ids.push_back(
        context_.columns.Add({.name = "merge_action", .table = {}, .type = Type{TypeId::kText}}));
    context_.merge_action = ids.back();
    const SqlStatus bound = BindReturning(&context_, &queries_, statement_.returning, scope,
                                          &node_->returning, node_.get(), out);
    context_.merge_action = -1;
    out->has_returning = true;
    RETURN_IF_ERROR(bound);
    ResolveComputed(versions.new_row);
    return {};
  }

  // The target's own columns are those of the new row, or after a DELETE of the old one.
  void ResolveComputed(const std::vector<ColumnId>& new_row) {
    target_.ResolveComputed(&node_->returning);
    ExprList values;
    for (const ColumnId id : new_row) values.push_back(context_.columns.Ref(id));
    target_.ResolveComputed(&values);
    for (size_t i = 0; i < values.size(); ++i) {
      if (values[i]->kind == ExprKind::kColumn) continue;
      const ExprPtr& new_key = values[static_cast<size_t>(RowKeyOrdinals(*node_->table)[0])];
      auto choice = std::make_shared<Expr>();
      choice->kind = ExprKind::kCase;
      choice->type = values[i]->type;
      choice->args = {MakeIsNull(new_key), context_.columns.Ref(node_->old_columns[i]), values[i]};
      const auto replace = [&](const ExprPtr& e) -> ExprPtr {
        return e->kind == ExprKind::kColumn && e->index == node_->row_columns[i] ? choice : nullptr;
      };
      for (ExprPtr& e : node_->returning) e = Rewrite(e, replace);
    }
  }

  SqlStatus BindWhen(const ast::MergeWhen& when) {
    const Scope& scope = when.by_source ? unseen_ : when.matched ? both_ : source_;
    LogicalMerge::When out;
    out.matched = when.matched;
    if (when.condition != nullptr) {
      ExprBinder binder(&context_, &scope, &queries_, &pending_,
                        {.construct = "MERGE WHEN conditions"});
      ASSIGN_OR_RETURN(out.condition, binder.BindBool(*when.condition, "WHEN"));
    }
    if (when.matched && has_source_ >= 0) {
      ExprList conditions = {MakeIsNull(context_.columns.Ref(has_source_), !when.by_source)};
      if (out.condition != nullptr) conditions.push_back(std::move(out.condition));
      out.condition = MakeAnd(std::move(conditions));
    }
    switch (when.action) {
      case Action::kNothing:
        break;
      case Action::kDelete:
        out.action = MergeNode::Action::kDelete;
        change_.deletes = true;
        for (size_t i = target_.first_use; i < target_.end_use; ++i)
          context_.access.uses[i].deletes = true;
        break;
      case Action::kUpdate: {
        out.action = MergeNode::Action::kUpdate;
        ExprBinder binder(&context_, &scope, &queries_, &pending_, {.construct = "UPDATE"});
        ASSIGN_OR_RETURN(out.values, BindAssignments(&context_, &binder, when.set, target_));
        for (const LogicalAssignment& a : out.values) change_.assigned.insert(a.ordinal);
        break;
      }
      case Action::kInsert: {
        out.action = MergeNode::Action::kInsert;
        change_.inserts = true;
        ExprBinder binder(&context_, &scope, &queries_, &pending_, {.construct = "VALUES"});
        ASSIGN_OR_RETURN(ExprList row,
                         BindInsertedRow(&context_, &queries_, *when.insert, &target_, &binder));
        for (size_t i = 0; i < row.size(); ++i) {
          out.values.push_back({static_cast<int>(i), std::move(row[i])});
        }
        break;
      }
    }
    node_->whens.push_back(std::move(out));
    return {};
  }

  BindContext& context_;
  QueryBinder& queries_;
  const ast::MergeStatement& statement_;
  ChangeTarget target_;
  Scope source_;
  Scope unseen_;  // the target alone
  Scope both_;
  Pending pending_;
  ColumnId has_source_ = -1;  // NULL for a row of the target that no row of the source matches
  TableChange change_;
  std::unique_ptr<LogicalMerge> node_;
};

}  // namespace

SqlResult<BoundChange> BindMerge(BindContext* context, QueryBinder* queries,
                                 const ast::MergeStatement& statement) {
  return MergeBinder(context, queries, statement).Bind();
}

}  // namespace steno::sql
