// Builds the statements about tablespaces.
#include "sql/parser/tree_builder.h"

namespace steno::sql {

ast::StatementPtr TreeBuilder::CreateTablespace(P::CreateTablespaceContext* c) {
  auto node = MakeNode<ast::TablespaceStatement>(0);
  node->name = Word(c->name);
  if (c->role != nullptr) node->owner = Role(c->role);
  if (c->location != nullptr) node->location = Text(c->location);
  node->options = Storage(c->storage);
  return node;
}

ast::StatementPtr TreeBuilder::AlterTablespace(P::AlterTablespaceContext* c, int position) {
  if (c->allIn != nullptr) return AllInTablespace(c->allIn, position);
  ast::QualifiedName name = Qualified(ast::Names{Word(c->name)}, Pos(c->name));
  if (c->database != nullptr) {
    auto node = MakeNode<ast::CreateDatabaseStatement>(position);
    node->alters = true;
    node->name = Word(c->database);
    node->options.push_back(
        {"tablespace", ast::Option::Value::kWord, name.name, {}, name.position});
    return node;
  }
  if (c->newName != nullptr) {
    auto node = MakeNode<ast::RenameStatement>(position);
    node->object = node->relation = ast::ObjectType::kTablespace;
    node->name = std::move(name);
    node->new_name = Word(c->newName);
    return node;
  }
  if (c->role != nullptr) {
    auto node = MakeNode<ast::AlterOwnerStatement>(position);
    node->object = ast::ObjectType::kTablespace;
    node->name = std::move(name);
    node->owner = Role(c->role);
    return node;
  }
  using Op = ast::TablespaceStatement::Op;
  auto node = MakeNode<ast::TablespaceStatement>(position);
  node->op = Is(c->change, P::K_SET) ? Op::kSet : Op::kReset;
  node->name = std::move(name.name);
  node->options = Storage(c->storage);
  return node;
}

ast::StatementPtr TreeBuilder::AllInTablespace(P::AllInTablespaceContext* c, int position) {
  auto node = MakeNode<ast::AllInTablespaceStatement>(position);
  if (c->object == nullptr) node->object = ast::ObjectType::kMaterializedView;
  if (Is(c->object, P::K_INDEX)) node->object = ast::ObjectType::kIndex;
  node->source = Word(c->source);
  if (c->roles != nullptr) node->owners = Roles(c->roles);
  node->target = Word(c->target);
  node->nowait = c->nowait != nullptr;
  return node;
}

ast::StatementPtr TreeBuilder::DropTablespace(P::DropTablespaceContext* c, int position) {
  auto node = MakeNode<ast::DropStatement>(position);
  node->object = ast::ObjectType::kTablespace;
  node->if_exists = c->exists != nullptr;
  ast::QualifiedName& name = node->names.emplace_back();
  name.name = Word(c->name);
  name.position = Pos(c->name);
  return node;
}

}  // namespace steno::sql
