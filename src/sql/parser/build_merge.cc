// Builds MERGE.
#include "sql/parser/tree_builder.h"

namespace steno::sql {

std::unique_ptr<ast::InsertStatement> TreeBuilder::MergeInsert(P::MergeInsertContext* c) {
  using Overriding = ast::InsertStatement::Overriding;
  auto insert = MakeNode<ast::InsertStatement>(Pos(c));
  for (auto* column : c->columns) insert->columns.push_back(Target(column));
  if (c->overriding != nullptr) {
    insert->overriding =
        Is(c->overriding, P::K_SYSTEM) ? Overriding::kSystemValue : Overriding::kUserValue;
  }
  if (c->row != nullptr) {
    auto values = MakeNode<ast::Values>(Pos(c->row));
    values->rows.push_back(Exprs(c->row->items));
    insert->source = std::make_unique<ast::Query>();
    insert->source->position = values->position;
    insert->source->body = std::move(values);
  } else if (!insert->columns.empty()) {
    // DEFAULT VALUES takes no column list.
    FailNear(tokens_[c->stop->getTokenIndex() - 1]);
  }
  return insert;
}

ast::MergeWhen TreeBuilder::When(P::MergeWhenContext* c) {
  using Action = ast::MergeWhen::Action;
  ast::MergeWhen when;
  when.position = Pos(c);
  Expect(c->matched, "matched");
  if (c->side != nullptr) {
    if (c->neg == nullptr) FailNear(LexemeAfter(c->matched));
    when.by_source = Text(c->side) == "source";
    Expect(c->side, when.by_source ? "source" : "target");
  }
  when.matched = c->neg == nullptr || when.by_source;
  if (c->condition != nullptr) when.condition = Expr(c->condition);
  // Only what is there can be changed, and only what is not can be added.
  const antlr4::Token* const misplaced = c->ins != nullptr   ? c->ins->start
                                         : c->upd != nullptr ? c->upd
                                                             : c->del;
  if (misplaced != nullptr && when.matched == (c->ins != nullptr)) FailNear(misplaced);
  if (c->upd != nullptr) {
    when.action = Action::kUpdate;
    for (auto* set : c->sets) when.set.push_back(Assign(set));
  } else if (c->del != nullptr) {
    when.action = Action::kDelete;
  } else if (c->ins != nullptr) {
    when.action = Action::kInsert;
    when.insert = MergeInsert(c->ins);
  }
  return when;
}

ast::StatementPtr TreeBuilder::Merge(P::MergeStatementContext* c) {
  auto node = MakeNode<ast::MergeStatement>(Pos(c));
  node->table = Relation(c->table, &node->only);
  if (c->alias != nullptr) node->alias = Word(c->alias->name);
  node->source.push_back(Table(c->source));
  node->on = Expr(c->condition);
  for (auto* when : c->whens) node->whens.push_back(When(when));
  node->returning = Returning(c->returning, &node->returning_names);
  return node;
}

}  // namespace steno::sql
