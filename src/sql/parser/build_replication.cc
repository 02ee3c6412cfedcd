// Builds statements about publications and subscriptions.
#include "sql/parser/tree_builder.h"

namespace steno::sql {

ast::PublicationTable TreeBuilder::PublishedTable(P::PublishedTableContext* c) {
  // ONLY and * change nothing: tables have no children, and partitions are always included.
  ExpectNameAfter(c->only, P::K_ONLY, c->name);
  ast::PublicationTable table;
  table.name = Qualified(c->name);
  if (c->columns != nullptr) table.columns = Labels(c->columns->items);
  if (c->filter != nullptr) table.filter = StoredExpr(c->filter);
  return table;
}

void TreeBuilder::PublishedObjects(P::PublishedObjectsContext* c,
                                   ast::PublicationStatement* publication) {
  if (!Is(c->start, P::K_TABLE) && !Is(c->start, P::K_TABLES)) FailNear(c->start);
  bool schemas = false;
  for (auto* item : c->items) {
    if (item->schemas == nullptr) ExpectNameAfter(item->table, P::K_TABLE, item->target);
    schemas = item->schemas != nullptr || (schemas && item->table == nullptr);
    if (!schemas) {
      publication->tables.push_back(PublishedTable(item->target));
      continue;
    }
    const antlr4::Token* const name = item->target->start;
    if (name != item->stop) FailNear(LexemeAfter(name));
    publication->schemas.push_back(Is(name, P::K_CURRENT_SCHEMA) ? std::string() : Text(name));
  }
}

ast::StatementPtr TreeBuilder::CreatePublication(P::CreatePublicationContext* c) {
  auto node = MakeNode<ast::PublicationStatement>(0);
  node->names.push_back(Word(c->name));
  node->all_tables = c->all != nullptr;
  if (c->objects != nullptr) PublishedObjects(c->objects, node.get());
  node->options = Definitions(c->options);
  return node;
}

ast::StatementPtr TreeBuilder::AlterPublication(P::AlterPublicationContext* c) {
  using Op = ast::PublicationStatement::Op;
  auto node = MakeNode<ast::PublicationStatement>(0);
  node->names.push_back(Word(c->name));
  if (c->change != nullptr) {
    node->op = Is(c->change->word, P::K_RENAME) ? Op::kRename : Op::kOwner;
    node->to = node->op == Op::kOwner ? Role(c->to->word) : Word(c->to);
  } else if (c->objects != nullptr) {
    node->op = Is(c->verb, P::K_ADD) ? Op::kAdd : Is(c->verb, P::K_DROP) ? Op::kRemove : Op::kSet;
    PublishedObjects(c->objects, node.get());
  } else {
    node->op = Op::kSetOptions;
    node->options = Definitions(c->options);
  }
  return node;
}

// CASCADE changes nothing, because no object depends on a publication.
ast::StatementPtr TreeBuilder::DropPublication(P::DropPublicationContext* c, int position) {
  auto node = MakeNode<ast::PublicationStatement>(position);
  node->op = ast::PublicationStatement::Op::kDrop;
  node->if_exists = c->exists != nullptr;
  node->names = Labels(c->names->items);
  return node;
}

ast::StatementPtr TreeBuilder::CreateSubscription(P::CreateSubscriptionContext* c) {
  auto node = MakeNode<ast::SubscriptionStatement>(0);
  node->name = Word(c->name);
  node->connection = Text(c->connection);
  node->publications = Labels(c->publications->items);
  node->options = Definitions(c->options);
  return node;
}

ast::StatementPtr TreeBuilder::AlterSubscription(P::AlterSubscriptionContext* c) {
  using Op = ast::SubscriptionStatement::Op;
  auto node = MakeNode<ast::SubscriptionStatement>(0);
  node->name = Word(c->name);
  node->options = Definitions(c->options);
  if (c->change != nullptr) {
    node->op = Is(c->change->word, P::K_RENAME) ? Op::kRename : Op::kOwner;
    node->to = node->op == Op::kOwner ? Role(c->to->word) : Word(c->to);
  } else if (c->list != nullptr) {
    node->op = Is(c->list->word, P::K_SET)   ? Op::kSetPublications
               : Is(c->list->word, P::K_ADD) ? Op::kAddPublications
                                             : Op::kDropPublications;
    node->publications = Labels(c->publications->items);
  } else if (c->connection != nullptr) {
    node->op = Op::kConnection;
    node->connection = Text(c->connection);
  } else if (c->verb == nullptr) {
    node->op = Op::kRefresh;
  } else if (c->options != nullptr) {
    node->op = Is(c->verb, P::K_SET) ? Op::kSetOptions : Op::kSkip;
  } else {
    node->op = Is(c->verb, P::K_ENABLE) ? Op::kEnable : Op::kDisable;
  }
  return node;
}

// CASCADE changes nothing, because no object depends on a subscription.
ast::StatementPtr TreeBuilder::DropSubscription(P::DropSubscriptionContext* c, int position) {
  auto node = MakeNode<ast::SubscriptionStatement>(position);
  node->op = ast::SubscriptionStatement::Op::kDrop;
  node->if_exists = c->exists != nullptr;
  node->name = Word(c->name);
  return node;
}

}  // namespace steno::sql
