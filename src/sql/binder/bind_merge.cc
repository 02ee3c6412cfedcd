// MERGE: the rows of the source, each with the row of the target that matches it, or with none; and
// what becomes of them.
#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/combine.h"
#include "sql/binder/foreign_keys.h"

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
    ForEachExpr(*node_, [&](ExprPtr& e) { exprs.push_back(e); });
    RETURN_IF_ERROR(queries_.Attach(&pending_, &input, exprs));
    ASSIGN_OR_RETURN(node_->rules, RulesOf(target_, context_.view));
    for (const char rows : AskedRows()) {
      RETURN_IF_ERROR(AddPolicyChecks(&context_, target_.user, rows, /*reads=*/rows == 'w', *table,
                                      &node_->rules.checks));
    }
    ASSIGN_OR_RETURN(node_->foreign_keys, ForeignKeysOf(context_.view, table, change_));
    node_->inputs.push_back(std::move(input));
    return BoundChange{.root = std::move(node_), .names = {}};
  }

 private:
  SqlStatus RefuseViews() {
    const ast::QualifiedName& name = statement_.table;
    const SqlResult<Relation> relation =
        context_.view->FindRelation(name.catalog, name.schema, name.name);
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
    bool ended[2] = {false, false};
    for (const ast::MergeWhen& when : statement_.whens) {
      if (ended[when.matched ? 1 : 0]) {
        return errors::SyntaxError(
            "unreachable WHEN clause specified after unconditional WHEN clause", 0);
      }
      ended[when.matched ? 1 : 0] = when.condition == nullptr;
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
    return CombineSides(adds ? JoinType::kLeft : JoinType::kInner, std::move(source.plan),
                        std::move(target_.from.plan), std::move(condition), statement_.position);
  }

  SqlStatus BindWhen(const ast::MergeWhen& when) {
    const Scope& scope = when.matched ? both_ : source_;
    LogicalMerge::When out;
    out.matched = when.matched;
    if (when.condition != nullptr) {
      ExprBinder binder(&context_, &scope, &queries_, &pending_,
                        {.construct = "MERGE WHEN conditions"});
      ASSIGN_OR_RETURN(out.condition, binder.BindBool(*when.condition, "WHEN"));
    }
    switch (when.action) {
      case Action::kNothing:
        break;
      case Action::kDelete:
        out.action = MergeNode::Action::kDelete;
        change_.deletes = true;
        for (size_t i = target_.first_use; i < target_.end_use; ++i)
          context_.uses[i].deletes = true;
        break;
      case Action::kUpdate: {
        out.action = MergeNode::Action::kUpdate;
        ExprBinder binder(&context_, &scope, &queries_, &pending_, {.construct = "UPDATE"});
        ASSIGN_OR_RETURN(out.values, BindAssignments(&context_, &binder, when.set, target_));
        std::set<int> assigned;
        for (const LogicalAssignment& a : out.values) assigned.insert(a.ordinal);
        target_.NoteWrites(&context_, "update", assigned);
        change_.assigned.merge(assigned);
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
  Scope unseen_;  // the target, for who may not see it
  Scope both_;
  Pending pending_;
  TableChange change_;
  std::unique_ptr<LogicalMerge> node_;
};

}  // namespace

SqlResult<BoundChange> BindMerge(BindContext* context, QueryBinder* queries,
                                 const ast::MergeStatement& statement) {
  return MergeBinder(context, queries, statement).Bind();
}

}  // namespace steno::sql
