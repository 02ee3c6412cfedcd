// Builds statements about triggers.
#include <algorithm>

#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {

void TreeBuilder::TriggerEvent(P::TriggerEventContext* c, ast::TriggerStatement* trigger) {
  if (std::ranges::count(trigger->events, Word(c)) > 0) {
    Fail(errors::SyntaxError("duplicate trigger events specified", Pos(c)));
  }
  trigger->events.push_back(Word(c));
  if (c->columns != nullptr) trigger->columns = Labels(c->columns->items);
}

void TreeBuilder::TransitionTable(P::TransitionTableContext* c, ast::TriggerStatement* trigger) {
  if (Is(c->kind, P::K_ROW)) {
    Fail(errors::FeatureNotSupported(
             "ROW variable naming in the REFERENCING clause is not supported")
             .WithHint("Use OLD TABLE or NEW TABLE for naming transition tables."));
  }
  ExpectNameAfter(c->as, P::K_AS, c->name);
  std::string& name = Is(c->age, P::K_OLD) ? trigger->old_table : trigger->new_table;
  name = Word(c->name);
}

ast::StatementPtr TreeBuilder::CreateTrigger(P::CreateTriggerContext* c, bool or_replace) {
  using Timing = ast::TriggerStatement::Timing;
  auto node = MakeNode<ast::TriggerStatement>(0);
  node->or_replace = or_replace;
  node->constraint = c->constraint != nullptr;
  node->name = Word(c->name);
  node->timing = Is(c->timing->word, P::K_BEFORE)  ? Timing::kBefore
                 : Is(c->timing->word, P::K_AFTER) ? Timing::kAfter
                                                   : Timing::kInsteadOf;
  for (auto* event : c->events) TriggerEvent(event, node.get());
  node->table = Qualified(c->table);
  if (c->from != nullptr) {
    Fail(errors::FeatureNotSupported("FROM in CREATE CONSTRAINT TRIGGER is not supported")
             .WithHint("Omit the clause."));
  }
  // Unlike a constraint's, these attributes may contradict each other.
  for (auto* phrase : c->attributes) {
    const P::ConstraintAttributeContext* const attribute = phrase->attribute;
    if (attribute->timing == nullptr) {
      node->attributes.deferrable = attribute->notDeferrable == nullptr;
    } else if (Is(attribute->timing, P::K_DEFERRED)) {
      node->attributes.deferrable = true;
      node->attributes.initially_deferred = true;
    }
  }
  for (auto* transition : c->transitions) TransitionTable(transition, node.get());
  node->each_row = Is(c->level, P::K_ROW);
  if (c->condition != nullptr) node->when = StoredExpr(c->condition);
  node->function = Qualified(c->function);
  for (auto* arg : c->args) node->arguments.push_back(ValueText(arg));
  return node;
}

ast::StatementPtr TreeBuilder::AlterTrigger(P::AlterTriggerContext* c) {
  auto node = MakeNode<ast::TriggerStatement>(0);
  node->op = ast::TriggerStatement::Op::kRename;
  node->name = Word(c->name);
  node->table = Qualified(c->table);
  node->new_name = Word(c->newName);
  return node;
}

ast::StatementPtr TreeBuilder::EnableTrigger(P::EnableTriggerContext* c) {
  P::EnableTriggerPhraseContext* const change = c->change;
  ExpectNameAfter(c->only, P::K_ONLY, change->table);
  auto node = MakeNode<ast::TriggerStatement>(0);
  node->op = ast::TriggerStatement::Op::kEnable;
  node->if_exists = c->exists != nullptr;
  node->only = c->only != nullptr;
  node->table = Qualified(change->table);
  node->state = Text(change->verb);
  if (change->firing != nullptr) {
    if (Is(change->verb, P::K_DISABLE)) FailNear(change->firing);
    node->state += " " + Text(change->firing);
  }
  node->only_user = Is(change->name->word, P::K_USER);
  if (!node->only_user && !Is(change->name->word, P::K_ALL)) node->name = Word(change->name);
  return node;
}

ast::StatementPtr TreeBuilder::DropTrigger(P::DropTriggerContext* c, int position) {
  auto node = MakeNode<ast::TriggerStatement>(position);
  node->op = ast::TriggerStatement::Op::kDrop;
  node->if_exists = c->exists != nullptr;
  node->name = Word(c->name);
  node->table = Qualified(c->table);
  node->behavior = Behavior(c->behavior);
  return node;
}

ast::StatementPtr TreeBuilder::CommentOnTrigger(P::CommentStatementContext* c) {
  auto node = MakeNode<ast::TriggerStatement>(Pos(c));
  node->op = ast::TriggerStatement::Op::kComment;
  node->name = Word(c->trigger);
  node->table = Qualified(c->table);
  if (c->text != nullptr) node->text = Text(c->text);
  return node;
}

ast::StatementPtr TreeBuilder::CreateEventTrigger(P::CreateEventTriggerContext* c) {
  auto node = MakeNode<ast::EventTriggerStatement>(0);
  node->names = {Word(c->name)};
  node->event = Word(c->event);
  for (auto* written : c->filters) {
    ast::Option& filter = node->filters.emplace_back();
    filter.name = Word(written->variable);
    filter.value = ast::Option::Value::kList;
    for (auto* value : written->values->items) filter.list.push_back(Text(value));
  }
  node->function = Qualified(c->function);
  return node;
}

ast::StatementPtr TreeBuilder::AlterEventTrigger(P::AlterEventTriggerContext* c, int position) {
  using Op = ast::EventTriggerStatement::Op;
  auto node = MakeNode<ast::EventTriggerStatement>(position);
  node->names = {Word(c->name)};
  if (c->verb != nullptr) {
    node->op = Op::kEnable;
    node->state = Text(c->verb);
    if (c->firing != nullptr) node->state += " " + Text(c->firing);
    return node;
  }
  node->op = c->role != nullptr ? Op::kOwner : Op::kRename;
  node->to = c->role != nullptr ? Role(c->role) : Word(c->newName);
  return node;
}

ast::StatementPtr TreeBuilder::DropEventTrigger(P::DropEventTriggerContext* c, int position) {
  auto node = MakeNode<ast::EventTriggerStatement>(position);
  node->op = ast::EventTriggerStatement::Op::kDrop;
  node->if_exists = c->exists != nullptr;
  node->names = Labels(c->names->items);
  return node;
}

ast::StatementPtr TreeBuilder::CommentOnEventTrigger(P::CommentStatementContext* c) {
  auto node = MakeNode<ast::EventTriggerStatement>(Pos(c));
  node->op = ast::EventTriggerStatement::Op::kComment;
  node->names = {Word(c->eventTrigger)};
  if (c->text != nullptr) node->text = Text(c->text);
  return node;
}

}  // namespace steno::sql
